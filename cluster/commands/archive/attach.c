/*
 * attach.c - see attach.h. Only the configured endpoints are asked.
 */
#include "attach.h"

#include <inttypes.h>

#include "archive/maintain.h"

struct question {
    hf_client *client;
    const char *endpoint;
    hf_log *log;
};

static void ask(void *item)
{
    struct question *question = item;
    const hf_call_options options = {.timeout_ms = NODE_TIMEOUT_MS};
    hf_verdict verdict =
        hf_read_log(question->client, question->endpoint, 0, NULL, &options, &question->log);
    (void)verdict; /* it is in the reply */
}

bool refuse_other_cluster(const struct archiver *archiver, const char *endpoint, const hf_log *log,
                          bool has_same_id, struct error *error)
{
    return error_refuse(error, ERROR_PRECONDITION,
                        "%s belongs to cluster %s, %s %s. If it has lost its data, restore it from "
                        "the archive; otherwise archive it to an empty destination",
                        endpoint, log->cluster_id,
                        has_same_id ? "which was re-created or rolled back: its history differs "
                                      "from the one in"
                                    : "which is not the cluster, or a restored copy of the "
                                      "cluster, that is archived in",
                        archive_store_name(archiver->log_store));
}

static struct identity identity_of(const struct archive_timeline *timeline)
{
    return (struct identity){timeline->id, timeline->witness_node_id, timeline->witness_incarnation,
                             timeline->creator};
}

static bool is_acceptable(const struct archiver *archiver, const struct archive_catalog *catalog,
                          const struct question *question, struct error *error)
{
    const hf_log *log = question->log;
    if (log->verdict != HF_OK) {
        node_call_failed(question->endpoint, log->verdict, log->message, error);
        return false;
    }
    const struct archive_timeline *timeline =
        archive_catalog_find(catalog, cluster_id_of(log->cluster_id));
    if (timeline != NULL && timeline->sequence != 0) {
        const struct identity identity = identity_of(timeline);
        return !is_other_cluster(&identity, timeline->last_index + 1, log) ||
               refuse_other_cluster(archiver, question->endpoint, log, true, error);
    }
    /* A node that has just joined learns the predecessor with its first entries. */
    if (log->registration_count == 0) {
        return error_set(error, "%s: the cluster has not elected its first leader yet",
                         question->endpoint);
    }
    return catalog->timeline_count == 0 || timeline != NULL ||
           archive_catalog_find(catalog, cluster_id_of(log->predecessor_cluster_id)) != NULL ||
           refuse_other_cluster(archiver, question->endpoint, log, false, error);
}

/* A restored cluster has higher indexes than its predecessor, so it is preferred. */
static const hf_log *choose_node(const struct archiver *archiver,
                                 const struct archive_catalog *catalog,
                                 const struct question *questions, struct error *error)
{
    const hf_log *best = NULL;
    size_t denied = 0;
    *error = (struct error){0};
    for (size_t i = 0; i < archiver->endpoints.count; i++) {
        const hf_log *log = questions[i].log;
        struct error why;
        denied += log->verdict == HF_DENIED;
        if (is_acceptable(archiver, catalog, &questions[i], &why)) {
            best = best == NULL || log->applied_index > best->applied_index ? log : best;
        } else if (error->kind != ERROR_PRECONDITION) {
            *error = why;
        }
    }
    if (denied == archiver->endpoints.count) {
        error->kind = ERROR_PRECONDITION;
    }
    return best;
}

/* Makes the timeline the latest one. */
static bool store_origin(struct archiver *archiver, const struct archive_catalog *catalog,
                         const hf_log *log, struct archive_timeline *timeline, struct error *error)
{
    size_t count = catalog->timeline_count;
    timeline->sequence = count > 0 ? catalog->timelines[count - 1].sequence + 1 : 1;
    timeline->predecessor = cluster_id_of(log->predecessor_cluster_id);
    timeline->witness_node_id = log->registrations[0].node_id;
    timeline->witness_incarnation = log->registrations[0].incarnation;
    timeline->creator = archiver->writer;
    return archive_timeline_create(archiver->log_store, timeline, error);
}

static bool note_last(void *context, const struct archive_entry *entry, struct error *error)
{
    struct attachment *attachment = context;
    (void)error;
    attachment->last = archive_link_of(entry);
    attachment->last_ms = entry->time_ms;
    return true;
}

static bool resume_timeline(struct archiver *archiver, const struct archive_timeline *timeline,
                            struct attachment *attachment, struct error *error)
{
    const struct archive_segment *last = NULL;
    struct archive_link previous;
    *attachment =
        (struct attachment){.identity = identity_of(timeline), .known_index = timeline->last_index};
    for (size_t i = 0; i < timeline->segment_count; i++) {
        if (last == NULL || timeline->segments[i].last_index >= last->last_index) {
            last = &timeline->segments[i];
        }
    }
    if (last == NULL) {
        return true;
    }
    if (archive_segment_read(archiver->log_store, timeline->id, last, &previous, note_last,
                             attachment, error)) {
        attachment->run_first_index = timeline_run_first_index(timeline);
        return true;
    }
    if (error->kind == ERROR_DAMAGED) {
        verb_note(archiver->verb, "%s; continuing with a new base backup", error->text);
    }
    return error->kind == ERROR_DAMAGED;
}

static bool attach_to(struct archiver *archiver, const struct archive_catalog *catalog,
                      const hf_log *log, struct attachment *attachment, struct error *error)
{
    uint64_t id = cluster_id_of(log->cluster_id);
    const struct archive_timeline *found = archive_catalog_find(catalog, id);
    struct archive_timeline timeline =
        found != NULL ? *found
                      : (struct archive_timeline){.id = id, .last_index = log->applied_index};
    if (timeline.sequence == 0) {
        return store_origin(archiver, catalog, log, &timeline, error) &&
               resume_timeline(archiver, &timeline, attachment, error);
    }
    uint64_t latest = catalog->timelines[catalog->timeline_count - 1].id;
    if (id != latest) {
        verb_note(
            archiver->verb,
            "warning: a restore uses the later timeline %016" PRIx64 " by default, not this "
            "cluster's. If this cluster is the one in service, restore with --timeline %016" PRIx64
            ", or archive it to an empty destination",
            latest, id);
    }
    return resume_timeline(archiver, &timeline, attachment, error);
}

bool attach(struct archiver *archiver, struct attachment *attachment, struct error *error)
{
    struct question questions[LIMIT_CLIENT_GIVEN_ENDPOINTS];
    struct archive_catalog catalog = {0};
    size_t count = archiver->endpoints.count;
    if (!archive_create(archiver->log_store, error) ||
        !archive_catalog_load(archiver->log_store, &catalog, error)) {
        archive_catalog_free(&catalog);
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        questions[i] = (struct question){archiver->verb->client, archiver->endpoints.each[i], NULL};
    }
    nodes_ask_each(ask, questions, count, sizeof *questions);
    const hf_log *log = choose_node(archiver, &catalog, questions, error);
    bool attached = log != NULL && attach_to(archiver, &catalog, log, attachment, error);
    for (size_t i = 0; i < count; i++) {
        hf_free(questions[i].log);
    }
    archive_catalog_free(&catalog);
    return attached;
}
