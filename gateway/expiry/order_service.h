/*
 * order_service.h - sends questions to the shop's order service over HTTP, with libcurl. A
 * question is a POST request that asks what to do with an expiring hold (messages.h).
 *
 * Requests go only to the configured URL: redirects are not followed, and no proxy is used.
 *
 * Threads: any number of threads may ask at the same time, each with its own connection.
 */
#ifndef GATEWAY_EXPIRY_ORDER_SERVICE_H
#define GATEWAY_EXPIRY_ORDER_SERVICE_H

#include "base/bytes.h"
#include "base/error.h"
#include "expiry/options.h"

#define ORDER_SERVICE_MAX_ANSWER_BYTES 65536

struct order_service;
struct order_service_connection;

/* Checks that the text is an http:// or https:// URL without a password. The error does not quote
 * the URL. */
[[nodiscard]] bool order_service_check_url(const char *url, struct error *error);
bool order_service_url_has_tls(const char *url);

/* Loads libcurl and the token. Does not connect. Returns
 * NULL and sets `error` on failure. `options` must outlive the service. */
struct order_service *order_service_open(const struct expiry_options *options, struct error *error);
/* Reloads the token if its file has changed. Call this periodically, from one thread. */
void order_service_refresh_token(struct order_service *service, uint64_t now_ms);
/* Makes all current and later questions fail within about a second, except those on borrowed
 * connections, whose calls must still get their result. */
void order_service_cancel(struct order_service *service);
bool order_service_is_cancelled(const struct order_service *service);
/* Free all connections first. Accepts NULL. */
void order_service_free(struct order_service *service);

/* The connection is established by the first question, and again whenever it was lost. */
struct order_service_connection *order_service_connection_new(struct order_service *service);
void order_service_connection_free(struct order_service_connection *connection);

/* Lends one of the connections that payment calls share. Subtracts the wait from *timeout_ms, and
 * returns NULL if no time is left. While their questions time out, the wait is shorter by the
 * `waited_ms` that the call has waited for a thread, so that no backlog of calls builds up. */
struct order_service_connection *order_service_borrow(struct order_service *service,
                                                      int64_t waited_ms, int64_t *timeout_ms);
void order_service_give_back(struct order_service_connection *connection);

/* Posts the question and appends the response body to `answer`. Returns false and sets `error`
 * unless a complete response with status 200 arrives within the timeout, which must be positive. */
[[nodiscard]] bool order_service_ask(struct order_service_connection *connection,
                                     struct bytes question, int64_t timeout_ms,
                                     struct buffer *answer, struct error *error);

#endif
