/*
 * manifest.c - encodes and decodes the manifest, and chooses between its two slots (see
 * manifest.h). It does no I/O. Decoding fails if both slots are damaged, if a slot has a newer
 * format, or if two valid slots contradict each other.
 */
#include "manifest.h"

#include <assert.h>

#include "base/codec.h"
#include "base/hash.h"

#define MAGIC      0x464d4648u /* "HFMF" */
#define CRC_OFFSET 8u
#define CRC_BYTES  4u

/* The size of the fixed-length fields: 100 bytes before the Raft configuration, plus 4 for the
 * length of the lineage (the list of nodes that the state was copied from). */
#define FIXED_FIELDS_BYTES 104
/* The id of the predecessor cluster is the last u64 of a slot. */
#define PREDECESSOR_OFFSET (MANIFEST_SLOT_BYTES - 8)

static_assert(LIMIT_CONFIGURATION_BYTES + FIXED_FIELDS_BYTES + sizeof(uint64_t) * LIMIT_LINEAGE <=
                  PREDECESSOR_OFFSET,
              "the configuration and the lineage must fit a manifest slot");

static uint32_t slot_crc(const uint8_t *slot)
{
    uint32_t crc = crc32c(0, slot, CRC_OFFSET);
    return crc32c(crc, slot + CRC_OFFSET + CRC_BYTES, MANIFEST_SLOT_BYTES - CRC_OFFSET - CRC_BYTES);
}

void manifest_encode(const struct manifest *manifest, struct buffer *slot)
{
    buffer_clear(slot);
    write_u32(slot, MAGIC);
    write_u32(slot, MANIFEST_FORMAT);
    write_u32(slot, 0); /* placeholder for the crc */
    write_u32(slot, manifest->log_begun ? 1 : 0);
    write_u64(slot, manifest->sequence);
    write_u64(slot, manifest->cluster_id);
    write_u64(slot, manifest->node_id);
    write_u64(slot, manifest->incarnation);
    write_u64(slot, manifest->term);
    write_u64(slot, manifest->voted_for);
    write_u64(slot, manifest->state_generation);
    const struct snapshot *snapshot = &manifest->snapshot;
    assert(snapshot->configuration_len <= LIMIT_CONFIGURATION_BYTES);
    write_u64(slot, snapshot->index);
    write_u64(slot, snapshot->term);
    write_u64(slot, snapshot->configuration_index);
    write_bytes32(slot, bytes_of(snapshot->configuration, snapshot->configuration_len));
    write_u32(slot, manifest->lineage.count);
    for (uint32_t i = 0; i < manifest->lineage.count; i++) {
        write_u64(slot, manifest->lineage.ids[i]);
    }
    size_t rest = PREDECESSOR_OFFSET - slot->len;
    memset(buffer_reserve(slot, rest), 0, rest);
    slot->len += rest;
    write_u64(slot, manifest->predecessor_id);
    /* Fill in the crc placeholder, through a temporary buffer that covers just those four bytes. */
    struct buffer crc_field = {.data = slot->data + CRC_OFFSET, .len = 0, .capacity = CRC_BYTES};
    write_u32(&crc_field, slot_crc(slot->data));
}

enum slot_status { SLOT_VALID, SLOT_BROKEN, SLOT_OTHER_FORMAT };

/* Decodes the snapshot fields, which are zeros in format 1. Returns false if the configuration's
 * length is invalid. */
static bool decode_snapshot(struct reader *in, struct snapshot *snapshot)
{
    snapshot->index = read_u64(in);
    snapshot->term = read_u64(in);
    snapshot->configuration_index = read_u64(in);
    struct bytes configuration = read_bytes32(in);
    if (in->failed || configuration.len > LIMIT_CONFIGURATION_BYTES) {
        return false;
    }
    snapshot->configuration_len = (uint32_t)configuration.len;
    memcpy(snapshot->configuration, configuration.data, configuration.len);
    return true;
}

static bool decode_lineage(struct reader *in, struct lineage *lineage)
{
    uint32_t count = read_u32(in);
    if (in->failed || count > LIMIT_LINEAGE) {
        return false;
    }
    for (uint32_t i = 0; i < count; i++) {
        lineage->ids[i] = read_u64(in);
    }
    lineage->count = count;
    return true;
}

static enum slot_status decode_slot(struct bytes slot, struct manifest *manifest, uint32_t *format)
{
    *manifest = (struct manifest){0};
    if (slot.len < MANIFEST_SLOT_BYTES) {
        return SLOT_BROKEN;
    }
    struct reader in = reader_of(slot);
    uint32_t magic = read_u32(&in);
    *format = read_u32(&in);
    uint32_t crc = read_u32(&in);
    manifest->log_begun = read_u32(&in) != 0;
    if (magic != MAGIC || crc != slot_crc(slot.data)) {
        return SLOT_BROKEN;
    }
    if (*format != MANIFEST_FORMAT && *format != MANIFEST_OLD_FORMAT) {
        return SLOT_OTHER_FORMAT;
    }
    manifest->sequence = read_u64(&in);
    manifest->cluster_id = read_u64(&in);
    manifest->node_id = read_u64(&in);
    manifest->incarnation = read_u64(&in);
    manifest->term = read_u64(&in);
    manifest->voted_for = read_u64(&in);
    manifest->state_generation = read_u64(&in);
    struct reader tail = reader_of(bytes_of(slot.data + PREDECESSOR_OFFSET, 8));
    manifest->predecessor_id = read_u64(&tail);
    bool is_valid =
        decode_snapshot(&in, &manifest->snapshot) && decode_lineage(&in, &manifest->lineage);
    return is_valid ? SLOT_VALID : SLOT_BROKEN;
}

bool manifest_slot_is_valid(struct bytes slot)
{
    struct manifest manifest;
    uint32_t format;
    return decode_slot(slot, &manifest, &format) == SLOT_VALID;
}

static bool same_node(const struct manifest *a, const struct manifest *b)
{
    return a->cluster_id == b->cluster_id && a->node_id == b->node_id &&
           a->incarnation == b->incarnation;
}

static bool same_snapshot(const struct snapshot *a, const struct snapshot *b)
{
    return a->index == b->index && a->term == b->term &&
           a->configuration_index == b->configuration_index &&
           bytes_equal(bytes_of(a->configuration, a->configuration_len),
                       bytes_of(b->configuration, b->configuration_len));
}

/* Compares two records. Their formats may differ, because an interrupted upgrade leaves one slot in
 * each format. predecessor_id is not compared, because earlier releases ignore it. */
static bool same_record(const struct manifest *a, const struct manifest *b)
{
    return same_node(a, b) && a->term == b->term && a->voted_for == b->voted_for &&
           a->state_generation == b->state_generation && a->log_begun == b->log_begun &&
           same_snapshot(&a->snapshot, &b->snapshot) && lineage_is_equal(&a->lineage, &b->lineage);
}

bool manifest_choose(struct bytes content, const char *path, struct manifest *manifest,
                     struct error *error)
{
    struct manifest slots[2];
    enum slot_status statuses[2];
    for (size_t i = 0; i < 2; i++) {
        size_t offset = i * MANIFEST_SLOT_BYTES;
        size_t left = content.len > offset ? content.len - offset : 0;
        size_t len = left < MANIFEST_SLOT_BYTES ? left : MANIFEST_SLOT_BYTES;
        uint32_t format;
        const uint8_t *slot = left > 0 ? content.data + offset : NULL;
        statuses[i] = decode_slot(bytes_of(slot, len), &slots[i], &format);
        if (statuses[i] == SLOT_OTHER_FORMAT) {
            return error_set(error,
                             "%s has format %u, but this program supports formats up to %u; use "
                             "the release that wrote it or a later one",
                             path, format, MANIFEST_FORMAT);
        }
    }
    if (statuses[0] == SLOT_BROKEN && statuses[1] == SLOT_BROKEN) {
        return error_set(error,
                         "%s is damaged: both of its records are unreadable, so the node's vote is "
                         "lost; " ADVICE_NODE_LOST,
                         path);
    }
    if (statuses[0] == SLOT_VALID && statuses[1] == SLOT_VALID) {
        /* An interrupted update can leave different sequence numbers, and the newer record then
         * wins. The slots must still belong to the same node, and equal sequence numbers must
         * mean equal records. */
        bool contradict =
            !same_node(&slots[0], &slots[1]) ||
            (slots[0].sequence == slots[1].sequence && !same_record(&slots[0], &slots[1]));
        if (contradict) {
            return error_set(error,
                             "%s is damaged: its two records contradict each "
                             "other; " ADVICE_NODE_LOST,
                             path);
        }
        *manifest = slots[0].sequence >= slots[1].sequence ? slots[0] : slots[1];
        return true;
    }
    *manifest = statuses[0] == SLOT_VALID ? slots[0] : slots[1];
    return true;
}
