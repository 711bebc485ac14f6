/*
 * backup.c - the codec for backup.h.
 *
 * The fields are little-endian, in this order: "HFBK", format u32 (1), cluster id u64, node id u64,
 * index u64, taken_ms i64, the length of the file list u32, the file list (see checkpoint.c), and
 * the CRC-32C of all preceding bytes.
 */
#include "storage/backup.h"

#include <inttypes.h>

#include "base/codec.h"
#include "base/hash.h"

#define MAGIC  0x4b424648u /* "HFBK" */
#define FORMAT 1u

void backup_description_encode(const struct backup_description *description, struct buffer *out)
{
    size_t begin = out->len;
    struct buffer list = {0};
    checkpoint_list_encode(&description->list, &list);
    write_u32(out, MAGIC);
    write_u32(out, FORMAT);
    write_u64(out, description->cluster_id);
    write_u64(out, description->node_id);
    write_u64(out, description->index);
    write_i64(out, description->taken_ms);
    write_bytes32(out, buffer_bytes(&list));
    write_u32(out, crc32c(0, out->data + begin, out->len - begin));
    buffer_free(&list);
}

static bool has_valid_checksum(struct bytes encoded)
{
    size_t covered_bytes = encoded.len - sizeof(uint32_t);
    struct reader stored_crc = reader_of(bytes_of(encoded.data + covered_bytes, sizeof(uint32_t)));
    return read_u32(&stored_crc) == crc32c(0, encoded.data, covered_bytes);
}

bool backup_description_decode(struct bytes encoded, struct backup_description *description,
                               struct error *error)
{
    struct reader in = reader_of(encoded);
    *description = (struct backup_description){0};
    uint32_t magic = read_u32(&in);
    uint32_t format = read_u32(&in);
    if (in.failed || magic != MAGIC) {
        return error_set(error, "the file is not a backup description");
    }
    if (format > FORMAT) {
        return error_set(error,
                         "the backup has format %" PRIu32
                         ", but this program supports formats up to %u; use the release that "
                         "created it or a later one",
                         format, FORMAT);
    }
    description->cluster_id = read_u64(&in);
    description->node_id = read_u64(&in);
    description->index = read_u64(&in);
    description->taken_ms = read_i64(&in);
    struct bytes list = read_bytes32(&in);
    read_u32(&in); /* skip the CRC, which has_valid_checksum verifies */
    if (!reader_finished(&in) || !has_valid_checksum(encoded) || description->index == 0) {
        return error_set(error, "the file is truncated or was modified");
    }
    return checkpoint_list_decode(list, &description->list, error);
}
