/*
 * log_service.c - the ReadLog handler, through which an archiver copies the Raft log.
 *
 * ReadLog returns only entries that this node has applied, so they are committed and durable. A
 * reply also describes the node's position: its applied index, its digest, the ledger time and the
 * age of its state. These four values are captured together before the log is read, so they all
 * refer to the same applied index.
 *
 * The entries are read from the log files in the thread pool. An archiver calls about once a
 * second, and the event loop's only work per entry is to encode the reply.
 */
#include "log_service.h"

#include <stdlib.h>

#include "holdfast/v1/cluster.pb-c.h"
#include "member_view.h"
#include "requests/proto_time.h"

#define RECORDS_PER_READ 512

struct log_read {
    struct pool_work work; /* must be the first member */
    struct log_service *service;
    struct rpc_call *call;
    uint64_t from_index;
    struct ledger_facts facts;
    bool has_age;
    uint64_t age_ms;

    /* The remaining members are written in the thread pool. */
    uint64_t previous_term;
    uint32_t previous_checksum;
    struct buffer entries; /* array of Holdfast__V1__LogEntry, without data pointers */
    size_t count;
    struct buffer data; /* the data of all entries, back to back */
    bool ok;
    struct error error;
};

/* ---- in the thread pool ---- */

/* Returns the ledger time of a command entry, or 0 for any other entry. */
static int64_t time_of(const struct log_record *record)
{
    struct ledger_entry_reader reader;
    struct error ignored; /* the entry has been applied, so it is valid */
    if (record->type != ENTRY_COMMAND || !ledger_entry_open(&reader, record->data, &ignored)) {
        return 0;
    }
    return reader.header.time_ms;
}

static bool is_full(const struct log_read *read)
{
    return read->data.len >= LIMIT_READ_LOG_BYTES || read->count == LIMIT_READ_LOG_ENTRIES;
}

/* Adds an entry to the reply. The entry just before from_index is an exception: the reply gets
 * only its term and checksum. */
static void add_record(struct log_read *read, const struct log_record *record)
{
    if (record->index < read->from_index) {
        read->previous_term = record->term;
        read->previous_checksum = crc32c(0, record->data.data, record->data.len);
        return;
    }
    Holdfast__V1__LogEntry entry = HOLDFAST__V1__LOG_ENTRY__INIT;
    entry.term = record->term;
    entry.type = record->type;
    entry.time_ms = time_of(record);
    entry.data.len = record->data.len;
    buffer_append(&read->entries, &entry, sizeof entry);
    buffer_append_bytes(&read->data, record->data);
    read->count++;
}

static void read_entries(struct pool_work *work)
{
    struct log_read *read = (struct log_read *)work;
    struct log_store *log = core_log(read->service->requests->core);
    struct log_record records[RECORDS_PER_READ];
    struct buffer memory = {0};
    uint64_t last = read->facts.applied_index;
    uint64_t next = read->from_index;
    if (next > log_store_first_index(log)) {
        next--; /* also read the previous entry, for previous_term and previous_checksum */
    }
    read->ok = true;
    while (next <= last && !is_full(read)) {
        /* Read the entries from `next` to `last` inclusive, but at most RECORDS_PER_READ at a
         * time. */
        size_t wanted =
            last - next < RECORDS_PER_READ ? (size_t)(last - next) + 1 : RECORDS_PER_READ;
        size_t count =
            log_store_read(log, next, wanted, LIMIT_READ_LOG_BYTES, records, &memory, &read->error);
        if (count == 0) {
            /* Nothing was read. That is an error, unless the entry has been trimmed from the
             * log. The client detects a trimmed entry from first_index in the reply. */
            read->ok = log_store_is_trimmed(log, next);
            break;
        }
        for (size_t i = 0; i < count && !is_full(read); i++, next++) {
            add_record(read, &records[i]);
        }
    }
    buffer_free(&memory);
}

/* ---- the reply ---- */

/* Points each entry at its bytes in read->data. This could not be done earlier, because that buffer
 * may move while it grows. */
static void attach_entries(struct log_read *read, Holdfast__V1__ReadLogResponse *response)
{
    Holdfast__V1__LogEntry *entries = (Holdfast__V1__LogEntry *)(void *)read->entries.data;
    size_t offset = 0;
    response->n_entries = read->count;
    response->entries = memory_alloc(read->count * sizeof *response->entries);
    for (size_t i = 0; i < read->count; i++) {
        entries[i].data.data = entries[i].data.len > 0 ? read->data.data + offset : NULL;
        offset += entries[i].data.len;
        response->entries[i] = &entries[i];
    }
}

struct ancestor_messages {
    Holdfast__V1__Ancestor messages[TIMELINE_ANCESTORS];
    Holdfast__V1__Ancestor *pointers[TIMELINE_ANCESTORS];
    Google__Protobuf__Timestamp times[TIMELINE_ANCESTORS];
    char ids[TIMELINE_ANCESTORS][CLUSTER_ID_TEXT_BYTES];
};

static void attach_ancestors(const struct ledger_timeline *timeline, struct ancestor_messages *out,
                             Holdfast__V1__ReadLogResponse *response)
{
    for (size_t i = 0; i < timeline->ancestor_count; i++) {
        const struct ledger_ancestor *ancestor = &timeline->ancestors[i];
        Holdfast__V1__Ancestor *message = &out->messages[i];
        holdfast__v1__ancestor__init(message);
        message->cluster_id = cluster_id_text(out->ids[i], ancestor->id);
        message->known_index = ancestor->known_index;
        message->left_at =
            ancestor->left_ms != 0 ? proto_time_to(&out->times[i], ancestor->left_ms) : NULL;
        out->pointers[i] = message;
    }
    response->n_ancestors = timeline->ancestor_count;
    response->ancestors = out->pointers;
}

static void reply(struct log_read *read)
{
    const struct core *core = read->service->requests->core;
    const struct applier *applier = core_applier(core);
    char digest[DIGEST_TEXT_BYTES];
    Google__Protobuf__Timestamp ledger_time;
    Google__Protobuf__Duration age;
    struct ancestor_messages ancestors;
    Holdfast__V1__Registration *nodes = memory_alloc(applier->node_count * sizeof *nodes);
    /* An array with one text buffer for each node. */
    char (*incarnations)[CLUSTER_ID_TEXT_BYTES] =
        memory_alloc(applier->node_count * sizeof *incarnations);
    Holdfast__V1__ReadLogResponse response = HOLDFAST__V1__READ_LOG_RESPONSE__INIT;
    response.cluster_id = (char *)(uintptr_t)read->service->guard->cluster;
    response.predecessor_cluster_id = (char *)(uintptr_t)read->service->guard->predecessor;
    response.node_id = core_node_id(core);
    response.first_index = log_store_first_index(core_log(core));
    response.applied_index = read->facts.applied_index;
    response.digest = digest_text(digest, read->facts.digest);
    response.ledger_time = proto_time_to(&ledger_time, read->facts.time_ms);
    response.age = read->has_age ? proto_duration_to(&age, read->age_ms) : NULL;
    response.previous_term = read->previous_term;
    response.previous_checksum = read->previous_checksum;
    response.n_registrations = applier->node_count;
    response.registrations = memory_alloc(applier->node_count * sizeof *response.registrations);
    for (size_t i = 0; i < applier->node_count; i++) {
        holdfast__v1__registration__init(&nodes[i]);
        nodes[i].node_id = applier->nodes[i].id;
        nodes[i].incarnation = cluster_id_text(incarnations[i], applier->nodes[i].incarnation);
        response.registrations[i] = &nodes[i];
    }
    attach_entries(read, &response);
    attach_ancestors(&applier->timeline, &ancestors, &response);
    requests_reply(read->call, &response.base);
    free((void *)response.entries);
    free((void *)response.registrations);
    free(incarnations);
    free(nodes);
}

static void read_done(struct pool_work *work)
{
    struct log_read *read = (struct log_read *)work;
    struct core *core = read->service->requests->core;
    read->service->is_reading = false;
    if (read->ok) {
        reply(read);
    } else {
        if (read->error.kind == ERROR_DAMAGED && core_is_working(core)) {
            /* Report the damage. The result says whether trimming the log can repair it, and is
             * ignored: a failed read for an archiver is no reason to stop the node. */
            (void)damage_report_log_read(core, &read->error);
        }
        rpc_call_fail(read->call, RPC_FAILED_PRECONDITION, "cannot read the log: %s",
                      read->error.text);
    }
    buffer_free(&read->entries);
    buffer_free(&read->data);
    free(read);
    core_work_ended(core);
}

static void start_reading(const struct log_read *prepared)
{
    struct log_service *service = prepared->service;
    struct error error;
    if (service->is_reading) {
        rpc_call_set_not_overload(prepared->call);
        rpc_call_fail(prepared->call, RPC_RESOURCE_EXHAUSTED,
                      "another client is reading the log of this node; try again");
        return;
    }
    struct log_read *read = memory_copy(prepared, sizeof *prepared);
    read->work = (struct pool_work){read_entries, read_done};
    service->is_reading = core_work_start(service->requests->core, &read->work, &error);
    if (!service->is_reading) {
        rpc_call_fail(read->call, RPC_UNAVAILABLE, "cannot read the log: %s", error.text);
        free(read);
    }
}

void log_service_read(void *context, struct rpc_call *call, struct bytes message)
{
    struct log_service *service = context;
    struct core *core = service->requests->core;
    const Holdfast__V1__ReadLogRequest *request = requests_decode(
        service->requests, call, &holdfast__v1__read_log_request__descriptor, message);
    if (request == NULL) {
        return;
    }
    if (request->retain_from_index != 0 && request->reader_id == 0) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "retain_from_index requires a reader_id");
        return;
    }
    if (core_removed_index(core) != 0) { /* it learns of no revoked token */
        peers_refuse_call(service->requests->peers, call, "");
        return;
    }
    if (request->retain_from_index != 0) {
        log_holds_set(core, request->reader_id, request->retain_from_index);
    }
    if (!core_is_working(core) || !core_has_usable_state(core)) {
        rpc_call_fail(call, RPC_UNAVAILABLE,
                      "this node is stopping or repairing its state: use another node");
        return;
    }
    struct log_read read = {.service = service,
                            .call = call,
                            .from_index = request->from_index,
                            .facts = *core_facts(core)};
    read.has_age = core_state_age(core, &read.age_ms);
    if (read.from_index == 0) { /* the client wants only this node's position, and no entries */
        reply(&read);
    } else {
        start_reading(&read);
    }
}
