/* recovery_advice.c - see recovery_advice.h. */
#include "recovery_advice.h"

#include <inttypes.h>
#include <stdio.h>

struct survey {
    const struct compared_log *best; /* NULL if the logs cannot be ranked */
    uint64_t silent_id;              /* a reachable member that sends no reports, or 0 */
    uint64_t departed_id;            /* a member that is no longer reachable, or 0 */
    bool is_finished;
    bool is_counted;
    bool has_majority;
    bool has_loss;
};

static bool reaches(const struct compared_log *log, uint64_t id)
{
    for (size_t i = 0; i < LIMIT_NODES; i++) {
        if (log->report.reached_ids[i] == id) {
            return true;
        }
    }
    return false;
}

/* Returns true if the conclusions in the report of `log` hold for every member that this node
 * reaches. They hold for this node's log, and so for any log that it contains. */
static bool covers_all(const struct log_comparison *comparison, const struct compared_log *log)
{
    bool covers = true;
    for (size_t i = 0; log != &comparison->own && i < comparison->other_count; i++) {
        const struct compared_log *other = &comparison->others[i];
        covers &= other == log || !other->is_reachable || reaches(log, other->id) ||
                  other->report.last_index <= other->common_index;
    }
    return covers;
}

/* Returns true if `log` is known to have the client commands of all reachable logs. */
static bool has_all_commands(const struct log_comparison *comparison,
                             const struct compared_log *log)
{
    if ((log->report.has_all_commands || log->report.is_complete) && covers_all(comparison, log)) {
        return true;
    }
    /* A standby may not know that of itself. It also follows if `log`
     * has this node's commands, and this node has those of the rest. */
    bool follows = log != &comparison->own && log->own_commands == 0;
    for (size_t i = 0; i < comparison->other_count; i++) {
        const struct compared_log *other = &comparison->others[i];
        follows &= other == log || !other->is_reachable || other->their_commands == 0;
    }
    return follows;
}

/* A total order, so that all nodes name the same log. If no node has lost entries, the latest term
 * has every committed entry, and a longer branch is only a deposed leader's uncommitted tail.
 * Otherwise terms prove nothing, because older copies can elect a leader among themselves. The
 * order then only decides between logs with the same client commands. */
static bool is_better(const struct compared_log *a, const struct compared_log *b, bool has_loss)
{
    if (!has_loss && a->report.last_term != b->report.last_term) {
        return a->report.last_term > b->report.last_term;
    }
    if (a->report.last_index != b->report.last_index) {
        return a->report.last_index > b->report.last_index;
    }
    if (a->is_voter != b->is_voter) {
        return a->is_voter;
    }
    return a->report.has_loss != b->report.has_loss ? b->report.has_loss : a->id < b->id;
}

static const struct compared_log *best_log(const struct log_comparison *comparison, bool has_loss)
{
    const struct compared_log *best = NULL;
    for (size_t i = 0; i <= comparison->other_count; i++) {
        const struct compared_log *log = i == 0 ? &comparison->own : &comparison->others[i - 1];
        if (log->is_reachable && (!has_loss || has_all_commands(comparison, log)) &&
            (best == NULL || is_better(log, best, has_loss))) {
            best = log;
        }
    }
    return best;
}

static struct survey survey_of(const struct log_comparison *comparison)
{
    const struct compared_log *own = &comparison->own;
    struct survey survey = {.is_finished = own->report.is_compared,
                            .is_counted = !own->report.awaits_counts,
                            .has_loss = own->report.has_loss};
    size_t voters = own->is_voter;
    size_t reachable = voters;
    for (size_t i = 0; i < comparison->other_count; i++) {
        const struct compared_log *other = &comparison->others[i];
        voters += other->is_voter;
        if (!other->is_reachable) {
            survey.departed_id = other->was_reachable ? other->id : survey.departed_id;
            continue;
        }
        reachable += other->is_voter;
        /* A standby does not notice that its leader has stepped down, so it may never compare. */
        survey.is_finished &= other->report.is_compared || !other->is_voter;
        survey.is_counted &= !other->report.awaits_counts;
        survey.has_loss |= other->report.has_loss;
        if (other->reported_ms == 0) {
            survey.silent_id = other->id;
        }
    }
    survey.best = survey.is_finished ? best_log(comparison, survey.has_loss) : NULL;
    survey.has_majority = reachable * 2 > voters;
    return survey;
}

static void describe_surplus(struct buffer *text, const struct compared_log *log,
                             const struct compared_log *other, uint64_t common_index,
                             uint64_t commands)
{
    if (log->report.last_index <= common_index) {
        return;
    }
    buffer_printf(text,
                  "Node %" PRIu64 " has entries %" PRIu64 " to %" PRIu64 ", which node %" PRIu64
                  " %s (last term: %" PRIu64 ", client commands: ",
                  log->id, common_index + 1, log->report.last_index, other->id,
                  common_index != 0 ? "lacks" : "may lack", log->report.last_term);
    if (commands == LOG_COMMANDS_UNKNOWN) {
        buffer_printf(text, "unknown). ");
    } else {
        buffer_printf(text, "%" PRIu64 "). ", commands);
    }
}

static void describe_members(struct buffer *text, const struct log_comparison *comparison)
{
    const struct compared_log *own = &comparison->own;
    for (size_t i = 0; i < comparison->other_count; i++) {
        const struct compared_log *other = &comparison->others[i];
        if (other->is_reachable) {
            describe_surplus(text, other, own, other->common_index, other->their_commands);
            describe_surplus(text, own, other, other->common_index, other->own_commands);
        } else {
            buffer_printf(text,
                          "Node %" PRIu64 " is unreachable and may have later writes: bring it "
                          "back first, unless its data is lost. If it exits with a log conflict, "
                          "keep its directory. ",
                          other->id);
        }
    }
}

static void advise_election(struct buffer *text, const struct compared_log *successor,
                            uint64_t lost_term, bool is_accepted)
{
    buffer_printf(text, "Node %" PRIu64 " has all entries of the reachable nodes. ", successor->id);
    if (is_accepted) {
        buffer_printf(text, "This node votes only for a node with that log");
        return;
    }
    buffer_printf(text,
                  "To continue with them, restart this node with --accept-log-loss %" PRIu64
                  "; writes that no reachable node has are then lost. Restart one node at a time, "
                  "and wait until status shows it again",
                  lost_term);
    if (successor->report.has_loss) {
        buffer_printf(text, ". Begin with node %" PRIu64 ", unless it already has the option",
                      successor->id);
    }
}

static void advise_new_cluster(struct buffer *text, const struct survey *survey, bool is_accepted)
{
    const struct compared_log *best = survey->best;
    buffer_printf(text, "%s", is_accepted ? "--accept-log-loss is refused. " : "");
    if (best == NULL) {
        buffer_printf(text,
                      "No node is known to have all client commands, so the logs are not ranked. "
                      "If running nodes cannot reach each other, fix that first. Otherwise stop "
                      "all nodes and keep their directories. Before you run holdfastd "
                      "--force-new-cluster, read \"Choosing a directory\" in the manual's "
                      "docs/operating/disaster-recovery.md");
        return;
    }
    buffer_printf(text,
                  "Node %" PRIu64 " has %s of the reachable nodes. To recover with its log, stop "
                  "all nodes, keep their directories, and run holdfastd --force-new-cluster "
                  "NEWDIR%s on node %" PRIu64 "; writes that it lacks are then lost",
                  best->id, survey->has_loss ? "all client commands" : "the latest log",
                  best->report.has_loss ? " --accept-damage on" : "", best->id);
}

void recovery_advise(const struct log_comparison *comparison, uint64_t lost_term, bool is_accepted,
                     struct recovery_advice *advice)
{
    const struct survey survey = survey_of(comparison);
    const struct compared_log *best = survey.best;
    struct buffer text = {0};
    advice->successor = NULL;
    advice->has_majority = survey.is_finished && survey.has_majority;
    if (!survey.is_finished) {
        if (comparison->own.report.is_leaderless && lost_term != 0 && survey.silent_id != 0) {
            buffer_printf(&text,
                          "waiting to compare logs with node %" PRIu64 ". If it hangs, restart it",
                          survey.silent_id);
        }
    } else if (survey.has_majority && is_accepted && survey.departed_id != 0) {
        /* The option does not cover that member's entries. It may only be restarting. */
        describe_members(&text, comparison);
        buffer_printf(&text,
                      "--accept-log-loss waits for node %" PRIu64
                      ". To give up the writes of all unreachable nodes, stop those nodes, keep "
                      "their directories, and restart this node once more",
                      survey.departed_id);
    } else if (survey.has_majority && best != NULL && best->is_voter && best->report.is_complete &&
               covers_all(comparison, best)) {
        advice->successor = best;
        if (lost_term != 0 && survey.is_counted) {
            describe_members(&text, comparison);
            advise_election(&text, best, lost_term, is_accepted);
        }
    } else if ((!survey.has_majority || survey.has_loss) && survey.is_counted) {
        describe_members(&text, comparison);
        advise_new_cluster(&text, &survey, is_accepted);
    }
    snprintf(advice->text, sizeof advice->text, "%.*s", (int)text.len,
             text.len > 0 ? (const char *)text.data : "");
    buffer_free(&text);
}
