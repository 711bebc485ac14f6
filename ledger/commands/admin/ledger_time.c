/*
 * ledger_time.c - advances ledger time, and handles wrong clocks. ledger_time.h states the rules.
 *
 * The terms used here are:
 * - Ledger time: the replicated clock, set from the timestamps of log entries.
 * - Wall offset: the clocks of the voting nodes minus ledger time. It is normally 0.
 * - Lead: how far ledger time is ahead of those clocks.
 * - Outage credit: a step of ledger time that does not count toward the expiry of holds.
 * - Jump: an outage credit of more than LIMIT_CLOCK_STEP_MS. It counts as elapsed time only if an
 *   operator confirmed it.
 * - Rewind: a correction that sets ledger time back.
 * - Retention time: the clock by which records are purged (records/time_record.h).
 * - Margin: LEDGER_REQUEST_MARGIN_MS, the allowed error of a client's clock.
 */
#include "commands/admin/ledger_time.h"

#include <assert.h>
#include <stdlib.h>

#include "base/planted.h"
#include "commands/admin/settings.h"
#include "commands/admin/users.h"
#include "records/store_access.h"

/* Maximum age of a jump that can explain why ledger time is ahead of the clocks. */
#define SUSPECT_JUMP_MS (7 * SETTING_DAY_MS)
#define EARLIEST_MS     (NEVER_OBSERVED_MS + 1)

/* ---- the record ---- */

bool ledger_load_times(struct ledger *ledger, struct error *error)
{
    struct ledger_key key;
    struct bytes value;
    bool found;
    return ledger_load(ledger, ledger_key_meta(&key, LEDGER_META_TIME), &value, &found, error) &&
           (!found || time_record_decode(value, &ledger->times, error));
}

static void save_times(struct ledger *ledger)
{
    struct ledger_key key;
    struct buffer *value = ledger_encode_buffer(ledger);
    assert(ledger_version(ledger) >= LEDGER_VERSION_CLOCKS);
    time_record_encode(value, &ledger->times);
    ledger_overwrite(ledger, ledger_key_meta(&key, LEDGER_META_TIME), buffer_bytes(value));
}

/* Returns what the retention time would be if delay_purges had never set it back. This value never
 * decreases. */
static int64_t undelayed_retention_ms(const struct ledger *ledger)
{
    return ledger_retention_now_ms(ledger) + ledger->times.delayed_ms;
}

void ledger_begin_times(struct ledger *ledger)
{
    if (!ledger_has_any(ledger, LEDGER_KIND_STOCK)) {
        ledger->times.born_ms = undelayed_retention_ms(ledger);
        save_times(ledger);
    }
}

int64_t ledger_rewound_ms(const struct ledger *ledger)
{
    return ledger->times.rewound_ms;
}

bool ledger_can_rewind(const struct ledger *ledger)
{
    return ledger_version(ledger) >= LEDGER_VERSION_CLOCKS &&
           ledger->times.rewind_count < LIMIT_TIME_REWINDS;
}

int64_t ledger_accepted_lead_ms(const struct ledger *ledger)
{
    return ledger->times.accepted_lead_ms;
}

int64_t ledger_order_spare_ms(const struct ledger *ledger)
{
    return larger(ledger->state.settings.order_retention - ledger->state.settings.request_retention,
                  0);
}

/* ---- elapsed time ---- */

/* Returns how much of the jump does not count as elapsed time. */
static int64_t uncounted_size(const struct time_jump *jump)
{
    return jump->is_confirmed ? 0 : jump->to_ms - jump->from_ms;
}

int64_t ledger_elapsed_ms(const struct ledger *ledger, int64_t since_ms)
{
    int64_t elapsed_ms = ledger_now_ms(ledger) - since_ms;
    for (uint32_t i = ledger->times.jump_count; i-- > 0;) {
        const struct time_jump *jump = &ledger->times.jumps[i];
        if (jump->to_ms <= since_ms) {
            break;
        }
        elapsed_ms -= smaller(uncounted_size(jump), jump->to_ms - since_ms);
    }
    return elapsed_ms;
}

/* Returns the ledger time that lies elapsed_ms in the past, not counting unconfirmed jumps. This is
 * the inverse of ledger_elapsed_ms. */
static int64_t time_before(const struct ledger *ledger, int64_t elapsed_ms)
{
    int64_t time_ms = ledger_now_ms(ledger) - elapsed_ms;
    for (uint32_t i = ledger->times.jump_count; i-- > 0;) {
        if (time_ms > ledger->times.jumps[i].to_ms) {
            break;
        }
        time_ms -= uncounted_size(&ledger->times.jumps[i]);
    }
    return time_ms;
}

/* Returns whether the ledger was created at most age_ms ago. Returns false if its age is
 * unknown. */
static bool is_younger_than(const struct ledger *ledger, int64_t age_ms)
{
    return ledger->times.born_ms != 0 &&
           undelayed_retention_ms(ledger) - ledger->times.born_ms <= age_ms;
}

/* The interval [from_ms, end_ms) that ledger time skipped when a wrong clock moved it forward. */
struct time_gap {
    int64_t from_ms; /* 0 if there is no gap */
    int64_t end_ms;
};

/* Returns the gap that explains why ledger time is lead_ms ahead of the clocks. Two causes are
 * considered, in this order:
 * - The newest jump that is large enough, and at most SUSPECT_JUMP_MS old.
 * - A wrong clock when the ledger was created, if that was at most SUSPECT_JUMP_MS ago.
 * If neither applies, the result's from_ms is 0. */
static struct time_gap gap_causing_lead(const struct ledger *ledger, int64_t lead_ms)
{
    for (uint32_t i = ledger->times.jump_count; i-- > 0;) {
        const struct time_jump *jump = &ledger->times.jumps[i];
        if (jump->to_ms - jump->from_ms >= lead_ms - LIMIT_CLOCK_STEP_MS &&
            ledger_elapsed_ms(ledger, jump->to_ms) <= SUSPECT_JUMP_MS) {
            /* When the list is full, its oldest jump may be the result of merge_oldest_jumps. The
             * range of a merged jump includes times that the ledger did not skip. The end of the
             * gap is then unknown, which is reported as 0. */
            bool is_merged = i == 0 && ledger->times.jump_count == LIMIT_TIME_JUMPS;
            return (struct time_gap){jump->from_ms + 1, is_merged ? 0 : jump->to_ms};
        }
    }
    if (is_younger_than(ledger, SUSPECT_JUMP_MS)) {
        return (struct time_gap){EARLIEST_MS, ledger->times.born_ms - ledger->times.rewound_ms};
    }
    return (struct time_gap){0};
}

/* ---- requests ---- */

/* Returns the lead of ledger time over the voters' clocks, if that lead is accepted. Otherwise
 * returns 0. "Accepted" means that the ledger executes requests whose timestamps come from those
 * clocks. set_wall_offset decides this. */
static int64_t accepted_lead_ms(const struct ledger *ledger)
{
    int64_t accepted_ms = ledger->times.accepted_lead_ms;
    int64_t lead_ms = larger(-ledger->wall_offset_ms, 0);
    return accepted_ms != 0 && lead_ms <= accepted_ms + LIMIT_CLOCK_STEP_MS ? lead_ms : 0;
}

/* Returns the oldest requested_at for which the request's record cannot have been purged yet. A
 * record is kept for life_ms after the request is executed. The client's clock may be fast by up to
 * the margin, so the execution may have been that much earlier than requested_at (idempotency.c).
 * The result is therefore moved forward by the margin. */
static int64_t oldest_kept_request_ms(const struct ledger *ledger, int64_t life_ms)
{
    return time_before(ledger, life_ms) + LEDGER_REQUEST_MARGIN_MS;
}

/* Like oldest_kept_request_ms, but counts back from ledger time minus the accepted lead. If a lead
 * is accepted, that is the time on the voters' clocks. Jumps are not taken into account. */
static int64_t oldest_by_clocks_ms(const struct ledger *ledger, int64_t life_ms)
{
    return ledger_now_ms(ledger) - accepted_lead_ms(ledger) - life_ms + LEDGER_REQUEST_MARGIN_MS;
}

bool ledger_accepts_request_time(const struct ledger *ledger, int64_t requested_at_ms,
                                 int64_t life_ms)
{
    int64_t latest_ms = ledger_now_ms(ledger) + LEDGER_REQUEST_MARGIN_MS;
    if (requested_at_ms < ledger->times.oldest_request_ms ||
        requested_at_ms > latest_ms + larger(ledger->wall_offset_ms, 0)) {
        return false;
    }
    /* The request must be recent enough by ledger time, or lie within the same window measured by
     * the voters' clocks. */
    return requested_at_ms >= oldest_kept_request_ms(ledger, life_ms) ||
           (requested_at_ms >= oldest_by_clocks_ms(ledger, life_ms) &&
            requested_at_ms <= latest_ms - accepted_lead_ms(ledger));
}

/* Returns how much longer than usual the request's record must be kept. A request with a timestamp
 * in the future can be retried for longer. The extra time is requested_at - margin - now, where
 * "now" is ledger time minus any accepted lead. The result is at least 0, and at most the known
 * difference between ledger time and the voters' clocks. */
static int64_t extra_retention_ms(const struct ledger *ledger, const struct ledger_command *command)
{
    int64_t lead_ms = accepted_lead_ms(ledger);
    int64_t voters_now_ms = ledger_now_ms(ledger) - lead_ms;
    int64_t ahead_ms = command->requested_at_ms - LEDGER_REQUEST_MARGIN_MS - voters_now_ms;
    return larger(smaller(ahead_ms, larger(ledger->wall_offset_ms, lead_ms)), 0);
}

int64_t ledger_request_purge_ms(const struct ledger *ledger, const struct ledger_command *command)
{
    return ledger_retention_now_ms(ledger) + ledger->state.settings.request_retention +
           extra_retention_ms(ledger, command);
}

bool ledger_request_outlasts_order(const struct ledger *ledger,
                                   const struct ledger_command *command)
{
    return extra_retention_ms(ledger, command) > ledger_order_spare_ms(ledger);
}

int64_t ledger_order_purge_ms(const struct ledger *ledger, int64_t created_ms)
{
    /* delay_purges postpones all scheduled purges by setting retention time back. An order that was
     * open at that moment had no scheduled purge, but needs the same delay. For such an order,
     * start the retention period no earlier than delayed_from_ms, the value that retention time had
     * before it was set back. */
    int64_t from_ms = created_ms <= ledger->times.delayed_at_ms ? ledger->times.delayed_from_ms : 0;
    return larger(ledger_retention_now_ms(ledger), from_ms) +
           ledger->state.settings.order_retention;
}

/* Postpones the purge of all existing records by lead_ms. Called when ledger time turns out to be
 * lead_ms ahead. Requests that were already executed may have timestamps that are equally far
 * ahead. Retries of those requests are accepted for an extra lead_ms, so the records that detect
 * the retries must last that much longer. */
static void delay_purges(struct ledger *ledger, int64_t lead_ms)
{
    struct time_record *times = &ledger->times;
    int64_t now_ms = ledger_retention_now_ms(ledger);
    times->delayed_at_ms = ledger_now_ms(ledger);
    times->delayed_from_ms = larger(times->delayed_from_ms, now_ms);
    times->delayed_ms += larger(smaller(lead_ms, now_ms - EARLIEST_MS), 0);
}

static void refuse_requests_before(struct ledger *ledger, int64_t time_ms)
{
    ledger->times.oldest_request_ms = larger(ledger->times.oldest_request_ms, time_ms);
}

/* Stores the offset of the voters' clocks from ledger time. `is_known` is false if the log entry
 * carries no offset.
 *
 * If the clocks are behind, this also decides whether to accept the lead, and so to execute
 * requests with timestamps from those clocks. That is safe only if no record of such a request
 * can have been purged. Once the lead is accepted, request records are kept for as long as those
 * requests are valid. */
static void set_wall_offset(struct ledger *ledger, int64_t offset_ms, bool is_known)
{
    ledger->wall_offset_ms = offset_ms;
    /* The clocks are no longer behind, so stop accepting a lead. */
    if (offset_ms >= 0 && is_known && ledger->times.accepted_lead_ms != 0) {
        ledger->times.accepted_lead_ms = 0;
        save_times(ledger);
    }
    if (offset_ms < 0 && -offset_ms < ledger->times.accepted_lead_ms - LIMIT_CLOCK_SKEW_MS) {
        ledger->times.accepted_lead_ms = -offset_ms; /* the lead has shrunk */
        save_times(ledger);
    }
    if (offset_ms >= 0 || accepted_lead_ms(ledger) != 0) {
        return;
    }
    /* The clocks are behind by a lead that is not accepted yet. A ledger that is younger than the
     * request retention has purged no request, so it can always accept the lead. An older ledger
     * needs a known cause for the lead, and must still have the records of requests made at
     * wall_ms. */
    int64_t wall_ms = ledger_now_ms(ledger) + offset_ms;
    int64_t life_ms = ledger_request_life_ms(ledger, wall_ms);
    if (!is_younger_than(ledger, life_ms)) {
        int64_t oldest_ms = oldest_kept_request_ms(ledger, life_ms);
        if (wall_ms < oldest_ms || gap_causing_lead(ledger, -offset_ms).from_ms == 0) {
            return;
        }
        refuse_requests_before(ledger, oldest_ms);
    }
    ledger->times.accepted_lead_ms = -offset_ms;
    delay_purges(ledger, -offset_ms);
    save_times(ledger);
}

/* ---- times in commands ---- */

/* Converts a time from the voters' clocks, which are ahead of ledger time. The time is changed
 * only if it is too far in the future by ledger time, but acceptable by those clocks:
 * - The time of an observation (a report of the stock on hand) is moved back by the offset.
 * - The time of a movement (such as a sale) becomes the present, so that no earlier observation is
 *   assumed to include the movement. */
static void convert_from_ahead(const struct ledger *ledger, int64_t *time_ms, bool is_movement)
{
    int64_t ahead_ms = *time_ms - ledger_now_ms(ledger) - LIMIT_TIME_AHEAD_MS;
    if (ahead_ms > 0 && ahead_ms <= ledger->wall_offset_ms) {
        *time_ms = is_movement ? ledger_now_ms(ledger)
                               : larger(*time_ms - ledger->wall_offset_ms, EARLIEST_MS);
    }
}

/* Converts a time from the voters' clocks, which are behind ledger time, by adding the lead. The
 * time is unchanged if it is unset (0), dates from before ledger time went wrong, or would end up
 * too far in the future. */
static void convert_from_behind(const struct ledger *ledger, int64_t *time_ms)
{
    int64_t lead_ms = -ledger->wall_offset_ms;
    if (*time_ms != 0 && *time_ms >= gap_causing_lead(ledger, lead_ms).from_ms &&
        *time_ms + lead_ms <= ledger_now_ms(ledger) + LIMIT_TIME_AHEAD_MS) {
        *time_ms += lead_ms;
    }
}

/* Returns whether the sender's clock, as shown by requested_at, agrees with the voters' clocks
 * rather than with ledger time. A command without requested_at is assumed to agree with the
 * voters in two cases: their clocks are ahead, or gap_causing_lead explains why they are behind. */
static bool sender_follows_voters(const struct ledger *ledger, const struct ledger_command *command)
{
    int64_t offset_ms = ledger->wall_offset_ms;
    int64_t sender_offset_ms = command->requested_at_ms - ledger_now_ms(ledger);
    if (command->requested_at_ms == 0) {
        return offset_ms > 0 || gap_causing_lead(ledger, -offset_ms).from_ms != 0;
    }
    /* The sender must be closer to the voters' clocks than to ledger time. If those clocks are
     * behind, it must also be within the margin of them. */
    if (offset_ms > 0) {
        return sender_offset_ms >= offset_ms / 2;
    }
    return llabs(sender_offset_ms - offset_ms) < smaller(-offset_ms / 2, LEDGER_REQUEST_MARGIN_MS);
}

void ledger_convert_command_times(const struct ledger *ledger, struct ledger_command *command)
{
    int64_t offset_ms = ledger->wall_offset_ms;
    if (offset_ms == 0 || !sender_follows_voters(ledger, command)) {
        return;
    }
    if (offset_ms > 0) {
        convert_from_ahead(ledger, &command->as_of_ms, false);
        convert_from_ahead(ledger, &command->orders_until_ms, false);
        convert_from_ahead(ledger, &command->counted_at_ms, false);
        convert_from_ahead(ledger, &command->occurred_at_ms, true);
    } else {
        convert_from_behind(ledger, &command->as_of_ms);
        convert_from_behind(ledger, &command->orders_until_ms);
        convert_from_behind(ledger, &command->counted_at_ms);
        convert_from_behind(ledger, &command->occurred_at_ms);
    }
}

/* ---- jumps ---- */

/* Frees a slot in the list by merging the two oldest jumps, as if the older one had happened
 * immediately before the newer one. Events between the two jumps then appear more recent than they
 * are. For history rows that is harmless: they are only purged later. But an expired request could
 * appear valid again after its record was purged, and be executed twice. Requests from that period
 * are therefore refused. */
static void merge_oldest_jumps(struct ledger *ledger)
{
    struct time_jump *jumps = ledger->times.jumps;
    int64_t size_ms = uncounted_size(&jumps[0]) + uncounted_size(&jumps[1]);
    jumps[1] = (struct time_jump){jumps[1].to_ms - size_ms, jumps[1].to_ms, false};
    refuse_requests_before(ledger, jumps[1].to_ms + LEDGER_REQUEST_MARGIN_MS);
    ledger->times.jump_count--;
    memmove(jumps, jumps + 1, ledger->times.jump_count * sizeof *jumps);
}

static void record_jump(struct ledger *ledger, int64_t size_ms, bool is_confirmed)
{
    struct time_record *times = &ledger->times;
    int64_t now_ms = ledger_now_ms(ledger);
    if (times->jump_count == LIMIT_TIME_JUMPS) {
        merge_oldest_jumps(ledger);
    }
    times->jumps[times->jump_count++] = (struct time_jump){now_ms - size_ms, now_ms, is_confirmed};
    if (!is_confirmed) {
        times->uncounted_ms += size_ms;
        ledger_extend_tokens(ledger, size_ms);
    } else if (size_ms + ledger->state.settings.request_retention >
               ledger->state.settings.order_retention) {
        /* The confirmed jump counts as elapsed time, so it ages all closed orders at once. An order
         * that was closed while the jump awaited confirmation could then be purged while a client
         * can still retry its request. Refuse all requests from before now, so that no request is
         * executed twice. */
        refuse_requests_before(ledger, now_ms);
    }
    save_times(ledger);
}

/* ---- rewinds ---- */

/* Applies a rewind to the times that the ledger keeps in memory. Times in stored records are
 * converted when they are read. */
static void rewind_cached_times(struct ledger *ledger, const struct time_rewind *rewind)
{
    struct history_progress *progress = &ledger->history_progress;
    for (uint32_t i = 0; i < ledger->times.jump_count; i++) {
        struct time_jump *jump = &ledger->times.jumps[i];
        jump->from_ms = time_after_rewind(rewind, jump->from_ms);
        jump->to_ms = time_after_rewind(rewind, jump->to_ms);
    }
    ledger->times.delayed_at_ms = time_after_rewind(rewind, ledger->times.delayed_at_ms);
    progress->last_ms = time_after_rewind(rewind, progress->last_ms);
    progress->old_end_ms = time_after_rewind(rewind, progress->old_end_ms);
    progress->old_step_ms = time_after_rewind(rewind, progress->old_step_ms);
    ledger->history_due_ms = 0;
    ledger->clock.time_ms -= rewind->by_ms;
    ledger->clock.credits_ms -= rewind->by_ms;
}

static void rewind_time(struct ledger *ledger, int64_t by_ms)
{
    struct time_record *times = &ledger->times;
    int64_t to_ms = ledger_now_ms(ledger) - by_ms;
    if (!ledger_can_rewind(ledger) || to_ms < EARLIEST_MS) {
        return;
    }
    const struct time_gap gap = gap_causing_lead(ledger, by_ms);
    /* pivot_ms is the first recorded time that the rewind treats as wrong (struct time_rewind). It
     * is the start of the gap, if a gap explains the lead, but never later than the new ledger
     * time. */
    int64_t pivot_ms = gap.from_ms != 0 ? smaller(gap.from_ms, to_ms) : to_ms;
    const struct time_rewind rewind = {.pivot_ms = pivot_ms,
                                       .gap_end_ms = larger(smaller(gap.end_ms, to_ms), pivot_ms),
                                       .by_ms = by_ms,
                                       .to_ms = to_ms};
    /* Setting time back must not make an expired request valid again, so store the oldest request
     * time that is accepted now. That limit is capped at the new ledger time, so that new requests
     * are still accepted. */
    set_wall_offset(ledger, -by_ms, true);
    int64_t life_ms = ledger_request_life_ms(ledger, to_ms);
    refuse_requests_before(ledger, smaller(oldest_kept_request_ms(ledger, life_ms),
                                           oldest_by_clocks_ms(ledger, life_ms)));
    times->oldest_request_ms = smaller(times->oldest_request_ms, to_ms);
    if (accepted_lead_ms(ledger) == 0) {
        /* If the lead had been accepted, set_wall_offset would already have done this. */
        delay_purges(ledger, by_ms);
    }
    times->accepted_lead_ms = 0;

    rewind_cached_times(ledger, &rewind);
    times->rewinds[times->rewind_count++] = rewind;
    times->rewound_ms += by_ms;
    save_times(ledger);
    ledger_invalidate_token_times(ledger);
    assert(time_from_stored(times, to_ms + times->rewound_ms) == ledger_now_ms(ledger));
}

/* ---- an entry ---- */

/* Only a rewind makes ledger time decrease. An entry whose timestamp is in the past leaves it
 * unchanged. The outage credit in the header is capped at the time since the previous entry,
 * because the leader may have computed the credit without knowing that entry's time. */
void ledger_advance_time(struct ledger *ledger, const struct ledger_entry_header *header)
{
    struct clock_record *clock = &ledger->clock;
    bool has_clock_rules = ledger_version(ledger) >= LEDGER_VERSION_CLOCKS;
    /* The header and the ledger each have a running total of all rewinds. If the header's total is
     * larger, the difference is a new rewind. The header's timestamp has already been set back by
     * that amount. Add the amount back here, because rewind_time subtracts it below. */
    int64_t rewind_ms = has_clock_rules ? header->clocks.rewound_ms - ledger->times.rewound_ms : 0;
    int64_t time_ms = larger(header->time_ms + rewind_ms, clock->time_ms);
    int64_t passed_ms = clock->time_ms != 0 ? time_ms - clock->time_ms : 0;
    int64_t credit_ms = smaller(header->outage_credit_ms, passed_ms);
    clock->credits_ms += PLANTED(CREDIT_IN_SECONDS) ? 1000 * credit_ms : credit_ms;
    clock->time_ms = time_ms;
    if (!has_clock_rules) {
        return;
    }
    if (credit_ms > LIMIT_CLOCK_STEP_MS) {
        record_jump(ledger, credit_ms, header->clocks.is_confirmed);
    }
    if (rewind_ms > 0) {
        rewind_time(ledger, rewind_ms);
    }
    /* A leader's first entry has no commands and carries no offset, so the offset is known only if
     * the entry has commands. */
    set_wall_offset(ledger, header->clocks.wall_offset_ms, header->count != 0);
}
