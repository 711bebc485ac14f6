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
    if (index != 0 && log_store_read(core->log, index, 1, 1, &record, &memory, &unreadable) == 1) {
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
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    comparison->own = (struct compared_log){.id = core->config.id, .is_reachable = true};
    comparison->other_count = 0;
    for (size_t i = 0; i < count; i++) {
        uint64_t id = members[i].id;
        if (id == core->config.id) {
            comparison->own.is_voter = members[i].role == REPLICA_VOTER;
            continue;
        }
        struct compared_log *other = &comparison->others[comparison->other_count++];
        bool is_reachable =
            transport_is_connected(transport, id) || transport_has_incoming(transport, id);
        if (other->id != id || !is_reachable || has_log_changed ||
            core_now_ms(core) - other->reported_ms >= PEER_SILENCE_MS) {
            *other = (struct compared_log){.id = id};
        }
        other->is_voter = members[i].role == REPLICA_VOTER;
        other->is_reachable = is_reachable;
    }
}

static void conclude(struct log_comparison *comparison)
{
    struct log_report *own = &comparison->own.report;
    bool lacks_entries = false;
    own->is_compared = own->is_leaderless;
    for (size_t i = 0; i < comparison->other_count; i++) {
        const struct compared_log *other = &comparison->others[i];
        if (other->is_reachable) {
            own->is_compared &= other->reported_ms != 0 && wanted_index(own, other) == 0;
            lacks_entries |= other->report.last_index > other->common_index;
        }
    }
    own->is_complete = own->is_compared && !lacks_entries;
}

void log_comparison_upkeep(struct log_comparison *comparison, const struct core *core,
                           struct transport *transport)
{
    struct log_report own = {
        .first_index = log_store_first_index(core->log),
        .last_index = log_store_last_index(core->log),
        .last_term = log_store_end(core->log).term,
        .has_loss = damage_find(core, DAMAGE_LOG_TAIL) != NULL,
    };
    update_members(comparison, core, transport, !has_same_extent(&own, &comparison->own.report));
    bool needs_leader = !core_leads(core) && !core_has_leader_contact(core) && !core->is_fenced &&
                        core->removed_index == 0 && own.last_index != 0;
    if (!needs_leader || comparison->led_ms == 0) {
        comparison->led_ms = core_now_ms(core);
    }
    /* Reading a stalled disk could block the event loop. */
    bool can_read = replica_stalled_ms(core->replica) == 0;
    own.is_leaderless =
        needs_leader && can_read &&
        (comparison->other_count == 0 || core_now_ms(core) - comparison->led_ms >= LEADERLESS_MS);
    comparison->own.report = own;
    conclude(comparison);
    for (size_t i = 0; can_read && i < comparison->other_count; i++) {
        const struct compared_log *other = &comparison->others[i];
        if (own.is_leaderless || other->report.is_leaderless) {
            struct log_report report = comparison->own.report;
            report.wanted_index = own.is_leaderless ? wanted_index(&own, other) : 0;
            report.sample_index = other->report.wanted_index;
            report.fingerprint = fingerprint(core, report.sample_index);
            transport_send_log_report(transport, other->id, &report);
        }
    }
}
