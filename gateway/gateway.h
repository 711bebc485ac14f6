/*
 * gateway.h - the gateway server, which implements a shop's existing inventory APIs on top of the
 * ledger.
 *
 * The gateway is stateless, so any number of gateways may run. If one crashes, its callers only
 * have to retry their calls.
 */
#ifndef GATEWAY_GATEWAY_H
#define GATEWAY_GATEWAY_H

#include <holdfast/holdfast.h>
#include <uv.h>

#include "base/error.h"
#include "options.h"

struct gateway;

/* Starts listening. Returns NULL and sets `error` on failure. The cluster need not be reachable
 * yet. */
struct gateway *gateway_start(uv_loop_t *loop, const struct gateway_options *options,
                              struct error *error);
uint16_t gateway_port(const struct gateway *gateway);

/* Implements --check-config: returns true if the gateway could start with these options. Neither
 * serves on the port nor connects to anything. */
[[nodiscard]] bool gateway_check(const struct gateway_options *options, struct error *error);

/* Applies the options that can change at run time. Does nothing once the gateway is stopping. */
void gateway_apply_options(struct gateway *gateway, const struct gateway_options *options);

/* Reads the options again and applies those that can change at run time. `options` holds the
 * options in use and is updated. `argc` and `argv` are the process's original arguments. Defined in
 * reload.c. */
void gateway_reload(struct gateway *gateway, struct gateway_options *options, int argc,
                    char **argv);

/* Stops accepting calls, finishes the calls in progress, closes all event-loop handles and then
 * calls `stopped`. If gateway_stop is called again, the gateway no longer waits for the calls in
 * progress. */
void gateway_stop(struct gateway *gateway, void (*stopped)(void *context), void *context);

#endif
