/*
 * stored_seeds.c - one of each, as stored_fuzz.c takes them.
 */
#include "base/codec.h"
#include "directory/manifest.h"
#include "log/log_batch.h"
#include "seeds.h"
#include "storage/backup.h"

#define SUM_BYTES 4

static void write_kind(uint8_t kind, struct bytes text)
{
    struct buffer input = {0};
    write_u8(&input, kind);
    buffer_append_bytes(&input, text);
    write_seed(buffer_bytes(&input));
    buffer_free(&input);
}

static void write_lists(void)
{
    struct checkpoint_file files[] = {
        {"000012.sst", 4096, 7}, {"CURRENT", 16, 8}, {"MANIFEST-000004", 300, 9}};
    const struct backup_description backup = {
        .cluster_id = 1,
        .node_id = 2,
        .index = 1000,
        .taken_ms = 1766500000000,
        .list = {.files = files, .count = 3, .bytes = 4412, .lineage = {.count = 1, .ids = {5}}}};
    struct buffer list = {0};
    struct buffer text = {0};
    checkpoint_list_encode(&backup.list, &list);
    write_kind(0, bytes_of(list.data, list.len - SUM_BYTES));
    backup_description_encode(&backup, &text);
    text.len = 40; /* what stands before the list and its length */
    buffer_append(&text, list.data, list.len - SUM_BYTES);
    write_kind(1, buffer_bytes(&text));
    buffer_free(&list);
    buffer_free(&text);
}

void write_seeds(void)
{
    const struct manifest manifest = {.sequence = 1,
                                      .cluster_id = 2,
                                      .node_id = 3,
                                      .term = 4,
                                      .log_begun = true,
                                      .snapshot = {.index = 9, .term = 4},
                                      .lineage = {.count = 1, .ids = {5}}};
    struct buffer text = {0};
    write_lists();
    manifest_encode(&manifest, &text);
    write_kind(2, bytes_of(text.data, 130));
    log_batch_begin(&text);
    for (uint64_t term = 1; term <= 3; term++) {
        const struct log_record record = {
            .term = term, .type = 1, .data = BYTES_LITERAL("an entry")};
        log_batch_add(&text, &record);
    }
    write_kind(3, bytes_of(text.data + LOG_BATCH_HEADER_BYTES, text.len - LOG_BATCH_HEADER_BYTES));
    buffer_free(&text);
}
