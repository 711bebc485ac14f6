/*
 * lot_spelling.c - detects mistyped lot names. See lot_spelling.h.
 *
 * Lots are never purged, so a SKU may have too many to scan. The search builds the spellings of a
 * name byte by byte, and follows only those with which a stored name begins.
 */
#include "commands/lots/lot_spelling.h"

#include "commands/guard.h"
#include "commands/lots/named_lots.h"
#include "records/store_access.h"

/* One stored spelling takes at most four seeks for each byte, or eight with separators. More are
 * needed only if PutLot has created many spellings on purpose. */
enum { MAX_SEEKS = 8 * LIMIT_LOT_BYTES, MAX_RECALL_SEEKS = 32 * LIMIT_LOT_BYTES };

struct spelling_search {
    struct ledger *ledger;
    struct bytes sku;
    struct bytes lot;
    struct bytes stem;     /* `lot` without its leading zeros and spaces */
    struct lot_name *name; /* the spelling so far */
    int seeks_left;
    /* Find only recalled lots, with any separators. The stem then has none. */
    bool is_for_recalls;
};

static bool begins_stored_name(struct spelling_search *search)
{
    struct ledger_key from;
    struct ledger_key found;
    ledger_key_lot(&from, search->sku, bytes_of(search->name->text, search->name->len));
    struct ledger_key end = from;
    end.data[end.len - 1]++; /* UTF-8 has no byte 0xff */
    return search->seeks_left-- > 0 &&
           ledger_find_first_key(search->ledger, &from, ledger_key_bytes(&end), &found);
}

static bool is_other_lot(const struct spelling_search *search)
{
    const struct bytes name = bytes_of(search->name->text, search->name->len);
    struct lot_record record;
    return name.len != 0 && !bytes_equal(name, search->lot) &&
           ledger_read_lot(search->ledger, search->sku, name, &record) &&
           (lot_is_recalled(&record) || (record.is_provisional == 0 && !search->is_for_recalls));
}

static bool complete_name(struct spelling_search *search, size_t matched);

static bool continue_with(struct spelling_search *search, int byte, size_t matched)
{
    struct lot_name *name = search->name;
    if (name->len == sizeof name->text) {
        return false;
    }
    name->text[name->len++] = (char)byte;
    if (begins_stored_name(search) && complete_name(search, matched)) {
        return true;
    }
    name->len--;
    return false;
}

static bool continue_with_separator(struct spelling_search *search, size_t matched)
{
    if (!search->is_for_recalls) {
        return (matched == 0 || matched == search->stem.len) && continue_with(search, ' ', matched);
    }
    for (const char *separator = LOT_NAME_SEPARATORS; *separator != '\0'; separator++) {
        if (continue_with(search, *separator, matched)) {
            return true;
        }
    }
    return false;
}

/* The name spells the first `matched` bytes of the stem. Extends it to another lot's name. */
static bool complete_name(struct spelling_search *search, size_t matched)
{
    enum { CASE_BIT = 'a' - 'A' };
    bool is_complete = matched == search->stem.len;
    if ((is_complete && is_other_lot(search)) ||
        (matched == 0 && continue_with(search, '0', matched)) ||
        continue_with_separator(search, matched)) {
        return true;
    }
    if (is_complete) {
        return false;
    }
    int byte = search->stem.data[matched];
    bool is_letter = (byte | CASE_BIT) >= 'a' && (byte | CASE_BIT) <= 'z';
    return continue_with(search, byte, matched + 1) ||
           (is_letter && continue_with(search, byte ^ CASE_BIT, matched + 1));
}

static bool find_spelling(struct spelling_search search)
{
    search.stem = lot_name_stem(search.stem);
    search.name->len = 0;
    return complete_name(&search, 0);
}

bool ledger_find_similar_lot(struct ledger *ledger, struct bytes sku, struct bytes lot,
                             struct lot_name *similar)
{
    return find_spelling((struct spelling_search){.ledger = ledger,
                                                  .sku = sku,
                                                  .lot = lot,
                                                  .stem = lot,
                                                  .name = similar,
                                                  .seeks_left = MAX_SEEKS});
}

bool ledger_find_recalled_spelling(struct ledger *ledger, struct bytes sku, struct bytes lot,
                                   struct lot_name *recalled)
{
    struct lot_name plain;
    return find_spelling((struct spelling_search){.ledger = ledger,
                                                  .sku = sku,
                                                  .lot = lot,
                                                  .stem = lot_name_plain(lot, &plain),
                                                  .name = recalled,
                                                  .seeks_left = MAX_RECALL_SEEKS,
                                                  .is_for_recalls = true});
}

static bool escapes_recall(struct ledger *ledger, struct bytes sku, const struct level_lot *lot,
                           struct lot_name *recalled)
{
    return !lot_is_recalled(&lot->record) &&
           ledger_find_recalled_spelling(ledger, sku, lot->balance.lot, recalled);
}

void ledger_foresee_recalled_spelling(struct ledger *ledger, struct bytes sku,
                                      const struct level_lot *lot)
{
    struct lot_name recalled;
    if (ledger_precedes(ledger, FEATURE_RECALLED_SPELLINGS) &&
        escapes_recall(ledger, sku, lot, &recalled)) {
        ledger_note_upcoming(ledger, UPCOMING_LOT);
    }
}

void ledger_check_recalled_spelling(struct ledger *ledger, struct stock_key level,
                                    const struct level_lot *lot)
{
    struct lot_name recalled;
    ledger_foresee_recalled_spelling(ledger, level.sku, lot);
    if (ledger_has(ledger, FEATURE_RECALLED_SPELLINGS) &&
        escapes_recall(ledger, level.sku, lot, &recalled)) {
        ledger_refuse(ledger, refusal_of(level, LEDGER_LOT_CONFLICT),
                      "the new " LOT_FORMAT
                      " resembles the recalled lot \"%.*s\", but its units would go on sale; use "
                      "that name, or if it is another lot, create it with: holdfast lot put",
                      LOT_ARGUMENTS(level.sku, lot->balance.lot), (int)recalled.len, recalled.text);
    }
}

void ledger_check_lot_spelling(struct ledger *ledger, struct stock_key level,
                               const struct level_lot *lot)
{
    const struct bytes name = lot->balance.lot;
    struct lot_name similar;
    if (lot_name_is_padded(name)) {
        ledger_refuse(ledger, refusal_of(level, LEDGER_LOT_CONFLICT),
                      "the name of lot \"%.*s\" begins or ends with a space; remove it",
                      (int)name.len, (const char *)name.data);
    } else if (ledger_find_similar_lot(ledger, level.sku, name, &similar)) {
        ledger_refuse(ledger, refusal_of(level, LEDGER_LOT_CONFLICT),
                      "the new " LOT_FORMAT
                      " differs from lot \"%.*s\" only in case, leading zeros or spaces; use that "
                      "name, or if it is another lot, create it with: holdfast lot put",
                      LOT_ARGUMENTS(level.sku, name), (int)similar.len, similar.text);
    } else {
        ledger_check_recalled_spelling(ledger, level, lot);
    }
}

void ledger_note_lot_gain(struct ledger *ledger, const struct level_lots *lots,
                          const struct level_lot *lot, bool is_approved)
{
    if (!ledger_has(ledger, FEATURE_SAFE_LOTS) || lot_is_blocked(ledger, lots, lot)) {
        return;
    }
    for (const struct level_lot *other = lots->first; other != NULL; other = other->next) {
        if (lot_is_blocked(ledger, lots, other) &&
            (is_approved || lot_names_match(lot->balance.lot, other->balance.lot))) {
            ledger_note_lots(ledger, LOT_NOTE_LIKE_BLOCKED);
            return;
        }
    }
}
