/* test_withdrawal.c - undoing imports in combination with other reports. */
#include "fixture.h"

#define WITH_APPROVALS                                                                             \
    "set A 600 as-of=-1h => OK 600/0 v1\n"                                                         \
    "settings largest_adjustment=100 larger_adjustments_wait=1 => OK\n"

static const struct fixture_case cases[] = {
    {"a wrong feed that ran three times is undone newest first",
     "set A 10 as-of=-5h => OK 10/0 v1\n"
     "set A 700 as-of=-4h import=f1 => OK existed 700/0 v2\n"
     "set A 700 as-of=-3h import=f2 => OK existed 700/0 v2\n"
     "set A 700 as-of=-2h import=f3 => OK existed 700/0 v2\n"
     "undo f3 => OK restored=0 skipped=0\n"
     "undo f2 => OK restored=0 skipped=0\n"
     "stock A => 700/0 v2\n"
     "undo f1 => OK restored=1 skipped=0\n"
     "stock A => 10/0 v3\n"},
    {"or oldest first", "set A 10 as-of=-5h => OK 10/0 v1\n"
                        "set A 700 as-of=-4h import=f1 => OK existed 700/0 v2\n"
                        "set A 700 as-of=-3h import=f2 => OK existed 700/0 v2\n"
                        "set A 700 as-of=-2h import=f3 => OK existed 700/0 v2\n"
                        "undo f1 => OK restored=0 skipped=1 | A 700>700 COUNT_STALE\n"
                        "undo f2 => OK restored=0 skipped=0\n"
                        "stock A => 700/0 v2\n"
                        "undo f3 => OK restored=1 skipped=0\n"
                        "stock A => 10/0 v3\n"},
    {"an undo past feed rows that are no longer recorded names the stock level",
     "set A 10 as-of=-5h => OK 10/0 v1\n"
     "set A 700 as-of=-4h import=f1 => OK existed 700/0 v2\n"
     "set A 700 as-of=-3h import=f2 => OK existed 700/0 v2\n"
     "set A 700 as-of=-2h import=f3 => OK existed 700/0 v2\n"
     "set A 700 as-of=-1h import=f4 => OK existed 700/0 v2\n"
     "undo f4 => OK restored=0 skipped=0\n"
     "undo f3 => OK restored=0 skipped=0\n"
     "undo f2 => OK restored=0 skipped=0\n"
     "undo f1 => OK restored=0 skipped=1 | A 700>10 COUNT_STALE\n"
     "stock A => 10/0 v3\n"},
    {"overcommitted units are named, and count against the backorder limit",
     "set A 0 => OK 0/0 v1\n"
     "policy A backorders=10 => OK 0/0 v1 backordered=0/10\n"
     "reserve a A=3 backorder => OK ACTIVE waits A=3\n"
     "reserve b A=3 backorder => OK ACTIVE waits A=3\n"
     "set A 100 as-of=0s import=f => OK existed 100/0 v2 backordered=6/10\n"
     "undo f => OK restored=1 skipped=0 | A 6>0 INSUFFICIENT_STOCK\n"
     "reserve c A=5 backorder => INSUFFICIENT_STOCK | A 5>4 INSUFFICIENT_STOCK\n"
     "reserve c A=4 backorder => OK ACTIVE waits A=4\n"},
    {"a report that the import had made stale is named",
     "set A 10 as-of=-5h => OK 10/0 v1\n"
     "set A 700 as-of=-10m import=f1 => OK existed 700/0 v2\n"
     "set A 2 as-of=-20m import=f2 => COUNT_STALE existed 700/0 v2\n"
     "undo f1 => OK restored=0 skipped=1 | A 700>10 COUNT_STALE\n"
     "stock A => 10/0 v3\n"},
    {"so is a pending adjustment that the import had ended",
     WITH_APPROVALS "adjust A -200 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                    "wait 1m\n"
                    "set A 610 as-of=0s import=f => OK existed 610/0 v2\n"
                    "undo f => OK restored=0 skipped=1 | A 610>600 COUNT_STALE\n"},
    {"and one that a pending row of the import had replaced", WITH_APPROVALS
     "set A 0 as-of=-20m import=f1 actor=erp => AWAITS_APPROVAL existed #1 600/0 v1\n"
     "set A 5000 as-of=-10m import=f2 actor=erp => AWAITS_APPROVAL existed #2 600/0 v1\n"
     "undo f2 => OK restored=0 skipped=1 | A 5000>600 COUNT_STALE\n"},
    {"pending adjustments are withdrawn", WITH_APPROVALS
     "set A 5000 as-of=0s import=f actor=erp id=r => AWAITS_APPROVAL existed #1 600/0 v1\n"
     "set N 5000 as-of=0s import=f actor=erp => AWAITS_APPROVAL #2\n"
     "undo f => OK restored=1 skipped=0\n"
     "waiting =>\n"
     "approve 1 actor=mia => ADJUSTMENT_NOT_FOUND\n"
     "set A 5000 as-of=0s import=f actor=erp id=r => IMPORT_UNDONE replayed existed #1 600/0 v1\n"
     "stock A => 600/0 v1\n"},
    {"a shortfall comes back", "set A 0 as-of=-1h => OK 0/0 v1\n"
                               "sell o A=5 force => OK DEDUCTED\n"
                               "wait 1m\n"
                               "set A 50 as-of=0s import=f => OK existed 50/0 v4\n"
                               "adjust A +2 => OK 52/0 v5\n"
                               "undo f => OK restored=1 skipped=0\n"
                               "stock A => 0/0 v6 shortfall=3\n"},
    {"late movements are applied against the earlier observation",
     "set A 10 as-of=-3h => OK 10/0 v1\n"
     "set A 50 as-of=-1h import=f => OK existed 50/0 v2\n"
     "sell early A=1 occurred=-4h => OK DEDUCTED\n"
     "sell between A=2 occurred=-2h => OK DEDUCTED\n"
     "sell after A=4 occurred=-30m => OK DEDUCTED\n"
     "undo f => OK restored=1 skipped=0\n"
     "stock A => 4/0 v8\n"},
    {"stated marks are withdrawn",
     "set A 10 as-of=-3h => OK 10/0 v1\n"
     "mark A 2 as=damaged occurred=-150m => OK 10/0 v1 damaged=2\n"
     "set A 10 as-of=-1h import=f damaged=7 => OK existed 10/0 v1 damaged=7\n"
     "mark A 1 as=damaged occurred=-2h => OK 10/0 v1 damaged=7\n"
     "undo f => OK restored=1 skipped=0\n"
     "stock A => 10/0 v1 damaged=3\n"},
    {"a dry run changes nothing, and can continue at a stock level",
     "set A 10 => OK 10/0 v1\n"
     "set B 10 => OK 10/0 v1\n"
     "reserve o B=10 => OK ACTIVE\n"
     "wait 1m\n"
     "set A 50 as-of=0s import=f => OK existed 50/0 v2\n"
     "set B 50 as-of=0s import=f => OK existed 50/10 v2\n"
     "reserve p B=40 => OK ACTIVE\n"
     "undo f dry-run id=r => OK restored=2 skipped=0 | B 50>10 INSUFFICIENT_STOCK\n"
     "undo f dry-run continue=B => OK restored=1 skipped=0 | B 50>10 INSUFFICIENT_STOCK\n"
     "stock B => 50/50 v2\n"
     "set C 1 import=f => OK 1/0 v1\n"
     "undo f id=r => OK restored=3 skipped=0 | B 50>10 INSUFFICIENT_STOCK\n"
     "undo f dry-run => OK restored=0 skipped=0\n"},
    {"an earlier observation of the same import that remains is named",
     "set B 5 as-of=-3s import=a => OK 5/0 v1\n"
     "set B 7 as-of=-2s import=b => OK existed 7/0 v2\n"
     "set B 9 as-of=-1s import=a => OK existed 9/0 v3\n"
     "undo b => OK restored=0 skipped=1 | B 7>9 COUNT_STALE\n"
     "undo a => OK restored=0 skipped=1 | B 9>5 COUNT_STALE\n"},
    {"a count that the import had made stale is named",
     "set A 7 as-of=-1h => OK 7/0 v1\n"
     "open c A => OK 1/0/0\n"
     "wait 10m\n"
     "set A 5 import=f as-of=-1s => OK existed 5/0 v2\n"
     "submit c A=2 seen=-5m => OK 1/1/0\n"
     "post c => COUNT_STALE 1/1/0 | A 2>5 COUNT_STALE\n"
     "undo f => OK restored=0 skipped=1 | A 5>7 COUNT_STALE\n"},
    {"an unchanged feed row that stays the basis is named",
     "set A 3 as-of=-1h => OK 3/0 v1\n"
     "set A 3 import=f as-of=-10m => OK existed 3/0 v1\n"
     "set A 3 as-of=-50m => OK 3/0 v1\n"
     "undo f => OK restored=0 skipped=1 | A 3>3 COUNT_STALE\n"},
    {"also if a later import covered it",
     "set A 3 as-of=-1h => OK 3/0 v1\n"
     "set A 3 import=f as-of=-10m => OK existed 3/0 v1\n"
     "set A 3 as-of=-50m => OK 3/0 v1\n"
     "set A 5 import=g as-of=-5m => OK existed 5/0 v2\n"
     "undo f => OK restored=0 skipped=0\n"
     "undo g => OK restored=0 skipped=1 | A 5>3 COUNT_STALE\n"},
    {"a feed row that an older count has overruled is named, and blocks no other feed",
     "set A 2 as-of=-1h => OK 2/0 v1\n"
     "set A 2 import=f as-of=-10m => OK existed 2/0 v1\n"
     "set A 7 as-of=-50m => OK 7/0 v2\n"
     "undo f => OK restored=0 skipped=1 | A 2>7 COUNT_STALE\n"
     "set A 2 import=g as-of=-30m => OK existed 2/0 v3\n"},
    {"the feed row before it still blocks older feeds",
     "set A 2 as-of=-1h => OK 2/0 v1\n"
     "set A 2 import=f as-of=-10m => OK existed 2/0 v1\n"
     "set A 2 import=g as-of=-5m => OK existed 2/0 v1\n"
     "set A 7 as-of=-50m => OK 7/0 v2\n"
     "undo g => OK restored=0 skipped=1 | A 2>7 COUNT_STALE\n"
     "set A 3 import=h as-of=-30m => COUNT_STALE existed 7/0 v2\n"
     "set A 3 import=h as-of=-7m => OK existed 3/0 v3\n"},
    {"an undo that uncovers an overruled feed row names the stock level",
     "set A 2 as-of=-1h => OK 2/0 v1\n"
     "set A 2 import=f as-of=-10m => OK existed 2/0 v1\n"
     "set A 7 as-of=-50m => OK 7/0 v2\n"
     "set A 5 import=g as-of=-5m => OK existed 5/0 v3\n"
     "undo f => OK restored=0 skipped=0\n"
     "undo g => OK restored=0 skipped=1 | A 5>7 COUNT_STALE\n"},
    {"so does an undo that uncovers a feed row that offset a sale after an older count",
     "set A 2 as-of=-1h => OK 2/0 v1\n"
     "set A 2 import=f as-of=-10m => OK existed 2/0 v1\n"
     "set A 2 as-of=-50m => OK 2/0 v1\n"
     "sell o A=1 occurred=-30m => OK DEDUCTED\n"
     "set A 5 import=g as-of=-5m => OK existed 5/0 v4\n"
     "undo f => OK restored=0 skipped=0\n"
     "undo g => OK restored=0 skipped=1 | A 5>2 COUNT_STALE\n"},
    {"a repeated policy returns once all its imports are undone",
     "set A 10 => OK 10/0 v1\n"
     "policy A safety=9 import=a => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=b => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=c => OK 10/0 v1 safety=9\n"
     "undo a => OK restored=1 skipped=0\n"
     "undo c => OK restored=1 skipped=0\n"
     "stock A => 10/0 v1 safety=9\n"
     "undo b => OK restored=1 skipped=0\n"
     "stock A => 10/0 v1\n"},
    {"a policy that keeps being repeated leaves no more records",
     "set A 10 => OK 10/0 v1\n"
     "policy A safety=9 import=a => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=b => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=c => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=d => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=e => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=f => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=g => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=h => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=i => OK 10/0 v1 safety=9\n"
     "policy A safety=9 import=j => OK 10/0 v1 safety=9\n"
     "undo h => OK restored=1 skipped=0\n"
     "undo i => IMPORT_NOT_FOUND\n"
     "undo j => IMPORT_NOT_FOUND\n"},
    {"an unchanged feed row whose marks outlast the next feed is named",
     "set A 3 as-of=-1h => OK 3/0 v1\n"
     "set A 3 import=f damaged=0 as-of=-10m => OK existed 3/0 v1\n"
     "set A 3 import=g as-of=-5m => OK existed 3/0 v1\n"
     "mark A 3 as=damaged occurred=-20m => OK 3/0 v1\n"
     "undo f => OK restored=0 skipped=1 | A 3>3 COUNT_STALE\n"},
    {"it is not named if the next feed states those marks again",
     "set A 3 as-of=-1h => OK 3/0 v1\n"
     "set A 3 import=f damaged=0 as-of=-10m => OK existed 3/0 v1\n"
     "set A 3 import=g damaged=0 as-of=-5m => OK existed 3/0 v1\n"
     "undo f => OK restored=0 skipped=0\n"},
    {"an import whose only row was inconclusive can be undone",
     "set A 0 as-of=-1h => OK 0/0 v1\n"
     "reserve o A=1 confirm force => OK ACTIVE\n"
     "wait 10m\n"
     "set A 0 net-confirmed import=f as-of=-1m => OK existed 0/1 v1 confirmed=1\n"
     "undo f => OK restored=0 skipped=0\n"
     "set A 0 net-confirmed import=f as-of=-1m => IMPORT_UNDONE existed 0/1 v1 confirmed=1\n"},
};

static void check_corrections(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)position;
    ++*(int *)context;
    assert_int_equal(result->placed_line_count, 1);
    assert_true(bytes_equal(result->placed_lines[0].sku, TEXT("B")));
    assert_int_equal(result->placed_lines[0].quantity, -40);
}

static void only_changed_levels_are_listed_as_corrected(void **state)
{
    (void)state;
    struct fixture fixture;
    int results = 0;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 10 => OK 10/0 v1\n"
                          "set B 10 => OK 10/0 v1\n"
                          "set A 10 import=i => OK existed 10/0 v1\n"
                          "set B 50 import=i => OK existed 50/0 v2\n");
    struct ledger_command undo = {.kind = LEDGER_UNDO_IMPORT,
                                  .request_id = TEXT("u"),
                                  .import_id = TEXT("i"),
                                  .dry_run = true};
    fixture_apply(&fixture, &undo, check_corrections, &results);
    undo.dry_run = false;
    fixture_apply(&fixture, &undo, check_corrections, &results);
    assert_int_equal(results, 2);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(only_changed_levels_are_listed_as_corrected)};
    return fixture_run_cases("withdrawal", cases, sizeof cases / sizeof cases[0], others, 1);
}
