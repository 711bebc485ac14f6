/* archiver.c - the helpers shared by the archiver's threads. See archiver.h. */
#include "archiver.h"

#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

/* A persistent failure is logged again after REPEAT_MS, or after REPEAT_CHANGED_MS if its message
 * has changed. */
#define REPEAT_MS         60000
#define REPEAT_CHANGED_MS 5000

static const char *const task_names[TASKS] = {"archiving the log", "the base backup", "pruning"};

int64_t archiver_now_ms(void)
{
    return (int64_t)(clock_now_ns() / 1000000);
}

void archiver_copy_state(struct archiver *archiver, struct archiver_state *state)
{
    pthread_mutex_lock(&archiver->lock);
    *state = archiver->state;
    pthread_mutex_unlock(&archiver->lock);
}

struct archiver_state *archiver_lock(struct archiver *archiver)
{
    pthread_mutex_lock(&archiver->lock);
    return &archiver->state;
}

static void print_durable(const struct archiver_state *state)
{
    char id[17];
    struct buffer line = {0};
    struct json json = json_into(&line);
    snprintf(id, sizeof id, "%016" PRIx64, state->identity.timeline);
    json_object_begin(&json);
    json_field_text(&json, "timeline", id);
    json_field_uint(&json, "durable_index", state->durable_index);
    json_field_time(&json, "durable_time", state->run_last_ms);
    json_object_end(&json);
    cli_print_line(&line);
    stdout_flush();
    buffer_free(&line);
}

void archiver_unlock(struct archiver *archiver)
{
    struct archiver_state *state = &archiver->state;
    /* durable_index is the last index that a restore would reach. It is 0 if the timeline has
     * disappeared from the archive. It advances to the end of the archived log only if the archive
     * has a base backup and every entry after that backup. */
    if (state->is_lost) {
        state->durable_index = 0;
    } else if (archiver_has_base(state)) {
        bool has_advanced = state->run_last_index > state->durable_index;
        state->durable_index = state->run_last_index;
        state->durable_complete_ms = state->run_complete_ms;
        if (has_advanced && archiver->cli->output == OUTPUT_JSON) {
            print_durable(state);
        }
    }
    pthread_mutex_unlock(&archiver->lock);
}

bool archiver_sleep_until(struct archiver *archiver, int64_t monotonic_ms)
{
    const struct timespec until = {.tv_sec = monotonic_ms / 1000,
                                   .tv_nsec = monotonic_ms % 1000 * 1000000};
    pthread_mutex_lock(&archiver->lock);
    /* The wait returns 0 if it was woken early, and is then repeated. */
    while (!atomic_load(&archiver->is_stopping) &&
           pthread_cond_timedwait(&archiver->changed, &archiver->lock, &until) == 0) {
    }
    pthread_mutex_unlock(&archiver->lock);
    return !atomic_load(&archiver->is_stopping);
}

void archiver_stop(struct archiver *archiver)
{
    pthread_mutex_lock(&archiver->lock);
    atomic_store(&archiver->is_stopping, true);
    pthread_cond_broadcast(&archiver->changed);
    pthread_mutex_unlock(&archiver->lock);
}

void archiver_task_failed(struct archiver *archiver, enum task task, const struct error *error)
{
    struct error *last = &archiver->failures[task].last;
    int64_t elapsed_ms = archiver_now_ms() - archiver->failures[task].logged_ms;
    bool is_changed = strcmp(last->text, error->text) != 0;
    struct archiver_state *state = archiver_lock(archiver);
    state->errors[task]++;
    if (error->kind == ERROR_DAMAGED) {
        state->damage_count++;
    }
    archiver_unlock(archiver);
    if (last->text[0] == '\0' || elapsed_ms >= (is_changed ? REPEAT_CHANGED_MS : REPEAT_MS)) {
        cli_note(archiver->cli, "%s failed%s: %s", task_names[task],
                 atomic_load(&archiver->is_stopping) ? "" : " and will be retried", error->text);
        *last = *error;
        archiver->failures[task].logged_ms = archiver_now_ms();
    }
}

void archiver_found_damage(struct archiver *archiver, const struct error *damage,
                           const char *remedy)
{
    archiver_lock(archiver)->damage_count++;
    archiver_unlock(archiver);
    cli_note(archiver->cli, "%s; %s", damage->text, remedy);
}

void archiver_task_succeeded(struct archiver *archiver, enum task task)
{
    if (archiver->failures[task].last.text[0] != '\0') {
        cli_note(archiver->cli, "%s works again", task_names[task]);
        archiver->failures[task].last.text[0] = '\0';
    }
}

/* A run is a sequence of log segments without a gap. Returns the first index of the last run. */
uint64_t timeline_run_first_index(const struct archive_timeline *timeline)
{
    uint64_t first = 0;
    uint64_t last = 0;
    for (size_t i = 0; i < timeline->segment_count; i++) {
        const struct archive_segment *segment = &timeline->segments[i];
        bool starts_run = first == 0 || segment->first_index > last + 1;
        if (starts_run) {
            first = segment->first_index;
        }
        if (segment->last_index > last) {
            last = segment->last_index;
        }
    }
    return first;
}

uint64_t cluster_id_of(const char *text)
{
    return strtoull(text, NULL, 16);
}

bool descends_from(const hf_log *log, uint64_t timeline)
{
    bool descends = cluster_id_of(log->predecessor_cluster_id) == timeline;
    for (size_t i = 0; i < log->ancestor_count; i++) {
        descends |= cluster_id_of(log->ancestors[i].cluster_id) == timeline;
    }
    return descends && timeline != 0;
}

bool is_other_cluster(const struct identity *identity, uint64_t known_index, const hf_log *log)
{
    if (cluster_id_of(log->cluster_id) != identity->timeline) {
        return true;
    }
    /* A re-created cluster can have the same id. To tell the two apart, the archive stores the id
     * and the random incarnation of one node, called the witness. In the archived cluster, the node
     * with that id has that incarnation. */
    for (size_t i = 0; i < log->registration_count; i++) {
        if (log->registrations[i].node_id == identity->witness_node_id) {
            return log->registrations[i].incarnation != identity->witness_incarnation;
        }
    }
    /* The replying node has no registration of the witness. If that node has not applied
     * known_index yet, it may merely lag behind. Otherwise it belongs to another cluster. */
    return identity->witness_node_id != 0 && log->applied_index >= known_index;
}

bool node_call_failed(const char *endpoint, hf_verdict verdict, const char *message,
                      struct error *error)
{
    const char *cause = message;
    int len = verdict == HF_UNREACHABLE ? cli_error_cause(message, &cause) : (int)strlen(message);
    return error_set(error, "%s: %.*s%s", endpoint, len, cause,
                     verdict == HF_DENIED ? "; the archiver needs a token with the backup role"
                                          : "");
}
