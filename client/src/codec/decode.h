/*
 * decode.h - decodes replies into the objects of the public API. A `struct reply_shape` describes
 * one type of object and how it is filled. A reply from the ledger is decoded in three steps:
 *
 * 1. protobuf-c unpacks the bytes into the object's arena.
 * 2. The result is converted to an hf_v1_* struct, the generated C form of the protobuf message.
 * 3. The public struct, such as hf_order, is filled from the hf_v1_* struct.
 *
 * The caller creates the object with object_new before the call begins, and stores the values that
 * it already knows, such as request ids and keys. The decoder fills in the rest. Only one thread
 * may use an object at a time.
 *
 * Replies are untrusted input. A reply is malformed if it does not parse, if it has no verdict, or
 * if the number of results differs from the number of commands. In particular, an empty reply is
 * never a success. A malformed reply leaves it unknown whether the command was executed.
 *
 * Unknown enum values come from a newer node, and are passed to the application unchanged. The
 * public headers explain how to treat them.
 */
#ifndef CLIENT_DECODE_H
#define CLIENT_DECODE_H

#include "base/error.h"
#include "holdfast/holdfast.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "object_arena.h"

struct reply_failure {
    hf_verdict verdict; /* always negative */
    bool may_have_executed;
    uint32_t attempts;
    const char *message; /* copied into the object */
};

/* Converts one struct into another. `target` is either zeroed or was filled by an earlier call. */
typedef void (*converter)(void *target, const void *source, struct arena *arena);

/* Describes the response of a read. codecs.h has one for each, such as GET_STOCK_RESPONSE. */
struct response_type {
    const ProtobufCMessageDescriptor *descriptor;
    size_t size;      /* size of the hf_v1_* struct */
    converter decode; /* converts protobuf-c's struct to the hf_v1_* struct */
};

struct reply_shape {
    size_t size; /* size of the public struct */
    /* True if the call changes nothing, so it never ends with HF_OUTCOME_UNKNOWN. */
    bool is_read;
    /* Fills the object from a reply, and returns the call's verdict. If the reply is malformed,
     * sets `error` and returns HF_VERDICT_UNSPECIFIED. The object may then be partly filled, and is
     * completed by another attempt or by set_failure. */
    hf_verdict (*decode)(void *object, struct bytes reply, uint32_t attempts, struct error *error);
    void (*set_failure)(void *object, const struct reply_failure *failure);
    /* True if retries must be flagged, as they are for ledger commands. Once an attempt may have
     * been executed, all later attempts set the request's `resent` field. See encode_resent. */
    bool marks_resent;
    /* Ledger reads use the following members instead of `decode` and `set_failure`. */
    const struct response_type *response;
    /* Fills the public struct from the hf_v1_* struct (step 3). NULL if the application receives
     * the hf_v1_* struct itself. */
    converter fill;
    /* Returns false if the response is malformed. This function pointer may be NULL. */
    bool (*check)(const void *object, const void *response, struct error *error);
};

/* Initializes the reply_shape of a ledger read whose public struct is `type`. */
#define READ_REPLY(type, response_type, fill_object, check_response)                               \
    {.size = sizeof(type),                                                                         \
     .is_read = true,                                                                              \
     .response = &(response_type),                                                                 \
     .fill = (fill_object),                                                                        \
     .check = (check_response)}

/* These functions fill an object of any shape, from a reply or from a failure. See `decode` and
 * `set_failure` above. */
hf_verdict decode_reply(const struct reply_shape *shape, void *object, struct bytes reply,
                        uint32_t attempts, struct error *error);
void decode_failure(const struct reply_shape *shape, void *object,
                    const struct reply_failure *failure);

extern const struct reply_shape REPLY_RESULT; /* hf_result: one command */
/* hf_results of one command, sent with its own RPC instead of the batch RPC Execute */
extern const struct reply_shape REPLY_RESULTS_OF_ONE;
extern const struct reply_shape REPLY_RESULTS; /* hf_results of an Execute */
/* An hf_stock_list with one item, whose verdict is also the list's verdict. */
extern const struct reply_shape REPLY_STOCK;
/* hf_stock_list of one key, read with GetStock */
extern const struct reply_shape REPLY_STOCKS_OF_ONE;
extern const struct reply_shape REPLY_STOCKS;     /* hf_stock_list of a BatchGetStock */
extern const struct reply_shape REPLY_STOCK_PAGE; /* hf_stock_list of a ListStock */
extern const struct reply_shape REPLY_SUMS;       /* hf_stock_sums */
extern const struct reply_shape REPLY_AVAILABILITY;
extern const struct reply_shape REPLY_HISTORY_SUMS;
extern const struct reply_shape REPLY_PAST_STOCK;
extern const struct reply_shape REPLY_WAREHOUSE;       /* hf_warehouse_list with one item or none */
extern const struct reply_shape REPLY_WAREHOUSE_PAGE;  /* hf_warehouse_list of a ListWarehouses */
extern const struct reply_shape REPLY_TRANSFER;        /* hf_transfer_list with one item or none */
extern const struct reply_shape REPLY_COUNT;           /* hf_count_list with one item or none */
extern const struct reply_shape REPLY_COUNT_PAGE;      /* hf_count_list of a ListCounts */
extern const struct reply_shape REPLY_COUNT_LINES;     /* hf_counted_list */
extern const struct reply_shape REPLY_ADJUSTMENT_PAGE; /* hf_adjustment_list */
extern const struct reply_shape REPLY_TRANSFER_PAGE;   /* hf_transfer_list of a ListTransfers */
extern const struct reply_shape REPLY_SETTINGS;
extern const struct reply_shape REPLY_USERS; /* hf_user_list */
extern const struct reply_shape REPLY_IDENTITY;
extern const struct reply_shape REPLY_ORDER;
extern const struct reply_shape REPLY_ORDERS; /* hf_order_list */
extern const struct reply_shape REPLY_HISTORY;
extern const struct reply_shape REPLY_STATUS;
extern const struct reply_shape REPLY_VERIFICATION;
extern const struct reply_shape REPLY_SNAPSHOT;
extern const struct reply_shape REPLY_FENCE;
extern const struct reply_shape REPLY_MEMBERSHIP;
extern const struct reply_shape REPLY_LEADERSHIP;
extern const struct reply_shape REPLY_UPGRADE;
extern const struct reply_shape REPLY_TIME_CONFIRMATION;

/* Decodes a WatchEvent. Returns false and sets `error` if the message is malformed. */
[[nodiscard]] bool decode_event(hf_event *event, struct bytes message, struct error *error);

/* These functions allocate the `items` arrays that a reply fills in: one item for each command, or
 * for each key. */
hf_result *decode_prepare_results(hf_results *results, size_t count);
void decode_prepare_stocks(hf_stock_list *list, const hf_stock_key *keys, size_t count);

#endif
