/*
 * attach.c - chooses the timeline to archive to. See attach.h. Only the configured endpoints are
 * queried, not discovered nodes.
 *
 * A timeline is the archived history of one cluster. Two objects in the archive describe a
 * timeline:
 * - The origin identifies the cluster. It includes the registration of one node, the "witness",
 *   which distinguishes the cluster from a re-created one with the same id.
 * - The fork object records how far the other timelines had advanced when this one was created.
 *
 * Restoring or recovering a cluster creates a new cluster. The earlier clusters in such a chain are
 * the ancestors of the new one.
 */
#include "attach.h"

#include <inttypes.h>
#include <stdlib.h>

#include "archive/divergence.h"
#include "archive/maintain.h"

struct log_query {
    hf_client *client;
    const char *endpoint;
    hf_log *log;
};

static void query_node(void *item)
{
    struct log_query *log_query = item;
    const hf_call_options options = {.timeout_ms = NODE_TIMEOUT_MS};
    /* Index 0 asks only for the node's identity and log position, without any entries. */
    hf_verdict verdict =
        hf_read_log(log_query->client, log_query->endpoint, 0, NULL, &options, &log_query->log);
    (void)verdict; /* the reply contains the verdict too */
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
                                    : "which is neither the archived cluster nor its successor (a "
                                      "rehearsal does not count as a successor). The archive is",
                        archive_store_name(archiver->log_store));
}

static struct identity identity_of(const struct archive_timeline *timeline)
{
    return (struct identity){timeline->id, timeline->witness_node_id, timeline->witness_incarnation,
                             timeline->creator};
}

/* Returns true if the node's cluster may be archived here: the archive is empty, has a timeline for
 * this cluster, or has one for an ancestor of this cluster. */
static bool is_acceptable(const struct archiver *archiver, const struct archive_catalog *catalog,
                          const struct log_query *log_query, struct error *error)
{
    const hf_log *log = log_query->log;
    if (log->verdict != HF_OK) {
        node_call_failed(log_query->endpoint, log->verdict, log->message, error);
        return false;
    }
    const struct archive_timeline *timeline =
        archive_catalog_find(catalog, cluster_id_of(log->cluster_id));
    /* A nonzero sequence number means that the timeline's origin is stored. The node must then
     * match the identity in that origin. */
    if (timeline != NULL && timeline->sequence != 0) {
        const struct identity identity = identity_of(timeline);
        return !is_other_cluster(&identity, timeline->last_index + 1, log) ||
               refuse_other_cluster(archiver, log_query->endpoint, log, true, error);
    }
    /* Nodes register themselves in the cluster's first log entries. A node that reports no
     * registrations has not applied those entries, so it does not know its cluster's ancestors
     * yet. */
    if (log->registration_count == 0) {
        return error_set(error, "%s: the cluster has not elected its first leader yet",
                         log_query->endpoint);
    }
    bool is_related = catalog->timeline_count == 0 || timeline != NULL;
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        is_related |= descends_from(log, catalog->timelines[i].id);
    }
    return is_related || refuse_other_cluster(archiver, log_query->endpoint, log, false, error);
}

/* Returns the reply of the acceptable node with the highest applied index, or NULL if no node is
 * acceptable. A restored cluster has higher indexes than its predecessor, so it wins if both
 * answer. */
static const hf_log *choose_node(const struct archiver *archiver,
                                 const struct archive_catalog *catalog,
                                 const struct log_query *queries, struct error *error)
{
    const hf_log *best = NULL;
    size_t denied = 0;
    *error = (struct error){0};
    for (size_t i = 0; i < archiver->endpoints.count; i++) {
        const hf_log *log = queries[i].log;
        struct error why;
        if (log->verdict == HF_DENIED) {
            denied++;
        }
        if (is_acceptable(archiver, catalog, &queries[i], &why)) {
            if (best == NULL || log->applied_index > best->applied_index) {
                best = log;
            }
        } else if (error->kind != ERROR_PRECONDITION) {
            /* Report the last error, but never replace a permanent one (ERROR_PRECONDITION). */
            *error = why;
        }
    }
    /* If every node denied access, mark the error as permanent. */
    if (denied == archiver->endpoints.count) {
        error->kind = ERROR_PRECONDITION;
    }
    return best;
}

/* Stores the fork object of a new timeline. The object needs the time at which each ancestor was
 * replaced by its successor (left_at_ms). A recovery by an earlier release did not store that time.
 * The node's current ledger time is then used as an upper bound. */
static bool store_fork(struct archiver *archiver, const struct archive_catalog *catalog,
                       const hf_log *log, struct error *error)
{
    size_t count = log->ancestor_count;
    struct archive_ancestor *ancestors = memory_zalloc((count + 1) * sizeof *ancestors);
    int64_t left_ms = log->ledger_time_ms;
    for (size_t i = 0; i < count; i++) {
        const hf_ancestor *ancestor = &log->ancestors[i];
        /* The list runs from the newest ancestor to the oldest. An ancestor without a time gets the
         * time of the previous list entry, which is an upper bound. */
        if (ancestor->left_at_ms != 0) {
            left_ms = ancestor->left_at_ms;
        }
        ancestors[i] = (struct archive_ancestor){cluster_id_of(ancestor->cluster_id),
                                                 ancestor->known_index, left_ms};
    }
    /* This cluster was created when its newest ancestor, ancestors[0], was replaced. If there is no
     * ancestor, left_ms is still the current ledger time. */
    bool stored =
        archive_fork_store(archiver->log_store, catalog, cluster_id_of(log->cluster_id),
                           count > 0 ? ancestors[0].left_ms : left_ms, ancestors, count, error);
    free(ancestors);
    return stored;
}

/* Stores the timeline's origin with the next sequence number, which makes it the latest
 * timeline. */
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

static bool record_last_entry(void *context, const struct archive_entry *entry, struct error *)
{
    struct attachment *attachment = context;
    attachment->last = archive_link_of(entry);
    attachment->last_ms = entry->time_ms;
    return true;
}

/* Fills in `attachment`, so that archiving resumes after the timeline's last entry. If there is no
 * such entry, or it is damaged, attachment->last stays zero. Archiving then starts a new run of
 * consecutive entries. */
static bool resume_timeline(struct archiver *archiver, const struct archive_timeline *timeline,
                            struct attachment *attachment, struct error *error)
{
    uint64_t last_index = 0;
    *attachment = (struct attachment){
        .identity = identity_of(timeline),
        .origin = {.id = timeline->id,
                   .sequence = timeline->sequence,
                   .predecessor = timeline->predecessor,
                   .witness_node_id = timeline->witness_node_id,
                   .witness_incarnation = timeline->witness_incarnation,
                   .creator = timeline->creator},
        .known_index = timeline->last_index,
    };
    for (size_t i = 0; i < timeline->segment_count; i++) {
        if (timeline->segments[i].last_index > last_index) {
            last_index = timeline->segments[i].last_index;
            attachment->last_ms = timeline->segments[i].last_ms;
        }
    }
    if (last_index == 0) {
        return true;
    }
    if (archive_log_read_range(archiver->log_store, timeline, last_index, last_index,
                               record_last_entry, attachment, error)) {
        attachment->run_first_index = timeline_run_first_index(timeline);
        return true;
    }
    /* A damaged last entry is not a failure, because archiving can start a new run. */
    if (error->kind == ERROR_DAMAGED) {
        archiver_found_damage(archiver, error, "continuing with a new base backup");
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
    if (found == NULL && !store_fork(archiver, catalog, log, error)) {
        return false;
    }
    bool has_origin = timeline.sequence != 0;
    if (!has_origin && !store_origin(archiver, catalog, log, &timeline, error)) {
        return false;
    }
    return resume_timeline(archiver, &timeline, attachment, error);
}

bool attach(struct archiver *archiver, struct attachment *attachment, struct error *error)
{
    struct log_query queries[LIMIT_CLIENT_GIVEN_ENDPOINTS];
    struct archive_catalog catalog = {0};
    size_t count = archiver->endpoints.count;
    if (!archive_resume(archiver->log_store, error) ||
        !archive_catalog_load(archiver->log_store, &catalog, error)) {
        archive_catalog_free(&catalog);
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        queries[i] = (struct log_query){archiver->cli->client, archiver->endpoints.each[i], NULL};
    }
    run_in_parallel(query_node, queries, count, sizeof *queries);
    const hf_log *log = choose_node(archiver, &catalog, queries, error);
    bool attached = log != NULL && attach_to(archiver, &catalog, log, attachment, error);
    for (size_t i = 0; i < count; i++) {
        hf_free(queries[i].log);
    }
    archive_catalog_free(&catalog);
    return attached;
}
