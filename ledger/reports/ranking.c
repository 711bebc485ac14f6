/*
 * ranking.c - see ranking.h.
 *
 * A struct report_row takes over 500 bytes, and most of its figures (numeric columns) are small or
 * 0. Rows are therefore packed into a buffer. When the buffer is full, the rows that sort last are
 * dropped to free a quarter of it.
 */
#include "reports/ranking.h"

#include <assert.h>
#include <stdlib.h>

/* The figures are packed as 64-bit words, whether they are integers or reals. */
enum { FIGURE_WORDS = sizeof(struct report_figures) / sizeof(uint64_t), MAX_VARINT_BYTES = 10 };
static_assert(FIGURE_WORDS <= 32, "each figure needs a bit in packed_row.nonzero");

/* Each row needs a pointer in the sorted array, and another in the sort's copy of that array. */
enum { SORT_BYTES = 2 * sizeof(void *) };

struct __attribute__((packed)) packed_row {
    double rank;
    uint32_t warehouse;
    uint32_t nonzero; /* a bit for each figure that is stored */
    uint16_t size;    /* of the whole row */
    uint8_t id_len;
    uint8_t data[]; /* the id, then each nonzero figure as a varint */
};

/* ---- order ---- */

struct sort_key {
    double rank;
    struct bytes id;
    uint32_t warehouse;
};

static inline struct sort_key key_of_row(const struct packed_row *row)
{
    return (struct sort_key){row->rank, bytes_of(row->data, row->id_len), row->warehouse};
}

static inline struct sort_key key_of(const struct report_key *key)
{
    return (struct sort_key){key->rank, report_key_id(key), key->warehouse};
}

static inline int compare_ids(struct sort_key a, struct sort_key b)
{
    int order = bytes_compare(a.id, b.id);
    return order != 0 ? order : (a.warehouse > b.warehouse) - (a.warehouse < b.warehouse);
}

/* Orders by descending rank, then by id, then by warehouse. */
static inline int compare_keys(struct sort_key a, struct sort_key b)
{
    if (a.rank > b.rank || a.rank < b.rank) {
        return a.rank > b.rank ? -1 : 1;
    }
    return compare_ids(a, b);
}

/* Returns whether `key` sorts after `bound`. A key with an empty id stands for the start of the
 * report, and sorts before every row. */
static bool is_after(struct sort_key key, const struct report_key *bound)
{
    return key.id.len > 0 && (bound->id_len == 0 || compare_keys(key, key_of(bound)) > 0);
}

static int compare_rows(const void *a, const void *b)
{
    return compare_keys(key_of_row(*(const struct packed_row *const *)a),
                        key_of_row(*(const struct packed_row *const *)b));
}

/* Returns a number that is lower for a higher rank, and equal for 0 and -0. */
static inline uint64_t rank_code(const struct packed_row *row)
{
    double rank = row->rank + 0.0;
    uint64_t bits;
    memcpy(&bits, &rank, sizeof bits);
    return rank < 0 ? bits : bits ^ (UINT64_MAX >> 1);
}

/* A stable radix sort by rank. It skips the bytes in which all ranks agree, which are most bytes if
 * the ranks are small integers. Frees `rows`, or returns it. */
static const struct packed_row **sort_by_rank(const struct packed_row **rows, uint32_t count)
{
    const struct packed_row **spare =
        (const struct packed_row **)memory_alloc(count * sizeof(void *));
    uint64_t differing = 0;
    for (uint32_t i = 1; i < count; i++) {
        differing |= rank_code(rows[i]) ^ rank_code(rows[0]);
    }
    for (unsigned shift = 0; shift < 64; shift += 8) {
        if ((uint8_t)(differing >> shift) == 0) {
            continue;
        }
        uint32_t starts[UINT8_MAX + 2] = {0};
        for (uint32_t i = 0; i < count; i++) {
            starts[(uint8_t)(rank_code(rows[i]) >> shift) + 1]++;
        }
        for (unsigned byte = 1; byte <= UINT8_MAX; byte++) {
            starts[byte] += starts[byte - 1];
        }
        for (uint32_t i = 0; i < count; i++) {
            spare[starts[(uint8_t)(rank_code(rows[i]) >> shift)]++] = rows[i];
        }
        const struct packed_row **sorted = spare;
        spare = rows;
        rows = sorted;
    }
    free((void *)spare);
    return rows;
}

/* Returns pointers to the rows, in order. The caller frees the array. */
static const struct packed_row **sort_rows(const struct ranking *ranking)
{
    assert(ranking->count > 0);
    const struct packed_row **rows =
        (const struct packed_row **)memory_alloc(ranking->count * sizeof(void *));
    const uint8_t *next = ranking->packed.data;
    for (uint32_t i = 0; i < ranking->count; i++) {
        rows[i] = (const struct packed_row *)next;
        next += rows[i]->size;
    }
    /* The scan of the stock levels offers its rows in order of id, so ties need no comparison. */
    if (!ranking->is_shuffled) {
        return sort_by_rank(rows, ranking->count);
    }
    qsort((void *)rows, ranking->count, sizeof(void *), compare_rows);
    return rows;
}

/* ---- packing ---- */

static void pack(struct buffer *out, struct sort_key key, const struct report_figures *figures)
{
    uint64_t words[FIGURE_WORDS];
    memcpy(words, figures, sizeof words);
    uint8_t *start = buffer_reserve(out, sizeof(struct packed_row) + key.id.len +
                                             (size_t)FIGURE_WORDS * MAX_VARINT_BYTES);
    struct packed_row *row = (struct packed_row *)start;
    *row = (struct packed_row){
        .rank = key.rank, .warehouse = key.warehouse, .id_len = (uint8_t)key.id.len};
    memcpy(row->data, key.id.data, key.id.len);
    uint8_t *next = row->data + key.id.len;
    for (unsigned i = 0; i < FIGURE_WORDS; i++) {
        uint64_t word = words[i];
        if (word != 0) {
            row->nonzero |= UINT32_C(1) << i;
            for (; word >= 0x80; word >>= 7) {
                *next++ = (uint8_t)(word | 0x80);
            }
            *next++ = (uint8_t)word;
        }
    }
    row->size = (uint16_t)(next - start);
    out->len += row->size;
}

static void unpack_key(const struct packed_row *row, struct report_key *key)
{
    key->rank = row->rank;
    key->warehouse = row->warehouse;
    key->id_len = row->id_len;
    memcpy(key->id, row->data, row->id_len);
}

static void unpack_figures(const struct packed_row *row, struct report_figures *figures)
{
    uint64_t words[FIGURE_WORDS] = {0};
    const uint8_t *next = row->data + row->id_len;
    for (unsigned i = 0; i < FIGURE_WORDS; i++) {
        bool has_more = (row->nonzero >> i & 1) != 0;
        for (unsigned shift = 0; has_more; shift += 7) {
            words[i] |= (uint64_t)(*next & 0x7f) << shift;
            has_more = *next++ >= 0x80;
        }
    }
    memcpy(figures, words, sizeof words);
}

/* ---- collecting ---- */

static bool is_wanted(const struct ranking *ranking, struct sort_key key)
{
    return is_after(key, &ranking->after) &&
           !(ranking->is_truncated && is_after(key, &ranking->last));
}

/* Drops the rows that `keep` rejects, unless `keep` is NULL. If the ranking is truncated, also
 * drops the rows that sort after ranking->last. */
void ranking_filter(struct ranking *ranking, ranking_test *keep, const void *context)
{
    assert(ranking->sorted == NULL);
    struct buffer *packed = &ranking->packed;
    size_t kept = 0;
    for (size_t at = 0; at < packed->len;) {
        const struct packed_row *row = (const struct packed_row *)(packed->data + at);
        size_t size = row->size;
        bool is_kept = is_wanted(ranking, key_of_row(row));
        if (is_kept && keep != NULL) {
            struct report_figures figures;
            unpack_figures(row, &figures);
            is_kept = keep(context, &figures);
        }
        if (is_kept) {
            memmove(packed->data + kept, row, size);
            ranking->newest_at = kept;
            kept += size;
        } else {
            ranking->count--;
        }
        at += size;
    }
    packed->len = kept;
}

static void drop_last_rows(struct ranking *ranking)
{
    const struct packed_row **rows = sort_rows(ranking);
    uint32_t kept = 0;
    size_t bytes = 0;
    /* At least one row is dropped, so a truncated ranking always has a next page. */
    while (kept < ranking->count - 1 &&
           (kept < ranking->min_rows || bytes < ranking->max_bytes / 4 * 3)) {
        bytes += (size_t)rows[kept++]->size + SORT_BYTES;
    }
    assert(kept > 0);
    unpack_key(rows[kept - 1], &ranking->last);
    free((void *)rows);
    ranking->is_truncated = true;
    ranking_filter(ranking, NULL, NULL);
}

void ranking_offer(struct ranking *ranking, double rank, struct bytes id, uint32_t warehouse,
                   const struct report_figures *figures)
{
    assert(ranking->min_rows > 0 && id.len > 0 && id.len <= LIMIT_ID_BYTES);
    assert(ranking->sorted == NULL);
    const struct sort_key key = {rank, id, warehouse};
    if (!is_wanted(ranking, key)) {
        return;
    }
    if (ranking->count > 0) {
        const struct packed_row *newest = (const void *)(ranking->packed.data + ranking->newest_at);
        ranking->is_shuffled |= compare_ids(key_of_row(newest), key) > 0;
    }
    ranking->newest_at = ranking->packed.len;
    pack(&ranking->packed, key, figures);
    ranking->count++;
    /* drop_last_rows sorts all rows and keeps at least min_rows of them, even if those exceed
     * max_bytes. To avoid a sort for every new row, wait until the row count exceeds min_rows by a
     * third. */
    if (ranking_bytes(ranking) > ranking->max_bytes &&
        ranking->count > ranking->min_rows + ranking->min_rows / 3) {
        drop_last_rows(ranking);
    }
}

void ranking_finish(struct ranking *ranking)
{
    struct buffer *packed = &ranking->packed;
    if (ranking->count == 0) {
        buffer_free(packed);
        return;
    }
    /* Release the spare capacity, because the rows may be kept for a long time. */
    packed->data = memory_realloc(packed->data, packed->len);
    packed->capacity = packed->len;
    ranking->sorted = sort_rows(ranking);
}

/* ---- reading ---- */

bool ranking_seek(const struct ranking *ranking, const struct report_key *key, uint32_t *position)
{
    uint32_t low = 0;
    uint32_t high = ranking->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (is_after(key_of_row(ranking->sorted[middle]), key)) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    *position = low;
    return !is_after(key_of(&ranking->after), key);
}

struct report_rows ranking_rows(const struct ranking *ranking, uint32_t first, uint32_t count)
{
    assert(first <= ranking->count);
    struct report_rows rows = {.count =
                                   ranking->count - first < count ? ranking->count - first : count};
    if (rows.count > 0) {
        rows.items = memory_alloc(rows.count * sizeof *rows.items);
    }
    for (uint32_t i = 0; i < rows.count; i++) {
        rows.items[i].abc_class = 0;
        unpack_key(ranking->sorted[first + i], &rows.items[i].key);
        unpack_figures(ranking->sorted[first + i], &rows.items[i].figures);
    }
    return rows;
}

size_t ranking_bytes(const struct ranking *ranking)
{
    return ranking->packed.len + (size_t)ranking->count * SORT_BYTES;
}

void ranking_clear(struct ranking *ranking)
{
    buffer_free(&ranking->packed);
    free((void *)ranking->sorted);
    ranking->sorted = NULL;
    ranking->count = 0;
    ranking->is_truncated = false;
    ranking->is_shuffled = false;
}
