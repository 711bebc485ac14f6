/*
 * commands.h - the calls that execute commands, and their results. Include holdfast.h instead; its
 * rules for values, ownership and errors apply here too.
 */
#ifndef HF_COMMANDS_H
#define HF_COMMANDS_H

#include "client.h"
#include "requests.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef enum hf_order_state {
    HF_STATE_NONE = 0, /* not applicable */
    HF_STATE_ACTIVE = 1,
    HF_STATE_DEDUCTED = 2,
    HF_STATE_RELEASED = 3,
    HF_STATE_EXPIRED = 4,
    HF_STATE_RETURNED = 5
} hf_order_state;

/* Returns a static name such as "ACTIVE", or "UNRECOGNISED" for an unlisted value. */
HF_API const char *hf_order_state_name(hf_order_state state);

typedef struct hf_failed_line {
    const char *sku;
    uint32_t warehouse;
    int64_t requested;
    int64_t available;
    hf_verdict reason;
} hf_failed_line;

typedef struct hf_stock {
    const char *sku;
    uint32_t warehouse;
    int64_t on_hand;
    int64_t reserved;
    int64_t available; /* units that a new hold can take; 0 if retired or in a disabled warehouse */
    uint64_t version;  /* increases when on_hand changes */
    int64_t low_stock_threshold;
    int64_t created_at_ms;
    int64_t updated_at_ms;
    uint64_t last_index; /* log index of the last change */
} hf_stock;

/* The fields of a stock level that hf_stock lacks. hf_v1_stock (messages.h) has every field. */
typedef struct hf_stock_details {
    int64_t safety_stock; /* units withheld from sale */
    bool retired;         /* no longer sold */
    int64_t incoming;     /* units in transit */
    /* The number of units by which `reserved` exceeds the sellable quantity. */
    int64_t overcommitted;
    /* The time of the last count, or of the last SetStock that changed the quantity. 0 if there was
     * none. */
    int64_t counted_at_ms;
    int64_t backorder_limit; /* maximum backordered units */
    int64_t backordered;     /* not included in `reserved` */
} hf_stock_details;

/* The result of one command. */
typedef struct hf_result {
    hf_verdict verdict;
    /* Always true with HF_OUTCOME_UNKNOWN, and possibly true with HF_CLOSED. False with all other
     * verdicts, because their outcome is known. */
    bool may_have_executed;
    const char *message;    /* a human-readable explanation; never NULL */
    const char *request_id; /* the id that was sent; NULL if the command was invalid and not sent */
    int64_t requested_at_ms; /* the request time that was sent */
    uint32_t attempts;       /* the number of attempts */

    /* The remaining fields are set only if verdict > 0, which means that the ledger accepted or
     * refused the command. */
    bool replayed; /* this is an earlier command's result; nothing was executed */
    /* Commands are ordered in the log by log_index, and then by log_position. */
    uint64_t log_index;
    uint32_t log_position;
    /* The order's state after the command. In a replay, it is current for an HF_OK of Reserve,
     * DeductNow, Confirm or Extend, and may otherwise be the state at the first attempt. */
    hf_order_state order_state;
    bool existed;          /* Release: the order existed */
    int64_t expires_at_ms; /* Reserve, Extend, ReturnOrder with hold_again: the hold's expiry */
    /* The lines that failed, in request order. The size of a batch's reply is limited: after its
     * results have reached 2 MiB, each remaining result lists only one failed line. */
    const hf_failed_line *failed_lines;
    size_t failed_line_count;
    const hf_stock *stock; /* SetStock, AdjustStock, SetPolicy: the new level; may be NULL */
} hf_result;

/* Returns the lines of a command, each with the warehouse that the ledger chose for it from
 * hf_request.sources. If the command failed or had no sources, returns NULL and sets *count to 0.
 * `result` must come from hf_call or hf_call_request. */
HF_API const hf_line *hf_placed_lines(const hf_result *result, size_t *count);
/* Like hf_placed_lines, but returns the backordered units of a Reserve with allow_backorder. */
HF_API const hf_line *hf_backordered_lines(const hf_result *result, size_t *count);

/* Returns the details of result->stock, or NULL if that is NULL. Valid as long as `result`. */
HF_API const hf_stock_details *hf_result_details(const hf_result *result);

/* The progress of a count (a physical inventory). */
typedef struct hf_count_totals {
    uint32_t lines;   /* SKUs in the count, including unplanned ones */
    uint32_t counted; /* lines counted */
    /* The number of lines that were posted, that is, applied to the stock levels. A PostCount that
     * names no lines posts at most 10,000. Repeat it until `posted` equals `counted`. */
    uint32_t posted;
} hf_count_totals;

/* Returns the count's progress if the command applied to an existing count, otherwise NULL.
 * `result` must come from hf_call_request. */
HF_API const hf_count_totals *hf_result_count(const hf_result *result);

/* If a SetStock or AdjustStock required approval, returns the number that identifies its pending
 * adjustment. Otherwise returns 0. `result` must come from hf_call or hf_call_request. */
HF_API uint64_t hf_result_adjustment(const hf_result *result);

/* The results of a batch. `count` can be 0 if the library rejected the batch without sending it;
 * hf_last_error then has the message. */
typedef struct hf_results {
    hf_verdict verdict; /* HF_OK if all commands succeeded, otherwise the first failure's verdict */
    size_t count;       /* one result per command, in order */
    const hf_result *items;
} hf_results;

/* Like hf_placed_lines and hf_backordered_lines, for the command at index `at` of a batch. After
 * the batch's results have reached 2 MiB, the remaining results omit any list that has more than
 * one line. Use hf_get_order to read those lines. */
HF_API const hf_line *hf_placed_lines_at(const hf_results *results, size_t at, size_t *count);
HF_API const hf_line *hf_backordered_lines_at(const hf_results *results, size_t at, size_t *count);

/* Like hf_result_adjustment, for one command in a batch. */
HF_API uint64_t hf_result_adjustment_at(const hf_results *results, size_t at);

/* Executes one command and waits for its verdict. */
HF_API HF_MUST_CHECK hf_verdict hf_call(hf_client *client, const hf_command *command,
                                        const hf_call_options *options, hf_result **out);

/* Executes 1 to 10,000 commands in one round trip, with at most 10,000 lines and 4 MiB in total.
 * The commands run in order and independently: a refusal does not stop the rest. Returns
 * hf_results.verdict, which is HF_OK only if all commands succeeded. */
HF_API HF_MUST_CHECK hf_verdict hf_execute(hf_client *client, const hf_command *commands,
                                           size_t count, const hf_call_options *options,
                                           hf_results **out);

/* Like hf_call and hf_execute, but with hf_request. */
HF_API HF_MUST_CHECK hf_verdict hf_call_request(hf_client *client, const hf_request *request,
                                                const hf_call_options *options, hf_result **out);
HF_API HF_MUST_CHECK hf_verdict hf_execute_requests(hf_client *client, const hf_request *requests,
                                                    size_t count, const hf_call_options *options,
                                                    hf_results **out);

/* Executes all commands or none. If one is refused, its verdict is returned and the others have
 * HF_BATCH_REFUSED. The commands must not set request_id or requested_at_ms. If request_id is NULL,
 * the library generates one. requested_at_ms 0 means now. */
HF_API HF_MUST_CHECK hf_verdict hf_execute_atomic(hf_client *client, const hf_request *requests,
                                                  size_t count, const char *request_id,
                                                  int64_t requested_at_ms,
                                                  const hf_call_options *options, hf_results **out);

/* Shortcuts for common commands. All other fields have their defaults. */

/* Places a hold on all lines of the order, or on none. The hold lasts for ttl_ms, or for the
 * ledger's default TTL if ttl_ms is 0. */
HF_API HF_MUST_CHECK hf_verdict hf_reserve(hf_client *client, const char *order_id,
                                           const hf_line *lines, size_t line_count, int64_t ttl_ms,
                                           hf_result **out);
/* hf_deduct sells all units that the order still holds. hf_release releases them. */
HF_API HF_MUST_CHECK hf_verdict hf_deduct(hf_client *client, const char *order_id, hf_result **out);
HF_API HF_MUST_CHECK hf_verdict hf_release(hf_client *client, const char *order_id,
                                           hf_result **out);
/* hf_set_stock sets on_hand, and hf_adjust_stock changes it. If request_id is NULL, the library
 * generates one and returns it in the result. */
HF_API HF_MUST_CHECK hf_verdict hf_set_stock(hf_client *client, const char *sku, uint32_t warehouse,
                                             int64_t on_hand, const char *request_id,
                                             hf_result **out);
HF_API HF_MUST_CHECK hf_verdict hf_adjust_stock(hf_client *client, const char *sku,
                                                uint32_t warehouse, int64_t change,
                                                const char *reason, const char *request_id,
                                                hf_result **out);

/* Called exactly once for each accepted submission, on the library's thread. The callback owns
 * `results` and must free it with hf_free, immediately or later. */
typedef void (*hf_results_callback)(void *user, hf_results *results);

/* The asynchronous form of hf_execute. Returns 0 if the submission is accepted. The callback may
 * then run even before hf_submit returns. If the submission is refused, returns
 * HF_INVALID_ARGUMENT, HF_OVERLOADED or HF_CLOSED and does not call the callback; see
 * hf_last_error.
 *
 * If `count` is 1, the command is sent as a single command instead of a batch. */
HF_API HF_MUST_CHECK int hf_submit(hf_client *client, const hf_command *commands, size_t count,
                                   const hf_call_options *options, hf_results_callback callback,
                                   void *user);
HF_API HF_MUST_CHECK int hf_submit_requests(hf_client *client, const hf_request *requests,
                                            size_t count, const hf_call_options *options,
                                            hf_results_callback callback, void *user);

#ifdef __cplusplus
}
#endif

#endif
