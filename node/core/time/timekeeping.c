/*
 * timekeeping.c - exchanges clock readings with the other nodes, timestamps entries, and warns
 * about clock problems.
 *
 * Every second, a node sends a PING to each member, which replies with a PONG. The PONG carries a
 * reading of the member's wall clock. The leader derives ledger time, the time in log entries, from
 * the voters' readings. A jump of the wall clocks away from ledger time is called a step, and
 * core->clock_steps detects it. Followers receive the leader's ledger time with each AppendEntries
 * message.
 *
 * If replies are missing, the worst case is a newly started leader that has no readings and must
 * delay commands. A leader can reach a majority, so the delay normally lasts one round trip.
 *
 * An operator can set ledger time back, which is called a rewind. A second time scale, "stored
 * time", is ledger time plus the total of all rewinds (ledger/records/time_record.h). A rewind of
 * one hour lowers ledger time by an hour and raises the total by an hour, so stored time never
 * decreases.
 *
 * core->clock counts stored time, and nodes exchange ledger times in that form. A rewind therefore
 * does not invalidate the timestamp of an entry that is in flight, or of one that the leader
 * creates before it has applied the rewind.
 */
#include "timekeeping.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/phrases.h"
#include "base/released.h"
#include "core/core_private.h"

enum { SPAN_BYTES = 32 };

/* Formats the absolute value of a duration, rounded to the nearest whole unit. Minutes are used
 * from 120 s, hours from 7000 s (nearly 2 h), and days from 170000 s (nearly 2 days). */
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

static const char *direction_text(int64_t ahead_ms)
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

/* Returns the total of all rewinds, including one that this leader has proposed but not applied
 * yet. */
static int64_t rewound_ms(const struct core *core)
{
    int64_t applied_ms = core->applier.facts.rewound_ms;
    return core->clock.is_leading && core->leader_rewound_ms > applied_ms ? core->leader_rewound_ms
                                                                          : applied_ms;
}

/* Returns the time of the last applied entry, in stored time. */
static int64_t applied_time_ms(const struct core *core)
{
    return core->applier.facts.time_ms + core->applier.facts.rewound_ms;
}

/* Returns the voters' wall time, converted to stored time. */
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
    struct wall_time wall = wall_clocks_time(&core->wall_clocks, core->config.id, voters,
                                             voter_count, core_now_ms(core), own_wall_ms(core));
    int64_t shift_ms = rewound_ms(core);
    wall.own_ms += shift_ms;
    if (wall.is_known) {
        wall.ms += shift_ms;
        wall.majority_ms += shift_ms;
        wall.latest_ms += shift_ms;
    }
    return wall;
}

/* Passes the current ledger time to the step detector. A leader knows this time even before it
 * announces it to its followers. */
static void note_ledger_time(struct core *core)
{
    uint64_t now_ms = core_now_ms(core);
    const struct ledger_clock *clock = &core->clock;
    int64_t time_ms = clock->is_leading && !ledger_clock_lacks_time(clock)
                          ? ledger_clock_peek(clock, now_ms)
                          : ledger_clock_now(clock, now_ms);
    if (time_ms > 0) {
        clock_steps_set_time(&core->clock_steps, now_ms,
                             time_ms > applied_time_ms(core) ? time_ms : applied_time_ms(core));
    }
}

/* Updates the step detector, and returns the voters' wall time. */
static struct wall_time observe_clocks(struct core *core)
{
    struct wall_time wall = wall_time(core);
    note_ledger_time(core);
    clock_steps_observe(&core->clock_steps, core_now_ms(core), &wall);
    return wall;
}

/* Returns the wall time to compare with ledger time. If a majority of the clocks agree, this is
 * their time. Otherwise any clock may be the correct one, so the clock that is furthest ahead is
 * used. The comparison then shows the largest amount by which ledger time may be behind. */
static int64_t comparison_time_ms(const struct wall_time *wall)
{
    return wall->is_agreed ? wall->ms : wall->latest_ms;
}

static void set_stamp(const struct core *core, struct ledger_stamp stamp,
                      struct ledger_entry_header *header)
{
    header->clocks.rewound_ms = rewound_ms(core);
    header->time_ms = stamp.time_ms - header->clocks.rewound_ms;
    header->outage_credit_ms = stamp.credit_ms;
}

void core_stamp_first_entry(struct core *core, struct ledger_entry_header *header)
{
    uint64_t now_ms = core_now_ms(core);
    core->leader_rewound_ms = core->applier.facts.rewound_ms;
    struct wall_time wall = observe_clocks(core);
    core->began_term_without_time = !core->clock_steps.knows_time;
    wall = clock_steps_filter(&core->clock_steps, now_ms, wall, core->applier.facts.can_rewind);
    set_stamp(core, ledger_clock_begin_term(&core->clock, now_ms, &wall, applied_time_ms(core)),
              header);
}

/* Returns how far the wall clocks are ahead of ledger time, for an entry's header. An offset of up
 * to LIMIT_CLOCK_STEP_MS is reported as 0. */
static int64_t entry_offset_ms(const struct core *core, const struct wall_time *wall,
                               int64_t stamp_ms)
{
    int64_t lead_ms = core->applier.facts.accepted_lead_ms;
    /* The ledger has recorded that its time is lead_ms ahead of the clocks. Without a reliable
     * reading, report that same difference again, which is an offset of -lead_ms. But if a rewind
     * is in flight, report 0, because the rewind will remove the lead. */
    if (!wall->is_known || (!wall->is_agreed && lead_ms != 0)) {
        return rewound_ms(core) == core->applier.facts.rewound_ms ? -lead_ms : 0;
    }
    int64_t offset_ms = comparison_time_ms(wall) - stamp_ms;
    return llabs(offset_ms) > LIMIT_CLOCK_STEP_MS ? offset_ms : 0;
}

void core_stamp(struct core *core, struct ledger_entry_header *header)
{
    struct wall_time wall = observe_clocks(core);
    uint64_t now_ms = core_now_ms(core);
    struct wall_time followed =
        clock_steps_filter(&core->clock_steps, now_ms, wall, core->applier.facts.can_rewind);
    struct ledger_stamp stamp =
        ledger_clock_stamp(&core->clock, now_ms, &followed, applied_time_ms(core));
    note_ledger_time(core);
    set_stamp(core, stamp, header);
    if (core->applier.facts.version >= LEDGER_VERSION_CLOCKS) {
        header->clocks.wall_offset_ms = entry_offset_ms(core, &wall, stamp.time_ms);
        header->clocks.is_confirmed =
            wall.is_known && core->clock_steps.is_confirmed && stamp.credit_ms != 0;
    }
}

void core_clocks_applied(struct core *core)
{
    ledger_clock_barrier_applied(&core->clock);
    ledger_clock_applied(&core->clock, applied_time_ms(core));
    /* Correct a wrong start of the term. A leader that began without knowing the time computed
     * stored time as wall time plus the total of all rewinds. If the log still held an unapplied
     * rewind, that total was too low.
     *
     * In that case, reset the step detector, and let the ledger clock take its time from the wall
     * clocks again. Otherwise the outage before this term would be mistaken for a step. */
    if (core->began_term_without_time && core->applier.facts.rewound_ms > core->leader_rewound_ms) {
        core->clock.is_settled = false;
        core->clock_steps = (struct clock_steps){0};
    }
    core->began_term_without_time = false;
}

bool core_knows_time(const struct core *core)
{
    return !ledger_clock_lacks_time(&core->clock) || wall_time(core).is_known;
}

int64_t core_ledger_time_ms(const struct core *core)
{
    uint64_t now_ms = core_now_ms(core);
    const struct ledger_clock *clock = &core->clock;
    int64_t applied_ms = applied_time_ms(core);
    int64_t time_ms = 0;
    if (core_leads(core)) {
        time_ms = ledger_clock_peek(clock, now_ms);
    } else if (clock->heard_ms != 0) {
        time_ms = clock->heard_ms + (int64_t)(now_ms - clock->heard_monotonic_ms);
    }
    return (time_ms > applied_ms ? time_ms : applied_ms) - core->applier.facts.rewound_ms;
}

/* Returns true if the wall clocks have jumped forward, and ledger time may now follow them. */
static bool is_step_due(const struct core *core)
{
    const struct clock_steps *steps = &core->clock_steps;
    return steps->is_pending && steps->wall_offset_ms > steps->ledger_offset_ms &&
           clock_steps_wait_ms(steps, core_now_ms(core)) == 0 && wall_time(core).is_known;
}

bool core_wants_tick(const struct core *core)
{
    uint64_t now_ms = core_now_ms(core);
    /* An entry is needed in any of these cases:
     * - The ledger has scheduled work that is due.
     * - Holds exist, and the last timestamp is old.
     * - The wall time has become known for the first time in this term.
     * - A step is due. */
    return core->applier.facts.next_due_ms <=
               ledger_clock_peek(&core->clock, now_ms) - core->applier.facts.rewound_ms ||
           (core->applier.facts.has_holds && ledger_clock_is_idle(&core->clock, now_ms)) ||
           (!core->clock.is_settled && wall_time(core).is_known) || is_step_due(core);
}

/* ---- steps ---- */

/* Returns how far the wall clocks are ahead of ledger time, or 0 if either is unknown. */
static int64_t wall_ahead_ms(const struct core *core, const struct wall_time *wall)
{
    int64_t ledger_ms = clock_steps_time(&core->clock_steps, core_now_ms(core));
    if (!wall->is_known || ledger_ms == 0) {
        return 0;
    }
    return comparison_time_ms(wall) - ledger_ms;
}

int64_t core_wall_offset_ms(const struct core *core)
{
    struct wall_time wall = wall_time(core);
    return wall_ahead_ms(core, &wall);
}

/* Returns the range of client timestamps that the leader replaces with ledger time. timekeeping.h
 * explains why. The range is empty unless all of these hold:
 * - The ledger version is below LEDGER_VERSION_CLOCKS.
 * - The wall clocks have jumped ahead of ledger time.
 * - The jump plus LEDGER_REQUEST_MARGIN_MS is at most order_spare_ms, the time by which orders
 *   outlive request ids. */
struct request_times core_request_times(const struct core *core)
{
    const struct ledger_facts *facts = &core->applier.facts;
    int64_t offset_ms = facts->version < LEDGER_VERSION_CLOCKS ? core_wall_offset_ms(core) : 0;
    if (offset_ms <= LIMIT_CLOCK_STEP_MS ||
        offset_ms + LEDGER_REQUEST_MARGIN_MS > facts->order_spare_ms) {
        return (struct request_times){0};
    }
    int64_t now_ms = clock_steps_time(&core->clock_steps, core_now_ms(core));
    return (struct request_times){.after_ms = now_ms + LEDGER_REQUEST_MARGIN_MS,
                                  .until_ms = now_ms + offset_ms + LEDGER_REQUEST_MARGIN_MS,
                                  .replacement_ms = now_ms};
}

static bool may_rewind(const struct core *core, int64_t to_ms, struct error *why)
{
    const struct ledger_facts *facts = &core->applier.facts;
    if (facts->version < LEDGER_VERSION_CLOCKS) {
        return error_set(why,
                         "that " PHRASE_NEEDS_LEDGER_VERSION
                         " %d, but the cluster is at version %u. Upgrade all nodes, then run: "
                         "holdfast cluster upgrade --to %u",
                         LEDGER_VERSION_CLOCKS, facts->version, RELEASED_LEDGER_VERSION);
    }
    if (!facts->can_rewind) {
        return error_set(why, "the ledger has reached its maximum number of corrections");
    }
    if (rewound_ms(core) != facts->rewound_ms) {
        return error_set(why, "another correction is in progress; try again");
    }
    /* A time within the first day of 1970 comes from clocks that were never set. */
    return to_ms >= SETTING_DAY_MS || error_set(why, "the clocks are not set");
}

bool core_confirm_time(struct core *core, int64_t expected_ms, struct time_change *change,
                       struct error *why)
{
    struct wall_time wall = observe_clocks(core);
    char span[SPAN_BYTES];
    if (applier_is_frozen(&core->applier)) {
        return error_set(why, "this cluster was restored read-only, so its time stands still");
    }
    if (!wall.is_known || !wall.is_agreed) {
        return error_set(why, "no majority of the voters' clocks agrees on the time. Correct the "
                              "clocks or start the missing nodes first");
    }
    int64_t shift_ms = rewound_ms(core);
    int64_t wall_ms = wall.ms - shift_ms;
    if (expected_ms != 0 && llabs(wall_ms - expected_ms) > LIMIT_CLOCK_STEP_MS) {
        return error_set(why,
                         "the voters' clocks are %s %s the caller's. Correct the clocks that are "
                         "wrong; if that is the caller's, use --force",
                         span_text(wall_ms - expected_ms, span),
                         direction_text(wall_ms - expected_ms));
    }
    int64_t ledger_ms = clock_steps_time(&core->clock_steps, core_now_ms(core)) - shift_ms;
    *change = (struct time_change){ledger_ms, core->clock_steps.is_pending ? wall_ms : ledger_ms};
    /* A forward step only needs the confirmation. A backward step needs a rewind. */
    if (change->to_ms >= change->from_ms) {
        core->clock_steps.is_confirmed = core->clock_steps.is_pending;
        return true;
    }
    if (!may_rewind(core, wall_ms, why)) {
        return error_wrap(why, "ledger time is %s ahead of the clocks, and cannot be set back",
                          span_text(ledger_ms - wall_ms, span));
    }
    core->leader_rewound_ms = shift_ms + ledger_ms - wall_ms;
    return true;
}

/* ---- exchanging clock readings ---- */

static void ping(struct core *core, uint64_t peer_id)
{
    uint64_t now_ms = core_now_ms(core);
    if (wall_clocks_begin_ping(&core->wall_clocks, peer_id, now_ms)) {
        const struct peer_message message = {.type = PEER_PING, .ping = {.clock_ms = now_ms}};
        core->env.send(core->env.context, peer_id, &message);
    }
}

/* Returns true if the peer has answered a PING since it connected. */
static bool has_replied(const struct core *core, uint64_t peer_id)
{
    const struct wall_clock *peer = wall_clocks_of(&core->wall_clocks, peer_id);
    return peer != NULL && peer->replied_ms != 0;
}

static void pong(struct core *core, uint64_t peer_id, uint64_t echo_ms)
{
    int64_t time_ms = clock_steps_time(&core->clock_steps, core_now_ms(core));
    const struct peer_message message = {
        .type = PEER_PONG,
        .pong = {.echo_ms = echo_ms,
                 .wall_ms = own_wall_ms(core),
                 .ledger_version_known = core->config.ledger_version_known,
                 .ledger_time_ms = time_ms},
    };
    core->env.send(core->env.context, peer_id, &message);
}

void core_clocks_receive(struct core *core, uint64_t peer_id, const struct peer_message *message)
{
    if (message->type == PEER_PONG) {
        bool had_replied = has_replied(core, peer_id);
        wall_clocks_record_reply(&core->wall_clocks, peer_id, message->pong.echo_ms,
                                 message->pong.wall_ms, message->pong.ledger_version_known,
                                 core_now_ms(core));
        if (message->pong.ledger_time_ms != 0 && !core->clock_steps.knows_time) {
            clock_steps_set_time(&core->clock_steps, core_now_ms(core),
                                 message->pong.ledger_time_ms);
        }
        /* After the peer's first reply, send it the ledger time in an unsolicited PONG. The peer
         * may have just started, and needs the time before it becomes the leader. echo_ms normally
         * repeats the time at which the PING was sent. UINT64_MAX lies in the future, so the peer
         * does not use this PONG as a wall clock reading. */
        if (!had_replied && has_replied(core, peer_id) && core->clock_steps.knows_time) {
            pong(core, peer_id, UINT64_MAX);
        }
        return;
    }
    pong(core, peer_id, message->ping.clock_ms);
}

void core_clocks_leader_time(struct core *core, int64_t announced_ms)
{
    ledger_clock_received(&core->clock, core_now_ms(core), own_wall_ms(core), announced_ms);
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
    /* Warn once when a problem begins. CLOCK_WARN_GAP_MS limits the rate if a clock hovers around a
     * threshold. */
    if (core->clock_warned && !was_warned &&
        (core->clock_warned_ms == 0 || now_ms - core->clock_warned_ms >= CLOCK_WARN_GAP_MS)) {
        core->clock_warned_ms = now_ms;
        core->env.warn(core->env.context, "clock", text);
    }
}

/* ---- diagnostics ---- */

bool core_clock_offset(const struct core *core, uint64_t id, int64_t *offset_ms)
{
    *offset_ms = 0;
    return id == core->config.id || wall_clocks_offset(&core->wall_clocks, id, core_now_ms(core),
                                                       own_wall_ms(core), offset_ms);
}

static void describe_step(const struct core *core, int64_t offset_ms,
                          char text[CLOCK_WARNING_BYTES])
{
    char span[SPAN_BYTES];
    char wait[SPAN_BYTES];
    if (offset_ms < 0) {
        snprintf(text, CLOCK_WARNING_BYTES,
                 "ledger time is %s ahead of the wall clocks of a majority of the voters. If the "
                 "clocks are wrong, correct them. If they are right, set ledger time back: "
                 "holdfast cluster confirm-time",
                 span_text(offset_ms, span));
        return;
    }
    snprintf(text, CLOCK_WARNING_BYTES,
             "the wall clocks of a majority of the voters have stepped %s ahead of ledger time, "
             "which follows them in %s. If they are wrong, correct them before then. If they are "
             "right, run: holdfast cluster confirm-time",
             span_text(offset_ms, span),
             span_text((int64_t)clock_steps_wait_ms(&core->clock_steps, core_now_ms(core)), wait));
}

void core_clock_warning(const struct core *core, char text[CLOCK_WARNING_BYTES])
{
    struct wall_time wall = wall_time(core);
    int64_t offset_ms = wall_ahead_ms(core, &wall);
    char span[SPAN_BYTES];
    text[0] = '\0';
    if (!wall.is_known) {
        return;
    }
    if (!wall.is_agreed) {
        int64_t spread_ms = wall.latest_ms - wall.majority_ms;
        if (spread_ms < LIMIT_CLOCK_SKEW_MS) {
            spread_ms = LIMIT_CLOCK_SKEW_MS; /* clocks that disagree differ by at least this */
        }
        snprintf(text, CLOCK_WARNING_BYTES,
                 "no majority of the voters' clocks agrees on the time: they differ by %s or more. "
                 "Compare each with a reliable source, and synchronize them with NTP",
                 span_text(spread_ms, span));
    } else if (llabs(offset_ms) > LIMIT_CLOCK_STEP_MS) {
        describe_step(core, offset_ms, text);
    } else if (!wall.is_own) {
        int64_t off_ms = wall.own_ms - wall.majority_ms;
        snprintf(text, CLOCK_WARNING_BYTES,
                 "this node's wall clock is %" PRId64
                 " ms %s the clocks of a majority of the voters, and is ignored. Correct it and "
                 "synchronize it with NTP",
                 off_ms < 0 ? -off_ms : off_ms, direction_text(off_ms));
    } else if (core_leads(core) && -offset_ms > LIMIT_CLOCK_SKEW_MS) {
        snprintf(text, CLOCK_WARNING_BYTES,
                 "ledger time is %" PRId64
                 " ms ahead of the wall clocks because of an earlier clock error. It runs 10%% "
                 "slower until the wall clocks catch up",
                 -offset_ms);
    }
}
