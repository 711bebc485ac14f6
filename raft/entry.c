/*
 * entry.c - reference-counted log entries.
 *
 * An entry is freed when its last reference is released, and its data never changes. The count is
 * atomic so that the log writer thread can release its own references. Releasing uses
 * acquire-release ordering, so the thread that frees an entry sees all earlier accesses by other
 * threads.
 */
#include "raft/entry.h"

#include <assert.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdlib.h>

/* The public struct comes first, so a pointer to it can be cast to a pointer to the box. */
struct entry_box {
    struct entry entry;
    atomic_uint references;
    void *owned_data; /* the buffer from entry_new_take; NULL if the data follows the box */
};

static struct entry_box *box_of(struct entry *entry)
{
    static_assert(offsetof(struct entry_box, entry) == 0, "the entry must be the first member");
    return (struct entry_box *)entry;
}

struct entry *entry_new_take(enum entry_type type, struct buffer *data)
{
    struct entry_box *box = memory_zalloc(sizeof *box);
    box->entry.type = type;
    box->entry.data = buffer_bytes(data);
    box->owned_data = data->data;
    atomic_init(&box->references, 1);
    *data = (struct buffer){0};
    return &box->entry;
}

struct entry *entry_new_copy(uint64_t index, uint64_t term, enum entry_type type, struct bytes data)
{
    struct entry_box *box = memory_alloc(sizeof *box + data.len);
    uint8_t *copy = (uint8_t *)(box + 1);
    if (data.len != 0) {
        memcpy(copy, data.data, data.len);
    }
    box->entry = (struct entry){index, term, type, bytes_of(copy, data.len)};
    box->owned_data = NULL;
    atomic_init(&box->references, 1);
    return &box->entry;
}

struct entry *entry_reference(struct entry *entry)
{
    unsigned before =
        atomic_fetch_add_explicit(&box_of(entry)->references, 1, memory_order_relaxed);
    assert(before > 0);
    (void)before;
    return entry;
}

void entry_release(struct entry *entry)
{
    if (entry == NULL) {
        return;
    }
    struct entry_box *box = box_of(entry);
    unsigned before = atomic_fetch_sub_explicit(&box->references, 1, memory_order_acq_rel);
    assert(before > 0);
    if (before == 1) {
        free(box->owned_data);
        free(box);
    }
}
