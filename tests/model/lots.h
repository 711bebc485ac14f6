/*
 * lots.h - the model's rules for lots, which docs/internals/lots.md describes. Private to
 * tests/model.
 *
 * The model leaves out three things, and the generators avoid them: the work that lots add to a
 * command, a command on a stock level that the sweep has yet to reach, and the limits in bytes.
 */
#ifndef TESTS_MODEL_LOTS_H
#define TESTS_MODEL_LOTS_H

#include "state.h"

struct level {
    struct bytes sku;
    uint32_t warehouse;
};

#define LEVEL_OF(line) ((struct level){(line)->sku, (line)->warehouse})

static inline struct level level_of_command(const struct ledger_command *command)
{
    return (struct level){command->sku, ledger_warehouse(command->warehouse)};
}

static inline int64_t between(int64_t minimum, int64_t value, int64_t maximum)
{
    return lesser(greater(value, minimum), maximum);
}

static inline int64_t farther_from_zero(int64_t a, int64_t b)
{
    return greater(a, -a) >= greater(b, -b) ? a : b;
}

/* ---- lot_lists.c: encoded lists, which never change and live as long as the model ---- */

#define NO_LOTS ((struct bytes){NULL, 0})

/* Reads each item of the list into the variable `item`. */
#define FOR_EACH_LOT(item, list)                                                                   \
    for (struct reader item##_reader = reader_of(list); lot_units_next(&item##_reader, &(item));)

/* Returns the lot's item, or zeros. */
struct lot_units lots_item(struct bytes list, struct bytes lot);
uint32_t lots_length(struct bytes list);
int64_t lots_quantity(struct bytes list);
void lots_append(struct model *model, struct bytes *list, struct lot_units item);
/* Adds the numbers of `change` to its lot's item, which is appended if necessary. */
void lots_add(struct model *model, struct bytes *list, struct lot_units change);
void lots_add_all(struct model *model, struct bytes *list, struct bytes changes);
struct bytes lots_without_zeros(struct model *model, struct bytes list);
struct bytes lots_negated(struct model *model, struct bytes list);
/* Keeps the first `units` units in *list, and returns the others. */
struct bytes lots_split(struct model *model, struct bytes *list, int64_t units);

/* ---- lot_form.c ---- */

/* Returns true for PutLot, BlockLot and UnblockLot. */
bool lots_have(enum ledger_command_kind kind);
bool lots_are_used(const struct ledger_command *command);
bool lots_form_is_good(const struct ledger_command *command);
bool lots_same(const struct ledger_command *a, const struct ledger_command *b);
/* Returns YYYYMMDD, or 0 for an empty text, or -1 if the text is not a date. */
int64_t lots_read_date(struct bytes text);
void lots_set_date(struct lot_record *record, int64_t date, int64_t given_ms);

/* ---- lot_shelves.c: a rule loads a copy of a stock level's lots, and stores what it changes ----
 */

struct lot {
    struct bytes id;
    struct lot_record record;
    struct lot_balance balance;
    bool exists;
    bool has_new_record;
    bool has_lost_deficit; /* the stored balance has one, which an observation has replaced */
};

struct shelf {
    struct level level;
    struct stock_record stock;
    int64_t now_ms;
    unsigned version;
    ARRAY_OF(struct lot) lots; /* earliest expiry first */
};

struct known_lot *lots_find(const struct model *model, struct bytes sku, struct bytes lot);
/* Loads the lots that have units or pins, and those in `others`. The caller frees the shelf. */
struct shelf lots_load(const struct model *model, struct level level, struct bytes others);
void lots_free(struct shelf *shelf);
/* The lot must have been loaded. */
struct lot *lots_on(const struct shelf *shelf, struct bytes lot);
/* Replaces a lot's record on the shelf. This may reorder the lots. */
void lots_set_record(const struct model *model, struct shelf *shelf, struct bytes lot,
                     struct lot_record record);
void lots_store_balance(struct model *model, struct level level, const struct lot *lot);
void lots_store_records(struct model *model, const struct shelf *shelf);

bool lots_is_blocked(const struct shelf *shelf, const struct lot *lot);
bool lots_is_short_dated(const struct shelf *shelf, const struct lot *lot);
bool lots_was_blocked_at(const struct shelf *shelf, const struct lot *lot, int64_t time_ms);
bool lots_was_blocked_since(const struct shelf *shelf, const struct lot *lot, int64_t time_ms);
int64_t lots_unmarked(const struct lot *lot);
/* A negative quantity becomes a deficit, and marks that do not fit become unsettled. */
void lots_set_quantity(struct lot_balance *balance, int64_t quantity, int64_t now_ms);
/* These two return what the lot had before the `later` movements. */
int64_t lots_units_before(const struct lot_balance *balance, struct bytes later);
int64_t lots_unmarked_before(const struct lot_balance *balance, struct bytes later);
void lots_drop_marks(struct lot_balance *balance, int64_t units);
/* Takes `units` marks from each lot that lots_load finds. Returns the number of lost deficits. */
int64_t lots_forget_marks(struct model *model, struct level level, struct bytes others,
                          int64_t units);
/* Sets the totals in `stock`, from its marks and policies. */
void lots_sum(const struct model *model, struct level level, int64_t time_ms,
              struct stock_record *stock);

/* ---- lot_calendar.c: dates, recalls and policies ---- */

void lots_judge(struct model *model, const struct ledger_command *command,
                struct ledger_result *result);
void lots_set_policies(struct model *model, const struct ledger_command *command);
/* Ends a change of the level's lots: limits their number, and schedules the next date. */
void lots_settle(struct model *model, struct level level);
/* Writes a LOT row if the level's totals are outdated. `command` may be NULL. */
void lots_refresh(struct model *model, struct level level, const struct ledger_command *command);
/* Leaves the SKU's stock levels to the sweep. An empty SKU means all. */
void lots_refresh_later(struct model *model, struct bytes sku);
void lots_sweep(struct model *model);
int64_t lots_next_due_ms(const struct model *model);

/* ---- lot_names.c: the lots of a command and of its result ---- */

/* The command runs to its end, and is then taken back. Its first refusal counts. */
void lots_refuse(struct model *model, struct level level, enum ledger_verdict reason);
void lots_refuse_units(struct model *model, struct level level, int64_t requested,
                       int64_t available, enum ledger_verdict reason);
bool lots_is_refused(const struct model *model);
void lots_limit_list(struct model *model, struct level level, struct bytes list);
void lots_begin_command(struct model *model, const struct ledger_command *command);
/* Refuses a successful command if one of its lots has found no line. */
void lots_end_command(struct model *model, const struct ledger_result *result);
struct bytes lots_named_for(struct model *model, struct level line);
/* Creates or dates the lot if the command may do so, and otherwise checks it. */
void lots_introduce(struct model *model, const struct ledger_command *command, struct shelf *shelf,
                    const struct lot_units *named);
/* Refuses units that arrive in a provisional lot that resembles a recalled one. */
void lots_check_arriving_names(struct model *model, struct level level, struct bytes arriving);
/* Returns the named lots of a line, with their quantities. The units move in `level`. */
struct bytes lots_take_named(struct model *model, const struct ledger_command *command,
                             struct level line, struct level level, int64_t units);
int64_t lots_named_blocked(const struct model *model, struct level level, int64_t units);
/* Returns OK in place of INSUFFICIENT_STOCK if the named lots supply the missing units. */
enum ledger_verdict lots_allow_named(const struct model *model, const struct want *want,
                                     enum ledger_verdict reason, int64_t available);
void lots_report(struct model *model, struct level level, struct bytes list);

/* ---- lot_choices.c: these return the lots of a movement, and update booking->by.line_lots ---- */

struct bytes lots_choose_leaving(struct model *model, const struct booking *booking);
/* `origin` is NULL if the units have no earlier departure. */
struct bytes lots_choose_arriving(struct model *model, const struct booking *booking,
                                  const struct origin *origin);

/* ---- lot_movements.c ---- */

/* What the newest observation has seen of a lot's movement. */
enum lot_sight { SAW_NOTHING, SAW_TOTAL, SAW_LOT };

enum lot_sight lots_sight(const struct shelf *shelf, const struct lot *lot,
                          const struct outcome *outcome);
/* Sets outcome->reassignable. Returns the moved units that the observation had left out. */
int64_t lots_foresee(struct model *model, const struct booking *booking, struct balance *balance,
                     struct outcome *outcome);
/* A late arrival of blocked lots brings back marks for which a feed by lot had too few units. */
void lots_restore_marks(struct model *model, const struct booking *booking, struct balance *balance,
                        struct outcome *outcome);
/* Changes the balances, and returns the corrections for what was not applied. */
struct bytes lots_move(struct model *model, const struct booking *booking, struct outcome *outcome);
/* Judges a departure after its rows are written. */
void lots_check_departure(struct model *model, const struct booking *booking,
                          const struct stock_record *before);

/* ---- lot_guesses.c ---- */

/* Gives the units of a late receipt to the sales without a lot whose shortfall it repays. */
void lots_serve_earlier_sales(struct model *model, const struct booking *booking,
                              const struct outcome *outcome, const struct shelf *shelf,
                              struct bytes *corrections);
/* Exchanges lots at the source of a transfer. */
void lots_amend_shipment(struct model *model, const struct booking *booking,
                         const struct origin *origin, struct bytes assumed, struct bytes scanned);

/* ---- lot_pins.c ---- */

void lots_pin(struct model *model, const struct ledger_command *command,
              struct ledger_result *result);
/* Returns the pins of the order that the command replaces, each with its stock level. */
struct bytes lots_replaced_pins(struct model *model, const struct ledger_command *command);
void lots_inherit_pins(struct model *model, struct bytes pins, struct order_line *line,
                       int64_t units);
/* Does so for all lines of the command's order. */
void lots_inherit_held_pins(struct model *model, const struct ledger_command *command,
                            struct bytes pins);
/* Drops the pins beyond the line's held units. */
void lots_fit_pins(struct model *model, struct order_line *line);

/* ---- lot_sightings.c ---- */

/* Sums the lots of the later movements, and in on_hand their units without a lot. If they are
 * unknown, sets zeros and returns false. */
bool lots_moved_since(struct model *model, struct level level, int64_t time_ms,
                      struct row_link from, struct moved *sum);
/* Completes a measured observation. Returns false if the history no longer tells its lots. */
bool lots_measure(struct model *model, const struct ledger_command *command, struct level level,
                  struct sighting *sighting);
/* Returns how many of the `marks` at time_ms have no known lot, and fit into blocked lots. */
int64_t lots_overlap(const struct shelf *shelf, int64_t time_ms, struct bytes later, int64_t marks);
/* Returns whether a change of the assumed marks can change the overlap of a net figure. */
bool lots_assume_other_overlap(const struct model *model, const struct stock_observed *before,
                               const struct stock_observed *after);
/* Stores the lots of an observation by lot, and updates `stock`, which is about to be written. */
void lots_observe(struct model *model, const struct ledger_command *command, struct level level,
                  const struct sighting *sighting, bool overrules, struct stock_record *stock);
/* Books the lot_changes of an observation without lots. */
void lots_take_back(struct model *model, struct level level, struct bytes unsold,
                    struct stock_record *stock);
/* `other` is the shelf that the line adds to, or NULL. */
void lots_submit(struct model *model, const struct ledger_command *command, const struct want *want,
                 const struct count_line *other, struct count_line *line);
void lots_plan_undo(struct model *model, const struct stock *stock, struct withdrawn *withdrawn);
void lots_undo(struct model *model, struct level level, const struct withdrawn *withdrawn);

/* ---- compare_lots.c ---- */

bool lots_equal(struct bytes expected, struct bytes actual, struct error *difference);

#endif
