/*
 * decode_list.c - replies that tell of many things of one kind: see decode_parts.h.
 */
#include <assert.h>
#include <stddef.h>
#include <string.h>

#include "decode_parts.h"

/* The public header's lists have this layout, each with items of its own type. */
struct list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms;
    size_t count;
    const void *items;
    const char *next_page_token;
};

#define SAME_LAYOUT(type)                                                                          \
    static_assert(sizeof(type) == sizeof(struct list) &&                                           \
                      offsetof(type, verdict) == offsetof(struct list, verdict) &&                 \
                      offsetof(type, message) == offsetof(struct list, message) &&                 \
                      offsetof(type, attempts) == offsetof(struct list, attempts) &&               \
                      offsetof(type, log_index) == offsetof(struct list, log_index) &&             \
                      offsetof(type, age_ms) == offsetof(struct list, age_ms) &&                   \
                      offsetof(type, count) == offsetof(struct list, count) &&                     \
                      offsetof(type, items) == offsetof(struct list, items) &&                     \
                      offsetof(type, next_page_token) == offsetof(struct list, next_page_token),   \
                  #type " is no list as the others are")
SAME_LAYOUT(hf_warehouse_list);
SAME_LAYOUT(hf_adjustment_list);
SAME_LAYOUT(hf_transfer_list);
SAME_LAYOUT(hf_count_list);
SAME_LAYOUT(hf_counted_list);
SAME_LAYOUT(hf_user_list);

/* Copies a field of the message. False: such messages have none of this name. */
static bool take(const ProtobufCMessage *message, const char *name, void *value, size_t size)
{
    const ProtobufCFieldDescriptor *field =
        protobuf_c_message_descriptor_get_field_by_name(message->descriptor, name);
    if (field == NULL) {
        return false;
    }
    memcpy(value, (const uint8_t *)message + field->offset, size);
    return true;
}

/* False: the one item is missing. */
static bool fill_items(const struct list_reply *kind, struct list *list, struct arena *arena,
                       const ProtobufCMessage *message)
{
    const ProtobufCFieldDescriptor *field =
        protobuf_c_message_descriptor_get_field_by_name(kind->descriptor, kind->field);
    bool many = field->label == PROTOBUF_C_LABEL_REPEATED;
    ProtobufCMessage *one = NULL;
    ProtobufCMessage **messages = &one;
    if (many) {
        memcpy(&messages, (const uint8_t *)message + field->offset, sizeof(messages));
        memcpy(&list->count, (const uint8_t *)message + field->quantifier_offset,
               sizeof(list->count));
    } else {
        memcpy(&one, (const uint8_t *)message + field->offset, sizeof(one));
        list->count = one != NULL;
    }
    uint8_t *items = arena_zalloc_array(arena, list->count, kind->item_size);
    for (size_t i = 0; i < list->count; i++) {
        kind->fill(items + i * kind->item_size, arena, messages[i]);
    }
    list->items = items;
    return many || list->count == 1;
}

hf_verdict decode_list(const struct list_reply *kind, void *object, struct bytes reply,
                       uint32_t attempts, struct error *error)
{
    struct arena *arena = object_arena(object);
    struct list list = {.attempts = attempts, .next_page_token = ""};
    struct scratch scratch;
    const ProtobufCMessage *message = decode_unpack(&scratch, kind->descriptor, reply, error);
    if (message != NULL) {
        int verdict = HF_OK;
        bool told = take(message, "verdict", &verdict, sizeof(verdict));
        list.verdict = told ? decode_verdict(verdict, error) : HF_OK;
        if (list.verdict == HF_OK && !fill_items(kind, &list, arena, message)) {
            error_set(error, "the reply is OK but has no %s", kind->field);
            list.verdict = HF_VERDICT_UNSPECIFIED;
        }
        const char *token = NULL;
        const Google__Protobuf__Duration *age = NULL;
        take(message, "next_page_token", &token, sizeof(token));
        take(message, "age", &age, sizeof(age));
        take(message, "log_index", &list.log_index, sizeof(list.log_index));
        list.next_page_token = decode_text(arena, token);
        list.age_ms = decode_duration_ms(age);
    }
    list.message = hf_verdict_text(list.verdict);
    arena_free(&scratch.arena);
    memcpy(object, &list, sizeof(list));
    return list.verdict;
}

void decode_fail_list(void *object, const struct reply_failure *failure)
{
    struct list list = {
        .verdict = failure->verdict,
        .message = arena_copy_string(object_arena(object), failure->message),
        .attempts = failure->attempts,
        .next_page_token = "",
    };
    memcpy(object, &list, sizeof(list));
}
