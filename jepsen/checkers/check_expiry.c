/*
 * check_expiry.c - checks that holds do expire. The witness checker verifies that none expires too
 * early, and that an expiry frees the right units.
 *
 * An outage extends every hold, and the clients cannot tell exactly how long one lasted. This
 * checker therefore counts only "served time": the history is divided into short slots, and a slot
 * is served if a command was both invoked and answered in it. A linearizable read must not show an
 * active hold after twice its TTL plus SLACK_MS of served time. That margin covers a ledger clock
 * that is being slowed down, and outages that are shorter than a slot.
 *
 * An order is skipped unless the responses show when its last TTL began, and how long that was.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "check.h"
#include "log_order.h"

#define SLOT_MS  250 /* shorter than an election timeout */
#define SLACK_MS 5000

struct hold {
    bool is_skipped;
    uint32_t granted; /* the command that set limit_ms */
    int64_t limit_ms; /* the served time by which it must have expired, or 0 if there is no hold */
};

static int64_t slot_of(int64_t time_ns)
{
    return time_ns / (SLOT_MS * INT64_C(1000000));
}

/* Returns the served time up to each event. The caller frees the array. */
static int64_t *find_served_ms(const struct history *history)
{
    int64_t *served_ms = memory_alloc((history->events + 1u) * sizeof *served_ms);
    int64_t total_ms = 0;
    int64_t last_slot = -1;
    for (uint32_t event = 0; event < history->events; event++) {
        uint32_t at = history->event_operations.items[event];
        const struct operation *command = at != NAME_NONE ? &history->operations.items[at] : NULL;
        if (command != NULL && command->completed == event && operation_is_command(command) &&
            operation_answered(command) && slot_of(command->invoked_ns) > last_slot &&
            slot_of(command->invoked_ns) == slot_of(command->completed_ns)) {
            last_slot = slot_of(command->completed_ns);
            total_ms += SLOT_MS;
        }
        served_ms[event] = total_ms;
    }
    return served_ms;
}

static bool sets_ttl(const struct operation *command)
{
    return command->function == FUNCTION_RESERVE || command->function == FUNCTION_EXTEND;
}

/* Returns whether the command may hold its order for a time that the history does not show. A TTL
 * (`number`) of 0 selects the ledger's default, which is a setting. */
static bool has_unknown_ttl(const struct operation *command)
{
    return command->function == FUNCTION_CONFIRM || command->confirm || command->allow_backorder ||
           command->reacquire || command->other != NAME_NONE ||
           (sets_ttl(command) && (command->number == 0 || operation_is_indeterminate(command)));
}

/* Returns an array that is indexed like history.texts. The caller frees it. */
static struct hold *find_skipped(const struct history *history)
{
    struct hold *holds = memory_zalloc((history->texts.count + 1u) * sizeof *holds);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = &history->operations.items[i];
        if (command->order != NAME_NONE && has_unknown_ttl(command)) {
            holds[command->order].is_skipped = true;
        }
        if (command->other != NAME_NONE) {
            holds[command->other].is_skipped = true;
        }
    }
    return holds;
}

void check_expiry(struct check *check, const struct history *history, const struct check_options *)
{
    uint32_t count;
    uint32_t *sorted = log_order(history, &count);
    int64_t *served_ms = find_served_ms(history);
    struct hold *holds = find_skipped(history);
    int64_t late_reads = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct operation *operation = &history->operations.items[sorted[i]];
        if (operation->order == NAME_NONE || operation->outcome != OUTCOME_OK ||
            holds[operation->order].is_skipped) {
            continue;
        }
        struct hold *hold = &holds[operation->order];
        if (sets_ttl(operation)) {
            int64_t limit_ms = served_ms[operation->completed] + 2 * operation->number + SLACK_MS;
            if (limit_ms > hold->limit_ms) {
                *hold = (struct hold){.granted = sorted[i], .limit_ms = limit_ms};
            }
        } else if (operation->function == FUNCTION_READ_ORDER && !operation->stale &&
                   hold->limit_ms != 0 && served_ms[operation->invoked] > hold->limit_ms) {
            late_reads++;
            check_mark_examined(check);
            if (operation->state == HF_STATE_ACTIVE) {
                check_invalid(check, CHECK_NAMES(hold->granted, sorted[i]),
                              "a hold of %" PRId64 " ms is still active long after its TTL",
                              history->operations.items[hold->granted].number);
            }
        }
    }
    check_add_fact(check, "reads-after-ttl", late_reads);
    free(holds);
    free(served_ms);
    free(sorted);
}
