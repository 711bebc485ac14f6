/*
 * operation_log.h - implements --log-operations: a log line for each call or event that can change
 * stock, with its parameters and its result.
 */
#ifndef GATEWAY_OPERATION_LOG_H
#define GATEWAY_OPERATION_LOG_H

#include <holdfast/holdfast.h>
#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"
#include "rpc/status.h"

struct logged_call {
    const char *method;
    const char *user;
    const char *key; /* the idempotency key, or NULL */
    const ProtobufCMessage *request;
    enum rpc_status status;
    const char *failure;                          /* the message, unless the status is RPC_OK */
    const ProtobufCMessageDescriptor *reply_type; /* NULL if there is no reply, or an empty one */
    struct bytes reply;
};

void operation_log_call(const struct logged_call *call);
void operation_log_event(const char *name, const hf_command *command, const hf_result *result);

#endif
