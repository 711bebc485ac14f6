/*
 * standby_contact.c - records the time up to which a remote standby has every acknowledged write.
 * See standby_contact.h.
 *
 * The record is stored in the data directory in a small file (a "note") named "contact", with these
 * little-endian fields: format u32 (1), time i64, index u64. A failure to write a new record is
 * only logged as a warning, because the previous record is still correct.
 */
#include "standby_contact.h"

#include "base/codec.h"
#include "daemon/log.h"

#define NOTE_NAME     "contact"
#define RECORD_FORMAT 1u
#define SAMPLE_MS     1000u
/* A safety margin for rounding errors. The state's age is computed from several clock readings,
 * each truncated to milliseconds. */
#define ROUNDING_MS 5

static void run_save(struct pool_work *work)
{
    struct standby_contact *contact = (struct standby_contact *)work;
    struct buffer encoded = {0};
    write_u32(&encoded, RECORD_FORMAT);
    write_i64(&encoded, contact->record.time_ms);
    write_u64(&encoded, contact->record.index);
    contact->is_saved = data_directory_store_note(core_directory(contact->core), NOTE_NAME,
                                                  buffer_bytes(&encoded), &contact->error);
    buffer_free(&encoded);
}

static void warn_once_if_unsaved(struct standby_contact *contact)
{
    if (!contact->is_saved && !contact->has_warned) {
        error_wrap(&contact->error, "cannot record the last contact with the leader");
        log_warning("remote", LOG_TEXT("message", contact->error.text));
    }
    contact->has_warned = !contact->is_saved;
}

static void save_done(struct pool_work *work)
{
    struct standby_contact *contact = (struct standby_contact *)work;
    contact->is_saving = false;
    warn_once_if_unsaved(contact);
    core_work_ended(contact->core);
}

static void save(struct standby_contact *contact)
{
    contact->is_waiting = false;
    contact->is_saved = false;
    contact->save = (struct pool_work){run_save, save_done};
    contact->is_saving = core_work_start(contact->core, &contact->save, &contact->error);
    if (!contact->is_saving) {
        warn_once_if_unsaved(contact);
    }
}

static void sample(struct standby_contact *contact)
{
    struct core *core = contact->core;
    /* Read the wall clock first. A pause between the two readings then makes the recorded time too
     * early. That is safe, because it only understates how current the standby is. */
    int64_t wall_ms = core_wall_ms(core);
    uint64_t now_ms = core_now_ms(core);
    uint64_t age_ms;
    contact->sampled_ms = now_ms;
    /* The state was up to date at now_ms - age_ms. Keep the sample only if that moment is later
     * than the previous sample's. */
    if (replica_state_age(core_replica(core), now_ms, &age_ms) &&
        now_ms - age_ms > contact->state_ms) {
        contact->state_ms = now_ms - age_ms;
        contact->record = (struct contact_record){wall_ms - (int64_t)age_ms - ROUNDING_MS,
                                                  core_applied_index(core)};
        contact->is_waiting = true;
    }
}

void standby_contact_upkeep(struct standby_contact *contact, struct core *core)
{
    contact->core = core;
    if (contact->is_saving || !core_is_working(core) || !core_has_usable_state(core)) {
        return;
    }
    if (!contact->is_waiting && core_now_ms(core) - contact->sampled_ms >= SAMPLE_MS) {
        sample(contact);
    }
    /* A follower may apply an entry before the entry is on its disk. Save the record only once its
     * index is durable. */
    struct replica_status status;
    replica_status_get(core_replica(core), &status);
    if (contact->is_waiting && status.durable_index >= contact->record.index) {
        save(contact);
    }
}

bool standby_contact_load(const struct data_directory *directory, struct contact_record *record,
                          struct error *error)
{
    struct buffer encoded = {0};
    bool is_found = false;
    bool loaded = data_directory_load_note(directory, NOTE_NAME, &encoded, &is_found, error);
    struct reader in = reader_of(buffer_bytes(&encoded));
    uint32_t format = read_u32(&in);
    record->time_ms = read_i64(&in);
    record->index = read_u64(&in);
    if (!is_found || format != RECORD_FORMAT || !reader_finished(&in)) {
        *record = (struct contact_record){0};
    }
    buffer_free(&encoded);
    return loaded;
}
