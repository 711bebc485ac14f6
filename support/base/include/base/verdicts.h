/*
 * verdicts.h - the table of all verdicts that the ledger can return. Each row has the name, the
 * permanent number from proto/holdfast/v1/ledger.proto, the HTTP status in the JSON API, and the
 * message. The ledger and the client library both generate their enums, names and messages from it.
 */
#ifndef BASE_VERDICTS_H
#define BASE_VERDICTS_H

#define VERDICTS(X)                                                                                \
    X(OK, 1, 200, "done")                                                                          \
    X(SKU_NOT_FOUND, 2, 404, "the SKU does not exist in this warehouse or is retired there")       \
    X(WAREHOUSE_NOT_FOUND, 3, 404, "no such warehouse")                                            \
    X(WAREHOUSE_DISABLED, 4, 409, "the warehouse is disabled and accepts no new holds")            \
    X(ALREADY_EXISTS, 5, 409, "the resource already exists")                                       \
    X(INSUFFICIENT_STOCK, 6, 409, "not enough stock is available")                                 \
    X(VERSION_MISMATCH, 7, 409, "the stock level's version differs from the expected version")     \
    X(BELOW_RESERVED, 8, 409, "on_hand would fall below the reserved quantity")                    \
    X(OVERFLOW, 9, 422, "a quantity would exceed 2^53-1")                                          \
    X(ORDER_NOT_FOUND, 10, 404, "no such order")                                                   \
    X(ORDER_CONFLICT, 11, 409, "the order already exists with different lines")                    \
    X(ORDER_EXPIRED, 12, 409, "the order's hold has expired")                                      \
    X(ORDER_RELEASED, 13, 409, "the order was released")                                           \
    X(ORDER_DEDUCTED, 14, 409, "the order was deducted")                                           \
    X(ORDER_RETURNED, 15, 409, "the order was returned")                                           \
    X(QUANTITY_EXCEEDS_OPEN, 16, 409, "a line's quantity exceeds what the order still holds")      \
    X(COUNT_STALE, 17, 409, "the stock level changed after it was counted")                        \
    X(COUNT_CLOSED, 18, 409, "the count is closed")                                                \
    X(TRANSFER_STATE, 19, 409, "the transfer's state does not allow this command")                 \
    X(LIMIT_EXCEEDED, 20, 422, "the request exceeds a purchase limit or a ledger limit")           \
    X(IDEMPOTENCY_MISMATCH, 21, 422, "this request id was already used with different parameters") \
    X(REQUEST_EXPIRED, 22, 410, "the request is too old for duplicate detection")                  \
    X(MALFORMED_COMMAND, 23, 400, "the command is malformed")                                      \
    X(BATCH_REFUSED, 24, 409, "another command in the batch was refused, so nothing was applied")  \
    X(USER_NOT_FOUND, 25, 404, "no such user or token")                                            \
    X(AWAITS_APPROVAL, 26, 202, "the adjustment is pending approval by another person")            \
    X(NOT_APPROVED, 27, 409, "the adjustment was not approved and was not applied")                \
    X(ADJUSTMENT_NOT_FOUND, 28, 404, "no such pending adjustment")                                 \
    X(TIME_OUT_OF_RANGE, 29, 422, "the time is in the future, or too far back to evaluate")        \
    X(IMPORT_UNDONE, 30, 409, "the import was undone")                                             \
    X(IMPORT_NOT_FOUND, 31, 404, "no such import")                                                 \
    X(LOT_NOT_FOUND, 32, 404, "the SKU has no such lot")                                           \
    X(LOT_BLOCKED, 33, 409, "the lot is recalled, expired or past its minimum shelf life")         \
    X(LOT_REQUIRED, 34, 422, "the stock level requires the lot of every unit")                     \
    X(LOT_CONFLICT, 35, 409, "the lots do not fit the lines, or a lot has another expiry date")

#endif
