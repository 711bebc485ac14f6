/*
 * log_stream.c - the thread that copies the log. At each interval, it reads the new entries from
 * one node and stores them as a segment.
 *
 * Terms: a timeline is the archived history of one cluster, and to attach is to choose the timeline
 * to write to. A run is a sequence of archived entries without a gap. A step is an entry at which
 * an operator set the ledger's clock back.
 *
 * Every reply must come from the same cluster, and must continue the last entry by index, term and
 * checksum. While the destination is failing, the thread retries the same segment and reads nothing
 * more, and the nodes retain the log. If all nodes have trimmed the next entry anyway, the thread
 * starts a new run of entries at their current index, and bases.c takes a base backup for that run.
 *
 * Each round first confirms that the timeline is still in the archive. Otherwise segments could be
 * stored, and reported as durable, in a destination that was emptied.
 *
 * Small segments are later stored again as one merged segment, and pruning removes the originals. A
 * lightly loaded cluster would otherwise leave one object per second.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "archive/maintain.h"
#include "attach.h"
#include "entry_times.h"

#define FULL_BATCH_BYTES  (8u << 20)
#define SMALL_BATCH_BYTES (1u << 20)
#define MERGED_PARTS      256
/* A node whose state is staler than this is cut off from the leader, or far behind. */
#define STALE_MS 3000
/* How long to wait for an unreachable node that may still have entries that the others trimmed. */
#define GAP_WAIT_MS   10000
#define RETRY_MS      500
#define REATTACH_MS   2000
#define BUSY_ATTEMPTS 20
#define BUSY_PAUSE_MS 25
/* The longest timeout of a read. A full reply then needs about 0.3 Mbit/s. */
#define MAX_READ_TIMEOUT_MS 60000

static_assert(FULL_BATCH_BYTES + LIMIT_REPLY_BYTES < ARCHIVE_SEGMENT_BYTES, "a batch must fit");

struct stream {
    struct archiver *archiver;
    struct attachment attachment;
    bool needs_attach;
    bool has_streamed;
    int64_t attached_ms;
    char source[LIMIT_ADDRESS_BYTES + 1]; /* the last node that was up to date */
    /* When a node first reported that it had trimmed the next entry, or 0. */
    int64_t trimmed_since_ms;
    /* Doubles after each timeout, so that a full reply can cross a slow link. A prompt reply
     * resets it, so that a node that hangs is abandoned quickly. */
    uint32_t read_timeout_ms;

    struct archive_batch batch; /* entries that have been read but not yet stored */
    /* True if the batch must not grow, because a step needs a batch of its own. Either the next
     * entry is a step, or the batch already holds one. */
    bool ends_at_step;
    struct entry_times times;
    /* A monotonic time. Every entry that was committed before this time has been read. */
    int64_t complete_ms;
    bool is_caught_up;
    struct archive_batch merged; /* the small segments stored since the last merge */
    size_t merged_parts;
};

/* The result of reading from one node, from least to most informative. If all nodes fail, the error
 * of the highest outcome is reported. */
enum outcome { READ_FAILED, READ_STALE, READ_TRIMMED, READ_OTHER_CLUSTER, READ_OK };

/* ---- reading from one node ---- */

/* The client reports a timeout like any other failure to reach a node, and may do so slightly
 * before the deadline. Only the elapsed time tells them apart. */
static void extend_timeout_if_reached(struct stream *stream, int64_t elapsed_ms)
{
    if (elapsed_ms >= stream->read_timeout_ms - stream->read_timeout_ms / 10) {
        uint32_t doubled_ms = 2 * stream->read_timeout_ms;
        stream->read_timeout_ms =
            doubled_ms < MAX_READ_TIMEOUT_MS ? doubled_ms : MAX_READ_TIMEOUT_MS;
    }
}

static hf_verdict read_log(struct stream *stream, const char *endpoint, uint64_t from_index,
                           hf_log **log)
{
    const struct archiver *archiver = stream->archiver;
    const hf_call_options options = {.timeout_ms = atomic_load(&archiver->is_stopping)
                                                       ? NODE_TIMEOUT_MS
                                                       : stream->read_timeout_ms};
    /* Ask the node to retain its log from the last stored entry. If this run has no stored entry
     * yet, use the first index of this read. */
    const hf_log_hold hold = {archiver_reader_id(archiver, &stream->attachment.identity),
                              stream->batch.previous.index != 0 ? stream->batch.previous.index
                                                                : from_index};
    for (int attempt = 1;; attempt++) {
        int64_t started_ms = archiver_now_ms();
        hf_verdict verdict =
            hf_read_log(archiver->cli->client, endpoint, from_index, &hold, &options, log);
        extend_timeout_if_reached(stream, archiver_now_ms() - started_ms);
        if (verdict != HF_OVERLOADED || attempt == BUSY_ATTEMPTS ||
            !archiver_sleep_until(stream->archiver, archiver_now_ms() + BUSY_PAUSE_MS)) {
            return verdict;
        }
        hf_free(*log);
    }
}

static enum outcome check_reply(const struct stream *stream, const char *endpoint,
                                uint64_t from_index, const hf_log *log, struct error *error)
{
    const struct attachment *attachment = &stream->attachment;
    const struct archive_link *last = &stream->batch.last;
    uint64_t known_index = last->index != 0 ? last->index : attachment->known_index;
    if (log->verdict != HF_OK) {
        node_call_failed(endpoint, log->verdict, log->message, error);
        return READ_FAILED;
    }
    /* previous_term and previous_checksum describe the node's entry before from_index. They must
     * match the last entry that was read. previous_term is 0 if the node does not have that
     * entry. */
    bool differs = last->index != 0 && log->previous_term != 0 &&
                   (log->previous_term != last->term || log->previous_checksum != last->crc);
    if (differs || is_other_cluster(&attachment->identity, known_index + 1, log)) {
        refuse_other_cluster(stream->archiver, endpoint, log,
                             cluster_id_of(log->cluster_id) == attachment->identity.timeline,
                             error);
        return READ_OTHER_CLUSTER;
    }
    if (log->applied_index < known_index || log->applied_index == 0) {
        error_set(error,
                  "%s is at index %" PRIu64 ", behind the archive (%" PRIu64
                  "); see: holdfast cluster status",
                  endpoint, log->applied_index, known_index);
        return READ_STALE;
    }
    if (from_index != 0 && from_index < log->first_index && log->entry_count == 0) {
        error_set(error, "%s has trimmed entry %" PRIu64 " from its log", endpoint, from_index);
        return READ_TRIMMED;
    }
    return READ_OK;
}

/* Parses 32 hexadecimal digits, with the high half first. */
static struct hash128 parse_digest(const char *text)
{
    char high[17];
    snprintf(high, sizeof high, "%.16s", text);
    return (struct hash128){.high = strtoull(high, NULL, 16),
                            .low = strtoull(text + strlen(high), NULL, 16)};
}

/* Adds the reply's entries to the batch. An entry that sets ledger time back (a step) gets a
 * segment of its own, which is never merged. store_steps also records each step as a separate
 * object in the archive. If that object is lost, the names of the segments still reveal the
 * step. */
static void add_entries(struct stream *stream, uint64_t from_index, const hf_log *log)
{
    for (size_t i = 0; i < log->entry_count && !stream->ends_at_step; i++) {
        const hf_log_entry *log_entry = &log->entries[i];
        bool has_previous = stream->batch.last.index != 0;
        stream->ends_at_step =
            entry_times_is_step(&stream->times, log, log_entry, from_index + i, has_previous);
        /* The step must be alone in its batch, so end this batch before it. The next round reads
         * the step again. */
        if (stream->ends_at_step && stream->batch.count > 0) {
            break;
        }
        const struct archive_entry entry = {
            .index = from_index + i,
            .term = log_entry->term,
            .type = (uint8_t)log_entry->type,
            .time_ms =
                entry_times_next(&stream->times, log, log_entry, from_index + i, has_previous),
            .has_digest = from_index + i == log->applied_index,
            .digest = parse_digest(log->digest),
            .data = bytes_of(log_entry->data, log_entry->size),
        };
        archive_batch_add(&stream->batch, &entry);
    }
}

static enum outcome process_reply(struct stream *stream, const char *endpoint, uint64_t from_index,
                                  const hf_log *log, int64_t requested_ms, struct error *error)
{
    add_entries(stream, from_index, log);
    stream->is_caught_up = stream->batch.last.index >= log->applied_index;
    if (log->age_known) {
        /* The span of ledger time that is still unread. It is negative if ledger time was set back
         * among the unread entries. */
        int64_t unread_ms = stream->is_caught_up ? 0 : log->ledger_time_ms - stream->times.last_ms;
        /* Compute the time before which every committed entry has been read. It is the time of the
         * request, minus the staleness of the node's state (age_ms), minus the time that the unread
         * entries span. */
        int64_t complete_ms = requested_ms - (int64_t)log->age_ms - llabs(unread_ms);
        if (complete_ms > stream->complete_ms) {
            stream->complete_ms = complete_ms;
        }
    }
    if (log->age_known && log->age_ms <= STALE_MS) {
        snprintf(stream->source, sizeof stream->source, "%s", endpoint);
        if (archiver_now_ms() - requested_ms < NODE_TIMEOUT_MS / 2) {
            stream->read_timeout_ms = NODE_TIMEOUT_MS;
        }
        return READ_OK;
    }
    stream->source[0] = '\0';
    error_set(error, "%s is not up to date with a leader; see: holdfast cluster status", endpoint);
    /* Entries from a stale node are still committed, so they count as progress. */
    return log->entry_count > 0 ? READ_OK : READ_STALE;
}

/* Sets *from_index to the start of a new run, which is the last entry that the node has applied. */
static enum outcome find_start(struct stream *stream, const char *endpoint, uint64_t *from_index,
                               struct error *error)
{
    hf_log *log;
    read_log(stream, endpoint, 0, &log);
    enum outcome outcome = check_reply(stream, endpoint, 0, log, error);
    *from_index = log->applied_index;
    hf_free(log);
    return outcome;
}

static enum outcome read_from(struct stream *stream, const char *endpoint, struct error *error)
{
    uint64_t from_index = stream->batch.last.index + 1;
    enum outcome outcome =
        stream->batch.last.index == 0 ? find_start(stream, endpoint, &from_index, error) : READ_OK;
    if (outcome != READ_OK) {
        return outcome;
    }
    hf_log *log;
    int64_t requested_ms = archiver_now_ms();
    read_log(stream, endpoint, from_index, &log);
    outcome = check_reply(stream, endpoint, from_index, log, error);
    if (outcome == READ_OK) {
        outcome = process_reply(stream, endpoint, from_index, log, requested_ms, error);
    }
    hf_free(log);
    return outcome;
}

/* ---- reading from any node ---- */

static void start_new_run(struct stream *stream)
{
    uint64_t last_index = stream->batch.last.index;
    cli_note(stream->archiver->cli,
             "gap in the archive: the nodes no longer have the entries after %" PRIu64
             ". Nothing between that entry and the next base backup, which starts now, can be "
             "restored. To outlast longer outages, raise --held-log-bytes on the nodes",
             last_index);
    stream->attachment.known_index = last_index;
    stream->trimmed_since_ms = 0;
    archive_batch_reset(&stream->batch, (struct archive_link){0});
    archiver_lock(stream->archiver)->gaps++;
    archiver_unlock(stream->archiver);
}

/* Called when a node has trimmed the next entry. The first call starts a wait of GAP_WAIT_MS.
 * Returns true if it is time to give up on that entry, which requires both of these:
 * - All entries that were read so far are stored.
 * - All nodes have trimmed the entry, or the wait is over. */
static bool should_accept_gap(struct stream *stream, bool have_all_trimmed)
{
    if (stream->trimmed_since_ms == 0) {
        stream->trimmed_since_ms = archiver_now_ms();
    }
    return stream->batch.count == 0 && stream->batch.last.index != 0 &&
           (have_all_trimmed || archiver_now_ms() - stream->trimmed_since_ms >= GAP_WAIT_MS);
}

/* Returns the outcome's bit in a mask of outcomes. */
static unsigned bit_of(enum outcome outcome)
{
    return 1u << outcome;
}

/* Reads from the first node that can continue the log. Tries the last up-to-date node first (i ==
 * 0), and then the other sources in order. */
static bool read_from_any(struct stream *stream, struct error *error)
{
    struct archiver_state state;
    char preferred[sizeof stream->source];
    unsigned seen = 0; /* bit mask of the outcomes seen */
    uint32_t first_timeout_ms = stream->read_timeout_ms;
    archiver_copy_state(stream->archiver, &state);
    memcpy(preferred, stream->source, sizeof preferred);
    for (size_t i = 0; i <= state.sources.count; i++) {
        const char *endpoint = i == 0 ? preferred : state.sources.items[i - 1].endpoint;
        if (endpoint[0] == '\0' || (i > 0 && strcmp(endpoint, preferred) == 0)) {
            continue;
        }
        struct error why;
        enum outcome outcome = read_from(stream, endpoint, &why);
        if (outcome == READ_OK) {
            stream->trimmed_since_ms = 0;
            stream->has_streamed = true;
            return true;
        }
        /* Keep the error of the highest outcome. An outcome's bit is greater than the whole mask
         * exactly if that outcome is higher than all outcomes seen so far. */
        bool is_highest_so_far = bit_of(outcome) > seen;
        if (is_highest_so_far) {
            *error = why;
        }
        seen |= bit_of(outcome);
        if (atomic_load(&stream->archiver->is_cancelled)) {
            return false;
        }
    }
    stream->source[0] = '\0';
    if ((seen & bit_of(READ_OTHER_CLUSTER)) != 0) {
        stream->needs_attach = true;
    }
    /* Find out whether every node of the cluster reported the entry as trimmed. That requires two
     * things:
     * - READ_TRIMMED is the only outcome.
     * - state.sources lists every node. sources.c completes that list as soon as any node responds.
     *   Nodes that have responded get a nonzero id and are sorted first. A nonzero id in items[0]
     *   therefore shows that the list is complete. */
    bool have_all_trimmed = seen == bit_of(READ_TRIMMED) && state.sources.items[0].node_id != 0;
    /* A node that timed out may have the entry, and deliver it within the longer timeout. */
    bool may_be_slow = stream->read_timeout_ms > first_timeout_ms;
    if ((seen & bit_of(READ_TRIMMED)) != 0 && should_accept_gap(stream, have_all_trimmed) &&
        !may_be_slow) {
        start_new_run(stream);
        stream->is_caught_up = false;
        return true;
    }
    return false;
}

/* ---- storing ---- */

static bool put_segment(struct stream *stream, const struct archive_batch *batch,
                        struct error *error)
{
    struct archiver *archiver = stream->archiver;
    struct archive_segment segment;
    if (!archive_batch_put(archiver->log_store, stream->attachment.identity.timeline,
                           archiver->writer, batch, &segment, error)) {
        return false;
    }
    archiver_lock(archiver)->log_bytes += segment.bytes;
    archiver_unlock(archiver);
    return true;
}

/* Stores the merged segment. A failure is only logged, because the small segments remain in the
 * archive. */
static void store_merged(struct stream *stream)
{
    struct error error;
    if (stream->merged_parts > 1 && !put_segment(stream, &stream->merged, &error)) {
        archiver_task_failed(stream->archiver, TASK_LOG, &error);
    }
    stream->merged_parts = 0;
}

/* Adds the batch that was just stored to the pending merged segment. A merged segment holds only
 * consecutive small batches, so a large batch, a step or a gap ends it. */
static void add_to_merged(struct stream *stream)
{
    const struct archive_batch *batch = &stream->batch;
    bool is_small = batch->entries.len < SMALL_BATCH_BYTES && !stream->ends_at_step;
    if (!is_small || !archive_link_equal(stream->merged.last, batch->previous)) {
        store_merged(stream);
    }
    if (!is_small) {
        return;
    }
    if (stream->merged_parts == 0) {
        archive_batch_reset(&stream->merged, batch->previous);
    }
    archive_batch_append(&stream->merged, batch);
    stream->merged_parts++;
    if (stream->merged_parts == MERGED_PARTS || stream->merged.entries.len >= FULL_BATCH_BYTES) {
        store_merged(stream);
    }
}

/* Stores the pending steps, last first, and removes each from the buffer once it is stored. */
static bool store_steps(struct stream *stream, struct error *error)
{
    struct buffer *steps = &stream->times.steps;
    for (struct archive_step step; steps->len > 0; steps->len -= sizeof step) {
        memcpy(&step, steps->data + steps->len - sizeof step, sizeof step);
        if (!archive_step_store(stream->archiver->log_store, stream->attachment.identity.timeline,
                                &step, error)) {
            return false;
        }
    }
    return true;
}

static bool store_batch(struct stream *stream, struct error *error)
{
    struct archive_batch *batch = &stream->batch;
    if (batch->count > 0 && !(store_steps(stream, error) && put_segment(stream, batch, error))) {
        return false;
    }
    struct archiver_state *state = archiver_lock(stream->archiver);
    if (batch->count > 0) {
        /* A batch without a preceding entry starts a new run. */
        if (batch->previous.index == 0) {
            state->run_first_index = batch->first_index;
        }
        if (state->first_written_index == 0) {
            state->first_written_index = batch->first_index;
        }
        state->run_last_index = batch->last.index;
        state->run_last_ms = batch->last_ms;
    }
    if (batch->last.index != 0 && stream->complete_ms > state->run_complete_ms) {
        state->run_complete_ms = stream->complete_ms;
    }
    archiver_unlock(stream->archiver);
    if (batch->count > 0) {
        add_to_merged(stream);
        archive_batch_reset(batch, batch->last);
        stream->ends_at_step = false;
    }
    return true;
}

/* ---- the thread ---- */

/* Chooses the timeline again. If the timeline or its cluster has changed, resets the stream and the
 * shared state, to continue at the end of that timeline's archived log. */
static bool reattach(struct stream *stream, struct error *error)
{
    struct attachment found;
    stream->attached_ms = archiver_now_ms();
    if (!attach(stream->archiver, &found, error)) {
        return false;
    }
    stream->needs_attach = false;
    if (found.identity.timeline == stream->attachment.identity.timeline &&
        found.identity.witness_incarnation == stream->attachment.identity.witness_incarnation) {
        return true;
    }
    store_merged(stream);
    stream->attachment = found;
    stream->times = (struct entry_times){.last_ms = found.last_ms, .steps = stream->times.steps};
    stream->source[0] = '\0';
    archive_batch_reset(&stream->batch, found.last);
    /* Until a node responds, estimate the archive's lag as the age of its last entry. */
    int64_t age_ms = found.last.index != 0 ? clock_wall_ms() - found.last_ms : 0;
    stream->complete_ms = archiver_now_ms() - (age_ms > 0 ? age_ms : 0);

    struct archiver_state *state = archiver_lock(stream->archiver);
    state->identity = found.identity;
    state->run_first_index = found.run_first_index;
    state->run_last_index = found.last.index;
    state->run_last_ms = found.last_ms;
    state->run_complete_ms = stream->complete_ms;
    state->base = (struct archive_base){0};
    state->has_successor = state->is_following = state->has_diverged = false;
    state->cluster_index = state->durable_index = state->first_written_index = 0;
    archiver_unlock(stream->archiver);
    cli_note(stream->archiver->cli, "archiving timeline %016" PRIx64 " to %s",
             found.identity.timeline, archive_store_name(stream->archiver->log_store));
    return true;
}

static bool confirm_timeline(struct stream *stream, struct error *error)
{
    struct archiver *archiver = stream->archiver;
    bool is_present =
        archive_timeline_confirm(archiver->log_store, &stream->attachment.origin, error);
    if (is_present || error->kind == ERROR_DAMAGED) {
        archiver_lock(archiver)->is_lost = !is_present;
        archiver_unlock(archiver);
    }
    return is_present;
}

static bool copy_once(struct stream *stream, struct error *error)
{
    struct archiver_state state;
    if (stream->attachment.identity.timeline != 0 && !confirm_timeline(stream, error)) {
        return false;
    }
    /* Retry the batch that the previous round could not store. */
    if (stream->batch.count > 0 && !store_batch(stream, error)) {
        return false;
    }
    archiver_copy_state(stream->archiver, &state);
    if (stream->attachment.identity.timeline == 0) {
        if (!reattach(stream, error)) {
            return false;
        }
    } else if ((stream->needs_attach || state.has_successor) &&
               archiver_now_ms() - stream->attached_ms >= REATTACH_MS) {
        /* If this fails, archiving continues on the current timeline. The read below reports any
         * problem with its nodes. */
        (void)reattach(stream, error);
    }
    bool is_read;
    do {
        is_read = read_from_any(stream, error);
    } while (is_read && !stream->is_caught_up && !stream->ends_at_step &&
             stream->batch.entries.len < FULL_BATCH_BYTES &&
             !atomic_load(&stream->archiver->is_cancelled));
    archiver_lock(stream->archiver)->is_following = is_read && stream->batch.last.index != 0;
    archiver_unlock(stream->archiver);
    /* Store the entries that were read, even if the last read failed. */
    return store_batch(stream, error) && is_read;
}

/* Returns true if the error should end the program. A configuration error is fatal only before the
 * first successful read. After that the archiver keeps retrying, so that metrics and alerts keep
 * working. */
static bool is_fatal(const struct stream *stream, const struct error *error)
{
    return !stream->has_streamed &&
           (error->kind == ERROR_PRECONDITION || error->kind == ERROR_NEWER);
}

void *log_stream_run(void *argument)
{
    struct archiver *archiver = argument;
    struct stream stream = {.archiver = archiver, .read_timeout_ms = NODE_TIMEOUT_MS};
    /* After the signal to stop, run one more round to store the latest entries. */
    for (bool is_last = false; !is_last;) {
        struct error error = {0};
        int64_t next_ms = archiver_now_ms() + archiver->interval_ms;
        is_last = atomic_load(&archiver->is_stopping);
        if (copy_once(&stream, &error)) {
            archiver_task_succeeded(archiver, TASK_LOG);
            if (!stream.is_caught_up) {
                next_ms = 0; /* continue without a pause */
            }
        } else if (is_fatal(&stream, &error)) {
            cli_fail(archiver->cli, EXIT_CODE_REFUSED, "%s", error.text);
            archiver_stop(archiver);
            break;
        } else {
            archiver_task_failed(archiver, TASK_LOG, &error);
            next_ms = archiver_now_ms() + RETRY_MS;
            is_last = atomic_load(&archiver->is_stopping); /* do not retry during shutdown */
        }
        archiver_sleep_until(archiver, next_ms);
    }
    archive_batch_free(&stream.batch);
    archive_batch_free(&stream.merged);
    buffer_free(&stream.times.steps);
    atomic_store(&archiver->has_stream_ended, true);
    return NULL;
}
