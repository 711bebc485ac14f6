/*
 * search_state.c - applies items to the configuration of the linearizability search, and undoes
 * them.
 *
 * The search (search.c) looks for a sequence of items that explains every response about one stock
 * level. An item is a command, an observation from a response, or an expiry. An optional item
 * may never have taken effect. A configuration consists of the stock level, its orders, and the
 * set of items linearized so far.
 */
#include "search_state.h"

#include "base/random.h"

const struct operation *search_operation(const struct search *search, uint32_t item)
{
    return &search->history->operations.items[search->items[item].operation];
}

/* ---- hashes ---- */

/* Hashes two values into a pair. The constant is arbitrary. It makes the two results differ when
 * `low` equals `high`. */
static struct hash_pair mix(uint64_t low, uint64_t high)
{
    struct random one = {low};
    struct random other = {high ^ UINT64_C(0x5851f42d4c957f2d)};
    return (struct hash_pair){random_next(&one), random_next(&other)};
}

static void mix_in(struct hash_pair *hash, uint64_t value)
{
    *hash = mix(hash->low ^ value, hash->high + value);
}

void search_xor_hash(struct hash_pair *hash, struct hash_pair other)
{
    hash->low ^= other.low;
    hash->high ^= other.high;
}

struct hash_pair search_hash_of_order(const struct search *search, uint32_t number)
{
    const struct order_state *order = &search->orders[number];
    struct hash_pair hash = mix(number, number + 1u);
    /* Pack the three small fields into one value. */
    mix_in(&hash,
           (uint64_t)order->state << 8 | (uint64_t)order->tombstone << 4 | order->line_count);
    for (uint32_t i = 0; i < order->line_count; i++) {
        mix_in(&hash, (uint64_t)order->lines[i].reserved);
        mix_in(&hash, (uint64_t)order->lines[i].deducted);
        mix_in(&hash, (uint64_t)order->lines[i].released);
        mix_in(&hash, (uint64_t)order->lines[i].expired);
        mix_in(&hash, (uint64_t)order->lines[i].returned);
        mix_in(&hash, (uint64_t)order->lines[i].last);
    }
    /* XOR makes the hash independent of the sequence of the requests. */
    for (uint32_t i = 0; i < order->request_count; i++) {
        search_xor_hash(&hash, mix(order->requests[i], number));
    }
    return hash;
}

static struct hash_pair hash_of_configuration(const struct search *search)
{
    struct hash_pair hash = search->linearized_hash;
    mix_in(&hash, (uint64_t)search->stock.on_hand << 1 | search->stock.found);
    mix_in(&hash, (uint64_t)search->stock.reserved);
    mix_in(&hash, search->stock.version);
    search_xor_hash(&hash, search->orders_hash);
    return hash;
}

bool search_memoize(struct search *search)
{
    struct hash_pair hash = hash_of_configuration(search);
    if (search->seen_count >= search->seen_size / 2) {
        return true; /* the table is full, so a configuration may be explored again */
    }
    uint64_t mask = search->seen_size - 1;
    if (hash.low == 0 && hash.high == 0) {
        hash.low = 1; /* zero marks an empty slot */
    }
    for (uint64_t at = hash.low & mask;; at = (at + 1) & mask) {
        struct hash_pair *slot = &search->seen[at];
        if (slot->low == 0 && slot->high == 0) {
            *slot = hash;
            search->seen_count++;
            return true;
        }
        if (slot->low == hash.low && slot->high == hash.high) {
            return false;
        }
    }
}

/* ---- saving and restoring the state ---- */

static void grow_undos(struct search *search)
{
    if (search->undo_count == search->undo_capacity) {
        search->undo_capacity = search->undo_capacity * 2 + 64;
        search->undos =
            memory_realloc(search->undos, search->undo_capacity * sizeof *search->undos);
    }
}

void search_push_undo(struct search *search, uint32_t item)
{
    grow_undos(search);
    uint32_t number = search->order_of[item];
    struct undo *undo = &search->undos[search->undo_count++];
    *undo = (struct undo){
        .stock = search->stock, .item = item, .order = number, .orders_hash = search->orders_hash};
    if (number != NAME_NONE) {
        const struct order_state *order = &search->orders[number];
        undo->state = order->state;
        undo->tombstone = order->tombstone;
        undo->line_count = order->line_count;
        undo->request_count = order->request_count;
        undo->line = order->lines[0]; /* a search has one stock level, so this is the only line */
    }
}

void search_toggle_used(struct search *search, uint32_t item)
{
    search->used[item] = !search->used[item];
    search_xor_hash(&search->linearized_hash, search->item_hashes[item]);
}

/* Replaces an order's state. orders_hash is the XOR of all orders' hashes, so the first XOR
 * removes the old hash and the second adds the new one. */
static void set_order(struct search *search, uint32_t number, const struct order_state *order)
{
    search_xor_hash(&search->orders_hash, search_hash_of_order(search, number));
    order_copy(&search->orders[number], order);
    search_xor_hash(&search->orders_hash, search_hash_of_order(search, number));
}

/* Removes the item's call entry and return entry from the linked list. The removed entries keep
 * their own links, so that relink_item can reinsert them. */
void search_unlink(struct search *search, uint32_t item)
{
    uint32_t entry_indexes[] = {search->calls[item], search->returns[item]};
    for (int i = 0; i < 2; i++) {
        struct entry *entry = &search->entries[entry_indexes[i]];
        search->entries[entry->previous].next = entry->next;
        if (entry->next != NO_ENTRY) {
            search->entries[entry->next].previous = entry->previous;
        }
    }
}

/* Undoes search_unlink. The entries are reinserted in the reverse order of their removal,
 * because they may be neighbours. */
static void relink_item(struct search *search, uint32_t item)
{
    uint32_t entry_indexes[] = {search->returns[item], search->calls[item]};
    for (int i = 0; i < 2; i++) {
        struct entry *entry = &search->entries[entry_indexes[i]];
        search->entries[entry->previous].next = entry_indexes[i];
        if (entry->next != NO_ENTRY) {
            search->entries[entry->next].previous = entry_indexes[i];
        }
    }
}

static void restore(struct search *search, const struct undo *undo)
{
    search->stock = undo->stock;
    search->orders_hash = undo->orders_hash;
    if (undo->order != NAME_NONE) {
        struct order_state *order = &search->orders[undo->order];
        order->state = undo->state;
        order->tombstone = undo->tombstone;
        order->line_count = undo->line_count;
        order->request_count = undo->request_count;
        order->lines[0] = undo->line;
    }
}

void search_backtrack(struct search *search, uint32_t to)
{
    while (search->undo_count > to) {
        const struct undo *undo = &search->undos[--search->undo_count];
        search_toggle_used(search, undo->item);
        restore(search, undo);
        if (!search->items[undo->item].optional) {
            relink_item(search, undo->item);
        }
    }
}

/* ---- applying items ---- */

static void add_effect(struct stock_state *stock, const struct order_effects *effects)
{
    for (uint32_t i = 0; i < effects->count; i++) {
        stock->on_hand += effects->items[i].on_hand;
        stock->reserved += effects->items[i].reserved;
        if (effects->items[i].on_hand != 0) {
            stock->version++;
        }
    }
}

static bool is_stock_refusal(int verdict)
{
    return verdict == HF_INSUFFICIENT_STOCK || verdict == HF_SKU_NOT_FOUND;
}

/* Returns whether the stock level justifies a refusal for lack of stock, and matches the
 * response's failed lines. */
static bool agrees_with_refusal(const struct search *search, const struct operation *command,
                                const struct order_effects *effects)
{
    int64_t available = stock_unreserved(&search->stock);
    bool enough = search->stock.found;
    int64_t need = 0;
    for (uint32_t i = 0; i < effects->count; i++) {
        need += effects->items[i].need;
    }
    enough &= need <= available;
    for (uint32_t i = 0; i < command->answered_count; i++) {
        const struct history_failed_line *line =
            &search->history->failed.items[command->answered + i];
        /* The `available` of a failed line includes the units that this order already holds. `need`
         * is the part of the requested units that the order does not hold yet, so it holds
         * `requested - need`. */
        if (line->reason == HF_SKU_NOT_FOUND) {
            if (search->stock.found) {
                return false;
            }
        } else if (!search->stock.found || line->available != available + line->requested - need) {
            return false;
        }
    }
    return !enough;
}

/* Returns whether the model reproduces the command's response. If it does, applies the command. */
static bool run_order_command(struct search *search, uint32_t item)
{
    const struct operation *command = search_operation(search, item);
    uint32_t number = search->order_of[item];
    struct order_state order;
    struct order_answer expected;
    struct order_effects effects;
    order_copy(&order, &search->orders[number]);
    if (!order_apply(&order, search->history, command, &expected, &effects)) {
        search->incomplete = true;
        return false;
    }
    if (!order_answer_matches_replayed(&expected, command)) {
        return false;
    }
    if (is_stock_refusal(command->verdict)) {
        return expected.on_stock && agrees_with_refusal(search, command, &effects);
    }
    if (expected.verdict != command->verdict ||
        (command->state != HF_STATE_NONE && expected.state != command->state) ||
        !order_answer_matches_existed(&expected, command)) {
        return false;
    }
    if (expected.verdict != HF_OK) {
        return true;
    }
    for (uint32_t i = 0; i < effects.count; i++) {
        if (!search->stock.found || effects.items[i].need > stock_unreserved(&search->stock)) {
            return false;
        }
    }
    set_order(search, number, &order);
    add_effect(&search->stock, &effects);
    return true;
}

bool search_run_item(struct search *search, uint32_t at)
{
    const struct search_item *item = &search->items[at];
    const struct operation *operation = search_operation(search, at);
    int64_t available = stock_unreserved(&search->stock);
    switch (item->kind) {
    case SEARCH_READ_STOCK:
        return stock_matches_response(&search->stock, &search->history->stocks.items[item->number]);
    case SEARCH_ORDER:
        return order_matches(&search->orders[search->order_of[at]], search->history, operation);
    case SEARCH_NEED:
        return search->stock.found && available >= item->number;
    case SEARCH_EXACTLY:
        return search->stock.found && available == item->number;
    case SEARCH_MISSING:
        return !search->stock.found;
    case SEARCH_EXPIRE: /* always optional, so search_run_optional applies it */
        return false;
    case SEARCH_COMMAND:
        break;
    }
    if (function_is_order_command((enum event_function)operation->function)) {
        return run_order_command(search, at);
    }
    return stock_run(&search->stock, search->history, operation) == operation->verdict &&
           (operation->answered_count == 0 ||
            stock_matches_response(&search->stock,
                                   &search->history->stocks.items[operation->answered]));
}

bool search_item_fits(struct search *search, uint32_t item)
{
    search_push_undo(search, item);
    bool ok = search_run_item(search, item);
    restore(search, &search->undos[--search->undo_count]);
    return ok;
}

bool search_run_optional(struct search *search, uint32_t at)
{
    const struct search_item *item = &search->items[at];
    const struct operation *operation = search_operation(search, at);
    uint32_t number = search->order_of[at];
    struct order_state order;
    struct order_answer expected;
    struct order_effects effects;
    /* A stock command, which has no order. It had an effect if it changed the version. */
    if (number == NAME_NONE) {
        uint64_t version = search->stock.version;
        if (operation->function == FUNCTION_ADJUST_STOCK && !operation->has_expected_version) {
            /* Apply the change without the checks of stock_run. This may break the stock level's
             * invariants for now. The search applies several optional items in a row, and checks
             * the invariants after the last one. */
            search->stock.on_hand += operation_quantity(search->history, operation);
            search->stock.version++;
            return search->stock.found;
        }
        return stock_run(&search->stock, search->history, operation) == HF_OK &&
               search->stock.version != version;
    }
    order_copy(&order, &search->orders[number]);
    if (item->kind == SEARCH_EXPIRE) {
        if (order.state != HF_STATE_ACTIVE) {
            return false;
        }
        order_expire(&order, &effects);
    } else if (!order_apply(&order, search->history, operation, &expected, &effects)) {
        search->incomplete = true;
        return false;
    } else if (expected.verdict != HF_OK || (expected.replayed && !expected.is_first)) {
        return false;
    }
    set_order(search, number, &order);
    add_effect(&search->stock, &effects);
    return true;
}
