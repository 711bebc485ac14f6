/*
 * incarnations.c - reads and writes the file `incarnations`. An incarnation identifies a node's
 * data directory. The replicated state stores a "registration" for each member: its node id and its
 * incarnation. The file holds a copy of the registrations, for use if the state is unreadable. The
 * data directory's API calls such a small file a "note".
 *
 * The file holds the applied index (u64), followed by a node id (u64) and an incarnation (u64) for
 * each registration.
 */
#include "incarnations.h"

#include "base/codec.h"
#include "base/planted.h"
#include "core/core_private.h"

#define NOTE_NAME "incarnations"

void incarnations_encode(const struct core *core, struct buffer *out)
{
    const struct applier *applier = &core->applier;
    buffer_clear(out);
    write_u64(out, core_applied_index(core));
    for (size_t i = 0; i < applier->node_count; i++) {
        write_u64(out, applier->nodes[i].id);
        write_u64(out, applier->nodes[i].incarnation);
    }
}

bool incarnations_store(const struct core *core, struct bytes encoded, struct error *error)
{
    return data_directory_store_note(core->directory, NOTE_NAME, encoded, error);
}

bool incarnations_store_current(const struct core *core, struct error *error)
{
    struct buffer encoded = {0};
    incarnations_encode(core, &encoded);
    bool stored = incarnations_store(core, buffer_bytes(&encoded), error);
    buffer_free(&encoded);
    return stored;
}

/* Decodes `note`, the contents of the file. Returns the log index up to which its registrations
 * are complete, or 0 if the file is damaged.
 *
 * If the core is halted, its state is unreadable. The file's registrations are then also added
 * to the applier, because even outdated registrations are better than none. */
static uint64_t decode(struct core *core, struct bytes note)
{
    struct reader in = reader_of(note);
    uint64_t index = read_u64(&in);
    while (core_is_halted(core) && reader_left(&in) > 0 && !PLANTED(INCARNATIONS_NOT_READ)) {
        uint64_t id = read_u64(&in);
        applier_add_node(&core->applier, id, read_u64(&in));
    }
    return in.failed ? 0 : index;
}

bool incarnations_start(struct core *core, uint64_t snapshot_index, bool *is_complete,
                        struct error *error)
{
    struct buffer note = {0};
    bool found = false;
    if (snapshot_index > 0 &&
        !data_directory_load_note(core->directory, NOTE_NAME, &note, &found, error)) {
        return false;
    }
    uint64_t complete_up_to = found ? decode(core, buffer_bytes(&note)) : 0;
    *is_complete = complete_up_to >= snapshot_index;
    buffer_free(&note);
    if (*is_complete) {
        return true;
    }
    if (core_is_halted(core)) {
        core->env.warn(core->env.context, "repair",
                       "cannot read the member registrations from the state or the file "
                       "'incarnations': this node will not vote or campaign until it is repaired");
        return true;
    }
    *is_complete = true;
    return incarnations_store_current(core, error);
}
