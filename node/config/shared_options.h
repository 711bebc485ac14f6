/*
 * shared_options.h - the options that a new node needs because the others have them: those of TLS,
 * access, limits and timing, as this node was told.
 */
#ifndef NODE_SHARED_OPTIONS_H
#define NODE_SHARED_OPTIONS_H

#include "base/bytes.h"
#include "daemon/option_sources.h"

/* Appends "--tls require --tls-ca FILE": what is told, defaults left out, and FILE for each file's
 * own path. */
void shared_options_print(const struct told *told, struct buffer *out);

#endif
