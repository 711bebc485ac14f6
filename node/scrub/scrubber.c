/*
 * scrubber.c - schedules the scrubber's passes, limits their rate and saves their progress. A pass
 * reads the node's files in small steps, to detect damage on disk.
 *
 * Progress is stored in a small file in the data directory, the note "scrub". If the note is lost,
 * the next pass merely begins early. The note's fields are little-endian:
 *
 *   u32 format (1), i64 begun_ms, i64 completed_ms, u8 is_in_pass, u8 has_skipped,
 *   u64 state generation, u8 file kind, u64 file number, u64 offset
 */
#include "scrubber.h"

#include "base/codec.h"
#include "daemon/log.h"

#define NOTE_NAME     "scrub"
#define RECORD_FORMAT 1u
#define SAVE_MS       5000u
/* Delay before the first pass or audit, unless the interval is shorter. A node that has just
 * started needs its disk bandwidth to catch up. */
#define START_DELAY_MS 60000u

static int64_t wall_ms(const struct scrubber *scrubber)
{
    return core_wall_ms(scrubber->core);
}

/* ---- the record ---- */

static void encode_record(const struct scrub_record *record, struct buffer *out)
{
    buffer_clear(out);
    write_u32(out, RECORD_FORMAT);
    write_i64(out, record->begun_ms);
    write_i64(out, record->completed_ms);
    write_u8(out, record->is_in_pass);
    write_u8(out, record->has_skipped);
    write_u64(out, record->position.state_generation);
    write_u8(out, (uint8_t)record->position.kind);
    write_u64(out, record->position.number);
    write_u64(out, record->position.offset);
}

/* Returns a zeroed record, as if no pass had ever run, if the note is malformed. */
static struct scrub_record decode_record(struct bytes encoded)
{
    struct reader in = reader_of(encoded);
    struct scrub_record record;
    uint32_t format = read_u32(&in);
    record.begun_ms = read_i64(&in);
    record.completed_ms = read_i64(&in);
    record.is_in_pass = read_u8(&in) != 0;
    record.has_skipped = read_u8(&in) != 0;
    record.position.state_generation = read_u64(&in);
    record.position.kind = (enum file_kind)read_u8(&in);
    record.position.number = read_u64(&in);
    record.position.offset = read_u64(&in);
    return format == RECORD_FORMAT && reader_finished(&in) ? record : (struct scrub_record){0};
}

static struct scrubber *scrubber_of_save(struct pool_work *work)
{
    return (struct scrubber *)(void *)((char *)work - offsetof(struct scrubber, save));
}

static void run_save(struct pool_work *work)
{
    struct scrubber *scrubber = scrubber_of_save(work);
    scrubber->is_saved =
        data_directory_store_note(core_directory(scrubber->core), NOTE_NAME,
                                  buffer_bytes(&scrubber->encoded), &scrubber->error);
}

static void warn_unsaved(struct scrubber *scrubber)
{
    error_wrap(&scrubber->error, "cannot save the scrubber's position");
    log_warning("scrub", LOG_TEXT("message", scrubber->error.text));
}

static void save_done(struct pool_work *work)
{
    struct scrubber *scrubber = scrubber_of_save(work);
    scrubber->is_busy = false;
    if (!scrubber->is_saved) {
        warn_unsaved(scrubber);
    }
    core_work_ended(scrubber->core);
}

static void save(struct scrubber *scrubber)
{
    encode_record(&scrubber->record, &scrubber->encoded);
    scrubber->saved_ms = core_now_ms(scrubber->core);
    scrubber->save = (struct pool_work){run_save, save_done};
    scrubber->is_busy = core_work_start(scrubber->core, &scrubber->save, &scrubber->error);
    if (!scrubber->is_busy) {
        warn_unsaved(scrubber);
    }
}

void scrubber_open(struct scrubber *scrubber, struct core *core)
{
    *scrubber = (struct scrubber){.core = core, .opened_ms = core_now_ms(core)};
    bool is_found = false;
    if (!data_directory_load_note(core_directory(core), NOTE_NAME, &scrubber->encoded, &is_found,
                                  &scrubber->error)) {
        error_wrap(&scrubber->error, "cannot load the scrubber's position");
        log_warning("scrub", LOG_TEXT("message", scrubber->error.text));
    } else if (is_found) {
        scrubber->record = decode_record(buffer_bytes(&scrubber->encoded));
    }
}

void scrubber_close(struct scrubber *scrubber)
{
    disk_scan_free(&scrubber->scan);
    buffer_free(&scrubber->encoded);
}

/* ---- a pass ---- */

static void end_pass(struct scrubber *scrubber)
{
    const struct disk_scan *scan = &scrubber->scan;
    log_info("scrubbed", LOG_NUMBER("bytes", scan->read_bytes),
             LOG_NUMBER("damaged_files", scan->damaged_files),
             LOG_NUMBER("unchecked_files", scan->unchecked_files));
    scrubber->record.is_in_pass = false;
    if (!scrubber->record.has_skipped) {
        scrubber->record.completed_ms = wall_ms(scrubber);
    }
    disk_scan_free(&scrubber->scan);
    scrubber->has_ended_pass = true;
    save(scrubber);
}

static void on_step(struct disk_scan *scan)
{
    struct scrubber *scrubber = (struct scrubber *)scan;
    scrubber->is_busy = false;
    scrubber->read_bytes += scan->step_bytes;
    scrubber->last_step_bytes = scan->step_bytes;
    if (!core_is_working(scrubber->core)) {
        return;
    }
    if (scan->result == CHECK_FAILED) {
        scrubber->record.has_skipped = true;
        log_warning("scrub", LOG_TEXT("message", scan->error.text));
    }
    if (disk_scan_is_finished(scan)) {
        end_pass(scrubber);
        return;
    }
    scrubber->record.position = disk_scan_position(scan);
    if (core_now_ms(scrubber->core) - scrubber->saved_ms >= SAVE_MS) {
        save(scrubber);
    }
}

/* Returns true if a pass should begin or resume. */
static bool is_pass_due(const struct scrubber *scrubber, uint64_t interval_ms)
{
    /* since_ms is negative if the wall clock was set back. A pass is then due at once, so that a
     * clock change cannot postpone scrubbing. */
    int64_t since_ms = wall_ms(scrubber) - scrubber->record.begun_ms;
    return scrubber->record.is_in_pass || since_ms < 0 || (uint64_t)since_ms >= interval_ms;
}

/* Plans and starts the audits between two passes. Returns true while one is running. */
static bool run_audit(struct scrubber *scrubber, uint64_t interval_ms, uint64_t rate_bytes)
{
    struct core *core = scrubber->core;
    bool is_new_state = scrubber->audits.planned_generation != core_state_generation(core);
    if (scrubber->has_ended_pass || (is_new_state && !is_pass_due(scrubber, interval_ms))) {
        scrubber->has_ended_pass = false;
        audit_schedule_plan(&scrubber->audits, core, interval_ms, rate_bytes);
    }
    return audit_schedule_run(&scrubber->audits, core, rate_bytes);
}

static void begin_pass(struct scrubber *scrubber)
{
    struct scrub_record *record = &scrubber->record;
    disk_scan_begin(&scrubber->scan, scrubber->core, record->is_in_pass ? &record->position : NULL,
                    on_step);
    if (!record->is_in_pass) {
        record->begun_ms = wall_ms(scrubber);
        record->is_in_pass = true;
        record->has_skipped = false;
    }
    scrubber->saved_ms = core_now_ms(scrubber->core);
}

void scrubber_upkeep(struct scrubber *scrubber, uint64_t interval_ms, uint64_t rate_bytes)
{
    uint64_t now_ms = core_now_ms(scrubber->core);
    if (interval_ms == 0) {
        digest_audit_cancel(scrubber->core);
        return;
    }
    if (scrubber->is_busy || !core_is_working(scrubber->core) || core_is_halted(scrubber->core)) {
        return;
    }
    /* Limit the read rate by spacing the steps. For example, at 1 MiB per second, if a step reads 4
     * MiB, the next step starts 4 s after the start of that step. */
    uint64_t step_period_ms = scrubber->last_step_bytes * 1000 / rate_bytes;
    if (now_ms - scrubber->step_begun_ms < step_period_ms) {
        return;
    }
    if (scrubber->scan.core == NULL) { /* no pass is running */
        uint64_t up_ms = now_ms - scrubber->opened_ms;
        bool is_starting = up_ms < START_DELAY_MS && up_ms < interval_ms;
        if (is_starting || run_audit(scrubber, interval_ms, rate_bytes) ||
            !is_pass_due(scrubber, interval_ms)) {
            return;
        }
        begin_pass(scrubber);
    }
    if (disk_scan_is_finished(&scrubber->scan)) {
        end_pass(scrubber); /* the remaining files of a resumed pass no longer exist */
        return;
    }
    struct error refused; /* ignored; the next upkeep tries again */
    scrubber->step_begun_ms = now_ms;
    scrubber->last_step_bytes = 0;
    scrubber->is_busy = disk_scan_step(&scrubber->scan, &refused);
}
