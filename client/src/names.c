/*
 * names.c - the names and descriptions of the public enum values. For the ledger's verdicts (result
 * codes), both come from base/verdicts.h. The names in the other enums come from the .proto files.
 *
 * A newer node may send values that this library does not know, so every function accepts any
 * number.
 */
#include "base/verdicts.h"

#include "holdfast/holdfast.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "holdfast/v1/ledger.pb-c.h"

/* Checks at compile time that each public HF_* constant has the number that the ledger uses for
 * that verdict. */
#define X(name, number, http, text)                                                                \
    static_assert((int)HF_##name == (number), "the public header has the ledger's numbers");
VERDICTS(X)
#undef X

/* The negative verdicts, which report errors, and their descriptions. */
#define FAILURES(X)                                                                                \
    X(UNREACHABLE, "no node could serve the call before the deadline; not executed")               \
    X(OUTCOME_UNKNOWN,                                                                             \
      "no reply before the deadline; the command may have been executed: retry it with "           \
      "the same request id")                                                                       \
    X(INVALID_ARGUMENT, "invalid argument; not executed")                                          \
    X(CLOSED, "the client was closed before a reply arrived")                                      \
    X(OVERLOADED, "too many calls in flight, or not enough capacity; not executed")                \
    X(DENIED, "permission denied; not executed")                                                   \
    X(UNSUPPORTED, "the node does not support this call; not executed")                            \
    X(REFUSED, "the cluster's current state does not allow this; not executed")                    \
    X(OUT_OF_RANGE, "the stream cannot resume from its position")                                  \
    X(UNAUTHENTICATED, "authentication failed; not executed")

static const char UNRECOGNISED[] = "UNRECOGNISED";

const char *hf_verdict_name(hf_verdict verdict)
{
    switch ((int)verdict) {
#define X(name, ...)                                                                               \
    case HF_##name:                                                                                \
        return #name;
        VERDICTS(X)
        FAILURES(X)
#undef X
    default:
        return UNRECOGNISED;
    }
}

const char *hf_verdict_text(hf_verdict verdict)
{
    switch ((int)verdict) {
#define X(name, number, http, text)                                                                \
    case HF_##name:                                                                                \
        return text;
        VERDICTS(X)
#undef X
#define X(name, text)                                                                              \
    case HF_##name:                                                                                \
        return text;
        FAILURES(X)
#undef X
    default:
        return "refused with a verdict that this library version does not recognize";
    }
}

/* Returns the name of an enum value. Returns UNRECOGNISED for an unknown value, and for 0, which
 * nodes never send. */
static const char *name_in(const ProtobufCEnumDescriptor *descriptor, int number)
{
    const ProtobufCEnumValue *value = protobuf_c_enum_descriptor_get_value(descriptor, number);
    return value != NULL && number != 0 ? value->name : UNRECOGNISED;
}

const char *hf_order_state_name(hf_order_state state)
{
    return state == HF_STATE_NONE ? "NONE"
                                  : name_in(&holdfast__v1__order__state__descriptor, (int)state);
}

const char *hf_count_state_name(hf_count_state state)
{
    return name_in(&holdfast__v1__count__state__descriptor, (int)state);
}

const char *hf_grant_role_name(hf_grant_role role)
{
    return name_in(&holdfast__v1__grant__role__descriptor, (int)role);
}

const char *hf_history_op_name(hf_history_op op)
{
    return name_in(&holdfast__v1__history_row__op__descriptor, (int)op);
}

const char *hf_server_state_name(hf_server_state state)
{
    return name_in(&holdfast__v1__status_response__state__descriptor, (int)state);
}

const char *hf_member_role_name(hf_member_role role)
{
    return name_in(&holdfast__v1__member__role__descriptor, (int)role);
}

const char *hf_version(void)
{
    return HOLDFAST_VERSION;
}
