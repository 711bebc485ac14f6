/*
 * test_lot_limits.c - approvals, the allowance, and the size limits of lots.
 */
#include "fixture.h"

#include "script_answer.h"

/* BAD is recalled. Approvals are on, so the allowance is 5 units. */
#define RECALL                                                                                     \
    "set A 200 lot=BAD:100 lot=GOOD:100 => OK ...\n"                                               \
    "block A BAD => OK existed\n"                                                                  \
    "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"                              \
    "wait 2h\n"

static const struct fixture_case cases[] = {
    {"moving units between lots needs approval, and so does its undo",
     RECALL "set A 200 lot=BAD:95 lot=GOOD:105 actor=tom => OK ...\n"
            "wait 1m\n"
            "set A 200 lot=BAD:89 lot=GOOD:105 lot=X:6 actor=tom import=i => AWAITS_APPROVAL "
            "existed #1 ...\n"
            "lot-record A X => absent\n"
            "sell o A=2 lot=GOOD => OK ...\n"
            "approve 1 actor=mia => OK ...\n"
            "lots A => BAD=89 GOOD=103 X=6\n"
            "undo i actor=tom => AWAITS_APPROVAL #2\n"
            "approve 2 actor=mia => OK ...\n"
            "lots A => BAD=95 GOOD=103\n"},
    {"an adjustment that waits because of its lot shows the stock level",
     RECALL "set A 200 => OK ...\n"
            "wait 1m\n"
            "adjust A -4 lot=BAD occurred=-1h actor=tom => OK ...\n"
            "adjust A -4 lot=BAD occurred=-1h actor=tom => AWAITS_APPROVAL #1 200/0 ...\n"},
    {"a count that moves units between lots needs a second person",
     RECALL "open c => OK ...\n"
            "submit c A=200 lot=BAD:0 lot=GOOD:200 actor=tom => OK ...\n"
            "post c actor=tom => NOT_APPROVED ...\n"
            "post c actor=mia => OK ...\n"
            "lots A => GOOD=200\n"},
    {"a pending receipt keeps its lot if a feed includes its units",
     RECALL "adjust A +6 lot=BAD actor=tom => AWAITS_APPROVAL #1 ...\n"
            "wait 1m\n"
            "set A 205 => OK ...\n"
            "approve 1 actor=mia => OK 205/0 ...\n"
            "lots A => BAD=106 GOOD=100 unassigned=-1\n"},
    {"backdated movements take units out of a lot only within the allowance",
     RECALL "set A 200 => OK ...\n"
            "sell o A=100 lot=BAD occurred=-1h force till => OK ...\n"
            "adjust A -1 lot=BAD occurred=-1h actor=tom => AWAITS_APPROVAL ...\n"
            "lots A => BAD=95 GOOD=100 unassigned=5\n"},
    {"blocked units arrive under another name only within the allowance",
     RECALL "unblock A BAD actor=tom => AWAITS_APPROVAL #1\n"
            "approve 1 actor=mia => OK ...\n"
            "ship t A=50 to=2 => OK {BAD=-50?}\n"
            "block A BAD => OK ...\n"
            "receive t A=5 lot=GOOD actor=tom => OK ...\n"
            "receive t A=1 lot=GOOD actor=tom => AWAITS_APPROVAL ...\n"},
    {"a return that only repays a shortfall cannot inflate a lot",
     RECALL "sell o A=200 force till => OK ...\n"
            "sell p A=900 force till => OK ...\n"
            "return p lot=GOOD till => OK ...\n"
            "lots A => GOOD=5 unassigned=-5\n"},
    {"a shortfall does not strip returned units of their blocked lot",
     RECALL "sell o A=200 force till => OK ...\n"
            "sell p A=200 force till => OK ...\n"
            "return o till => LIMIT_EXCEEDED ...\n"
            "return p till => OK ...\n"
            "return o till => OK ...\n"
            "lots A => BAD=100 GOOD=100\n"},
    {"the deficit of another lot does not explain a backdated sale of a blocked lot",
     RECALL "set A 200 => OK ...\n"
            "sell o A=100 lot=EMPTY force till => OK ...\n"
            "sell p A=100 lot=BAD occurred=-1h force till => OK ...\n"
            "return o till => OK ...\n"
            "sum A => 200/0 available=105 ...\n"},
    {"an offset sale cannot leave a deficit that absorbs the return of a blocked lot",
     RECALL "set A 200 => OK ...\n"
            "wait 1m\n"
            "sell o A=100 lot=BAD force till => OK ...\n"
            "wait 2m\n"
            "sell p A=100 lot=BAD occurred=-1h force till => OK ...\n"
            "return o occurred=-1m till => OK ...\n"
            "lots A => BAD=95 GOOD=100 unassigned=5\n"},
    {"a sale before a feed cannot take blocked units that arrived after it",
     RECALL "sell o A=100 lot=BAD force => OK ...\n"
            "wait 2h\n"
            "set A 100 net-unsellable => OK 100/0 ...\n"
            "wait 1m\n"
            "return o => OK ...\n"
            "sell p A=100 lot=BAD occurred=-1h force till => OK ...\n"
            "sum A => 200/0 available=105 ...\n"},
    {"an offset sale is not returned in place of blocked units",
     RECALL "reserve o A=200 confirm force => OK ...\n"
            "wait 4h\n"
            "set A 200 lot=BAD:100 lot=GOOD:100 => OK ...\n"
            "deduct o A=100 lot=BAD force till => OK ...\n"
            "deduct o A=100 lot=GOOD occurred=-3h force till => OK ...\n"
            "return o A=100 lot=GOOD till => LIMIT_EXCEEDED ...\n"
            "return o A=100 discard till => LIMIT_EXCEEDED ...\n"
            "return o till => OK ...\n"
            "lots A => BAD=100 GOOD=105\n"},
    {"a stock level has at most 128 lots that are not empty",
     "set A 128 lots=L:128 => OK 128/0 v1 {128 lots}\n"
     "adjust A +1 lot=X => LIMIT_EXCEEDED ...\n"
     "lot-record A X => absent\n"
     "sell o A=1 => OK ...\n"
     "adjust A +1 lot=X => OK ...\n"
     "return o => LIMIT_EXCEEDED ...\n"
     "set A 128 lots=M:128 => OK 128/0 ...\n"},
    {"an undo skips a stock level that would have too many lots",
     "set A 128 lots=L:128 => OK ...\n"
     "wait 1m\n"
     "set A 0 by-lot import=i => OK ...\n"
     "adjust A +1 lot=X => OK ...\n"
     "undo i dry-run => OK restored=0 skipped=1 | A 0>1 LIMIT_EXCEEDED\n"
     "undo i => OK restored=0 skipped=1 | A 0>1 LIMIT_EXCEEDED\n"
     "lots A => X=1\n"},
    {"a line has at most 256 lots, and a command 1,000",
     "set A 999 => OK ...\n"
     "reserve o A=300 => OK ACTIVE\n"
     "deduct o lots=L:257 force => LIMIT_EXCEEDED ...\n"
     "deduct o A=256 lots=L:256 force => OK ACTIVE {256 lots}\n"
     "deduct o A=1 lot=X force => OK ACTIVE {X=-1}\n"
     "deduct o lots=L:1000 force => LOT_CONFLICT ...\n"
     "deduct o lots=L:1001 force => MALFORMED_COMMAND\n"
     "set A 999 lots=L:257 => MALFORMED_COMMAND\n"},
    {"an observation by lot is refused if more than 256 lots have moved since",
     "set A 999 lot=X:1 => OK ...\n"
     "wait 2h\n"
     "sell o A=256 lots=L:256 force => OK ...\n"
     "set A 999 lot=X:1 as-of=-1h => OK ...\n"
     "sell p A=1 lot=X => OK ...\n"
     "set A 999 lot=X:1 as-of=-30m => TIME_OUT_OF_RANGE ...\n"},
    {"malformed commands",
     "set A 9 lot=L:9 => OK ...\n"
     "set A 1 lot=L:2 => MALFORMED_COMMAND\n"
     "set A 9 lot=L:9 net-unsellable => MALFORMED_COMMAND\n"
     "adjust A +1 lot=L:-1 => MALFORMED_COMMAND\n"
     "adjust A +1 lot=B/L => MALFORMED_COMMAND\n"
     "sell o A=1 lot=L:1:2002-01-31 => MALFORMED_COMMAND\n"
     "sell o A=1 lot=L sources=1,2 => MALFORMED_COMMAND\n"
     "reserve o A=1 lot=L backorder => MALFORMED_COMMAND\n"
     "reserve o A=1 after=2002-02-29 => MALFORMED_COMMAND\n"
     "ship t A=1 to=1 outside lot=L => MALFORMED_COMMAND\n"
     "policy A shelf-life=3660d window=3660d => OK ...\n"
     "policy A shelf-life=3661d => MALFORMED_COMMAND\n"
     "policy A window=-1ms => MALFORMED_COMMAND\n"
     "policy A window=1d import=i => MALFORMED_COMMAND\n"
     "lot A 0123456789012345678901234567890123456789012345678901234567890123 => OK\n"
     "lot A 01234567890123456789012345678901234567890123456789012345678901234 => "
     "MALFORMED_COMMAND\n"},
    {"lots require ledger version 5", "version 1\n"
                                      "raise 4 => OK\n"
                                      "set A 1 lot=L:1 => MALFORMED_COMMAND\n"
                                      "lot A L => MALFORMED_COMMAND\n"
                                      "policy A window=1d => MALFORMED_COMMAND\n"},
};

static void an_observation_by_lot_reads_a_limited_number_of_rows(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 1 lot=L:1 => OK ...\nwait 2h\n");
    for (int rows = 0; rows < LIMIT_DATED_ROWS; rows += 2) {
        fixture_run(&fixture, "& adjust A +1 lot=L => OK ...\n& adjust A -1 => OK ...\nbatch\n");
    }
    fixture_run(&fixture, "set A 2 lot=L:2 as-of=-1h => OK 2/0 ...\n"
                          "set A 3 lot=L:3 as-of=-30m => TIME_OUT_OF_RANGE ...\n"
                          "set A 3 as-of=-30m => OK 3/0 ...\n");
    fixture_close(&fixture);
}

static void expect_shortened_lots(void *context, uint32_t position,
                                  const struct ledger_result *result)
{
    (void)context;
    (void)position;
    assert_int_equal(result->verdict, LEDGER_OK);
    assert_in_range(result->lots.len, LIMIT_RESULT_LOT_BYTES, LIMIT_RESULT_LOT_BYTES + 100);
}

static void expect_limit_exceeded(void *context, uint32_t position,
                                  const struct ledger_result *result)
{
    (void)context;
    (void)position;
    assert_int_equal(result->verdict, LEDGER_LIMIT_EXCEEDED);
}

/* Each line has 128 lots with the longest ids, which take almost 10 KiB. */
static void documents_and_results_have_a_size_limit(void **state)
{
    (void)state;
    enum { FITTING_LINES = 32, LINES = 40 };
    struct fixture fixture;
    struct ledger_line lines[LINES];
    struct ledger_command sale = {
        .kind = LEDGER_DEDUCT_NOW, .order_id = TEXT("o"), .lines = lines, .line_count = LINES};
    const struct ledger_command shipment = {.kind = LEDGER_SHIP_TRANSFER,
                                            .request_id = TEXT("r"),
                                            .transfer_id = TEXT("t"),
                                            .to_warehouse = LINES + 1,
                                            .lines = lines,
                                            .line_count = LINES};
    fixture_open(&fixture);
    for (uint32_t i = 0; i < LINES; i++) {
        struct text step = {0};
        text_add(&step, "set A@%u 128 lots=%061d:128 => OK ...", i + 1, 0);
        fixture_run(&fixture, step.data);
        lines[i] = (struct ledger_line){.sku = TEXT("A"), .warehouse = i + 1, .quantity = 128};
    }
    fixture_apply(&fixture, &shipment, expect_limit_exceeded, NULL);
    fixture_apply(&fixture, &sale, expect_limit_exceeded, NULL);
    sale.line_count = FITTING_LINES;
    fixture_apply(&fixture, &sale, expect_shortened_lots, NULL);
    fixture_run(&fixture, "return o => OK RETURNED ...\n");
    fixture_close(&fixture);
}

static void lots_count_against_the_records_of_a_promise(void **state)
{
    (void)state;
    const struct ledger_promise_time by = {.now_ms = FIXTURE_START_MS, .by_ms = FIXTURE_START_MS};
    struct fixture fixture;
    struct ledger_stock_sum sum;
    struct error error;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 9 lots=L:9 => OK ...\n");
    assert_false(ledger_sum_stock(fixture.ledger, TEXT("A"), &by, &(uint32_t){9}, &sum, &error));
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    assert_true(ledger_sum_stock(fixture.ledger, TEXT("A"), &by, &(uint32_t){10}, &sum, &error));
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(lots_count_against_the_records_of_a_promise),
        cmocka_unit_test(an_observation_by_lot_reads_a_limited_number_of_rows),
        cmocka_unit_test(documents_and_results_have_a_size_limit),
    };
    return fixture_run_cases("ledger/lot_limits", cases, sizeof cases / sizeof *cases, others,
                             sizeof others / sizeof *others);
}
