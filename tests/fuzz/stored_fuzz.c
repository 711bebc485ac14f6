/*
 * stored_fuzz.c - what a node has written down, or gets from another one as files: each is refused
 * in one line, or means the same when we have written it again. Names of files stay in their
 * directory.
 *
 * The first byte of an input says what it is. Sums are made right, which nothing found by chance
 * would get past.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/codec.h"
#include "base/hash.h"
#include "directory/manifest.h"
#include "log/log_batch.h"
#include "storage/backup.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void fail(const char *what, const struct error *error)
{
    fprintf(stderr, "%s: %s\n", what, error->text);
    abort();
}

/* With the sum of it all at its end. */
static struct buffer sum_up(struct bytes input)
{
    struct buffer summed = {0};
    buffer_append_bytes(&summed, input);
    write_u32(&summed, crc32c(0, input.data, input.len));
    return summed;
}

static void look_at_list(const struct checkpoint_list *list)
{
    struct buffer once = {0};
    struct buffer twice = {0};
    struct checkpoint_list again;
    struct error error = {.text = "it is another one when it comes back"};
    for (size_t i = 0; i < list->count; i++) {
        const char *name = list->files[i].name;
        if (name[0] == '\0' || name[0] == '.' || strchr(name, '/') != NULL) {
            error_set(&error, "%s", name);
            fail("a name that leads elsewhere", &error);
        }
    }
    checkpoint_list_encode(list, &once);
    if (!checkpoint_list_decode(buffer_bytes(&once), &again, &error)) {
        fail("our own list of files", &error);
    }
    checkpoint_list_encode(&again, &twice);
    if (!bytes_equal(buffer_bytes(&once), buffer_bytes(&twice))) {
        fail("a list of files", &error);
    }
    checkpoint_list_free(&again);
    buffer_free(&once);
    buffer_free(&twice);
}

static void take_list(struct bytes input)
{
    struct buffer summed = sum_up(input);
    struct checkpoint_list list;
    struct error error;
    if (checkpoint_list_decode(buffer_bytes(&summed), &list, &error)) {
        look_at_list(&list);
    }
    checkpoint_list_free(&list);
    buffer_free(&summed);
}

/* Its list has a sum of its own: the last four bytes but those of the whole. */
static void take_backup(struct bytes input)
{
    const size_t head = 40;
    struct buffer whole = {0};
    struct backup_description description;
    struct error error;
    if (input.len < head) {
        return;
    }
    struct buffer list = sum_up(bytes_of(input.data + head, input.len - head));
    buffer_append(&whole, input.data, head);
    write_bytes32(&whole, buffer_bytes(&list));
    struct buffer summed = sum_up(buffer_bytes(&whole));
    if (backup_description_decode(buffer_bytes(&summed), &description, &error)) {
        look_at_list(&description.list);
    }
    checkpoint_list_free(&description.list);
    buffer_free(&list);
    buffer_free(&whole);
    buffer_free(&summed);
}

static void take_manifest(struct bytes input)
{
    struct buffer file = {0};
    struct buffer again = {0};
    struct manifest manifest;
    struct manifest other;
    struct error error;
    size_t len = input.len < MANIFEST_SLOT_BYTES ? input.len : MANIFEST_SLOT_BYTES;
    memset(buffer_reserve(&file, MANIFEST_SLOT_BYTES), 0, MANIFEST_SLOT_BYTES);
    memcpy(file.data, input.data, len);
    file.len = MANIFEST_SLOT_BYTES;
    /* The sum is that of the slot without its own place. */
    uint32_t crc = crc32c(0, file.data, 8);
    crc = crc32c(crc, file.data + 12, MANIFEST_SLOT_BYTES - 12);
    struct buffer place = {.data = file.data + 8, .capacity = sizeof crc};
    write_u32(&place, crc);
    if (manifest_choose(buffer_bytes(&file), "FILE", &manifest, &error)) {
        manifest_encode(&manifest, &again);
        if (!manifest_choose(buffer_bytes(&again), "FILE", &other, &error) ||
            other.term != manifest.term || other.voted_for != manifest.voted_for ||
            other.snapshot.index != manifest.snapshot.index) {
            fail("our own manifest", &error);
        }
    }
    buffer_free(&again);
    buffer_free(&file);
}

/* Entries in a batch that is whole: they fit, or are found out. */
static void take_batch(struct bytes input)
{
    struct buffer batch = {0};
    struct log_batch_header header = {.first_index = 1, .count = 3};
    struct log_batch_header found;
    struct log_record record;
    size_t bytes = 0;
    log_batch_begin(&batch);
    buffer_append_bytes(&batch, input);
    log_batch_seal(&batch, &header);
    if (log_batch_read(buffer_bytes(&batch), 0, &found) == LOG_BATCH_VALID) {
        struct log_batch_entries entries = log_batch_entries_of(buffer_bytes(&batch), &found);
        while (log_batch_next(&entries, &record)) {
            bytes += record.data.len;
        }
    }
    if (bytes > batch.len) {
        abort();
    }
    (void)log_batch_read(input, 0, &found);
    buffer_free(&batch);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static void (*const takers[])(struct bytes input) = {take_list, take_backup, take_manifest,
                                                         take_batch};
    if (size < 2) {
        return -1;
    }
    uint8_t *copy = memory_copy(data + 1, size - 1);
    takers[data[0] % 4](bytes_of(copy, size - 1));
    free(copy);
    return 0;
}
