/* command_policy.c - see command_policy.h. */
#include "command_policy.h"

#include <string.h>

#include "holdfast/v1/ledger.pb-c.h"
#include "wire_fields.h"

#define COMMANDS_FIELD 1 /* of ExecuteRequest */

/* Returns the policy that the request's fields demand, or `policy` if none does. */
static enum rpc_call_policy policy_of_fields(const ProtobufCMessageDescriptor *type,
                                             struct bytes request, enum rpc_call_policy policy)
{
    struct wire_record record = {0};
    while (wire_take_record(&request, &record)) {
        const ProtobufCFieldDescriptor *field =
            protobuf_c_message_descriptor_get_field(type, record.id);
        const char *name = field != NULL ? field->name : "";
        if (strcmp(name, "occurred_at") == 0 || strcmp(name, "as_of") == 0 ||
            (strcmp(name, "force") == 0 && record.value != 0)) {
            return RPC_POLICY_ESSENTIAL;
        }
        if (strcmp(name, "confirm") == 0 && record.value != 0) { /* a payment */
            policy = RPC_POLICY_NONE;
        }
    }
    return policy;
}

static enum rpc_call_policy policy_of_command(uint32_t kind, struct bytes request)
{
    const ProtobufCFieldDescriptor *member =
        protobuf_c_message_descriptor_get_field(&holdfast__v1__command__descriptor, kind);
    if (member == NULL || member->type != PROTOBUF_C_TYPE_MESSAGE) {
        return RPC_POLICY_NONE;
    }
    enum rpc_call_policy policy = RPC_POLICY_NONE;
    if (kind == LEDGER_RESERVE || kind == LEDGER_DEDUCT_NOW) {
        policy = RPC_POLICY_SHEDDABLE;
    } else if (kind == LEDGER_SET_STOCK) {
        policy = RPC_POLICY_DROPPABLE;
    }
    return policy_of_fields(member->descriptor, request, policy);
}

static enum rpc_call_policy policy_of_batch(struct bytes request)
{
    enum rpc_call_policy policy = RPC_POLICY_SHEDDABLE;
    struct wire_record command;
    struct wire_record member;
    while (wire_take_record(&request, &command)) {
        while (command.id == COMMANDS_FIELD && command.type == WIRE_BYTES &&
               wire_take_record(&command.part, &member) && member.type == WIRE_BYTES) {
            enum rpc_call_policy own = policy_of_command(member.id, member.part);
            policy = own < policy ? own : policy;
        }
    }
    return policy;
}

enum rpc_call_policy command_policy(enum ledger_command_kind kind, struct bytes request)
{
    return kind != 0 ? policy_of_command(kind, request) : policy_of_batch(request);
}

static bool contains(struct bytes text, const char *part)
{
    return text.len != 0 && memmem(text.data, text.len, part, strlen(part)) != NULL;
}

/* An escape sequence could hide the name of a field. */
bool command_policy_is_sheddable_json(struct bytes json)
{
    return !contains(json, "force") && !contains(json, "occurred") && !contains(json, "confirm") &&
           !contains(json, "\\u");
}
