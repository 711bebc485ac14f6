/* ordered_send.h - sends many small commands, with few calls. */
#ifndef CLUSTER_ORDERED_SEND_H
#define CLUSTER_ORDERED_SEND_H

#include "cli.h"

/* Sends commands that need no derived request id, in order and a call at a time. `requests` has an
 * hf_request for each. `handle_result` returns false to stop, and this function then does too. */
[[nodiscard]] bool
send_in_order(struct cli *cli, const struct buffer *requests,
              bool (*handle_result)(void *user, size_t item, const hf_result *result), void *user);

#endif
