/*
 * compare_lots.c - compares lists of lots, and the lot records and balances in the ledger's store.
 */
#include <endian.h>
#include <inttypes.h>

#include "lots.h"

static void print_list(struct buffer *out, struct bytes list)
{
    struct lot_units item;
    buffer_printf(out, "[");
    FOR_EACH_LOT (item, list) {
        buffer_printf(out, " %.*s=%" PRId64 "/m%" PRId64 "/p%" PRId64 "/a%" PRId64 "%s",
                      (int)item.lot.len, (const char *)item.lot.data, item.quantity, item.marked,
                      item.pinned, item.arrived, item.is_assumed != 0 ? "?" : "");
    }
    buffer_printf(out, " ]");
}

bool lots_equal(struct bytes expected, struct bytes actual, struct error *difference)
{
    struct buffer text = {0};
    if (bytes_equal(expected, actual)) {
        return true;
    }
    print_list(&text, expected);
    buffer_printf(&text, " is expected, not ");
    print_list(&text, actual);
    error_set(difference, "lots: %.*s", (int)text.len, (const char *)text.data);
    buffer_free(&text);
    return false;
}

/* ---- the store ---- */

struct comparison {
    const struct model *model;
    struct ledger_store store;
    struct error *error;
};

static bool same(const struct comparison *run, const char *field, int64_t expected, int64_t actual)
{
    return expected == actual || error_set(run->error, "%s: %" PRId64 " is expected, not %" PRId64,
                                           field, expected, actual);
}

#define SAME(member) same(run, #member, expected->member, actual.member)
#define SAME_TIME(member)                                                                          \
    same(run, #member, expected->member, times_from_stored(run->model, actual.member))

/* The key of a lot's own record has no warehouse, and that of a table has no lot. */
static bool get(const struct comparison *run, enum ledger_kind kind, struct level level,
                struct bytes lot, struct bytes *value)
{
    struct buffer key = {0};
    buffer_append_bytes(&key, level.sku);
    write_u8(&key, 0);
    if (kind != LEDGER_KIND_LOT) {
        buffer_append(&key, &(uint32_t){htobe32(level.warehouse)}, sizeof(uint32_t));
    }
    if (kind != LEDGER_KIND_LOT_TABLE) {
        buffer_append_bytes(&key, lot);
    }
    enum store_result result =
        run->store.ops->get(run->store.store, kind, buffer_bytes(&key), value, run->error);
    buffer_free(&key);
    return result == STORE_FOUND ||
           (result == STORE_ABSENT && error_set(run->error, "no record of kind %c", (char)kind));
}

static bool compare_record(const struct comparison *run, const struct known_lot *lot)
{
    const struct lot_record *expected = &lot->record;
    struct lot_record actual;
    struct bytes value;
    return get(run, LEDGER_KIND_LOT, (struct level){lot->sku, 0}, lot->id, &value) &&
           lot_record_decode(value, &actual, run->error) && SAME(expires) && SAME(expires_ms) &&
           SAME_TIME(recalled_ms) && SAME_TIME(unblocked_ms) && SAME(is_provisional) &&
           SAME_TIME(earlier_recalled_ms) && SAME_TIME(earlier_unblocked_ms) &&
           SAME_TIME(forgotten_until_ms);
}

static bool compare_balance(const struct comparison *run, const struct stocked_lot *lot)
{
    const struct lot_balance *expected = &lot->balance;
    bool is_empty = expected->quantity == 0 && expected->pinned == 0;
    struct lot_balance actual;
    struct lot_table table;
    struct bytes value;
    if (!get(run, is_empty ? LEDGER_KIND_EMPTY_LOT : LEDGER_KIND_LOT_TABLE, LEVEL_OF(lot),
             expected->lot, &value) ||
        !lot_table_decode(value, &table, run->error)) {
        return false;
    }
    /* A statement counts only up to the stock level's own observation, which may be older. */
    int64_t lots_ms = state_record(run->model, lot->sku, lot->warehouse).observed.lots_ms;
    for (struct reader in = reader_of(table.balances); lot_balance_next(&in, &actual);) {
        if (bytes_equal(actual.lot, expected->lot)) {
            return SAME(quantity) && SAME(marked) && SAME(pinned) && SAME(deficit) &&
                   SAME_TIME(deficit_ms) && SAME_TIME(arrived_ms) && SAME(unsettled_marks) &&
                   SAME_TIME(unsettled_ms) && SAME(has_guessed_marks) && SAME(owed_marks) &&
                   SAME_TIME(overruled_ms) &&
                   same(run, "stated_ms", lesser(expected->stated_ms, lots_ms),
                        lesser(times_from_stored(run->model, actual.stated_ms), lots_ms));
        }
    }
    return error_set(run->error, "it is not in the table");
}

/* A surplus lot in a table would show in the totals, or in the audit of pins. */
bool model_compare_lots(const struct model *model, struct ledger_store store, struct error *error)
{
    const struct comparison run = {model, store, error};
    for (uint32_t i = 0; i < model->lots.count; i++) {
        const struct known_lot *lot = &model->lots.items[i];
        if (!compare_record(&run, lot)) {
            return error_wrap(error, "lot %.*s of %.*s", (int)lot->id.len,
                              (const char *)lot->id.data, (int)lot->sku.len,
                              (const char *)lot->sku.data);
        }
    }
    for (uint32_t i = 0; i < model->stocked_lots.count; i++) {
        const struct stocked_lot *lot = &model->stocked_lots.items[i];
        if (!compare_balance(&run, lot)) {
            return error_wrap(error, "lot %.*s in %.*s@%" PRIu32, (int)lot->balance.lot.len,
                              (const char *)lot->balance.lot.data, (int)lot->sku.len,
                              (const char *)lot->sku.data, lot->warehouse);
        }
    }
    return true;
}
