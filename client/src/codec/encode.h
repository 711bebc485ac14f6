/*
 * encode.h - encodes the public structs as protobuf requests.
 *
 * A request is encoded once, on the caller's thread. Every attempt sends the same bytes, and thus
 * the same request id. The only later change is that encode_resent may append a field.
 *
 * The caller owns the buffer and the arena. On invalid input, a function returns false and sets an
 * error that names the field.
 */
#ifndef CLIENT_ENCODE_H
#define CLIENT_ENCODE_H

#include "base/error.h"
#include "holdfast/holdfast.h"
#include "object_arena.h"
#include "writer.h"

/* Defaults for the fields that a command omits. */
struct encode_defaults {
    const char *actor; /* may be NULL */
    int64_t now_ms;    /* Unix time */
};

/* The `count` commands that the application passed. Only one of `commands` and `requests` is
 * set. */
struct given_commands {
    const hf_command *commands;
    /* The application may have been built with another version of hf_request, so the elements are
     * requests[0].size bytes apart. */
    const hf_request *requests;
    size_t count;
    /* True for an atomic batch, which has a single request id and time, given below. */
    bool atomic;
    const char *request_id;  /* NULL: generate one */
    int64_t requested_at_ms; /* 0: now */
};

/* Appends the `resent` field, which marks a retry, to an encoded command or batch. The existing
 * bytes do not change, because protobuf allows fields to be appended to a message. */
void encode_resent(struct buffer *out);

/* Encodes the commands. A single command becomes the request of its own RPC method, such as
 * ReserveRequest. A batch becomes an ExecuteRequest.
 * Stores each command's request id and requested_at_ms in `results`. The ids are allocated in
 * `id_arena`, and are generated for commands that have none. */
[[nodiscard]] bool encode_commands(struct buffer *out, const struct given_commands *given,
                                   const struct encode_defaults *defaults, hf_result *results,
                                   struct arena *id_arena, struct error *error);
/* Returns the path of the method for these commands. encode_commands must have succeeded. */
const char *encode_commands_path(const struct given_commands *given);
/* Returns the kind of a single command, which is sent with its own method. Returns 0 for a batch,
 * which is sent with Execute. */
hf_command_kind encode_single_kind(const struct given_commands *given);
/* Validates the commands without encoding them. encode_commands makes the same checks. */
[[nodiscard]] bool encode_check_commands(const struct given_commands *given, struct error *error);
[[nodiscard]] bool encode_check_lines(const hf_line *lines, size_t count, struct error *error);

/* Copies a struct from an application that may have been built with another version of the struct.
 * `given` has given_size bytes. `copy` has `size` bytes, and must be zeroed. Returns false if
 * `given` has a nonzero byte beyond `size`, which means that it sets an unknown field. */
[[nodiscard]] bool encode_copy_sized(void *copy, size_t size, const void *given, size_t given_size,
                                     struct error *error);

/* Describes a read method of ledger.proto. codecs.h has one for each, such as READ_GET_STOCK. */
struct read_method {
    const ProtobufCMessageDescriptor *descriptor; /* descriptor of the request message */
    size_t size;                                  /* size of the hf_v1_*_request struct */
    bool (*encode)(struct message *message, const void *request, struct error *error);
};

/* Encodes a read with its consistency options. `options` may be NULL. */
[[nodiscard]] bool encode_read(struct buffer *out, const struct read_method *method,
                               const void *request, const hf_call_options *options,
                               struct error *error);
/* Appends max_age to a read with hf_max_age, which encode_read has encoded as linearizable. */
[[nodiscard]] bool encode_max_age(struct buffer *out, const struct read_method *method,
                                  const void *request, int64_t max_age_ms, struct error *error);

/* Helpers for the generated encoders. Each put_* function validates the list that it writes. */
[[nodiscard]] bool encode_check_list(const char *name, const void *items, size_t count,
                                     struct error *error);
[[nodiscard]] bool encode_check_page(uint32_t page_size, struct error *error);
[[nodiscard]] bool put_line_list(struct message *message, uint32_t number, const char *name,
                                 const hf_line *lines, size_t count, struct error *error);
[[nodiscard]] bool put_stock_key_list(struct message *message, uint32_t number, const char *name,
                                      const hf_stock_key *keys, size_t count, struct error *error);
[[nodiscard]] bool put_lot_key_list(struct message *message, uint32_t number, const char *name,
                                    const hf_lot_key *keys, size_t count, struct error *error);
[[nodiscard]] bool put_purchase_limit_list(struct message *message, uint32_t number,
                                           const char *name, const hf_purchase_limit *limits,
                                           size_t count, struct error *error);
[[nodiscard]] bool put_text_list(struct message *message, uint32_t number, const char *name,
                                 const char *const *texts, size_t count, struct error *error);
[[nodiscard]] bool put_u32_list(struct message *message, uint32_t number, const char *name,
                                const uint32_t *values, size_t count, struct error *error);

/* encode_watch encodes a WatchRequest without its start position. encode_watch_from appends the
 * position for each attempt. */
[[nodiscard]] bool encode_watch(struct buffer *out, const hf_watch_options *options,
                                struct error *error);
void encode_watch_from(struct buffer *out, const char *position, bool from_oldest);

/* Encodes a VerifyRequest. Cannot fail. */
void encode_verify(struct buffer *out, uint64_t at_index);

#endif
