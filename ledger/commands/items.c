/*
 * items.c - PutItem: stores a SKU's name and barcode, and indexes them for search. A "term" of the
 * index is the beginning of a word in lower case, or a hash of the whole barcode.
 *
 *   ITEM       sku -> format u8, updated i64, name, barcode
 *   ITEM_INDEX term, sku -> a constant placeholder (only the key matters)
 */
#include "ledger/item.h"

#include <assert.h>
#include <stdlib.h>

#include "commands/command.h"
#include "records/record_parts.h"
#include "records/store_access.h"

/* Converts an item's text length into work. The ledger limits the work per log entry, and its unit
 * is the cost of one order line. Eight bytes of text hold at most four words. Each word needs an
 * index row, and four rows cost about as much as one order line. */
#define TEXT_BYTES_PER_LINE 8

static_assert(1 + sizeof(struct item_term) + LIMIT_ID_BYTES <= sizeof((struct ledger_key *)0)->data,
              "a key has room for a term and a SKU");

bool item_record_decode(struct bytes value, struct item_record *item, struct error *error)
{
    struct reader in = reader_of(value);
    if (!read_format(&in, "item", error)) {
        return false;
    }
    item->updated_ms = read_time(&in);
    item->name = read_bytes16(&in);
    item->barcode = read_bytes16(&in);
    in.failed |= item->name.len > LIMIT_TEXT_BYTES || item->barcode.len > LIMIT_TEXT_BYTES ||
                 item->name.len + item->barcode.len == 0;
    return read_end(&in, "item", error);
}

static void item_record_encode(struct buffer *out, const struct item_record *item)
{
    write_u8(out, RECORD_FORMAT);
    write_i64(out, item->updated_ms);
    write_bytes16(out, item->name);
    write_bytes16(out, item->barcode);
}

/* ---- words ---- */

/* Returns the length of the UTF-8 character that begins with the byte `first`. */
static size_t character_length(uint8_t first)
{
    if (first < 0xc0) {
        return 1;
    }
    if (first < 0xe0) {
        return 2;
    }
    return first < 0xf0 ? 3 : 4;
}

/* Consumes one UTF-8 character and returns its code point. Sets `encoded` to its bytes. */
static uint32_t read_character(struct bytes *text, struct bytes *encoded)
{
    uint8_t first = text->data[0];
    size_t len = character_length(first);
    if (len > text->len) {
        len = text->len;
    }
    /* The first byte of a longer character has 7 - len bits of the code. Each other byte has 6. */
    uint32_t code = len == 1 ? first : first & (0x7fU >> len);
    for (size_t i = 1; i < len; i++) {
        code = code << 6 | (text->data[i] & 0x3fU);
    }
    *encoded = bytes_of(text->data, len);
    *text = bytes_of(text->data + len, text->len - len);
    return code;
}

static bool within(uint32_t code, uint32_t first, uint32_t last)
{
    return code >= first && code <= last;
}

/* Returns true for spaces, punctuation and symbols. */
static bool is_separator(uint32_t code)
{
    /* Below U+00C0, only ASCII digits and letters form words. Bit 0x20 selects lower case. */
    if (code < 0xc0) {
        return !within(code, '0', '9') && !within(code | 0x20, 'a', 'z');
    }
    /* The multiplication sign, the punctuation and symbol blocks, and CJK space and punctuation. */
    return code == 0xd7 || within(code, 0x2000, 0x2bff) || within(code, 0x3000, 0x3003);
}

/* Chinese and Japanese are written without spaces, so each character counts as a word. */
static bool is_single_character_word(uint32_t code)
{
    return within(code, 0x2e80, 0x9fff);
}

/* Converts a Latin, Greek or Cyrillic letter to lower case. Its length in UTF-8 does not change. */
static uint32_t lowercase(uint32_t code)
{
    /* The capitals of ASCII, Latin-1, Greek and basic Cyrillic. */
    if (within(code, 'A', 'Z') || within(code, 0xc0, 0xde) || within(code, 0x391, 0x3ab) ||
        within(code, 0x410, 0x42f)) {
        return code + 0x20;
    }
    /* Latin Extended-A has pairs of a capital and its small letter. The capital's code point is
     * even in the first two ranges, and odd in the other two. */
    if (within(code, 0x100, 0x137) || within(code, 0x14a, 0x177)) {
        return code | 1;
    }
    if (within(code, 0x139, 0x148) || within(code, 0x179, 0x17e)) {
        return code + (code & 1);
    }
    /* The remaining Cyrillic capitals. */
    return within(code, 0x400, 0x40f) ? code + 0x50 : code;
}

static void append_lowercase(struct item_word *word, uint32_t code, struct bytes encoded)
{
    uint8_t *at = word->data + word->len;
    /* lowercase() changes only characters of one or two bytes, so only those are re-encoded. */
    memcpy(at, encoded.data, encoded.len);
    if (encoded.len == 1) {
        at[0] = (uint8_t)lowercase(code);
    } else if (encoded.len == 2) {
        at[0] = (uint8_t)(0xc0 | lowercase(code) >> 6);
        at[1] = (uint8_t)(0x80 | (lowercase(code) & 0x3f));
    }
    word->len += encoded.len;
}

bool item_next_word(struct bytes *text, struct item_word *word)
{
    assert(text->len <= sizeof word->data);
    word->len = 0;
    while (text->len > 0) {
        struct bytes rest = *text;
        struct bytes encoded;
        uint32_t code = read_character(&rest, &encoded);
        if (word->len > 0 && (is_separator(code) || is_single_character_word(code))) {
            break;
        }
        *text = rest;
        if (!is_separator(code)) {
            append_lowercase(word, code, encoded);
            if (is_single_character_word(code)) {
                break;
            }
        }
    }
    return word->len > 0;
}

/* ---- the index ---- */

struct item_term item_word_term(const struct item_word *word)
{
    struct item_term term = {{0}};
    memcpy(term.data, word->data, word->len < sizeof term.data ? word->len : sizeof term.data);
    return term;
}

struct item_term item_barcode_term(struct bytes barcode)
{
    struct item_term term = {{'='}}; /* '=' is a separator, so no word begins with it */
    uint64_t hash = hash128_of(barcode).low;
    for (size_t i = 0; i < sizeof hash; i++) {
        term.data[1 + i] = (uint8_t)(hash >> 8 * i);
    }
    return term;
}

static int compare_terms(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct item_term));
}

bool item_terms_have(const struct item_terms *terms, const struct item_term *term)
{
    return bsearch(term, terms->items, terms->count, sizeof *term, compare_terms) != NULL;
}

/* Inserts a term in sorted order, unless it is already present. */
static void add_term(struct item_terms *terms, struct item_term term)
{
    size_t at = 0;
    while (at < terms->count && compare_terms(&terms->items[at], &term) < 0) {
        at++;
    }
    if (at == terms->count || compare_terms(&terms->items[at], &term) != 0) {
        assert(terms->count < sizeof terms->items / sizeof term);
        memmove(&terms->items[at + 1], &terms->items[at], (terms->count - at) * sizeof term);
        terms->count++;
        terms->items[at] = term;
    }
}

void item_terms_of(const struct item_record *item, struct item_terms *terms)
{
    struct bytes name = item->name;
    struct bytes barcode = item->barcode;
    struct item_word word;
    terms->count = 0;
    /* Takes all words of the name, and then all words of the barcode. */
    while (item_next_word(&name, &word) || item_next_word(&barcode, &word)) {
        add_term(terms, item_word_term(&word));
    }
    if (item->barcode.len > 0) {
        add_term(terms, item_barcode_term(item->barcode));
    }
}

struct ledger_key *item_index_key(struct ledger_key *key, const struct item_term *term,
                                  struct bytes sku)
{
    uint8_t joined[sizeof term->data + LIMIT_ID_BYTES];
    assert(sku.len > 0 && sku.len <= LIMIT_ID_BYTES);
    memcpy(joined, term->data, sizeof term->data);
    memcpy(joined + sizeof term->data, sku.data, sku.len);
    return ledger_key_of(key, LEDGER_KIND_ITEM_INDEX,
                         bytes_of(joined, sizeof term->data + sku.len));
}

bool item_index_key_read(struct bytes key, struct item_term *term, struct bytes *sku)
{
    if (key.len <= sizeof term->data || key.len > sizeof term->data + LIMIT_ID_BYTES) {
        return false;
    }
    memcpy(term->data, key.data, sizeof term->data);
    *sku = bytes_of(key.data + sizeof term->data, key.len - sizeof term->data);
    return true;
}

/* ---- PutItem ---- */

struct put_item {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_key key;
    struct hash128 old_hash;
    struct item_record old; /* empty if there is none; valid until the next call on the store */
    struct item_record item;
};

/* An item with neither a name nor a barcode is not stored. */
static bool exists(const struct item_record *item)
{
    return item->name.len + item->barcode.len > 0;
}

static enum ledger_verdict check(struct put_item *put)
{
    const struct ledger_command *command = put->command;
    struct bytes value;
    ledger_key_of(&put->key, LEDGER_KIND_ITEM, command->sku);
    if (ledger_get(put->ledger, &put->key, &value) &&
        item_record_decode(value, &put->old, &put->ledger->error)) {
        put->old_hash = ledger_record_hash(&put->key, value);
    }
    put->item = (struct item_record){
        .name = command->has_name ? command->name : put->old.name,
        .barcode = command->has_barcode ? command->barcode : put->old.barcode,
        .updated_ms = ledger_now_ms(put->ledger),
    };
    return LEDGER_OK;
}

/* Calls `change` for the index row of each term that is in `terms` but not in `others`. */
static void change_rows(const struct put_item *put, const struct item_terms *terms,
                        const struct item_terms *others,
                        void (*change)(struct ledger *, const struct ledger_key *))
{
    struct ledger_key row;
    for (size_t i = 0; i < terms->count; i++) {
        if (!item_terms_have(others, &terms->items[i])) {
            change(put->ledger, item_index_key(&row, &terms->items[i], put->command->sku));
        }
    }
}

static void apply(const struct put_item *put)
{
    const struct item_record *old = &put->old;
    const struct item_record *item = &put->item;
    if (bytes_equal(old->name, item->name) && bytes_equal(old->barcode, item->barcode)) {
        return;
    }
    struct item_terms before;
    struct item_terms after;
    item_terms_of(old, &before);
    item_terms_of(item, &after);
    size_t text_bytes = old->name.len + old->barcode.len + item->name.len + item->barcode.len;
    if (exists(item)) {
        struct buffer *value = ledger_encode_buffer(put->ledger);
        item_record_encode(value, item);
        ledger_put(put->ledger, &put->key, exists(old) ? &put->old_hash : NULL, buffer_bytes(value),
                   NULL);
    } else {
        assert(exists(old));
        ledger_remove(put->ledger, &put->key, put->old_hash);
    }
    change_rows(put, &before, &after, ledger_remove_row);
    change_rows(put, &after, &before, ledger_put_row);
    ledger_touch(put->ledger, (uint32_t)(text_bytes / TEXT_BYTES_PER_LINE));
}

void ledger_execute_put_item(struct ledger *ledger, const struct ledger_command *command,
                             struct ledger_result *result)
{
    struct put_item put = {.ledger = ledger, .command = command};
    result->verdict = check(&put);
    if (ledger_should_apply(ledger, result)) {
        apply(&put);
    }
}
