/* retirement.c - see retirement.h. */
#include "commands/stock/retirement.h"

#include "records/store_access.h"

struct active_search {
    struct ledger *ledger;
    struct bytes sku;
    uint32_t examined;
    bool found;
    bool has_first; /* the scan has visited a record */
};

static bool find_active_level(void *context, struct bytes key, struct bytes value)
{
    struct active_search *search = context;
    struct stock_key level;
    struct stock_record stock;
    if (!ledger_key_read_stock(key, &level)) {
        ledger_inconsistent(search->ledger, "the key of a stock level is invalid");
        return false;
    }
    if (!search->has_first) {
        search->has_first = true;
        level_gap_learn(&search->ledger->level_gap, search->sku, level);
    }
    if (!bytes_equal(level.sku, search->sku) ||
        !stock_record_decode(value, &stock, &search->ledger->error)) {
        return false;
    }
    search->examined++;
    search->found = !stock.retired;
    return !search->found;
}

static bool is_active(struct ledger *ledger, struct stock_key level)
{
    struct ledger_key key;
    struct bytes value;
    struct stock_record stock;
    return ledger_get(ledger, ledger_key_stock(&key, level), &value) &&
           stock_record_decode(value, &stock, &ledger->error) && !stock.retired;
}

/* Most searches need no scan, because the SKU is new or its first stock level is active. */
static struct active_search search_levels(struct ledger *ledger, struct bytes sku)
{
    struct active_search search = {.ledger = ledger, .sku = sku};
    const struct stock_key lowest = {sku, level_gap_lowest(&ledger->level_gap, sku)};
    if (lowest.warehouse == 0) {
        return search;
    }
    if (is_active(ledger, lowest)) {
        search.examined = 1;
        search.found = true;
        return search;
    }
    struct ledger_key first;
    ledger_key_stock(&first, lowest);
    ledger_scan(ledger, LEDGER_KIND_STOCK, ledger_key_bytes(&first), bytes_of(nullptr, 0),
                find_active_level, &search);
    if (!search.has_first && !ledger_failed(ledger)) {
        level_gap_learn(&ledger->level_gap, sku, (struct stock_key){});
    }
    return search;
}

static bool are_all_retired(struct active_search search)
{
    return search.examined != 0 && !search.found;
}

bool ledger_is_retired_everywhere(struct ledger *ledger, struct bytes sku)
{
    const struct active_search search = search_levels(ledger, sku);
    ledger_touch(ledger, search.examined);
    return are_all_retired(search);
}

bool ledger_ends_retirement(struct ledger *ledger, const struct ledger_command *set,
                            const struct stock_slot *level)
{
    if (level->found) {
        return level->record.retired && ledger_asks_reactivation(ledger, set);
    }
    return set->reactivate && ledger_is_retired_everywhere(ledger, level->key.sku);
}

bool ledger_starts_retired(struct ledger *ledger, struct bytes sku,
                           const struct ledger_command *command)
{
    if (ledger_precedes(ledger, FEATURE_EXPLICIT_REACTIVATION) &&
        are_all_retired(search_levels(ledger, sku))) {
        ledger_note_upcoming(ledger, UPCOMING_NEW_LEVEL);
    }
    return ledger_has(ledger, FEATURE_EXPLICIT_REACTIVATION) &&
           (command == nullptr || !command->reactivate) &&
           ledger_is_retired_everywhere(ledger, sku);
}
