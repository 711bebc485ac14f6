/*
 * own_tls.h - how a shop's services see this gateway in TLS.
 */
#ifndef GATEWAY_OWN_TLS_H
#define GATEWAY_OWN_TLS_H

#include "base/metrics_text.h"
#include "options.h"

struct tls_context;

/* *tls stays NULL where they speak plain. False: a file that is no good, and why. */
bool own_tls_open(const struct gateway_options *options, struct tls_context **tls,
                  struct error *error);
/* Writes the metrics of the validity of the gateway's certificates. `tls` may be NULL. */
void own_tls_tell(const struct tls_context *tls, struct metrics_text *text);

#endif
