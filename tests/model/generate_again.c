/*
 * generate_again.c - what becomes of commands on their way: some are sent again, some are spoilt,
 * some go together. See generator.h.
 */
#include "generator.h"

#include "base/limits.h"

/* A field other than it was. */
static void change_field(struct generator *g, struct ledger_command *command)
{
    switch (below(g, 8)) {
    case 0:
        command->quantity += command->quantity < INT64_MAX ? 1 : -1;
        command->safety_stock += command->has_safety_stock;
        command->backorder_limit += command->has_backorder_limit;
        command->enabled ^= command->has_enabled;
        break;
    case 1:
        command->warehouse = generator_warehouse(g);
        command->to_warehouse += command->kind == LEDGER_TRANSFER;
        break;
    case 2:
        command->reason = generator_text(g, "reason", 7);
        break;
    case 3:
        if (command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_ADJUST_STOCK) {
            command->has_expected_version = !command->has_expected_version;
            command->expected_version = 0;
        }
        break;
    case 4:
        command->order_id = generator_order(g);
        break;
    case 5:
        command->final ^= command->kind == LEDGER_DEDUCT;
        command->allow_backorder ^= command->kind == LEDGER_RESERVE;
        break;
    case 6:
        command->reacquire ^= command->kind == LEDGER_DEDUCT;
        command->force ^= command->kind == LEDGER_DEDUCT_NOW;
        command->damaged += command->has_damaged;
        command->dry_run ^= command->kind == LEDGER_UNDO_IMPORT;
        break;
    default:
        if (command->line_count > 0) {
            g->lines[below(g, command->line_count)].quantity += 1;
        }
        break;
    }
}

/* The same in other words: lines in another order, one of them in two parts. */
static void reword(struct generator *g, struct ledger_command *command)
{
    uint32_t count = command->line_count;
    if (count >= 2) {
        uint32_t a = below(g, count);
        uint32_t b = below(g, count);
        struct ledger_line line = g->lines[a];
        g->lines[a] = g->lines[b];
        g->lines[b] = line;
    }
    if (count >= 1 && count < LINES && g->lines[0].quantity >= 2) {
        g->lines[count] = g->lines[0];
        g->lines[count].quantity = 1;
        g->lines[0].quantity -= 1;
        command->line_count++;
    }
    if (count >= 1 && g->lines[0].warehouse <= 1) {
        g->lines[0].warehouse ^= 1;
    }
    if (command->warehouse <= 1 && command->sku.len != 0) {
        command->warehouse ^= 1;
    }
}

/* A command once more: as it was, dressed otherwise, reworded, or not quite the same. */
static bool again(struct generator *g, struct ledger_command *command)
{
    uint32_t known = g->recent_count < RECENT ? g->recent_count : RECENT;
    if (known == 0) {
        return false;
    }
    *command = *g->recent[below(g, known)];
    if (command->line_count > LINES) {
        return true;
    }
    for (uint32_t i = 0; i < command->line_count; i++) {
        g->lines[i] = command->lines[i];
    }
    command->lines = g->lines;
    switch (below(g, 5)) {
    case 0:
        generator_dress(g, command);
        break;
    case 1:
        reword(g, command);
        break;
    case 2:
        change_field(g, command);
        break;
    case 3:
        command->requested_at_ms = generator_requested_at(g);
        break;
    default:
        break;
    }
    generator_allocate(g, command, true);
    /* The cluster's own commands have no such flag, though one may have been spoilt with an id.
     */
    command->resent |=
        command->request_id.len != 0 && chance(g, 500) && command->kind < LEDGER_REGISTER_NODE;
    return true;
}

static struct bytes bad_id(struct generator *g)
{
    char *room = g->texts[g->texts_used++ % TEXTS];
    memset(room, 'x', TEXT_ROOM);
    switch (below(g, 5)) {
    case 0:
        return bytes_of(room, 0);
    case 1:
        return bytes_of(room, 256);
    case 2:
        room[1] = '\0';
        return bytes_of(room, 3);
    case 3:
        room[1] = (char)0xff;
        return bytes_of(room, 3);
    default:
        return bytes_of(room, 255); /* a good one */
    }
}

/* At and beyond the edges of form. */
static void spoil(struct generator *g, struct ledger_command *command)
{
    static const int64_t quantities[] = {
        0, -1, LIMIT_QUANTITY, LIMIT_QUANTITY + 1, -LIMIT_QUANTITY, INT64_MAX, INT64_MIN};
    static const int64_t times[] = {-1, LIMIT_TIME_MS, LIMIT_TIME_MS + 1, INT64_MIN, 1};
    struct bytes *const texts[] = {&command->request_id, &command->actor,    &command->reason,
                                   &command->remark,     &command->trace_id, &command->sku,
                                   &command->order_id,   &command->user,     &command->token_hash};
    uint32_t quantity = below(g, sizeof quantities / sizeof quantities[0]);
    uint32_t which = below(g, 6);
    if (which == 0) {
        *texts[below(g, 9)] = bad_id(g);
    } else if (which == 1 && command->line_count > 0) {
        g->lines[below(g, command->line_count)].sku = bad_id(g);
    } else if (which == 2 && command->line_count > 0) {
        g->lines[below(g, command->line_count)].quantity = quantities[quantity];
    } else if (which == 3) {
        command->requested_at_ms = times[below(g, 5)];
    } else if (which == 4 && command->has_ttl) {
        command->ttl_ms = quantities[quantity];
    } else if (command->kind == LEDGER_REGISTER_NODE) {
        command->node_id = below(g, 2);
        command->incarnation = below(g, 2);
    } else if (command->kind == LEDGER_RAISE_VERSION) {
        command->version = 0;
    } else if (command->line_count > 1) {
        /* two lines of one stock, too much only together */
        g->lines[1] = g->lines[0];
        g->lines[0].quantity = LIMIT_QUANTITY;
    } else {
        command->quantity = quantities[quantity];
    }
}

/* Several that are to be done together. */
static const struct ledger_command *some_batch(struct generator *g)
{
    struct buffer members = {0};
    struct ledger_command batch = {.kind = LEDGER_BATCH};
    uint32_t count = 1 + below(g, 5);
    for (uint32_t i = 0; i < count; i++) {
        struct ledger_command command;
        generator_fresh_command(g, &command);
        if (!chance(g, 5)) {
            command.request_id = bytes_of(NULL, 0);
            command.requested_at_ms = 0;
            command.resent = false;
        }
        ledger_command_encode(&members, &command);
    }
    uint32_t number = below(g, g->shape.requests);
    batch.request_id = generator_text(g, "b", number);
    batch.resent = chance(g, 300);
    batch.lasting_id = g->authenticates && number % 3 == 0;
    batch.authenticated = g->authenticates && count > 1;
    batch.actor = batch.authenticated ? generator_text(g, "actor", count) : batch.actor;
    batch.requested_at_ms = chance(g, 100) ? generator_requested_at(g) : 0;
    batch.commands = (struct ledger_commands){count, buffer_bytes(&members)};
    const struct ledger_command *kept = command_pool_add(g->pool, &batch);
    g->recent[g->recent_count++ % RECENT] = kept;
    buffer_free(&members);
    return kept;
}

const struct ledger_command *generator_command(struct generator *g)
{
    if (chance(g, 30)) {
        return some_batch(g);
    }
    struct ledger_command command;
    if (!chance(g, g->shape.again_chance) || !again(g, &command)) {
        generator_fresh_command(g, &command);
    }
    bool owned = command.line_count <= LINES;
    if (owned && chance(g, g->shape.malformed_chance)) {
        spoil(g, &command);
    }
    const struct ledger_command *kept = command_pool_add(g->pool, &command);
    g->recent[g->recent_count++ % RECENT] = kept;
    if (kept->has_ttl && kept->ttl_ms > 0 && kept->ttl_ms <= g->settings.longest_ttl) {
        generator_note_moment(g, g->ledger_ms + kept->ttl_ms, true);
    }
    if (chance(g, 60)) {
        generator_note_moment(g, g->ledger_ms + g->settings.request_retention, false);
        generator_note_moment(g, g->ledger_ms + g->settings.order_retention, false);
    }
    return kept;
}
