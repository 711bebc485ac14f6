/*
 * encode.h - from the public structs to the bytes of a request, in the caller's thread, once per
 * call: every attempt sends the same bytes, and so the same identity; one after an attempt that
 * may have been executed says so at their end.
 *
 * Ownership: the buffer and what is put into the arena belong to the caller. Errors: false, and the
 * reason names the field.
 */
#ifndef CLIENT_ENCODE_H
#define CLIENT_ENCODE_H

#include "base/error.h"
#include "holdfast/holdfast.h"
#include "object_arena.h"
#include "writer.h"

/* What a command gets where it does not say. */
struct encode_defaults {
    const char *actor; /* may be NULL */
    int64_t now_ms;    /* Unix time */
};

/* What a program gives: `count` commands in either form; the other one is NULL. */
struct given_commands {
    const hf_command *commands;
    const hf_request *requests; /* each as large as the first says */
    size_t count;
    /* All or none: one request, whose identity is this. */
    bool atomic;
    const char *request_id;  /* NULL: to be made */
    int64_t requested_at_ms; /* 0: now */
};

/* Says of a request with commands, whose bytes these are, that it is sent again. Nothing else
 * changes: an encoded message may be followed by further fields. */
void encode_resent(struct buffer *out);

/* One command as the request of its own method, many as an ExecuteRequest. Each result gets the
 * request id (copied into `kept`, made where none was given) and the time it is sent under. */
bool encode_commands(struct buffer *out, const struct given_commands *given,
                     const struct encode_defaults *defaults, hf_result *results, struct arena *kept,
                     struct error *error);
/* Their method; only after encode_commands was true. */
const char *encode_commands_path(const struct given_commands *given);
/* Of a command that is alone, which has a method of its own; 0: they are executed together. */
hf_command_kind encode_single_kind(const struct given_commands *given);
/* As encode_commands does it first. */
bool encode_check_commands(const struct given_commands *given, struct error *error);
bool encode_check_lines(const hf_line *lines, size_t count, struct error *error);

/* Copies a struct that the program declares to have `given_size` bytes into a zeroed one of `size`
 * bytes. False if it is larger, and uses a member that this library does not have. */
bool encode_copy_sized(void *copy, size_t size, const void *given, size_t given_size,
                       struct error *error);

/* A read of ledger.proto. codecs.h has one for each, such as READ_GET_STOCK. */
struct read_method {
    const ProtobufCMessageDescriptor *descriptor; /* of its request */
    size_t size;                                  /* of its hf_v1_*_request */
    bool (*encode)(struct message *message, const void *request, struct error *error);
};

/* `options` may be NULL. */
bool encode_read(struct buffer *out, const struct read_method *method, const void *request,
                 const hf_call_options *options, struct error *error);

/* For the generated encoders. Each validates the list that it writes. */
bool encode_check_page(uint32_t page_size, struct error *error);
bool put_line_list(struct message *message, uint32_t number, const char *name, const hf_line *lines,
                   size_t count, struct error *error);
bool put_stock_key_list(struct message *message, uint32_t number, const char *name,
                        const hf_stock_key *keys, size_t count, struct error *error);
bool put_text_list(struct message *message, uint32_t number, const char *name,
                   const char *const *texts, size_t count, struct error *error);
bool put_u32_list(struct message *message, uint32_t number, const char *name,
                  const uint32_t *values, size_t count, struct error *error);

/* Without where the stream begins: that is added for each attempt, as the last fields. */
bool encode_watch(struct buffer *out, const hf_watch_options *options, struct error *error);
void encode_watch_from(struct buffer *out, const char *position, bool from_oldest);

/* Can't fail. */
void encode_verify(struct buffer *out, uint64_t at_index);

#endif
