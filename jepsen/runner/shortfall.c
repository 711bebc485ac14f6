/*
 * shortfall.c - checks whether a test run has a "shortfall": too few operations or faults so far
 * for the checkers to reach a verdict.
 */
#include "shortfall.h"

bool shortfall_find(struct shortfall *shortfall, const char *path,
                    const struct check_options *options, struct error *error)
{
    struct history *history = history_load(path, error);
    if (history == NULL) {
        return false;
    }
    /* Ignore an incomplete last line, because a client may be writing it right now. */
    history->torn = false;

    struct check enough; /* result of the checker that requires enough answered operations */
    struct check recovery;
    check_begin(&enough, "enough", history);
    check_enough(&enough, history, options);
    check_begin(&recovery, "recovery", history);
    check_recovery(&recovery, history, options);

    /* Verdicts are ordered by severity: skipped, valid, unknown, invalid. */
    const struct check *worst = recovery.verdict > enough.verdict ? &recovery : &enough;
    *shortfall = (struct shortfall){
        .found = worst->verdict == CHECK_UNKNOWN,
        /* If too small a share was answered, the run needs a period without faults. */
        .needs_quiet = !check_shares_suffice(&enough, options),
    };
    if (shortfall->found) {
        error_set(&shortfall->reason, "%s", worst->reasons[0].text);
    }
    check_free(&enough);
    check_free(&recovery);
    history_free(history);
    return true;
}
