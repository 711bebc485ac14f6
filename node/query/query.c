/*
 * query.c - the table of read methods, and the steps that they share.
 *
 * A read decodes its request, queries the ledger, builds the response in an arena and encodes it.
 * Decoding cannot fail, because the request has already passed query_check.
 *
 * To add a read, define its messages in ledger.proto, add an entry to proto/methods.toml, and write
 * the function query_run_<name>.
 */
#include "query.h"

#include <assert.h>

#include "query_parts.h"
#include "query_report.h"
#include "requests/message_check.h"
#include "requests/proto_time.h"
#include "requests/version_refusal.h"
#include "sealed_token.h"

struct query {
    const ProtobufCMessageDescriptor *request;
    /* Offsets of the freshness fields that every read request has. */
    size_t consistency_offset;
    size_t min_log_index_offset;
    size_t max_age_offset;
    bool (*check)(const void *request, struct error *error); /* may be NULL */
    bool (*run)(struct query_run *run, const void *request);
    bool needs_view; /* a slow read, which runs in the thread pool on a snapshot of the state */
    /* The minimum ledger version for this read. */
    unsigned since;
    const struct query_field *fields;
};

/* One row for each read. QUERIES is generated from proto/methods.toml. Its variable arguments are
 * the rules for the request's fields, and {0} ends that list. */
static const struct query queries[] = {
#define X(Name, name, since, slow, check, ...)                                                     \
    {&holdfast__v1__##name##_request__descriptor,                                                  \
     offsetof(Holdfast__V1__##Name##Request, consistency),                                         \
     offsetof(Holdfast__V1__##Name##Request, min_log_index),                                       \
     offsetof(Holdfast__V1__##Name##Request, max_age),                                             \
     check,                                                                                        \
     query_run_##name,                                                                             \
     slow,                                                                                         \
     since,                                                                                        \
     (const struct query_field[]){__VA_ARGS__, {0}}},
    QUERIES(X)
#undef X
};

const struct query *query_of(const ProtobufCMessageDescriptor *request)
{
    for (size_t i = 0; i < sizeof queries / sizeof queries[0]; i++) {
        if (queries[i].request == request) {
            return &queries[i];
        }
    }
    return NULL;
}

bool query_needs_view(const struct query *query)
{
    return query->needs_view;
}

bool query_allows_trial(const struct query *query)
{
    return query->run == query_run_get_stock || query->run == query_run_batch_get_stock ||
           query->run == query_run_get_availability;
}

static void *decode(const struct query *query, struct arena *arena, struct bytes request)
{
    return protobuf_c_message_unpack(query->request, &arena->allocator, request.len, request.data);
}

static bool read_max_age(const Google__Protobuf__Duration *max_age, uint64_t *max_age_ms,
                         struct error *error)
{
    int64_t ms = 0;
    if (max_age != NULL &&
        (!proto_duration_from(max_age->seconds, max_age->nanos, "max_age", &ms, error) || ms == 0 ||
         ms > LIMIT_SUMMARY_AGE_MS)) {
        return error_set(error,
                         "max_age must be from 1 ms to %d s; omit it for a linearizable read",
                         LIMIT_SUMMARY_AGE_MS / 1000);
    }
    *max_age_ms = (uint64_t)ms;
    return true;
}

bool query_check(const struct query *query, struct arena *arena, struct bytes request,
                 struct query_freshness *freshness, struct error *error)
{
    arena_reset(arena);
    if (!message_check(query->request, request, error)) {
        return false;
    }
    /* The request's type varies, so its freshness fields are found by their byte offsets. */
    const char *decoded = decode(query, arena, request);
    if (decoded == NULL) {
        return error_set(error, "cannot decode %s", query->request->short_name);
    }
    const void *consistency = decoded + query->consistency_offset;
    const void *min_log_index = decoded + query->min_log_index_offset;
    const void *max_age = decoded + query->max_age_offset;
    bool stale =
        *(const Holdfast__V1__Consistency *)consistency == HOLDFAST__V1__CONSISTENCY__STALE;
    freshness->consistency = stale ? READ_STALE : READ_LINEARIZABLE;
    freshness->min_index = *(const uint64_t *)min_log_index;
    if (!read_max_age(*(Google__Protobuf__Duration *const *)max_age, &freshness->max_age_ms,
                      error)) {
        return false;
    }
    if (!query_check_fields((const void *)decoded, query->fields, error) ||
        (query->check != NULL && !query->check(decoded, error))) {
        return false;
    }
    if (query->request == &holdfast__v1__get_report_request__descriptor) {
        uint64_t page_index = query_report_min_index((const void *)decoded, arena);
        freshness->min_index =
            page_index > freshness->min_index ? page_index : freshness->min_index;
        /* In a STALE report, max_age limits only the reuse of an earlier result. Released
         * dashboards rely on getting an answer without a leader. */
        freshness->max_age_ms = stale ? 0 : freshness->max_age_ms;
    }
    return true;
}

const void *query_read_request(const struct query *query, struct arena *arena, struct bytes request,
                               const ProtobufCMessageDescriptor **type)
{
    arena_reset(arena);
    *type = query->request;
    return decode(query, arena, request);
}

/* Picks the later of two ledger times. The time stored in the ledger advances only with writes, so
 * on an idle cluster the node's own estimate is later. */
static int64_t later(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

/* Replaces a sealed page_token in the decoded request with the token inside it. A scoped caller
 * may not choose a cursor: by bisection, the ends of its pages would reveal hidden keys. Reports
 * have plain tokens, because the caller may read all their rows. */
static bool unseal_page_token(const struct query *query, struct query_run *run, void *decoded)
{
    const ProtobufCFieldDescriptor *field =
        protobuf_c_message_descriptor_get_field_by_name(query->request, "page_token");
    if (field == NULL || query->run == query_run_get_report) {
        return true;
    }
    char **token = (char **)(void *)((char *)decoded + field->offset);
    if (sealed_token_has_format(*token)) {
        *token = sealed_token_open(run->arena, run->page_keys, *token, run->error);
    } else if ((*token)[0] != '\0' && run->scoped_caller != NULL && run->page_keys != NULL) {
        return error_refuse(run->error, ERROR_ARGUMENT,
                            "page_token was not issued to a user with a scope. Use the "
                            "next_page_token of the previous response, or start the list again");
    }
    return *token != NULL;
}

enum query_outcome query_run(const struct query *query, struct arena *arena, struct arena *replies,
                             const struct query_state *state, struct bytes request,
                             struct buffer *response, struct error *error)
{
    arena_reset(arena);
    arena_reset(replies);
    Google__Protobuf__Duration age;
    struct query_run run = {
        .arena = replies,
        .ledger = state->ledger,
        .applied_index = state->applied_index,
        .now_ms = later(state->now_ms, ledger_time_ms(state->ledger)),
        .age = state->age_ms != NULL ? proto_duration_to(&age, *state->age_ms) : NULL,
        .breaks = state->breaks,
        .scoped_caller = state->scoped_caller,
        .page_keys = state->page_keys,
        .report = state->report,
        .lookups = state->lookups,
        .hot_reads = state->hot_reads,
        .response = response,
        .error = error,
    };
    void *decoded = decode(query, arena, request);
    assert(decoded != NULL);
    unsigned since = query_fields_since(decoded, query->fields);
    if (since < query->since) {
        since = query->since;
    }
    if (since > ledger_version(state->ledger)) {
        version_refuse(error, query->request->short_name, since, ledger_version(state->ledger));
        return QUERY_REFUSED;
    }
    if (unseal_page_token(query, &run, decoded) && query->run(&run, decoded)) {
        return QUERY_DONE;
    }
    return error->kind == ERROR_ARGUMENT ? QUERY_REFUSED : QUERY_FAILED;
}
