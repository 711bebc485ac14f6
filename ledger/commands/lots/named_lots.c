/*
 * named_lots.c - matches the lots that a command names to the command's lines. See named_lots.h.
 *
 * A lot is "blocked" if it is recalled or has too little shelf life left to be shipped. It is
 * "short-dated" if it can still be shipped, but is too close to expiry for new holds. Units are
 * "marked" if they are damaged or in inspection.
 */
#include "commands/lots/named_lots.h"

#include "base/phrases.h"
#include "commands/guard.h"
#include "commands/lots/lot_spelling.h"
#include "numbers.h"

struct named_lot {
    struct named_lot *next;
    struct lot_units units;
    bool is_used; /* the lot has matched a line */
};

void ledger_begin_named_lots(struct ledger *ledger, const struct ledger_command *command)
{
    struct named_lot **link = &ledger->named_lots;
    struct lot_units units;
    ledger_begin_guard(ledger);
    for (struct reader in = reader_of(command->lots); lot_units_next(&in, &units);) {
        *link = record_cache_allocate(&ledger->cache, sizeof **link);
        **link = (struct named_lot){.units = units};
        link = &(*link)->next;
    }
}

void ledger_check_named_lots_used(struct ledger *ledger)
{
    for (const struct named_lot *named = ledger->named_lots; named != NULL; named = named->next) {
        if (!named->is_used) {
            ledger_refuse(ledger, (struct ledger_failed_line){.reason = LEDGER_LOT_CONFLICT},
                          "lot %.*s belongs to no line of the command; check its SKU and warehouse",
                          (int)named->units.lot.len, (const char *)named->units.lot.data);
        }
    }
}

static bool matches(const struct lot_units *named, struct stock_key line)
{
    return (named->warehouse == 0 || named->warehouse == line.warehouse) &&
           (named->sku.len == 0 || bytes_equal(named->sku, line.sku));
}

bool ledger_names_lots(const struct ledger *ledger, struct stock_key line)
{
    for (const struct named_lot *named = ledger->named_lots; named != NULL; named = named->next) {
        if (matches(&named->units, line)) {
            return true;
        }
    }
    return false;
}

/* Fills `list` with the lots that the command names for a line of `units` units. Returns the number
 * of units without a named lot, or -1 if the lots do not fit the line. If zero_means_rest is set,
 * one lot may omit its quantity, and then gets the remaining units. */
static int64_t sum_named(const struct ledger *ledger, struct stock_key line, int64_t units,
                         bool zero_means_rest, struct lot_list *list)
{
    struct lot_units *rest = NULL;
    lot_list_clear(list);
    for (const struct named_lot *named = ledger->named_lots; named != NULL; named = named->next) {
        if (!matches(&named->units, line)) {
            continue;
        }
        struct lot_units *item = lot_list_item(list, named->units.lot);
        bool takes_rest = zero_means_rest && named->units.quantity == 0;
        if (named->units.quantity > units || (takes_rest && rest != NULL)) {
            return -1;
        }
        rest = takes_rest ? item : rest;
        item->quantity += named->units.quantity;
        units -= named->units.quantity;
    }
    if (rest == NULL) {
        return units;
    }
    rest->quantity += units;
    return units > 0 ? 0 : -1;
}

/* Returns whether the command finds or receives units, and may therefore introduce a lot. */
static bool introduces_lots(const struct ledger_command *command)
{
    return command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_SUBMIT_COUNT ||
           command->kind == LEDGER_RECEIVE_TRANSFER ||
           (command->kind == LEDGER_ADJUST_STOCK && command->quantity > 0);
}

/* Returns whether a lot that the command has created or dated is provisional, which means that no
 * receipt, observation or PutLot has named it. Before ledger version 8, a date ended that too. */
static bool stays_provisional(struct ledger *ledger, const struct ledger_command *command,
                              struct bytes sku, const struct level_lot *lot)
{
    if (introduces_lots(command)) {
        return false;
    }
    if (lot->record.expires == 0 || ledger_has(ledger, FEATURE_RECALLED_SPELLINGS)) {
        return true;
    }
    ledger_foresee_recalled_spelling(ledger, sku, lot);
    return false;
}

struct level_lot *ledger_resolve_lot(struct ledger *ledger, const struct ledger_command *command,
                                     struct level_lots *lots, const struct lot_units *named)
{
    const struct stock_key level = lots->level->key;
    struct level_lot *lot = level_lots_get(ledger, lots, named->lot);
    struct lot_record *record = &lot->record;
    char date[LOT_DATE_TEXT_BYTES];
    bool is_new = !lot->has_record && !lot->is_record_changed;
    bool is_strict = ledger_has(ledger, FEATURE_SAFE_LOTS);
    bool gets_first_date =
        is_strict && introduces_lots(command) && record->expires == 0 && named->expires != 0;
    /* A forced departure is recorded under any name, but such a name must not gain units. */
    bool adds_units = introduces_lots(command) ||
                      (command->kind == LEDGER_RETURN_ORDER && is_new && command->force);
    if (is_strict && adds_units && (is_new || record->is_provisional != 0)) {
        ledger_check_lot_spelling(ledger, level, lot);
    }
    if (is_new && !introduces_lots(command) && !command->force) {
        ledger_refuse(ledger, refusal_of(level, LEDGER_LOT_NOT_FOUND),
                      "there is no " LOT_FORMAT
                      "; check its name, or create it with: holdfast lot put",
                      LOT_ARGUMENTS(level.sku, named->lot));
    } else if (is_new || gets_first_date ||
               (record->is_provisional != 0 && record->expires == 0 &&
                (named->expires != 0 || introduces_lots(command)))) {
        level_lots_set_date(lots, lot, named);
        record->is_provisional = stays_provisional(ledger, command, level.sku, lot);
    } else if (named->expires != 0 && named->expires != record->expires) {
        ledger_refuse(ledger, refusal_of(level, LEDGER_LOT_CONFLICT),
                      LOT_FORMAT
                      " already exists with %s%s; to change the date, run: holdfast lot put",
                      LOT_ARGUMENTS(level.sku, named->lot),
                      record->expires != 0 ? "the expiry date " : "no expiry date",
                      lot_date_format(record->expires, date));
    } else if (record->is_provisional != 0 && introduces_lots(command)) {
        record->is_provisional = 0; /* it keeps its date */
        lot->is_record_changed = true;
    }
    return lot;
}

int64_t ledger_take_named_lots(struct ledger *ledger, const struct ledger_command *command,
                               struct level_lots *lots, struct stock_key line, int64_t units,
                               struct lot_list *named)
{
    int64_t left = sum_named(ledger, line, units, command->kind != LEDGER_SUBMIT_COUNT, named);
    ledger_check_lot_list(ledger, line, named);
    for (struct named_lot *item = ledger->named_lots; item != NULL && !ledger_is_refused(ledger);
         item = item->next) {
        if (!matches(&item->units, line)) {
            continue;
        }
        if (item->is_used) {
            ledger_refuse(ledger, refusal_of(line, LEDGER_LOT_CONFLICT),
                          "lot %.*s could belong to several lines; specify its SKU and warehouse",
                          (int)item->units.lot.len, (const char *)item->units.lot.data);
        }
        item->is_used = true;
        (void)ledger_resolve_lot(ledger, command, lots, &item->units);
    }
    if (left < 0) {
        ledger_refuse(ledger, refusal_of(line, LEDGER_LOT_CONFLICT),
                      "the lots of " STOCK_KEY_FORMAT " do not fit its %" PRId64
                      " units; give each "
                      "lot a quantity, and do not exceed that total",
                      STOCK_KEY_ARGUMENTS(line), units);
    }
    if (ledger_is_refused(ledger)) {
        lot_list_clear(named);
        return units;
    }
    return left;
}

void ledger_check_lots_optional(struct ledger *ledger, const struct ledger_command *command,
                                const struct stock_slot *level)
{
    if (level->record.lots_required != 0 && !command->force) {
        ledger_refuse(ledger, refusal_of(level->key, LEDGER_LOT_REQUIRED),
                      STOCK_KEY_FORMAT " has the policy lots_required; name the lot of every unit",
                      STOCK_KEY_ARGUMENTS(level->key));
    }
}

void ledger_check_lot_list(struct ledger *ledger, struct stock_key level,
                           const struct lot_list *list)
{
    if (list->has_overflowed) {
        ledger_refuse(ledger, refusal_of(level, LEDGER_LIMIT_EXCEEDED),
                      "the line for " STOCK_KEY_FORMAT " would have more than %d lots; divide it "
                      "among several documents",
                      STOCK_KEY_ARGUMENTS(level), LIMIT_LISTED_LOTS);
    }
}

/* ---- units that can leave only if they are named ---- */

/* The units that a line takes by name from blocked lots and from short-dated lots. */
struct restricted_units {
    int64_t blocked;
    int64_t short_dated;
    /* The short-dated units that the line leaves behind, and that expire no earlier than any that
     * it takes. Existing holds can use these units instead of the taken ones. */
    int64_t substitutes;
};

static struct restricted_units find_restricted(struct ledger *ledger, struct stock_slot *level,
                                               int64_t units)
{
    struct restricted_units found = {0};
    struct lot_list named;
    if (level->record.has_lots == 0 || sum_named(ledger, level->key, units, true, &named) < 0) {
        return found;
    }
    const struct level_lots *lots = ledger_load_lots(ledger, level);
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        const struct lot_units *item = lot_list_find(&named, lot->balance.lot);
        int64_t taken = item != NULL ? smaller(item->quantity, lot_unmarked(lot)) : 0;
        enum lot_state state = lot_state_at(&lot->record, &level->record, ledger_now_ms(ledger));
        if (state == LOT_BLOCKED) {
            found.blocked += taken;
        } else if (state == LOT_SHORT_DATED) {
            found.short_dated += taken;
            /* The lots are sorted by expiry, so restart the sum at each lot that the line takes
             * from. */
            found.substitutes = (taken != 0 ? 0 : found.substitutes) + lot_unmarked(lot) - taken;
        }
    }
    /* The lots can add up to more than on_hand. */
    found.blocked = smaller(found.blocked, STOCK_SELLABLE(&level->record));
    return found;
}

int64_t ledger_named_blocked_units(struct ledger *ledger, struct stock_slot *level, int64_t units)
{
    return find_restricted(ledger, level, units).blocked;
}

void ledger_allow_named_units(struct ledger *ledger, struct summed_line *line)
{
    if (line->reason != LEDGER_INSUFFICIENT_STOCK || line->is_over_cap ||
        ledger->named_lots == NULL) {
        return;
    }
    const struct stock_record *stock = &line->stock->record;
    const struct restricted_units named = find_restricted(ledger, line->stock, line->quantity);
    /* The line's unrestricted (`ordinary`) units must be available as usual. If the line also takes
     * short-dated units, enough stock must remain for the holds, backorders and quotas. */
    int64_t ordinary = line->quantity - named.blocked - named.short_dated;
    int64_t spare =
        stock_free(stock) + named.substitutes - stock->backordered - stock->quota_remaining;
    if (ordinary <= line->available && (named.short_dated == 0 || ordinary <= spare)) {
        line->reason = LEDGER_VERDICT_UNSPECIFIED;
    }
}

void ledger_note_lots(struct ledger *ledger, enum lot_note note)
{
    static const char *const messages[] = {
        [LOT_NOTE_BLOCKED_RECEIPT] = "some units cannot be sold, because their lot is recalled, "
                                     "expired or past its minimum shelf life",
        [LOT_NOTE_UNASSIGNED] =
            "some units arrived without a lot, so " PHRASE_NOT_BLOCKED
            " them; if they may be of a blocked lot, count the stock level by lot",
        [LOT_NOTE_LIKE_BLOCKED] =
            "the added units may be the goods of a blocked lot " PHRASE_UNDER_ANOTHER_NAME
            "; if they are, count the stock level by lot",
        [LOT_NOTE_UNSOLD] =
            "the surplus may be blocked units that were " PHRASE_REPORTED_AS_SOLD
            ", so it went back to their lot; to check the lots, count the stock level by lot",
        [LOT_NOTE_UNPINNED] = "the pins of the replaced order do not cover all units of this one; "
                              "to pin the others, reserve it again with lots or expires_after",
        [LOT_NOTE_RELABELLED] =
            "units of a recalled or expired lot move to another lot or to "
            "none, " PHRASE_BECOME_SELLABLE "; if that is a mistake, count the stock level by lot",
        [LOT_NOTE_MARKS_REMAIN] =
            "units that were marked as damaged or in inspection left their lot, but the stock "
            "level still counts the marks; if those units are gone, mark as many as sellable",
        [LOT_NOTE_DEFICIT] =
            "more units left a lot than it had; check its name, or count the stock level by lot",
        [LOT_NOTE_BLOCKED_SALE] = "the sale took a lot that is recalled, expired or past its "
                                  "minimum shelf life, and raised a BLOCKED_SALE event",
        [LOT_NOTE_KEPT] = "some units were booked to the lot that was recorded when they left, and "
                          "not to the named one; to check the lots, count the stock level by lot",
        [LOT_NOTE_UNCHANGED] = "the command was recorded, but some units did not change their lot, "
                               "because on_hand did not change; count the stock level by lot",
        [LOT_NOTE_REPLACED] = "another lot was assumed when the units left, so the lots at their "
                              "source may be wrong; count the source by lot",
        [LOT_NOTE_OMITTED] =
            "the units without a lot were read as including the omitted blocked lots; to be exact, "
            "list those lots, with 0 units if they are gone, or count the stock level by lot",
        [LOT_NOTE_NO_HISTORY] =
            "the movement precedes a feed that left out blocked lots, and the history since is "
            "purged or too long, so on_hand may be inexact; count the stock level by lot",
    };
    /* The notes are numbered by importance. Replace only the message of a less important note.
     * No other message may hide that blocked units went on sale, or came back. */
    bool replaces = ledger->result->message == NULL ||
                    (note >= LOT_NOTE_UNSOLD && !ledger_is_refused(ledger) &&
                     ledger->result->message != messages[LOT_NOTE_RELABELLED]);
    for (size_t i = 0; i < (size_t)note; i++) {
        replaces = replaces || ledger->result->message == messages[i];
    }
    if (replaces) {
        ledger->result->message = messages[note];
    }
}

void ledger_report_lots(struct ledger *ledger, struct stock_key level, struct bytes list)
{
    struct buffer *reported = &ledger->reported_lots;
    struct lot_units units;
    if (ledger->result->lots.len == 0) {
        buffer_clear(reported);
    }
    for (struct reader in = reader_of(list);
         reported->len < LIMIT_RESULT_LOT_BYTES && lot_units_next(&in, &units);) {
        units.sku = level.sku;
        units.warehouse = level.warehouse;
        lot_units_write(reported, &units);
    }
    ledger->result->lots = buffer_bytes(reported);
}
