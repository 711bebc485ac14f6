/*
 * state.h - the state machine's memory: what it caches of the store, the entry being applied, and
 * buffers that commands reuse so that the steady state allocates nothing.
 *
 * Storage errors are sticky. The first one stays in ledger->error. From then on reads find nothing
 * and writes do nothing, and ledger_apply reports it after the command. So the rules never pass
 * errors around. Queries and ledger_open return false with a struct error instead.
 */
#ifndef LEDGER_STATE_H
#define LEDGER_STATE_H

#include "base/codec.h"
#include "commands/lines.h"
#include "ledger/ledger.h"
#include "ledger/results.h"
#include "ledger/settings.h"
#include "records/key_cache.h"
#include "records/record_cache.h"
#include "records/stored_times.h"
#include "slots.h"
#include "versions.h"

/* The META record "history". */
struct trimmed_record {
    struct ledger_position last; /* in the order of changes: up to it all rows are gone */
    int64_t last_ms;
    /* Rows of version 1 lie before it, and some of them have no place in that order; 0: all have */
    struct ledger_position old_end;
    int64_t old_end_ms;    /* when version 1 ended */
    int64_t old_step_ms;   /* when some got their places last */
    struct bytes old_from; /* the key from which on they have none */
};

/* What a command can change in memory. A refused batch restores it as a whole, so a member that is
 * added here needs no code of its own for that. It must not own memory. */
struct ledger_state {
    struct hash128 digest;
    struct ledger_settings settings;
    struct ledger_request_floor request_floor;
    struct users_record users;
    bool has_disabled_warehouse; /* exact, so that orders need no lookup if there is none */
    uint32_t sub;                /* the position of the entry's next history row */
    struct ledger_moves moves;   /* of the entry so far */
    /* The rows in ledger->changes: */
    uint32_t changes_count;
    uint32_t changes_loaded;     /* how many are from before the ledger was opened */
    struct hash128 changes_hash; /* the sum of the hashes of the others */
    uint64_t changes_index;      /* the entry of the last one, if that is the current entry */
};

/* What is needed to revert a batch (store_access.c). */
struct undo_log {
    bool is_open;
    struct buffer records; /* the previous value of each record written, the latest last */
    struct ledger_state state;
    struct buffer changes;
};

struct ledger {
    struct ledger_store store;
    struct error error; /* the first storage error; empty if there is none */
    struct ledger_state state;
    struct undo_log undo;
    struct record_cache cache;
    bool has_looked_for_shared_ids; /* commands/shared_ids.h */
    bool may_have_shared_ids;
    bool is_id_taken; /* another user's request has the id of the command that is being executed */
    /* From version 2 on: no further command of an entry is executed once it has touched so many
     * lines (ledger_apply). */
    uint32_t entry_lines;
    uint16_t version_known;
    struct clock_record clock; /* in ledger time, although it is stored in stored time */
    bool clock_stored;
    struct hash128 clock_hash; /* if stored */
    uint64_t nodes_registered; /* since it was opened */
    uint32_t counts_opened;    /* by the entry */

    /* Lower bounds of the first expiry and purge rows, INT64_MAX if there are none: a cache of the
     * store that spares each entry a scan. Set exactly by each sweep, lowered by each put; removing
     * the first row leaves it too low, which costs one scan for nothing. */
    int64_t first_expiry_hold_ms;
    int64_t first_purge_ms;
    /* When the oldest open confirmed order was confirmed, in stored time; INT64_MAX if there is
     * none. Exact between entries; within one a lower bound, if the flag is set. */
    int64_t first_confirmed_ms;
    bool first_confirmed_changed;
    /* Those three times when ledger_try began, for ledger_reopen. */
    struct {
        int64_t expiry_hold_ms;
        int64_t purge_ms;
        int64_t confirmed_ms;
    } first_before_try;
    struct key_cache disabled_keys;
    struct key_cache pending_keys; /* may include those of adjustments that have ended */
    /* The import record that was read last, because each row of an import needs it. */
    struct {
        int64_t tag; /* 0: none */
        bool found;
        struct buffer value;
    } cached_import;
    /* Is there a stock that has units for those who wait? Exact between entries. If earlier ones
     * have left some, where their rows begin; else empty. And the keys of those that have got
     * units by this entry, each with its length. */
    bool has_to_cover;
    struct ledger_key to_cover_from;
    struct buffer to_cover;

    /* Whose the last history rows are: too few for a record (changes.c). */
    struct buffer changes;

    /* What is gone of the history (trim_history.c). */
    struct trimmed_record trimmed;
    struct ledger_key old_from; /* trimmed.old_from views it */
    /* Before this time there is nothing to do about the history, whatever the next entry has; and
     * is a further record of changes all that is waited for? Exact, but for a ledger that was just
     * opened. */
    int64_t history_due_ms;
    bool awaits_changes;
    bool history_waits; /* for its export */

    /* The entry being applied. */
    uint64_t index;
    int64_t wall_offset_ms; /* from its header */
    /* The command as it was sent, while a copy with other times is executed; otherwise NULL. */
    const struct ledger_command *sent;
    uint32_t touched;      /* lines, as ledger_try counts them */
    uint32_t touched_most; /* it is given up beyond; 0: never */
    bool gave_up;

    /* Reused from command to command. */
    struct ledger_command_lines command_lines;
    struct ledger_command_lines foreseen_lines;
    struct line_set lines;
    struct ledger_command_lines placed;  /* lines that have got their warehouses */
    struct ledger_command_lines waiting; /* lines that a result tells of */
    struct failed_lines failed;
    struct results batch;                   /* of the commands of one */
    struct buffer value;                    /* a record being encoded */
    char words[640];                        /* of a result: may have two texts of a command */
    struct buffer due;                      /* keys of rows that are due */
    struct order_lines decoded_order_lines; /* these two: of the record that was decoded last */
    struct transfer_lines decoded_transfer_lines;
    struct {
        struct ledger_stock_place *items;
        uint32_t capacity;
    } places;
    struct {
        struct ledger_arrival *items;
        uint32_t capacity;
    } arrivals; /* of one place after the other */

    struct time_record times;
};

static inline bool ledger_has(const struct ledger *ledger, enum ledger_feature feature)
{
    return version_has(ledger->clock.ledger_version, feature);
}

static inline int64_t ledger_now_ms(const struct ledger *ledger)
{
    return ledger->clock.time_ms;
}

/* Ledger time without the outages: what expiries are kept in. Never negative, never runs back. */
static inline int64_t ledger_hold_now_ms(const struct ledger *ledger)
{
    return ledger->clock.time_ms - ledger->clock.credits_ms;
}

/* What purge times are kept in (records/time_record.h). */
static inline int64_t ledger_retention_now_ms(const struct ledger *ledger)
{
    return ledger->clock.time_ms + ledger->times.rewound_ms - ledger->times.uncounted_ms -
           ledger->times.delayed_ms;
}

/* The ledger time at which retention time will be reached, if there is no further jump. */
static inline int64_t ledger_time_of_retention(const struct ledger *ledger, int64_t retention_ms)
{
    return retention_ms + ledger_now_ms(ledger) - ledger_retention_now_ms(ledger);
}

/* A retry is recognized by the times that the client sent. */
static inline const struct ledger_command *ledger_as_sent(const struct ledger *ledger,
                                                          const struct ledger_command *command)
{
    return ledger->sent != NULL ? ledger->sent : command;
}

static inline bool ledger_failed(const struct ledger *ledger)
{
    return ledger->error.text[0] != '\0';
}

/* Moves the storage error to `error`. Returns true if there was none. */
bool ledger_take_error(struct ledger *ledger, struct error *error);

/* Reports that the store contradicts itself. Returns false. */
#define ledger_contradiction(error, ...)                                                           \
    (error_set(error, __VA_ARGS__),                                                                \
     error_wrap(error, "the state database is inconsistent (" ADVICE_STATE_LOST ")"))
/* The same as a storage error of the ledger. */
#define ledger_inconsistent(ledger, ...)                                                           \
    ((void)(ledger_failed(ledger) || ledger_contradiction(&(ledger)->error, __VA_ARGS__)))

/* Counts lines as work of the entry. Beyond the limit of ledger_try the entry fails. */
void ledger_touch(struct ledger *ledger, uint32_t lines);

#endif
