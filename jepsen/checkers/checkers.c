/* checkers.c - the table of all checkers, in the order in which their results are listed. */
#include <assert.h>

#include "check.h"
#include "clock.h"

const struct checker checkers[] = {
    {"enough", check_enough},
    {"witness", check_witness},
    {"linearizable", check_linearizable},
    {"acknowledged", check_acknowledged},
    {"stale", check_stale},
    {"oversell", check_oversell},
    {"conservation", check_conservation},
    {"expiry", check_expiry},
    {"transfers", check_transfers},
    {"batches", check_batches},
    {"rows", check_rows},
    {"record", check_record},
    {"counts", check_counts},
    {"shelf", check_shelf},
    {"sale", check_sale},
    {"settings", check_settings},
    {"events", check_events},
    {"set", check_set},
    {"digests", check_digests},
    {"recovery", check_recovery},
    /* check_logs has a different signature, so analysis_run calls it directly. */
    {"logs", NULL},
};
const uint32_t checker_count = sizeof checkers / sizeof *checkers;
static_assert(sizeof checkers / sizeof *checkers <= CHECKERS_MAX,
              "an analysis must have a slot for every checker");

void analysis_run(struct analysis *analysis, const struct history *history, const char *logs,
                  const struct check_options *options)
{
    *analysis = (struct analysis){.count = checker_count};
    for (uint32_t i = 0; i < checker_count; i++) {
        struct check *check = &analysis->checks[i];
        int64_t began_ns = clock_now_ns();
        check_begin(check, checkers[i].name, history);
        if ((options->skip >> i & 1) != 0) {
            continue;
        }
        if (checkers[i].run != NULL) {
            checkers[i].run(check, history, options);
        } else {
            check_logs(check, history, logs);
        }
        check->duration_ns = clock_now_ns() - began_ns;
        /* A higher verdict is worse. The analysis gets the worst one. */
        if (check->verdict > analysis->verdict) {
            analysis->verdict = check->verdict;
        }
    }
}

const struct check *analysis_find(const struct analysis *analysis, const char *name)
{
    uint32_t at = 0;
    while (at < analysis->count && strcmp(analysis->checks[at].name, name) != 0) {
        at++;
    }
    assert(at < analysis->count);
    return &analysis->checks[at];
}

void analysis_free(struct analysis *analysis)
{
    for (uint32_t i = 0; i < analysis->count; i++) {
        check_free(&analysis->checks[i]);
    }
    analysis->count = 0;
}
