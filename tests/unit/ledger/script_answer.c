/*
 * script_answer.c - see script_answer.h.
 */
#include "script_answer.h"

#include <inttypes.h>
#include <stdio.h>

#include "level_history.h"
#include "script_allocation.h"
#include "script_lots.h"

static const char *const state_names[] = {"NONE",     "ACTIVE",  "DEDUCTED",
                                          "RELEASED", "EXPIRED", "RETURNED"};
static const char *const op_names[HISTORY_KINDS] = {
    [HISTORY_SET] = "SET",
    [HISTORY_ADJUST] = "ADJUST",
    [HISTORY_RESERVE] = "RESERVE",
    [HISTORY_DEDUCT] = "DEDUCT",
    [HISTORY_RELEASE] = "RELEASE",
    [HISTORY_EXPIRE] = "EXPIRE",
    [HISTORY_RETURN] = "RETURN",
    [HISTORY_TRANSFER_OUT] = "OUT",
    [HISTORY_TRANSFER_IN] = "IN",
    [HISTORY_COUNT] = "COUNT",
    [HISTORY_BACKORDER] = "PROMISE",
    [HISTORY_COVER] = "COVER",
    [HISTORY_CORRECTION] = "CORRECTION",
    [HISTORY_LOW_STOCK] = "LOW",
    [HISTORY_RECOVERED] = "RECOVERED",
    [HISTORY_OVERCOMMITTED] = "OVERCOMMITTED",
    [HISTORY_MADE_GOOD] = "MADE_GOOD",
    [HISTORY_RESERVE_FAILED] = "FAILED",
    [HISTORY_REJECTED] = "REJECTED",
    [HISTORY_POLICY] = "POLICY",
    [HISTORY_RETIRE] = "RETIRE",
    [HISTORY_REVIVE] = "REVIVE",
    [HISTORY_CREATE] = "CREATE",
    [HISTORY_MARK] = "MARK",
    [HISTORY_WRITE_OFF] = "WRITE_OFF",
    [HISTORY_LOST] = "LOST",
    [HISTORY_CONFIRM] = "CONFIRM",
    [HISTORY_QUOTA] = "QUOTA",
    [HISTORY_UNUSUAL] = "UNUSUAL",
    [HISTORY_LOT] = "LOT",
    [HISTORY_BLOCKED_SALE] = "BLOCKED_SALE",
};

void text_add(struct text *text, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int len = vsnprintf(text->data + text->len, sizeof text->data - text->len, format, arguments);
    va_end(arguments);
    assert_true(len >= 0 && (size_t)len < sizeof text->data - text->len);
    text->len += (size_t)len;
}

void text_add_nonzero(struct text *text, const char *label, int64_t number)
{
    if (number != 0) {
        text_add(text, "%s%" PRId64, label, number);
    }
}

static void text_add_sku(struct text *text, struct bytes sku, uint32_t warehouse)
{
    text_add(text, "%.*s", (int)sku.len, (const char *)sku.data);
    if (warehouse != 1) {
        text_add(text, "@%" PRIu32, warehouse);
    }
}

static void text_add_stock(struct text *text, const struct stock_record *stock)
{
    text_add(text, "%" PRId64 "/%" PRId64 " v%" PRIu64, stock->on_hand, stock->reserved,
             stock->version);
    if (stock->low_stock_threshold != 0) {
        text_add(text, " low=%" PRId64, stock->low_stock_threshold);
    }
    if (stock->safety_stock != 0) {
        text_add(text, " safety=%" PRId64, stock->safety_stock);
    }
    if (stock->incoming != 0) {
        text_add(text, " incoming=%" PRId64, stock->incoming);
    }
    if (stock->backordered != 0 || stock->backorder_limit != 0) {
        text_add(text, " backordered=%" PRId64 "/%" PRId64, stock->backordered,
                 stock->backorder_limit);
    }
    if (stock->confirmed != 0) {
        text_add(text, " confirmed=%" PRId64, stock->confirmed);
    }
    if (stock->damaged != 0) {
        text_add(text, " damaged=%" PRId64, stock->damaged);
    }
    if (stock->inspection != 0) {
        text_add(text, " inspection=%" PRId64, stock->inspection);
    }
    if (stock->observed.shortfall != 0) {
        text_add(text, " shortfall=%" PRId64, stock->observed.shortfall);
    }
    text_add_nonzero(text, " blocked=", stock->blocked);
    text_add_nonzero(text, " short=", stock->short_dated);
    if (stock->retired) {
        text_add(text, " retired");
    }
}

void text_add_result(struct text *text, const struct ledger_result *result)
{
    text_add(text, "%s", ledger_verdict_name(result->verdict));
    if (result->replayed) {
        text_add(text, " replayed");
    }
    if (result->order_state != ORDER_STATE_NONE) {
        text_add(text, " %s", state_names[result->order_state]);
    }
    if (result->existed) {
        text_add(text, " existed");
    }
    if (result->adjustment != 0) {
        text_add(text, " #%" PRIu64, result->adjustment);
    }
    if (result->has_stock) {
        text_add(text, " ");
        text_add_stock(text, &result->stock);
    }
    if (result->has_undo) {
        text_add(text, " restored=%" PRIu64 " skipped=%" PRIu64 "%s", result->undo.restored,
                 result->undo.skipped, result->undo.done ? "" : " more");
    }
    if (result->has_count) {
        text_add(text, " %" PRIu32 "/%" PRIu32 "/%" PRIu32, result->count.lines,
                 result->count.counted, result->count.posted);
    }
    for (uint32_t i = 0; i < result->failed_line_count; i++) {
        const struct ledger_failed_line *line = &result->failed_lines[i];
        text_add(text, " | ");
        text_add_sku(text, line->sku, line->warehouse);
        text_add(text, " %" PRId64 ">%" PRId64 " %s", line->requested, line->available,
                 ledger_verdict_name(line->reason));
    }
    for (uint32_t i = 0; !result->has_undo && i < result->placed_line_count; i++) {
        const struct ledger_line *line = &result->placed_lines[i];
        text_add(text, i == 0 ? " placed " : " ");
        text_add_sku(text, line->sku, line->warehouse);
        text_add(text, "=%" PRId64, line->quantity);
    }
    for (uint32_t i = 0; i < result->backordered_line_count; i++) {
        const struct ledger_line *line = &result->backordered_lines[i];
        text_add(text, i == 0 ? " waits " : " ");
        text_add_sku(text, line->sku, line->warehouse);
        text_add(text, "=%" PRId64, line->quantity);
    }
    text_add_lots(text, " ", result->lots);
}

static void ask_stock(struct fixture *fixture, struct words *words, struct text *answer)
{
    struct stock_record stock;
    struct error error;
    uint32_t warehouse;
    bool found;
    struct bytes sku = words_sku(words, words_next(words), &warehouse);
    assert_true(ledger_get_stock(fixture->ledger, sku, warehouse, &stock, &found, &error));
    if (found) {
        text_add_stock(answer, &stock);
    } else {
        text_add(answer, "absent");
    }
}

static void add_promise(struct text *answer, int64_t promise, int64_t arriving, int64_t overdue,
                        int64_t undated)
{
    text_add(answer, " promise=%" PRId64, promise);
    if (arriving != 0) {
        text_add(answer, " arriving=%" PRId64, arriving);
    }
    if (overdue != 0) {
        text_add(answer, " overdue=%" PRId64, overdue);
    }
    if (undated != 0) {
        text_add(answer, " undated=%" PRId64, undated);
    }
}

static void ask_sum(struct fixture *fixture, struct words *words, struct text *answer)
{
    struct ledger_stock_sum sum;
    struct error error;
    uint32_t most_records = 100;
    const char *sku = words_next(words);
    const char *by = words->next < words->count ? words_option(words_next(words), "by=") : NULL;
    struct ledger_promise_time time = {.now_ms = fixture->time_ms};
    time.by_ms = by != NULL ? fixture->time_ms + words_duration_ms(words, by) : 0;
    assert_true(ledger_sum_stock(fixture->ledger, bytes_of_string(sku), by != NULL ? &time : NULL,
                                 &most_records, &sum, &error));
    if (sum.place_count == 0) {
        text_add(answer, "absent");
        return;
    }
    text_add(answer, "%" PRId64 "/%" PRId64 " available=%" PRId64, sum.on_hand, sum.reserved,
             sum.available);
    if (sum.incoming != 0) {
        text_add(answer, " incoming=%" PRId64, sum.incoming);
    }
    if (by != NULL) {
        add_promise(answer, sum.promisable, sum.arriving, sum.overdue, sum.undated);
    }
    for (uint32_t i = 0; i < sum.place_count; i++) {
        const struct ledger_stock_place *place = &sum.places[i];
        text_add(answer, " @%" PRIu32 " %" PRId64 "/%" PRId64 "%s", place->warehouse,
                 place->stock.on_hand, place->stock.reserved, place->disabled ? " off" : "");
        if (by != NULL) {
            add_promise(answer, place->promisable, place->arriving, place->overdue, place->undated);
        }
    }
}

static void ask_order(struct fixture *fixture, struct words *words, struct text *answer)
{
    struct order_record order;
    struct error error;
    bool found;
    assert_true(ledger_get_order(fixture->ledger, bytes_of_string(words_next(words)), &order,
                                 &found, &error));
    if (!found) {
        text_add(answer, "absent");
        return;
    }
    text_add(answer, "%s%s", state_names[order.state], order.tombstone ? " tombstone" : "");
    for (uint32_t i = 0; i < order.line_count; i++) {
        const struct order_line *line = &order.lines[i];
        text_add(answer, " ");
        text_add_sku(answer, line->sku, line->warehouse);
        text_add(answer, "=%" PRId64 ":%" PRId64 "/%" PRId64 "/%" PRId64, line->reserved,
                 line->deducted, line->released, line->expired);
        if (line->returned != 0) {
            text_add(answer, "<%" PRId64, line->returned);
        }
        if (line->backordered != 0) {
            text_add(answer, "~%" PRId64, line->backordered);
        }
        text_add_lots(answer, "", line->lots);
    }
}

static void ask_warehouse(struct fixture *fixture, struct words *words, struct text *answer)
{
    struct warehouse_record warehouse;
    struct error error;
    bool found;
    uint32_t number_of = (uint32_t)words_number(words, words_next(words));
    assert_true(ledger_get_warehouse(fixture->ledger, number_of, &warehouse, &found, &error));
    if (!found) {
        text_add(answer, "absent");
        return;
    }
    text_add(answer, "%s name=%.*s address=%.*s contact=%.*s kind=%.*s",
             warehouse.enabled ? "on" : "off", (int)warehouse.name.len,
             (const char *)warehouse.name.data, (int)warehouse.address.len,
             (const char *)warehouse.address.data, (int)warehouse.contact.len,
             (const char *)warehouse.contact.data, (int)warehouse.kind.len,
             (const char *)warehouse.kind.data);
}

static void add_grants(struct text *answer, const struct ledger_grants *grants)
{
    static const char *const roles[] = {"", "read", "sell", "stock", "admin", "backup"};
    struct ledger_grant each[LIMIT_GRANTS];
    assert_true(ledger_grants_read(grants, each));
    for (uint32_t i = 0; i < grants->count; i++) {
        text_add(answer, " %s%s%.*s", roles[each[i].role], each[i].sku_prefix.len != 0 ? ":" : "",
                 (int)each[i].sku_prefix.len, (const char *)each[i].sku_prefix.data);
        if (each[i].warehouse != 0) {
            text_add(answer, "@%" PRIu32, each[i].warehouse);
        }
    }
}

/* "ann", or "token=1234" for the one whose it is. */
static void ask_user(struct fixture *fixture, struct words *words, struct text *answer)
{
    struct user_record user;
    struct error error;
    bool found;
    char hash[TOKEN_HASH_DIGITS + 1];
    const char *name = words_next(words);
    const char *token = words_option(name, "token=");
    if (token != NULL) {
        memset(hash, '0', TOKEN_HASH_DIGITS);
        memcpy(hash, token, strlen(token));
        assert_true(ledger_get_token_user(fixture->ledger, bytes_of(hash, TOKEN_HASH_DIGITS), &user,
                                          &found, &error));
    } else {
        assert_true(ledger_get_user(fixture->ledger, bytes_of_string(name), &user, &found, &error));
    }
    if (!found) {
        text_add(answer, "nobody");
        return;
    }
    text_add(answer, "%.*s", (int)user.name.len, (const char *)user.name.data);
    add_grants(answer, &user.grants);
    for (uint32_t i = 0; i < user.token_count; i++) {
        const struct user_token *token_of = &user.tokens[i];
        text_add(answer, " %.8s", (const char *)token_of->hash.data);
        if (token_of->expires_ms != 0) {
            text_add(answer, "<%" PRId64, token_of->expires_ms - fixture->time_ms);
        }
    }
}

static void ask_expiry(struct fixture *fixture, struct words *words, struct text *answer)
{
    struct order_record order;
    struct error error;
    bool found;
    assert_true(ledger_get_order(fixture->ledger, bytes_of_string(words_next(words)), &order,
                                 &found, &error));
    if (found && order.expires_ms != 0) {
        text_add(answer, "%" PRId64, order.expires_ms - FIXTURE_START_MS);
    } else {
        text_add(answer, "unknown");
    }
}

static bool add_history_row(void *context, const struct history_record *row, struct bytes cursor)
{
    struct text *answer = context;
    (void)cursor;
    const char *op = op_names[row->op];
    text_add(answer, "%s%s(%" PRId64 ",%" PRId64 ")", answer->len > 0 ? " " : "", op,
             row->on_hand_after, row->reserved_after);
    if (row->backordered_after != 0) {
        text_add(answer, "~%" PRId64, row->backordered_after);
    }
    if (row->approved_by.len != 0) {
        text_add(answer, "%.*s+%.*s", (int)row->actor.len, (const char *)row->actor.data,
                 (int)row->approved_by.len, (const char *)row->approved_by.data);
    }
    if (row->op == HISTORY_UNUSUAL) {
        text_add(answer, "%+" PRId64, row->requested);
    }
    if (row->metadata.len != 0) {
        text_add(answer, "%.*s", (int)row->metadata.len, (const char *)row->metadata.data);
    }
    if (row->op == HISTORY_REJECTED) {
        text_add(answer, "%.*s-%.*s:%+" PRId64, (int)row->asked_by.len,
                 (const char *)row->asked_by.data, (int)row->actor.len,
                 (const char *)row->actor.data, row->requested);
    }
    if (row->op == HISTORY_RESERVE_FAILED) {
        text_add(answer, "%.*s:%" PRId64 ">%" PRId64, (int)row->order_id.len,
                 (const char *)row->order_id.data, row->requested, row->available);
    }
    return true;
}

static void ask_history(struct fixture *fixture, struct words *words, level_history_visit add_row,
                        struct text *answer)
{
    struct error error;
    uint32_t warehouse;
    struct bytes sku = words_sku(words, words_next(words), &warehouse);
    assert_true(
        level_history_list(fixture->ledger, sku, warehouse, TEXT(""), add_row, answer, &error));
}

static bool add_origin(void *context, const struct history_record *row, struct bytes cursor)
{
    static const char *const names[] = {"unknown", "warehouse", "outside"};
    struct text *answer = context;
    (void)cursor;
    if (row->op == HISTORY_TRANSFER_IN || row->origin != ORIGIN_UNKNOWN) {
        text_add(answer, "%s%s", answer->len > 0 ? " " : "", names[row->origin]);
    }
    return true;
}

static bool add_report_time(void *context, const struct history_record *row, struct bytes)
{
    struct text *answer = context;
    const struct signed_details *details = &row->details;
    bool names_observation = details->last_count_ms != 0 && !history_op_is_correction(row->op) &&
                             details->previous_basis_ms > NEVER_OBSERVED_MS;
    int64_t time_ms = names_observation ? details->previous_basis_ms : row->report_ms;
    if (time_ms != 0) {
        text_add(answer, "%s%s%s@%" PRId64, answer->len > 0 ? " " : "", op_names[row->op],
                 !names_observation                  ? ""
                 : time_ms == details->last_count_ms ? "<count"
                                                     : "<set",
                 (time_ms - FIXTURE_START_MS) / 1000);
    }
    return true;
}

static bool add_lot_row(void *context, const struct history_record *row, struct bytes cursor)
{
    struct text *answer = context;
    (void)cursor;
    if (row->lots.len != 0) {
        text_add(answer, "%s", answer->len > 0 ? " " : "");
        text_add_lots(answer, op_names[row->op], row->lots);
    }
    return true;
}

static bool add_availability(void *context, const struct history_record *row, struct bytes cursor)
{
    struct text *answer = context;
    (void)cursor;
    text_add(answer, "%s%s:%" PRId64 ">%" PRId64 "%s%s", answer->len > 0 ? " " : "",
             op_names[row->op], row->available_before, row->available_after,
             row->crossed_zero ? "!" : "", row->warehouse_disabled ? "(off)" : "");
    return true;
}

static void ask_closed(struct fixture *fixture, struct words *words, struct text *answer)
{
    struct transfer_record transfer;
    struct error error;
    bool found;
    assert_true(ledger_get_transfer(fixture->ledger, bytes_of_string(words_next(words)), true,
                                    &transfer, &found, &error));
    text_add(answer, "%s", found ? "closed" : "absent");
    for (uint32_t i = 0; i < transfer.line_count; i++) {
        const struct transfer_line *line = &transfer.lines[i];
        text_add(answer, " ");
        text_add_sku(answer, line->sku, line->warehouse);
        text_add(answer, "=%" PRId64 ":%" PRId64 "/%" PRId64, line->shipped, line->received,
                 line->lost);
        text_add_lots(answer, "", line->lots);
    }
}

static bool add_counted(void *context, const struct ledger_counted *line, struct bytes cursor)
{
    struct text *answer = context;
    (void)cursor;
    text_add(answer, "%s%.*s", answer->len > 0 ? " " : "", (int)line->sku.len,
             (const char *)line->sku.data);
    if (line->line.is_counted) {
        text_add(answer, "=%" PRId64 ">%" PRId64 "%s%s", line->line.expected, line->line.counted,
                 line->line.is_posted ? " posted" : "", line->is_stale ? " stale" : "");
    }
    return true;
}

static void ask_lines(struct fixture *fixture, struct words *words, struct text *answer)
{
    static const char *const lists[] = {"counted", "different", "missing"};
    struct error error;
    struct buffer stopped = {0};
    const char *which = words_next(words);
    struct bytes count_id = bytes_of_string(words_next(words));
    for (unsigned i = 0; i < 3; i++) {
        if (strcmp(which, lists[i]) == 0) {
            assert_true(ledger_list_count_lines(fixture->ledger, count_id,
                                                (enum ledger_count_lines)i, TEXT(""), add_counted,
                                                answer, &stopped, &error));
        }
    }
    assert_int_equal(stopped.len, 0);
    buffer_free(&stopped);
}

static bool add_adjustment(void *context, uint64_t number,
                           const struct adjustment_record *adjustment, struct bytes cursor)
{
    struct text *answer = context;
    (void)cursor;
    text_add(answer, "%s#%" PRIu64 " %s ", answer->len > 0 ? " " : "", number,
             adjustment->is_set ? "set" : "adjust");
    text_add_sku(answer, adjustment->sku, adjustment->warehouse);
    text_add(answer, " %" PRId64 "%+" PRId64 " %.*s", adjustment->on_hand, adjustment->change,
             (int)adjustment->actor.len, (const char *)adjustment->actor.data);
    return true;
}

static void ask_setting(struct fixture *fixture, struct words *words, struct text *answer)
{
    const char *name = words_next(words);
    struct settings_record record;
    struct error error;
    assert_true(ledger_get_settings(fixture->ledger, &record, &error));
    for (unsigned i = 0; i < LEDGER_SETTING_COUNT; i++) {
        if (strcmp(ledger_setting_table[i].name, name) == 0) {
            text_add(answer, "%" PRId64, *ledger_setting_value(&record.settings, i));
        }
    }
}

static void ask_due(struct fixture *fixture, struct text *answer)
{
    int64_t due = ledger_next_due_ms(fixture->ledger);
    if (due == INT64_MAX) {
        text_add(answer, "never");
    } else {
        text_add(answer, "%" PRId64, due - fixture->time_ms);
    }
}

bool script_ask(struct fixture *fixture, const char *verb, struct words *words, struct text *answer)
{
    if (strcmp(verb, "stock") == 0) {
        ask_stock(fixture, words, answer);
    } else if (strcmp(verb, "quotas") == 0) {
        script_ask_quotas(fixture, words, answer);
    } else if (strcmp(verb, "sum") == 0) {
        ask_sum(fixture, words, answer);
    } else if (strcmp(verb, "order") == 0) {
        ask_order(fixture, words, answer);
    } else if (strcmp(verb, "who") == 0) {
        ask_user(fixture, words, answer);
    } else if (strcmp(verb, "warehouse") == 0) {
        ask_warehouse(fixture, words, answer);
    } else if (strcmp(verb, "expiry") == 0) {
        ask_expiry(fixture, words, answer);
    } else if (strcmp(verb, "history") == 0) {
        ask_history(fixture, words, add_history_row, answer);
    } else if (strcmp(verb, "origins") == 0) {
        ask_history(fixture, words, add_origin, answer);
    } else if (strcmp(verb, "report-times") == 0) {
        ask_history(fixture, words, add_report_time, answer);
    } else if (strcmp(verb, "lot-history") == 0) {
        ask_history(fixture, words, add_lot_row, answer);
    } else if (strcmp(verb, "lots") == 0) {
        script_ask_lots(fixture, words, answer);
    } else if (strcmp(verb, "lot-record") == 0) {
        script_ask_lot_record(fixture, words, answer);
    } else if (strcmp(verb, "unverified") == 0 || strcmp(verb, "date-check") == 0) {
        script_ask_unverified(fixture, strcmp(verb, "date-check") == 0, answer);
    } else if (strcmp(verb, "availability") == 0) {
        ask_history(fixture, words, add_availability, answer);
    } else if (strcmp(verb, "closed") == 0) {
        ask_closed(fixture, words, answer);
    } else if (strcmp(verb, "lines") == 0) {
        ask_lines(fixture, words, answer);
    } else if (strcmp(verb, "waiting") == 0) {
        struct error error;
        assert_true(
            ledger_list_adjustments(fixture->ledger, TEXT(""), add_adjustment, answer, &error));
    } else if (strcmp(verb, "setting") == 0) {
        ask_setting(fixture, words, answer);
    } else if (strcmp(verb, "due") == 0) {
        ask_due(fixture, answer);
    } else if (strcmp(verb, "count") == 0) {
        text_add(answer, "%zu",
                 memory_store_count_kind(fixture->store, (enum ledger_kind)words_next(words)[0]));
    } else {
        return false;
    }
    return true;
}
