/*
 * test_lot_counts.c - feeds, counts and undo of stock that has lots.
 */
#include "fixture.h"

#include "script_answer.h"

/* OLD expires first. The stock level is two hours old. */
#define TWO_LOTS                                                                                   \
    "set A 10 lot=NEW:5:20d lot=OLD:5:10d => OK ...\n"                                             \
    "wait 2h\n"

/* The feed has 7 units without a lot, of which the ledger takes 5 for OLD. */
#define OMITTED                                                                                    \
    TWO_LOTS "block A OLD => OK existed\n"                                                         \
             "wait 90m\n"                                                                          \
             "set A 12 lot=NEW:5 import=i => OK existed 12/0 ...\n"                                \
             "wait 1m\n"

static const struct fixture_case cases[] = {
    {"a feed without lots changes only the unassigned units, and cannot erase a recall",
     TWO_LOTS "block A OLD => OK existed\n"
              "set A 3 => OK 3/0 v2 blocked=5\n"
              "lots A => NEW=5 OLD=5 unassigned=-7\n"
              "sum A => 3/0 available=0 ...\n"
              "set A 12 => OK 12/0 v3 blocked=5\n"
              "lots A => NEW=5 OLD=5 unassigned=2\n"},
    {"an observation by lot sets omitted lots to 0", TWO_LOTS "set A 10 lot=NEW:9 => OK ...\n"
                                                              "lots A => NEW=9 unassigned=1\n"
                                                              "set A 10 by-lot => OK ...\n"
                                                              "lots A => unassigned=10\n"},
    {"a feed did not state a provisional lot that turns out to have been expired",
     TWO_LOTS "adjust A@2 -1 force lot=X => OK ...\n"
              "set A 10 lot=NEW:5 lot=OLD:5 => OK ...\n"
              "wait 1m\n"
              "adjust A +4 lot=X:4:1h occurred=-90m => OK ...\n"
              "lots A => NEW=5 OLD=5 X=4\n"},
    {"an observation that removes only hidden marks takes them from the lots too",
     "set A 10 lot=BAD:10 => OK ...\n"
     "mark A 10 as=damaged lot=BAD => OK ...\n"
     "block A BAD => OK existed\n"
     "adjust A -6 force lot=X => OK ...\n"
     "wait 1m\n"
     "set A 4 => OK ...\n"
     "lots A => BAD=10!4 unassigned=-6\n"},
    {"by_lot does not give lots to a stock level that has none",
     "set A 5 by-lot => OK 5/0 v1\n"
     "reserve o A=1 after=2002-01-31 => OK ACTIVE\n"},
    {"an observation cannot move held units into a blocked lot without force",
     TWO_LOTS "block A OLD => OK existed\n"
              "reserve o A=5 => OK ACTIVE\n"
              "set A 10 lot=OLD:6 lot=NEW:4 => BELOW_RESERVED ...\n"},
    {"a backdated count by lot adds the later movements of each lot",
     TWO_LOTS "open c => OK ...\n"
              "wait 2h\n"
              "sell o A=2 lot=OLD => OK ...\n"
              "sell p A=1 lot=NEW occurred=-90m => OK ...\n"
              "adjust A +6 lot=FRESH:6:30d => OK ...\n"
              "submit c A=7 lot=OLD:4 lot=NEW:3 seen=-1h => OK ...\n"
              "sell q A=1 lot=NEW => OK ...\n"
              "post c => OK ...\n"
              "lots A => FRESH=6 NEW=2 OLD=2\n"},
    {"the shelves of a count add up by lot",
     TWO_LOTS "open c => OK ...\n"
              "submit c A=3 lot=OLD:3 => OK ...\n"
              "submit c A=7 lot=OLD:1 lot=NEW:6 add => OK ...\n"
              "post c => OK ...\n"
              "lots A => NEW=6 OLD=4\n"},
    {"a backdated feed restores a lot that has run out since",
     TWO_LOTS "sell o A=5 => OK ...\n"
              "set A 12 lot=OLD:7 lot=NEW:5 as-of=-1h => OK 7/0 ...\n"
              "lots A => NEW=5 OLD=2\n"},
    {"an omitted blocked lot keeps its units until a count",
     TWO_LOTS "block A OLD => OK existed\n"
              "set A 4 lot=NEW:4 => OK 9/0 v2 blocked=5 {NEW=-1}\n"
              "wait 1m\n"
              "open c => OK ...\n"
              "submit c A=4 lot=NEW:4 => OK ...\n"
              "post c => OK ...\n"
              "lots A => NEW=4\n"},
    {"an omitted blocked lot does not come back as unassigned units",
     TWO_LOTS "block A OLD => OK existed\n"
              "set A 10 lot=NEW:5 => OK 10/0 ...\n"
              "lots A => NEW=5 OLD=5\n"},
    {"units without a lot include an omitted lot even if the ledger expected them",
     TWO_LOTS "adjust A +5 => OK ...\n"
              "block A OLD => OK existed\n"
              "wait 2h\n"
              "set A 10 lot=NEW:5 => OK ...\n"
              "sell o A=5 occurred=-1h force => OK ...\n"
              "lots A => NEW=5 OLD=5\n"},
    {"late movements without a lot do not release an omitted lot",
     OMITTED "adjust A +7 occurred=-1h => OK 12/0 ...\n"
             "sell o A=7 occurred=-30m force => OK ...\n"
             "lots A => NEW=5 OLD=5 unassigned=2\n"},
    {"late movements of an omitted lot change on_hand only beyond the units without a lot",
     OMITTED "adjust A +1 lot=OLD occurred=-1h => OK 12/0 ...\n"
             "adjust A +4 lot=EXPIRED:4:1m occurred=-1h => OK 15/0 ...\n"
             "adjust A -2 lot=OLD occurred=-1h => OK 13/0 ...\n"
             "adjust A -4 lot=OLD occurred=-1h => OK 12/0 ...\n"
             "lots A => EXPIRED=4 NEW=5 unassigned=3\n"},
    {"listing the blocked lot makes the feed exact",
     OMITTED "set A 17 lot=NEW:5 lot=OLD:5 => OK 17/0 ...\n"
             "lots A => NEW=5 OLD=5 unassigned=7\n"},
    {"a sale from before the recall and its return cancel out",
     OMITTED "sell o A=7 occurred=-2h force => OK ...\n"
             "return o A=7 occurred=-30m => OK ...\n"
             "lots A => NEW=5 OLD=5 unassigned=2\n"},
    {"a sale from after the recall and its return cancel out",
     OMITTED "sell o A=7 occurred=-1h force => OK ...\n"
             "return o A=7 occurred=-30m => OK ...\n"
             "lots A => NEW=5 OLD=5 unassigned=2\n"},
    {"a late sale releases units of an omitted lot only within the allowance",
     OMITTED "settings largest_adjustment=1 larger_adjustments_wait=1 => OK\n"
             "sell o A=5 lot=OLD occurred=-1h force till => OK ...\n"
             "lots A => NEW=5 OLD=4 unassigned=3\n"
             "return o occurred=-30m till => OK ...\n"
             "stock A => 12/0 ...\n"},
    {"a made-up return of an omitted lot blocks unassigned units only within the allowance",
     "set A 105 lot=OLD:5 => OK ...\n"
     "block A OLD => OK existed\n"
     "wait 2h\n"
     "set A 105 by-lot => OK ...\n"
     "settings largest_adjustment=1 larger_adjustments_wait=1 => OK\n"
     "sell o A=100 lot=OLD occurred=-3h force till => OK ...\n"
     "return o occurred=-1h till => OK ...\n"
     "lots A => OLD=6 unassigned=99\n"},
    {"an undo applies a late arrival that the feed included",
     OMITTED "adjust A +6 occurred=-1h => OK 12/0 ...\n"
             "undo i => OK restored=1 ...\n"
             "lots A => NEW=5 OLD=5 unassigned=6\n"},
    {"an undo restores how the previous feed was read",
     OMITTED "set A 13 import=j => OK ...\n"
             "adjust A +7 occurred=-1h => OK 13/0 ...\n"
             "undo j => OK restored=1 ...\n"
             "adjust A +3 lot=OLD occurred=-1h => OK 13/0 ...\n"},
    {"an omitted lot keeps its units if it was blocked since as_of",
     TWO_LOTS "block A OLD => OK existed\n"
              "wait 2h\n"
              "unblock A OLD => OK existed\n"
              "set A 5 lot=NEW:5 as-of=-1h => OK 10/0 ...\n"},
    {"the receipt of an omitted blocked lot counts even if it is reported after the feed",
     TWO_LOTS "set A 10 lot=NEW:5 lot=OLD:5 as-of=0s import=i => OK ...\n"
              "adjust A +3 lot=EXPIRED:3:1m occurred=-1h => OK 13/0 ...\n"
              "lots A => EXPIRED=3 NEW=5 OLD=5\n"},
    {"that receipt adds nothing if the feed reported its units without a lot",
     TWO_LOTS "set A 13 lot=NEW:5 lot=OLD:5 as-of=0s import=i => OK ...\n"
              "adjust A +3 lot=EXPIRED:3:1m occurred=-1h => OK 13/0 ...\n"
              "lots A => EXPIRED=3 NEW=5 OLD=5\n"},
    {"a late write-off of an omitted blocked lot lowers on_hand",
     TWO_LOTS "block A OLD => OK existed\n"
              "set A 5 lot=NEW:5 => OK 10/0 ...\n"
              "adjust A -5 lot=OLD occurred=-1h => OK 5/0 ...\n"
              "lots A => NEW=5\n"},
    {"a late movement changes nothing if an observation stated its lot",
     TWO_LOTS "set A 8 lot=OLD:5 lot=NEW:3 => OK ...\n"
              "sell o A=2 occurred=-1h => OK DEDUCTED {NEW=-2?}\n"
              "adjust A +4 lot=OMITTED occurred=-1h => OK 8/0 ...\n"
              "wait 1m\n"
              "set A 9 => OK ...\n"
              "sell p A=1 lot=OLD occurred=-1h => OK ...\n"
              "lots A => NEW=3 OLD=5 unassigned=1\n"},
    {"a late movement before a feed without lots changes only the lot",
     TWO_LOTS "set A 7 => OK ...\n"
              "sell o A=2 lot=NEW occurred=-1h => OK ...\n"
              "lots A => NEW=3 OLD=5 unassigned=-1\n"
              "sell p A=4 occurred=-1h => OK DEDUCTED {OLD=-1?}\n"
              "lots A => NEW=3 OLD=4\n"},
    {"a net figure leaves out the units that were blocked at its time",
     TWO_LOTS "block A OLD => OK existed\n"
              "set A 10 net-unsellable as-of=-1h => OK 10/0 ...\n"
              "mark A 2 as=damaged lot=OLD => OK ...\n"
              "wait 2h\n"
              "adjust A -1 lot=OLD => OK 9/0 ...\n"
              "set A 4 net-unsellable as-of=-1h => OK 8/0 ...\n"
              "adjust A -2 lot=OLD occurred=-90m => OK 6/0 ...\n"
              "sum A => 6/0 available=4 ...\n"},
    {"a net figure does not add marked units twice if they may be blocked ones",
     TWO_LOTS "block A OLD => OK existed\n"
              "set A 5 net-unsellable damaged=2 => OK 10/0 ...\n"
              "mark A 2 from=damaged discard lot=OLD => OK ...\n"
              "adjust A -3 lot=OLD => OK ...\n"
              "sum A => 5/0 available=5 ...\n"},
    {"a net figure adds the marked units of other lots, and those beyond the blocked units",
     TWO_LOTS "block A OLD => OK existed\n"
              "mark A 2 as=damaged lot=NEW => OK ...\n"
              "set A 3 net-unsellable => OK 10/0 ...\n"
              "set A 1 net-unsellable damaged=9 => OK 10/0 ...\n"},
    {"a net figure adds the blocked units whose marks it removes",
     TWO_LOTS "mark A 2 as=damaged lot=OLD => OK ...\n"
              "block A OLD => OK existed\n"
              "set A 5 net-unsellable damaged=0 => OK 10/0 ...\n"},
    {"late marks and write-offs do not add units to a net figure twice",
     TWO_LOTS "block A OLD => OK existed\n"
              "wait 2h\n"
              "set A 5 net-unsellable => OK 10/0 ...\n"
              "mark A 2 as=damaged occurred=-1h => OK 10/0 ...\n"
              "mark A 2 from=damaged discard lot=OLD occurred=-30m => OK 8/0 ...\n"
              "lots A => NEW=5 OLD=3\n"},
    {"an undo names the stock level if a mark without a lot precedes the restored net figure",
     TWO_LOTS "block A OLD => OK existed\n"
              "set A 5 net-unsellable => OK 10/0 ...\n"
              "wait 1m\n"
              "set A 11 import=i => OK ...\n"
              "mark A 2 as=damaged occurred=-1h => OK ...\n"
              "undo i => OK restored=0 skipped=1 | A ...\n"},
    {"a lower minimum shelf life does not change which lots a net figure left out",
     TWO_LOTS "policy A shelf-life=15d => OK ...\n"
              "set A 5 net-unsellable => OK 10/0 ...\n"
              "policy A shelf-life=0s => OK ...\n"
              "sell o A=2 lot=OLD occurred=-1h force => OK ...\n"
              "stock A => 8/0 ...\n"},
    {"a higher minimum shelf life does not change which lots a net figure included",
     TWO_LOTS "set A 8 net-unsellable => OK 8/0 ...\n"
              "policy A shelf-life=15d => OK ...\n"
              "sell o A=2 lot=OLD occurred=-1h force => OK ...\n"
              "stock A => 8/0 ...\n"},
    {"a corrected date does not let a late sale add the overlap",
     TWO_LOTS "wait 11d\n"
              "set A 5 net-unsellable damaged=2 => OK 10/0 ...\n"
              "lot A OLD expires=30d => OK existed\n"
              "sell o A=1 lot=NEW occurred=-1h => OK ...\n"
              "stock A => 10/0 ...\n"},
    {"late sales that were withheld from an omitted lot add no units when they are returned",
     OMITTED "settings largest_adjustment=1 larger_adjustments_wait=1 => OK\n"
             "sell o A=5 lot=OLD occurred=-1h force till => OK ...\n"
             "sell p A=4 lot=OLD occurred=-1h force till => OK ...\n"
             "return o occurred=-30m till => OK ...\n"
             "return p occurred=-30m till => OK ...\n"
             "stock A => 12/0 ...\n"},
    {"an import cannot set the policies for lots, which an undo would not restore",
     TWO_LOTS "policy A shelf-life=1d import=i => MALFORMED_COMMAND\n"
              "policy A window=0s import=i => MALFORMED_COMMAND\n"
              "policy A lots-required=0 import=i => MALFORMED_COMMAND\n"},
    {"after a rewind, a feed row is still recognized, and a newer observation supersedes it",
     TWO_LOTS "wait 2h\n"
              "credit 2h\n"
              "tick\n"
              "wait 1h\n"
              "set A 10 as-of=0s import=i => OK ...\n"
              "rewind 2h\n"
              "tick\n"
              "wait 1m\n"
              "set A 12 => OK ...\n"
              "wait 119m\n"
              "set A 10 as-of=0s import=i => OK ...\n"
              "stock A => 12/0 ...\n"
              "undo i => OK restored=0 skipped=0\n"},
    {"a net figure may be dated within the last two recalls, but not within an older one",
     TWO_LOTS "block A OLD => OK existed\n"
              "wait 2h\n"
              "unblock A OLD => OK existed\n"
              "block A OLD => OK existed\n"
              "set A 5 net-unsellable as-of=-1h => OK 10/0 ...\n"
              "unblock A OLD => OK existed\n"
              "block A OLD => OK existed\n"
              "set A 4 net-unsellable as-of=-30m => TIME_OUT_OF_RANGE ...\n"
              "set A 4 net-unsellable => OK 9/0 ...\n"},
    {"an undo reverses the difference of each lot, and keeps later sales and recalls",
     TWO_LOTS "set A 10 lot=OLD:2 lot=NEW:7 lot=X:1 import=i => OK ...\n"
              "sell o A=1 lot=NEW => OK ...\n"
              "block A OLD => OK existed\n"
              "undo i dry-run => OK ...\n"
              "lots A => NEW=6 OLD=2 X=1\n"
              "undo i => OK restored=1 skipped=0 {OLD=3 NEW=-2 X=-1}\n"
              "lots A => NEW=4 OLD=5\n"
              "sum A => 9/0 available=4 ...\n"},
    {"an undo applies the late movements that the import had offset",
     TWO_LOTS "set A 9 lot=OLD:5 lot=NEW:4 import=i => OK ...\n"
              "sell o A=2 lot=OLD occurred=-1h => OK ...\n"
              "undo i => OK ...\n"
              "lots A => NEW=5 OLD=3\n"},
    {"an undo names the stock level if a lot lacks the units",
     TWO_LOTS "set A 10 lot=X:10 import=i => OK ...\n"
              "sell o A=2 => OK ...\n"
              "undo i => OK restored=0 skipped=1 | A ...\n"
              "lots A => NEW=5 OLD=5 unassigned=-2\n"},
    {"an undo names the stock level if a late movement changed a lot that the previous feed left "
     "out",
     TWO_LOTS "block A OLD => OK existed\n"
              "set A 5 lot=NEW:5 => OK 10/0 ...\n"
              "wait 1m\n"
              "set A 11 import=i => OK ...\n"
              "adjust A -2 lot=OLD occurred=-1h => OK ...\n"
              "undo i => OK restored=0 skipped=1 | A ...\n"},
    {"an undo names the stock level if the import replaced known marks",
     TWO_LOTS "mark A 2 as=damaged lot=OLD => OK ...\n"
              "set A 10 lot=NEW:10 import=i => OK ...\n"
              "undo i => OK restored=0 skipped=1 | A ...\n"},
    {"a late sale of a lot that the feed left out cannot take held units",
     TWO_LOTS "block A OLD => OK existed\n"
              "set A 5 lot=NEW:5 => OK 10/0 ...\n"
              "wait 1m\n"
              "unblock A OLD => OK existed\n"
              "reserve o A=9 => OK ACTIVE\n"
              "sell p A=2 lot=OLD occurred=-1h => INSUFFICIENT_STOCK ...\n"
              "sell p A=1 lot=OLD occurred=-1h => OK ...\n"
              "stock A => 9/9 ...\n"},
    {"a count from before ledger version 4 cannot have lots",
     "version 1\n"
     "raise 3 => OK\n"
     "set A 5 => OK ...\n"
     "open c => OK ...\n"
     "raise 5 => OK\n"
     "submit c A=5 lot=L:5 => COUNT_STALE ...\n"},
};

/* A sale of OLD and its return precede a feed, which is reported at `position` among them. */
static void check_report_order(int unnamed, int sold, int returned, int position)
{
    struct fixture fixture;
    struct text steps[2] = {0};
    struct text feed = {0};
    struct text result = {0};
    int blocked = 5 - sold + returned;
    text_add(&steps[0], "sell o A=%d lot=OLD occurred=-50m force => OK ...", sold);
    text_add(&steps[1], "return o A=%d occurred=-40m => OK ...", returned);
    text_add(&feed, "set A %d lot=NEW:5 as-of=-30m => OK ...", 5 + unnamed);
    text_add(&result, "lots A => NEW=5 OLD=%d", blocked);
    if (unnamed > blocked) {
        text_add(&result, " unassigned=%d", unnamed - blocked);
    }
    fixture_open(&fixture);
    fixture_run(&fixture, TWO_LOTS "block A OLD => OK existed\n");
    for (int i = 0, next = 0; i < 3; i++) {
        fixture_run(&fixture, i == position ? feed.data : steps[next++].data);
    }
    fixture_run(&fixture, result.data);
    fixture_close(&fixture);
}

static void an_omitted_lot_is_the_same_in_any_order_of_reports(void **state)
{
    (void)state;
    for (int unnamed = 0; unnamed <= 7; unnamed++) {
        for (int sold = 2; sold <= 7; sold++) {
            for (int position = 0; position < 3; position++) {
                check_report_order(unnamed, sold, sold, position);
                check_report_order(unnamed, sold, sold - 1, position);
            }
        }
    }
}

static void a_late_sale_keeps_the_overlap_if_the_history_is_too_long(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, TWO_LOTS "block A OLD => OK existed\n"
                                   "set A 5 net-unsellable damaged=2 => OK 10/0 ...\n"
                                   "wait 1m\n"
                                   "mark A 2 from=damaged discard lot=OLD => OK 8/0 ...\n");
    for (int rows = 0; rows < LIMIT_DATED_ROWS; rows += 2) {
        fixture_run(&fixture, "adjust A +1 lot=NEW => OK ...\n"
                              "adjust A -1 lot=NEW => OK ...\n");
    }
    struct ledger_result result;
    fixture_take(&fixture, "sell o A=1 lot=NEW occurred=-1h", &result);
    assert_int_equal(result.verdict, LEDGER_OK);
    assert_non_null(strstr(fixture.message, "may be inexact"));
    fixture_run(&fixture, "stock A => 8/0 ...\n");
    fixture_close(&fixture);
}

static void replies_explain_the_marks_and_pins_that_a_forced_sale_leaves(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_open(&fixture);
    fixture_run(&fixture, TWO_LOTS "mark A 2 as=damaged lot=OLD => OK ...\n"
                                   "reserve pinned A=1 lot=OLD => OK ...\n");
    struct ledger_result result;
    fixture_take(&fixture, "sell o A=5 lot=OLD force", &result);
    assert_non_null(strstr(fixture.message, "still counts the marks"));
    fixture_take(&fixture, "deduct pinned", &result);
    assert_non_null(strstr(fixture.message, "0 units left for this order's pin"));
    fixture_run(&fixture, "mark A 2 from=damaged as=sellable => OK ...\n"
                          "sum A => 5/1 available=4 ...\n");
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(a_late_sale_keeps_the_overlap_if_the_history_is_too_long),
        cmocka_unit_test(replies_explain_the_marks_and_pins_that_a_forced_sale_leaves),
        cmocka_unit_test(an_omitted_lot_is_the_same_in_any_order_of_reports),
    };
    return fixture_run_cases("ledger/lot_counts", cases, sizeof cases / sizeof *cases, others,
                             sizeof others / sizeof *others);
}
