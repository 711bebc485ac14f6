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

/* What a command gets where it does not say. */
struct encode_defaults {
    const char *actor; /* may be NULL */
    int64_t now_ms;    /* Unix time */
};

/* Leaves room for `resent` in a message of LIMIT_MESSAGE_BYTES. */
#define ENCODE_MOST_BYTES (LIMIT_MESSAGE_BYTES - 3)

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

/* Reads. */
struct encode_freshness {
    hf_consistency consistency;
    uint64_t min_log_index;
};
bool encode_get_stock(struct buffer *out, const hf_stock_key *key,
                      const struct encode_freshness *freshness, struct error *error);
bool encode_get_stocks(struct buffer *out, const hf_stock_key *keys, size_t count,
                       const struct encode_freshness *freshness, struct error *error);
bool encode_check_stock(struct buffer *out, const hf_order_check *check,
                        const struct encode_freshness *freshness, struct error *error);
bool encode_sum_stock(struct buffer *out, const char *const *skus, size_t count,
                      int64_t promise_by_ms, const struct encode_freshness *freshness,
                      struct error *error);
bool encode_list_orders(struct buffer *out, const hf_order_filter *filter, uint32_t page_size,
                        const char *page_token, const struct encode_freshness *freshness,
                        struct error *error);
bool encode_list_stock(struct buffer *out, const hf_stock_filter *filter, uint32_t page_size,
                       const char *page_token, const struct encode_freshness *freshness,
                       struct error *error);
bool encode_get_settings(struct buffer *out, const struct encode_freshness *freshness,
                         struct error *error);
bool encode_list_users(struct buffer *out, uint32_t page_size, const char *page_token,
                       const struct encode_freshness *freshness, struct error *error);
bool encode_get_warehouse(struct buffer *out, uint32_t warehouse,
                          const struct encode_freshness *freshness, struct error *error);
bool encode_list_warehouses(struct buffer *out, uint32_t page_size, const char *page_token,
                            const struct encode_freshness *freshness, struct error *error);
bool encode_get_count(struct buffer *out, const char *count_id,
                      const struct encode_freshness *freshness, struct error *error);
bool encode_list_counts(struct buffer *out, uint32_t page_size, const char *page_token,
                        const struct encode_freshness *freshness, struct error *error);
bool encode_list_count_lines(struct buffer *out, const char *count_id, hf_count_lines which,
                             uint32_t page_size, const char *page_token,
                             const struct encode_freshness *freshness, struct error *error);
bool encode_get_transfer(struct buffer *out, const char *transfer_id,
                         const struct encode_freshness *freshness, struct error *error);
bool encode_list_waiting_adjustments(struct buffer *out, uint32_t page_size, const char *page_token,
                                     const struct encode_freshness *freshness, struct error *error);
bool encode_list_transfers(struct buffer *out, uint32_t page_size, const char *page_token,
                           const struct encode_freshness *freshness, struct error *error);
bool encode_get_order(struct buffer *out, const char *order_id,
                      const struct encode_freshness *freshness, struct error *error);
bool encode_list_history(struct buffer *out, const hf_stock_key *key, uint32_t page_size,
                         const char *page_token, const struct encode_freshness *freshness,
                         struct error *error);

bool encode_find_history(struct buffer *out, const hf_history_filter *filter, uint32_t page_size,
                         const char *page_token, const struct encode_freshness *freshness,
                         struct error *error);
bool encode_sum_history(struct buffer *out, const hf_history_filter *filter, uint32_t page_size,
                        const char *page_token, const struct encode_freshness *freshness,
                        struct error *error);
struct past_question {
    int64_t at_ms;
    const hf_stock_key *keys; /* NULL: all, by pages */
    size_t key_count;
    uint32_t page_size;
    const char *page_token;
};
bool encode_list_past_stock(struct buffer *out, const struct past_question *question,
                            const struct encode_freshness *freshness, struct error *error);

/* Without where the stream begins: that is added for each attempt, as the last fields. */
bool encode_watch(struct buffer *out, const hf_watch_options *options, struct error *error);
void encode_watch_from(struct buffer *out, const char *position, bool from_oldest);

/* Can't fail. */
void encode_verify(struct buffer *out, uint64_t at_index);

#endif
