/*
 * script_lots.c - see script_lots.h.
 */
#include "script_lots.h"

#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#include "ledger/unverified.h"
#include "records/key.h"

/* ---- commands ---- */

static void read_date(const struct words *words, const char *text, struct lot_units *lot)
{
    const size_t date_length = LOT_DATE_TEXT_BYTES - 1;
    struct error error;
    struct tm day;
    if (strlen(text) >= date_length && text[4] == '-') {
        assert_true(lot_date_parse("date", bytes_of(text, date_length), &lot->expires, &error));
        if (text[date_length] != '\0') {
            lot->expires_ms =
                lot_expiry_ms(lot->expires, 0) - words_duration_ms(words, text + date_length);
        }
    } else if (text[0] != '\0') {
        lot->expires_ms = FIXTURE_START_MS + words_duration_ms(words, text);
        gmtime_r(&(time_t){lot->expires_ms / 1000}, &day);
        lot->expires = (day.tm_year + 1900) * 10000 + (day.tm_mon + 1) * 100 + day.tm_mday;
    }
}

/* Reads [SKU/]LOT[:N[:DATE]], and cuts the text into its parts. */
static struct lot_units read_lot(const struct words *words, char *text)
{
    struct lot_units lot = {0};
    uint32_t warehouse = 0;
    if (strchr(text, '/') != NULL) {
        lot.sku = words_sku(words, strsep(&text, "/"), &warehouse);
    }
    lot.warehouse = warehouse;
    lot.lot = bytes_of_string(strsep(&text, ":"));
    if (text != NULL) {
        lot.quantity = words_number(words, strsep(&text, ":"));
    }
    if (text != NULL) {
        read_date(words, text, &lot);
    }
    return lot;
}

static void add_lot(struct lot_units lot, struct script_command *into)
{
    enum { LONGEST_ITEM_BYTES = 512 };
    struct buffer list = {
        .data = into->lots, .len = into->command.lots.len, .capacity = sizeof into->lots};
    assert_true(list.len + LONGEST_ITEM_BYTES <= list.capacity);
    lot_units_write(&list, &lot);
    into->command.lots = buffer_bytes(&list);
}

static void add_numbered_lots(struct lot_units pattern, struct script_command *into)
{
    char id[2 * LIMIT_LOT_BYTES];
    for (int i = 0; i < pattern.quantity; i++) {
        struct lot_units lot = pattern;
        snprintf(id, sizeof id, "%s%03d", (const char *)pattern.lot.data, i);
        lot.lot = bytes_of_string(id);
        lot.quantity = 1;
        add_lot(lot, into);
    }
}

static bool read_policy_option(const struct words *words, const char *word,
                               struct ledger_command *command)
{
    const char *shelf_life = words_option(word, "shelf-life=");
    const char *window = words_option(word, "window=");
    const char *required = words_option(word, "lots-required=");
    if (shelf_life != NULL) {
        command->has_min_shelf_life = true;
        command->min_shelf_life_ms = words_duration_ms(words, shelf_life);
    } else if (window != NULL) {
        command->has_shipping_window = true;
        command->shipping_window_ms = words_duration_ms(words, window);
    } else if (required != NULL) {
        command->has_lots_required = true;
        command->lots_required = words_number(words, required) != 0;
    } else {
        return false;
    }
    return true;
}

bool script_read_lot_option(const struct words *words, const char *word,
                            struct script_command *into)
{
    struct ledger_command *command = &into->command;
    const char *one = words_option(word, "lot=");
    const char *many = words_option(word, "lots=");
    const char *expires = words_option(word, "expires=");
    const char *after = words_option(word, "after=");
    if (one != NULL) {
        add_lot(read_lot(words, (char *)one), into);
    } else if (many != NULL) {
        add_numbered_lots(read_lot(words, (char *)many), into);
    } else if (expires != NULL) {
        struct lot_units lot = {0};
        read_date(words, expires, &lot);
        command->has_expires = true;
        command->expires = bytes_of_string(lot_date_format(lot.expires, into->date));
        command->expires_at_ms = lot.expires_ms;
    } else if (after != NULL) {
        command->expires_after = bytes_of_string(after);
    } else if (strcmp(word, "by-lot") == 0) {
        command->by_lot = true;
    } else {
        return read_policy_option(words, word, command);
    }
    return true;
}

/* ---- answers ---- */

static void add_units(struct text *text, const char *before, const struct lot_units *units)
{
    text_add(text, "%s%.*s=%" PRId64, before, (int)units->lot.len, (const char *)units->lot.data,
             units->quantity);
    text_add_nonzero(text, "!", units->marked);
    text_add_nonzero(text, "^", units->pinned);
    text_add_nonzero(text, "<", units->arrived);
    text_add(text, "%s", units->is_assumed != 0 ? "?" : "");
}

void text_add_lots(struct text *text, const char *before, struct bytes list)
{
    enum { LONGEST_SHOWN = 8 };
    struct lot_units units;
    const char *separator = "{";
    int count = 0;
    for (struct reader in = reader_of(list); lot_units_next(&in, &units);) {
        count++;
    }
    if (count > LONGEST_SHOWN) {
        text_add(text, "%s{%d lots}", before, count);
    } else if (count > 0) {
        text_add(text, "%s", before);
        for (struct reader in = reader_of(list); lot_units_next(&in, &units); separator = " ") {
            add_units(text, separator, &units);
        }
        text_add(text, "}");
    }
}

static bool get_record(const struct fixture *fixture, const struct ledger_key *key,
                       struct bytes *value)
{
    const struct ledger_store store = memory_store_interface(fixture->store);
    struct error error;
    enum store_result result =
        store.ops->get(store.store, ledger_key_kind(key), ledger_key_bytes(key), value, &error);
    assert_int_not_equal(result, STORE_ERROR);
    return result != STORE_ABSENT;
}

/* Lists the lots in the order of their ids, because the order of a stored table has no meaning. */
static void add_balances(struct text *answer, struct bytes balances)
{
    struct lot_units next = {0};
    do {
        const struct bytes previous = next.lot;
        struct lot_balance lot;
        next = (struct lot_units){0};
        for (struct reader in = reader_of(balances); lot_balance_next(&in, &lot);) {
            if (bytes_compare(lot.lot, previous) > 0 &&
                (next.lot.len == 0 || bytes_compare(lot.lot, next.lot) < 0)) {
                next = (struct lot_units){.lot = lot.lot,
                                          .quantity = lot.quantity,
                                          .marked = lot.marked,
                                          .pinned = lot.pinned};
            }
        }
        if (next.lot.len != 0) {
            add_units(answer, answer->len > 0 ? " " : "", &next);
        }
    } while (next.lot.len != 0);
}

void script_ask_lots(struct fixture *fixture, struct words *words, struct text *answer)
{
    struct stock_record stock = {0};
    struct lot_table table;
    struct bytes value;
    struct error error;
    uint32_t warehouse;
    bool found;
    struct bytes sku = words_sku(words, words_next(words), &warehouse);
    assert_true(ledger_get_stock(fixture->ledger, sku, warehouse, &stock, &found, &error));
    if (get_record(fixture, &KEY(lot_table, LEVEL(sku, ledger_warehouse(warehouse))), &value)) {
        assert_true(lot_table_decode(value, &table, &error));
        add_balances(answer, table.balances);
    }
    text_add_nonzero(
        answer, answer->len > 0 ? " unassigned=" : "unassigned=", stock.on_hand - stock.in_lots);
    if (answer->len == 0) {
        text_add(answer, "none");
    }
}

void script_ask_lot_record(struct fixture *fixture, struct words *words, struct text *answer)
{
    struct lot_record lot;
    struct bytes value;
    struct error error;
    char date[LOT_DATE_TEXT_BYTES];
    struct bytes sku = bytes_of_string(words_next(words));
    if (!get_record(fixture, &KEY(lot, sku, bytes_of_string(words_next(words))), &value)) {
        text_add(answer, "absent");
        return;
    }
    assert_true(lot_record_decode(value, &lot, &error));
    text_add(answer, "%s%s%s", lot.expires != 0 ? lot_date_format(lot.expires, date) : "undated",
             lot_is_recalled(&lot) ? " recalled" : "",
             lot.is_provisional != 0 ? " provisional" : "");
}

static bool add_unverified(void *context, const struct unverified_level *level, struct bytes cursor)
{
    static const char *const reasons[] = {[UNVERIFIED_UNASSIGNED] = "unassigned",
                                          [UNVERIFIED_UNSCANNED] = "unscanned",
                                          [UNVERIFIED_NO_HISTORY] = "no-history"};
    struct text *answer = context;
    char date[LOT_DATE_TEXT_BYTES];
    (void)cursor;
    text_add(answer, "%s" STOCK_KEY_FORMAT ":%" PRId64 ":%s%s%s", answer->len > 0 ? " " : "",
             STOCK_KEY_ARGUMENTS(level->key), stock_sellable(level->stock), reasons[level->reason],
             level->expires != 0 ? ":" : "", lot_date_format(level->expires, date));
    return true;
}

void script_ask_unverified(struct fixture *fixture, bool is_date_check, struct text *answer)
{
    const struct unverified_filter filter = {.is_date_check = is_date_check,
                                             .now_ms = fixture->time_ms};
    struct buffer cursor = {0};
    struct error error;
    assert_true(ledger_list_unverified(fixture->ledger, &filter, bytes_of(NULL, 0), add_unverified,
                                       answer, &cursor, &error));
    buffer_free(&cursor);
    if (answer->len == 0) {
        text_add(answer, "none");
    }
}
