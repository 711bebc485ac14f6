/*
 * overlay_order.c - maintains sorted runs of entries, and iterates over all runs in key order.
 *
 * Invariants: each run is sorted, and no entry is in two runs.
 *
 * A merge delays a commit in proportion to the size of the runs. Only small runs are therefore
 * merged, such as those that frequent scans create. Larger runs are merged on the fly during a
 * walk, which usually runs on the flusher thread. If the array of runs is full, the last two are
 * merged regardless of their size.
 */
#include "overlay_order.h"

#include <stdlib.h>
#include <string.h>

#include "overlay_entry.h"

/* Maximum number of unsorted entries, and maximum combined size of two runs in a regular merge.
 * ORDER_RUNS runs of half this size hold the largest memtable, even if it has only one kind. */
#define MAX_SORT_ITEMS   16384u
#define INITIAL_CAPACITY 64u
/* If the runs hold fewer items than this, the common prefix is chosen again (unsort_if_few). */
#define MIN_ITEMS_TO_KEEP_PREFIX 256u
/* A walk prefetches the entry this many positions ahead in the same run. */
#define PREFETCH_DISTANCE 4

/* Returns the key's sort prefix, a number that decides most comparisons without reading the keys.
 *
 * Most keys begin with the same bytes, the common prefix (order->common). The sort prefix consists
 * of the next eight bytes. For example, if the common prefix is "order-", the sort prefix of
 * "order-1234567890" is "12345678". A key without the common prefix gets 0 if it sorts before the
 * keys that have it, and UINT64_MAX if it sorts after them. */
static uint64_t sort_prefix_of(const struct overlay_order *order, struct bytes key)
{
    size_t len = key.len < order->common_len ? key.len : order->common_len;
    int comparison = len > 0 ? memcmp(key.data, order->common, len) : 0;
    if (comparison != 0 || len < order->common_len) {
        return comparison > 0 ? UINT64_MAX : 0;
    }
    uint64_t prefix = 0;
    /* The next eight bytes, padded with zeros, as a big-endian number. */
    size_t left = key.len - len;
    if (left > 0) {
        memcpy(&prefix, key.data + len, left < sizeof prefix ? left : sizeof prefix);
    }
    return __builtin_bswap64(prefix);
}

static size_t common_length(struct bytes a, struct bytes b)
{
    size_t shorter = a.len < b.len ? a.len : b.len;
    size_t len = 0;
    while (len < shorter && a.data[len] == b.data[len]) {
        len++;
    }
    return len;
}

/* Chooses the longest common prefix of the unsorted keys. Any prefix would be correct, but the
 * longest makes the sort prefixes most selective. */
static void choose_common_prefix(struct overlay_order *order)
{
    const struct order_run *unsorted = &order->unsorted;
    struct bytes common = overlay_entry_key(unsorted->items[0].entry);
    common.len = common.len < MAX_COMMON_PREFIX_BYTES ? common.len : MAX_COMMON_PREFIX_BYTES;
    for (size_t i = 1; i < unsorted->count && common.len > 0; i++) {
        common.len = common_length(common, overlay_entry_key(unsorted->items[i].entry));
    }
    memcpy(order->common, common.data, common.len);
    order->common_len = common.len;
}

static inline int compare_keys(uint64_t prefix, struct bytes key, const struct order_item *item)
{
    if (prefix != item->prefix) {
        return prefix < item->prefix ? -1 : 1;
    }
    return bytes_compare(key, overlay_entry_key(item->entry));
}

static inline bool is_below(const struct order_item *a, const struct order_item *b)
{
    return a->prefix != b->prefix
               ? a->prefix < b->prefix
               : bytes_compare(overlay_entry_key(a->entry), overlay_entry_key(b->entry)) < 0;
}

/* ---- sorting ---- */

/* Merges the sorted ranges items[0, half) and items[half, count). `scratch` must have space for
 * `half` items. */
static void merge_halves(struct order_item *items, size_t half, size_t count,
                         struct order_item *scratch)
{
    if (is_below(&items[half - 1], &items[half])) {
        return;
    }
    memcpy(scratch, items, half * sizeof *items);
    size_t left = 0;
    size_t right = half;
    while (left < half && right < count) {
        /* Take the smaller item and advance its side by one, without a branch. So far, `left`
         * items have come from the left half and right - half from the right half. Their sum is
         * the next output position. */
        bool is_left = is_below(&scratch[left], &items[right]);
        items[left + right - half] = *(is_left ? &scratch[left] : &items[right]);
        left += is_left;
        right += !is_left;
    }
    /* Copy the rest of the left half. Any rest of the right half is already in place. */
    memcpy(items + left + right - half, scratch + left, (half - left) * sizeof *items);
}

/* A merge sort. qsort would make a function call for each comparison, and would be no faster on
 * nearly sorted input. */
static void sort_items(struct order_item *items, size_t count, struct order_item *scratch)
{
    if (count > 1) {
        size_t half = count / 2;
        sort_items(items, half, scratch);
        sort_items(items + half, count - half, scratch);
        merge_halves(items, half, count, scratch);
    }
}

/* ---- runs ---- */

static void run_reserve(struct order_run *run, size_t count)
{
    if (count > run->capacity) {
        size_t capacity = run->capacity == 0 ? INITIAL_CAPACITY : run->capacity * 2;
        run->capacity = capacity > count ? capacity : count;
        run->items = memory_realloc(run->items, run->capacity * sizeof *run->items);
    }
}

static void run_append(struct order_run *run, const struct order_item *items, size_t count)
{
    if (count > 0) {
        run_reserve(run, run->count + count);
        memcpy(run->items + run->count, items, count * sizeof *items);
        run->count += count;
    }
}

static void run_free(struct order_run *run)
{
    free(run->items);
    *run = (struct order_run){0};
}

/* Merges the second run into the first, and frees the second. */
static void merge_runs(struct order_run *first, struct order_run *second)
{
    size_t half = first->count;
    run_append(first, second->items, second->count);
    if (!is_below(&first->items[half - 1], &first->items[half])) {
        /* The second run's items have been copied, so its array can serve as scratch space. */
        run_reserve(second, half);
        merge_halves(first->items, half, first->count, second->items);
    }
    run_free(second);
}

/* Returns whether to merge the last two runs. That is due if the array is full, if they are small
 * and of similar size, or if they are already in order and need only be concatenated. */
static bool is_merge_due(const struct overlay_order *order)
{
    if (order->run_count < 2) {
        return false;
    }
    const struct order_run *last = &order->runs[order->run_count - 1];
    const struct order_run *before = last - 1;
    return order->run_count == ORDER_RUNS ||
           (before->count <= 2 * last->count && before->count + last->count <= MAX_SORT_ITEMS) ||
           is_below(&before->items[before->count - 1], &last->items[0]);
}

/* If the runs hold only a few items, moves them back to the unsorted list so that the common prefix
 * is chosen again. A prefix taken from a few keys predicts later keys poorly. */
static void unsort_if_few(struct overlay_order *order)
{
    size_t count = 0;
    for (size_t i = 0; i < order->run_count; i++) {
        count += order->runs[i].count;
    }
    if (count < MIN_ITEMS_TO_KEEP_PREFIX) {
        while (order->run_count > 0) {
            struct order_run *run = &order->runs[--order->run_count];
            run_append(&order->unsorted, run->items, run->count);
            run_free(run);
        }
    }
}

void order_sort_pending(struct overlay_order *order)
{
    struct order_run *unsorted = &order->unsorted;
    if (unsorted->count == 0) {
        return;
    }
    unsort_if_few(order);
    if (order->run_count == 0) {
        choose_common_prefix(order);
        for (size_t i = 0; i < unsorted->count; i++) {
            unsorted->items[i].prefix =
                sort_prefix_of(order, overlay_entry_key(unsorted->items[i].entry));
        }
    }
    struct order_item *sorted =
        memory_copy(unsorted->items, unsorted->count * sizeof *unsorted->items);
    sort_items(sorted, unsorted->count, unsorted->items);
    order->runs[order->run_count++] =
        (struct order_run){.items = sorted, .count = unsorted->count, .capacity = unsorted->count};
    unsorted->count = 0;
    while (is_merge_due(order)) {
        merge_runs(&order->runs[order->run_count - 2], &order->runs[order->run_count - 1]);
        order->run_count--;
    }
}

struct overlay_order *order_new(void)
{
    return memory_zalloc(sizeof(struct overlay_order));
}

void order_clear(struct overlay_order *order)
{
    while (order->run_count > 0) {
        run_free(&order->runs[--order->run_count]);
    }
    order->unsorted.count = 0;
}

void order_free(struct overlay_order *order)
{
    order_clear(order);
    run_free(&order->unsorted);
    free(order);
}

void order_add(struct overlay_order *order, const struct overlay_entry *entry)
{
    struct order_run *unsorted = &order->unsorted;
    if (unsorted->count == MAX_SORT_ITEMS) {
        order_sort_pending(order);
    }
    run_reserve(unsorted, unsorted->count + 1);
    /* Compute the sort prefix now, while the key is in the CPU cache. Before the first run
     * exists, there is no common prefix yet, so order_sort_pending computes the sort prefix
     * later. */
    uint64_t prefix = order->run_count > 0 ? sort_prefix_of(order, overlay_entry_key(entry)) : 0;
    unsorted->items[unsorted->count++] = (struct order_item){prefix, entry};
}

/* ---- walks ---- */

/* Returns the number of items in the run that are less than the key, or less than or equal to it if
 * `equal` is set. */
static size_t count_below(const struct order_run *run, uint64_t prefix, struct bytes key,
                          bool equal)
{
    size_t low = 0;
    size_t high = run->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        int order = compare_keys(prefix, key, &run->items[middle]);
        if (order > 0 || (order == 0 && equal)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Returns true if the walk visits the next entry of `a` before that of `b`. */
static bool is_before(const struct order_walk *walk, const struct run_cursor *a,
                      const struct run_cursor *b)
{
    return walk->back ? is_below(b->end - 1, a->end - 1) : is_below(a->first, b->first);
}

/* Restores the heap order by moving the element at `position` down. */
static void sift_down(struct order_walk *walk, size_t position)
{
    struct run_cursor moved = walk->cursors[position];
    for (size_t child = position * 2 + 1; child < walk->cursor_count; child = position * 2 + 1) {
        if (child + 1 < walk->cursor_count &&
            is_before(walk, &walk->cursors[child + 1], &walk->cursors[child])) {
            child++;
        }
        if (!is_before(walk, &walk->cursors[child], &moved)) {
            break;
        }
        walk->cursors[position] = walk->cursors[child];
        position = child;
    }
    walk->cursors[position] = moved;
}

void order_walk_begin(struct order_walk *walk, struct overlay_order *order,
                      const struct order_range *range)
{
    order_sort_pending(order);
    walk->back = range->back;
    walk->cursor_count = 0;
    uint64_t from = sort_prefix_of(order, range->from);
    uint64_t to = sort_prefix_of(order, range->to);
    for (size_t i = 0; i < order->run_count; i++) {
        const struct order_run *run = &order->runs[i];
        size_t first = count_below(run, from, range->from, range->after_from);
        size_t end = range->to.len > 0 ? count_below(run, to, range->to, false) : run->count;
        if (first < end) {
            walk->cursors[walk->cursor_count++] =
                (struct run_cursor){run->items + first, run->items + end};
        }
    }
    /* Arrange the cursors as a heap, so that cursors[0] has the next entry. */
    for (size_t position = walk->cursor_count / 2; position > 0; position--) {
        sift_down(walk, position - 1);
    }
}

const struct overlay_entry *order_walk_next(struct order_walk *walk)
{
    if (walk->cursor_count == 0) {
        return NULL;
    }
    struct run_cursor *cursor = &walk->cursors[0];
    const struct order_item *next = walk->back ? --cursor->end : cursor->first++;
    if (cursor->first == cursor->end) {
        *cursor = walk->cursors[--walk->cursor_count];
    } else if (cursor->end - cursor->first > PREFETCH_DISTANCE) {
        const struct order_item *upcoming =
            walk->back ? cursor->end - 1 - PREFETCH_DISTANCE : cursor->first + PREFETCH_DISTANCE;
        overlay_entry_prefetch(upcoming->entry);
    }
    sift_down(walk, 0);
    return next->entry;
}
