/*
 * command.c - stateless validation of commands.
 *
 * The fields are validated first, and then the totals of the lines are checked for overflow. A node
 * refuses an invalid command on receipt, so that it takes no space in the log. ledger_apply
 * validates again, because the outcome of an entry must not depend on the node that wrote it.
 * Nothing is allocated unless a command is a batch or its quantities could overflow.
 */
#include "ledger/command.h"

#include <inttypes.h>

#include "base/limits.h"
#include "commands/lines.h"
#include "ledger/allocation.h"
#include "ledger/lot.h"
#include "text_check.h"

/* Lots and channels have a lower limit than other ids. Their commands enforce it. */
static bool refuse_id(unsigned number, struct bytes id, struct error *error)
{
    static_assert(LIMIT_LOT_BYTES == LIMIT_CHANNEL_BYTES, "one message states both limits");
    const char *name = ledger_fields[number].name;
    if (number != LEDGER_FIELD_lot && number != LEDGER_FIELD_channel) {
        return ledger_id_check(name, id, error);
    }
    return error_set(error, "%s %s: it must be 1 to %d bytes of UTF-8 without NUL", name,
                     id.len == 0 ? "is empty" : "is invalid", LIMIT_LOT_BYTES);
}

static bool check_time(const char *field, int64_t time_ms, struct error *error)
{
    return (time_ms >= 0 && time_ms <= LIMIT_TIME_MS) ||
           error_set(error, "%s is outside the years 1970 to 9999", field);
}

static bool check_quantity(const char *field, int64_t quantity, int64_t minimum,
                           struct error *error)
{
    return (quantity >= minimum && quantity <= LIMIT_QUANTITY) ||
           error_set(error, "%s is %" PRId64 ": it must be %" PRId64 " to %" PRId64, field,
                     quantity, minimum, LIMIT_QUANTITY);
}

static bool check_lines(const struct ledger_line *lines, uint32_t count, int64_t minimum,
                        struct error *error)
{
    if (count > LIMIT_LINES) {
        return error_set(error, "too many lines: %" PRIu32 " (maximum: %d)", count, LIMIT_LINES);
    }
    for (uint32_t i = 0; i < count; i++) {
        if (!ledger_id_check("sku", lines[i].sku, error) ||
            !check_quantity("quantity", lines[i].quantity, minimum, error)) {
            return error_wrap(error, "line %" PRIu32, i + 1);
        }
    }
    return true;
}

bool ledger_lines_check(const struct ledger_line *lines, uint32_t count, struct error *error)
{
    return check_lines(lines, count, 1, error);
}

/* A command needs a request id unless the state of its order is enough to recognize a retry. See
 * enum ledger_identity. */
bool ledger_command_needs_request_id(const struct ledger_command *command)
{
    const struct ledger_command_row *row = ledger_command_row(command->kind);
    return row != NULL && (row->identity == BY_REQUEST ||
                           (row->identity == BY_ORDER_IF_WHOLE && command->line_count > 0) ||
                           (row->identity == BY_ORDER_UNLESS_SET &&
                            (command->mode == LEDGER_RESERVE_SET_LINES || command->reacquire)));
}

static bool refuse_missing(unsigned number, struct error *error)
{
    const char *name = ledger_fields[number].name;
    switch (number) {
    case LEDGER_FIELD_request_id:
        return error_set(
            error,
            "request_id is missing: it is required to distinguish a retry from a new request");
    case LEDGER_FIELD_reason:
        return error_set(
            error,
            "reason is missing: specify why the stock changes, for example RECEIVE or DAMAGE");
    case LEDGER_FIELD_change:
        return error_set(error, "change is 0: it must be positive or negative");
    case LEDGER_FIELD_lines:
        return error_set(error, "lines are missing: at least one is required");
    default:
        return ledger_fields[number].type == FIELD_ID ? refuse_id(number, bytes_of(NULL, 0), error)
                                                      : error_set(error, "%s is missing", name);
    }
}

static bool check_choice(unsigned field_number, unsigned value, struct error *error)
{
    return value == 0 || ledger_choice_since(field_number, value) != LEDGER_SINCE_LATER ||
           error_set(error, "%s has the unknown value %u", ledger_fields[field_number].name, value);
}

/* Validates `sources`, the warehouses from which the ledger may fill the order. The number of lines
 * times the number of sources is limited, because each line may be looked up in each warehouse. */
static bool check_sources(const struct ledger_command *command, struct error *error)
{
    uint32_t count = command->sources.count;
    return (count <= LIMIT_SOURCES ||
            error_set(error, "sources has more than %d warehouses", LIMIT_SOURCES)) &&
           ((uint64_t)count * command->line_count <= LIMIT_LINES ||
            error_set(error,
                      "too many combinations of %" PRIu32 " lines and %" PRIu32
                      " sources (maximum: %d)",
                      command->line_count, count, LIMIT_LINES));
}

bool ledger_batch_member_check(const struct ledger_command *command, struct error *error)
{
    struct ledger_command member = *command;
    struct ledger_command_form form;
    if (command->kind == LEDGER_BATCH || command->kind >= LEDGER_FIRST_INTERNAL_KIND) {
        return error_set(error, "this command is not allowed in a batch");
    }
    if (ledger_decides_adjustment(command->kind)) {
        return error_set(
            error,
            "adjustments cannot be approved or rejected in a batch; send each decision separately");
    }
    if (command->fill != LEDGER_FILL_ALL) {
        return error_set(error, "fill cannot be used in an atomic batch, which is all or nothing; "
                                "send the order separately");
    }
    if (command->dry_run) {
        return error_set(error, "a dry run cannot be part of a batch; send it separately");
    }
    if (command->request_id.len != 0 || command->requested_at_ms != 0 || command->resent) {
        return error_set(error, "a command in a batch must not set request_id, requested_at or "
                                "resent; set them on the batch");
    }
    /* ledger_command_check may require a request id, so set a placeholder. The batch's real
     * request id is validated with the batch. */
    member.request_id = BYTES_LITERAL("the batch's");
    /* An overflowing sum is not malformed. It is refused later, when the command is executed. */
    return ledger_command_check(&member, &form, error) || form.verdict == LEDGER_OVERFLOW;
}

static bool check_batch(const struct ledger_command *batch, struct error *error)
{
    struct ledger_entry_reader reader = ledger_batch_open(&batch->commands);
    struct ledger_command_lines line_buffer = {0};
    struct ledger_command command;
    uint64_t lines = 0;
    bool valid = true;
    if (batch->commands.count > LIMIT_BATCH_COMMANDS) {
        return error_set(error, "too many commands: %" PRIu32 " (maximum: %d)",
                         batch->commands.count, LIMIT_BATCH_COMMANDS);
    }
    while (valid && ledger_entry_next(&reader, &command, &line_buffer, error)) {
        valid = ledger_batch_member_check(&command, error) ||
                error_wrap(error, "commands[%" PRIu32 "]", reader.read - 1);
        lines += valid ? ledger_command_weight(&command) : 0;
    }
    ledger_command_lines_free(&line_buffer);
    if (valid && error->text[0] != '\0') {
        return false; /* ledger_entry_next could not decode a command */
    }
    return valid &&
           (lines <= LIMIT_LINES ||
            error_set(error, "the commands have more than %d lines in total", LIMIT_LINES));
}

/* A client may report on_hand with the confirmed or backordered units already subtracted. That
 * number is negative if those units exceed the stock. */
static bool may_be_negative(const struct ledger_command *command, unsigned number)
{
    return number == LEDGER_FIELD_on_hand &&
           (command->net_of_confirmed || command->net_of_backordered);
}

static bool check_warehouses(struct bytes list, struct error *error)
{
    struct pool_record pool;
    return pool_from_list(list, &pool, error);
}

/* Validates the value of a field that is set. */
static bool check_field(const struct ledger_command *command, unsigned number, struct error *error)
{
    const struct ledger_field *field = &ledger_fields[number];
    const void *value = (const char *)command + field->offset;
    switch (field->type) {
    case FIELD_ID:
        return id_fault(*(const struct bytes *)value) == NULL ||
               refuse_id(number, *(const struct bytes *)value, error);
    case FIELD_TEXT:
        return ledger_text_check(field->name, *(const struct bytes *)value, error);
    case FIELD_QUANTITY:
        return check_quantity(field->name, *(const int64_t *)value,
                              may_be_negative(command, number) ? -LIMIT_QUANTITY : 0, error);
    case FIELD_CHANGE:
        return check_quantity(field->name, *(const int64_t *)value, -LIMIT_QUANTITY, error);
    case FIELD_CHOICE:
        return check_choice(number, *(const unsigned *)value, error);
    case FIELD_TIME:
        return check_time(field->name, *(const int64_t *)value, error);
    case FIELD_DURATION: /* ledger_lots_check validates the other durations */
        return number != LEDGER_FIELD_ttl || *(const int64_t *)value >= 1 ||
               error_set(error, "%s is %" PRId64 " ms: it must be at least 1 ms", field->name,
                         *(const int64_t *)value);
    case FIELD_LINES:
        return check_lines(command->lines, command->line_count,
                           ledger_is_on_count(command->kind) ? 0 : 1, error);
    case FIELD_SOURCES:
        return check_sources(command, error);
    case FIELD_COMMANDS:
        return check_batch(command, error);
    case FIELD_GRANTS:
        return ledger_grants_check(&command->grants, error);
    case FIELD_LIMITS:
        return ledger_limits_check(&command->limits, error);
    case FIELD_PURCHASE_LIMITS:
        return purchase_limits_check(command->purchase_limits, error);
    case FIELD_WAREHOUSES:
        return check_warehouses(command->warehouses, error);
    case FIELD_SETTING:
    case FIELD_SETTING_MS:
        return ledger_setting_check(field->name, *(const int64_t *)value, error);
    case FIELD_LOTS: /* see ledger_lots_check */
    case FIELD_WAREHOUSE:
    case FIELD_NUMBER:
    case FIELD_VERSION:
    case FIELD_FLAG:
    case FIELD_SWITCH:
        return true;
    case FIELD_NONE:
        break;
    }
    return false;
}

/* The fields that ledger_allocation_check looks at. Most commands have none of them. */
static const ledger_field_set ALLOCATION_FIELDS =
    LEDGER_FIELD_SET(channel) | LEDGER_FIELD_SET(fill) | LEDGER_FIELD_SET(pool) |
    LEDGER_FIELD_SET(near) | LEDGER_FIELD_SET(position);
/* The fields that ledger_lots_check looks at. */
static const ledger_field_set LOT_FIELDS =
    LEDGER_FIELD_SET(lot) | LEDGER_FIELD_SET(lots) | LEDGER_FIELD_SET(by_lot) |
    LEDGER_FIELD_SET(expires_after) | LEDGER_FIELD_SET(min_shelf_life) |
    LEDGER_FIELD_SET(shipping_window) | LEDGER_FIELD_SET(lots_required);

/* These fields let the ledger choose quantities or warehouses, so the stored order can differ from
 * the request. Comparing the two cannot identify a retry, so a command with one of these fields
 * requires a request id. */
static const ledger_field_set CHOICES_OF_LEDGER = LEDGER_FIELD_SET(fill) | LEDGER_FIELD_SET(pool);

/* Validates each field, and some combinations of fields. Sets *since to the first ledger version
 * that supports the command. */
static bool check_fields(const struct ledger_command *command, unsigned *since, struct error *error)
{
    const struct ledger_command_row *row = ledger_command_row(command->kind);
    if (row == NULL) {
        return error_set(error, "command %d is unknown", (int)command->kind);
    }
    ledger_field_set needed = row->needed;
    if (ledger_command_needs_request_id(command)) {
        needed |= LEDGER_FIELD_SET(request_id);
    }
    ledger_field_set set = ledger_command_fields(command, row->fields | LEDGER_COMMON_FIELDS);
    *since = ledger_command_since(command, set);
    if ((set & CHOICES_OF_LEDGER) != 0) {
        needed |= LEDGER_FIELD_SET(request_id);
    }
    ledger_field_set missing = needed & ~set;
    if (missing != 0) {
        return refuse_missing(ledger_first_field(missing), error);
    }
    if ((set & ALLOCATION_FIELDS) != 0 && !ledger_allocation_check(command, error)) {
        return false;
    }
    if ((set & LOT_FIELDS) != 0 && !ledger_lots_check(command, error)) {
        return false;
    }
    /* `set` has one bit for each field that is present. Each iteration clears the lowest bit. */
    for (; set != 0; set &= set - 1) {
        if (!check_field(command, ledger_first_field(set), error)) {
            return false;
        }
    }
    if (command->replaces.len != 0 && bytes_equal(command->replaces, command->order_id)) {
        return error_set(error,
                         "an order cannot replace itself: replaces must differ from order_id");
    }
    if (command->confirm && command->kind == LEDGER_RETURN_ORDER && command->hold_again.len == 0) {
        return error_set(error, "confirm requires hold_again");
    }
    if (command->occurred_at_ms != 0 && command->hold_again.len != 0 && !command->force) {
        return error_set(
            error, "occurred_at cannot be combined with hold_again, because the returned units "
                   "may have been sold since; reserve them separately, or set force");
    }
    return !(command->split || command->split_lines) || ledger_command_has_sources(command) ||
           error_set(error, "%s requires sources", command->split ? "split" : "split_lines");
}

static bool check_force(const struct ledger_command *command, struct error *error)
{
    if (!command->force) {
        return true;
    }
    if (command->kind == LEDGER_RESERVE && !command->confirm) {
        return error_set(error,
                         "force requires confirm: only a paid order can displace other holds");
    }
    if (command->kind == LEDGER_RETURN_ORDER && command->hold_again.len == 0) {
        return error_set(error, "force requires hold_again: a return needs no stock");
    }
    return true;
}

/* Validates the options of a SetStock. A net_of_X flag means that the reported on_hand excludes the
 * X units. */
static bool check_observation(const struct ledger_command *command, struct error *error)
{
    if (command->kind != LEDGER_SET_STOCK) {
        return true;
    }
    bool is_net_of_orders = command->net_of_confirmed || command->net_of_backordered;
    if (command->orders_until_ms != 0 && !is_net_of_orders) {
        return error_set(error, "orders_until requires net_of_confirmed or net_of_backordered");
    }
    int64_t marked = command->damaged + command->inspection;
    if (marked > 0 && marked > command->quantity && !is_net_of_orders &&
        !command->net_of_unsellable) {
        return error_set(error,
                         "damaged and inspection add up to %" PRId64 ", but on_hand is %" PRId64
                         "; if on_hand leaves them out, set net_of_unsellable",
                         marked, command->quantity);
    }
    return true;
}

static bool check_dry_run(const struct ledger_command *command, struct error *error)
{
    /* In an UndoImport, sku and warehouse name the stock level at which a dry run continues. */
    bool has_cursor = command->sku.len != 0 || command->warehouse != 0;
    return command->kind != LEDGER_UNDO_IMPORT || command->dry_run || !has_cursor ||
           error_set(error, "sku and warehouse require dry_run: an undo covers the whole import");
}

/* Validates the source and destination warehouses of a transfer. */
static bool check_transfer_route(const struct ledger_command *command, struct error *error)
{
    uint32_t to = ledger_warehouse(command->to_warehouse);
    bool moves = command->kind == LEDGER_TRANSFER || command->kind == LEDGER_SHIP_TRANSFER;
    for (uint32_t i = 0; moves && i < command->line_count; i++) {
        uint32_t from = ledger_warehouse(command->lines[i].warehouse);
        /* With from_outside, a line must not name a source warehouse. ledger_warehouse turns an
         * unset warehouse into the default, 1, so only that value is accepted. */
        if (command->from_outside && from != 1) {
            return error_set(
                error, "line %" PRIu32 " has source warehouse %" PRIu32 ", but from_outside is set",
                i + 1, from);
        }
        if (!command->from_outside && from == to) {
            return error_set(error, "line %" PRIu32 " goes from warehouse %" PRIu32 " to itself%s",
                             i + 1, to,
                             command->kind == LEDGER_SHIP_TRANSFER
                                 ? "; for a supplier delivery, set from_outside"
                                 : "");
        }
    }
    return true;
}

/* Validates the fields that describe the condition of units. The conditions are ordered:
 * UNSPECIFIED, SELLABLE, and then the unsellable ones (DAMAGED and INSPECTION). */
static bool check_condition(const struct ledger_command *command, struct error *error)
{
    if (command->discard && command->condition != LEDGER_CONDITION_UNSPECIFIED) {
        return error_set(error, "condition and discard cannot both be set");
    }
    if (command->hold_again.len != 0 &&
        (command->discard || command->has_destination || command->condition > LEDGER_SELLABLE)) {
        return error_set(error, "hold_again holds sellable units in their own warehouse: omit "
                                "destination, condition and discard");
    }
    if (command->from_outside && command->from_condition != LEDGER_CONDITION_UNSPECIFIED) {
        return error_set(error, "from_condition cannot be combined with from_outside; set the "
                                "condition when the units are received");
    }
    if (command->expected_at_ms != 0 && command->from_condition > LEDGER_SELLABLE) {
        return error_set(error, "expected_at lets incoming units be promised to customers, so it "
                                "cannot be set for damaged or inspection units; omit it");
    }
    if (command->kind != LEDGER_MARK_STOCK) {
        return true;
    }
    if (!command->discard && command->condition == LEDGER_CONDITION_UNSPECIFIED) {
        return error_set(error, "condition is missing: set it, or set discard to write units off");
    }
    if (command->from_condition == LEDGER_CONDITION_UNSPECIFIED &&
        command->condition <= LEDGER_SELLABLE) {
        return error_set(error, "from_condition is missing: specify the units' current condition");
    }
    return command->from_condition != command->condition ||
           error_set(error, "condition must differ from from_condition");
}

/* Validates the lines of a command for a stock count (a stocktake). A line must not name a
 * warehouse, because the whole stock count belongs to one warehouse. Only SubmitCount has
 * quantities, which may be 0 for an empty shelf. */
static bool check_count_lines(const struct ledger_command *command, struct error *error)
{
    for (uint32_t i = 0; ledger_is_on_count(command->kind) && i < command->line_count; i++) {
        const struct ledger_line *line = &command->lines[i];
        if (line->warehouse != 0) {
            return error_set(error,
                             "line %" PRIu32 " specifies warehouse %" PRIu32
                             ": omit it, because count lines use the count's warehouse",
                             i + 1, line->warehouse);
        }
        if (line->quantity != 0 && command->kind != LEDGER_SUBMIT_COUNT) {
            return error_set(error,
                             "line %" PRIu32
                             " has a quantity: quantities are allowed only in SubmitCount",
                             i + 1);
        }
    }
    return true;
}

/* Validates the token hash. The error does not echo the value, because the client may have sent the
 * token itself by mistake. */
static bool check_token_hash(const struct ledger_command *command, struct error *error)
{
    struct bytes hash = command->token_hash;
    /* RemoveToken also accepts a prefix of the hash, with at least TOKEN_ID_DIGITS digits. */
    bool may_be_short = command->kind == LEDGER_REMOVE_TOKEN;
    bool valid = hash.len <= TOKEN_HASH_DIGITS &&
                 hash.len >= (may_be_short ? TOKEN_ID_DIGITS : TOKEN_HASH_DIGITS);
    for (size_t i = 0; valid && i < hash.len; i++) {
        valid = (hash.data[i] >= '0' && hash.data[i] <= '9') ||
                (hash.data[i] >= 'a' && hash.data[i] <= 'f');
    }
    return hash.len == 0 || valid ||
           error_set(error,
                     "token_hash must be the token's SHA-256 as %d lowercase hexadecimal digits%s",
                     TOKEN_HASH_DIGITS, may_be_short ? ", or the first 8 of them" : "");
}

/* Returns true if no stock level's total exceeds LIMIT_QUANTITY. If the sum of all lines is within
 * the limit, so is every total. Otherwise the lines are summed per stock level.
 *
 * If the ledger chooses the warehouses (from `sources` or a pool), the stock levels are not known
 * yet. The sum of all lines must then be within the limit. */
static bool sums_fit(const struct ledger_command *command)
{
    int64_t total = 0;
    for (uint32_t i = 0; i < command->line_count; i++) {
        if (command->lines[i].quantity > LIMIT_QUANTITY - total) {
            if (ledger_command_has_sources(command)) {
                return false;
            }
            struct line_set set = {0};
            bool fit = line_set_sum(&set, command->lines, command->line_count);
            line_set_free(&set);
            return fit;
        }
        total += command->lines[i].quantity;
    }
    return true;
}

uint32_t ledger_command_weight(const struct ledger_command *command)
{
    if (command->kind != LEDGER_BATCH) {
        return command->line_count != 0 ? command->line_count : 1;
    }
    struct ledger_entry_reader reader = ledger_batch_open(&command->commands);
    struct ledger_command_lines line_buffer = {0};
    struct ledger_command member;
    struct error ignored_error;
    uint32_t lines = 0;
    while (ledger_entry_next(&reader, &member, &line_buffer, &ignored_error)) {
        lines += ledger_command_weight(&member);
    }
    ledger_command_lines_free(&line_buffer);
    return lines != 0 ? lines : 1;
}

bool ledger_command_check(const struct ledger_command *command, struct ledger_command_form *form,
                          struct error *error)
{
    enum ledger_verdict verdict = LEDGER_OK;
    unsigned since = LEDGER_SINCE_LATER;
    if (!check_fields(command, &since, error) || !check_transfer_route(command, error) ||
        !check_condition(command, error) || !check_count_lines(command, error) ||
        !check_token_hash(command, error) || !check_force(command, error) ||
        !check_observation(command, error) || !check_dry_run(command, error)) {
        verdict = LEDGER_MALFORMED_COMMAND;
    } else if (!sums_fit(command)) {
        error_set(error, "the total quantity for one SKU and warehouse exceeds %" PRId64,
                  LIMIT_QUANTITY);
        verdict = LEDGER_OVERFLOW;
    }
    if (form != NULL) {
        *form = (struct ledger_command_form){verdict, since};
    }
    return verdict == LEDGER_OK;
}
