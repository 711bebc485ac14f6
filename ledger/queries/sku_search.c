/*
 * sku_search.c - see sku_search.h.
 *
 * The search needs no index. It compares a SKU with all terms at once, byte by byte. At the first
 * byte that no term allows, it seeks to the next byte that one does. The number of seeks therefore
 * depends on the terms and on the spellings that exist, and not on the size of the catalog.
 */
#include "ledger/sku_search.h"

#include <assert.h>
#include <stdlib.h>

#include "base/codec.h"
#include "queries/level_walk.h"

constexpr uint8_t SKU_CURSOR = 'u';

struct sku_search {
    bool is_whole;
    struct bytes *terms; /* folded and sorted */
    size_t term_count;
    struct ledger_key listed; /* the cursor after the last SKU that was listed */
    ledger_sku_visit visit;
    void *context;
};

/* ---- terms ---- */

static uint8_t folded(uint8_t byte)
{
    return byte >= 'a' && byte <= 'z' ? (uint8_t)(byte - 'a' + 'A') : byte;
}

static bool is_ignored(const struct sku_search *search, uint8_t byte)
{
    bool is_letter = folded(byte) >= 'A' && folded(byte) <= 'Z';
    bool is_digit = byte >= '0' && byte <= '9';
    return search->is_whole && byte < 0x80 && !is_letter && !is_digit;
}

static int compare_terms(const void *a, const void *b)
{
    return bytes_compare(*(const struct bytes *)a, *(const struct bytes *)b);
}

/* Sets search->terms, which point into `text`. */
static void fold_terms(struct sku_search *search, const struct sku_filter *filter,
                       struct buffer *text)
{
    size_t size = 1;
    for (size_t i = 0; i < filter->term_count; i++) {
        size += filter->terms[i].len;
    }
    uint8_t *next = buffer_reserve(text, size);
    for (size_t i = 0; i < filter->term_count; i++) {
        const struct bytes term = filter->terms[i];
        const uint8_t *start = next;
        for (size_t k = 0; k < term.len; k++) {
            if (!is_ignored(search, term.data[k])) {
                *next++ = folded(term.data[k]);
            }
        }
        search->terms[i] = bytes_of(start, (size_t)(next - start));
    }
    qsort(search->terms, search->term_count, sizeof *search->terms, compare_terms);
}

/* The terms that begin with the same `depth` bytes. */
struct term_range {
    const struct bytes *first;
    const struct bytes *end;
    size_t depth;
};

/* Returns the first term whose next byte is at least `value`. */
static const struct bytes *first_term_from(struct term_range range, unsigned value)
{
    while (range.first < range.end) {
        const struct bytes *middle = range.first + (range.end - range.first) / 2;
        if (middle->len == range.depth || middle->data[range.depth] < value) {
            range.first = middle + 1;
        } else {
            range.end = middle;
        }
    }
    return range.first;
}

/* Narrows the range to the terms that allow this byte of a SKU. Returns false, and leaves the range
 * unchanged, if none does. */
static bool accept_byte(const struct sku_search *search, struct term_range *range, uint8_t byte)
{
    if (is_ignored(search, byte)) {
        return true;
    }
    const struct term_range rest = {first_term_from(*range, folded(byte)),
                                    first_term_from(*range, folded(byte) + 1U), range->depth + 1};
    if (rest.first == rest.end) {
        return false;
    }
    *range = rest;
    return true;
}

/* The shortest term sorts first. */
static bool has_complete_term(struct term_range range)
{
    return range.first->len == range.depth;
}

/* ---- the walk ---- */

static void set_target(struct ledger_key *target, struct bytes prefix, uint8_t last)
{
    target->data[0] = LEDGER_KIND_STOCK;
    memcpy(target->data + 1, prefix.data, prefix.len);
    target->data[1 + prefix.len] = last;
    target->len = (uint16_t)(prefix.len + 2);
}

/* Finds the next key that could match, after a SKU of which `range` allows `length` bytes. */
static void find_target(const struct sku_search *search, struct term_range range, struct bytes sku,
                        size_t length, struct ledger_key *target)
{
    unsigned refused = length < sku.len ? sku.data[length] : 0;
    for (unsigned byte = refused + 1; byte <= UINT8_MAX; byte++) {
        if (accept_byte(search, &range, (uint8_t)byte)) {
            set_target(target, bytes_of(sku.data, length), (uint8_t)byte);
            return;
        }
    }
    while (length > 0 && sku.data[length - 1] == UINT8_MAX) {
        length--;
    }
    if (length > 0) {
        set_target(target, bytes_of(sku.data, length - 1), (uint8_t)(sku.data[length - 1] + 1));
    }
}

static bool is_listed(const struct sku_search *search, struct bytes sku)
{
    struct stock_key listed;
    return search->listed.len != 0 &&
           ledger_key_read_stock(ledger_key_bytes(&search->listed), &listed) &&
           bytes_equal(listed.sku, sku);
}

static bool select_level(const void *selection, struct stock_key level, struct ledger_key *target)
{
    const struct sku_search *search = selection;
    if (is_listed(search, level.sku)) {
        ledger_key_sku_end(target, LEDGER_KIND_STOCK, level.sku);
        return false;
    }
    struct term_range range = {search->terms, search->terms + search->term_count, 0};
    size_t length = 0;
    while (length < level.sku.len && (search->is_whole || !has_complete_term(range)) &&
           accept_byte(search, &range, level.sku.data[length])) {
        length++;
    }
    if (has_complete_term(range) && (!search->is_whole || length == level.sku.len)) {
        return true;
    }
    find_target(search, range, level.sku, length, target);
    return false;
}

static bool visit_level(void *context, struct stock_key level, struct bytes, struct bytes)
{
    struct sku_search *search = context;
    struct ledger_key after;
    ledger_key_stock(&after, (struct stock_key){level.sku, UINT32_MAX});
    after.data[0] = SKU_CURSOR;
    enum sku_step step = search->visit(search->context, level, bytes_of(after.data, after.len));
    if (step == SKU_LISTED) {
        search->listed = after;
    }
    return step != SKU_STOP;
}

bool ledger_search_skus(struct ledger *ledger, const struct sku_filter *filter, struct bytes cursor,
                        ledger_sku_visit visit, void *context, struct buffer *next_cursor,
                        struct error *error)
{
    assert(filter->term_count > 0);
    struct sku_search search = {.is_whole = filter->is_whole,
                                .terms = memory_alloc(filter->term_count * sizeof(struct bytes)),
                                .term_count = filter->term_count,
                                .visit = visit,
                                .context = context};
    struct level_walk walk = {.ledger = ledger,
                              .kind = LEDGER_KIND_STOCK,
                              .list_type = SKU_CURSOR,
                              .prefix = filter->levels.sku_prefix,
                              .warehouse = filter->levels.warehouse,
                              .select = select_level,
                              .selection = &search,
                              .max_work = LIMIT_PAGE_RECORDS,
                              .error = error};
    struct buffer text = {0};
    fold_terms(&search, filter, &text);
    bool ok = level_walk_resume(&walk, cursor) && level_walk_run(&walk, visit_level, &search);
    /* A page that ends among the stock levels of a listed SKU must not list it again. */
    const struct bytes rest = level_walk_rest(&walk);
    const struct bytes listed = bytes_of(search.listed.data, search.listed.len);
    buffer_clear(next_cursor);
    buffer_append_bytes(next_cursor,
                        rest.len != 0 && bytes_compare(listed, rest) > 0 ? listed : rest);
    buffer_free(&text);
    free(search.terms);
    return ok;
}
