/*
 * decode.h - from the bytes of a reply to the objects that the public header gives out: one shape
 * for each kind of object and way to fill it. A reply of the ledger is unpacked into the object's
 * arena and converted to its hf_v1_* struct, from which the released structs are filled.
 *
 * Ownership: an object is made by the caller before the call begins (object_new(shape->size, ...)),
 * with what is known by then (request ids, keys), and completed here. Threads: one at a time per
 * object. Errors: bytes come from outside and may be anything; a reply that is none is told as
 * such, and the call may then have been executed. None is: bytes that don't parse, a missing
 * verdict (an empty reply must not read as success), another number of results than commands.
 * Numbers beyond the enums are passed on: they come from a newer node, and the header says what
 * they mean.
 */
#ifndef CLIENT_DECODE_H
#define CLIENT_DECODE_H

#include "base/error.h"
#include "holdfast/holdfast.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "object_arena.h"

struct reply_failure {
    hf_verdict verdict; /* negative */
    bool may_have_executed;
    uint32_t attempts;
    const char *message; /* copied */
};

/* Copies the members of one struct into another, which is zeroed or was filled before. */
typedef void (*converter)(void *target, const void *source, struct arena *arena);

/* The response of a read. codecs.h has one for each, such as GET_STOCK_RESPONSE. */
struct response_type {
    const ProtobufCMessageDescriptor *descriptor;
    size_t size;      /* of its hf_v1_* struct */
    converter decode; /* from protobuf-c's struct */
};

struct reply_shape {
    size_t size; /* of the public struct */
    /* Nothing to execute: no outcome can be unknown. */
    bool is_read;
    /* Fills the object; the verdict of the call, or HF_VERDICT_UNSPECIFIED and a reason when the
     * bytes are no reply. What it leaves then may be half filled: another attempt, or
     * `set_failure`, comes after it. */
    hf_verdict (*decode)(void *object, struct bytes reply, uint32_t attempts, struct error *error);
    void (*set_failure)(void *object, const struct reply_failure *failure);
    /* Commands of the ledger: an attempt after one that may have been executed says that it is
     * `resent` (encode_resent). */
    bool says_resent;
    /* Reads of the ledger have these instead of `decode` and `set_failure`. */
    const struct response_type *response;
    converter fill; /* from the response; NULL: the object is the response itself */
    /* Whether the response is one that a node can send; may be NULL. */
    bool (*check)(const void *object, const void *response, struct error *error);
};

#define READ_REPLY(type, response_type, fill_object, check_response)                               \
    {.size = sizeof(type),                                                                         \
     .is_read = true,                                                                              \
     .response = &(response_type),                                                                 \
     .fill = (fill_object),                                                                        \
     .check = (check_response)}

/* Complete an object of any shape: see `decode` and `set_failure`. */
hf_verdict decode_reply(const struct reply_shape *shape, void *object, struct bytes reply,
                        uint32_t attempts, struct error *error);
void decode_failure(const struct reply_shape *shape, void *object,
                    const struct reply_failure *failure);

extern const struct reply_shape REPLY_RESULT;         /* hf_result: one command */
extern const struct reply_shape REPLY_RESULTS_OF_ONE; /* hf_results with one item, sent alone */
extern const struct reply_shape REPLY_RESULTS;        /* hf_results of an Execute */
extern const struct reply_shape REPLY_STOCK; /* hf_stock_list with the verdict of its item */
extern const struct reply_shape REPLY_STOCKS_OF_ONE; /* hf_stock_list with one item, sent alone */
extern const struct reply_shape REPLY_STOCKS;        /* hf_stock_list of a BatchGetStock */
extern const struct reply_shape REPLY_STOCK_PAGE;    /* hf_stock_list of a ListStock */
extern const struct reply_shape REPLY_SUMS;          /* hf_stock_sums */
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

/* A WatchEvent. False: the bytes are none; the reason is in the error. */
bool decode_event(hf_event *event, struct bytes message, struct error *error);

/* The arrays that a reply completes: items of hf_results, and of hf_stock_list for keys. */
hf_result *decode_prepare_results(hf_results *results, size_t count);
void decode_prepare_stocks(hf_stock_list *list, const hf_stock_key *keys, size_t count);

#endif
