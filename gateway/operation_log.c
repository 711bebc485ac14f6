/* operation_log.c - see operation_log.h. */
#include "operation_log.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/json_text.h"
#include "daemon/log.h"
#include "message_json.h"

/* A request or a response is cut off here, so that both fit in a log line. */
#define MAX_JSON_BYTES 600

/* Returns the buffer's contents as a string, shortened if necessary. */
static const char *shortened(struct buffer *json)
{
    if (json->len > MAX_JSON_BYTES) {
        json->len = (size_t)bytes_shown_len(buffer_bytes(json), MAX_JSON_BYTES);
        buffer_printf(json, "...");
    }
    buffer_append(json, "", 1);
    return (const char *)json->data;
}

static void append_message(struct buffer *json, const ProtobufCMessageDescriptor *type,
                           struct bytes message)
{
    struct error error;
    if (!message_to_common_json(type, message, json, &error)) {
        buffer_printf(json, "(%s)", error.text);
    }
}

void operation_log_call(const struct logged_call *call)
{
    struct buffer packed = {0};
    struct buffer request = {0};
    struct buffer response = {0};
    size_t size = protobuf_c_message_get_packed_size(call->request);
    packed.len = protobuf_c_message_pack(call->request, buffer_reserve(&packed, size + 1));
    append_message(&request, call->request->descriptor, buffer_bytes(&packed));
    if (call->status != RPC_OK) {
        buffer_printf(&response, "%s", call->failure);
    } else if (call->reply_type != NULL) {
        append_message(&response, call->reply_type, call->reply);
    }
    log_info("operation", LOG_TEXT("cause", call->method),
             LOG_TEXT("result", rpc_status_name(call->status)), LOG_TEXT("user", call->user),
             LOG_TEXT("request", shortened(&request)), LOG_TEXT("response", shortened(&response)),
             LOG_TEXT("id", call->key != NULL ? call->key : ""));
    buffer_free(&packed);
    buffer_free(&request);
    buffer_free(&response);
}

static void append_line(struct buffer *json, const hf_line *line)
{
    buffer_printf(json, "{\"sku\":");
    json_append_text(json, bytes_of_string(line->sku));
    buffer_printf(json, ",\"warehouse\":%" PRIu32 ",\"quantity\":%" PRId64 "}",
                  line->warehouse != 0 ? line->warehouse : 1, line->quantity);
}

void operation_log_event(const char *name, const hf_command *command, const hf_result *result)
{
    struct buffer request = {0};
    if (command->order_id != NULL) {
        buffer_printf(&request, "{\"order_id\":");
        json_append_text(&request, bytes_of_string(command->order_id));
        buffer_printf(&request, ",\"lines\":[");
        for (size_t i = 0; i < command->line_count && request.len <= MAX_JSON_BYTES; i++) {
            buffer_printf(&request, "%s", i > 0 ? "," : "");
            append_line(&request, &command->lines[i]);
        }
        buffer_printf(&request, "]}");
    } else if (command->sku != NULL) {
        append_line(&request, &(hf_line){command->sku, command->warehouse, command->quantity});
    }
    log_info("operation", LOG_TEXT("cause", name),
             LOG_TEXT("result", hf_verdict_name(result->verdict)),
             LOG_NUMBER("replayed", result->replayed), LOG_TEXT("request", shortened(&request)),
             LOG_TEXT("response", result->message), LOG_TEXT("id", command->request_id));
    buffer_free(&request);
}
