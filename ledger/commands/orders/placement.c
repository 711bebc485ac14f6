/*
 * placement.c - chooses a warehouse for each order line that names none. The candidate warehouses
 * are called sources. The command either lists them in `sources`, or names a pool of them. They are
 * tried in order of preference or of distance (allocation/pools.h).
 *
 * If the order already has units of a SKU in some warehouse, the line for that SKU stays there. For
 * the other lines, the rules are:
 * - The first source that has all of the lines supplies them, so that the order ships in one
 *   parcel.
 * - Otherwise, with `split`, each SKU comes from the first source that has its full quantity.
 * - Otherwise, with `allow_backorder`, the two rules above are tried again, and units that can be
 *   backordered count as available.
 * - Any remaining line is assigned to the first source, and is refused there.
 *
 * With `split_lines`, a line that no single source can supply is divided. The sources first supply
 * their available units, in order, and then their backorders. An existing order first keeps the
 * units that it already has in the sources.
 *
 * An order with `fill` accepts as many units as can be supplied, so FILL_LINES implies `split`, and
 * FILL_UNITS implies `split_lines`. With FILL_UNITS, the lines are first reduced to what the
 * purchase limits allow.
 *
 * The log entry's work limit is charged one lookup for every combination of line and source, even
 * if the search ends early.
 */
#include <assert.h>

#include "commands/allocation/pools.h"
#include "commands/command_lines.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"
#include "commands/orders/terms.h"

struct placement {
    struct order_context *context;
    const struct pool_record *sources;
    struct ledger_line *lines; /* a copy of the command's lines; warehouse is 0 until placed */
    uint32_t count;
    struct ledger_line *tried; /* scratch space with the same capacity as `lines` */
};

static bool divides_lines(const struct ledger_command *command)
{
    return command->split_lines || command->fill == LEDGER_FILL_UNITS;
}

static bool is_placed(const struct placement *placement)
{
    for (uint32_t i = 0; i < placement->count; i++) {
        if (placement->lines[i].warehouse == 0) {
            return false;
        }
    }
    return true;
}

/* Returns the first warehouse in which the order has units of the SKU, or 0 if there is none. */
static uint32_t warehouse_in_order(const struct order_record *order, struct bytes sku)
{
    uint32_t low = 0;
    uint32_t high = order->line_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (bytes_compare(order->lines[middle].sku, sku) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    for (; low < order->line_count && bytes_equal(order->lines[low].sku, sku); low++) {
        const struct order_line *line = &order->lines[low];
        if (order_line_kept(line) > 0) {
            return line->warehouse;
        }
    }
    return 0;
}

/* Like ledger_check_availability, with one more check for a DeductNow that replaces an order: the
 * units must be physically present, even if the replaced order holds them. A sale with `force` or
 * occurred_at is exempt, because its units may already have left the warehouse. */
static void check_supply(struct order_context *context, struct order_slot *edited,
                         bool may_backorder)
{
    const struct ledger_command *command = context->command;
    ledger_check_availability(context, edited, may_backorder);
    if (command->kind != LEDGER_DEDUCT_NOW || context->replaced == NULL || command->force ||
        command->occurred_at_ms != 0 ||
        !ledger_has(context->ledger, FEATURE_PLACES_PRESENT_UNITS)) {
        return;
    }
    for (uint32_t i = 0; i < context->lines->count; i++) {
        struct summed_line *line = &context->lines->items[i];
        int64_t present = ledger_shippable(context->replaced, &line->stock->record);
        int64_t supplied =
            line->reason == LEDGER_VERDICT_UNSPECIFIED ? line->quantity : line->available;
        if (supplied > 0 && present < supplied) {
            ledger_check_line_available(line, present);
        }
    }
}

/* Checks the lines as if all unplaced ones came from the source, and returns true if all are
 * available. For an existing order, only the unplaced lines are checked. */
static bool try_source(const struct placement *placement, uint32_t source, bool may_backorder)
{
    struct order_context *context = placement->context;
    uint32_t count = 0;
    for (uint32_t i = 0; i < placement->count; i++) {
        struct ledger_line line = placement->lines[i];
        if (line.warehouse == 0 || !context->order->found) {
            line.warehouse = line.warehouse != 0 ? line.warehouse : source;
            placement->tried[count++] = line;
        }
    }
    line_set_sum(context->lines, placement->tried, count);
    check_supply(context, NULL, may_backorder);
    for (uint32_t i = 0; i < context->lines->count; i++) {
        if (context->lines->items[i].reason != LEDGER_VERDICT_UNSPECIFIED) {
            return false;
        }
    }
    return true;
}

/* Assigns unplaced lines to the source. If `all` is false, assigns only the lines that the
 * preceding try_source found available. */
static void place(const struct placement *placement, uint32_t source, bool all)
{
    const struct line_set *checked = placement->context->lines;
    for (uint32_t i = 0; i < placement->count; i++) {
        struct ledger_line *line = &placement->lines[i];
        if (line->warehouse == 0 &&
            (all || line_set_find(checked, (struct stock_key){line->sku, source})->reason ==
                        LEDGER_VERDICT_UNSPECIFIED)) {
            line->warehouse = source;
        }
    }
}

/* First looks for one source that has all unplaced lines. Failing that, and if the command allows
 * splitting, assigns each line to the first source that has its full quantity. */
static void find_sources(const struct placement *placement, bool may_backorder)
{
    const struct ledger_command *command = placement->context->command;
    const struct pool_record *sources = placement->sources;
    bool may_split = command->split || command->split_lines || command->fill != LEDGER_FILL_ALL;
    for (uint32_t i = 0; i < sources->count && !is_placed(placement); i++) {
        uint32_t source = sources->warehouses[i];
        if (try_source(placement, source, may_backorder)) {
            place(placement, source, true);
        }
    }
    for (uint32_t i = 0; may_split && i < sources->count && !is_placed(placement); i++) {
        uint32_t source = sources->warehouses[i];
        try_source(placement, source, may_backorder);
        place(placement, source, false);
    }
}

/* ---- dividing lines ---- */

/* The kinds of units that a source can supply to unplaced lines. */
enum share {
    SHARE_OWN,       /* units that the existing order already has there */
    SHARE_IN_STOCK,  /* available units */
    SHARE_BACKORDER, /* units that can be backordered */
    /* The units that no source can supply. They are assigned to a source that sells the SKU, so
     * that the availability check refuses them there. */
    SHARE_REST,
};

/* Checks the unplaced lines together with those already placed at the source. Sets each summed
 * line's `available` to the part of its quantity that the source supplies. */
static void check_share(const struct placement *placement, uint32_t source, enum share share)
{
    struct order_context *context = placement->context;
    bool edits = context->command->mode == LEDGER_RESERVE_SET_LINES;
    uint32_t count = 0;
    uint32_t at = 0;
    for (uint32_t i = 0; i < placement->count; i++) {
        const struct ledger_line *line = &placement->lines[i];
        if (line->warehouse == 0 || line->warehouse == source) {
            placement->tried[count++] = (struct ledger_line){line->sku, source, line->quantity};
        }
    }
    line_set_sum(context->lines, placement->tried, count);
    check_supply(context, context->order, share == SHARE_BACKORDER);
    for (uint32_t i = 0; i < context->lines->count; i++) {
        struct summed_line *line = &context->lines->items[i];
        if (share == SHARE_OWN) {
            const struct order_line *order_line = ledger_order_line(context->order, &at, line);
            /* With SET_LINES, the requested quantity covers only held and backordered units. In the
             * other modes, it also includes units that were sold and not returned. */
            int64_t own = order_line == NULL
                              ? 0
                              : order_line_open(order_line) +
                                    (edits ? 0 : order_line->deducted - order_line->returned);
            line->available = own < line->quantity ? own : line->quantity;
        } else if (line->reason == LEDGER_VERDICT_UNSPECIFIED ||
                   (share == SHARE_REST && line->reason == LEDGER_INSUFFICIENT_STOCK)) {
            line->available = line->quantity;
        }
    }
}

/* Assigns units of the kind `share` to the unplaced lines, from each source in turn. If a source
 * supplies only part of a line, that part becomes a new line, and the remainder stays unplaced. */
static void divide(struct placement *placement, enum share share)
{
    const struct ledger_command *command = placement->context->command;
    for (uint32_t s = 0; s < placement->sources->count && !is_placed(placement); s++) {
        uint32_t source = placement->sources->warehouses[s];
        check_share(placement, source, share);
        for (uint32_t i = 0; i < command->line_count; i++) {
            struct ledger_line *line = &placement->lines[i];
            if (line->warehouse != 0) {
                continue;
            }
            struct summed_line *sum =
                line_set_find(placement->context->lines, (struct stock_key){line->sku, source});
            /* `missing` is what the source cannot supply of this SKU. `left` is the part of this
             * line that therefore stays unplaced. */
            int64_t missing = sum->quantity - sum->available;
            int64_t left = missing < line->quantity ? missing : line->quantity;
            assert(left >= 0 && left <= sum->quantity);
            sum->quantity -= left; /* reduces `missing` for later lines of the SKU */
            if (left == 0) {
                line->warehouse = source;
            } else if (left < line->quantity) {
                placement->lines[placement->count++] =
                    (struct ledger_line){line->sku, source, line->quantity - left};
                line->quantity = left;
            }
        }
    }
}

static void place_divided(struct placement *placement)
{
    if (placement->context->order->found) {
        divide(placement, SHARE_OWN);
    }
    find_sources(placement, false);
    divide(placement, SHARE_IN_STOCK);
    if (placement->context->command->allow_backorder) {
        divide(placement, SHARE_BACKORDER);
    }
    divide(placement, SHARE_REST);
}

static void place_undivided(const struct placement *placement)
{
    for (uint32_t i = 0; i < placement->count; i++) {
        struct ledger_line *line = &placement->lines[i];
        if (line->warehouse == 0) {
            line->warehouse = warehouse_in_order(&placement->context->order->record, line->sku);
        }
    }
    find_sources(placement, false);
    if (placement->context->command->allow_backorder) {
        find_sources(placement, true);
    }
}

static void place_in(struct order_context *context, const struct pool_record *sources)
{
    const struct ledger_command *command = context->command;
    struct ledger_command_lines *space = &context->ledger->placed;
    uint32_t count = command->line_count;
    ledger_touch(context->ledger, count * sources->count);
    /* divide runs at most once for each value of enum share. Each run can add one line for every
     * combination of command line and source. */
    uint32_t max_lines =
        count * (1 + (divides_lines(command) ? (SHARE_REST + 1) * sources->count : 0));
    /* One array holds both placement.lines (first half) and placement.tried (second half). */
    space->items = array_grow(space->items, &space->capacity, 2 * max_lines, sizeof *space->items);
    struct placement placement = {context, sources, space->items, count, space->items + max_lines};
    memcpy(placement.lines, command->lines, count * sizeof *placement.lines);
    if (command->fill == LEDGER_FILL_UNITS && !context->order->found) {
        ledger_reduce_to_allowances(context, placement.lines, count);
    }
    if (divides_lines(command)) {
        place_divided(&placement);
    } else {
        place_undivided(&placement);
    }
    place(&placement, sources->warehouses[0], true);
    assert(is_placed(&placement) && placement.count <= max_lines);
    line_set_sum(context->lines, placement.lines, placement.count);
}

enum ledger_verdict ledger_place_lines(struct order_context *context)
{
    if (!ledger_command_has_sources(context->command)) {
        return LEDGER_OK;
    }
    struct pool_record sources;
    enum ledger_verdict verdict =
        ledger_find_sources(context->ledger, context->command, &sources, context->result);
    if (verdict == LEDGER_OK) {
        place_in(context, &sources);
    }
    return verdict;
}
