/* event.c - the EDN keywords for event types, functions and the API's enums. */
#include "event.h"

/* Returns table[number], or "unrecognised" if the table has no such entry. */
#define NAME(table, number)                                                                        \
    ((size_t)(number) < sizeof(table) / sizeof *(table) && (table)[number] != NULL                 \
         ? (table)[number]                                                                         \
         : "unrecognised")

const char *event_type_name(enum event_type type)
{
    static const char *const names[] = {"invoke", "ok", "fail", "info"};
    return NAME(names, type);
}

const char *event_function_name(enum event_function function)
{
    static const char *const names[] = {
        [FUNCTION_SET_STOCK] = "set-stock",
        [FUNCTION_ADJUST_STOCK] = "adjust-stock",
        [FUNCTION_SET_POLICY] = "set-policy",
        [FUNCTION_RETIRE_SKU] = "retire-sku",
        [FUNCTION_RESERVE] = "reserve",
        [FUNCTION_DEDUCT] = "deduct",
        [FUNCTION_RELEASE] = "release",
        [FUNCTION_DEDUCT_NOW] = "deduct-now",
        [FUNCTION_CANCEL] = "cancel",
        [FUNCTION_EXTEND] = "extend",
        [FUNCTION_RETURN_ORDER] = "return-order",
        [FUNCTION_TRANSFER] = "transfer",
        [FUNCTION_SHIP_TRANSFER] = "ship-transfer",
        [FUNCTION_RECEIVE_TRANSFER] = "receive-transfer",
        [FUNCTION_CANCEL_TRANSFER] = "cancel-transfer",
        [FUNCTION_OPEN_COUNT] = "open-count",
        [FUNCTION_SUBMIT_COUNT] = "submit-count",
        [FUNCTION_POST_COUNT] = "post-count",
        [FUNCTION_CANCEL_COUNT] = "cancel-count",
        [FUNCTION_PUT_WAREHOUSE] = "put-warehouse",
        [FUNCTION_CHANGE_SETTINGS] = "change-settings",
        [FUNCTION_PUT_QUOTA] = "put-quota",
        [FUNCTION_CONFIRM] = "confirm",
        [FUNCTION_MARK_STOCK] = "mark-stock",
        [FUNCTION_UNDO_IMPORT] = "undo-import",
        [FUNCTION_COMPLETE_IMPORT] = "complete-import",
        [FUNCTION_PUT_ITEM] = "put-item",
        [FUNCTION_READ_STOCK] = "read-stock",
        [FUNCTION_CHECK_STOCK] = "check-stock",
        [FUNCTION_READ_ORDER] = "read-order",
        [FUNCTION_READ_ITEM] = "read-item",
        [FUNCTION_READ_HISTORY] = "read-history",
        [FUNCTION_READ_EVENTS] = "read-events",
        [FUNCTION_READ_DIGEST] = "read-digest",
        [FUNCTION_FAULT] = "fault",
    };
    return NAME(names, function);
}

const char *event_verdict_name(int verdict)
{
    static const char *const names[] = {
        [HF_OK] = "ok",
        [HF_SKU_NOT_FOUND] = "sku-not-found",
        [HF_WAREHOUSE_NOT_FOUND] = "warehouse-not-found",
        [HF_WAREHOUSE_DISABLED] = "warehouse-disabled",
        [HF_ALREADY_EXISTS] = "already-exists",
        [HF_INSUFFICIENT_STOCK] = "insufficient-stock",
        [HF_VERSION_MISMATCH] = "version-mismatch",
        [HF_BELOW_RESERVED] = "below-reserved",
        [HF_OVERFLOW] = "overflow",
        [HF_ORDER_NOT_FOUND] = "order-not-found",
        [HF_ORDER_CONFLICT] = "order-conflict",
        [HF_ORDER_EXPIRED] = "order-expired",
        [HF_ORDER_RELEASED] = "order-released",
        [HF_ORDER_DEDUCTED] = "order-deducted",
        [HF_ORDER_RETURNED] = "order-returned",
        [HF_QUANTITY_EXCEEDS_OPEN] = "quantity-exceeds-open",
        [HF_COUNT_STALE] = "count-stale",
        [HF_COUNT_CLOSED] = "count-closed",
        [HF_TRANSFER_STATE] = "transfer-state",
        [HF_LIMIT_EXCEEDED] = "limit-exceeded",
        [HF_IDEMPOTENCY_MISMATCH] = "idempotency-mismatch",
        [HF_REQUEST_EXPIRED] = "request-expired",
        [HF_MALFORMED_COMMAND] = "malformed-command",
        [HF_BATCH_REFUSED] = "batch-refused",
        [HF_USER_NOT_FOUND] = "user-not-found",
        [HF_AWAITS_APPROVAL] = "awaits-approval",
        [HF_NOT_APPROVED] = "not-approved",
        [HF_ADJUSTMENT_NOT_FOUND] = "adjustment-not-found",
        [HF_TIME_OUT_OF_RANGE] = "time-out-of-range",
        [HF_IMPORT_UNDONE] = "import-undone",
        [HF_IMPORT_NOT_FOUND] = "import-not-found",
        [HF_LOT_NOT_FOUND] = "lot-not-found",
        [HF_LOT_BLOCKED] = "lot-blocked",
        [HF_LOT_REQUIRED] = "lot-required",
        [HF_LOT_CONFLICT] = "lot-conflict",
    };
    return verdict < 0 ? "unrecognised" : NAME(names, verdict);
}

const char *event_state_name(hf_order_state state)
{
    static const char *const names[] = {"none",     "active",  "deducted",
                                        "released", "expired", "returned"};
    return NAME(names, state);
}

const char *event_history_op_name(hf_history_op op)
{
    static const char *const names[] = {
        [HF_OP_SET] = "set",
        [HF_OP_ADJUST] = "adjust",
        [HF_OP_RESERVE] = "reserve",
        [HF_OP_DEDUCT] = "deduct",
        [HF_OP_RELEASE] = "release",
        [HF_OP_EXPIRE] = "expire",
        [HF_OP_RETURN] = "return",
        [HF_OP_TRANSFER_OUT] = "transfer-out",
        [HF_OP_TRANSFER_IN] = "transfer-in",
        [HF_OP_COUNT] = "count",
        [HF_OP_BACKORDER] = "backorder",
        [HF_OP_COVER] = "cover",
        [HF_OP_LOW_STOCK] = "low-stock",
        [HF_OP_RECOVERED] = "recovered",
        [HF_OP_OVERCOMMITTED] = "overcommitted",
        [HF_OP_MADE_GOOD] = "made-good",
        [HF_OP_RESERVE_FAILED] = "reserve-failed",
        [HF_OP_REJECTED] = "rejected",
        [HF_OP_CONFIRM] = "confirm",
        [HF_OP_MARK] = "mark",
        [HF_OP_CORRECTION] = "correction",
        [HF_OP_WRITE_OFF] = "write-off",
        [HF_OP_POLICY] = "policy",
        [HF_OP_RETIRE] = "retire",
        [HF_OP_REVIVE] = "revive",
        [HF_OP_CREATE] = "create",
        [HF_OP_LOST] = "lost",
        [HF_OP_QUOTA] = "quota",
        [HF_OP_UNUSUAL] = "unusual",
        [HF_OP_LOT] = "lot",
        [HF_OP_BLOCKED_SALE] = "blocked-sale",
    };
    return NAME(names, op);
}

const char *event_condition_name(int condition)
{
    static const char *const names[] = {"none", "sellable", "damaged", "inspection", "discarded"};
    return NAME(names, condition);
}

const char *event_name_key(enum event_function function)
{
    if (function == FUNCTION_SET_STOCK || function == FUNCTION_UNDO_IMPORT ||
        function == FUNCTION_COMPLETE_IMPORT) {
        return "import";
    }
    if (function == FUNCTION_PUT_ITEM || function == FUNCTION_READ_ITEM) {
        return "item";
    }
    if (function == FUNCTION_PUT_QUOTA) {
        return "channel";
    }
    if (function_is_transfer(function)) {
        return "transfer";
    }
    if (function_is_count(function)) {
        return "count";
    }
    if (function == FUNCTION_CHANGE_SETTINGS) {
        return "setting";
    }
    return function == FUNCTION_READ_EVENTS ? "consumer" : "order";
}
