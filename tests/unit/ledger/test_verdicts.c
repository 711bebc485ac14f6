/*
 * test_verdicts.c - ledger/verdict_cases.md against the ledger. Each row whose last cell is an
 * example is run, and its verdict, its changes and what its answer holds must be as the row says;
 * and what random commands are answered must stand in some row.
 */
#include "fixture.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "random_commands.h"

enum { CELLS = 5, ROWS = 512 };

struct row {
    char *cells[CELLS]; /* case, verdict, changes, answer, example */
    bool is_of_first_version;
    enum ledger_verdict verdict; /* as it was answered, and to what */
    char verb[16];
};

static char *page;
static struct row rows[ROWS];
static size_t row_count;

/* ---- reading ---- */

static void read_page(const char *path)
{
    FILE *file = fopen(path, "r");
    size_t size = 1 << 20;
    if (file == NULL) {
        fprintf(stderr, "%s can't be read\n", path);
        exit(2);
    }
    page = memory_zalloc(size);
    size_t length = fread(page, 1, size - 1, file);
    fclose(file);
    page[length] = '\0';
}

static char *trim(char *text)
{
    text += strspn(text, " `");
    size_t length = strlen(text);
    while (length > 0 && (text[length - 1] == ' ' || text[length - 1] == '`')) {
        text[--length] = '\0';
    }
    return text;
}

/* "| a | b |": its cells, and how many. */
static size_t split_row(char *line, char **cells)
{
    size_t count = 0;
    line++;
    for (char *end = strchr(line, '|'); end != NULL && count < CELLS; end = strchr(line, '|')) {
        *end = '\0';
        cells[count++] = trim(line);
        line = end + 1;
    }
    return count;
}

static void read_rows(void)
{
    bool is_of_first_version = false;
    char *rest = page;
    for (char *line = strsep(&rest, "\n"); line != NULL; line = strsep(&rest, "\n")) {
        struct row row = {.is_of_first_version = is_of_first_version};
        if (strncmp(line, "## ", 3) == 0) {
            is_of_first_version = strcmp(line, "## Ledger version 1") == 0;
        }
        bool has_example = line[0] == '|' && strstr(line, "` |") != NULL;
        if (has_example && split_row(line, row.cells) == CELLS) {
            assert(row_count < ROWS);
            rows[row_count++] = row;
        }
    }
}

/* ---- running ---- */

static bool add_record(void *context, struct bytes key, struct bytes value)
{
    struct hash128 *sum = context;
    *sum = hash128_add(*sum, hash128_of_pair(key, value));
    return true;
}

/* Of stocks, orders, history, warehouses, counts, users and lots. */
static struct hash128 records_of(const struct fixture *fixture)
{
    static const enum ledger_kind kinds[] = {
        LEDGER_KIND_STOCK, LEDGER_KIND_ORDER,     LEDGER_KIND_HISTORY,  LEDGER_KIND_WAREHOUSE,
        LEDGER_KIND_ITEM,  LEDGER_KIND_COUNT,     LEDGER_KIND_USER,     LEDGER_KIND_POOL,
        LEDGER_KIND_LOT,   LEDGER_KIND_LOT_TABLE, LEDGER_KIND_EMPTY_LOT};
    struct ledger_store store = memory_store_interface(fixture->store);
    struct hash128 sum = {0};
    struct error error;
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        assert_true(store.ops->scan(store.store, kinds[i], bytes_of(NULL, 0), bytes_of(NULL, 0),
                                    add_record, &sum, &error));
    }
    return sum;
}

static void describe_answer(const struct ledger_result *result, char *text, size_t size)
{
    const struct {
        bool is_there;
        const char *name;
    } parts[] = {
        {result->replayed, "replayed"},
        {result->order_state != ORDER_STATE_NONE, "state"},
        {result->existed, "existed"},
        {result->expires_at_ms != 0, "expiry"},
        {result->failed_line_count != 0, "lines"},
        {result->placed_line_count != 0, result->has_undo ? "corrections" : "places"},
        {result->backordered_line_count != 0, "waits"},
        {result->adjustment != 0, "number"},
        {result->has_stock, "stock"},
        {result->has_count, "count"},
        {result->lots.len != 0, "lots"},
    };
    size_t length = 0;
    text[0] = '\0';
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        if (parts[i].is_there) {
            length += (size_t)snprintf(text + length, size - length, "%s%s", length > 0 ? ", " : "",
                                       parts[i].name);
        }
    }
}

/* One step, or "3 times STEP, STEP". */
static void take_step(struct fixture *fixture, char *step, struct ledger_result *result)
{
    char *steps = strstr(step, " times ");
    if (steps == NULL) {
        fixture_take(fixture, step, result);
        return;
    }
    for (int i = atoi(step); i > 0; i--) {
        char room[128];
        snprintf(room, sizeof room, "%s", steps + strlen(" times "));
        char *rest = room;
        for (char *one = strsep(&rest, ","); one != NULL; one = strsep(&rest, ",")) {
            fixture_take(fixture, trim(one), result);
        }
    }
}

/* False: the row is wrong, and it is said how. */
static bool check_row(struct row *row)
{
    struct fixture fixture;
    struct ledger_result result = {0};
    struct hash128 before = {0};
    char example[512];
    char answer[128];
    (row->is_of_first_version ? fixture_open_first : fixture_open)(&fixture);
    fixture_run(&fixture, "set A 10 => OK 10/0 v1\nset B 10 => OK 10/0 v1\n");
    snprintf(example, sizeof example, "%s", row->cells[4]);
    char *rest = example;
    for (char *step = strsep(&rest, ";"); step != NULL; step = strsep(&rest, ";")) {
        step = trim(step);
        if (rest == NULL) { /* the last one: what time has done is not its doing */
            fixture_run(&fixture, "tick\n");
            before = records_of(&fixture);
        }
        take_step(&fixture, step, &result);
        snprintf(row->verb, sizeof row->verb, "%.*s", (int)strcspn(step, " "), step);
    }
    row->verdict = result.verdict;
    bool changed = !hash128_equal(before, records_of(&fixture));
    describe_answer(&result, answer, sizeof answer);
    bool is_right = strcmp(row->cells[1], ledger_verdict_name(result.verdict)) == 0 &&
                    strcmp(row->cells[3], answer) == 0 &&
                    (strcmp(row->cells[2], "nothing") == 0) != changed;
    if (!is_right) {
        print_error("%s: the page says %s, \"%s\", \"%s\"; it is %s, %s, \"%s\"\n", row->cells[4],
                    row->cells[1], row->cells[2], row->cells[3],
                    ledger_verdict_name(result.verdict), changed ? "something changes" : "nothing",
                    answer);
    }
    fixture_close(&fixture);
    return is_right;
}

static void every_row_is_right(void **state)
{
    (void)state;
    size_t wrong = 0;
    assert_true(row_count > 60);
    for (size_t i = 0; i < row_count; i++) {
        wrong += !check_row(&rows[i]);
    }
    assert_int_equal(wrong, 0);
}

/* ---- nothing is missing ---- */

/* Verdicts that stand once for all commands. */
static bool is_of_every_command(enum ledger_verdict verdict)
{
    return verdict == LEDGER_MALFORMED_COMMAND || verdict == LEDGER_OVERFLOW ||
           verdict == LEDGER_LIMIT_EXCEEDED || verdict == LEDGER_IDEMPOTENCY_MISMATCH ||
           verdict == LEDGER_REQUEST_EXPIRED;
}

static bool is_on_page(const char *verb, enum ledger_verdict verdict)
{
    for (size_t i = 0; i < row_count; i++) {
        if (!rows[i].is_of_first_version && rows[i].verdict == verdict &&
            (is_of_every_command(verdict) || strcmp(rows[i].verb, verb) == 0)) {
            return true;
        }
    }
    return false;
}

static void note_verdict(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)position;
    *(enum ledger_verdict *)context = result->verdict;
}

static void every_verdict_is_there(void **state)
{
    static const char *const verbs[] = {
        [LEDGER_SET_STOCK] = "set",
        [LEDGER_ADJUST_STOCK] = "adjust",
        [LEDGER_RESERVE] = "reserve",
        [LEDGER_DEDUCT] = "deduct",
        [LEDGER_RELEASE] = "release",
        [LEDGER_DEDUCT_NOW] = "sell",
        [LEDGER_CANCEL] = "cancel",
        [LEDGER_EXTEND] = "extend",
        [LEDGER_CONFIRM] = "confirm",
        [LEDGER_RETURN_ORDER] = "return",
        [LEDGER_SET_POLICY] = "policy",
        [LEDGER_PUT_WAREHOUSE] = "put",
        [LEDGER_TRANSFER] = "transfer",
        [LEDGER_SHIP_TRANSFER] = "ship",
        [LEDGER_RECEIVE_TRANSFER] = "receive",
        [LEDGER_CANCEL_TRANSFER] = "recall",
        [LEDGER_RETIRE_SKU] = "retire",
        [LEDGER_OPEN_COUNT] = "open",
        [LEDGER_SUBMIT_COUNT] = "submit",
        [LEDGER_POST_COUNT] = "post",
        [LEDGER_CANCEL_COUNT] = "drop",
        [LEDGER_APPROVE_ADJUSTMENT] = "approve",
        [LEDGER_REJECT_ADJUSTMENT] = "reject",
    };
    struct random_commands random;
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    random_commands_start(&random, 11, FIXTURE_START_MS);
    random.is_raised = true; /* as the fixture's ledger */
    for (unsigned i = 0; i < 30000; i++) {
        struct ledger_command command;
        enum ledger_verdict verdict = LEDGER_VERDICT_UNSPECIFIED;
        random_command(&random, &command);
        if (command.kind >= sizeof verbs / sizeof verbs[0] || verbs[command.kind] == NULL) {
            continue;
        }
        fixture.time_ms += random_below(&random, 100) == 0 ? 3600000 : 10;
        random.time_ms = fixture.time_ms;
        fixture_apply(&fixture, &command, note_verdict, &verdict);
        if (!is_on_page(verbs[command.kind], verdict)) {
            fail_msg("%s is answered %s, which has no row", verbs[command.kind],
                     ledger_verdict_name(verdict));
        }
    }
    fixture_close(&fixture);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_row_is_right),
        cmocka_unit_test(every_verdict_is_there),
    };
    if (argc != 2) {
        fprintf(stderr, "usage: %s ledger/verdict_cases.md\n", argv[0]);
        return 2;
    }
    read_page(argv[1]);
    read_rows();
    int failed = cmocka_run_group_tests_name("ledger/verdicts", tests, NULL, NULL);
    free(page);
    return failed;
}
