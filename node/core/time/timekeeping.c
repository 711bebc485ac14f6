/*
 * timekeeping.c - wires the clocks to a core: asks the other nodes for theirs and answers them,
 * stamps entries, and says when something is wrong with a clock.
 *
 * The happy path: each second a PING to each member, answered by a PONG; a leader's stamps go by
 * what follows from them. Followers hear the leader's ledger time with each append.
 *
 * What can fail: answers don't come; then less is known, and the worst is a leader that has just
 * started, has heard nothing, and takes no commands until it has. It reaches a majority, or it
 * would not lead, so that takes one round trip.
 */
#include "timekeeping.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { SPAN_BYTES = 32 };

/* The size of a difference, rounded to a unit that suits it. */
static const char *span_text(int64_t ms, char text[SPAN_BYTES])
{
    int64_t seconds = (llabs(ms) + 500) / 1000;
    if (seconds < 120) {
        snprintf(text, SPAN_BYTES, "%" PRId64 " s", seconds);
    } else if (seconds < 7000) {
        snprintf(text, SPAN_BYTES, "%" PRId64 " min", (seconds + 30) / 60);
    } else if (seconds < 170000) {
        snprintf(text, SPAN_BYTES, "%" PRId64 " h", (seconds + 1800) / 3600);
    } else {
        snprintf(text, SPAN_BYTES, "%" PRId64 " days", (seconds + 43200) / 86400);
    }
    return text;
}

static const char *side_text(int64_t ahead_ms)
{
    return ahead_ms < 0 ? "behind" : "ahead of";
}

static int64_t own_wall_ms(const struct core *core)
{
    int64_t wall_ms = core->env.wall_ms(core->env.context);
    if (wall_ms < 0) {
        return 0;
    }
    return wall_ms < LIMIT_TIME_MS ? wall_ms : LIMIT_TIME_MS;
}

static struct wall_time wall_time(const struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    uint64_t voters[LIMIT_NODES];
    size_t voter_count = 0;
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        if (members[i].role == REPLICA_VOTER) {
            voters[voter_count++] = members[i].id;
        }
    }
    return wall_clocks_time(&core->wall_clocks, core->config.id, voters, voter_count,
                            core_now_ms(core), own_wall_ms(core));
}

/* A leader knows ledger time even while it does not report it to its followers. */
static void note_ledger_time(struct core *core)
{
    uint64_t now_ms = core_now_ms(core);
    const struct ledger_clock *clock = &core->clock;
    int64_t time_ms = clock->is_leading && !ledger_clock_is_blind(clock)
                          ? ledger_clock_peek(clock, now_ms)
                          : ledger_clock_now(clock, now_ms);
    if (time_ms > 0) {
        clock_steps_set_time(&core->clock_steps, now_ms, time_ms);
    }
}

static struct wall_time observe_clocks(struct core *core)
{
    struct wall_time wall = wall_time(core);
    note_ledger_time(core);
    clock_steps_observe(&core->clock_steps, core_now_ms(core), &wall);
    return wall;
}

static struct wall_time time_to_follow(struct core *core)
{
    struct wall_time wall = observe_clocks(core);
    return clock_steps_filter(&core->clock_steps, core_now_ms(core), wall);
}

struct ledger_stamp core_stamp_lead(struct core *core)
{
    struct wall_time wall = time_to_follow(core);
    return ledger_clock_lead(&core->clock, core_now_ms(core), &wall, core->applier.facts.time_ms);
}

struct ledger_stamp core_stamp(struct core *core)
{
    struct wall_time wall = time_to_follow(core);
    struct ledger_stamp stamp =
        ledger_clock_stamp(&core->clock, core_now_ms(core), &wall, core->applier.facts.time_ms);
    note_ledger_time(core);
    return stamp;
}

bool core_knows_time(const struct core *core)
{
    return !ledger_clock_is_blind(&core->clock) || wall_time(core).is_known;
}

int64_t core_ledger_time_ms(const struct core *core)
{
    uint64_t now_ms = core_now_ms(core);
    const struct ledger_clock *clock = &core->clock;
    int64_t applied_ms = core->applier.facts.time_ms;
    int64_t time_ms = core_leads(core) ? ledger_clock_peek(clock, now_ms)
                      : clock->heard_ms != 0
                          ? clock->heard_ms + (int64_t)(now_ms - clock->heard_monotonic_ms)
                          : 0;
    return time_ms > applied_ms ? time_ms : applied_ms;
}

static bool is_step_due(const struct core *core)
{
    const struct clock_steps *steps = &core->clock_steps;
    return steps->is_pending && steps->wall_offset_ms > steps->ledger_offset_ms &&
           clock_steps_wait_ms(steps, core_now_ms(core)) == 0 && wall_time(core).is_known;
}

bool core_wants_tick(const struct core *core)
{
    uint64_t now_ms = core_now_ms(core);
    return core->applier.facts.next_due_ms <= ledger_clock_peek(&core->clock, now_ms) ||
           (core->applier.facts.has_holds && ledger_clock_is_idle(&core->clock, now_ms)) ||
           (!core->clock.is_settled && wall_time(core).is_known) || is_step_due(core);
}

/* ---- steps ---- */

/* If the clocks disagree, the latest one is the only candidate that ledger time cannot follow. */
static int64_t offset_of(const struct core *core, const struct wall_time *wall)
{
    int64_t ledger_ms = clock_steps_time(&core->clock_steps, core_now_ms(core));
    if (!wall->is_known || ledger_ms == 0) {
        return 0;
    }
    return (wall->is_agreed ? wall->ms : wall->latest_ms) - ledger_ms;
}

int64_t core_wall_offset_ms(const struct core *core)
{
    struct wall_time wall = wall_time(core);
    return offset_of(core, &wall);
}

struct request_times core_request_times(const struct core *core)
{
    const struct clock_steps *steps = &core->clock_steps;
    int64_t offset_ms = core_wall_offset_ms(core);
    if (offset_ms > LIMIT_CLOCK_STEP_MS) {
        int64_t now_ms = clock_steps_time(steps, core_now_ms(core));
        return (struct request_times){.after_ms = now_ms + LEDGER_REQUEST_MARGIN_MS,
                                      .until_ms = now_ms + offset_ms + LEDGER_REQUEST_MARGIN_MS,
                                      .mean_ms = now_ms};
    }
    /* The step has aged the records of those requests, so their retries must age with them. */
    return (struct request_times){.after_ms = steps->followed_from_ms + LEDGER_REQUEST_MARGIN_MS,
                                  .until_ms = steps->followed_to_ms,
                                  .mean_ms = steps->followed_from_ms};
}

bool core_confirm_time(struct core *core, int64_t expected_ms, struct time_change *change,
                       struct error *why)
{
    struct wall_time wall = observe_clocks(core);
    char by[SPAN_BYTES];
    if (!wall.is_known || !wall.is_agreed) {
        return error_set(why, "no majority of the voters' clocks agrees on the time. Correct the "
                              "clocks or start the missing nodes first");
    }
    if (expected_ms != 0 && llabs(wall.ms - expected_ms) > LIMIT_CLOCK_STEP_MS) {
        return error_set(why,
                         "the voters' clocks are %s %s the caller's. Correct the clocks that are "
                         "wrong; if that is the caller's, use --force",
                         span_text(wall.ms - expected_ms, by), side_text(wall.ms - expected_ms));
    }
    int64_t ledger_ms = clock_steps_time(&core->clock_steps, core_now_ms(core));
    *change = (struct time_change){ledger_ms, core->clock_steps.is_pending ? wall.ms : ledger_ms};
    if (change->to_ms < change->from_ms) {
        return error_set(why, "ledger time is %s ahead of the clocks, and cannot be set back",
                         span_text(change->from_ms - change->to_ms, by));
    }
    core->clock_steps.is_confirmed = core->clock_steps.is_pending;
    return true;
}

/* ---- among nodes ---- */

static void ping(struct core *core, uint64_t peer_id)
{
    uint64_t now_ms = core_now_ms(core);
    if (wall_clocks_ask(&core->wall_clocks, peer_id, now_ms)) {
        const struct peer_message message = {.type = PEER_PING, .ping = {.clock_ms = now_ms}};
        core->env.send(core->env.context, peer_id, &message);
    }
}

void core_clocks_receive(struct core *core, uint64_t peer_id, const struct peer_message *message)
{
    if (message->type == PEER_PONG) {
        wall_clocks_answered(&core->wall_clocks, peer_id, message->pong.echo_ms,
                             message->pong.wall_ms, message->pong.ledger_version_known,
                             core_now_ms(core));
        return;
    }
    const struct peer_message pong = {
        .type = PEER_PONG,
        .pong = {.echo_ms = message->ping.clock_ms,
                 .wall_ms = own_wall_ms(core),
                 .ledger_version_known = core->config.ledger_version_known},
    };
    core->env.send(core->env.context, peer_id, &pong);
}

void core_clocks_heard_leader(struct core *core, int64_t told_ms)
{
    ledger_clock_heard(&core->clock, core_now_ms(core), own_wall_ms(core), told_ms);
    note_ledger_time(core);
}

void core_clocks_upkeep(struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        if (members[i].id != core->config.id) {
            ping(core, members[i].id);
        }
    }
    (void)observe_clocks(core);
    char text[CLOCK_WARNING_BYTES];
    core_clock_warning(core, text);
    uint64_t now_ms = core_now_ms(core);
    bool was_warned = core->clock_warned;
    core->clock_warned = text[0] != '\0';
    /* Once for each time that it begins, and not again and again where it stands on the edge. */
    if (core->clock_warned && !was_warned &&
        (core->clock_warned_ms == 0 || now_ms - core->clock_warned_ms >= CLOCK_WARN_GAP_MS)) {
        core->clock_warned_ms = now_ms;
        core->env.warn(core->env.context, "clock", text);
    }
}

/* ---- what is wrong ---- */

bool core_clock_offset(const struct core *core, uint64_t id, int64_t *offset_ms)
{
    *offset_ms = 0;
    return id == core->config.id || wall_clocks_offset(&core->wall_clocks, id, core_now_ms(core),
                                                       own_wall_ms(core), offset_ms);
}

static void describe_step(const struct core *core, int64_t offset_ms,
                          char text[CLOCK_WARNING_BYTES])
{
    char by[SPAN_BYTES];
    char wait[SPAN_BYTES];
    if (offset_ms < 0) {
        snprintf(text, CLOCK_WARNING_BYTES,
                 "ledger time is %s ahead of the wall clocks of a majority of the voters. If the "
                 "clocks are wrong, correct them",
                 span_text(offset_ms, by));
        return;
    }
    snprintf(text, CLOCK_WARNING_BYTES,
             "the wall clocks of a majority of the voters have stepped %s ahead of ledger time, "
             "which follows them in %s. If they are wrong, correct them before then. If they are "
             "right, run: holdfast cluster confirm-time",
             span_text(offset_ms, by),
             span_text((int64_t)clock_steps_wait_ms(&core->clock_steps, core_now_ms(core)), wait));
}

void core_clock_warning(const struct core *core, char text[CLOCK_WARNING_BYTES])
{
    struct wall_time wall = wall_time(core);
    int64_t offset_ms = offset_of(core, &wall);
    char by[SPAN_BYTES];
    text[0] = '\0';
    if (!wall.is_known) {
        return;
    }
    if (!wall.is_agreed) {
        snprintf(text, CLOCK_WARNING_BYTES,
                 "no majority of the voters' clocks agrees on the time: they differ by %s or more. "
                 "Compare each with a reliable source, and synchronize them with NTP",
                 span_text(wall.latest_ms - wall.borne_ms > LIMIT_CLOCK_SKEW_MS
                               ? wall.latest_ms - wall.borne_ms
                               : LIMIT_CLOCK_SKEW_MS,
                           by));
    } else if (llabs(offset_ms) > LIMIT_CLOCK_STEP_MS) {
        describe_step(core, offset_ms, text);
    } else if (!wall.is_own) {
        int64_t off_ms = wall.own_ms - wall.borne_ms;
        snprintf(text, CLOCK_WARNING_BYTES,
                 "this node's wall clock is %" PRId64
                 " ms %s the clocks of a majority of the voters, and is ignored. Correct it and "
                 "synchronize it with NTP",
                 off_ms < 0 ? -off_ms : off_ms, side_text(off_ms));
    } else if (core_leads(core) && -offset_ms > LIMIT_CLOCK_SKEW_MS) {
        snprintf(text, CLOCK_WARNING_BYTES,
                 "ledger time is %" PRId64
                 " ms ahead of the wall clocks because of an earlier clock error. It runs 10%% "
                 "slower until the wall clocks catch up",
                 -offset_ms);
    }
}
