/* gateway_tls.h - the server-side TLS context for connections from the shop's services. */
#ifndef GATEWAY_GATEWAY_TLS_H
#define GATEWAY_GATEWAY_TLS_H

#include "base/metrics_text.h"
#include "options.h"

struct tls_context;

/* Creates the TLS context. Leaves *tls unchanged if TLS is off. Returns false and sets `error` if a
 * certificate or key file is invalid. */
[[nodiscard]] bool gateway_tls_open(const struct gateway_options *options, struct tls_context **tls,
                                    struct error *error);
/* Writes metrics on the validity periods of the gateway's certificates. `tls` may be NULL. */
void gateway_tls_write_metrics(const struct tls_context *tls, struct metrics_text *text);

/* Checks that the file is readable and contains certificates. */
[[nodiscard]] bool gateway_tls_check_ca(const char *path, struct error *error);

#endif
