/*
 * peer_marks.c - stores the last log mark that each peer has announced. A mark shows how far a
 * node's data directory has advanced. The peer gets its mark back at the next handshake, and can
 * then detect that its directory was replaced by an older copy. See peer_marks.h.
 *
 * The file starts with the format number (u32, always 1). For each peer, it then holds the id,
 * incarnation, session, sequence and term (u64 each). All fields are little-endian.
 */
#include "peer_marks.h"

#include "base/codec.h"
#include "daemon/log.h"

#define NOTE_NAME "peer-marks"
#define FORMAT    1
/* Minimum interval between writes, because a peer's mark can change twice a second. A mark that
 * shows a restart or a new term is written without waiting. */
#define STORE_INTERVAL_MS 5000

/* Returns the index of the slot with this id, or LIMIT_PEERS_KNOWN if there is none. */
static size_t find_slot(const struct peer_marks *marks, uint64_t id)
{
    size_t slot = 0;
    while (slot < LIMIT_PEERS_KNOWN && marks->peers[slot].id != id) {
        slot++;
    }
    return slot;
}

static bool is_member(const struct core *core, uint64_t id)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(core), members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        if (members[i].id == id) {
            return true;
        }
    }
    return false;
}

/* Returns the index of the peer's slot, a free slot, or else the slot of a non-member. One always
 * exists, because there are more slots than members. */
static size_t find_or_assign_slot(const struct peer_marks *marks, uint64_t id)
{
    size_t slot = find_slot(marks, id);
    if (slot == LIMIT_PEERS_KNOWN) {
        /* A free slot has the id 0. */
        slot = find_slot(marks, 0);
    }
    if (slot == LIMIT_PEERS_KNOWN) {
        slot = 0;
        while (is_member(marks->core, marks->peers[slot].id)) {
            slot++;
        }
    }
    return slot;
}

void peer_marks_set(struct peer_marks *marks, uint64_t peer_id, const struct peer_mark *mark)
{
    size_t slot = find_or_assign_slot(marks, peer_id);
    const struct peer_mark *known = &marks->peers[slot].mark;
    if (mark->session != known->session || mark->term != known->term) {
        /* The peer has restarted or is in a new term, so write at the next upkeep. */
        marks->due_ms = 0;
    }
    marks->peers[slot].id = peer_id;
    marks->peers[slot].mark = *mark;
    marks->is_changed = true;
}

struct peer_mark peer_marks_get(const struct peer_marks *marks, uint64_t peer_id)
{
    size_t slot = find_slot(marks, peer_id);
    return slot < LIMIT_PEERS_KNOWN ? marks->peers[slot].mark : (struct peer_mark){0};
}

/* ---- the file ---- */

bool peer_marks_open(struct peer_marks *marks, struct core *core, struct error *error)
{
    struct buffer note = {0};
    bool is_found;
    *marks = (struct peer_marks){.core = core};
    bool loaded =
        data_directory_load_note(core_directory(core), NOTE_NAME, &note, &is_found, error);
    struct reader in = reader_of(note.len > 0 ? buffer_bytes(&note) : BYTES_LITERAL(""));
    bool is_readable = loaded && is_found && read_u32(&in) == FORMAT;
    /* The file does not store the number of peers. The loop ends when a read runs past the end of
     * the file. */
    for (size_t i = 0; is_readable && i < LIMIT_PEERS_KNOWN; i++) {
        struct peer_mark mark;
        uint64_t id = read_u64(&in);
        mark.incarnation = read_u64(&in);
        mark.session = read_u64(&in);
        mark.sequence = read_u64(&in);
        mark.term = read_u64(&in);
        is_readable = !in.failed;
        if (is_readable) {
            marks->peers[i].id = id;
            marks->peers[i].mark = mark;
        }
    }
    buffer_free(&note);
    return loaded;
}

static void encode(struct peer_marks *marks)
{
    write_u32(&marks->note, FORMAT);
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN && marks->peers[i].id != 0; i++) {
        const struct peer_mark *mark = &marks->peers[i].mark;
        write_u64(&marks->note, marks->peers[i].id);
        write_u64(&marks->note, mark->incarnation);
        write_u64(&marks->note, mark->session);
        write_u64(&marks->note, mark->sequence);
        write_u64(&marks->note, mark->term);
    }
}

static void store(struct pool_work *work)
{
    struct peer_marks *marks = (struct peer_marks *)work;
    marks->ok = data_directory_store_note(core_directory(marks->core), NOTE_NAME,
                                          buffer_bytes(&marks->note), &marks->error);
}

static void end_store(struct peer_marks *marks)
{
    marks->is_storing = false;
    buffer_free(&marks->note);
    if (!marks->ok) {
        marks->is_changed = true;
        log_warning("peer-marks", LOG_TEXT("message", marks->error.text));
    }
}

static void store_done(struct pool_work *work)
{
    struct peer_marks *marks = (struct peer_marks *)work;
    end_store(marks);
    core_work_ended(marks->core);
}

void peer_marks_upkeep(struct peer_marks *marks)
{
    uint64_t now_ms = core_now_ms(marks->core);
    if (!marks->is_changed || marks->is_storing || now_ms < marks->due_ms ||
        !core_is_working(marks->core)) {
        return;
    }
    encode(marks);
    marks->work = (struct pool_work){store, store_done};
    marks->due_ms = now_ms + STORE_INTERVAL_MS;
    marks->is_changed = false;
    marks->is_storing = true;
    marks->ok = false;
    if (!core_work_start(marks->core, &marks->work, &marks->error)) {
        end_store(marks);
    }
}
