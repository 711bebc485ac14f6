/*
 * ages.c - the table of object ages, and its stored form. See archive/ages.h.
 *
 * The name of the stored table contains clock_ms. The content has one little-endian record for each
 * tracked name: the XXH3-64 of the name (u64), and the clock when the name was first seen (i64).
 */
#include "archive/ages.h"

#include "arrays.h"
#include "base/codec.h"
#include "names.h"

/* Once the table is full, new names stay at age 0 until pruning frees some entries. */
#define MAX_AGE_RECORDS (1u << 20)

struct age_record {
    uint64_t key;
    int64_t seen_ms;
    bool is_used;
};

static int compare_age_records(const void *left, const void *right)
{
    return compare_u64(((const struct age_record *)left)->key,
                       ((const struct age_record *)right)->key);
}

static void add_record(struct archive_ages *ages, struct age_record age_record)
{
    if (ages->count < MAX_AGE_RECORDS) {
        ages->items = array_grow(ages->items, ages->count, sizeof age_record);
        ages->items[ages->count++] = age_record;
    }
}

/* Sorts the items and removes duplicates. Also removes unused items, unless `keeps_unused` is
 * set. */
static void sort_and_deduplicate(struct archive_ages *ages, bool keeps_unused)
{
    size_t kept = 0;
    array_sort(ages->items, ages->count, sizeof *ages->items, compare_age_records);
    for (size_t i = 0; i < ages->count; i++) {
        const struct age_record item = ages->items[i];
        if ((keeps_unused || item.is_used) &&
            (kept == 0 || ages->items[kept - 1].key != item.key)) {
            ages->items[kept++] = item;
        }
    }
    ages->count = ages->sorted_count = kept;
}

void archive_ages_advance(struct archive_ages *ages, int64_t elapsed_ms)
{
    assert(elapsed_ms >= 0);
    sort_and_deduplicate(ages, true);
    ages->clock_ms += elapsed_ms;
}

int64_t archive_age_of(struct archive_ages *ages, const char *name)
{
    const struct age_record new_record = {hash64_of(bytes_of_string(name)), ages->clock_ms, true};
    struct age_record *found = ages->sorted_count == 0
                                   ? NULL
                                   : bsearch(&new_record, ages->items, ages->sorted_count,
                                             sizeof new_record, compare_age_records);
    if (found == NULL) {
        add_record(ages, new_record);
        return 0;
    }
    found->is_used = true;
    return ages->clock_ms - found->seen_ms;
}

void archive_ages_sweep(struct archive_ages *ages)
{
    sort_and_deduplicate(ages, false);
    for (size_t i = 0; i < ages->count; i++) {
        ages->items[i].is_used = false;
    }
}

void archive_ages_free(struct archive_ages *ages)
{
    free(ages->items);
    *ages = (struct archive_ages){0};
}

/* ---- loading and storing ---- */

struct listing {
    struct archive_store *store;
    struct archive_ages *ages;
    const char *current; /* the name of the table that was just stored */
};

static void decode(struct bytes content, int64_t clock_ms, struct archive_ages *ages)
{
    struct reader in = reader_of(content);
    archive_ages_free(ages);
    ages->clock_ms = clock_ms;
    while (reader_left(&in) >= 2 * sizeof(uint64_t)) {
        struct age_record age_record = {.key = read_u64(&in)};
        age_record.seen_ms = read_i64(&in);
        if (age_record.seen_ms >= 0 && age_record.seen_ms <= clock_ms) {
            add_record(ages, age_record);
        }
    }
    sort_and_deduplicate(ages, true);
}

/* Loads the listed table unless one with a later clock is already loaded. Skips a damaged table. */
static bool load_if_later(void *context, const struct archive_object *object, struct error *error)
{
    const struct listing *listing = context;
    struct buffer content = {0};
    int64_t clock_ms;
    if (!parse_ages(object->name, &clock_ms) || clock_ms < listing->ages->clock_ms) {
        return true;
    }
    bool is_read = archive_store_get(listing->store, object->name, &content, error);
    if (is_read) {
        decode(buffer_bytes(&content), clock_ms, listing->ages);
    }
    buffer_free(&content);
    return is_read || error->kind == ERROR_DAMAGED;
}

bool archive_ages_load(struct archive_store *store, uint64_t timeline, struct archive_ages *ages,
                       struct error *error)
{
    object_name folder;
    struct listing listing = {.store = store, .ages = ages};
    archive_ages_free(ages);
    return archive_store_list(store, name_of_ages_folder(timeline, folder), load_if_later, &listing,
                              error);
}

/* Removes an outdated table. A table with a later clock is kept, because it belongs to another
 * archiver and is equally valid. */
static bool remove_if_earlier(void *context, const struct archive_object *object,
                              struct error *error)
{
    const struct listing *listing = context;
    int64_t clock_ms;
    return !parse_ages(object->name, &clock_ms) || strcmp(object->name, listing->current) == 0 ||
           clock_ms > listing->ages->clock_ms ||
           archive_store_remove(listing->store, object->name, error);
}

bool archive_ages_store(struct archive_store *store, uint64_t timeline, uint64_t writer,
                        struct archive_ages *ages, struct error *error)
{
    object_name name;
    object_name folder;
    struct buffer content = {0};
    struct listing listing = {store, ages, name_of_ages(timeline, ages->clock_ms, writer, name)};
    sort_and_deduplicate(ages, true);
    for (size_t i = 0; i < ages->count; i++) {
        write_u64(&content, ages->items[i].key);
        write_i64(&content, ages->items[i].seen_ms);
    }
    bool stored =
        ages->count == 0 || (archive_store_put(store, name, buffer_bytes(&content), error) &&
                             archive_store_list(store, name_of_ages_folder(timeline, folder),
                                                remove_if_earlier, &listing, error));
    buffer_free(&content);
    return stored;
}
