/*
 * observations.c - on_hand is the newest observation plus the movements that occurred after it. The
 * model finds those movements by reading all of a stock's changes, where the ledger follows links.
 */
#include "base/limits.h"
#include "state.h"

static const struct stock_record nothing;

static const struct stock_record *now_of(const struct stock *stock)
{
    return stock != NULL && stock->changes.count != 0 ? state_stock_now(stock) : &nothing;
}

static int64_t at_most(int64_t value, int64_t maximum)
{
    return value < maximum ? value : maximum;
}

bool observations_are_used(const struct ledger_command *command)
{
    return command->as_of_ms != 0 || command->occurred_at_ms != 0 || command->net_of_confirmed ||
           command->net_of_unsellable || command->import_id.len != 0 ||
           command->kind == LEDGER_UNDO_IMPORT;
}

bool observations_need_version_5(const struct ledger_command *command)
{
    bool has_cursor = command->sku.len != 0 || command->warehouse != 0;
    return command->kind == LEDGER_COMPLETE_IMPORT || command->orders_until_ms != 0 ||
           command->net_of_backordered || command->has_damaged || command->has_inspection ||
           (command->kind == LEDGER_SET_STOCK && command->quantity < 0) ||
           (command->kind == LEDGER_RELEASE && command->occurred_at_ms != 0) ||
           command->unless_confirmed ||
           (command->kind == LEDGER_UNDO_IMPORT && (command->dry_run || has_cursor));
}

int64_t observations_net_of(const struct ledger_command *command)
{
    return (command->net_of_confirmed || command->net_of_backordered) +
           (2 * command->net_of_unsellable) + (4 * command->net_of_backordered);
}

static bool is_within(int64_t value, int64_t minimum, int64_t maximum)
{
    return value >= minimum && value <= maximum;
}

static bool is_good_figure(const struct ledger_command *command)
{
    int64_t net_of = observations_net_of(command);
    bool is_net_of_orders = net_of % 2 == 1;
    return is_within(command->quantity, is_net_of_orders ? -LIMIT_QUANTITY : 0, LIMIT_QUANTITY) &&
           is_within(command->orders_until_ms, 0, is_net_of_orders ? LIMIT_TIME_MS : 0) &&
           is_within(command->damaged, 0, LIMIT_QUANTITY) &&
           is_within(command->inspection, 0, LIMIT_QUANTITY) &&
           (net_of != 0 || command->damaged + command->inspection <= command->quantity);
}

bool observations_form_is_good(const struct ledger_command *command)
{
    return is_within(command->as_of_ms, 0, LIMIT_TIME_MS) &&
           is_within(command->occurred_at_ms, 0, LIMIT_TIME_MS) &&
           (command->occurred_at_ms == 0 || command->hold_again.len == 0 || command->force) &&
           (command->kind != LEDGER_SET_STOCK || is_good_figure(command));
}

bool observations_same(const struct ledger_command *a, const struct ledger_command *b)
{
    bool is_of_import = a->kind == LEDGER_UNDO_IMPORT || a->kind == LEDGER_COMPLETE_IMPORT;
    return a->as_of_ms == b->as_of_ms && a->occurred_at_ms == b->occurred_at_ms &&
           a->net_of_confirmed == b->net_of_confirmed &&
           a->net_of_unsellable == b->net_of_unsellable &&
           a->net_of_backordered == b->net_of_backordered &&
           a->orders_until_ms == b->orders_until_ms && a->has_damaged == b->has_damaged &&
           a->damaged == b->damaged && a->has_inspection == b->has_inspection &&
           a->inspection == b->inspection && a->force == b->force && a->dry_run == b->dry_run &&
           a->unless_confirmed == b->unless_confirmed && bytes_equal(a->import_id, b->import_id) &&
           bytes_equal(a->sku_prefix, b->sku_prefix) &&
           (!is_of_import || (bytes_equal(a->sku, b->sku) &&
                              ledger_warehouse(a->warehouse) == ledger_warehouse(b->warehouse)));
}

/* ---- reading the past ---- */

static int64_t seen(int64_t net_of, struct moved units)
{
    return units.on_hand - (net_of & 1) * units.confirmed -
           (net_of >> 1) * (units.damaged + units.inspection);
}

struct moved observations_change(const struct history_record *row)
{
    return (struct moved){.on_hand = row->on_hand_after - row->on_hand_before,
                          .backordered = row->backordered_after - row->backordered_before,
                          .confirmed = row->confirmed_after - row->confirmed_before,
                          .damaged = row->damaged_after - row->damaged_before,
                          .inspection = row->inspection_after - row->inspection_before};
}

int64_t observations_seen_change(const struct history_record *row, int64_t net_of)
{
    return seen(net_of, observations_change(row));
}

bool observations_corrects(const struct history_record *row)
{
    return row->op == HISTORY_SET || row->op == HISTORY_COUNT || row->op == HISTORY_CORRECTION;
}

bool observations_is_from(const struct history_record *row, struct row_link from)
{
    return (int64_t)row->index > from.index ||
           ((int64_t)row->index == from.index && row->sub >= from.sub);
}

struct row_link observations_here(const struct model *model)
{
    return (struct row_link){(int64_t)model->last_index, model->sub};
}

bool observations_look_back(const struct stock *stock, struct row_link from, uint32_t *work)
{
    for (uint32_t i = stock != NULL ? stock->changes.count : 0; i > 0; i--) {
        const struct change *change = &stock->changes.items[i - 1];
        if (change->row.op == 0) {
            continue;
        }
        if (!observations_is_from(&change->row, from) ||
            (observations_corrects(&change->row) && change->row.occurred_ms == 0)) {
            break;
        }
        *work += change->row.occurred_ms != 0;
        if (change->row.occurred_ms != 0 && change->is_gone) {
            return false;
        }
    }
    return true;
}

/* Sets *first to the first row after that time, if there is one. False: that part is not known. */
static bool find_first(struct model *model, const struct stock *stock, int64_t time_ms,
                       struct row_link *first)
{
    if (now_of(stock)->updated_ms <= time_ms) {
        return true;
    }
    if (time_ms < model->gone_until_ms && now_of(stock)->created_ms <= model->gone_until_ms) {
        return false;
    }
    model->worked_lines += 4;
    for (uint32_t i = 0; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->op != 0 && row->time_ms > time_ms) {
            if (!observations_is_from(row, *first)) {
                *first = (struct row_link){(int64_t)row->index, row->sub};
            }
            return row->has_available;
        }
    }
    return true;
}

bool observations_know_since(struct model *model, const struct stock *stock, int64_t time_ms)
{
    struct row_link first = observations_here(model);
    return find_first(model, stock, time_ms, &first) &&
           observations_look_back(stock, first, &model->worked_lines);
}

bool observations_first_after(struct model *model, const struct stock *stock, int64_t time_ms,
                              struct row_link from, uint32_t *first)
{
    bool is_known = find_first(model, stock, time_ms, &from);
    for (*first = 0; stock != NULL && *first < stock->changes.count; ++*first) {
        const struct change *change = &stock->changes.items[*first];
        if (change->row.op != 0 && !change->is_gone && observations_is_from(&change->row, from)) {
            break;
        }
    }
    return is_known;
}

struct row_link observations_position(const struct model *model, const struct stock *stock,
                                      uint32_t change)
{
    if (stock == NULL || change == stock->changes.count) {
        return observations_here(model);
    }
    const struct history_record *row = &stock->changes.items[change].row;
    return (struct row_link){(int64_t)row->index, row->sub};
}

struct moved observations_moved_since(const struct stock *stock, int64_t time_ms,
                                      struct row_link from)
{
    struct moved sum = {0};
    bool has_dates = true; /* none before a plain SetStock matter; only a stale count line asks */
    for (uint32_t i = stock != NULL ? stock->changes.count : 0; i > 0; i--) {
        const struct history_record *row = &stock->changes.items[i - 1].row;
        has_dates = has_dates && !(observations_corrects(row) && row->occurred_ms == 0);
        bool is_after = has_dates && row->occurred_ms != 0
                            ? !observations_corrects(row) && row->occurred_ms > time_ms
                            : row->time_ms > time_ms || observations_is_from(row, from);
        if (row->op != 0 && is_after) {
            int64_t confirmed = sum.confirmed + observations_change(row).confirmed;
            sum = balance_add(sum, 1, observations_change(row));
            sum.confirmed = confirmed;
        }
    }
    return sum;
}

int64_t observations_expected(const struct stock *stock, int64_t time_ms, struct row_link from,
                              int64_t net_of)
{
    struct moved now = balance_visible(now_of(stock));
    now.confirmed = now_of(stock)->confirmed;
    return seen(net_of, now) - seen(net_of, observations_moved_since(stock, time_ms, from));
}

static bool moves(const struct history_record *row)
{
    return row->op != 0 && !observations_corrects(row) && row->on_hand_after != row->on_hand_before;
}

bool observations_late_between(const struct stock *stock, struct row_link from, int64_t time_ms,
                               int64_t until_ms)
{
    for (uint32_t i = stock->changes.count; i > 0; i--) {
        const struct history_record *row = &stock->changes.items[i - 1].row;
        if (observations_corrects(row) && row->occurred_ms == 0) {
            break;
        }
        if (moves(row) && observations_is_from(row, from) && row->occurred_ms > time_ms &&
            row->occurred_ms <= until_ms) {
            return true;
        }
    }
    return false;
}

bool observations_still_between(struct model *model, const struct stock *stock,
                                struct row_link from, int64_t time_ms, int64_t until_ms)
{
    bool moved = false;
    if (!find_first(model, stock, time_ms, &from)) {
        return false;
    }
    for (uint32_t i = 0; i < stock->changes.count && !moved; i++) {
        const struct change *change = &stock->changes.items[i];
        if (change->row.op != 0 && !change->is_gone && observations_is_from(&change->row, from) &&
            change->row.time_ms <= until_ms) {
            model->worked_lines++;
            moved = moves(&change->row) && change->row.occurred_ms == 0;
        }
    }
    return observations_look_back(stock, from, &model->worked_lines) && !moved &&
           !observations_late_between(stock, from, time_ms, until_ms);
}

/* ---- an observation is booked ---- */

static struct stock_observed after_sighting(const struct model *model,
                                            const struct stock_record *now,
                                            const struct sighting *sighting, int64_t change,
                                            bool is_weak)
{
    struct stock_observed was = now->observed;
    bool keeps_basis = change == 0 && sighting->time_ms < stock_basis_ms(now);
    int64_t shortfall = change - sighting->difference;
    return (struct stock_observed){
        .time_ms = is_weak ? stock_observed_ms(now) : sighting->time_ms,
        .newest_ms = sighting->time_ms > was.newest_ms ? sighting->time_ms : was.newest_ms,
        .basis_ms = keeps_basis ? was.basis_ms : sighting->time_ms,
        .net_of = keeps_basis ? was.net_of : sighting->net_of,
        .shortfall = keeps_basis ? was.shortfall : shortfall,
        .shortfall_ms = keeps_basis      ? was.shortfall_ms
                        : shortfall != 0 ? model->time_ms
                                         : 0,
        .import = sighting->import,
    };
}

void observations_book(struct model *model, struct bytes sku, uint32_t warehouse,
                       const struct sighting *sighting, const struct ledger_command *command)
{
    struct stock *stock = state_stock(model, sku, warehouse);
    struct stock_record now = *now_of(stock);
    bool is_count = command->kind == LEDGER_POST_COUNT;
    bool is_new = stock == NULL;
    bool has_rule = model_version(model) >= 4;
    int64_t change = -at_most(-sighting->difference, now.on_hand);
    bool is_weak = sighting->is_feed && change == 0 && !is_new;
    bool is_plain = sighting->time_ms == model->time_ms && sighting->import == 0 &&
                    sighting->net_of == 0 && change == sighting->difference &&
                    command->approved_by.len == 0;
    if (has_rule) {
        now.observed = after_sighting(model, &now, sighting, change, is_weak);
        now.observed.basis_ms *= now.observed.basis_ms > now.observed.time_ms;
    }
    if (!is_new && (change != 0 || is_count) && model_version(model) >= 2) {
        now.counted_ms = model->time_ms;
        now.counted_version = now.version + (change != 0);
        state_note_stock(model, stock, &now);
    } else if (!is_new && has_rule) {
        state_note_quietly(model, stock, &now);
    }
    if (change != 0 || is_new) {
        const struct moved by = {.on_hand = change,
                                 .occurred_ms = has_rule && !is_plain ? sighting->time_ms : 0,
                                 .observed = &now.observed};
        state_move(model, sku, warehouse, is_count ? HISTORY_COUNT : HISTORY_SET, by,
                   command->count_id, command);
    }
    if (has_rule) {
        adjustments_supersede(model, sku, warehouse, sighting->time_ms, is_weak, command);
    }
}

/* ---- a movement is booked late ---- */

bool observations_saw(const struct model *model, const struct stock_record *now,
                      const struct ledger_command *command)
{
    return command->occurred_at_ms != 0 && command->occurred_at_ms < model->time_ms &&
           command->occurred_at_ms <=
               (command->approved_by.len != 0 ? stock_observed_ms(now) : stock_basis_ms(now));
}

bool observations_saw_leave(const struct model *model, const struct ledger_command *command,
                            struct bytes sku, uint32_t warehouse, int64_t units)
{
    const struct stock_record *now = now_of(state_stock(model, sku, warehouse));
    return observations_saw(model, now, command) && now->on_hand + units <= LIMIT_QUANTITY;
}

bool observations_omit_order(const struct model *model, const struct want *want,
                             int64_t confirmed_ms)
{
    const struct stock_record *now = now_of(state_stock(model, want->sku, want->warehouse));
    const struct balance balance = balance_of(now);
    return confirmed_ms != 0 &&
           (model_version(model) < 5 ? now->observed.net_of % 2 == 1
                                     : balance_added_order(&balance, confirmed_ms));
}

bool observations_move_late(struct model *model, struct bytes sku, uint32_t warehouse,
                            enum history_op op, struct moved by, struct bytes id,
                            const struct ledger_command *command)
{
    if (command == NULL || by.occurred_ms != 0 ||
        (by.on_hand == 0 && by.damaged == 0 && by.inspection == 0) ||
        (command->discard && command->kind != LEDGER_MARK_STOCK)) {
        return false;
    }
    by.occurred_ms = command->pending_since_ms != 0             ? command->pending_since_ms
                     : command->occurred_at_ms < model->time_ms ? command->occurred_at_ms
                                                                : 0;
    if (by.occurred_ms == 0) {
        return false;
    }
    const struct stock_record now = *now_of(state_stock(model, sku, warehouse));
    struct stock_observed observed = now.observed;
    int64_t visible = seen(observed.net_of, by);
    struct moved offset = {.occurred_ms = by.occurred_ms, .more_follows = true};
    if (observations_saw(model, &now, command)) {
        offset.on_hand = -visible;
    } else if (visible > 0 && by.occurred_ms <= observed.shortfall_ms) {
        offset.on_hand = -at_most(visible, observed.shortfall);
        observed.shortfall += offset.on_hand;
        observed.shortfall_ms *= observed.shortfall != 0;
        by.observed = &observed;
    }
    /* An unchanged feed row is contradicted: it corrects after all, unless an approval overrules
     * it. */
    bool is_contradicted = visible != 0 && by.occurred_ms > stock_observed_ms(&now) &&
                           by.occurred_ms <= stock_basis_ms(&now);
    bool now_corrects = is_contradicted && command->approved_by.len == 0;
    if (is_contradicted) {
        observed.time_ms = now_corrects ? stock_basis_ms(&now) : stock_observed_ms(&now);
        observed.basis_ms = 0;
        by.observed = &observed;
    }
    if (offset.on_hand > 0 && now.on_hand + offset.on_hand <= LIMIT_QUANTITY) {
        state_move(model, sku, warehouse, HISTORY_CORRECTION, offset, id, command);
        offset.on_hand = 0;
    }
    offset.on_hand = at_most(offset.on_hand, LIMIT_QUANTITY - now.on_hand - by.on_hand);
    offset.more_follows = false;
    by.more_follows = offset.on_hand != 0;
    state_move(model, sku, warehouse, op, by, id, command);
    if (offset.on_hand != 0) {
        state_move(model, sku, warehouse, HISTORY_CORRECTION, offset, id, command);
    }
    if (now_corrects) {
        adjustments_supersede(model, sku, warehouse, observed.time_ms, false, command);
    }
    return true;
}
