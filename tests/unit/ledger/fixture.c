/*
 * fixture.c - see fixture.h. Its steps are read by script_command.c and answered by
 * script_answer.c.
 */
#include "fixture.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "script_answer.h"
#include "script_command.h"

void fixture_open(struct fixture *fixture)
{
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    fixture_open_first(fixture);
    fixture->index = UINT64_MAX; /* the entry before the script's first */
    fixture_apply(fixture, &raise, NULL, NULL);
    fixture->index = 0;
}

void fixture_open_first(struct fixture *fixture)
{
    *fixture = (struct fixture){.store = memory_store_new(), .time_ms = FIXTURE_START_MS};
    fixture_reopen(fixture);
}

void fixture_reopen(struct fixture *fixture)
{
    struct error error;
    struct ledger_store store = memory_store_interface(fixture->store);
    if (fixture->traces != NULL) {
        store = trace_store_wrap(fixture->traces, store);
    }
    ledger_close(fixture->ledger);
    fixture->ledger = ledger_open(store, &error);
    if (fixture->ledger == NULL) {
        fail_msg("%s", error.text);
    }
}

bool fixture_is_tick_light(struct fixture *fixture, uint32_t lines)
{
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version =
                                                   (uint16_t)ledger_version(fixture->ledger),
                                               .time_ms = fixture->time_ms};
    struct memory_store *copy = memory_store_copy(fixture->store);
    struct buffer tick = {0};
    struct error error;
    struct ledger *ledger = ledger_open(memory_store_interface(copy), &error);
    bool gave_up = false;
    ledger_entry_begin(&tick, &header);
    ledger_entry_finish(&tick, 0);
    bool applied = ledger_try(ledger, fixture->index + 1, buffer_bytes(&tick), lines, NULL, NULL,
                              &gave_up, &error);
    assert_int_equal(applied, !gave_up);
    buffer_free(&tick);
    ledger_close(ledger);
    memory_store_free(copy);
    return applied;
}

void fixture_trace(struct fixture *fixture, struct trace_store *traces)
{
    trace_store_open(traces);
    fixture->traces = traces;
    fixture_reopen(fixture);
}

void fixture_audit(struct fixture *fixture)
{
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    struct error error;
    assert_true(ledger_audit_run(memory_store_interface(fixture->store), audit, &error));
    if (audit->violation_count != 0) {
        fail_msg("%" PRIu64 " violations, the first: %s", audit->violation_count,
                 audit->violations[0]);
    }
    assert_true(hash128_equal(audit->recomputed_digest, ledger_digest(fixture->ledger)));
    free(audit);
}

void fixture_close(struct fixture *fixture)
{
    fixture_audit(fixture);
    fixture_abandon(fixture);
}

void fixture_abandon(struct fixture *fixture)
{
    ledger_close(fixture->ledger);
    memory_store_free(fixture->store);
    buffer_free(&fixture->entry);
    buffer_free(&fixture->members);
}

/* ---- entries ---- */

static void begin_entry(struct fixture *fixture)
{
    struct ledger_entry_header header = {
        .format = LEDGER_ENTRY_FORMAT,
        .ledger_version = LEDGER_VERSION_FIRST,
        .time_ms = fixture->time_ms,
        .outage_credit_ms = fixture->credit_ms,
        .clocks = fixture->clocks,
    };
    if (fixture->entry_count == 0) {
        buffer_clear(&fixture->entry);
        ledger_entry_begin(&fixture->entry, &header);
    }
}

static void apply_entry(struct fixture *fixture, ledger_result_visit visit, void *context)
{
    struct error error;
    ledger_entry_finish(&fixture->entry, fixture->entry_count);
    fixture->index += 2; /* entries of the cluster stand between those of the ledger */
    fixture->credit_ms = 0;
    fixture->clocks.is_confirmed = false;
    fixture->entry_count = 0;
    if (!ledger_apply(fixture->ledger, fixture->index, buffer_bytes(&fixture->entry), visit,
                      context, &error)) {
        fail_msg("%s", error.text);
    }
}

void fixture_apply(struct fixture *fixture, const struct ledger_command *command,
                   ledger_result_visit visit, void *context)
{
    begin_entry(fixture);
    ledger_command_encode(&fixture->entry, command);
    fixture->entry_count++;
    apply_entry(fixture, visit, context);
}

/* ---- steps ---- */

static void compare(const char *line, const char *actual, const char *expected)
{
    const char *ellipsis = strstr(expected, "...");
    size_t length = ellipsis != NULL ? (size_t)(ellipsis - expected) : strlen(expected) + 1;
    if (strncmp(actual, expected, length) != 0) {
        fail_msg("%s\n    expected: %s\n    actual:   %s", line, expected, actual);
    }
}

static void compare_result(void *context, uint32_t position, const struct ledger_result *result)
{
    struct fixture *fixture = context;
    struct text text = {0};
    if (fixture->taken != NULL) {
        *fixture->taken = *result;
        snprintf(fixture->message, sizeof fixture->message, "%s",
                 result->message != NULL ? result->message : "");
        fixture->visited++;
        return;
    }
    assert_true(position <= fixture->visited); /* a batch has more than one */
    assert_int_equal(result->log_position, fixture->visited);
    assert_int_equal(result->log_index, fixture->index);
    text_add_result(&text, result);
    compare(fixture->lines[fixture->visited], text.data, fixture->expected[fixture->visited]);
    fixture->visited++;
}

static void expect(struct fixture *fixture, const struct words *words, const char *line)
{
    assert_true(fixture->expected_count < sizeof fixture->lines / sizeof fixture->lines[0]);
    assert_true(strlen(words->expected) < sizeof fixture->expected[0]);
    memcpy(fixture->expected[fixture->expected_count], words->expected,
           strlen(words->expected) + 1);
    memcpy(fixture->lines[fixture->expected_count], line, strlen(line) + 1);
    fixture->expected_count++;
}

static void run_entry(struct fixture *fixture)
{
    uint32_t count = fixture->expected_count;
    fixture->visited = 0;
    fixture->expected_count = 0;
    apply_entry(fixture, compare_result, fixture);
    assert_int_equal(fixture->visited, fixture->taken != NULL ? fixture->visited : count);
}

static void run_command(struct fixture *fixture, struct words *words, const char *line,
                        enum ledger_command_kind kind, bool more)
{
    struct script_command read;
    script_read_command(fixture, words, kind, &read);
    begin_entry(fixture);
    ledger_command_encode(&fixture->entry, &read.command);
    expect(fixture, words, line);
    fixture->entry_count++;
    if (!more) {
        run_entry(fixture);
    }
}

/* "& COMMAND => ...": one of those that the next "batch" does together. */
static void add_member(struct fixture *fixture, struct words *words, const char *line)
{
    struct script_command read;
    enum ledger_command_kind kind = script_command_kind(words_next(words));
    uint64_t request_count = fixture->request_count;
    assert_int_not_equal(kind, 0);
    script_read_command(fixture, words, kind, &read);
    if (fixture->request_count != request_count) {
        read.command.request_id = bytes_of(NULL, 0); /* the batch has one */
    }
    ledger_command_encode(&fixture->members, &read.command);
    expect(fixture, words, line);
    fixture->member_count++;
}

/* "batch id=ID at=T resent" */
static void run_batch(struct fixture *fixture, struct words *words, bool more)
{
    struct script_command read = {.command = {.kind = LEDGER_BATCH}};
    while (words->next < words->count) {
        assert_true(script_read_option(fixture, words, words_next(words), &read));
    }
    if (read.command.request_id.len == 0 && !read.no_id) {
        snprintf(read.request_id, sizeof read.request_id, "auto-%" PRIu64,
                 ++fixture->request_count);
        read.command.request_id = bytes_of_string(read.request_id);
    }
    read.command.commands =
        (struct ledger_commands){fixture->member_count, buffer_bytes(&fixture->members)};
    begin_entry(fixture);
    ledger_command_encode(&fixture->entry, &read.command);
    fixture->entry_count++;
    fixture->member_count = 0;
    buffer_clear(&fixture->members);
    if (!more) {
        run_entry(fixture);
    }
}

static void run_line(struct fixture *fixture, const char *line)
{
    struct words words = {0};
    words_split(&words, line);
    const char *verb = words_next(&words);
    bool more = strcmp(verb, "+") == 0;
    if (more) {
        verb = words_next(&words);
    }
    enum ledger_command_kind kind = script_command_kind(verb);
    struct text answer = {0};
    if (kind != 0) {
        run_command(fixture, &words, line, kind, more);
        return;
    }
    if (strcmp(verb, "&") == 0) {
        add_member(fixture, &words, line);
        return;
    }
    if (strcmp(verb, "batch") == 0) {
        run_batch(fixture, &words, more);
        return;
    }
    if (strcmp(verb, "tick") == 0) {
        begin_entry(fixture);
        apply_entry(fixture, NULL, NULL);
        return;
    }
    if (strcmp(verb, "version") == 0) {
        assert_int_equal(ledger_version(fixture->ledger), words_number(&words, words_next(&words)));
        return;
    }
    if (strcmp(verb, "wait") == 0) {
        fixture->time_ms += words_duration_ms(&words, words_next(&words));
        return;
    }
    if (strcmp(verb, "credit") == 0) {
        fixture->credit_ms = words_duration_ms(&words, words_next(&words));
        return;
    }
    if (strcmp(verb, "confirmed") == 0) {
        fixture->clocks.is_confirmed = true;
        return;
    }
    if (strcmp(verb, "clocks") == 0) {
        fixture->clocks.wall_offset_ms = words_duration_ms(&words, words_next(&words));
        return;
    }
    if (strcmp(verb, "rewind") == 0) {
        int64_t by_ms = words_duration_ms(&words, words_next(&words));
        fixture->clocks.rewound_ms += by_ms;
        fixture->time_ms -= by_ms;
        return;
    }
    if (!script_ask(fixture, verb, &words, &answer)) {
        fail_msg("unknown verb: %s", line);
    }
    compare(line, answer.data, words.expected);
}

void fixture_run(struct fixture *fixture, const char *script)
{
    while (*script != '\0') {
        char line[2048];
        size_t len = strcspn(script, "\n");
        assert_true(len < sizeof line);
        memcpy(line, script, len);
        line[len] = '\0';
        script += len + (script[len] == '\n');
        size_t begin = strspn(line, " \t");
        while (len > begin && isspace((unsigned char)line[len - 1])) {
            line[--len] = '\0';
        }
        if (line[begin] != '\0' && line[begin] != '#') {
            run_line(fixture, line + begin);
        }
    }
    assert_int_equal(fixture->entry_count, 0);
}

void fixture_take(struct fixture *fixture, const char *step, struct ledger_result *result)
{
    *result = (struct ledger_result){0};
    fixture->taken = result;
    run_line(fixture, step);
    fixture->taken = NULL;
    result->message = NULL;
    result->failed_lines = NULL;
    result->placed_lines = NULL;
    result->backordered_lines = NULL;
    result->lots = bytes_of(NULL, 0);
    result->stock_sku = bytes_of(NULL, 0);
}

/* ---- tables ---- */

static void run_case(void **state)
{
    const struct fixture_case *one = *state;
    struct fixture fixture;
    if (strncmp(one->script, "version 1\n", 10) == 0) {
        fixture_open_first(&fixture);
    } else {
        fixture_open(&fixture);
    }
    fixture_run(&fixture, one->script);
    /* What was learned must be in the store, not in the ledger: asked again, all stays the same. */
    struct hash128 digest = ledger_digest(fixture.ledger);
    fixture_reopen(&fixture);
    assert_true(hash128_equal(digest, ledger_digest(fixture.ledger)));
    fixture_close(&fixture);
}

int fixture_run_cases(const char *group, const struct fixture_case *cases, size_t count,
                      const struct CMUnitTest *others, size_t other_count)
{
    struct CMUnitTest *tests = memory_zalloc((count + other_count) * sizeof *tests);
    for (size_t i = 0; i < count; i++) {
        tests[i].name = cases[i].name;
        tests[i].test_func = run_case;
        tests[i].initial_state = (void *)&cases[i];
    }
    if (other_count > 0) {
        memcpy(tests + count, others, other_count * sizeof *tests);
    }
    int failed = _cmocka_run_group_tests(group, tests, count + other_count, NULL, NULL);
    free(tests);
    return failed;
}
