/*
 * driver.c - a ledger in memory whose clock the test sets. Each line of input gets one of output:
 *
 *   at MS          sets the time
 *   report JSON    GetReport, as a node runs it: the reply as JSON, or {"error": ...}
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

static bool run_report(struct fixture *fixture, struct bytes json, struct buffer *out,
                       struct error *error)
{
    const ProtobufCMessageDescriptor *type = &holdfast__v1__get_report_request__descriptor;
    const struct query_state state = {.ledger = fixture->ledger, .now_ms = fixture->time_ms};
    struct query_freshness freshness;
    struct buffer request = {0};
    struct buffer reply = {0};
    struct arena arena;
    struct arena replies;
    arena_init(&arena, LIMIT_DECODE_BYTES);
    arena_init(&replies, LIMIT_REPLY_ARENA_BYTES);
    bool done = message_from_json(type, json, &request, error) &&
                query_check(query_of(type), &arena, buffer_bytes(&request), &freshness, error) &&
                query_run(query_of(type), &arena, &replies, &state, buffer_bytes(&request), &reply,
                          error) == QUERY_DONE &&
                message_to_json(&holdfast__v1__get_report_response__descriptor,
                                buffer_bytes(&reply), out, error);
    arena_free(&arena);
    arena_free(&replies);
    buffer_free(&request);
    buffer_free(&reply);
    return done;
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
    while (fgets(line, sizeof line, stdin) != NULL) {
        struct ledger_result result;
        line[strcspn(line, "\n")] = '\0';
        if (strncmp(line, "at ", 3) == 0) {
            fixture.time_ms = strtoll(line + 3, NULL, 10);
            puts("OK");
        } else if (strncmp(line, "report ", 7) == 0) {
            print_report(&fixture, line + 7);
        } else {
            fixture_take(&fixture, line, &result);
            puts(strcmp(line, "tick") == 0 ? "OK" : ledger_verdict_name(result.verdict));
        }
        fflush(stdout);
    }
    fixture_close(&fixture);
    return 0;
}
