/*
 * script.c - one line a command, time as it passes between entries.
 */
#include "script.h"

#include <inttypes.h>

#include "model.h"

#define SCRIPT_START_MS INT64_C(1000000000000) /* FIXTURE_START_MS */

struct script {
    struct buffer *out;
    const struct sequence_entry *entry;
};

/* Is the text one word of the fixture's, or nothing? */
static bool is_plain(struct bytes text)
{
    for (size_t i = 0; i < text.len; i++) {
        uint8_t c = text.data[i];
        if (c <= ' ' || c == 0x7f || c == '"' || c == '\\' || c == '@' || c == '=') {
            return false;
        }
    }
    return bytes_is_utf8(text);
}

static void put_text(struct buffer *out, struct bytes text)
{
    if (is_plain(text)) {
        buffer_append_bytes(out, text);
        return;
    }
    for (size_t i = 0; i < text.len; i++) {
        buffer_printf(out, "\\x%02x", text.data[i]);
    }
}

static void put_sku(struct buffer *out, struct bytes sku, uint32_t warehouse)
{
    put_text(out, sku);
    if (warehouse != 0) {
        buffer_printf(out, "@%" PRIu32, warehouse);
    }
}

static void put_option(struct buffer *out, const char *name, struct bytes value)
{
    if (value.len != 0) {
        buffer_printf(out, " %s=", name);
        put_text(out, value);
    }
}

/* Nothing may be meant, too. */
static void put_named(struct buffer *out, const char *name, bool named, struct bytes value)
{
    if (named) {
        buffer_printf(out, " %s=", name);
        put_text(out, value);
    }
}

static void put_condition_options(struct buffer *out, const struct ledger_command *command)
{
    static const char *const names[] = {"", "sellable", "damaged", "inspection"};
    put_option(out, "from", bytes_of_string(names[command->from_condition]));
    put_option(out, "as", bytes_of_string(names[command->condition]));
    buffer_printf(out, "%s%s", command->discard ? " discard" : "", command->lost ? " lost" : "");
    if (command->has_destination) {
        buffer_printf(out, " into=%" PRIu32, command->destination);
    }
}

static void put_observation_options(struct buffer *out, const struct ledger_command *command,
                                    int64_t now_ms)
{
    if (command->as_of_ms != 0) {
        buffer_printf(out, " as-of=%" PRId64 "ms", command->as_of_ms - now_ms);
    }
    if (command->occurred_at_ms != 0) {
        buffer_printf(out, " occurred=%" PRId64 "ms", command->occurred_at_ms - now_ms);
    }
    buffer_printf(out, "%s%s", command->net_of_confirmed ? " net-confirmed" : "",
                  command->net_of_unsellable ? " net-unsellable" : "");
    if (command->orders_until_ms != 0) {
        buffer_printf(out, " orders-until=%" PRId64 "ms", command->orders_until_ms - now_ms);
    }
    if (command->has_damaged) {
        buffer_printf(out, " damaged=%" PRId64, command->damaged);
    }
    if (command->has_inspection) {
        buffer_printf(out, " inspection=%" PRId64, command->inspection);
    }
    buffer_printf(out, "%s%s%s", command->net_of_backordered ? " net-backordered" : "",
                  command->dry_run ? " dry-run" : "", command->lacks_stock_role ? " till" : "");
    buffer_printf(out, "%s%s", command->unless_confirmed ? " unless-confirmed" : "",
                  command->lasting_id ? " lasting" : "");
    if (command->kind != LEDGER_UNDO_IMPORT && command->kind != LEDGER_COMPLETE_IMPORT) {
        put_option(out, "import", command->import_id);
        return;
    }
    put_option(out, "prefix", command->sku_prefix);
    put_option(out, "continue", command->sku);
    if (command->warehouse != 0) {
        buffer_printf(out, " in=%" PRIu32, command->warehouse);
    }
}

static void put_count_options(struct buffer *out, const struct ledger_command *command,
                              int64_t now_ms)
{
    if (command->kind == LEDGER_OPEN_COUNT && command->warehouse != 0) {
        buffer_printf(out, " in=%" PRIu32, command->warehouse);
    }
    buffer_printf(out, "%s%s%s", command->strict ? " strict" : "", command->add ? " add" : "",
                  command->force ? " force" : "");
    if (command->counted_at_ms != 0) {
        uint64_t from_now_ms = (uint64_t)command->counted_at_ms - (uint64_t)now_ms;
        buffer_printf(out, " seen=%" PRId64 "ms", (int64_t)from_now_ms);
    }
}

static void put_settings(struct buffer *out, const struct ledger_command *command)
{
#define X(name, kind, ...)                                                                         \
    if (command->has_##name) {                                                                     \
        buffer_printf(out, " " #name "=%" PRId64 "%s", command->settings.name,                     \
                      SETTING_##kind == SETTING_DURATION ? "ms" : "");                             \
    }
    LEDGER_SETTINGS(X)
#undef X
}

static void put_time(struct buffer *out, const char *name, int64_t time_ms, int64_t now_ms)
{
    if (time_ms != 0) {
        buffer_printf(out, " %s=%" PRId64 "ms", name, time_ms - now_ms);
    }
}

static void put_allocation_options(struct buffer *out, const struct ledger_command *command,
                                   int64_t now_ms)
{
    static const char *const fills[] = {"", "lines", "units"};
    struct reader limits = reader_of(command->purchase_limits);
    struct purchase_limit limit;
    put_option(out, "channel", command->channel);
    if (command->priority != 0) {
        buffer_printf(out, " priority=%" PRId64, command->priority);
    }
    put_time(out, "starts", command->starts_at_ms, now_ms);
    put_time(out, "ends", command->ends_at_ms, now_ms);
    buffer_printf(out, "%s%s", command->cap ? " cap" : "", command->borrow ? " borrow" : "");
    while (purchase_limit_next(&limits, &limit)) {
        put_option(out, "limit", limit.key);
        buffer_printf(out, ":%" PRId64 ":%" PRId64 "ms%s", limit.maximum,
                      limit.until_ms - SCRIPT_START_MS, limit.sku.len != 0 ? ":" : "");
        put_text(out, limit.sku);
    }
    put_option(out, "fill", bytes_of_string(fills[command->fill]));
    if (command->order_id.len != 0) {
        put_option(out, "pool", command->pool);
    }
    put_option(out, "near", command->near);
    put_named(out, "position", command->has_position, command->position);
    put_option(out, "metadata", command->metadata);
}

static void put_expiry(struct buffer *out, int64_t date, int64_t expires_ms)
{
    char text[LOT_DATE_TEXT_BYTES];
    struct error invalid;
    buffer_printf(out, "%s", lot_date_format(date, text));
    if (date != 0 && expires_ms != 0 && lot_expiry_check(date, 0, &invalid)) {
        buffer_printf(out, "%+" PRId64 "ms", lot_expiry_ms(date, 0) - expires_ms);
    }
}

static void put_lot_options(struct buffer *out, const struct ledger_command *command)
{
    struct lot_units item;
    struct error invalid;
    int64_t date;
    for (struct reader in = reader_of(command->lots); lot_units_next(&in, &item);) {
        buffer_printf(out, " lot=");
        put_sku(out, item.sku, (uint32_t)item.warehouse);
        buffer_printf(out, "%s", item.sku.len != 0 || item.warehouse != 0 ? "/" : "");
        put_text(out, item.lot);
        buffer_printf(out, ":%" PRId64 "%s", item.quantity, item.expires != 0 ? ":" : "");
        put_expiry(out, item.expires, item.expires_ms);
    }
    if (command->has_expires && lot_date_parse("expires", command->expires, &date, &invalid)) {
        buffer_printf(out, " expires=");
        put_expiry(out, date, command->expires_at_ms);
    } else {
        put_option(out, "expires", command->expires);
    }
    buffer_printf(out, "%s", command->by_lot ? " by-lot" : "");
    put_option(out, "after", command->expires_after);
    if (command->has_min_shelf_life) {
        buffer_printf(out, " shelf-life=%" PRId64 "ms", command->min_shelf_life_ms);
    }
    if (command->has_shipping_window) {
        buffer_printf(out, " window=%" PRId64 "ms", command->shipping_window_ms);
    }
    if (command->has_lots_required) {
        buffer_printf(out, " lots-required=%d", command->lots_required);
    }
}

static void put_options(struct buffer *out, const struct ledger_command *command, int64_t now_ms)
{
    if (command->mode == LEDGER_RESERVE_ADD_LINES) {
        buffer_printf(out, " add");
    }
    if (command->mode == LEDGER_RESERVE_SET_LINES) {
        buffer_printf(out, " set");
    }
    for (uint32_t i = 0; i < command->sources.count; i++) {
        buffer_printf(out, "%s%" PRIu32, i == 0 ? " sources=" : ",",
                      command->sources.warehouses[i]);
    }
    if (command->split) {
        buffer_printf(out, " split");
    }
    if (command->split_lines) {
        buffer_printf(out, " split-lines");
    }
    if (command->confirm) {
        buffer_printf(out, " confirm");
    }
    if (command->allow_backorder) {
        buffer_printf(out, " backorder");
    }
    if (command->has_backorder_limit) {
        buffer_printf(out, " backorders=%" PRId64, command->backorder_limit);
    }
    if (command->has_ttl) {
        buffer_printf(out, " ttl=%" PRId64 "ms", command->ttl_ms);
    }
    if (command->final) {
        buffer_printf(out, " final");
    }
    if (command->reacquire) {
        buffer_printf(out, " reacquire");
    }
    if (command->authenticated) {
        buffer_printf(out, " authenticated");
    }
    if (command->resent) {
        buffer_printf(out, " resent");
    }
    if (command->has_expected_version) {
        buffer_printf(out, " version=%" PRIu64, command->expected_version);
    }
    if (command->has_expected_last_index) {
        buffer_printf(out, " last-index=%" PRIu64, command->expected_last_index);
    }
    buffer_printf(out, "%s%s", command->reactivate ? " reactivate" : "",
                  command->reuse_id ? " reuse_id" : "");
    if (command->has_low_stock_threshold) {
        buffer_printf(out, " low=%" PRId64, command->low_stock_threshold);
    }
    if (command->kind == LEDGER_SHIP_TRANSFER) {
        buffer_printf(out, " to=%" PRIu32 "%s", command->to_warehouse,
                      command->from_outside ? " outside" : "");
    }
    if (command->expected_at_ms != 0) {
        uint64_t from_now_ms = (uint64_t)command->expected_at_ms - (uint64_t)now_ms;
        buffer_printf(out, " expected=%" PRId64 "ms", (int64_t)from_now_ms);
    }
    put_count_options(out, command, now_ms);
    put_condition_options(out, command);
    put_allocation_options(out, command, now_ms);
    put_observation_options(out, command, now_ms);
    put_lot_options(out, command);
    if (command->has_enabled) {
        buffer_printf(out, command->enabled ? " on" : " off");
    }
    put_named(out, "name", command->has_name, command->name);
    put_named(out, "barcode", command->has_barcode, command->barcode);
    put_named(out, "address", command->has_address, command->address);
    put_named(out, "contact", command->has_contact, command->contact);
    put_named(out, "kind", command->has_kind, command->warehouse_kind);
    if (command->has_safety_stock) {
        buffer_printf(out, " safety=%" PRId64, command->safety_stock);
    }
    bool needs_id = ledger_command_needs_request_id(command) || command->pool.len != 0 ||
                    command->fill != LEDGER_FILL_ALL;
    if (command->request_id.len == 0 && needs_id) {
        buffer_printf(out, " no-id");
    }
    if (command->reason.len == 0 && command->kind == LEDGER_ADJUST_STOCK) {
        buffer_printf(out, " no-reason");
    }
    if (command->requested_at_ms != 0) {
        /* may be any number, where the command is malformed */
        uint64_t from_now_ms = (uint64_t)command->requested_at_ms - (uint64_t)now_ms;
        buffer_printf(out, " at=%" PRId64 "ms", (int64_t)from_now_ms);
    }
    put_option(out, "id", command->request_id);
    put_option(out, "hold-again", command->hold_again);
    put_option(out, "replaces", command->replaces);
    put_option(out, "actor", command->actor);
    put_option(out, "reason", command->reason);
    put_option(out, "remark", command->remark);
}

static void put_pool(struct buffer *out, const struct ledger_command *command)
{
    struct reader in = reader_of(command->warehouses);
    put_text(out, command->pool);
    for (char separator = ' '; reader_left(&in) >= sizeof(uint32_t); separator = ',') {
        buffer_printf(out, "%c%" PRIu32, separator, read_u32(&in));
    }
}

static void put_user(struct buffer *out, const struct ledger_command *command)
{
    static const char *const roles[] = {"?",     "read",   "sell",   "stock",
                                        "admin", "backup", "record", "availability"};
    struct ledger_grant grants[LIMIT_GRANTS];
    struct ledger_limit limits[LIMIT_CALL_LIMITS];
    put_text(out, command->user);
    if (command->token_hash.len != 0) {
        buffer_printf(out, " ");
        put_text(out, command->token_hash);
    }
    bool good = ledger_grants_read(&command->grants, grants);
    for (uint32_t i = 0; good && i < command->grants.count; i++) {
        buffer_printf(out, " grant=%s", roles[grants[i].role <= 7 ? grants[i].role : 0]);
        if (grants[i].sku_prefix.len != 0) {
            buffer_printf(out, ":");
            put_text(out, grants[i].sku_prefix);
        }
        if (grants[i].warehouse != 0) {
            buffer_printf(out, "@%" PRIu32, grants[i].warehouse);
        }
    }
    good = ledger_limits_read(&command->limits, limits);
    for (uint32_t i = 0; good && i < command->limits.count; i++) {
        buffer_printf(out, " limit=");
        put_text(out, limits[i].method);
        buffer_printf(out, ":%" PRIu32 "/s+%" PRIu32 "x%" PRIu32, limits[i].per_second,
                      limits[i].burst, limits[i].at_once);
    }
}

static void put_command(struct buffer *out, const struct ledger_command *command, int64_t now_ms)
{
    static const char *const verbs[] = {
        [LEDGER_SET_STOCK] = "set",
        [LEDGER_ADJUST_STOCK] = "adjust",
        [LEDGER_RESERVE] = "reserve",
        [LEDGER_DEDUCT] = "deduct",
        [LEDGER_RELEASE] = "release",
        [LEDGER_REGISTER_NODE] = "register",
        [LEDGER_RAISE_VERSION] = "raise",
        [LEDGER_RETURN_ORDER] = "return",
        [LEDGER_DEDUCT_NOW] = "sell",
        [LEDGER_CANCEL] = "cancel",
        [LEDGER_EXTEND] = "extend",
        [LEDGER_CONFIRM] = "confirm",
        [LEDGER_BATCH] = "batch",
        [LEDGER_SET_POLICY] = "policy",
        [LEDGER_PUT_WAREHOUSE] = "put",
        [LEDGER_PUT_ITEM] = "item",
        [LEDGER_PUT_LOT] = "lot",
        [LEDGER_BLOCK_LOT] = "block",
        [LEDGER_UNBLOCK_LOT] = "unblock",
        [LEDGER_PUT_QUOTA] = "quota",
        [LEDGER_REMOVE_QUOTA] = "drop-quota",
        [LEDGER_PUT_POOL] = "pool",
        [LEDGER_REMOVE_POOL] = "drop-pool",
        [LEDGER_TRANSFER] = "transfer",
        [LEDGER_SHIP_TRANSFER] = "ship",
        [LEDGER_RECEIVE_TRANSFER] = "receive",
        [LEDGER_CANCEL_TRANSFER] = "recall",
        [LEDGER_RETIRE_SKU] = "retire",
        [LEDGER_MARK_STOCK] = "mark",
        [LEDGER_OPEN_COUNT] = "open",
        [LEDGER_SUBMIT_COUNT] = "submit",
        [LEDGER_POST_COUNT] = "post",
        [LEDGER_CANCEL_COUNT] = "drop",
        [LEDGER_APPROVE_ADJUSTMENT] = "approve",
        [LEDGER_REJECT_ADJUSTMENT] = "reject",
        [LEDGER_UNDO_IMPORT] = "undo",
        [LEDGER_COMPLETE_IMPORT] = "complete",
        [LEDGER_CHANGE_SETTINGS] = "settings",
        [LEDGER_SET_USER] = "user",
        [LEDGER_REMOVE_USER] = "drop-user",
        [LEDGER_ADD_TOKEN] = "token",
        [LEDGER_REMOVE_TOKEN] = "drop-token",
    };
    buffer_printf(out, "%s ", verbs[command->kind]);
    switch (command->kind) {
    case LEDGER_SET_STOCK:
    case LEDGER_MARK_STOCK:
    case LEDGER_PUT_QUOTA:
    case LEDGER_ADJUST_STOCK:
        put_sku(out, command->sku, command->warehouse);
        buffer_printf(out, command->kind == LEDGER_ADJUST_STOCK ? " %+" PRId64 : " %" PRId64,
                      command->quantity);
        break;
    case LEDGER_PUT_POOL:
    case LEDGER_REMOVE_POOL:
        put_pool(out, command);
        break;
    case LEDGER_REMOVE_QUOTA:
    case LEDGER_SET_POLICY:
    case LEDGER_RETIRE_SKU:
        put_sku(out, command->sku, command->warehouse);
        break;
    case LEDGER_APPROVE_ADJUSTMENT:
    case LEDGER_REJECT_ADJUSTMENT:
        buffer_printf(out, "%" PRIu64, command->adjustment);
        break;
    case LEDGER_PUT_LOT:
    case LEDGER_BLOCK_LOT:
    case LEDGER_UNBLOCK_LOT:
        put_text(out, command->sku);
        buffer_printf(out, " ");
        put_text(out, command->lot);
        break;
    case LEDGER_PUT_ITEM:
        put_text(out, command->sku);
        break;
    case LEDGER_COMPLETE_IMPORT:
    case LEDGER_UNDO_IMPORT:
        put_text(out, command->import_id);
        break;
    case LEDGER_PUT_WAREHOUSE:
        buffer_printf(out, "%" PRIu32, command->warehouse);
        break;
    case LEDGER_OPEN_COUNT:
    case LEDGER_SUBMIT_COUNT:
    case LEDGER_POST_COUNT:
    case LEDGER_CANCEL_COUNT:
    case LEDGER_SHIP_TRANSFER:
    case LEDGER_RECEIVE_TRANSFER:
    case LEDGER_CANCEL_TRANSFER:
    case LEDGER_TRANSFER:
    case LEDGER_RESERVE:
    case LEDGER_DEDUCT:
    case LEDGER_RELEASE:
    case LEDGER_RETURN_ORDER:
    case LEDGER_DEDUCT_NOW:
    case LEDGER_CANCEL:
    case LEDGER_EXTEND:
    case LEDGER_CONFIRM:
        if (command->kind == LEDGER_TRANSFER) {
            buffer_printf(out, "%" PRIu32, command->to_warehouse);
        } else if (command->transfer_id.len != 0) {
            put_text(out, command->transfer_id);
        } else if (command->count_id.len != 0) {
            put_text(out, command->count_id);
        } else {
            put_text(out, command->order_id);
        }
        for (uint32_t i = 0; i < command->line_count; i++) {
            buffer_printf(out, " ");
            put_sku(out, command->lines[i].sku, command->lines[i].warehouse);
            buffer_printf(out, "=%" PRId64, command->lines[i].quantity);
        }
        break;
    case LEDGER_CHANGE_SETTINGS:
        put_settings(out, command);
        break;
    case LEDGER_SET_USER:
    case LEDGER_REMOVE_USER:
    case LEDGER_ADD_TOKEN:
    case LEDGER_REMOVE_TOKEN:
        put_user(out, command);
        break;
    case LEDGER_BATCH:
        buffer_printf(out, "of %" PRIu32, command->commands.count);
        break;
    case LEDGER_REGISTER_NODE:
        buffer_printf(out, "%" PRIu64 " %" PRIu64, command->node_id, command->incarnation);
        break;
    case LEDGER_RAISE_VERSION:
        buffer_printf(out, "%u", command->version);
        break;
    }
    put_options(out, command, now_ms);
}

/* ---- answers ---- */

static void put_answer_sku(struct buffer *out, struct bytes sku, uint32_t warehouse)
{
    put_sku(out, sku, warehouse != 1 ? warehouse : 0);
}

static void put_nonzero(struct buffer *out, const char *prefix, int64_t number)
{
    if (number != 0) {
        buffer_printf(out, "%s%" PRId64, prefix, number);
    }
}

static void put_answer_lots(struct buffer *out, struct bytes list)
{
    enum { LONGEST_SHOWN = 8 };
    struct lot_units item;
    size_t start = out->len;
    int count = 0;
    for (struct reader in = reader_of(list); lot_units_next(&in, &item); count++) {
        buffer_printf(out, count == 0 ? " {" : " ");
        put_text(out, item.lot);
        buffer_printf(out, "=%" PRId64, item.quantity);
        put_nonzero(out, "!", item.marked);
        put_nonzero(out, "^", item.pinned);
        buffer_printf(out, "%s", item.is_assumed != 0 ? "?" : "");
    }
    if (count > LONGEST_SHOWN) {
        out->len = start;
        buffer_printf(out, " {%d lots", count);
    }
    buffer_printf(out, "%s", count != 0 ? "}" : "");
}

static void put_policy(struct buffer *out, const struct stock_record *stock)
{
    if (stock->low_stock_threshold != 0) {
        buffer_printf(out, " low=%" PRId64, stock->low_stock_threshold);
    }
    if (stock->safety_stock != 0) {
        buffer_printf(out, " safety=%" PRId64, stock->safety_stock);
    }
    if (stock->incoming != 0) {
        buffer_printf(out, " incoming=%" PRId64, stock->incoming);
    }
    if (stock->backordered != 0 || stock->backorder_limit != 0) {
        buffer_printf(out, " backordered=%" PRId64 "/%" PRId64, stock->backordered,
                      stock->backorder_limit);
    }
    if (stock->confirmed != 0) {
        buffer_printf(out, " confirmed=%" PRId64, stock->confirmed);
    }
    if (stock->damaged != 0) {
        buffer_printf(out, " damaged=%" PRId64, stock->damaged);
    }
    if (stock->inspection != 0) {
        buffer_printf(out, " inspection=%" PRId64, stock->inspection);
    }
    if (stock->observed.shortfall != 0) {
        buffer_printf(out, " shortfall=%" PRId64, stock->observed.shortfall);
    }
    put_nonzero(out, " blocked=", stock->blocked);
    put_nonzero(out, " short=", stock->short_dated);
    if (stock->retired) {
        buffer_printf(out, " retired");
    }
}

static void put_answer(struct buffer *out, const struct ledger_result *result)
{
    static const char *const states[] = {"",         "ACTIVE",  "DEDUCTED",
                                         "RELEASED", "EXPIRED", "RETURNED"};
    buffer_printf(out, " => %s%s", ledger_verdict_name(result->verdict),
                  result->replayed ? " replayed" : "");
    if (result->order_state != ORDER_STATE_NONE) {
        buffer_printf(out, " %s", states[result->order_state]);
    }
    if (result->existed) {
        buffer_printf(out, " existed");
    }
    if (result->adjustment != 0) {
        buffer_printf(out, " #%" PRIu64, result->adjustment);
    }
    if (result->has_stock) {
        buffer_printf(out, " %" PRId64 "/%" PRId64 " v%" PRIu64, result->stock.on_hand,
                      result->stock.reserved, result->stock.version);
        put_policy(out, &result->stock);
    }
    if (result->has_undo) {
        buffer_printf(out, " restored=%" PRIu64 " skipped=%" PRIu64 "%s", result->undo.restored,
                      result->undo.skipped, result->undo.done ? "" : " more");
    }
    if (result->has_count) {
        buffer_printf(out, " %" PRIu32 "/%" PRIu32 "/%" PRIu32, result->count.lines,
                      result->count.counted, result->count.posted);
    }
    for (uint32_t i = 0; i < result->failed_line_count; i++) {
        const struct ledger_failed_line *line = &result->failed_lines[i];
        buffer_printf(out, " | ");
        put_answer_sku(out, line->sku, line->warehouse);
        buffer_printf(out, " %" PRId64 ">%" PRId64 " %s", line->requested, line->available,
                      ledger_verdict_name(line->reason));
    }
    for (uint32_t i = 0; !result->has_undo && i < result->placed_line_count; i++) {
        const struct ledger_line *line = &result->placed_lines[i];
        buffer_printf(out, i == 0 ? " placed " : " ");
        put_answer_sku(out, line->sku, line->warehouse);
        buffer_printf(out, "=%" PRId64, line->quantity);
    }
    for (uint32_t i = 0; i < result->backordered_line_count; i++) {
        const struct ledger_line *line = &result->backordered_lines[i];
        buffer_printf(out, i == 0 ? " waits " : " ");
        put_answer_sku(out, line->sku, line->warehouse);
        buffer_printf(out, "=%" PRId64, line->quantity);
    }
}

static bool can_say_allocation(const struct ledger_command *command)
{
    enum { MOST_LIST_BYTES = 128 };
    struct ledger_grant grants[LIMIT_GRANTS];
    bool is_on_quota = command->kind == LEDGER_PUT_QUOTA || command->kind == LEDGER_REMOVE_QUOTA;
    bool has_grants = ledger_grants_read(&command->grants, grants);
    for (uint32_t i = 0; has_grants && i < command->grants.count; i++) {
        if (grants[i].channel.len != 0) {
            return false;
        }
    }
    return is_plain(command->channel) && is_plain(command->pool) && is_plain(command->near) &&
           is_plain(command->position) && is_plain(command->metadata) &&
           command->warehouses.len <= MOST_LIST_BYTES && (!is_on_quota || command->sku.len != 0);
}

/* The fixture writes only valid lists and dates, and has room for few words. */
static bool can_say_lots(const struct ledger_command *command)
{
    enum { MOST_LIST_BYTES = 200 };
    struct error invalid;
    if (command->kind >= LEDGER_PUT_LOT && command->kind <= LEDGER_UNBLOCK_LOT) {
        return command->sku.len != 0 && command->lot.len != 0 && is_plain(command->lot) &&
               ledger_lots_check(command, &invalid);
    }
    struct lot_units item;
    for (struct reader in = reader_of(command->lots); lot_units_next(&in, &item);) {
        if (!is_plain(item.lot)) { /* the fixture does not read escapes */
            return false;
        }
    }
    return command->lots.len == 0 ||
           (command->lots.len <= MOST_LIST_BYTES && ledger_lots_check(command, &invalid));
}

bool script_can_say(const struct ledger_command *command)
{
    bool stock = command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_ADJUST_STOCK ||
                 command->kind == LEDGER_PUT_ITEM || command->kind == LEDGER_SET_POLICY ||
                 command->kind == LEDGER_RETIRE_SKU || command->kind == LEDGER_MARK_STOCK;
    bool order = (command->kind >= LEDGER_RESERVE && command->kind <= LEDGER_RELEASE) ||
                 (command->kind >= LEDGER_DEDUCT_NOW && command->kind <= LEDGER_RETURN_ORDER);
    bool user = command->kind >= LEDGER_SET_USER && command->kind <= LEDGER_REMOVE_TOKEN;
    bool can =
        command->kind != LEDGER_BATCH && can_say_allocation(command) && can_say_lots(command) &&
        is_plain(command->request_id) && is_plain(command->actor) && is_plain(command->reason) &&
        is_plain(command->remark) && is_plain(command->sku) && is_plain(command->order_id) &&
        is_plain(command->hold_again) && is_plain(command->replaces) && is_plain(command->name) &&
        is_plain(command->transfer_id) && is_plain(command->count_id) &&
        is_plain(command->import_id) && is_plain(command->sku_prefix) &&
        is_plain(command->address) && is_plain(command->contact) && is_plain(command->barcode) &&
        is_plain(command->warehouse_kind) && command->trace_id.len == 0 &&
        !command->has_history_exported &&    /* an index: others have other ones */
        command->expected_last_index == 0 && /* also an index */
        is_plain(command->user) && is_plain(command->token_hash) &&
        (!user || command->user.len != 0) && command->limits.count == 0 &&
        command->line_count <= 32 && (!stock || command->sku.len != 0) &&
        (!order || command->order_id.len != 0) && command->requested_at_ms >= 0;
    for (uint32_t i = 0; can && i < command->line_count; i++) {
        can = command->lines[i].sku.len != 0 && is_plain(command->lines[i].sku);
    }
    return can;
}

static void print_command(void *context, uint32_t position, const struct ledger_result *result)
{
    struct script *script = context;
    const struct ledger_command *command = script->entry->commands[position];
    if (!script_can_say(command)) {
        buffer_printf(script->out, "# not in the fixture's words (trace_id \"");
        put_text(script->out, command->trace_id);
        buffer_printf(script->out, "\"): ");
    }
    if (position + 1 < script->entry->count) {
        buffer_printf(script->out, "+ ");
    }
    put_command(script->out, command, script->entry->time_ms);
    put_answer(script->out, result);
    put_answer_lots(script->out, result->lots);
    buffer_printf(script->out, "\n");
}

/* Returns by how much the script's time goes back. */
static int64_t print_clocks(struct ledger_entry_clocks *last,
                            const struct ledger_entry_clocks *clocks, struct buffer *out)
{
    int64_t rewind_ms = clocks->rewound_ms - last->rewound_ms;
    if (rewind_ms != 0) {
        buffer_printf(out, "rewind %" PRId64 "ms\n", rewind_ms);
    }
    if (clocks->wall_offset_ms != last->wall_offset_ms) {
        buffer_printf(out, "clocks %" PRId64 "ms\n", clocks->wall_offset_ms);
    }
    if (clocks->is_confirmed) {
        buffer_printf(out, "confirmed\n");
    }
    *last = *clocks;
    return rewind_ms;
}

void script_print(const struct sequence *sequence, struct buffer *out)
{
    struct model *model = model_new();
    struct buffer encoded = {0};
    int64_t now_ms = SCRIPT_START_MS;
    struct ledger_entry_clocks clocks = {0};
    if (sequence->entry_lines != 0) {
        model_bound_entries(model, sequence->entry_lines);
        buffer_printf(out, "# ledger_bound_entries: %" PRIu32 "\n", sequence->entry_lines);
    }
    for (uint32_t i = 0; i < sequence->count; i++) {
        const struct sequence_entry *entry = &sequence->entries[i];
        struct script script = {.out = out, .entry = entry};
        if (entry->reopen) {
            buffer_printf(out, "# the ledger is closed and opened again here\n");
        }
        now_ms -= print_clocks(&clocks, &entry->clocks, out);
        if (entry->time_ms != now_ms) {
            buffer_printf(out, "wait %" PRId64 "ms\n", entry->time_ms - now_ms);
            now_ms = entry->time_ms;
        }
        if (entry->credit_ms != 0) {
            buffer_printf(out, "credit %" PRId64 "ms\n", entry->credit_ms);
        }
        if (entry->count == 0) {
            buffer_printf(out, "tick\n");
        }
        if (entry->count > SCRIPT_COMMANDS) {
            buffer_printf(out, "# %" PRIu32 " commands in one entry, too many for the fixture:\n",
                          entry->count);
        }
        buffer_clear(&encoded);
        sequence_entry_encode(entry, &encoded);
        model_apply(model, entry->index, buffer_bytes(&encoded), print_command, &script);
    }
    buffer_free(&encoded);
    model_free(model);
}
