/* unused_warehouse.c - see unused_warehouse.h. */
#include "unused_warehouse.h"

#include <holdfast/messages.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/hint.h"
#include "cli/kept_text.h"
#include "subject.h"

/* A longer command would be cut off in the message. */
#define MAX_HINT_BYTES 1500

struct check {
    struct cli *cli;
    const hf_request *request;
    uint32_t warehouse;
    const char *noun; /* "order" or "transfer" */
};

static void warn(const struct check *check)
{
    cli_note(
        check->cli,
        "warning: --warehouse has no effect without lines; the command applies to the whole %s",
        check->noun);
}

static void refuse_arrival(const struct check *check)
{
    cli_fail(check->cli, EXIT_CODE_USAGE,
             "warehouse %" PRIu32 " is neither a source nor the destination of this %s's units. To "
             "put them there, use --to %" PRIu32 " instead of --warehouse",
             check->warehouse, check->noun, check->warehouse);
}

/* ---- orders ---- */

/* Returns the command for the lines in the warehouse, or NULL if there are none. */
static const char *command_for_lines(const struct check *check, const hf_v1_order *order)
{
    const char *name = check->cli->syntax->name;
    const char **operands = memory_zalloc((order->lines_count + 2) * sizeof *operands);
    char text[LIMIT_ID_BYTES + 64];
    size_t count = 0;
    operands[count++] = order->order_id;
    for (size_t i = 0; i < order->lines_count; i++) {
        const hf_v1_order_line *line = order->lines[i];
        int64_t units = request_affected_units(check->request, order, line);
        if (units > 0 && line->warehouse == check->warehouse) {
            snprintf(text, sizeof text, "%s=%" PRId64 "@%" PRIu32, line->sku, units,
                     line->warehouse);
            operands[count++] = kept_text(text);
        }
    }
    const char *command = count > 1 ? hint_command(name, operands, NULL) : NULL;
    free((void *)operands);
    if (command != NULL && strlen(command) > MAX_HINT_BYTES) {
        return hint_command(name, HINT_OPERANDS(order->order_id, "SKU=QTY..."),
                            "--warehouse %" PRIu32, check->warehouse);
    }
    return command;
}

static void refuse_whole_order(const struct check *check, const hf_v1_order *order, uint32_t other)
{
    const char *command = command_for_lines(check, order);
    if (command == NULL) {
        cli_fail(check->cli, EXIT_CODE_USAGE,
                 "the order has units left in warehouse %" PRIu32 ", but none in warehouse %" PRIu32
                 ". For the whole order, omit --warehouse",
                 other, check->warehouse);
        return;
    }
    cli_fail(check->cli, EXIT_CODE_USAGE,
             "--warehouse does not select lines, and the order also has units in warehouse %" PRIu32
             ". For the whole order, omit it. For warehouse %" PRIu32
             " only, add your other options to this command: %s",
             other, check->warehouse, command);
}

/* Only the release that closed an order can be reacquired, and the order does not show which units
 * that freed. Released units of another warehouse may therefore be unaffected. */
static void compare_released_units(const struct check *check, const hf_v1_order *order)
{
    uint32_t other = 0;
    bool has_own = false;
    for (size_t i = 0; i < order->lines_count; i++) {
        const hf_v1_order_line *line = order->lines[i];
        if (line->expired > 0) {
            return; /* no release closed this order */
        }
        if (line->released > 0 && line->warehouse == check->warehouse) {
            has_own = true;
        } else if (line->released > 0) {
            other = line->warehouse;
        }
    }
    if (other != 0 && !has_own && order->state == HF_STATE_RELEASED) {
        refuse_whole_order(check, order, other);
    } else if (other != 0) {
        warn(check);
    }
}

static void compare_order(const struct check *check, const hf_v1_order *order)
{
    uint32_t other = 0;
    bool is_source = false;
    for (size_t i = 0; i < order->lines_count; i++) {
        const hf_v1_order_line *line = order->lines[i];
        if (line->warehouse == check->warehouse) {
            is_source = is_source || line->deducted > 0;
        } else if (request_affected_units(check->request, order, line) > 0) {
            other = line->warehouse;
        }
    }
    if (other == 0) {
        if (request_reacquires(check->request, order)) {
            compare_released_units(check, order);
        }
        return;
    }
    if (check->request->command.kind != HF_RETURN_ORDER) {
        refuse_whole_order(check, order, other);
    } else if (is_source) {
        warn(check);
    } else {
        refuse_arrival(check);
    }
}

static hf_verdict check_order(const struct check *check, struct cli *connection)
{
    const hf_v1_get_order_request get = {.size = sizeof get,
                                         .order_id = check->request->command.order_id};
    hf_v1_get_order_response *reply;
    hf_verdict verdict =
        CLI_CALL(connection, hf_v1_get_order(connection->client, &get, NULL, &reply));
    if (verdict == HF_OK) {
        compare_order(check, reply->order);
    }
    hf_free(reply);
    return verdict;
}

/* ---- transfers ---- */

static void compare_transfer(const struct check *check, const hf_v1_transfer_on_its_way *transfer)
{
    size_t lines_from_there = 0;
    for (size_t i = 0; i < transfer->lines_count && !transfer->from_outside; i++) {
        lines_from_there += transfer->lines[i]->warehouse == check->warehouse;
    }
    if (transfer->to_warehouse == check->warehouse || lines_from_there == transfer->lines_count) {
        return;
    }
    bool is_source = lines_from_there > 0;
    for (size_t i = 0; i < transfer->progress_count; i++) { /* includes the received lines */
        is_source = is_source || transfer->progress[i]->warehouse == check->warehouse;
    }
    if (is_source) {
        warn(check);
    } else {
        refuse_arrival(check);
    }
}

static hf_verdict check_transfer(const struct check *check, struct cli *connection)
{
    const hf_v1_get_transfer_request get = {.size = sizeof get,
                                            .transfer_id = check->request->transfer_id};
    hf_v1_get_transfer_response *reply;
    hf_verdict verdict =
        CLI_CALL(connection, hf_v1_get_transfer(connection->client, &get, NULL, &reply));
    if (verdict == HF_OK) {
        compare_transfer(check, reply->transfer);
    }
    hf_free(reply);
    return verdict;
}

/* ---- both ---- */

bool check_unused_warehouse(struct cli *cli, const hf_request *request, uint32_t warehouse)
{
    /* Keeps a batch from waiting for the timeout in each of its lines. */
    static bool is_unreachable;
    if (warehouse == 0 || request->command.line_count > 0 || request->has_destination) {
        return true;
    }
    bool is_transfer = request->transfer_id != NULL;
    const struct check check = {cli, request, warehouse, is_transfer ? "transfer" : "order"};
    if (is_unreachable || find_earlier_change(cli->collector, request) != NULL) {
        warn(&check);
        return true;
    }
    struct cli *connection = cli->collector != NULL ? cli->collector->cli : cli;
    if (!cli_connect(connection)) {
        cli->exit_code = connection->exit_code;
        return false;
    }
    hf_verdict verdict =
        is_transfer ? check_transfer(&check, connection) : check_order(&check, connection);
    if (verdict < 0) {
        is_unreachable = verdict == HF_UNREACHABLE;
        warn(&check);
    }
    return cli->exit_code == EXIT_CODE_DONE;
}
