/*
 * test_counts.c - stocktaking on small histories: what was sold between a shelf and its posting
 * must stay sold, and what is too old must not be posted.
 */
#include "../../lib/cmocka_test.h"

#include "history_words.h"
#include "text_history.h"

#define COUNT(act, words, id)                                                                      \
    "{:type :invoke, :process 1, :f :" act "-count, :value {:count 'c', " words ":request-id '" id \
    "'}}\n"
#define READ_ROWS(index, rows)                                                                     \
    "{:type :invoke, :process 0, :f :read-history, :value {:stock 'A'}}\n"                         \
    "{:type :ok, :process 0, :f :read-history, :value {:verdict :ok, :log-index " #index           \
    ", :rows [{:log-index 1, :sub 0, :op :set, :on-hand 9} " rows "]}}\n"
#define SOLD(index, units)                                                                         \
    "{:log-index " #index ", :sub 0, :op :deduct, :on-hand -" #units ", :order 'o'} "
#define CORRECTED(index, units, name)                                                              \
    "{:log-index " #index ", :sub 0, :op :count, :on-hand " #units ", :order '" name "'} "
#define STALE                                                                                      \
    REFUSED(1, "post-count", "count-stale", 6,                                                     \
            ", :failed [['A' {:requested 8, :available 9, :reason :count-stale}]]")

/* Nine are there, and eight are found at index 3. */
#define OPENED(words) COUNT("open", ":stocks ['A'], " words, "r1") OK(1, "open-count", 2, "")
#define FOUND(words)                                                                               \
    OPENED(words) COUNT("submit", ":lines [['A' 8]], ", "r2") OK(1, "submit-count", 3, "")
#define POSTED(words) FOUND(words) COUNT("post", ":stocks ['A'], ", "r3") OK(1, "post-count", 6, "")

static void test_posted(void **state)
{
    (void)state;
    expect(check_counts, CHECK_VALID, NULL, POSTED("") READ_ROWS(6, CORRECTED(6, -1, "c")));
    /* Sold before the shelf was looked at, or after that. */
    expect(check_counts, CHECK_VALID, NULL,
           POSTED("") READ_ROWS(6, SOLD(2, 4) CORRECTED(6, 3, "c")));
    expect(check_counts, CHECK_VALID, NULL,
           POSTED("") READ_ROWS(6, SOLD(5, 4) CORRECTED(6, -1, "c")));
    /* The bug that this is all about: eight are there again. */
    expect(check_counts, CHECK_INVALID, "minus the quantity on hand at counting",
           POSTED("") READ_ROWS(6, SOLD(5, 4) CORRECTED(6, 3, "c")));
    expect(check_counts, CHECK_INVALID, "the difference is not in its history",
           POSTED("") READ_ROWS(6, ""));
    /* There can't be less than nothing. */
    expect(check_counts, CHECK_VALID, NULL, POSTED("") READ_ROWS(6, SOLD(5, 9)));
    expect(check_counts, CHECK_SKIPPED, NULL, POSTED(""));
}

static void test_too_old(void **state)
{
    (void)state;
#define REFUSED_POST(words) FOUND(words) COUNT("post", "", "r3") STALE
    expect(check_counts, CHECK_INVALID, "or the count is strict",
           POSTED(":strict true, ") READ_ROWS(6, SOLD(5, 4) CORRECTED(6, -1, "c")));
    expect(check_counts, CHECK_VALID, NULL,
           REFUSED_POST(":strict true, ") READ_ROWS(6, SOLD(5, 4)));
    expect(check_counts, CHECK_INVALID, "nothing has changed since",
           REFUSED_POST("") READ_ROWS(6, SOLD(5, 4)));
    expect(check_counts, CHECK_INVALID, "nothing has changed since",
           REFUSED_POST(":strict true, ") READ_ROWS(6, SOLD(2, 4)));
    /* Somebody else has corrected it. */
    expect(check_counts, CHECK_INVALID, "another command has corrected the stock level since",
           POSTED("") READ_ROWS(6, CORRECTED(5, 1, "d") CORRECTED(6, -1, "c")));
    expect(check_counts, CHECK_VALID, NULL, REFUSED_POST("") READ_ROWS(6, CORRECTED(5, 1, "d")));
    expect(check_counts, CHECK_VALID, NULL,
           POSTED("") READ_ROWS(6, CORRECTED(5, 1, "d") CORRECTED(6, -2, "c")));
}

/* Nobody knows when it was submitted, if not before the answer to the repetition. */
static void test_doubts(void **state)
{
    (void)state;
#define SUBMITTED_AGAIN                                                                            \
    OPENED("")                                                                                     \
    COUNT("submit", ":lines [['A' 8]], ", "r2")                                                    \
    INFO(1, "submit-count")                                                                        \
    "{:type :invoke, :process 2, :f :submit-count, :value {:count "                                \
    "'c', :lines [['A' 8]], "                                                                      \
    ":request-id 'r2'}}\n" OK(2, "submit-count", 5,                                                \
                              ", :replayed true") "{:type :invoke, :process 2, :f "                \
                                                  ":post-count, :value {:count 'c', "              \
                                                  ":request-id 'r3'}}\n" OK(2, "post-count", 6,    \
                                                                            "")
    expect(check_counts, CHECK_VALID, NULL,
           SUBMITTED_AGAIN READ_ROWS(6, SOLD(4, 2) CORRECTED(6, -1, "c")));
    expect(check_counts, CHECK_VALID, NULL,
           SUBMITTED_AGAIN READ_ROWS(6, SOLD(4, 2) CORRECTED(6, 1, "c")));
    expect(check_counts, CHECK_INVALID, "minus the quantity on hand at counting",
           SUBMITTED_AGAIN READ_ROWS(6, SOLD(4, 2) CORRECTED(6, 2, "c")));
    expect(check_witness, CHECK_VALID, NULL, SET_A(9) SUBMITTED_AGAIN);
}

/* The others know that people may find less than orders hold. */
static void test_others(void **state)
{
    (void)state;
#define MISSING                                                                                    \
    SET_A(9)                                                                                       \
    FOUND("")                                                                                      \
    RESERVE(3, "o", 9) OK(3, "reserve", 4, "") COUNT("post", "", "r3") OK(1, "post-count", 6, "")
    expect(check_oversell, CHECK_VALID, NULL, MISSING READ_A(0, 6, 8, 9, 2));
    expect(check_witness, CHECK_VALID, NULL,
           MISSING READ_A(0, 6, 8, 9, 2) ACT(3, "deduct", "o")
               REFUSED(3, "deduct", "insufficient-stock", 7, ", :state :active"));
    expect(check_conservation, CHECK_SKIPPED, NULL, MISSING READ_A(0, 6, 8, 9, 2));
    expect(check_rows, CHECK_VALID, NULL, SET_A(9) POSTED("") READ_ROWS(6, CORRECTED(6, -1, "c")));
    expect(check_rows, CHECK_INVALID, "that no acknowledged command explains",
           SET_A(9) FOUND("") READ_ROWS(6, CORRECTED(6, -1, "c")));
}

/* A count can leave a shortfall. The next delivery repays it, with a correction. */
static void test_shortfall(void **state)
{
    (void)state;
#define RECEIVED(index, units) "{:log-index " #index ", :sub 0, :op :adjust, :on-hand " #units "} "
#define REPAID(index, units)                                                                       \
    "{:log-index " #index ", :sub 1, :op :correction, :on-hand " #units "} "
#define DELIVERY                                                                                   \
    "{:type :invoke, :process 2, :f :adjust-stock, :value {:stock 'A', :change 5, :request-id "    \
    "'d'}}\n" OK(2, "adjust-stock", 7, "")
#define SOLD_OUT SOLD(4, 9)
    /* The count replaces the shortfall that was repaid: 8 were found, 9 left, and 5 arrived. */
    expect(check_counts, CHECK_VALID, NULL,
           POSTED("") READ_ROWS(6, SOLD_OUT RECEIVED(5, 5) REPAID(5, -2) CORRECTED(6, 1, "c")));
    expect(check_counts, CHECK_INVALID, "minus the quantity on hand at counting",
           POSTED("") READ_ROWS(6, SOLD_OUT RECEIVED(5, 5) REPAID(5, -2) CORRECTED(6, -1, "c")));

    expect(check_rows, CHECK_VALID, NULL,
           SET_A(9) POSTED("") DELIVERY READ_ROWS(7, RECEIVED(7, 5) REPAID(7, -1)));
    expect(check_rows, CHECK_INVALID, "has a correction",
           SET_A(9) DELIVERY READ_ROWS(7, RECEIVED(7, 5) REPAID(7, -1)));

#define HOLDS_ALL  "{:log-index 2, :sub 0, :op :reserve, :held 9, :order 'o'} "
#define NONE_FOUND HOLDS_ALL CORRECTED(6, -9, "c") "{:log-index 6, :sub 1, :op :overcommitted} "
    expect(check_record, CHECK_VALID, NULL, READ_ROWS(7, NONE_FOUND RECEIVED(7, 5) REPAID(7, -5)));
    expect(check_record, CHECK_INVALID, "does not repay a shortfall",
           READ_ROWS(7, NONE_FOUND RECEIVED(7, 5) REPAID(7, -6)));
    expect(check_record, CHECK_INVALID, "does not repay a shortfall",
           READ_ROWS(7, RECEIVED(7, 5) REPAID(7, -1)));
    expect(check_record, CHECK_INVALID, "have not repaid a shortfall",
           "{:type :invoke, :process 0, :f :read-stock, :value {:stocks ['A']}}\n"
           "{:type :ok, :process 0, :f :read-stock, :value {:verdict :ok, :log-index 1, "
           ":stocks {'A' {:on-hand 9, :shortfall 1}}}}\n" READ_ROWS(7, ""));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_posted),    cmocka_unit_test(test_too_old),
        cmocka_unit_test(test_doubts),    cmocka_unit_test(test_others),
        cmocka_unit_test(test_shortfall),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
