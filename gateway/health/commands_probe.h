/*
 * commands_probe.h - asks the node to which commands go whether it accepts them. A read cannot show
 * that: it also works on a read-only ledger, and on a node that cannot forward commands.
 */
#ifndef GATEWAY_HEALTH_COMMANDS_PROBE_H
#define GATEWAY_HEALTH_COMMANDS_PROBE_H

#include <holdfast/holdfast.h>

/* Must be zero-initialized, and must outlive the client. */
struct commands_probe {
    _Atomic bool is_in_flight;
    _Atomic bool has_succeeded; /* the result of the last probe that has ended */
};

/* Sends a probe, unless one is in flight. */
void commands_probe_start(struct commands_probe *probe, hf_client *client);

#endif
