/*
 * rocketmq_link.h - a connection to a RocketMQ broker or name server. It uses the remoting protocol
 * of RocketMQ 4.x and 5.x. Each frame has a code, named fields and a body, and each response
 * carries the number of its request.
 *
 * A link may be used by only one thread. After a function returns false or BROKER_LOST, the link is
 * unusable.
 */
#ifndef GATEWAY_QUEUE_ROCKETMQ_LINK_H
#define GATEWAY_QUEUE_ROCKETMQ_LINK_H

#include <jansson.h>

#include "queue/broker.h"

/* The request codes that the gateway uses. */
enum rocketmq_code {
    ROCKETMQ_PULL = 11,
    ROCKETMQ_GET_OFFSET = 14,
    ROCKETMQ_SET_OFFSET = 15,
    ROCKETMQ_CREATE_TOPIC = 17,
    ROCKETMQ_GET_END = 30,
    ROCKETMQ_GET_BEGIN = 31,
    ROCKETMQ_HEARTBEAT = 34,
    ROCKETMQ_GET_MEMBERS = 38,
    ROCKETMQ_MEMBERS_CHANGED = 40, /* sent by the broker to the gateway */
    ROCKETMQ_GET_ROUTE = 105,
    ROCKETMQ_GET_CLUSTER = 106,
    ROCKETMQ_SEND_BATCH = 320,
};

/* Response codes. */
enum rocketmq_response_code {
    ROCKETMQ_ANY_RESPONSE = -1, /* not a real code; see rocketmq_link_call */
    ROCKETMQ_DONE = 0,
    ROCKETMQ_NO_REPLICA = 11, /* stored, but no replica is available */
    ROCKETMQ_NO_PERMISSION = 16,
    ROCKETMQ_NO_TOPIC = 17,
    ROCKETMQ_NO_MESSAGE = 19,
    ROCKETMQ_AGAIN = 20,
    ROCKETMQ_OFFSET_MOVED = 21,
    ROCKETMQ_NO_OFFSET = 22,
};

struct rocketmq_frame {
    int code;
    int32_t number;
    bool is_response;
    json_t *fields; /* object with string values; never NULL */
    char remark[200];
    struct buffer body;
};

void rocketmq_frame_free(struct rocketmq_frame *frame);
/* Returns the value of the numeric field `name`, or -1 if the frame has no such field. */
int64_t rocketmq_frame_int_field(const struct rocketmq_frame *frame, const char *name);

struct rocketmq_link;

/* Connects to `server`, which is "host:port", with the credentials in `address`. Returns NULL if
 * the server is unreachable. */
struct rocketmq_link *rocketmq_link_open(const char *server, const struct broker_address *address,
                                         struct error *error);
void rocketmq_link_close(struct rocketmq_link *link); /* accepts NULL */
int rocketmq_link_fd(const struct rocketmq_link *link);
const char *rocketmq_link_server(const struct rocketmq_link *link);

/* Sends a request. Takes ownership of `fields`, a JSON object with string values. Sets *number to
 * the request number, which identifies the response. */
[[nodiscard]] bool rocketmq_link_send(struct rocketmq_link *link, enum rocketmq_code code,
                                      json_t *fields, struct bytes body, int32_t *number,
                                      struct error *error);
/* Receives the next frame. The caller frees it with rocketmq_frame_free. */
enum broker_outcome rocketmq_link_receive(struct rocketmq_link *link, int timeout_ms,
                                          struct rocketmq_frame *frame, struct error *error);

/* Sends a request and waits for its response. Any other frame that arrives is discarded, so do
 * not use this while another response is awaited on the link.
 *
 * The response code ROCKETMQ_DONE is always accepted. `expected` is one more code to accept:
 * pass 0 for none, or ROCKETMQ_ANY_RESPONSE to accept every code. Any other code is an error. */
[[nodiscard]] bool rocketmq_link_call(struct rocketmq_link *link, enum rocketmq_code code,
                                      json_t *fields, struct bytes body,
                                      enum rocketmq_response_code expected,
                                      struct rocketmq_frame *response, struct error *error);

#endif
