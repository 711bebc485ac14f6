/*
 * machine.h - the inside of the state machine, shared by the files that make it up.
 *
 * How it is cut: ledger.c opens and drives (one entry: clock, what is due, commands, digest);
 * store_access.c is the only way to the store's records and keeps the digest; stock.c and order.c
 * are what can happen to a stock and to an order; each command has a file of its name, or of its
 * kind (stock_commands.c), and set_lines.c and replaced.c are what a Reserve can do to orders that
 * are there; count.c and its companions are stocktakings; adjustments.c has what waits for a second
 * person; settings.c has the numbers that the rules go by; users.c keeps who may do what;
 * backorder.c lets orders wait for units, and cover.c gives them what has come; repetition.c tells
 * repetitions by request ids; refusal.c tells who lacked stock; due.c expires and trims; changes.c
 * keeps the order of all changes, old_changes.c gives those of version 1 their places in it, and
 * trim_history.c ends it; lookups.c reads; history.h has what reads the past; audit.c proves.
 *
 * All functions that return bool return false only if the store failed or contradicts itself, with
 * the reason in the error: the node must stop. A refusal is a verdict in the result and returns
 * true.
 *
 * Memory: everything that grows with a command (lines, failed lines, encoded values) lives in
 * struct ledger and is reused, so that the steady state allocates nothing.
 */
#ifndef LEDGER_MACHINE_H
#define LEDGER_MACHINE_H

#include "base/codec.h"
#include "commands/lines.h"
#include "ledger/ledger.h"
#include "ledger/results.h"
#include "ledger/settings.h"
#include "ledger/user.h"
#include "records/key.h"

/* A stock as it was read, and the hash it stands with in the digest. */
struct stock_slot {
    bool found;
    bool is_low;           /* as its last alarm says, and */
    bool is_overcommitted; /* the last one of that kind */
    bool to_cover;         /* there is a row that says so (cover.c) */
    bool knows_first;      /* somebody waits for it since record.waits_index, and not only later */
    struct hash128 hash;   /* if found */
    struct stock_record record;
};

struct stock_slots {
    struct stock_slot *items;
    uint32_t capacity;
};

/* An order being worked on. record.lines is lines.items; ids and texts view `bytes` (what was
 * stored) or the entry. */
struct order_slot {
    bool found;
    uint32_t sub;        /* the next row's place when it was read */
    struct hash128 hash; /* if found */
    struct order_record record;
    struct order_lines lines;
    struct buffer bytes;
    struct buffer changed; /* what record.changed views, once a time has been noted */
};

/* A transfer that is on its way, being worked on: as struct order_slot. */
struct transfer_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct transfer_record record;
    struct transfer_lines lines;
    struct buffer bytes;
};

/* A stocktaking being worked on: as struct order_slot. */
struct count_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct count_record record;
    struct buffer bytes;
    struct buffer line; /* the line that was loaded last */
    struct buffer skus; /* of lines that were found by themselves */
};

/* A user being worked on: as struct order_slot. */
struct user_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct user_record record;
    struct ledger_key key;
    struct buffer bytes;
};

struct count_line_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct count_line record;
};

/* An adjustment that waits for a second person: as struct order_slot. */
struct adjustment_slot {
    bool found;
    uint64_t number;
    struct hash128 hash; /* if found */
    struct adjustment_record record;
    struct buffer bytes;
};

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

struct ledger {
    struct ledger_store store;
    struct ledger_settings settings;
    struct ledger_request_floor request_floor;
    bool has_looked_for_shared_ids; /* commands/shared_ids.h */
    bool may_have_shared_ids;
    bool is_id_taken; /* another user's request has the id of the command that is being executed */
    struct users_record users;
    /* From version 2 on: no further command of an entry is executed once it has touched so many
     * lines (ledger_apply). */
    uint32_t entry_lines;
    uint16_t version_known;
    struct clock_record clock;
    bool clock_stored;
    struct hash128 clock_hash; /* if stored */
    struct hash128 digest;
    uint64_t nodes_registered; /* since it was opened */
    uint32_t counts_opened;    /* by the entry */

    /* Lower bounds of the first expiry and purge rows, INT64_MAX if there are none: a cache of the
     * store that spares each entry a scan. Set exactly by each sweep, lowered by each put; removing
     * the first row leaves it too low, which costs one scan for nothing. */
    int64_t first_expiry_hold_ms;
    int64_t first_purge_ms;
    /* Is there a warehouse that takes no new holds? Exact: set when one is put and when the ledger
     * is opened, so that an order asks for none where there is none. */
    bool has_disabled_warehouse;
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
    uint32_t sub;           /* next history row's place in it */
    uint32_t changes_count; /* rows in `changes`, and */
    uint64_t changes_index; /* the entry of the last of them, if it is this one */
    uint32_t touched;       /* lines, as ledger_try counts them */
    uint32_t touched_most;  /* it is given up beyond; 0: never */
    bool gave_up;
    struct ledger_moves moves; /* so far */

    /* What stood where a batch has written, the last one at the end (store_access.c), and what else
     * it changes. */
    struct buffer undo;
    bool keeps_undo;
    struct {
        struct hash128 digest;
        uint32_t sub;
        struct buffer changes;
        uint32_t changes_count;
        uint64_t changes_index;
        bool has_disabled_warehouse;
        struct ledger_settings settings;
        struct ledger_request_floor request_floor;
        struct users_record users;
        struct ledger_moves moves;
    } before;

    /* Reused from command to command. */
    struct ledger_command_lines command_lines;
    struct ledger_command_lines foreseen_lines;
    struct line_set lines;
    struct stock_slots stocks; /* parallel to lines */
    struct order_slot order;
    struct order_slot replaced;          /* by the command's order */
    struct ledger_command_lines placed;  /* lines that have got their warehouses */
    struct ledger_command_lines waiting; /* lines that a result tells of */
    struct transfer_slot transfer;
    struct count_slot count;
    struct adjustment_slot adjustment;
    struct user_slot user;
    struct failed_lines failed;
    struct results batch; /* of the commands of one */
    struct buffer value;  /* a record being encoded */
    char words[640];      /* of a result: may have two texts of a command */
    struct buffer due;    /* keys of rows that are due */
    struct order_lines query_lines;
    struct transfer_lines query_transfer_lines;
    struct {
        struct ledger_stock_place *items;
        uint32_t capacity;
    } places;
    struct {
        struct ledger_arrival *items;
        uint32_t capacity;
    } arrivals; /* of one place after the other */
};

/* So many lines more are worked on. False: the entry is given up (ledger_try). */
bool ledger_touch(struct ledger *ledger, uint32_t lines, struct error *error);

/* ---- time ---- */

static inline int64_t ledger_now_ms(const struct ledger *ledger)
{
    return ledger->clock.time_ms;
}

/* Ledger time without the outages: what expiries are kept in. Never negative, never runs back. */
static inline int64_t ledger_hold_now_ms(const struct ledger *ledger)
{
    return ledger->clock.time_ms - ledger->clock.credits_ms;
}

/* What stands in the store after ledger->digest has changed. */
bool ledger_store_digest(struct ledger *ledger, struct error *error);

/* ---- store_access.c ---- */

bool ledger_load(struct ledger *ledger, const struct ledger_key *key, struct bytes *value,
                 bool *found, struct error *error);
/* What a record adds to the digest. */
struct hash128 ledger_record_hash(const struct ledger_key *key, struct bytes value);
/* `before`: the hash of the record that is replaced, NULL if there is none. `after` may be NULL. */
bool ledger_put(struct ledger *ledger, const struct ledger_key *key, const struct hash128 *before,
                struct bytes value, struct hash128 *after, struct error *error);
bool ledger_remove(struct ledger *ledger, const struct ledger_key *key, struct hash128 before,
                   struct error *error);
/* Rows that say all in their key. */
bool ledger_put_row(struct ledger *ledger, const struct ledger_key *key, struct error *error);
bool ledger_remove_row(struct ledger *ledger, const struct ledger_key *key, struct error *error);
/* From now on what is changed can be undone. */
void ledger_begin_undo(struct ledger *ledger);
/* No more; it stays as it is now. */
void ledger_forget_undo(struct ledger *ledger);
bool ledger_undo(struct ledger *ledger, struct error *error);
/* The reused buffer, empty. */
struct buffer *ledger_value(struct ledger *ledger);
/* Does this META record count in the digest? All that the ledger writes, but the digest itself. */
bool ledger_meta_in_digest(struct bytes name);
/* Sets the text "the state database contradicts itself ...: " and what was found. False. */
#define ledger_contradiction(error, ...)                                                           \
    (error_set(error, __VA_ARGS__),                                                                \
     error_wrap(error, "the state database is inconsistent (" ADVICE_STATE_LOST ")"))

/* ---- foresight.c ---- */

#define LEDGER_COMMANDS_FORESEEN 3u
/* Goes on with a reader of its own, until that has read so many commands. */
void ledger_foresee(struct ledger *ledger, struct ledger_entry_reader *ahead, uint32_t until);

/* ---- stock.c ---- */

bool ledger_load_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                       struct stock_slot *slot, struct error *error);
/* Room for one slot per line of ledger->lines. */
void ledger_prepare_stocks(struct ledger *ledger);

/* Is so much there of the stock? Sets the line's `available`, and its reason if not. */
void ledger_judge_line(struct summed_line *line, const struct stock_slot *stock, int64_t available);

/* Units of a stock that a new hold takes the place of. */
struct own_units {
    int64_t held;
    int64_t waiting; /* backordered */
};
/* The same of what is available beside these; a stock that is retired counts as none. */
void ledger_judge_free(struct summed_line *line, const struct stock_slot *stock,
                       struct own_units own);
/* Can a new hold have so much of the stock? What is held already it can have in any case. If not,
 * sets the line's `available` and its reason. */
bool ledger_judge_hold(struct ledger *ledger, struct summed_line *line,
                       const struct stock_slot *stock, struct own_units own, struct error *error);

struct stock_change {
    enum history_op op;
    int64_t on_hand;  /* by how much */
    int64_t reserved; /* by how much */
    struct bytes order_id;
    const struct ledger_command *command; /* who and why; NULL: the ledger itself */
    int64_t backordered;                  /* by how much */
    bool more_comes; /* the command changes this slot once more, and alarms wait for that */
};
/* Changes the stock (creating it if it was not found) and writes the history row. The slot follows.
 */
bool ledger_change_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                         struct stock_slot *slot, const struct stock_change *change,
                         struct error *error);
/* Somebody has said how many there are, and so on_hand changes, or not: to be saved. What others
 * have counted before can't be applied any more if it does. */
void ledger_note_counted(const struct ledger *ledger, struct stock_slot *slot, bool changes);
/* Writes a stock that is there and has changed otherwise: without a row, as no unit has moved.
 * Where less or more of it can be had now, ledger_tell_alarm comes next. */
bool ledger_save_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                       struct stock_slot *slot, struct error *error);
/* A row that the stock is low now, or overcommitted, or is not any more, if that has changed; the
 * change says who did it. */
bool ledger_tell_alarm(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                       struct stock_slot *slot, const struct stock_change *change,
                       struct error *error);
/* A row that the order of the command could not have the line. The stock is there, and no unit of
 * it moves. */
bool ledger_tell_lacking(struct ledger *ledger, struct stock_slot *slot,
                         const struct ledger_command *command,
                         const struct ledger_failed_line *line, struct error *error);
/* A row that the command has turned this down. A stock that is not there has no history. */
bool ledger_tell_rejected(struct ledger *ledger, const struct adjustment_record *adjustment,
                          const struct ledger_command *command, struct error *error);
void ledger_result_stock(struct ledger_result *result, const struct ledger_command *command,
                         const struct stock_slot *slot);

/* ---- backorder.c ---- */

/* The line has been judged. May what it lacks be promised? Then it has no reason any more, and
 * `backordered` says how much that is. */
void ledger_judge_wait(struct summed_line *line, const struct stock_slot *stock,
                       struct own_units own);
/* What is backordered of ledger->lines is promised to ledger->order, which has these lines, and
 * their stocks are loaded. The order is to be saved. */
bool ledger_promise_lines(struct ledger *ledger, struct bytes order_id,
                          const struct ledger_command *command, struct error *error);
/* So many units more are promised to the order's line, which waits for them behind all others. */
bool ledger_promise(struct ledger *ledger, struct bytes order_id,
                    const struct ledger_command *command, struct order_line *line,
                    struct stock_slot *stock, int64_t units, struct error *error);
/* It waits for so many less. The stock's own count is the caller's to change. */
bool ledger_wait_less(struct ledger *ledger, struct bytes order_id, struct order_line *line,
                      int64_t units, struct error *error);
/* The order of a place: what its record holds. */
bool ledger_read_waiting(struct bytes value, struct bytes *order_id);
bool ledger_order_waits(const struct order_record *order);
/* The result tells for what ledger->order waits. */
void ledger_show_waiting(struct ledger *ledger, struct ledger_result *result);

/* ---- cover.c ---- */

/* Has it units for those who wait? A stock has its row in the store as long as it has. */
static inline bool stock_is_to_cover(const struct stock_record *stock)
{
    return stock->backordered > 0 && stock_free(stock) > 0;
}
/* The stock has been written: it gets its row, or loses it. */
bool ledger_note_to_cover(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                          struct stock_slot *slot, struct error *error);
/* Reads ledger->has_to_cover from the store. */
bool ledger_load_to_cover(struct ledger *ledger, struct error *error);
/* The end of an entry that has_to_cover: those who wait get what has come, within bounds. */
bool ledger_cover(struct ledger *ledger, struct error *error);

/* ---- changes.c ---- */

/* The history row ledger->sub has been written: counts it, and from version 2 on notes whose it is.
 */
bool ledger_note_change(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                        struct error *error);
/* The end of an entry: what has been noted gets a record if it is enough for one; else it stays in
 * ledger->changes, which the clock's record keeps. */
bool ledger_end_changes(struct ledger *ledger, struct error *error);
/* The changes that the clock's record has kept. */
bool ledger_load_changes(struct ledger *ledger, struct bytes changes, struct error *error);

/* Takes a record apart. */
struct change_reader {
    struct reader in;
    struct ledger_position next;
};
struct change {
    struct ledger_position at;
    struct bytes sku;
    uint32_t warehouse;
};
static inline struct change_reader change_reader_of(struct bytes changes)
{
    return (struct change_reader){.in = reader_of(changes)};
}
/* False at the end, and where it is damaged: reader_finished(&reader->in) tells which. */
bool ledger_read_change(struct change_reader *reader, struct change *change);
/* An older one gets its place: in a record of its own. */
bool ledger_place_change(struct ledger *ledger, const struct change *change, struct error *error);
/* Its history row; views last until the store is called again. */
bool ledger_load_change(struct ledger *ledger, const struct change *change,
                        struct history_record *row, struct error *error);

/* ---- old_changes.c ---- */

/* Version 2 begins: what rows there are have no place in the order of changes yet. */
bool ledger_note_old_changes(struct ledger *ledger, struct error *error);
/* Some of them get theirs, if it is time. */
bool ledger_place_old_changes(struct ledger *ledger, struct error *error);

/* ---- trim_history.c ---- */

void trimmed_record_encode(struct buffer *out, const struct trimmed_record *trimmed);
bool trimmed_record_decode(struct bytes value, struct trimmed_record *trimmed, struct error *error);
/* Reads ledger->trimmed; the settings must be there. */
bool ledger_load_trimmed(struct ledger *ledger, struct error *error);
bool ledger_save_trimmed(struct ledger *ledger, struct error *error);
/* Removes rows that are too old: so many, or some more if a record of changes names more. */
bool ledger_trim_history(struct ledger *ledger, uint32_t most_rows, struct error *error);

/* ---- order.c ---- */

/* Into ledger->order. */
bool ledger_load_order(struct ledger *ledger, struct bytes order_id, struct error *error);
bool ledger_save_order(struct ledger *ledger, struct bytes order_id, struct error *error);
/* A line of the order, if it is there, has changed then: its rows are found by that
 * (change_search.c).
 */
bool ledger_note_order_time(struct ledger *ledger, struct bytes order_id, int64_t time_ms,
                            struct error *error);
/* Everything still open goes back to stock, as released (HISTORY_RELEASE) or expired. more_comes:
 * the command changes the stocks of ledger->lines once more. */
bool ledger_give_back_open(struct ledger *ledger, struct bytes order_id, enum history_op op,
                           const struct ledger_command *command, bool more_comes,
                           struct error *error);
/* After its lines have changed: if nothing is open any more the order is closed by `act`; then it
 * is saved. */
bool ledger_settle_order(struct ledger *ledger, struct bytes order_id, enum order_state act,
                         struct error *error);
/* Keeps a closed order until `when_ms`. */
bool ledger_schedule_purge(struct ledger *ledger, enum ledger_kind kind, struct bytes id,
                           int64_t when_ms, struct error *error);
/* The hold of ledger->order, which is ACTIVE, ends later. To be saved. */
bool ledger_prolong_order(struct ledger *ledger, struct bytes order_id, int64_t expires_hold_ms,
                          struct error *error);
/* May the order be held for so long from now on? It has a longest life, from when it was made. */
bool ledger_may_be_held(const struct ledger *ledger, const struct order_record *order,
                        int64_t ttl_ms);
/* What answers tell of an order: what became of it, and when its hold ends or would have ended
 * (ledger time; 0: of a tombstone). Ledger version 1 told the act that closed it, and went on to
 * add credits to the end of what was closed. */
enum order_state ledger_shown_state(const struct ledger *ledger, const struct order_record *order);
int64_t ledger_shown_expiry_ms(const struct ledger *ledger, const struct order_record *order);
/* What a Reserve tells of ledger->order: its state, while it is ACTIVE until when, and if it was
 * left to the ledger where its lines are. */
void ledger_show_hold(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result);
/* Nothing can be done with ledger->order, which is closed. The verdict is the act that closed it,
 * ORDER_DEDUCTED for DEDUCTED and so on; ORDER_RETURNED where all that was sold has come back. */
void ledger_refuse_closed(const struct ledger *ledger, struct ledger_result *result);
/* If a line of ledger->lines has a reason: the refusal, with all of them in order of first
 * appearance, and true. */
bool ledger_refuse_lines(struct ledger *ledger, struct ledger_result *result);
/* The order's line for this stock, or NULL. Both lists are sorted and are walked together: *at is
 * where the walk stands, 0 at first. */
struct order_line *ledger_order_line(struct order_slot *order, uint32_t *at,
                                     const struct summed_line *line);
/* What a command can take of a line: its open units, those that expired, those that were sold. */
typedef int64_t (*line_units)(const struct order_line *line);
/* The lines that the command names, summed, into ledger->lines; if it names none, one for all such
 * units that ledger->order has. */
void ledger_sum_lines(struct ledger *ledger, const struct ledger_command *command,
                      line_units units);
/* Has ledger->order so many units for the line? Else the line gets its reason. */
bool ledger_order_has_units(struct ledger *ledger, uint32_t *at, struct summed_line *line,
                            line_units units);

/* ---- the commands ---- */

/* Each in its own words in the file of its name, or of its kind. */
#define X(number, NAME, name, ...)                                                                 \
    bool ledger_##name(struct ledger *ledger, const struct ledger_command *command,                \
                       struct ledger_result *result, struct error *error);
LEDGER_COMMANDS(X)
#undef X

/* Is a command that is well-formed by itself one that can be executed? If so it is, and the result
 * has its verdict. Whoever calls it has seen to repetitions. */
bool ledger_execute(struct ledger *ledger, const struct ledger_command *command,
                    struct ledger_result *result, struct error *error);

/* ---- batch.c ---- */

/* Gives the visitor a result for each of the batch's commands; returns how many. `whole` is the
 * batch's own. */
uint32_t ledger_visit_batch(struct ledger *ledger, const struct ledger_command *command,
                            const struct ledger_result *whole, uint32_t position,
                            ledger_result_visit visit, void *context);

/* The command that the result is about: of a batch the one that was refused, as it was executed.
 * Its lines stand where those of the entry's commands do. */
struct ledger_command ledger_judged_command(struct ledger *ledger,
                                            const struct ledger_command *command,
                                            const struct ledger_result *result);

/* ---- refusal.c ---- */

/* Is the command's refusal to be told in the history? */
bool ledger_refusal_is_told(const struct ledger *ledger, const struct ledger_command *command,
                            const struct ledger_result *result);
/* Tells it, if so: a row of the first line that lacked stock. */
bool ledger_tell_refusal(struct ledger *ledger, const struct ledger_command *command,
                         const struct ledger_result *result, struct error *error);

/* ---- release.c ---- */

/* An order that was never seen is released before it is reserved: in the place of ledger->order. */
bool ledger_leave_tombstone(struct ledger *ledger, struct bytes order_id,
                            const struct ledger_command *command, struct error *error);

/* ---- return_order.c ---- */

/* Units that were sold and have not come back. */
int64_t ledger_returnable(const struct order_line *line);
/* Can ledger->lines come back to ledger->order? Lines that can't get a reason. */
bool ledger_judge_returns(struct ledger *ledger, struct error *error);
/* They do, to the stocks that were loaded while they were judged. The order is to be saved. */
bool ledger_take_back(struct ledger *ledger, const struct ledger_command *command,
                      struct error *error);

/* ---- adjustments.c: what waits for a second person ---- */

/* The command would change the stock by more than it may alone. It waits, or the result says why it
 * can't. */
bool ledger_await_approval(struct ledger *ledger, const struct ledger_command *command,
                           const struct stock_record *stock, int64_t change,
                           struct ledger_result *result, struct error *error);
/* Puts into words what has become of the result's adjustment; `request` has who has rejected it. */
void ledger_explain_adjustment(struct ledger *ledger, const struct request_record *request,
                               struct ledger_result *result);
/* Nobody has approved it in time. *bytes_left falls by its size; below 0 it is left for the next
 * entry. */
bool ledger_end_adjustment(struct ledger *ledger, int64_t when_ms, struct bytes id,
                           int64_t *bytes_left, struct error *error);

/* ---- transfer.c ---- */

/* Can ledger->lines go there? Their stocks are in ledger->stocks then, unless they come from
 * outside. Else the lines get their reasons. */
bool ledger_check_way(struct ledger *ledger, uint32_t to, bool from_outside, struct error *error);
/* Is there room for the line in the stock that it comes to? Lines of one SKU stand together, from
 * wherever they come: *arriving has what those before it bring, 0 at the first of a SKU. */
bool ledger_check_room(struct summed_line *line, const struct stock_slot *to, int64_t *arriving);

/* ---- arrivals.c ---- */

/* So many units more, or fewer, are expected in the stock at that time. */
bool ledger_expect(struct ledger *ledger, struct bytes sku, uint32_t warehouse, int64_t expected_ms,
                   int64_t change, struct error *error);

/* ---- count.c: stocktakings ---- */

/* Into ledger->count. */
bool ledger_load_count(struct ledger *ledger, struct bytes count_id, struct error *error);
bool ledger_save_count(struct ledger *ledger, struct bytes count_id, struct error *error);
/* False: it is not there, or closed, and the result tells. */
bool ledger_count_is_open(const struct ledger *ledger, struct ledger_result *result);
/* What answers tell of ledger->count, if it is there. */
void ledger_show_count(const struct ledger *ledger, struct ledger_result *result);
/* The command's lines, summed, with the count's warehouse, and their stocks in ledger->stocks.
 * Lines without a stock get a reason. */
bool ledger_load_counted(struct ledger *ledger, const struct ledger_command *command,
                         struct error *error);
/* Of ledger->count. */
bool ledger_load_count_line(struct ledger *ledger, struct bytes sku, struct count_line_slot *slot,
                            struct error *error);
/* The line becomes this; the totals of ledger->count, which is to be saved, follow. */
bool ledger_save_count_line(struct ledger *ledger, struct bytes sku,
                            const struct count_line_slot *slot, const struct count_line *line,
                            struct error *error);
/* A count whose time has come: as many of its lines as one entry may trim, and it with the last of
 * them. */
bool ledger_trim_count(struct ledger *ledger, struct bytes count_id, bool *is_gone,
                       struct error *error);

/* ---- count_post.c ---- */

/* Has the stock changed so that what was counted can't be applied to it any more? */
bool ledger_count_is_stale(const struct count_record *count, const struct count_line *line,
                           const struct stock_record *stock);

/* ---- settings.c ---- */

/* Reads ledger->settings from the store. */
bool ledger_load_settings(struct ledger *ledger, struct error *error);
/* How long a request that was made then is remembered. */
int64_t ledger_request_life_ms(const struct ledger *ledger, int64_t requested_at_ms);
/* What the floor becomes when that changes. */
struct ledger_request_floor ledger_next_floor(const struct ledger *ledger);
/* LIMIT_EXCEEDED, in words that name the setting and what it says. */
void ledger_refuse_by_setting(struct ledger *ledger, struct ledger_result *result,
                              enum ledger_setting_number number);
/* If the command names a ttl that is too long, or an order would have too many lines: that, and
 * true. A repetition must be known by then: the settings may be others than at the first time. */
bool ledger_refuse_long_ttl(struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result);
bool ledger_refuse_many_lines(struct ledger *ledger, uint32_t count, struct ledger_result *result);

/* ---- users.c ---- */

/* Reads ledger->users from the store. */
bool ledger_load_users(struct ledger *ledger, struct error *error);
/* Into ledger->user. */
bool ledger_load_user(struct ledger *ledger, struct bytes name, struct error *error);

/* ---- warehouse.c ---- */

/* Reads ledger->has_disabled_warehouse from the store. */
bool ledger_load_disabled(struct ledger *ledger, struct error *error);
bool ledger_is_disabled(struct ledger *ledger, uint32_t warehouse, bool *disabled,
                        struct error *error);

/* ---- reserve.c ---- */

/* Has ledger->order exactly as much of each of ledger->lines, where it has the line, and if they
 * are the `whole` order nothing else? Lines of which it has less get a reason. What it waits for
 * counts only if the command allows that. */
bool ledger_order_has_lines(struct ledger *ledger, const struct ledger_command *command,
                            bool whole);
/* Of ledger->lines, those that ledger->order has are dropped. */
void ledger_drop_known_lines(struct ledger *ledger);
/* Loads the stocks of ledger->lines. */
bool ledger_load_stocks(struct ledger *ledger, struct error *error);
/* The same, and lines of which there is not enough get a reason, unless they may wait for the rest.
 */
bool ledger_judge_stocks(struct ledger *ledger, bool may_wait, struct error *error);
/* Holds ledger->lines, whose stocks are loaded, for ledger->order, which is new or has none of
 * them; with a later end if the command names one. */
bool ledger_hold(struct ledger *ledger, struct bytes order_id, const struct ledger_command *command,
                 struct error *error);
/* Adds ledger->lines to those of ledger->order, which has none of them. */
void ledger_merge_lines(struct ledger *ledger);
/* Is the hold of ledger->order to last longer than it does? */
bool ledger_is_prolonged(const struct ledger *ledger, const struct ledger_command *command);
/* Holds ledger->lines, whose stocks are in ledger->stocks, for an order that is not known yet,
 * which takes the place of ledger->order. That they are available is the caller's to see to. */
bool ledger_hold_anew(struct ledger *ledger, struct bytes order_id,
                      const struct ledger_command *command, struct error *error);

/* ---- set_lines.c ---- */

/* ledger->order, which is ACTIVE, holds ledger->lines and nothing else afterwards. */
/* What the order's line is to become, or a line of no units: ledger->lines are walked together with
 * the order's, *at begins at 0. */
const struct summed_line *ledger_wanted_line(const struct ledger *ledger, uint32_t *at,
                                             const struct order_line *line);
bool ledger_set_lines(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result, struct error *error);

/* ---- replaced.c: the other order that a Reserve takes the place of ---- */

/* Loads it, into ledger->replaced; nothing if the command names none. */
bool ledger_load_replaced(struct ledger *ledger, const struct ledger_command *command,
                          struct error *error);
/* Is there something to do about it? */
bool ledger_has_replaced(const struct ledger *ledger, const struct ledger_command *command);
/* True: it can't be replaced, and the result tells. */
bool ledger_refuse_replaced(const struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result);
/* Units of the line that are its own, and that become free. *at as in ledger_order_line. */
struct own_units ledger_freed_units(struct ledger *ledger, uint32_t *at,
                                    const struct summed_line *line);
/* What it holds is free from now on, and the stocks of ledger->lines are loaded anew. more_comes:
 * the command changes each of these once more. */
bool ledger_take_place(struct ledger *ledger, const struct ledger_command *command, bool more_comes,
                       struct error *error);

/* ---- placement.c ---- */

/* The command with a warehouse for each of its lines: the very same if it names no sources, else
 * one that is made in `room`; NULL if the store failed. Leaves its lines, summed, in ledger->lines,
 * where they stand already. */
const struct ledger_command *ledger_place_lines(struct ledger *ledger,
                                                const struct ledger_command *command,
                                                struct ledger_command *room, struct error *error);

/* ---- version.c ---- */

bool ledger_version_is_known(const struct ledger *ledger, const char *what, unsigned version,
                             struct error *error);
/* The head of an entry: can it be applied? */
bool ledger_begin_version(struct ledger *ledger, const struct ledger_entry_header *header,
                          struct error *error);

/* ---- repetition.c ---- */

/* Could the request still be told from a repetition of one that was applied? */
bool ledger_request_is_timely(const struct ledger *ledger, const struct ledger_command *command);
/* Of a command that is told by its order: may it still change something? Not if it is an attempt of
 * a request that may have been refused, so long ago that nothing tells. */
bool ledger_order_request_may_act(const struct ledger *ledger,
                                  const struct ledger_command *command);
/* What the order keeps of the Reserve that makes it, whose lines stand in ledger->lines, summed.
 * All 0 if it has no request id, or the ledger is of version 1. */
struct order_request ledger_order_request(struct ledger *ledger,
                                          const struct ledger_command *command);
/* *is_known: there is a record of the request, and the result is there. Uses ledger->lines. */
bool ledger_repeat_request(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result, bool *is_known, struct error *error);
/* Puts into words that the request was too old at that ledger time, or lay too far ahead of it. */
void ledger_explain_untimely(struct ledger *ledger, const struct ledger_command *command,
                             int64_t judged_ms, struct ledger_result *result);
/* Has this very request made ledger->order? If so, the result is there. */
bool ledger_repeats_first(struct ledger *ledger, const struct ledger_command *command,
                          const struct order_request *request, struct ledger_result *result);
/* Must the verdict of a request that was not known be kept? */
bool ledger_request_is_kept(const struct ledger *ledger, const struct ledger_command *command,
                            const struct ledger_result *result);
/* Uses ledger->lines. */
bool ledger_keep_request(struct ledger *ledger, const struct ledger_command *command,
                         const struct ledger_result *result, struct error *error);

/* ---- due.c ---- */

/* Reads the lower bounds from the store. */
bool ledger_load_due(struct ledger *ledger, struct error *error);
/* The head of an entry: expires and trims what is due, within bounds. */
bool ledger_sweep(struct ledger *ledger, uint32_t command_count, size_t entry_bytes,
                  struct error *error);

#endif
