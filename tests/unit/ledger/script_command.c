/*
 * script_command.c - see script_command.h.
 */
#include "script_command.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "script_allocation.h"
#include "script_lots.h"

/* "2,1" */
static void read_sources(struct ledger_sources *sources, const char *text)
{
    while (*text != '\0') {
        char *end;
        assert_true(sources->count < LIMIT_SOURCES);
        sources->warehouses[sources->count++] = (uint32_t)strtoul(text, &end, 10);
        assert_true(end != text);
        text = end + (*end == ',');
    }
}

/* "sell", "stock:A@2": of SKUs that begin with A, in warehouse 2 */
static void add_grant(const struct words *words, char *text, struct script_command *into)
{
    static const char *const roles[] = {"",      "read",   "sell",   "stock",
                                        "admin", "backup", "record", "availability"};
    struct ledger_grants *grants = &into->command.grants;
    struct ledger_grant grant = {0};
    struct buffer room = {
        .data = into->grants, .len = grants->encoded.len, .capacity = sizeof into->grants};
    char *warehouse = strchr(text, '@');
    char *prefix = strchr(text, ':');
    if (warehouse != NULL) {
        *warehouse = '\0';
        grant.warehouse = (uint32_t)words_number(words, warehouse + 1);
    }
    if (prefix != NULL) {
        *prefix = '\0';
        grant.sku_prefix = bytes_of_string(prefix + 1);
    }
    char *channel = strchr(text, '/');
    if (channel != NULL) {
        *channel = '\0';
        grant.channel = bytes_of_string(channel + 1);
    }
    while (strcmp(text, roles[grant.role]) != 0) {
        grant.role++;
        assert_true(grant.role < sizeof roles / sizeof roles[0]);
    }
    ledger_grant_write(&room, &grant);
    *grants = (struct ledger_grants){grants->count + 1, buffer_bytes(&room)};
}

/* What is left of a token's hash is 0, unless its first digits suffice. */
static void read_user_command(char *const *rest, size_t rest_count, struct script_command *into)
{
    struct ledger_command *command = &into->command;
    bool has_token = command->kind == LEDGER_ADD_TOKEN || command->kind == LEDGER_REMOVE_TOKEN;
    assert_int_equal(rest_count, has_token ? 2 : 1);
    command->user = bytes_of_string(rest[0]);
    if (has_token) {
        size_t len = strlen(rest[1]);
        assert_true(len < sizeof into->token_hash);
        memset(into->token_hash, '0', TOKEN_HASH_DIGITS);
        memcpy(into->token_hash, rest[1], len);
        command->token_hash =
            bytes_of(into->token_hash, command->kind == LEDGER_ADD_TOKEN ? TOKEN_HASH_DIGITS : len);
    }
}

static enum ledger_condition read_condition(const char *name)
{
    static const char *const names[] = {"", "sellable", "damaged", "inspection"};
    unsigned condition = 0;
    while (strcmp(name, names[condition]) != 0) {
        condition++;
        assert_true(condition < sizeof names / sizeof names[0]);
    }
    return (enum ledger_condition)condition;
}

static bool read_observation_option(const struct fixture *fixture, const struct words *words,
                                    const char *word, struct ledger_command *command)
{
    const char *value;
    if ((value = words_option(word, "as-of=")) != NULL) {
        command->as_of_ms = fixture->time_ms + words_duration_ms(words, value);
    } else if ((value = words_option(word, "occurred=")) != NULL) {
        command->occurred_at_ms = fixture->time_ms + words_duration_ms(words, value);
    } else if ((value = words_option(word, "import=")) != NULL) {
        command->import_id = bytes_of_string(value);
    } else if (strcmp(word, "net-confirmed") == 0) {
        command->net_of_confirmed = true;
    } else if (strcmp(word, "net-unsellable") == 0) {
        command->net_of_unsellable = true;
    } else if (strcmp(word, "net-backordered") == 0) {
        command->net_of_backordered = true;
    } else if ((value = words_option(word, "orders-until=")) != NULL) {
        command->orders_until_ms = fixture->time_ms + words_duration_ms(words, value);
    } else if ((value = words_option(word, "damaged=")) != NULL) {
        command->has_damaged = true;
        command->damaged = words_number(words, value);
    } else if ((value = words_option(word, "inspection=")) != NULL) {
        command->has_inspection = true;
        command->inspection = words_number(words, value);
    } else if ((value = words_option(word, "prefix=")) != NULL) {
        command->sku_prefix = bytes_of_string(value);
    } else if ((value = words_option(word, "continue=")) != NULL) {
        command->sku = bytes_of_string(value);
    } else if (strcmp(word, "unless-confirmed") == 0) {
        command->unless_confirmed = true;
    } else if (strcmp(word, "dry-run") == 0) {
        command->dry_run = true;
    } else if (strcmp(word, "reactivate") == 0) {
        command->reactivate = true;
    } else if (strcmp(word, "reuse_id") == 0) {
        command->reuse_id = true;
    } else if (strcmp(word, "lasting") == 0) {
        command->lasting_id = true;
    } else if (strcmp(word, "till") == 0) {
        command->lacks_stock_role = true;
    } else {
        return false;
    }
    return true;
}

static bool read_condition_option(const struct words *words, const char *word,
                                  struct ledger_command *command)
{
    const char *value;
    if ((value = words_option(word, "from=")) != NULL) {
        command->from_condition = read_condition(value);
    } else if ((value = words_option(word, "as=")) != NULL) {
        command->condition = read_condition(value);
    } else if ((value = words_option(word, "into=")) != NULL) {
        command->has_destination = true;
        command->destination = (uint32_t)words_number(words, value);
    } else if (strcmp(word, "discard") == 0) {
        command->discard = true;
    } else if (strcmp(word, "lost") == 0) {
        command->lost = true;
    } else {
        return false;
    }
    return true;
}

/* "most_lines=5" */
static bool read_setting(const struct words *words, const char *word,
                         struct ledger_command *command)
{
    const char *value;
#define X(name, kind, ...)                                                                         \
    if ((value = words_option(word, #name "=")) != NULL) {                                         \
        command->has_##name = true;                                                                \
        command->settings.name = SETTING_##kind == SETTING_DURATION                                \
                                     ? words_duration_ms(words, value)                             \
                                     : words_number(words, value);                                 \
        return true;                                                                               \
    }
    LEDGER_SETTINGS(X)
#undef X
    return false;
}

bool script_read_option(struct fixture *fixture, const struct words *words, const char *word,
                        struct script_command *into)
{
    struct ledger_command *command = &into->command;
    const char *value;
    if ((value = words_option(word, "id=")) != NULL) {
        command->request_id = bytes_of_string(value);
    } else if ((value = words_option(word, "hold-again=")) != NULL) {
        command->hold_again = bytes_of_string(value);
    } else if ((value = words_option(word, "replaces=")) != NULL) {
        command->replaces = bytes_of_string(value);
    } else if ((value = words_option(word, "sources=")) != NULL) {
        read_sources(&command->sources, value);
    } else if ((value = words_option(word, "actor=")) != NULL) {
        command->actor = bytes_of_string(value);
    } else if ((value = words_option(word, "reason=")) != NULL) {
        command->reason = bytes_of_string(value);
    } else if ((value = words_option(word, "remark=")) != NULL) {
        command->remark = bytes_of_string(value);
    } else if ((value = words_option(word, "at=")) != NULL) {
        command->requested_at_ms = fixture->time_ms + words_duration_ms(words, value);
    } else if ((value = words_option(word, "version=")) != NULL) {
        command->has_expected_version = true;
        command->expected_version = (uint64_t)words_number(words, value);
    } else if ((value = words_option(word, "last-index=")) != NULL) {
        command->has_expected_last_index = true;
        command->expected_last_index = (uint64_t)words_number(words, value);
    } else if ((value = words_option(word, "low=")) != NULL) {
        command->has_low_stock_threshold = true;
        command->low_stock_threshold = words_number(words, value);
    } else if ((value = words_option(word, "safety=")) != NULL) {
        command->has_safety_stock = true;
        command->safety_stock = words_number(words, value);
    } else if ((value = words_option(word, "backorders=")) != NULL) {
        command->has_backorder_limit = true;
        command->backorder_limit = words_number(words, value);
    } else if (strcmp(word, "confirm") == 0) {
        command->confirm = true;
    } else if (strcmp(word, "split-lines") == 0) {
        command->split_lines = true;
    } else if (strcmp(word, "backorder") == 0) {
        command->allow_backorder = true;
    } else if ((value = words_option(word, "name=")) != NULL) {
        command->has_name = true;
        command->name = bytes_of_string(value);
    } else if ((value = words_option(word, "barcode=")) != NULL) {
        command->has_barcode = true;
        command->barcode = bytes_of_string(value);
    } else if ((value = words_option(word, "address=")) != NULL) {
        command->has_address = true;
        command->address = bytes_of_string(value);
    } else if ((value = words_option(word, "contact=")) != NULL) {
        command->has_contact = true;
        command->contact = bytes_of_string(value);
    } else if ((value = words_option(word, "kind=")) != NULL) {
        command->has_kind = true;
        command->warehouse_kind = bytes_of_string(value);
    } else if (strcmp(word, "on") == 0 || strcmp(word, "off") == 0) {
        command->has_enabled = true;
        command->enabled = word[1] == 'n';
    } else if ((value = words_option(word, "to=")) != NULL) {
        command->to_warehouse = (uint32_t)words_number(words, value);
    } else if ((value = words_option(word, "expected=")) != NULL) {
        command->expected_at_ms = fixture->time_ms + words_duration_ms(words, value);
    } else if (strcmp(word, "outside") == 0) {
        command->from_outside = true;
    } else if ((value = words_option(word, "seen=")) != NULL) {
        command->counted_at_ms = fixture->time_ms + words_duration_ms(words, value);
    } else if ((value = words_option(word, "in=")) != NULL) {
        command->warehouse = (uint32_t)words_number(words, value);
    } else if (strcmp(word, "strict") == 0) {
        command->strict = true;
    } else if (strcmp(word, "force") == 0) {
        command->force = true;
    } else if (strcmp(word, "add") == 0 && command->kind == LEDGER_SUBMIT_COUNT) {
        command->add = true;
    } else if ((value = words_option(word, "ttl=")) != NULL) {
        command->has_ttl = true;
        command->ttl_ms = words_duration_ms(words, value);
    } else if ((value = words_option(word, "grant=")) != NULL) {
        add_grant(words, (char *)value, into);
    } else if (strcmp(word, "no-id") == 0) {
        into->no_id = true;
    } else if (strcmp(word, "no-reason") == 0) {
        into->no_reason = true;
    } else if (strcmp(word, "add") == 0) {
        command->mode = LEDGER_RESERVE_ADD_LINES;
    } else if (strcmp(word, "set") == 0) {
        command->mode = LEDGER_RESERVE_SET_LINES;
    } else if (strcmp(word, "split") == 0) {
        command->split = true;
    } else if (strcmp(word, "final") == 0) {
        command->final = true;
    } else if (strcmp(word, "reacquire") == 0) {
        command->reacquire = true;
    } else if (strcmp(word, "authenticated") == 0) {
        command->authenticated = true;
    } else if (strcmp(word, "resent") == 0) {
        command->resent = true;
    } else {
        return read_observation_option(fixture, words, word, command) ||
               read_condition_option(words, word, command) || read_setting(words, word, command) ||
               script_read_allocation_option(fixture, words, word, into) ||
               script_read_lot_option(words, word, into);
    }
    return true;
}

static void read_stock_command(const struct words *words, char *first, char *const *rest,
                               size_t rest_count, struct script_command *into)
{
    struct ledger_command *command = &into->command;
    assert_int_equal(rest_count, 1);
    command->sku = words_sku(words, first, &command->warehouse);
    command->quantity = words_number(words, rest[0]);
    if (command->kind == LEDGER_ADJUST_STOCK && command->reason.len == 0 && !into->no_reason) {
        command->reason = TEXT("TEST");
    }
}

static void read_lines(const struct words *words, char *const *rest, size_t rest_count,
                       struct script_command *into)
{
    assert_true(rest_count <= sizeof into->lines / sizeof into->lines[0]);
    for (size_t i = 0; i < rest_count; i++) {
        char *equals = strrchr(rest[i], '=');
        if (equals == NULL && ledger_is_on_count(into->command.kind)) {
            into->lines[i].sku = words_sku(words, rest[i], &into->lines[i].warehouse);
            continue;
        }
        if (equals == NULL) {
            fail_msg("\"%s\" is no line: %s", rest[i], words->line);
            return;
        }
        *equals = '\0';
        into->lines[i].quantity = words_number(words, equals + 1);
        into->lines[i].sku = words_sku(words, rest[i], &into->lines[i].warehouse);
    }
    into->command.lines = rest_count > 0 ? into->lines : NULL;
    into->command.line_count = (uint32_t)rest_count;
}

enum ledger_command_kind script_command_kind(const char *verb)
{
    static const struct {
        const char *verb;
        enum ledger_command_kind kind;
    } verbs[] = {
        {"set", LEDGER_SET_STOCK},
        {"adjust", LEDGER_ADJUST_STOCK},
        {"reserve", LEDGER_RESERVE},
        {"deduct", LEDGER_DEDUCT},
        {"release", LEDGER_RELEASE},
        {"register", LEDGER_REGISTER_NODE},
        {"raise", LEDGER_RAISE_VERSION},
        {"return", LEDGER_RETURN_ORDER},
        {"sell", LEDGER_DEDUCT_NOW},
        {"cancel", LEDGER_CANCEL},
        {"extend", LEDGER_EXTEND},
        {"confirm", LEDGER_CONFIRM},
        {"policy", LEDGER_SET_POLICY},
        {"approve", LEDGER_APPROVE_ADJUSTMENT},
        {"reject", LEDGER_REJECT_ADJUSTMENT},
        {"undo", LEDGER_UNDO_IMPORT},
        {"complete", LEDGER_COMPLETE_IMPORT},
        {"put", LEDGER_PUT_WAREHOUSE},
        {"item", LEDGER_PUT_ITEM},
        {"quota", LEDGER_PUT_QUOTA},
        {"drop-quota", LEDGER_REMOVE_QUOTA},
        {"lot", LEDGER_PUT_LOT},
        {"block", LEDGER_BLOCK_LOT},
        {"unblock", LEDGER_UNBLOCK_LOT},
        {"pool", LEDGER_PUT_POOL},
        {"drop-pool", LEDGER_REMOVE_POOL},
        {"transfer", LEDGER_TRANSFER},
        {"ship", LEDGER_SHIP_TRANSFER},
        {"receive", LEDGER_RECEIVE_TRANSFER},
        {"recall", LEDGER_CANCEL_TRANSFER},
        {"retire", LEDGER_RETIRE_SKU},
        {"mark", LEDGER_MARK_STOCK},
        {"open", LEDGER_OPEN_COUNT},
        {"submit", LEDGER_SUBMIT_COUNT},
        {"post", LEDGER_POST_COUNT},
        {"drop", LEDGER_CANCEL_COUNT},
        {"settings", LEDGER_CHANGE_SETTINGS},
        {"user", LEDGER_SET_USER},
        {"drop-user", LEDGER_REMOVE_USER},
        {"token", LEDGER_ADD_TOKEN},
        {"drop-token", LEDGER_REMOVE_TOKEN},
    };
    for (size_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++) {
        if (strcmp(verb, verbs[i].verb) == 0) {
            return verbs[i].kind;
        }
    }
    return (enum ledger_command_kind)0;
}

void script_read_command(struct fixture *fixture, struct words *words,
                         enum ledger_command_kind kind, struct script_command *into)
{
    struct ledger_command *command = &into->command;
    *into = (struct script_command){.command = {.kind = kind}};
    char *rest[WORDS] = {0};
    size_t rest_count = 0;
    while (words->next < words->count) {
        char *word = words_next(words);
        if (!script_read_option(fixture, words, word, into)) {
            rest[rest_count++] = word;
        }
    }
    assert_true((rest_count >= 1) == (kind != LEDGER_CHANGE_SETTINGS));
    if (kind == LEDGER_CHANGE_SETTINGS ||
        script_read_allocation_command(words, rest, rest_count, into)) {
        /* no operands are left */
    } else if (kind >= LEDGER_SET_USER && kind <= LEDGER_REMOVE_TOKEN) {
        read_user_command(rest, rest_count, into);
    } else if (kind == LEDGER_SET_STOCK || kind == LEDGER_ADJUST_STOCK ||
               kind == LEDGER_MARK_STOCK) {
        read_stock_command(words, rest[0], rest + 1, rest_count - 1, into);
    } else if (kind == LEDGER_SET_POLICY || kind == LEDGER_RETIRE_SKU) {
        assert_int_equal(rest_count, 1);
        command->sku = words_sku(words, rest[0], &command->warehouse);
    } else if (kind == LEDGER_SHIP_TRANSFER || kind == LEDGER_RECEIVE_TRANSFER ||
               kind == LEDGER_CANCEL_TRANSFER) {
        command->transfer_id = bytes_of_string(rest[0]);
        read_lines(words, rest + 1, rest_count - 1, into);
    } else if (ledger_is_on_count(kind)) {
        command->count_id = bytes_of_string(rest[0]);
        read_lines(words, rest + 1, rest_count - 1, into);
    } else if (kind == LEDGER_TRANSFER) {
        command->to_warehouse = (uint32_t)words_number(words, rest[0]);
        read_lines(words, rest + 1, rest_count - 1, into);
    } else if (ledger_decides_adjustment(kind)) {
        assert_int_equal(rest_count, 1);
        command->adjustment = (uint64_t)words_number(words, rest[0]);
    } else if (kind == LEDGER_PUT_LOT || kind == LEDGER_BLOCK_LOT || kind == LEDGER_UNBLOCK_LOT) {
        assert_int_equal(rest_count, 2);
        command->sku = bytes_of_string(rest[0]);
        command->lot = bytes_of_string(rest[1]);
    } else if (kind == LEDGER_PUT_ITEM) {
        assert_int_equal(rest_count, 1);
        command->sku = bytes_of_string(rest[0]);
    } else if (kind == LEDGER_UNDO_IMPORT || kind == LEDGER_COMPLETE_IMPORT) {
        assert_int_equal(rest_count, 1);
        command->import_id = bytes_of_string(rest[0]);
    } else if (kind == LEDGER_PUT_WAREHOUSE) {
        assert_int_equal(rest_count, 1);
        command->warehouse = (uint32_t)words_number(words, rest[0]);
    } else if (kind == LEDGER_RAISE_VERSION) {
        assert_int_equal(rest_count, 1);
        command->version = (uint16_t)words_number(words, rest[0]);
    } else if (kind == LEDGER_REGISTER_NODE) {
        assert_int_equal(rest_count, 2);
        command->node_id = (uint64_t)words_number(words, rest[0]);
        command->incarnation = (uint64_t)words_number(words, rest[1]);
    } else {
        command->order_id = bytes_of_string(rest[0]);
        read_lines(words, rest + 1, rest_count - 1, into);
    }
    bool needs_id = ledger_command_needs_request_id(command) || command->fill != LEDGER_FILL_ALL ||
                    command->pool.len != 0;
    if (!into->no_id && command->request_id.len == 0 && needs_id) {
        snprintf(into->request_id, sizeof into->request_id, "auto-%" PRIu64,
                 ++fixture->request_count);
        command->request_id = bytes_of_string(into->request_id);
    }
}
