/* log_comparison.c - see log_comparison.h. */
#include "log_comparison.h"

/* The time that an election gets, and that running members get to connect. */
#define LEADERLESS_MS 5000

static uint64_t larger(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

/* Returns 0 if the entry is not in the log or cannot be read. It then counts as different. */
static uint64_t fingerprint(const struct core *core, uint64_t index)
{
    struct log_record record;
    struct buffer memory = {0};
    struct error unreadable;
    uint64_t value = 0;
    if (index != 0 &&
        log_store_read(core_log(core), index, 1, 1, &record, &memory, &unreadable) == 1) {
        value = record.term << 32 | crc32c(0, record.data.data, record.data.len);
    }
    buffer_free(&memory);
    return value;
}

static bool has_same_extent(const struct log_report *a, const struct log_report *b)
{
    return a->first_index == b->first_index && a->last_index == b->last_index &&
           a->last_term == b->last_term;
}

/* Returns the next entry to compare, or 0 if there is none. */
static uint64_t wanted_index(const struct log_report *own, const struct compared_log *other)
{
    const struct log_report *theirs = &other->report;
    uint64_t from = larger(other->common_index + 1, larger(own->first_index, theirs->first_index));
    uint64_t last = own->last_index < theirs->last_index ? own->last_index : theirs->last_index;
    if (other->reported_ms == 0 || from > last || from >= other->differing_index) {
        return 0;
    }
    /* Usually one log continues the other, which the first comparison shows. */
    return other->differing_index > last ? last : from + (other->differing_index - from) / 2;
}

void log_comparison_receive(struct log_comparison *comparison, const struct core *core,
                            uint64_t peer_id, const struct log_report *report)
{
    for (size_t i = 0; i < comparison->other_count; i++) {
        struct compared_log *other = &comparison->others[i];
        if (other->id != peer_id) {
            continue;
        }
        if (other->reported_ms == 0 || !has_same_extent(&other->report, report)) {
            other->common_index = 0;
            other->differing_index = UINT64_MAX;
        }
        other->report = *report;
        other->reported_ms = core_now_ms(core);
        uint64_t index = wanted_index(&comparison->own.report, other);
        if (index == 0 || index != report->sample_index) {
            return;
        }
        if (report->fingerprint != 0 && report->fingerprint == fingerprint(core, index)) {
            other->common_index = index;
        } else {
            other->differing_index = index;
        }
    }
}

static void update_members(struct log_comparison *comparison, const struct core *core,
                           const struct transport *transport, bool has_log_changed)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(core), members, LIMIT_NODES);
    comparison->own = (struct compared_log){.id = core_node_id(core), .is_reachable = true};
    comparison->other_count = 0;
    for (size_t i = 0; i < count; i++) {
        uint64_t id = members[i].id;
        if (id == core_node_id(core)) {
            comparison->own.is_voter = members[i].role == REPLICA_VOTER;
            continue;
        }
        struct compared_log *other = &comparison->others[comparison->other_count++];
        bool is_reachable =
            transport_is_connected(transport, id) || transport_has_incoming(transport, id);
        bool was_reachable = is_reachable || (other->id == id && other->was_reachable);
        if (other->id != id || !is_reachable || has_log_changed ||
            core_now_ms(core) - other->reported_ms >= PEER_SILENCE_MS) {
            *other = (struct compared_log){.id = id};
        }
        other->is_voter = members[i].role == REPLICA_VOTER;
        other->is_reachable = is_reachable;
        other->was_reachable = was_reachable;
    }
}

/* Returns the entry from which `log`, which is the member's or this node's, must be counted.
 * Returns 0 if it has no later entry than the common one, or if it is not known where the logs
 * branch. */
static uint64_t count_index(const struct log_report *own, const struct compared_log *other,
                            const struct log_report *log)
{
    bool is_located = other->common_index != 0 && wanted_index(own, other) == 0;
    return is_located && log->last_index > other->common_index ? other->common_index + 1 : 0;
}

/* Continues to count this node's client commands from first_index on, unless that is 0. Returns
 * false while more steps are needed. */
static bool count_commands(struct command_count *count, const struct core *core,
                           uint64_t first_index, uint64_t last_index, uint64_t *commands)
{
    *commands = LOG_COMMANDS_UNKNOWN;
    if (first_index == 0) {
        return true;
    }
    if (count->first_index != first_index || count->last_index != last_index) {
        *count = command_count_of(first_index, last_index);
    }
    struct error unreadable; /* the advice says "unknown", and the node must stay up to give it */
    (void)command_count_step(count, core_log(core), &unreadable);
    if (command_count_is_complete(count)) {
        *commands = count->commands;
    }
    return command_count_is_complete(count) || count->has_failed;
}

/* Updates own_commands and their_commands. Returns false while either is still being counted. */
static bool update_counts(struct compared_log *other, const struct log_report *own,
                          const struct core *core)
{
    const struct log_report *theirs = &other->report;
    bool is_counted = count_commands(&other->own_count, core, count_index(own, other, own),
                                     own->last_index, &other->own_commands);
    uint64_t asked_index = count_index(own, other, theirs);
    bool is_answered = asked_index != 0 && theirs->counted_index == asked_index;
    other->their_commands = is_answered ? theirs->commands : LOG_COMMANDS_UNKNOWN;
    if (own->last_index == other->common_index) {
        other->own_commands = 0;
    }
    if (theirs->last_index == other->common_index) {
        other->their_commands = 0;
    }
    return is_counted && (is_answered || asked_index == 0);
}

static void conclude_counts(struct log_comparison *comparison, const struct core *core)
{
    struct log_report *own = &comparison->own.report;
    own->has_all_commands = own->is_compared;
    for (size_t i = 0; own->is_compared && i < comparison->other_count; i++) {
        struct compared_log *other = &comparison->others[i];
        if (other->is_reachable) {
            own->awaits_counts |= !update_counts(other, own, core);
            own->has_all_commands &= other->their_commands == 0;
        }
    }
}

static void conclude(struct log_comparison *comparison)
{
    struct log_report *own = &comparison->own.report;
    bool lacks_entries = false;
    size_t reached = 0;
    own->is_compared = own->is_leaderless;
    for (size_t i = 0; i < comparison->other_count; i++) {
        const struct compared_log *other = &comparison->others[i];
        if (other->is_reachable) {
            own->reached_ids[reached++] = other->id;
            own->is_compared &= other->reported_ms != 0 && wanted_index(own, other) == 0;
            lacks_entries |= other->report.last_index > other->common_index;
        }
    }
    own->is_complete = own->is_compared && !lacks_entries;
}

static void send_report(const struct log_report *own, struct compared_log *other,
                        const struct core *core, struct transport *transport)
{
    struct log_report report = *own;
    if (own->is_leaderless) {
        report.wanted_index = wanted_index(own, other);
        report.wanted_count_index = count_index(own, other, &other->report);
    }
    report.sample_index = other->report.wanted_index;
    report.fingerprint = fingerprint(core, report.sample_index);
    if (count_commands(&other->wanted_count, core, other->report.wanted_count_index,
                       own->last_index, &report.commands)) {
        report.counted_index = other->report.wanted_count_index;
    }
    transport_send_log_report(transport, other->id, &report);
}

/* After a snapshot is installed, the log is empty and ends at the snapshot. */
static uint64_t last_term(const struct core *core)
{
    struct replica_status status;
    replica_status_get(core_replica(core), &status);
    uint64_t term = log_store_end(core_log(core)).term;
    return term != 0 ? term : status.snapshot_term;
}

void log_comparison_upkeep(struct log_comparison *comparison, const struct core *core,
                           struct transport *transport)
{
    struct log_report own = {
        .first_index = log_store_first_index(core_log(core)),
        .last_index = log_store_last_index(core_log(core)),
        .last_term = last_term(core),
        .has_loss =
            damage_find(core, DAMAGE_LOG_TAIL) != NULL || core_log_tail(core)->has_possible_loss,
    };
    update_members(comparison, core, transport, !has_same_extent(&own, &comparison->own.report));
    bool needs_leader = !core_leads(core) && !core_has_leader_contact(core) &&
                        !core_is_fenced(core) && core_removed_index(core) == 0 &&
                        own.last_index != 0;
    if (!needs_leader || comparison->led_ms == 0) {
        comparison->led_ms = core_now_ms(core);
    }
    /* Reading a stalled disk could block the event loop. */
    bool can_read = replica_stalled_ms(core_replica(core)) == 0;
    own.is_leaderless =
        needs_leader && can_read &&
        (comparison->other_count == 0 || core_now_ms(core) - comparison->led_ms >= LEADERLESS_MS);
    comparison->own.report = own;
    conclude(comparison);
    conclude_counts(comparison, core);
    for (size_t i = 0; can_read && i < comparison->other_count; i++) {
        struct compared_log *other = &comparison->others[i];
        if (own.is_leaderless || other->report.is_leaderless) {
            send_report(&comparison->own.report, other, core, transport);
        }
    }
}
