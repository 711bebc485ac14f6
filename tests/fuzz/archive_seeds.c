/*
 * archive_seeds.c - a valid input of each kind for archive_fuzz.c.
 */
#include <lz4.h>

#include "archive/log.h"
#include "archive_fuzz.h"
#include "base/codec.h"
#include "names.h"
#include "seeds.h"

static void write_input(enum archive_input kind, struct buffer *content)
{
    struct buffer input = {0};
    write_u8(&input, (uint8_t)kind);
    buffer_append_bytes(&input, buffer_bytes(content));
    write_seed(buffer_bytes(&input));
    buffer_free(&input);
    buffer_free(content);
}

static void write_manifest(void)
{
    struct buffer manifest = {0};
    write_bytes32(&manifest, bytes_of_string("description"));
    write_u32(&manifest, 1);
    write_bytes16(&manifest, bytes_of_string("000012.sst"));
    write_u64(&manifest, 4096);
    write_u32(&manifest, 0);
    for (uint64_t half = 0; half < 4; half++) { /* the file's identity and its chunk's hash */
        write_u64(&manifest, half);
    }
    write_input(ARCHIVE_INPUT_MANIFEST, &manifest);
}

static void write_segment(void)
{
    struct archive_batch batch = {0};
    struct buffer segment = {0};
    for (uint64_t index = FUZZED_FIRST_INDEX; index <= FUZZED_LAST_INDEX; index++) {
        archive_batch_add(&batch, &(struct archive_entry){.index = index,
                                                          .term = FUZZED_TERM,
                                                          .has_digest = index == FUZZED_LAST_INDEX,
                                                          .data = bytes_of_string("command")});
    }
    write_u64(&segment, batch.previous.index);
    write_u64(&segment, batch.previous.term);
    write_u32(&segment, batch.previous.crc);
    write_u32(&segment, (uint32_t)batch.entries.len);
    int bound = LZ4_compressBound((int)batch.entries.len);
    char *block = (char *)buffer_reserve(&segment, (size_t)bound);
    segment.len += (size_t)LZ4_compress_default((const char *)batch.entries.data, block,
                                                (int)batch.entries.len, bound);
    write_input(ARCHIVE_INPUT_SEGMENT, &segment);
    write_input(ARCHIVE_INPUT_ENTRIES, &batch.entries);
}

static void list_object(struct buffer *listing, const char *name)
{
    buffer_printf(listing,
                  "<Contents><Key>%s</Key><Size>99</Size>"
                  "<LastModified>2026-11-20T07:35:00Z</LastModified></Contents>",
                  name);
}

/* Two base backups, with overlapping segments after the first and a gap before the second. */
static void write_listing(void)
{
    static const struct archive_base bases[] = {{.index = 5, .time_ms = 50},
                                                {.index = 30, .time_ms = 300}};
    static const struct archive_segment segments[] = {
        {.first_index = 6, .last_index = 9, .last_ms = 90, .is_start = true},
        {.first_index = 8, .last_index = 20, .last_ms = 200},
        {.first_index = 31, .last_index = 40, .last_ms = 400, .is_start = true},
    };
    const struct archive_timeline timeline = {.id = 1, .sequence = 1};
    struct buffer listing = {0};
    object_name name;
    buffer_printf(&listing, "<ListBucketResult><IsTruncated>false</IsTruncated>");
    list_object(&listing, name_of_origin(&timeline, name));
    for (size_t i = 0; i < sizeof bases / sizeof *bases; i++) {
        list_object(&listing, name_of_base(timeline.id, &bases[i], name));
    }
    for (size_t i = 0; i < sizeof segments / sizeof *segments; i++) {
        list_object(&listing, name_of_segment(timeline.id, &segments[i], name));
    }
    buffer_printf(&listing, "</ListBucketResult>");
    write_input(ARCHIVE_INPUT_LISTING, &listing);
}

void write_seeds(void)
{
    write_manifest();
    write_segment();
    write_listing();
}
