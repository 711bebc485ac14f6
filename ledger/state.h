/*
 * state.h - the state machine's memory: caches of the store, the entry being applied, and buffers
 * that commands reuse to avoid allocation.
 *
 * Storage errors are sticky. The first one stays in ledger->error. From then on, reads find nothing
 * and writes do nothing, and ledger_apply reports the error after the command. The code that
 * executes commands therefore never returns storage errors. Queries and ledger_open return false
 * with a struct error instead.
 */
#ifndef LEDGER_STATE_H
#define LEDGER_STATE_H

#include "base/codec.h"
#include "commands/lines.h"
#include "ledger/ledger.h"
#include "ledger/results.h"
#include "ledger/settings.h"
#include "ledger/versions.h"
#include "numbers.h"
#include "records/key_cache.h"
#include "records/level_gap.h"
#include "records/queues.h"
#include "records/record_cache.h"
#include "records/stored_times.h"
#include "slots.h"

/* The progress of purging and backfilling the history, stored as the META record "history". */
struct history_progress {
    struct ledger_position last; /* all rows up to this position are purged */
    int64_t last_ms;             /* the time of the last purged row */
    /* History rows from ledger version 1 are added to the change feed gradually. old_end is the
     * position at which those rows end, or 0 once all of them have been added. */
    struct ledger_position old_end;
    int64_t old_end_ms;    /* when version 1 ended */
    int64_t old_step_ms;   /* when the last migration step ran */
    struct bytes old_from; /* the key of the first row that is still to be added */
};

/* The in-memory state that a command can change. A refused batch restores the whole struct, so a
 * new member needs no rollback code. Members must not own memory. */
struct ledger_state {
    struct hash128 digest;
    struct ledger_settings settings;
    /* Limits how long the ids of older requests are retained. */
    struct ledger_request_floor request_floor;
    struct users_record users;
    /* If false, no warehouse is disabled, and orders skip the lookup. The flag is never out of
     * date. */
    bool has_disabled_warehouse;
    uint32_t sub;              /* the position of the entry's next history row */
    struct ledger_moves moves; /* totals for the current entry */
    /* The next four describe the history rows that are buffered in ledger->changes. */
    uint32_t changes_count;
    uint32_t changes_loaded;     /* rows that were loaded when the ledger was opened */
    struct hash128 changes_hash; /* the sum of the hashes of the rows added since then */
    uint64_t changes_index;      /* the log index of the last row, if it is in the current entry */
};

/* What is needed to revert a batch, or a command that exceeds a limit (store_access.c). */
struct undo_log {
    bool is_open;
    struct buffer records; /* the previous value of each record written, the latest last */
    struct ledger_state state;
    struct buffer changes;
};

enum excess_kind {
    EXCESS_NONE,
    /* The command creates or destroys more units than the setting largest_adjustment allows. */
    EXCESS_SIZE,
    /* The command exceeds the stock level's allowance for unmatched units (struct stock_allowance).
     * Those are units that move without a matching change of on_hand. */
    EXCESS_UNMATCHED,
    /* A return with the option hold_again would reserve more units than it made sellable. */
    EXCESS_HOLD,
    /* The command unblocks a lot, which needs approval even if it has no units. */
    EXCESS_UNBLOCKING,
};

/* The largest change by which the current command exceeds a limit (commands/stock/limits.h). */
struct limit_excess {
    int64_t change;
    enum excess_kind kind;
    int64_t allowed;
    struct ledger_key level; /* a STOCK key, which outlives the rollback of the command */
};

/* Allows a command to be refused after it has written records. The records are then rolled back
 * (commands/guard.h). */
struct command_guard {
    bool is_active;
    bool is_stopped; /* ledger->error is set only to end the command early */
    /* How many more lots the command or the expiry sweep may load. It can become negative. */
    int64_t lots_left;
    struct ledger_failed_line refusal; /* its reason is unspecified unless a rule has failed */
    uint8_t sku[LIMIT_ID_BYTES];       /* storage for refusal.sku, which outlives the rollback */
    char message[640];
};

struct ledger {
    struct ledger_store store;
    struct error error; /* the first storage error; empty if there is none */
    struct ledger_state state;
    struct undo_log undo;
    bool is_in_batch;
    struct limit_excess excess;
    struct command_guard guard;
    struct named_lot *named_lots; /* of the current command (commands/lots/named_lots.h) */
    /* The current command's result. The code that changes stock levels adds warnings to it. */
    struct ledger_result *result;
    struct record_cache cache;
    /* These two cache whether the store may contain a request id that several users have used
     * (commands/shared_ids.h). */
    bool has_looked_for_shared_ids;
    bool may_have_shared_ids;
    bool is_id_taken; /* another user's request has the current command's request id */
    /* The work budget of an entry, in lines, from ledger version 2 on. See ledger_apply. */
    uint32_t entry_lines;
    /* The newest ledger version that this node can apply. */
    uint16_t version_known;
    /* The clock, in ledger time. The time in the stored record is greater by times.rewound_ms, the
     * total by which ledger time has been set back. */
    struct clock_record clock;
    bool clock_stored;
    struct hash128 clock_hash; /* valid if clock_stored */
    uint64_t nodes_registered; /* registrations since the ledger was opened */
    uint32_t counts_opened;    /* stocktakes opened by the current entry */

    /* Lower bounds on the times of the first expiry and purge rows, or INT64_MAX if there are none.
     * The bounds let most entries skip the scan for due rows. That scan makes the bounds exact, and
     * writing an earlier row lowers them. Removing the first row leaves a bound too low, which is
     * harmless and costs one extra scan. */
    int64_t first_expiry_hold_ms;
    int64_t first_purge_ms;
    /* A lower bound on the time of the next start or end of a quota, in ledger time. */
    int64_t first_quota_ms;
    /* An upper bound on the time of the last start or end of a quota that has been applied. */
    int64_t last_quota_ms;
    /* A lower bound on the time of the first LOT_DUE row (commands/lots/lot_sweep.h). */
    int64_t first_lot_ms;
    /* The earliest confirmation time of any open order, or INT64_MAX if there is none. The time is
     * in its stored form (see time_to_stored). It is exact between entries, but only a lower bound
     * while first_confirmed_changed is set. */
    int64_t first_confirmed_ms;
    bool first_confirmed_changed;
    struct queues queues;
    /* The positions in the queues at the start of ledger_try, which applies an entry with a limit
     * on its work. ledger_reopen restores them. */
    struct {
        int64_t expiry_hold_ms;
        int64_t purge_ms;
        int64_t confirmed_ms;
        struct queues queues;
        struct ledger_key to_cover_from;
    } first_before_try;
    struct key_cache disabled_keys; /* the keys of disabled warehouses */
    struct key_cache pending_keys;  /* the keys of pending adjustments */
    struct level_gap level_gap;
    /* The import record that was read last. It is cached because every command of an import needs
     * it. */
    struct {
        int64_t tag; /* 0 if nothing is cached */
        bool found;
        struct buffer value;
    } cached_import;
    /* To "cover" a backorder is to allocate free units to it.
     * - has_to_cover is true if any stock level has free units for its backorders. It is exact
     *   between entries.
     * - to_cover_from is the first TO_COVER key left by earlier entries, or empty.
     * - to_cover holds the length-prefixed keys of the stock levels that gained units in this
     *   entry. */
    bool has_to_cover;
    struct ledger_key to_cover_from;
    struct buffer to_cover;

    /* Keys of the newest history rows, buffered until there are enough for a change-feed record
     * (changes.c). */
    struct buffer changes;

    /* The progress of history purging (trim_history.c). */
    struct history_progress history_progress;
    struct ledger_key old_from; /* history_progress.old_from points into this */
    /* Maintenance of the history (purging rows, or adding version 1 rows to the change feed) is not
     * needed before history_due_ms. awaits_changes is true if purging is blocked only because the
     * newest change-feed record must be kept. Both may be inexact until the first maintenance after
     * the ledger was opened. */
    int64_t history_due_ms;
    bool awaits_changes;
    bool history_waits; /* purging is waiting for the history to be exported */

    /* The entry being applied. */
    uint64_t index;
    int64_t wall_offset_ms; /* copied from the entry's header */
    /* The original command while a copy with converted times is executed; otherwise NULL. */
    const struct ledger_command *sent;
    uint32_t touched;     /* the work done so far, in order lines (see ledger_touch) */
    uint32_t max_touched; /* the work limit that was passed to ledger_try; 0 for none */
    bool gave_up;         /* the entry exceeded max_touched */

    /* Reused from command to command. */
    struct ledger_command_lines command_lines;
    struct ledger_command_lines prefetch_lines;
    struct line_set lines;
    struct ledger_command_lines placed;  /* lines with their assigned warehouses */
    struct ledger_command_lines waiting; /* backordered lines for a result */
    struct failed_lines failed;
    struct buffer reported_lots; /* the lots of a result */
    struct results batch;        /* results of a batch's commands */
    struct buffer value;         /* a record being encoded */
    char message[640];           /* a result's message; fits two text fields of a command */
    struct buffer due;           /* keys of rows that are due */
    struct order_lines
        decoded_order_lines; /* this and the next hold the last decoded record's lines */
    struct transfer_lines decoded_transfer_lines;
    struct {
        struct ledger_stock_place *items;
        uint32_t capacity;
    } places; /* the stock of one SKU in each warehouse */
    struct {
        struct ledger_arrival *items;
        uint32_t capacity;
    } arrivals; /* the expected deliveries of all `places`, in order */

    struct time_record times; /* the jumps and rewinds of ledger time */
};

static inline bool ledger_has(const struct ledger *ledger, enum ledger_feature feature)
{
    return version_has(ledger->clock.ledger_version, feature);
}

/* Returns whether the next ledger version adds the feature. Code that looks ahead must not write or
 * call ledger_touch, because the previous release applies the same entries. */
static inline bool ledger_precedes(const struct ledger *ledger, enum ledger_feature feature)
{
    return ledger->clock.ledger_version + 1U == (unsigned)feature;
}

static inline void ledger_note_upcoming(struct ledger *ledger, enum upcoming_rule rule)
{
    if (ledger->result != nullptr) {
        ledger->result->upcoming_rules |= (uint8_t)(1U << rule);
    }
}

static inline int64_t ledger_now_ms(const struct ledger *ledger)
{
    return ledger->clock.time_ms;
}

/* Returns hold time, which is ledger time minus outages. Expiries are stored in hold time. Hold
 * time is never negative and never decreases. */
static inline int64_t ledger_hold_now_ms(const struct ledger *ledger)
{
    return ledger->clock.time_ms - ledger->clock.credits_ms;
}

/* Returns retention time, the clock that decides when records are purged. Unlike ledger time, it
 * excludes unconfirmed clock jumps and purge delays (records/time_record.h). */
static inline int64_t ledger_retention_now_ms(const struct ledger *ledger)
{
    return ledger->clock.time_ms + ledger->times.rewound_ms - ledger->times.uncounted_ms -
           ledger->times.delayed_ms;
}

/* Returns the ledger time at which retention_ms will be reached, assuming no further clock jump. */
static inline int64_t ledger_time_of_retention(const struct ledger *ledger, int64_t retention_ms)
{
    return retention_ms + ledger_now_ms(ledger) - ledger_retention_now_ms(ledger);
}

/* Returns the command as the client sent it, before its times were converted. Duplicate detection
 * needs the original times. */
static inline const struct ledger_command *ledger_as_sent(const struct ledger *ledger,
                                                          const struct ledger_command *command)
{
    return ledger->sent != NULL ? ledger->sent : command;
}

static inline bool ledger_failed(const struct ledger *ledger)
{
    return ledger->error.text[0] != '\0';
}

/* Builds the lower bound for a scan of a stock level's history from the position (index, sub). The
 * bound lies after the purged rows, which the store might otherwise have to step over. */
void ledger_history_start(const struct ledger *ledger, struct ledger_key *key,
                          struct stock_key level, uint64_t index, uint32_t sub);

/* Moves the storage error to `error`. Returns true if there was none. */
[[nodiscard]] bool ledger_take_error(struct ledger *ledger, struct error *error);

/* Reports that the store contradicts itself. Returns false. */
#define ledger_contradiction(error, ...)                                                           \
    (error_set(error, __VA_ARGS__),                                                                \
     error_wrap(error, "the state database is inconsistent (" ADVICE_STATE_LOST ")"))
/* Like ledger_contradiction, but sets the ledger's sticky storage error. */
#define ledger_inconsistent(ledger, ...)                                                           \
    ((void)(ledger_failed(ledger) || ledger_contradiction(&(ledger)->error, __VA_ARGS__)))

/* Charges work to the current entry. Work is measured in order lines. Fails the entry if the total
 * exceeds the limit of ledger_try. */
void ledger_touch(struct ledger *ledger, uint32_t lines);

#endif
