/*
 * fence.c - keeps a node from serving once its cluster has been replaced by a recovered one, the
 * successor. Such a node is fenced. See fence.h.
 *
 * A note is a small file in the data directory. Fencing uses two notes:
 * - "replacement" is empty. It exists on the nodes of a successor that is meant to replace the old
 *   cluster.
 * - "fence" exists on a node that has been fenced. It has these little-endian fields: format u32
 *   (1), the successor's cluster id u64, lifted u8, the time of fencing u64. If the note "fence" is
 *   lost, the next handshake fences the node again.
 */
#include "fence.h"

#include <inttypes.h>

#include "base/codec.h"
#include "fatal.h"

#define FENCE_NOTE   "fence"
#define FENCE_FORMAT 1
/* How long a split brain is reported after the last contact (sighting) with the other cluster. A
 * running node tries to connect to each member at least once per PEER_BACKOFF_LAST_MS. */
#define SIGHTING_MS (UINT64_C(15) * PEER_BACKOFF_LAST_MS)

/* ---- notes ---- */

bool fence_declare_replacement(const struct data_directory *directory, struct error *error)
{
    return data_directory_store_note(directory, FENCE_REPLACEMENT_NOTE, bytes_of_string(""), error);
}

static void store_fence_note(const struct fence *fence)
{
    struct buffer note = {0};
    struct error error;
    write_u32(&note, FENCE_FORMAT);
    write_u64(&note, fence->successor_id);
    write_u8(&note, fence->is_lifted);
    write_u64(&note, (uint64_t)fence->fenced_ms);
    node_must("fence",
              data_directory_store_note(fence->directory, FENCE_NOTE, buffer_bytes(&note), &error),
              &error);
    buffer_free(&note);
}

/* Loads the note "fence". A missing or malformed note leaves the node unfenced. */
static bool load_fence_note(struct fence *fence, struct error *error)
{
    struct buffer note = {0};
    bool is_found = false;
    bool loaded = data_directory_load_note(fence->directory, FENCE_NOTE, &note, &is_found, error);
    struct reader in = reader_of(buffer_bytes(&note));
    uint32_t format = read_u32(&in);
    uint64_t successor_id = read_u64(&in);
    bool is_lifted = read_u8(&in) != 0;
    int64_t fenced_ms = (int64_t)read_u64(&in);
    if (is_found && format == FENCE_FORMAT && reader_finished(&in)) {
        fence->successor_id = successor_id;
        fence->is_lifted = is_lifted;
        fence->fenced_ms = fenced_ms;
    }
    buffer_free(&note);
    return loaded;
}

static void log_fence(const struct fence *fence)
{
    struct error why;
    if (fence_refuses(fence, &why)) {
        log_error("fenced", LOG_TEXT("message", why.text));
    }
}

bool fence_open(struct fence *fence, const struct data_directory *directory, struct error *error)
{
    struct buffer empty = {0};
    *fence = (struct fence){.directory = directory};
    bool loaded = data_directory_load_note(directory, FENCE_REPLACEMENT_NOTE, &empty,
                                           &fence->is_replacement, error) &&
                  load_fence_note(fence, error);
    buffer_free(&empty);
    log_fence(fence);
    return loaded;
}

void fence_learn_replacement(struct fence *fence)
{
    struct error error;
    if (!fence->is_replacement) {
        node_must("fence", fence_declare_replacement(fence->directory, &error), &error);
        fence->is_replacement = true;
    }
}

/* ---- other clusters ---- */

/* Records the sighting, and logs an error if it begins a split brain. */
static void note_sighting(struct fence *fence, const struct fence_sighting *node)
{
    struct error why;
    bool was_known = fence_split_brain(fence, node->seen_ms, &why);
    fence->sighting = *node;
    if (!was_known && fence_split_brain(fence, node->seen_ms, &why)) {
        log_error("split-brain", LOG_TEXT("message", why.text));
    }
}

void fence_saw_predecessor(struct fence *fence, const struct fence_sighting *node, bool is_fenced)
{
    /* `is_fenced` describes the remote node. A fenced node accepts no writes, so it causes no split
     * brain. If the stored sighting is of the same node, that sighting is outdated, so discard
     * it. */
    if (!is_fenced) {
        note_sighting(fence, node);
    } else if (fence->sighting.cluster_id == node->cluster_id &&
               fence->sighting.node_id == node->node_id) {
        fence->sighting = (struct fence_sighting){0};
    }
}

void fence_saw_successor(struct fence *fence, const struct fence_sighting *node,
                         bool is_replacement, int64_t wall_ms)
{
    /* successor_id is kept when an operator lifts the fence, so that the same successor cannot
     * fence this node again. */
    if (is_replacement && !fence_is_set(fence) && node->cluster_id != fence->successor_id) {
        fence->successor_id = node->cluster_id;
        fence->fenced_ms = wall_ms;
        fence->is_lifted = false;
        store_fence_note(fence);
        log_fence(fence);
    }
    note_sighting(fence, node);
}

bool fence_lift(struct fence *fence)
{
    if (!fence_is_set(fence)) {
        return false;
    }
    fence->is_lifted = true;
    store_fence_note(fence);
    log_warning("fence-lifted", LOG_TEXT("message", "an operator has lifted the fence"));
    return true;
}

/* ---- messages ---- */

bool fence_refuses(const struct fence *fence, struct error *why)
{
    if (fence_is_set(fence)) {
        error_set(why,
                  "this node is fenced, because cluster %016" PRIx64 " has replaced its cluster. "
                  "Use that cluster, or stop it and run `holdfast cluster unfence`",
                  fence->successor_id);
    }
    return fence_is_set(fence);
}

bool fence_split_brain(const struct fence *fence, uint64_t now_ms, struct error *why)
{
    const struct fence_sighting *node = &fence->sighting;
    if (fence_is_set(fence) || node->cluster_id == 0 || now_ms - node->seen_ms > SIGHTING_MS) {
        return false;
    }
    error_set(why,
              "another copy of this ledger, cluster %016" PRIx64 ", is running (node %" PRIu64
              " at %s). Both clusters can sell the same units: stop one of them",
              node->cluster_id, node->node_id, node->address);
    return true;
}
