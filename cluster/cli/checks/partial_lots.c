/* partial_lots.c - see partial_lots.h. */
#include "partial_lots.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/shell.h"
#include "cli/hint.h"
#include "cli/kept_text.h"

/* A longer command would be cut off in the message. */
#define MAX_HINT_BYTES 1500

/* The lines that the command would move. Each has at least one unit. */
struct lines {
    hf_line *items;
    size_t count;
    bool is_unknown; /* an earlier line of the batch may have changed them in another way */
};

static void add_line(const struct subject *subject, struct lines *lines, struct line_units units)
{
    lines->is_unknown = lines->is_unknown || !subject_apply_earlier(subject, &units);
    bool is_return = subject->request->command.kind == HF_RETURN_ORDER;
    const hf_line line = {units.sku, units.warehouse, is_return ? units.sold : units.open};
    if (line.quantity > 0) {
        lines->items = memory_realloc(lines->items, (lines->count + 1) * sizeof line);
        lines->items[lines->count++] = line;
    }
}

static void read_order(struct subject *subject, struct lines *lines)
{
    const hf_v1_order *order = subject_order(subject);
    for (size_t i = 0; order != NULL && i < order->lines_count; i++) {
        const hf_v1_order_line *line = order->lines[i];
        struct line_units units = {line->sku, line->warehouse, line->open,
                                   line->deducted - line->returned};
        if (request_reacquires(subject->request, order)) {
            /* at most: only the last release can be reacquired */
            units.open = line->expired != 0 ? line->expired : line->released;
        }
        add_line(subject, lines, units);
    }
}

static void read_transfer(struct subject *subject, struct lines *lines)
{
    const hf_v1_transfer_on_its_way *transfer = subject_transfer(subject);
    for (size_t i = 0; transfer != NULL && i < transfer->lines_count; i++) {
        const hf_v1_line *line = transfer->lines[i];
        uint32_t warehouse = transfer->from_outside ? 0 : line->warehouse;
        add_line(subject, lines, (struct line_units){line->sku, warehouse, line->quantity, 0});
    }
}

/* Takes the lines from the earlier command of the batch that creates the order or transfer. */
static void read_creation(const struct subject *subject, const hf_request *creation,
                          struct lines *lines)
{
    const hf_command *command = &creation->command;
    bool has_default =
        !creation->from_outside && creation->source_count == 0 && creation->pool == NULL;
    for (size_t i = 0; i < command->line_count; i++) {
        const hf_line *line = &command->lines[i];
        struct line_units units = {.sku = line->sku,
                                   .warehouse =
                                       line->warehouse == 0 && has_default ? 1 : line->warehouse};
        *(command->kind == HF_DEDUCT_NOW ? &units.sold : &units.open) = line->quantity;
        add_line(subject, lines, units);
    }
}

static bool matches(const hf_named_lot *named, const hf_line *line)
{
    return (named->sku == NULL || strcmp(named->sku, line->sku) == 0) &&
           (named->warehouse == 0 || line->warehouse == 0 || named->warehouse == line->warehouse);
}

/* The ledger refuses a lot that belongs to no line or to several, and says why. */
static bool has_one_line_per_lot(const hf_request *request, struct lines lines)
{
    for (size_t i = 0; i < request->lots_count; i++) {
        size_t count = 0;
        for (size_t j = 0; j < lines.count; j++) {
            count += matches(&request->lots[i], &lines.items[j]);
        }
        if (count != 1) {
            return false;
        }
    }
    return true;
}

static int64_t covered_units(const hf_request *request, const hf_line *line)
{
    int64_t units = 0;
    for (size_t i = 0; i < request->lots_count && units < line->quantity; i++) {
        const hf_named_lot *named = &request->lots[i];
        if (matches(named, line)) {
            units += named->quantity != 0 ? named->quantity : line->quantity;
        }
    }
    return units < line->quantity ? units : line->quantity;
}

/* Returns the subcommand's own options as they were given, except --all, which excludes lines. */
static const char *given_options(const struct cli *cli)
{
    struct buffer text = {0};
    for (size_t i = 0; cli->syntax->options[i].kind != OPTION_END; i++) {
        const struct command_option *option = &cli->syntax->options[i];
        const char *const *values = &cli->arguments.values[i].text;
        size_t count = *values != NULL;
        if (option->kind == OPTION_LIST) {
            values = option->values;
            count = *(const size_t *)option->target;
        }
        if (option->kind == OPTION_FLAG && *(const bool *)option->target &&
            strcmp(option->name, "all") != 0) {
            buffer_printf(&text, " --%s", option->name);
        }
        for (size_t j = 0; j < count; j++) {
            buffer_printf(&text, " --%s%s%s", option->name,
                          argument_is_option(values[j]) ? "=" : " ", shell_word(values[j]).text);
        }
    }
    buffer_append(&text, "", 1);
    const char *options = kept_text((const char *)text.data + 1); /* there is at least a lot */
    buffer_free(&text);
    return options;
}

static const char *command_with_lines(const struct subject *subject, struct lines lines)
{
    const char *name = subject->cli->syntax->name;
    const char *id = subject->cli->arguments.operands[0];
    const char **operands = memory_zalloc((lines.count + 2) * sizeof *operands);
    size_t count = 0;
    operands[count++] = id;
    for (size_t i = 0; i < lines.count; i++) {
        const hf_line *line = &lines.items[i];
        int64_t units = covered_units(subject->request, line);
        char text[LIMIT_ID_BYTES + 64];
        int len = snprintf(text, sizeof text, "%s=%" PRId64, line->sku, units);
        if (line->warehouse != 0) {
            snprintf(text + len, sizeof text - (size_t)len, "@%" PRIu32, line->warehouse);
        }
        if (units > 0) {
            operands[count++] = kept_text(text);
        }
    }
    const char *command = hint_command(name, operands, "%s", given_options(subject->cli));
    free((void *)operands);
    return strlen(command) <= MAX_HINT_BYTES
               ? command
               : hint_command(name, HINT_OPERANDS(id, "SKU=QTY..."), "--lot ...");
}

static void compare(struct subject *subject, struct lines lines)
{
    for (size_t i = 0; i < lines.count; i++) {
        const char *sku = lines.items[i].sku;
        int64_t covered = 0;
        int64_t total = 0;
        if (covered_units(subject->request, &lines.items[i]) == 0) {
            continue;
        }
        for (size_t j = 0; j < lines.count; j++) {
            if (strcmp(lines.items[j].sku, sku) == 0) {
                covered += covered_units(subject->request, &lines.items[j]);
                total += lines.items[j].quantity;
            }
        }
        if (covered < total) {
            subject_object(subject,
                           "the lots cover %" PRId64 " of the %" PRId64 " units of %s, but without "
                           "lines the command applies to all of them. List the lines. For only the "
                           "units of these lots, run: %s",
                           covered, total, sku, command_with_lines(subject, lines));
            return;
        }
    }
}

/* Returns true if the lots might leave units over, whatever the lines are. */
static bool may_be_partial(const hf_request *request)
{
    for (size_t i = 0; i < request->lots_count; i++) {
        if (request->lots[i].quantity != 0) {
            return true;
        }
    }
    return false;
}

void check_partial_lots(struct subject *subject)
{
    const hf_request *request = subject->request;
    hf_command_kind kind = request->command.kind;
    bool selects_lines =
        kind == HF_DEDUCT || kind == HF_RETURN_ORDER || kind == HF_RECEIVE_TRANSFER;
    if (!selects_lines || request->command.line_count > 0 || !may_be_partial(request)) {
        return;
    }
    struct lines lines = {0};
    const hf_request *creation = find_earlier_creation(subject->cli->collector, request);
    if (creation != NULL) {
        read_creation(subject, creation, &lines);
    } else {
        (kind == HF_RECEIVE_TRANSFER ? read_transfer : read_order)(subject, &lines);
    }
    /* A lookup may be denied, and does not find an order that --add-lines creates in the batch. */
    bool is_unread = creation == NULL && lines.count == 0 &&
                     find_earlier_change(subject->cli->collector, request) != NULL;
    if (lines.is_unknown || is_unread) {
        subject_object(subject, "the lots may not cover all units, because an earlier line of the "
                                "batch changes them. List the lines as SKU=QTY");
    } else if (has_one_line_per_lot(request, lines)) {
        compare(subject, lines);
    }
    free(lines.items);
}
