/*
 * level_walk.c - see level_walk.h.
 *
 * Keys are sorted by SKU and then by warehouse, so a walk for one warehouse must pass the levels of
 * the others. It can step over them, or seek twice: to the warehouse, and to the next SKU. Seeking
 * is cheaper for a "wide" SKU, which has more than WIDE_LEVELS levels.
 *
 * Only stepping shows that a SKU is wide. The walk then assumes that the next SKUs are wide too,
 * and steps through a later one to check. Each confirmation doubles the distance between checks.
 */
#include "queries/level_walk.h"

#include <stdlib.h>

#include "base/codec.h"
#include "commands/lines.h"
#include "numbers.h"

enum {
    WIDE_LEVELS = 50,
    SEEK_WORK = 20,
    MAX_WIDE_RUN = 64,
    WORK_BETWEEN_YIELDS = 1024,
    BATCH_LEVELS = 128,
    SKU_SUFFIX_BYTES = 1 + 4, /* NUL and the warehouse */
};

struct level_pass {
    struct level_walk *walk;
    level_visit visit;
    void *context;
    struct bytes end; /* empty for no upper bound */
    struct ledger_key target;
    struct bytes seek; /* empty, or points into `target` */
    bool failed;
};

static void set_last(struct level_walk *walk, struct bytes key)
{
    walk->last.data[0] = walk->list_type;
    memcpy(walk->last.data + 1, key.data, key.len);
    walk->last.len = (uint16_t)(key.len + 1);
}

static struct bytes key_of(struct bytes cursor)
{
    return bytes_of(cursor.data + 1, cursor.len - 1);
}

bool level_walk_resume(struct level_walk *walk, struct bytes cursor)
{
    struct stock_key level;
    if (cursor.len == 0) {
        return true;
    }
    if (cursor.data[0] != walk->list_type || !ledger_key_read_stock(key_of(cursor), &level)) {
        return error_refuse(
            walk->error, ERROR_ARGUMENT,
            "invalid page token for this list; omit it to start from the first page");
    }
    set_last(walk, key_of(cursor));
    return true;
}

/* ---- sets of levels ---- */

static int compare_keys(const void *a, const void *b)
{
    return stock_compare(*(const struct stock_key *)a, *(const struct stock_key *)b);
}

struct ledger_level_set ledger_level_set_of(struct stock_key *keys, size_t count)
{
    if (count > 1) {
        qsort(keys, count, sizeof *keys, compare_keys);
    }
    return (struct ledger_level_set){keys, count};
}

bool level_select_from_set(const void *selection, struct stock_key level, struct ledger_key *target)
{
    const struct ledger_level_set *set = selection;
    size_t first = 0;
    for (size_t end = set->count; first < end;) {
        size_t middle = first + (end - first) / 2;
        if (stock_compare(set->keys[middle], level) < 0) {
            first = middle + 1;
        } else {
            end = middle;
        }
    }
    if (first == set->count) {
        return set->count == 0;
    }
    if (stock_compare(set->keys[first], level) == 0) {
        return true;
    }
    ledger_key_stock(target, set->keys[first]);
    return false;
}

/* ---- stepping and seeking ---- */

static bool is_current_sku(const struct level_walk *walk, struct bytes sku)
{
    return walk->last.len == 1 + sku.len + SKU_SUFFIX_BYTES &&
           memcmp(walk->last.data + 1, sku.data, sku.len) == 0;
}

static void begin_sku(struct level_walk *walk)
{
    if (walk->assumed_wide > 0) {
        walk->assumed_wide--;
    } else if (walk->skipped >= WIDE_LEVELS) {
        walk->wide_run = (uint32_t)clamp(2 * (int64_t)walk->wide_run, 2, MAX_WIDE_RUN);
        walk->assumed_wide = walk->wide_run;
    } else {
        walk->wide_run /= 2;
    }
    walk->skipped = 0;
}

static bool yield_if_due(struct level_walk *walk)
{
    if (walk->yield_hook == NULL || walk->work - walk->yielded_work < WORK_BETWEEN_YIELDS) {
        return true;
    }
    walk->yielded_work = walk->work;
    return walk->yield_hook->call(walk->yield_hook->context) ||
           error_set(walk->error, "the read was cancelled");
}

/* Continues at pass->target, unless it is beyond the end. The store's visitor must return false. */
static void seek_to_target(struct level_pass *pass)
{
    if (pass->end.len == 0 || bytes_compare(ledger_key_bytes(&pass->target), pass->end) < 0) {
        pass->seek = ledger_key_bytes(&pass->target);
        pass->walk->work += SEEK_WORK;
    }
}

/* Passes a level of another warehouse. Returns true to step to the next record. */
static bool skip_level(struct level_pass *pass, struct stock_key level)
{
    struct level_walk *walk = pass->walk;
    if (!yield_if_due(walk)) {
        pass->failed = true;
        return false;
    }
    bool is_wide = ++walk->skipped >= WIDE_LEVELS || walk->assumed_wide > 0;
    bool is_before = level.warehouse < walk->warehouse;
    if (!is_wide || (is_before && walk->warehouse - level.warehouse <= SEEK_WORK)) {
        return true;
    }
    if (is_before) {
        ledger_key_stock(&pass->target, (struct stock_key){level.sku, walk->warehouse});
    } else {
        ledger_key_sku_end(&pass->target, walk->kind, level.sku);
    }
    seek_to_target(pass);
    return false;
}

static bool examine_level(void *context, struct bytes key, struct bytes value)
{
    struct level_pass *pass = context;
    struct level_walk *walk = pass->walk;
    struct stock_key level;
    walk->is_exhausted = walk->work + walk->visitor_work >= walk->max_work;
    if (walk->is_exhausted) {
        return false;
    }
    if (!ledger_key_read_stock(key, &level)) {
        pass->failed = true;
        return ledger_contradiction(walk->error, "invalid stock level key");
    }
    if (walk->warehouse != 0 && !is_current_sku(walk, level.sku)) {
        begin_sku(walk);
    }
    walk->work++;
    set_last(walk, key);
    pass->target.len = 0;
    if (walk->select != nullptr && !walk->select(walk->selection, level, &pass->target)) {
        if (pass->target.len != 0) {
            seek_to_target(pass);
        }
        return false;
    }
    if (walk->warehouse != 0 && walk->warehouse != level.warehouse) {
        return skip_level(pass, level);
    }
    return pass->visit(pass->context, level, value, bytes_of(walk->last.data, walk->last.len));
}

static bool scan_levels(struct level_pass *pass, struct buffer *from)
{
    const struct level_walk *walk = pass->walk;
    const struct ledger_store *store = &walk->ledger->store;
    if (store->ops->scan_seeking != NULL) {
        return store->ops->scan_seeking(store->store, walk->kind, buffer_bytes(from), pass->end,
                                        &pass->seek, examine_level, pass, walk->error);
    }
    do {
        pass->seek.len = 0;
        if (!store->ops->scan(store->store, walk->kind, buffer_bytes(from), pass->end,
                              examine_level, pass, walk->error)) {
            return false;
        }
        buffer_clear(from);
        buffer_append_bytes(from, pass->seek);
    } while (from->len != 0);
    return true;
}

/* Writes the smallest key after all keys with the prefix, or nothing if there is none. */
static void write_prefix_end(struct buffer *end, struct bytes prefix)
{
    while (prefix.len > 0 && prefix.data[prefix.len - 1] == UINT8_MAX) {
        prefix.len--;
    }
    if (prefix.len > 0) {
        buffer_append(end, prefix.data, prefix.len - 1);
        write_u8(end, (uint8_t)(prefix.data[prefix.len - 1] + 1));
    }
}

bool level_walk_run(struct level_walk *walk, level_visit visit, void *context)
{
    struct buffer from = {0};
    struct buffer end = {0};
    if (walk->last.len != 0 && bytes_compare(ledger_key_bytes(&walk->last), walk->prefix) >= 0) {
        buffer_append_bytes(&from, ledger_key_bytes(&walk->last));
        write_u8(&from, 0); /* the smallest later key */
    } else {
        buffer_append_bytes(&from, walk->prefix);
    }
    write_prefix_end(&end, walk->prefix);
    struct level_pass pass = {
        .walk = walk, .visit = visit, .context = context, .end = buffer_bytes(&end)};
    bool ok = scan_levels(&pass, &from) && !pass.failed;
    buffer_free(&from);
    buffer_free(&end);
    return ok;
}

/* ---- batches ---- */

struct level_batch {
    struct buffer records; /* the warehouse, cursor and value of each level */
    uint32_t count;
};

static bool copy_level(void *context, struct stock_key level, struct bytes value,
                       struct bytes cursor)
{
    struct level_batch *batch = context;
    write_u32(&batch->records, level.warehouse);
    write_bytes16(&batch->records, cursor);
    write_bytes32(&batch->records, value);
    return ++batch->count < BATCH_LEVELS;
}

/* Returns false if the walk ends within the batch. The work of finding the batch is already spent,
 * so it does not count here: a page could otherwise end after one level, and discard the rest. */
static bool visit_batch(struct level_walk *walk, struct bytes records, level_visit visit,
                        void *context)
{
    for (struct reader in = reader_of(records); reader_left(&in) > 0;) {
        uint32_t warehouse = read_u32(&in);
        struct bytes cursor = read_bytes16(&in);
        struct bytes value = read_bytes32(&in);
        struct bytes sku = bytes_of(cursor.data + 1, cursor.len - 1 - SKU_SUFFIX_BYTES);
        if (!visit(context, (struct stock_key){sku, warehouse}, value, cursor)) {
            walk->is_exhausted = false;
            return false;
        }
        if (walk->visitor_work >= walk->max_work && reader_left(&in) > 0) {
            set_last(walk, key_of(cursor));
            walk->is_exhausted = true;
            return false;
        }
    }
    return true;
}

bool level_walk_in_batches(struct level_walk *walk, level_visit visit, void *context)
{
    struct level_batch batch = {0};
    bool ok;
    do {
        buffer_clear(&batch.records);
        batch.count = 0;
        ok = level_walk_run(walk, copy_level, &batch);
    } while (ok && visit_batch(walk, buffer_bytes(&batch.records), visit, context) &&
             batch.count == BATCH_LEVELS);
    buffer_free(&batch.records);
    return ok;
}
