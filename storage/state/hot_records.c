/*
 * hot_records.c - two overlays. A record that is found in the older one moves into the younger one;
 * when that is full, the older one is emptied and takes its place.
 */
#include "hot_records.h"

#include <stdlib.h>

struct hot_records {
    struct overlay *young;
    struct overlay *old;
    size_t bytes;
    uint8_t kind;
    uint64_t expected; /* the hash of the key that hot_records_expect was told last */
};

struct hot_records *hot_records_new(uint8_t kind, size_t bytes)
{
    struct hot_records *hot = memory_zalloc(sizeof *hot);
    *hot = (struct hot_records){overlay_new_large(bytes), overlay_new_large(bytes), bytes, kind, 0};
    return hot;
}

void hot_records_free(struct hot_records *hot)
{
    overlay_free(hot->young);
    overlay_free(hot->old);
    free(hot);
}

static void begin_generation_if_full(struct hot_records *hot)
{
    if (overlay_bytes(hot->young) >= hot->bytes) {
        struct overlay *emptied = hot->old;
        overlay_reset(emptied);
        hot->old = hot->young;
        hot->young = emptied;
    }
}

enum overlay_found hot_records_find(struct hot_records *hot, const struct overlay_key *key,
                                    struct bytes *value)
{
    if (key->kind != hot->kind) {
        return OVERLAY_UNCHANGED;
    }
    enum overlay_found found = overlay_find(hot->young, key, OVERLAY_NEWEST, value);
    if (found == OVERLAY_UNCHANGED) {
        found = overlay_find(hot->old, key, OVERLAY_NEWEST, value);
        if (found == OVERLAY_PUT) {
            overlay_put(hot->young, key, *value);
        }
    }
    return found;
}

bool hot_records_expect(struct hot_records *hot, const struct overlay_key *key)
{
    if (key->kind != hot->kind) {
        return false;
    }
    overlay_expect_place(hot->young, key->hash);
    overlay_expect_entry(hot->young, hot->expected); /* its place has come meanwhile */
    hot->expected = key->hash;
    return true;
}

void hot_records_note(struct hot_records *hot, const struct overlay_key *key, struct bytes value)
{
    if (key->kind == hot->kind) {
        begin_generation_if_full(hot);
        overlay_put(hot->young, key, value);
    }
}

void hot_records_commit(struct hot_records *hot, const struct overlay *changes)
{
    overlay_take_over(hot->young, changes, hot->kind);
    begin_generation_if_full(hot);
}
