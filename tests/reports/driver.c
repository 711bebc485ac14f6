/*
 * driver.c - a ledger in memory whose clock the test sets. Each line of input gets one of output:
 *
 *   at MS          sets the time
 *   report JSON    GetReport, as a node runs it: the reply as JSON, or {"error": ...}
 *   wait-for JSON  the log index that a node would wait for before it runs that GetReport
 *   memory R C W   empties the caches, and sets the bytes for rows, the cache and working memory
 *   duration MS    sets how long each scan takes
 *   replace        tells the caches that a snapshot has replaced the state
 *   scans          the number of scans so far, which tests compare before and after a report
 *   anything else  a step of the scripts in tests/unit/ledger/fixture.h: its verdict
 *
 * With the argument "released", the ledger stays at version 3.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fixture.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "message_json.h"
#include "query/query.h"
#include "query/report_reuse.h"

static struct report_reuse *reuse;
static uint64_t state_generation;
static uint64_t scan_ms;
static unsigned scans;
static const struct store_ops *store_ops;

/* Counts the passes over the stock levels. Only the first batch of a pass starts at a key
 * without a zero byte, because the later ones start after a stock level's key. */
static bool count_scan(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                       store_visit visit, void *context, struct error *error)
{
    scans += kind == LEDGER_KIND_STOCK && (from.len == 0 || memchr(from.data, 0, from.len) == NULL);
    return store_ops->scan(store, kind, from, to, visit, context, error);
}

static void set_memory(const char *sizes)
{
    struct memory_plan plan = {0};
    char *rest;
    plan.report_rows = strtoull(sizes, &rest, 10);
    plan.report_cache = strtoull(rest, &rest, 10);
    plan.report_work = strtoull(rest, &rest, 10);
    if (reuse != NULL) {
        report_reuse_free(reuse);
    }
    reuse = report_reuse_new(&plan);
}

/* Answers a validated request, and then refreshes its summary if that is due. */
static bool answer(struct fixture *fixture, struct arena *arena, struct arena *replies,
                   struct bytes request, struct buffer *reply, struct error *error)
{
    const ProtobufCMessageDescriptor *type = &holdfast__v1__get_report_request__descriptor;
    const struct query *query = query_of(type);
    const struct report_moment now = {.now_ms = (uint64_t)fixture->time_ms,
                                      .state_generation = state_generation};
    struct ledger_store store = memory_store_interface(fixture->store);
    struct store_ops counting = *store.ops;
    store_ops = store.ops;
    counting.scan = count_scan;
    struct ledger *ledger = ledger_open((struct ledger_store){&counting, store.store}, error);
    assert_non_null(ledger);

    report_reuse_upkeep(reuse, now.now_ms);
    const Holdfast__V1__GetReportRequest *message =
        query_read_request(query, arena, request, &type);
    bool is_current =
        message->cut_off != nullptr && message->consistency != HOLDFAST__V1__CONSISTENCY__STALE;
    struct report_use use = report_use_begin(reuse, &message->base, replies, now);
    const struct query_state state = {.ledger = ledger,
                                      .applied_index = fixture->index,
                                      .now_ms = fixture->time_ms,
                                      .age_ms = is_current ? nullptr : &use.age_ms,
                                      .report = &use.source};
    bool ok = query_run(query, arena, replies, &state, request, reply, error) == QUERY_DONE;
    if (ok && use.is_summary && use.source.cached != NULL && report_use_begin_refresh(&use)) {
        struct buffer unused = {0};
        ok = query_run(query, arena, replies, &state, request, &unused, error) == QUERY_DONE;
        buffer_free(&unused);
    }
    report_use_end(&use, now.now_ms + scan_ms);
    ledger_close(ledger);
    return ok;
}

static bool run_report(struct fixture *fixture, struct bytes json, struct buffer *out,
                       struct error *error)
{
    const ProtobufCMessageDescriptor *type = &holdfast__v1__get_report_request__descriptor;
    struct query_freshness freshness;
    struct buffer request = {0};
    struct buffer reply = {0};
    struct arena arena;
    struct arena replies;
    arena_init(&arena, LIMIT_DECODE_BYTES);
    arena_init(&replies, LIMIT_REPLY_ARENA_BYTES);
    bool done = message_from_json(type, json, &request, error) &&
                query_check(query_of(type), &arena, buffer_bytes(&request), &freshness, error) &&
                answer(fixture, &arena, &replies, buffer_bytes(&request), &reply, error) &&
                message_to_json(&holdfast__v1__get_report_response__descriptor,
                                buffer_bytes(&reply), out, error);
    arena_free(&arena);
    arena_free(&replies);
    buffer_free(&request);
    buffer_free(&reply);
    return done;
}

static void print_min_index(const char *json)
{
    const ProtobufCMessageDescriptor *type = &holdfast__v1__get_report_request__descriptor;
    struct query_freshness freshness = {};
    struct buffer request = {};
    struct arena arena;
    struct error error;
    arena_init(&arena, LIMIT_DECODE_BYTES);
    assert_true(message_from_json(type, bytes_of_string(json), &request, &error) &&
                query_check(query_of(type), &arena, buffer_bytes(&request), &freshness, &error));
    printf("%" PRIu64 "\n", freshness.min_index);
    arena_free(&arena);
    buffer_free(&request);
}

static void print_report(struct fixture *fixture, const char *json)
{
    struct buffer out = {0};
    struct error error;
    if (run_report(fixture, bytes_of_string(json), &out, &error)) {
        printf("%.*s\n", (int)out.len, (const char *)out.data);
    } else {
        printf("{\"error\": \"%s\"}\n", error.text);
    }
    buffer_free(&out);
}

int main(int argc, char **argv)
{
    static struct fixture fixture;
    char line[2048];
    if (argc > 1 && strcmp(argv[1], "released") == 0) {
        fixture_open_first(&fixture);
        fixture_apply(&fixture,
                      &(struct ledger_command){.kind = LEDGER_RAISE_VERSION, .version = 3}, NULL,
                      NULL);
    } else {
        fixture_open(&fixture);
    }
    set_memory("40000 1000000 0"); /* the larger reports of the tests do not fit */
    while (fgets(line, sizeof line, stdin) != NULL) {
        struct ledger_result result;
        line[strcspn(line, "\n")] = '\0';
        if (strncmp(line, "at ", 3) == 0) {
            fixture.time_ms = strtoll(line + 3, NULL, 10);
            puts("OK");
        } else if (strncmp(line, "memory ", 7) == 0) {
            set_memory(line + 7);
            puts("OK");
        } else if (strncmp(line, "duration ", 9) == 0) {
            scan_ms = strtoull(line + 9, NULL, 10);
            puts("OK");
        } else if (strcmp(line, "replace") == 0) {
            state_generation++;
            puts("OK");
        } else if (strcmp(line, "scans") == 0) {
            printf("%u\n", scans);
        } else if (strncmp(line, "wait-for ", 9) == 0) {
            print_min_index(line + 9);
        } else if (strncmp(line, "report ", 7) == 0) {
            print_report(&fixture, line + 7);
        } else {
            fixture_take(&fixture, line, &result);
            puts(strcmp(line, "tick") == 0 ? "OK" : ledger_verdict_name(result.verdict));
        }
        fflush(stdout);
    }
    report_reuse_free(reuse);
    fixture_close(&fixture);
    return 0;
}
