/*
 * check_enough.c - checks that the run did enough for its result to be meaningful.
 *
 * The verdict is unknown if too few operations got a response, in number or as a share, or if there
 * were fewer faults or buyers than required. This checker also reports the run's operation counts.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "check.h"
#include "edn.h"
#include "faults.h"

/* The number of faults that cut links or block a port, by their effect. */
struct cuts {
    int64_t ineffective; /* those that dropped no packet */
    int64_t partitions;  /* the partition-* faults that dropped packets */
};

/* The event that ends such a fault has an EDN map as its value, in which :packets is the number of
 * packets that were dropped. */
static struct cuts count_cuts(const struct history *history)
{
    struct cuts cuts = {0};
    struct edn edn = {0};
    struct error unused;
    for (uint32_t i = 0; i < history->faults.count; i++) {
        const struct fault_event *event = &history->faults.items[i];
        if (event->value == NAME_NONE ||
            !edn_parse(&edn, id_table_bytes(&history->texts, event->value), &unused)) {
            continue;
        }
        uint32_t packets = edn_get(&edn, 0, "packets");
        if (packets == EDN_NONE) {
            continue;
        }
        if (edn_at(&edn, packets)->number == 0) {
            cuts.ineffective++;
        } else if (bytes_begin_with(id_table_bytes(&history->texts, event->fault),
                                    BYTES_LITERAL("stop-partition"))) {
            cuts.partitions++;
        }
    }
    edn_free(&edn);
    return cuts;
}

/* Counts the faults that had an effect. */
static int64_t count_faults(const struct history *history, int64_t ineffective)
{
    uint32_t count;
    int64_t faults = 0;
    struct fault_window *windows = fault_windows(history, &count);
    for (uint32_t i = 0; i < count; i++) {
        if (!windows[i].moment) { /* a one-off action is not a fault */
            faults++;
        }
    }
    free(windows);
    return faults > ineffective ? faults - ineffective : 0;
}

/* Counts the distinct buyers whose orders got a response. An order's purchase limit key identifies
 * its buyer. */
static int64_t count_buyers(const struct history *history)
{
    int64_t buyers = 0;
    bool *seen = memory_zalloc((history->texts.count + 1u) * sizeof *seen);
    for (uint32_t i = 0; i < history->terms.count; i++) {
        const struct history_terms *terms = &history->terms.items[i];
        if (terms->limit_key != NAME_NONE && !seen[terms->limit_key] &&
            operation_answered(&history->operations.items[terms->operation])) {
            seen[terms->limit_key] = true;
            buyers++;
        }
    }
    free(seen);
    return buyers;
}

static bool share_suffices(int64_t answered, int64_t all, const struct check_options *options)
{
    return answered * 1000 >= all * options->min_answered_permille;
}

bool check_shares_suffice(const struct check *enough, const struct check_options *options)
{
    return share_suffices(check_fact(enough, "ok") + check_fact(enough, "refused"),
                          check_fact(enough, "operations"), options) &&
           (options->min_commands == 0 || share_suffices(check_fact(enough, "answered-commands"),
                                                         check_fact(enough, "commands"), options));
}

/* Returns false, and makes the verdict unknown, if too few of `all` were answered. */
static bool require_answers(struct check *check, const char *noun, int64_t answered, int64_t all,
                            uint64_t minimum, const struct check_options *options)
{
    if ((uint64_t)answered < minimum) {
        check_unknown(check, CHECK_NAMES_NONE,
                      "%" PRId64 " %s were answered, of %" PRIu64 " that a run needs", answered,
                      noun, minimum);
        return false;
    }
    if (!share_suffices(answered, all, options)) {
        check_unknown(check, CHECK_NAMES_NONE,
                      "%" PRId64 " of %" PRId64 " %s were answered, less than %" PRId64
                      " in a thousand",
                      answered, all, noun, options->min_answered_permille);
        return false;
    }
    return true;
}

void check_enough(struct check *check, const struct history *history,
                  const struct check_options *options)
{
    int64_t outcomes[4] = {0}; /* indexed by enum operation_outcome */
    int64_t commands = 0;
    int64_t answered_commands = 0;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        outcomes[history->operations.items[i].outcome]++;
        if (operation_is_command(&history->operations.items[i])) {
            commands++;
            answered_commands += operation_answered(&history->operations.items[i]) ? 1 : 0;
        }
    }
    int64_t answered = outcomes[OUTCOME_OK] + outcomes[OUTCOME_REFUSED];
    int64_t all = history->operations.count;
    check_mark_examined(check);
    if (require_answers(check, "operations", answered, all, options->min_operations, options) &&
        options->min_commands > 0) {
        (void)require_answers(check, "commands", answered_commands, commands, options->min_commands,
                              options);
    }
    struct cuts cuts = count_cuts(history);
    int64_t faults = count_faults(history, cuts.ineffective);
    if ((uint64_t)faults < options->min_faults) {
        check_unknown(check, CHECK_NAMES_NONE,
                      "%" PRId64 " faults, of %" PRIu64 " that a run needs", faults,
                      options->min_faults);
    }
    int64_t buyers = count_buyers(history);
    if ((uint64_t)buyers < options->min_buyers) {
        check_unknown(check, CHECK_NAMES_NONE,
                      "%" PRId64 " buyers were answered, of %" PRIu64 " that a run needs", buyers,
                      options->min_buyers);
    }
    if (history->torn) {
        check_unknown(check, CHECK_NAMES_NONE,
                      "the last line of the history is truncated: the run ended prematurely");
    }
    check_add_fact(check, "operations", all);
    check_add_fact(check, "commands", commands);
    if (options->min_commands > 0) {
        check_add_fact(check, "answered-commands", answered_commands);
    }
    check_add_fact(check, "ok", outcomes[OUTCOME_OK]);
    check_add_fact(check, "refused", outcomes[OUTCOME_REFUSED]);
    check_add_fact(check, "failed", outcomes[OUTCOME_FAILED]);
    check_add_fact(check, "unknown", outcomes[OUTCOME_UNKNOWN]);
    check_add_fact(check, "partitions", cuts.partitions);
    if (buyers > 0) {
        check_add_fact(check, "buyers", buyers);
    }
    check_add_fact(check, "milliseconds", history->end_ns / 1000000);
}
