/*
 * test_adjustments.c - what one person may not do alone: it waits, and another one approves it, or
 * nobody does.
 */
#include "fixture.h"

#include <stdio.h>

#include "base/limits.h"

#define TWO_NEEDED                                                                                 \
    "set A 600 => OK 600/0 v1\n"                                                                   \
    "settings largest_adjustment=5 larger_adjustments_wait=1 => OK\n"

static const struct fixture_case cases[] = {
    {"before version 3 there are no such commands",
     "version 1\n"
     "raise 2 => OK\n"
     "approve 1 actor=mia => MALFORMED_COMMAND\n"
     "reject 1 actor=mia => MALFORMED_COMMAND\n"
     "raise 3 => OK\n"
     "approve 1 actor=mia => ADJUSTMENT_NOT_FOUND\n"},
    {"a size that is refused is judged before the quantity, one that waits after it",
     "set A 600 => OK 600/0 v1\n"
     "reserve o A=500 => OK ACTIVE\n"
     "settings largest_adjustment=5 => OK\n"
     "set A 4 actor=tom => LIMIT_EXCEEDED 600/500 v1\n"
     "adjust A -101 actor=tom => LIMIT_EXCEEDED 600/500 v1\n"
     "settings larger_adjustments_wait=1 => OK\n"
     "set A 4 actor=tom => BELOW_RESERVED 600/500 v1\n"
     "adjust A -101 actor=tom => INSUFFICIENT_STOCK 600/500 v1\n"},
    {"it waits, and changes nothing",
     TWO_NEEDED "adjust A -100 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                "set A@2 50 actor=tom => AWAITS_APPROVAL #2\n"
                "adjust A -5 actor=tom => OK 595/0 v2\n"
                "waiting => #1 adjust A 600-100 tom #2 set A@2 0+50 tom\n"
                "stock A => 595/0 v2\n"
                "history A => SET(600,0) ADJUST(595,0)\n"},
    {"it is done when another person approves it",
     TWO_NEEDED "adjust A -100 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                "approve 1 actor=tom => NOT_APPROVED\n"
                "approve 1 => MALFORMED_COMMAND\n"
                "approve 1 actor=mia => OK 500/0 v2\n"
                "waiting => \n"
                "history A => SET(600,0) ADJUST(500,0)tom+mia\n"
                "approve 1 actor=mia => ADJUSTMENT_NOT_FOUND\n"},
    {"or is not, when somebody rejects it",
     TWO_NEEDED "adjust A -100 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                "adjust A -200 actor=tom => AWAITS_APPROVAL #2 600/0 v1\n"
                "reject 1 => MALFORMED_COMMAND\n"
                "reject 1 actor=mia => OK\n"
                "reject 2 actor=tom => OK\n"
                "reject 2 actor=tom => ADJUSTMENT_NOT_FOUND\n"
                "waiting => \n"
                "stock A => 600/0 v1\n"
                "history A => SET(600,0) REJECTED(600,0)tom-mia:-100 "
                "REJECTED(600,0)tom-tom:-200\n"
                "set B 50 actor=tom => AWAITS_APPROVAL #3\n"
                "reject 3 actor=mia => OK\n"
                "history B => \n"},
    {"what was sold since is no difference",
     TWO_NEEDED "set A 100 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                "sell o A=20 => OK DEDUCTED\n"
                "approve 1 actor=mia => OK 80/0 v3\n"
                "history A => SET(600,0) DEDUCT(580,0) SET(80,0)tom+mia\n"},
    {"less than nothing there can't be",
     TWO_NEEDED "set A 10 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                "sell o A=20 => OK DEDUCTED\n"
                "approve 1 actor=mia => OK 0/0 v3 shortfall=10\n"},
    {"before version 4 a stale adjustment stays pending",
     "version 1\nraise 3 => OK\n" TWO_NEEDED "set A 100 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
     "set A 90 actor=ann => AWAITS_APPROVAL #2 600/0 v1\n"
     "adjust A -50 actor=ann => AWAITS_APPROVAL #3 600/0 v1\n"
     "approve 2 actor=mia => OK 90/0 v2\n"
     "approve 1 actor=mia => COUNT_STALE 90/0 v2\n"
     "approve 3 actor=mia => OK 40/0 v3\n"
     "waiting => #1 set A 600-500 tom\n"},
    {"and who has made the stock meanwhile",
     TWO_NEEDED "set B 100 actor=tom => AWAITS_APPROVAL #1\n"
                "set B 5 => OK 5/0 v1\n"
                "approve 1 actor=mia => COUNT_STALE 5/0 v1\n"},
    {"a stock is made, and brought back",
     TWO_NEEDED "retire A => OK 600/0 v1 retired\n"
                "set B 100 version=0 actor=tom => AWAITS_APPROVAL #1\n"
                "set A 10 actor=tom reactivate => AWAITS_APPROVAL #2 600/0 v1 retired\n"
                "approve 1 actor=mia => OK 100/0 v1\n"
                "approve 2 actor=mia => OK 10/0 v2\n"},
    {"what can't be done now does not wait",
     TWO_NEEDED "reserve o A=590 => OK ACTIVE\n"
                "adjust A -100 actor=tom => INSUFFICIENT_STOCK 600/590 v1\n"
                "adjust B -100 actor=tom => SKU_NOT_FOUND\n"
                "set A 100 actor=tom => BELOW_RESERVED 600/590 v1\n"
                "set A 100 version=7 actor=tom => VERSION_MISMATCH 600/590 v1\n"
                "set A 100 force actor=tom => AWAITS_APPROVAL #1 600/590 v1\n"
                "approve 1 actor=mia => OK 100/590 v2\n"},
    {"what can't be done then waits on",
     TWO_NEEDED "adjust A -100 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                "reserve o A=590 => OK ACTIVE\n"
                "approve 1 actor=mia => INSUFFICIENT_STOCK 600/590 v1\n"
                "waiting => #1 adjust A 600-100 tom\n"
                "release o => OK RELEASED existed\n"
                "approve 1 actor=mia => OK 500/0 v2\n"},
    {"a version is compared when it is asked for",
     TWO_NEEDED "adjust A -100 version=1 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                "adjust A +5 => OK 605/0 v2\n"
                "approve 1 actor=mia => OK 505/0 v3\n"},
    {"who asks again hears what has become of it",
     TWO_NEEDED "adjust A -100 actor=tom id=r => AWAITS_APPROVAL #1 600/0 v1\n"
                "adjust A -200 actor=tom id=s => AWAITS_APPROVAL #2 600/0 v1\n"
                "adjust A -300 actor=tom id=t => AWAITS_APPROVAL #3 600/0 v1\n"
                "adjust A -100 actor=tom id=r => AWAITS_APPROVAL replayed #1 600/0 v1\n"
                "adjust A -101 actor=tom id=r => IDEMPOTENCY_MISMATCH\n"
                "approve 1 actor=mia id=yes => OK 500/0 v2\n"
                "reject 2 actor=mia => OK\n"
                "adjust A -100 actor=tom id=r => OK replayed #1 500/0 v2\n"
                "adjust A -200 actor=tom id=s => NOT_APPROVED replayed #2 600/0 v1\n"
                "approve 1 actor=mia id=yes => OK replayed\n"
                "approve 2 actor=mia id=yes => IDEMPOTENCY_MISMATCH\n"
                "wait 7d\n"
                "adjust A -300 actor=tom id=t => AWAITS_APPROVAL replayed #3 600/0 v1\n"
                "wait 1ms\n"
                "adjust A -300 actor=tom id=t => NOT_APPROVED replayed #3 600/0 v1\n"
                "approve 3 actor=mia => ADJUSTMENT_NOT_FOUND\n"
                "adjust A -100 actor=tom id=r => OK replayed #1 500/0 v2\n"
                "wait 1d\n"
                "tick\n"
                "count J => 0\n"
                "count R => 1\n" /* of the last approval */
                "wait 1d\n"
                "tick\n"
                "count R => 0\ncount P => 0\n"},
    {"an idle ledger ends it, too",
     TWO_NEEDED "wait 2d\n"
                "tick\n"
                "adjust A -100 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                "due => 604800001\n"
                "wait 604800001ms\n"
                "tick\n"
                "waiting => \n"
                "due => 86400000\n"},
    {"some things can't wait", TWO_NEEDED "adjust A -100 => LIMIT_EXCEEDED 600/0 v1\n"
                                          "& adjust A +1 actor=tom => BATCH_REFUSED\n"
                                          "& adjust A -100 actor=tom => LIMIT_EXCEEDED\n"
                                          "batch\n"
                                          "waiting => \n"
                                          "settings larger_adjustments_wait=0 => OK\n"
                                          "adjust A -100 actor=tom => LIMIT_EXCEEDED 600/0 v1\n"},
    {"what waits is done whatever the settings have become",
     TWO_NEEDED "adjust A -100 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n"
                "settings larger_adjustments_wait=0 => OK\n"
                "approve 1 actor=mia => OK 500/0 v2\n"},
    {"who has counted does not post it alone",
     TWO_NEEDED "set B 10 actor=tom => AWAITS_APPROVAL #1\n"
                "open c A => OK 1/0/0\n"
                "submit c A=590 actor=tom => OK 1/1/0\n"
                "post c actor=tom => NOT_APPROVED 1/1/0 | A 590>600 NOT_APPROVED\n"
                "post c => NOT_APPROVED 1/1/0 | A 590>600 NOT_APPROVED\n"
                "post c actor=mia => OK 1/1/1\n"
                "open d A => OK 1/0/0\n"
                "submit d A=580 => OK 1/1/0\n"
                "post d actor=mia => NOT_APPROVED 1/1/0 | A 580>590 NOT_APPROVED\n"
                "submit d A=585 actor=mia => OK 1/1/0\n"
                "post d actor=mia => OK 1/1/1\n"},
    {"and without the switch posts what there is", "set A 600 => OK 600/0 v1\n"
                                                   "settings largest_adjustment=5 => OK\n"
                                                   "open c A => OK 1/0/0\n"
                                                   "submit c A=10 actor=tom => OK 1/1/0\n"
                                                   "post c actor=tom => OK 1/1/1\n"
                                                   "stock A => 10/0 v2\n"},
};

static void many_can_wait_but_not_any_number(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, TWO_NEEDED);
    for (int i = 1; i <= LIMIT_WAITING_ADJUSTMENTS; i++) {
        char step[128];
        snprintf(step, sizeof step, "adjust A -100 actor=tom => AWAITS_APPROVAL #%d 600/0 v1\n", i);
        fixture_run(&fixture, step);
    }
    fixture_run(&fixture, "adjust A -100 actor=tom => LIMIT_EXCEEDED 600/0 v1\n"
                          "reject 17 actor=mia => OK\n"
                          "adjust A -100 actor=tom => AWAITS_APPROVAL #1001 600/0 v1\n"
                          "adjust A -100 actor=tom => LIMIT_EXCEEDED 600/0 v1\n");
    fixture_close(&fixture);
}

static void they_outlast_a_restart(void **state)
{
    struct fixture fixture;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, TWO_NEEDED "adjust A -100 actor=tom => AWAITS_APPROVAL #1 600/0 v1\n");
    fixture_reopen(&fixture);
    fixture_run(&fixture, "adjust A -200 actor=tom => AWAITS_APPROVAL #2 600/0 v1\n"
                          "approve 1 actor=mia => OK 500/0 v2\n");
    fixture_close(&fixture);
}

enum { WORDS_BYTES = 1024 };

static void note_words(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)position;
    snprintf(context, WORDS_BYTES, "%s", result->message != NULL ? result->message : "");
}

static void expect_words(struct fixture *fixture, const struct ledger_command *command,
                         const char *expected)
{
    char message[WORDS_BYTES];
    fixture_apply(fixture, command, note_words, message);
    if (strstr(message, expected) == NULL) {
        fail_msg("\"%s\" does not say \"%s\"", message, expected);
    }
}

static const struct ledger_command toms = {.kind = LEDGER_ADJUST_STOCK,
                                           .request_id = TEXT_INIT("r"),
                                           .sku = TEXT_INIT("A"),
                                           .quantity = -100,
                                           .actor = TEXT_INIT("tom"),
                                           .reason = TEXT_INIT("DAMAGE")};

static void the_words_say_who_and_why(void **state)
{
    struct fixture fixture;
    struct ledger_command command = toms;
    (void)state;
    fixture_open(&fixture);
    fixture_run(&fixture, TWO_NEEDED);
    expect_words(&fixture, &toms, "adjustment 1 is pending until another person approves it");
    expect_words(&fixture, &toms, "adjustment 1 is pending until another person approves it");
    command.request_id = TEXT("s");
    expect_words(&fixture, &command, "adjustment 2 is pending");
    command.request_id = TEXT("t");
    command.actor = TEXT("");
    expect_words(&fixture, &command, "set actor to submit it for approval");
    command = (struct ledger_command){.kind = LEDGER_APPROVE_ADJUSTMENT,
                                      .request_id = TEXT("yes"),
                                      .adjustment = 1,
                                      .actor = TEXT("tom")};
    expect_words(&fixture, &command, "the requester cannot approve");
    fixture_run(&fixture, "reject 1 actor=mia reason=miscounted => OK\n");
    expect_words(&fixture, &toms, "the adjustment was rejected by mia: miscounted");
    fixture_run(&fixture, "wait 8d\ntick\n");
    command = toms;
    command.request_id = TEXT("s");
    expect_words(&fixture, &command, "not approved within 7 days");
    fixture_close(&fixture);
}

static void long_names_are_told_whole(void **state)
{
    struct fixture fixture;
    char longest[LIMIT_TEXT_BYTES + 1];
    char message[WORDS_BYTES];
    (void)state;
    memset(longest, 'x', LIMIT_TEXT_BYTES);
    longest[LIMIT_TEXT_BYTES] = '\0';
    fixture_open(&fixture);
    fixture_run(&fixture, TWO_NEEDED);
    fixture_apply(&fixture, &toms, NULL, NULL);
    const struct ledger_command reject = {.kind = LEDGER_REJECT_ADJUSTMENT,
                                          .request_id = TEXT("no"),
                                          .adjustment = 1,
                                          .actor = bytes_of_string(longest),
                                          .reason = bytes_of_string(longest)};
    fixture_apply(&fixture, &reject, NULL, NULL);
    fixture_apply(&fixture, &toms, note_words, message);
    assert_int_equal(strlen(message),
                     strlen("the adjustment was rejected by : ") + 2 * (size_t)LIMIT_TEXT_BYTES);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(many_can_wait_but_not_any_number),
        cmocka_unit_test(they_outlast_a_restart),
        cmocka_unit_test(the_words_say_who_and_why),
        cmocka_unit_test(long_names_are_told_whole),
    };
    return fixture_run_cases("ledger/adjustments", cases, sizeof cases / sizeof cases[0], tests,
                             sizeof tests / sizeof tests[0]);
}
