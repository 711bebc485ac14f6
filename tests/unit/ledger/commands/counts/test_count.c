/*
 * test_count.c - stocktaking: what people have counted becomes what the stocks have, while goods
 * are sold, held and moved; and stocks of which orders hold more than there is.
 */
#include "fixture.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"

static const struct fixture_case cases[] = {
    {"before version 2 there are no such commands", "version 1\n"
                                                    "set A 10 => OK 10/0 v1\n"
                                                    "open c => MALFORMED_COMMAND\n"
                                                    "submit c A=1 => MALFORMED_COMMAND\n"
                                                    "post c => MALFORMED_COMMAND\n"
                                                    "drop c => MALFORMED_COMMAND\n"
                                                    "set A 9 force => MALFORMED_COMMAND\n"},
    {"a retired stock level is to be counted if it has units", "set A 9 => OK 9/0 v1\n"
                                                               "set B 0 => OK 0/0 v1\n"
                                                               "retire A => OK 9/0 v1 retired\n"
                                                               "retire B => OK 0/0 v1 retired\n"
                                                               "open c => OK 0/0/0\n"
                                                               "lines missing c => A\n"
                                                               "submit c A=8 => OK 1/1/0\n"
                                                               "post c => OK 1/1/1\n"
                                                               "stock A => 8/0 v2 retired\n"},
    {"a count changes nothing before it is posted",
     "set A 10 => OK 10/0 v1\n"
     "set B 5 => OK 5/0 v1\n"
     "set C 0 => OK 0/0 v1\n"
     "open c => OK 0/0/0\n"
     "lines missing c => A B C\n"
     "submit c A=8 => OK 1/1/0\n"
     "submit c B=5 C=0 => OK 3/3/0\n"
     "lines missing c =>\n"
     "lines counted c => A=10>8 B=5>5 C=0>0\n"
     "lines different c => A=10>8\n"
     "stock A => 10/0 v1\n"
     "post c => OK 3/3/3\n"
     "stock A => 8/0 v2\n"
     "history A => SET(10,0) COUNT(8,0)\n"
     "history B => SET(5,0)\n"
     "lines counted c => A=10>8 posted B=5>5 posted C=0>0 posted\n"},
    {"goods are sold and held while people count",
     "set A 10 => OK 10/0 v1\n"
     "reserve held A=3 => OK ACTIVE\n"
     "reserve sold A=2 => OK ACTIVE\n"
     "open c => OK 0/0/0\n"
     "wait 1m\n"
     "submit c A=9 => OK 1/1/0\n"
     "# One is missing. What follows is no part of the difference.\n"
     "deduct sold => OK DEDUCTED\n"
     "adjust A +5 => OK 13/3 v3\n"
     "sell o A=1 => OK DEDUCTED\n"
     "post c => OK 1/1/1\n"
     "stock A => 11/3 v5\n"},
    {"what counts is when the shelf was looked at",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "set C 10 => OK 10/0 v1\n"
     "open c => OK 0/0/0\n"
     "wait 1m\n"
     "sell o A=1 => OK DEDUCTED\n"
     "wait 1m\n"
     "# Now: A 9, B 10, C 10 are there, and are counted.\n"
     "wait 1m\n"
     "sell p A=2 B=3 => OK DEDUCTED\n"
     "wait 1m\n"
     "sell q A=1 B=1 => OK DEDUCTED\n"
     "reserve r C=4 => OK ACTIVE\n"
     "submit c A=9 B=10 C=10 seen=-2m => OK 3/3/0\n"
     "lines counted c => A=9>9 B=10>10 C=10>10\n"
     "submit c A=9 seen=-150s => OK 3/3/0\n"
     "submit c B=9 seen=-1m => OK 3/3/0\n"
     "lines counted c => A=9>9 B=7>9 C=10>10\n"
     "submit c A=9 seen=-6m => COUNT_STALE 3/3/0\n"
     "submit c A=9 seen=61m => COUNT_STALE 3/3/0\n"
     "submit c A=9 seen=11s => COUNT_STALE 3/3/0\n"
     "submit c A=9 seen=10s => OK 3/3/0\n"
     "lines counted c => A=6>9 B=7>9 C=10>10\n"},
    {"a transfer during a count",
     "set A 10 => OK 10/0 v1\n"
     "set A@2 4 => OK 4/0 v1\n"
     "open c => OK 0/0/0\n"
     "open d in=2 => OK 0/0/0\n"
     "wait 1m\n"
     "# The shelf here is counted before the goods leave, the one there after they have come.\n"
     "submit c A=9 => OK 1/1/0\n"
     "transfer 2 A=3 => OK\n"
     "submit d A=7 => OK 1/1/0\n"
     "ship t A=2 to=2 => OK\n"
     "post c => OK 1/1/1\n"
     "post d => OK 1/1/1\n"
     "stock A => 4/0 v4\n"
     "stock A@2 => 7/0 v2 incoming=2\n"
     "receive t => OK\n"
     "stock A@2 => 9/0 v3\n"},
    {"of a shelf that was empty nothing is left, whatever was sold since",
     "set A 10 => OK 10/0 v1\n"
     "open c => OK 0/0/0\n"
     "submit c A=0 => OK 1/1/0\n"
     "sell o A=3 => OK DEDUCTED\n"
     "post c => OK 1/1/1\n"
     "stock A => 0/0 v3 shortfall=3\n"},
    {"before version 4: who has counted wrong counts again, and who finds more adds it",
     "version 1\nraise 3 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "open c A => OK 1/0/0\n"
     "lines missing c => A\n"
     "submit c A=1 => OK 1/1/0\n"
     "submit c A=4 A=3 => OK 1/1/0\n"
     "sell o A=1 => OK DEDUCTED\n"
     "submit c A=2 add => OK 1/1/0\n"
     "lines counted c => A=10>9\n"
     "post c A => OK 1/1/1\n"
     "stock A => 8/0 v3\n"
     "# What is found behind that is more than the stock has by now.\n"
     "submit c A=2 add => OK 1/1/0\n"
     "lines counted c => A=9>11\n"
     "post c => OK 1/1/1\n"
     "stock A => 10/0 v4\n"
     "submit c A=1 => COUNT_CLOSED 1/1/1\n"},
    {"a shelf that is found after the line was posted is added", "set A 10 => OK 10/0 v1\n"
                                                                 "open c A => OK 1/0/0\n"
                                                                 "submit c A=7 => OK 1/1/0\n"
                                                                 "wait 1m\n"
                                                                 "post c A => OK 1/1/1\n"
                                                                 "submit c A=2 add => OK 1/1/0\n"
                                                                 "lines counted c => A=7>9\n"
                                                                 "post c => OK 1/1/1\n"
                                                                 "stock A => 9/0 v3\n"},
    {"two counts of one stock do not correct it twice", "set A 10 => OK 10/0 v1\n"
                                                        "open c => OK 0/0/0\n"
                                                        "open d => OK 0/0/0\n"
                                                        "submit c A=8 => OK 1/1/0\n"
                                                        "submit d A=8 => OK 1/1/0\n"
                                                        "wait 1m\n"
                                                        "post c => OK 1/1/1\n"
                                                        "lines counted d => A=8>8\n"
                                                        "post d => OK 1/1/1\n"
                                                        "stock A => 8/0 v2\n"},
    {"lines are posted one by one", "set A 10 => OK 10/0 v1\n"
                                    "set B 10 => OK 10/0 v1\n"
                                    "set C 10 => OK 10/0 v1\n"
                                    "open c A B => OK 2/0/0\n"
                                    "submit c A=1 B=2 => OK 2/2/0\n"
                                    "post c B => OK 2/2/1\n"
                                    "post c B => OK 2/2/1\n"
                                    "post c B C => SKU_NOT_FOUND 2/2/1 | C 0>10 SKU_NOT_FOUND\n"
                                    "stock A => 10/0 v1\n"
                                    "stock B => 2/0 v2\n"
                                    "submit c C=3 => OK 3/3/1\n"
                                    "post c => OK 3/3/3\n"
                                    "stock A => 1/0 v2\n"
                                    "stock B => 2/0 v2\n"
                                    "stock C => 3/0 v2\n"
                                    "post c => COUNT_CLOSED 3/3/3\n"},
    {"a count is cancelled", "set A 10 => OK 10/0 v1\n"
                             "open c => OK 0/0/0\n"
                             "submit c A=1 => OK 1/1/0\n"
                             "drop c => OK 1/1/0\n"
                             "drop c => COUNT_CLOSED 1/1/0\n"
                             "post c => COUNT_CLOSED 1/1/0\n"
                             "open c => ALREADY_EXISTS 1/1/0\n"
                             "stock A => 10/0 v1\n"
                             "post unknown => COUNT_CLOSED\n"
                             "# Nothing was counted yet: whoever posts this was too early.\n"
                             "open d => OK 0/0/0\n"
                             "post d => OK 0/0/0\n"
                             "submit d A=9 => OK 1/1/0\n"},
    {"before version 4: two counts of one stock do not correct it twice",
     "version 1\nraise 3 => OK\n"
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "open c => OK 0/0/0\n"
     "open d => OK 0/0/0\n"
     "submit c A=8 B=10 => OK 2/2/0\n"
     "submit d A=8 B=9 => OK 2/2/0\n"
     "wait 1m\n"
     "post c => OK 2/2/2\n"
     "lines counted d => A=10>8 stale B=10>9\n"
     "post d => COUNT_STALE 2/2/0 | A 8>8 COUNT_STALE\n"
     "post d B => OK 2/2/1\n"
     "stock B => 9/0 v2\n"
     "# Nor if what was seen before the first one is submitted behind it.\n"
     "submit d A=8 seen=-30s => OK 2/2/1\n"
     "post d => COUNT_STALE 2/2/1 | A 8>8 COUNT_STALE\n"
     "submit d A=8 => OK 2/2/1\n"
     "post d => OK 2/2/2\n"
     "stock A => 8/0 v2\n"},
    {"a stock that was set since is counted again",
     "set A 10 => OK 10/0 v1\n"
     "open c => OK 0/0/0\n"
     "submit c A=8 => OK 1/1/0\n"
     "set A 8 => OK 8/0 v2\n"
     "post c => COUNT_STALE 1/1/0 | A 8>8 COUNT_STALE\n"},
    {"a strict count takes nothing that has changed",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "open c strict => OK 0/0/0\n"
     "wait 1m\n"
     "submit c A=8 B=8 => OK 2/2/0\n"
     "reserve o A=1 => OK ACTIVE\n"
     "sell p B=1 => OK DEDUCTED\n"
     "lines counted c => A=10>8 B=10>8 stale\n"
     "post c => COUNT_STALE 2/2/0 | B 8>9 COUNT_STALE\n"
     "post c A => OK 2/2/1\n"
     "submit c B=8 => OK 2/2/1\n"
     "post c => OK 2/2/2\n"
     "stock B => 8/0 v3\n"},
    {"a strict count knows what was sold before it was typed in",
     "set A 10 => OK 10/0 v1\n"
     "open c strict => OK 0/0/0\n"
     "wait 1m\n"
     "sell p A=1 => OK DEDUCTED\n"
     "submit c A=8 seen=-30s => OK 1/1/0\n"
     "post c => COUNT_STALE 1/1/0 | A 8>9 COUNT_STALE\n"},
    {"only stocks can be counted, and each line names one",
     "set A 9007199254740990 => OK 9007199254740990/0 v1\n"
     "open c A X => SKU_NOT_FOUND | X 0>0 SKU_NOT_FOUND\n"
     "count Q => 0\n"
     "open c => OK 0/0/0\n"
     "submit c A=1 X=2 => SKU_NOT_FOUND 0/0/0 | X 2>0 SKU_NOT_FOUND\n"
     "submit c => MALFORMED_COMMAND\n"
     "submit c A=-1 => MALFORMED_COMMAND\n"
     "submit c A@1=1 => MALFORMED_COMMAND\n"
     "post c A=1 => MALFORMED_COMMAND\n"
     "open d A=1 => MALFORMED_COMMAND\n"
     "submit c A=9007199254740991 => OK 1/1/0\n"
     "submit c A=1 add => OVERFLOW 1/1/0 | A 1>0 OVERFLOW\n"
     "adjust A +1 => OK 9007199254740991/0 v2\n"
     "post c => OVERFLOW 1/1/0 | A 9007199254740991>9007199254740991 OVERFLOW\n"},
    {"an answer is given again, and the count told as it is now",
     "set A 10 => OK 10/0 v1\n"
     "open c id=o => OK 0/0/0\n"
     "submit c A=4 id=s => OK 1/1/0\n"
     "submit c A=5 => OK 1/1/0\n"
     "submit c A=4 id=s => OK replayed 1/1/0\n"
     "submit c A=4 id=s add => IDEMPOTENCY_MISMATCH\n"
     "post c id=p => OK 1/1/1\n"
     "post c id=p => OK replayed 1/1/1\n"
     "open c id=o => OK replayed 1/1/1\n"
     "stock A => 5/0 v2\n"},
    {"who posts again hears of the same stocks",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "reserve o A=5 B=6 => OK ACTIVE\n"
     "open c => OK 0/0/0\n"
     "submit c A=1 B=2 => OK 2/2/0\n"
     "post c id=p => OK 2/2/2 | A 5>1 INSUFFICIENT_STOCK | B 6>2 INSUFFICIENT_STOCK\n"
     "deduct o B=1 => OK ACTIVE\n"
     "post c id=p => OK replayed 2/2/2 | A 5>1 INSUFFICIENT_STOCK | B 6>2 INSUFFICIENT_STOCK\n"
     "# A refusal takes no more room than the command, however large the count is.\n"
     "open d => OK 0/0/0\n"
     "submit d A=1 B=2 => OK 2/2/0\n"
     "set A 7 => OK 7/5 v3\n"
     "set B 7 => OK 7/5 v4\n"
     "post d id=q => COUNT_STALE 2/2/0 | A 1>7 COUNT_STALE | B 2>7 COUNT_STALE\n"
     "post d id=q => COUNT_STALE replayed 2/2/0 | A 1>7 COUNT_STALE\n"},
    {"all or none", "set A 10 => OK 10/0 v1\n"
                    "& open c => OK 0/0/0\n"
                    "& submit c A=4 => OK 1/1/0\n"
                    "& post c => OK 1/1/1\n"
                    "batch\n"
                    "stock A => 4/0 v2\n"
                    "& open d => BATCH_REFUSED\n"
                    "& submit d A=3 => BATCH_REFUSED\n"
                    "& post d => BATCH_REFUSED\n"
                    "& post d => COUNT_CLOSED\n"
                    "batch\n"
                    "stock A => 4/0 v2\n"
                    "count Q => 2\n"},
    {"a count is forgotten some time after it was opened", "set A 10 => OK 10/0 v1\n"
                                                           "open c => OK 0/0/0\n"
                                                           "submit c A=4 => OK 1/1/0\n"
                                                           "wait 90d\n"
                                                           "tick\n"
                                                           "submit c A=5 => OK 1/1/0\n"
                                                           "wait 1ms\n"
                                                           "tick\n"
                                                           "count Q => 0\n"
                                                           "submit c A=5 => COUNT_CLOSED\n"
                                                           "open c => OK 0/0/0\n"},
    {"a forced stock may have less than orders hold",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=3 => OK ACTIVE\n"
     "reserve p A=5 => OK ACTIVE\n"
     "set A 4 => BELOW_RESERVED 10/8 v1\n"
     "set A 4 force => OK 4/8 v2\n"
     "reserve q A=1 => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
     "sell q A=1 => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
     "adjust A -1 => INSUFFICIENT_STOCK 4/8 v2\n"
     "transfer 2 A=1 => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
     "# First come, first served.\n"
     "deduct p => INSUFFICIENT_STOCK ACTIVE | A 5>4 INSUFFICIENT_STOCK\n"
     "deduct o => OK DEDUCTED\n"
     "stock A => 1/5 v3\n"
     "deduct p A=1 final => OK DEDUCTED\n"
     "stock A => 0/0 v4\n"},
    {"what comes in makes good what orders hold first",
     "set A 5 => OK 5/0 v1\n"
     "reserve o A=5 => OK ACTIVE\n"
     "open c => OK 0/0/0\n"
     "submit c A=2 => OK 1/1/0\n"
     "post c => OK 1/1/1 | A 5>2 INSUFFICIENT_STOCK\n"
     "adjust A +2 => OK 4/5 v3\n"
     "reserve p A=1 => INSUFFICIENT_STOCK | A 1>0 INSUFFICIENT_STOCK\n"
     "adjust A +2 => OK 6/5 v4\n"
     "reserve p A=1 => OK ACTIVE\n"
     "deduct o => OK DEDUCTED\n"},
    {"an order keeps what it holds when it is edited or replaced, and is not sold what is not "
     "there",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=4 => OK ACTIVE\n"
     "reserve p A=4 => OK ACTIVE\n"
     "set A 3 force => OK 3/8 v2\n"
     "reserve o A=5 set => INSUFFICIENT_STOCK ACTIVE | A 5>4 INSUFFICIENT_STOCK\n"
     "reserve q A=4 replaces=o => OK ACTIVE\n"
     "stock A => 3/8 v2\n"
     "sell r A=4 replaces=q => INSUFFICIENT_STOCK | A 4>3 INSUFFICIENT_STOCK\n"
     "sell r A=3 replaces=q => OK DEDUCTED\n"
     "stock A => 0/4 v3\n"
     "return r hold-again=s => OK RETURNED\n"
     "stock A => 3/7 v4\n"
     "release p => OK RELEASED existed\n"
     "deduct s => OK DEDUCTED\n"
     "stock A => 0/0 v5\n"},
};

/* ---- counts that are larger than what one command does ---- */

enum { MANY = LIMIT_LINES + 500 };

static struct bytes sku_of(char *room, int number)
{
    int len = snprintf(room, 16, "S%05d", number);
    return bytes_of(room, (size_t)len);
}

/* The command, with SKUs from `from` on, and so many units of each. */
static void run_lines(struct fixture *fixture, struct ledger_command command, int from, int count,
                      int64_t quantity)
{
    struct ledger_line *lines = memory_zalloc((size_t)count * sizeof *lines);
    char (*room)[16] = memory_alloc((size_t)count * sizeof *room);
    for (int i = 0; i < count; i++) {
        lines[i] = (struct ledger_line){sku_of(room[i], from + i), 0, quantity};
    }
    command.lines = lines;
    command.line_count = (uint32_t)count;
    fixture_apply(fixture, &command, NULL, NULL);
    free(lines);
    free(room);
}

/* Stocks come into being when something is on its way to them. */
static void make_stocks(struct fixture *fixture)
{
    struct ledger_command ship = {.kind = LEDGER_SHIP_TRANSFER,
                                  .request_id = TEXT("t1"),
                                  .transfer_id = TEXT("t1"),
                                  .from_outside = true};
    run_lines(fixture, ship, 0, LIMIT_LINES, 1);
    ship.request_id = ship.transfer_id = TEXT("t2");
    run_lines(fixture, ship, LIMIT_LINES, MANY - LIMIT_LINES, 1);
}

static void submit_lines(struct fixture *fixture, const char *id, int from, int count,
                         int64_t quantity)
{
    const struct ledger_command submit = {
        .kind = LEDGER_SUBMIT_COUNT, .request_id = bytes_of_string(id), .count_id = TEXT("c")};
    run_lines(fixture, submit, from, count, quantity);
}

static void a_large_count_is_posted_in_steps_and_trimmed_in_parts(void **state)
{
    (void)state;
    struct trace_store traces;
    struct fixture fixture;
    fixture_open(&fixture);
    make_stocks(&fixture);
    fixture_run(&fixture, "open c => OK 0/0/0\n");
    submit_lines(&fixture, "s1", 0, LIMIT_LINES, 3);
    submit_lines(&fixture, "s2", LIMIT_LINES, MANY - LIMIT_LINES, 4);
    fixture_run(&fixture, "post c => OK 10500/10500/10000\n"
                          "stock S09999 => 3/0 v2 incoming=1\n"
                          "stock S10000 => 0/0 v1 incoming=1\n"
                          "submit c S00007=5 => OK 10500/10500/9999\n"
                          "post c => OK 10500/10500/10500\n"
                          "stock S00007 => 5/0 v3 incoming=1\n"
                          "stock S10499 => 4/0 v2 incoming=1\n"
                          "post c => COUNT_CLOSED 10500/10500/10500\n"
                          "wait 91d\n");
    /* What else ends then is no line of a count. */
    assert_false(fixture_is_tick_light(&fixture, LIMIT_TRIMMED_COUNT_LINES - 1));
    assert_true(fixture_is_tick_light(&fixture, LIMIT_TRIMMED_COUNT_LINES));
    fixture_trace(&fixture, &traces);
    fixture_run(&fixture, "tick\n"
                          "count Q => 10001\n");
    fixture_audit(&fixture);
    for (int left = MANY - LIMIT_TRIMMED_COUNT_LINES; left > 0; left -= LIMIT_TRIMMED_COUNT_LINES) {
        assert_int_equal(memory_store_count_kind(fixture.store, LEDGER_KIND_COUNT), left + 1);
        fixture_reopen(&fixture);
        traces.passed = 0;
        fixture_run(&fixture, "tick\n");
        assert_int_equal(traces.passed, 0);
    }
    fixture_run(&fixture, "count Q => 0\n");
    fixture_close(&fixture);
    trace_store_close(&traces);
}

struct page {
    uint32_t rows;
    uint32_t most;
    struct buffer cursor;
};

static bool take_row(void *context, const struct ledger_counted *line, struct bytes cursor)
{
    struct page *page = context;
    (void)line;
    buffer_clear(&page->cursor);
    buffer_append_bytes(&page->cursor, cursor);
    return ++page->rows < page->most;
}

/* From page to page: none is left out, none comes twice. */
static uint32_t count_rows(struct fixture *fixture, enum ledger_count_lines which)
{
    struct page page = {0};
    struct buffer stopped = {0};
    struct error error;
    uint32_t rows = 0;
    do {
        struct buffer from = {0};
        buffer_append_bytes(&from, buffer_bytes(stopped.len != 0 ? &stopped : &page.cursor));
        page.rows = 0;
        page.most = 300;
        buffer_clear(&page.cursor);
        assert_true(ledger_list_count_lines(fixture->ledger, TEXT("c"), which, buffer_bytes(&from),
                                            take_row, &page, &stopped, &error));
        rows += page.rows;
        buffer_free(&from);
    } while (stopped.len != 0 || page.rows == page.most);
    buffer_free(&page.cursor);
    buffer_free(&stopped);
    return rows;
}

static void lines_are_listed_page_by_page(void **state)
{
    (void)state;
    struct fixture fixture;
    struct page page = {0};
    struct buffer stopped = {0};
    struct error error = {0};
    fixture_open(&fixture);
    make_stocks(&fixture);
    fixture_run(&fixture, "set S00003@2 7 => OK 7/0 v1\n"
                          "open b => OK 0/0/0\n"
                          "open c => OK 0/0/0\n"
                          "open d => OK 0/0/0\n"
                          "submit b S00001=1 => OK 1/1/0\n"
                          "submit d S00001=1 => OK 1/1/0\n");
    submit_lines(&fixture, "s1", 100, 1000, 0);
    fixture_run(&fixture, "submit c S00100=1 => OK 1000/1000/0\n");
    assert_int_equal(count_rows(&fixture, COUNT_LINES_COUNTED), 1000);
    assert_int_equal(count_rows(&fixture, COUNT_LINES_DIFFERENT), 1);
    assert_int_equal(count_rows(&fixture, COUNT_LINES_TO_COUNT), MANY - 1000);
    assert_false(ledger_list_count_lines(fixture.ledger, TEXT("c"), COUNT_LINES_COUNTED, TEXT("sA"),
                                         take_row, &page, &stopped, &error));
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(a_large_count_is_posted_in_steps_and_trimmed_in_parts),
        cmocka_unit_test(lines_are_listed_page_by_page),
    };
    return fixture_run_cases("ledger/count", cases, sizeof cases / sizeof cases[0], others,
                             sizeof others / sizeof others[0]);
}
