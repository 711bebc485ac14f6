/*
 * item.h - items and item search (ledger version 4). An item is the name and barcode of a SKU.
 * Order processing never reads items.
 *
 * The search uses an index in which each key consists of a term and a SKU. An item has a term for
 * each word of its name and barcode, and one for its whole barcode. The rules for splitting words
 * (commands/items.c) must not change within a ledger version. The index is part of the state
 * digest, so every replica must build the same index.
 */
#ifndef LEDGER_ITEM_H
#define LEDGER_ITEM_H

#include "ledger/ledger.h"

/* An item exists as long as it has a name or a barcode. */
struct item_record {
    struct bytes name;
    struct bytes barcode;
    int64_t updated_ms;
};

[[nodiscard]] bool item_record_decode(struct bytes value, struct item_record *item,
                                      struct error *error);

/* ---- words and terms ---- */

/* A word of a text, in lowercase. */
struct item_word {
    size_t len;
    uint8_t data[LIMIT_TEXT_BYTES];
};

/* Takes the next word from `text`, which has at most LIMIT_TEXT_BYTES. Returns false at the end. */
bool item_next_word(struct bytes *text, struct item_word *word);

/* A prefix of a word, or a hash of a barcode, padded with zeros. The size is chosen so that a term
 * and the longest SKU fit in one store key. */
struct item_term {
    uint8_t data[15];
};

struct item_term item_word_term(const struct item_word *word);
struct item_term item_barcode_term(struct bytes barcode);

/* An item's terms, sorted and distinct. A word and its separator take at least two bytes, so a text
 * has at most (LIMIT_TEXT_BYTES + 1) / 2 words. The array has room for the words of two texts (the
 * name and the barcode), plus the term for the whole barcode. */
struct item_terms {
    size_t count;
    struct item_term items[LIMIT_TEXT_BYTES + 2];
};

void item_terms_of(const struct item_record *item, struct item_terms *terms);
bool item_terms_have(const struct item_terms *terms, const struct item_term *term);

struct ledger_key;
struct ledger_key *item_index_key(struct ledger_key *key, const struct item_term *term,
                                  struct bytes sku);
bool item_index_key_read(struct bytes key, struct item_term *term, struct bytes *sku);

/* ---- reads ---- */

/* The item's texts are valid until the next call on the ledger. */
[[nodiscard]] bool ledger_get_item(struct ledger *ledger, struct bytes sku,
                                   struct item_record *item, bool *found, struct error *error);

/* An item must match every member that is not empty. */
struct item_filter {
    struct bytes query; /* each query word must be a prefix of a word in the name or barcode */
    struct bytes barcode;
    struct bytes sku_prefix;
};

/* The maximum number of items that one ledger_search_items call loads. Loading that many takes
 * about 10 ms. */
#define ITEM_SEARCH_CANDIDATES 2000

/* Returns false to end the search. Must not call the ledger. */
typedef bool (*ledger_item_visit)(void *context, struct bytes sku, const struct item_record *item,
                                  struct bytes cursor);

/* Visits the matching items after `cursor`, each once. If the search reaches its work limit,
 * `next_cursor` receives the cursor to continue from. Fails with ERROR_ARGUMENT if the query or
 * cursor is invalid. */
[[nodiscard]] bool ledger_search_items(struct ledger *ledger, const struct item_filter *filter,
                                       struct bytes cursor, ledger_item_visit visit, void *context,
                                       struct buffer *next_cursor, struct error *error);

#endif
