/*
 * item_search.c - gets and searches items.
 *
 * A search scans one key range, and loads each candidate to test it against the whole filter. If
 * the filter has a barcode, the range is the item index's rows for that barcode. Otherwise it is
 * the rows for the rarest word of the query. If the filter has no query either, the search scans
 * the item records directly.
 *
 * A cursor (page token) has three parts: the byte 'i', one byte that says which word of the query
 * is being scanned, and the last key examined.
 */
#include "ledger/item.h"

#include "base/codec.h"
#include "records/store_access.h"

enum {
    ITEM_CURSOR = 'i',
    PROBED_WORDS = 8,  /* the rarest word is chosen among this many query words */
    PROBED_ROWS = 500, /* words with more rows than this count as equally common */
    BATCH_KEYS = 128,
};

bool ledger_get_item(struct ledger *ledger, struct bytes sku, struct item_record *item, bool *found,
                     struct error *error)
{
    struct ledger_key key;
    struct bytes value;
    return ledger_load(ledger, ledger_key_of(&key, LEDGER_KIND_ITEM, sku), &value, found, error) &&
           (!*found || item_record_decode(value, item, error));
}

struct search {
    struct ledger *ledger;
    const struct item_filter *filter;
    enum ledger_kind kind;
    uint8_t word;         /* index of the query word whose rows are being scanned */
    struct buffer prefix; /* the prefix of all keys in the range */
    struct buffer from;   /* the first key that is not examined yet */
    /* A batch of keys. They are collected first and their items are loaded afterwards, because a
     * scan's callback must not call the store. */
    struct buffer keys;
    uint32_t key_count;
    uint32_t max_keys;
};

static bool collect_key(void *context, struct bytes key, struct bytes)
{
    struct search *search = context;
    write_bytes16(&search->keys, key);
    return ++search->key_count < search->max_keys;
}

static void collect_keys(struct search *search, uint32_t max_keys)
{
    struct buffer end = {0};
    buffer_append_bytes(&end, buffer_bytes(&search->prefix));
    write_u8(&end, 0xff); /* an upper bound, because 0xff never occurs in UTF-8 */
    buffer_clear(&search->keys);
    search->key_count = 0;
    search->max_keys = max_keys;
    ledger_scan(search->ledger, search->kind, buffer_bytes(&search->from), buffer_bytes(&end),
                collect_key, search);
    buffer_free(&end);
}

static void set_range(struct search *search, enum ledger_kind kind, struct bytes prefix)
{
    search->kind = kind;
    buffer_clear(&search->prefix);
    buffer_clear(&search->from);
    buffer_append_bytes(&search->prefix, prefix);
    buffer_append_bytes(&search->from, prefix);
}

/* Sets the range to the index rows of the query's word at position `number`. Returns false if the
 * query has too few words. */
static bool select_word(struct search *search, uint8_t number)
{
    struct bytes query = search->filter->query;
    struct item_word word;
    for (unsigned i = 0; i <= number; i++) {
        if (!item_next_word(&query, &word)) {
            return false;
        }
    }
    size_t len = word.len < sizeof(struct item_term) ? word.len : sizeof(struct item_term);
    search->word = number;
    set_range(search, LEDGER_KIND_ITEM_INDEX, bytes_of(word.data, len));
    return true;
}

/* Returns the position of the query word that has the fewest index rows. Counting a word's rows
 * stops at the lowest count so far. */
static uint8_t rarest_word(struct search *search)
{
    uint8_t rarest = 0;
    uint32_t fewest = PROBED_ROWS;
    for (uint8_t i = 0; i < PROBED_WORDS && fewest > 1 && select_word(search, i); i++) {
        collect_keys(search, fewest);
        if (search->key_count < fewest) {
            fewest = search->key_count;
            rarest = i;
        }
    }
    return rarest;
}

static void continue_after(struct search *search, struct bytes key)
{
    buffer_clear(&search->from);
    buffer_append_bytes(&search->from, key);
    write_u8(&search->from, 0); /* the smallest key after `key` */
}

/* Selects the key range to scan, and moves to the position after the cursor if there is one. */
static bool start_search(struct search *search, struct bytes cursor, struct error *error)
{
    const struct item_filter *filter = search->filter;
    bool is_valid = cursor.len == 0 || (cursor.len > 2 && cursor.data[0] == ITEM_CURSOR);
    if (filter->query.len > 0 && !select_word(search, 0)) {
        return error_refuse(error, ERROR_ARGUMENT, "query has no letters or digits");
    }
    if (filter->barcode.len > 0) {
        struct item_term term = item_barcode_term(filter->barcode);
        set_range(search, LEDGER_KIND_ITEM_INDEX, bytes_of(term.data, sizeof term.data));
    } else if (filter->query.len > 0) {
        if (is_valid) {
            uint8_t word = cursor.len > 0 ? cursor.data[1] : rarest_word(search);
            is_valid = select_word(search, word);
        }
    } else {
        set_range(search, LEDGER_KIND_ITEM, filter->sku_prefix);
    }
    if (is_valid && cursor.len > 0) {
        struct bytes key = bytes_of(cursor.data + 2, cursor.len - 2);
        is_valid = bytes_begin_with(key, buffer_bytes(&search->prefix));
        continue_after(search, key);
    }
    return is_valid ||
           error_refuse(error, ERROR_ARGUMENT,
                        "invalid page token for this search; omit it to start from the first page");
}

static bool has_word_with_prefix(const struct item_record *item, const struct item_word *wanted)
{
    struct bytes name = item->name;
    struct bytes barcode = item->barcode;
    struct item_word word;
    while (item_next_word(&name, &word) || item_next_word(&barcode, &word)) {
        if (bytes_begin_with(bytes_of(word.data, word.len), bytes_of(wanted->data, wanted->len))) {
            return true;
        }
    }
    return false;
}

static bool matches(const struct item_filter *filter, const struct item_record *item)
{
    struct bytes query = filter->query;
    struct item_word wanted;
    while (item_next_word(&query, &wanted)) {
        if (!has_word_with_prefix(item, &wanted)) {
            return false;
        }
    }
    return filter->barcode.len == 0 || bytes_equal(filter->barcode, item->barcode);
}

/* Returns whether `term` is the item's first index row in the range. This prevents duplicates: "Tea
 * and teapot" has two rows with the prefix "tea", but is listed only for the first. */
static bool is_first_row(const struct search *search, const struct item_record *item,
                         const struct item_term *term)
{
    struct item_terms terms;
    item_terms_of(item, &terms);
    for (size_t i = 0; i < terms.count; i++) {
        if (memcmp(terms.items[i].data, search->prefix.data, search->prefix.len) == 0) {
            return memcmp(&terms.items[i], term, sizeof *term) == 0;
        }
    }
    return false;
}

/* Loads the item that `key` refers to. Returns whether the item should be listed for this key. */
static bool load_match(struct search *search, struct bytes key, struct bytes *sku,
                       struct item_record *item)
{
    struct ledger *ledger = search->ledger;
    bool is_index_row = search->kind == LEDGER_KIND_ITEM_INDEX;
    struct item_term term;
    bool found = false;
    *sku = key;
    bool is_valid_key =
        is_index_row ? item_index_key_read(key, &term, sku) : key.len <= LIMIT_ID_BYTES;
    if (!is_valid_key) {
        ledger_inconsistent(ledger, "an item has an invalid key");
        return false;
    }
    if (!bytes_begin_with(*sku, search->filter->sku_prefix) ||
        !ledger_get_item(ledger, *sku, item, &found, &ledger->error)) {
        return false;
    }
    if (!found) {
        ledger_inconsistent(ledger, "the item index names an item that does not exist");
    }
    return found && matches(search->filter, item) &&
           (!is_index_row || is_first_row(search, item, &term));
}

/* Visits the matching items. Returns true if it stopped at the work limit, in which case `cursor`
 * refers to the last key examined. */
static bool visit_matches(struct search *search, ledger_item_visit visit, void *context,
                          struct buffer *cursor)
{
    for (uint32_t left = ITEM_SEARCH_CANDIDATES; left > 0; left -= search->key_count) {
        collect_keys(search, left < BATCH_KEYS ? left : BATCH_KEYS);
        struct reader keys = reader_of(buffer_bytes(&search->keys));
        for (uint32_t i = 0; i < search->key_count && !ledger_failed(search->ledger); i++) {
            struct bytes key = read_bytes16(&keys);
            struct bytes sku;
            struct item_record item;
            continue_after(search, key);
            buffer_clear(cursor);
            write_u8(cursor, ITEM_CURSOR);
            write_u8(cursor, search->word);
            buffer_append_bytes(cursor, key);
            if (load_match(search, key, &sku, &item) &&
                !visit(context, sku, &item, buffer_bytes(cursor))) {
                return false;
            }
        }
        if (search->key_count < search->max_keys || ledger_failed(search->ledger)) {
            return false;
        }
    }
    return true;
}

bool ledger_search_items(struct ledger *ledger, const struct item_filter *filter,
                         struct bytes cursor, ledger_item_visit visit, void *context,
                         struct buffer *next_cursor, struct error *error)
{
    struct search search = {.ledger = ledger, .filter = filter};
    bool started = start_search(&search, cursor, error);
    if (started && !visit_matches(&search, visit, context, next_cursor)) {
        buffer_clear(next_cursor);
    }
    buffer_free(&search.prefix);
    buffer_free(&search.from);
    buffer_free(&search.keys);
    return ledger_take_error(ledger, error) && started;
}
