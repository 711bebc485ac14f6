/*
 * shared_options.h - prints the TLS, access, limit and timing options that a new node should copy
 * from this one.
 */
#ifndef NODE_SHARED_OPTIONS_H
#define NODE_SHARED_OPTIONS_H

#include "base/bytes.h"
#include "daemon/option_sources.h"

/* Appends the options as flags, such as "--tls require --tls-ca FILE". Options left at their
 * defaults are omitted, and each file path is printed as FILE. */
void shared_options_print(const struct raw_options *raw_options, struct buffer *out);

#endif
