/* subject.c - see subject.h. */
#include "subject.h"

#include <stdarg.h>
#include <stdio.h>

#include "cli/kept_text.h"
#include "cli/required_version.h"

struct subject subject_of(struct cli *cli, const hf_request *request)
{
    return (struct subject){.cli = cli,
                            .connection = cli->collector != NULL ? cli->collector->cli : cli,
                            .request = request};
}

void subject_free(struct subject *subject)
{
    buffer_free(&subject->objections);
    hf_free(subject->order);
    hf_free(subject->transfer);
}

void subject_object(struct subject *subject, const char *format, ...)
{
    char text[2048];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (subject->objections.len > 0) {
        subject->objections.len--; /* the NUL */
        buffer_printf(&subject->objections, ". Also, ");
    }
    buffer_append(&subject->objections, text, strlen(text) + 1);
}

const char *subject_objections(const struct subject *subject)
{
    return subject->objections.len > 0 ? kept_text((const char *)subject->objections.data) : NULL;
}

/* ---- lookups ---- */

static void fail(struct subject *subject)
{
    subject->cli->exit_code = subject->connection->exit_code;
    subject->has_failed = true;
}

bool subject_connect(struct subject *subject)
{
    if (!subject->has_failed && !cli_connect(subject->connection)) {
        fail(subject);
    }
    return !subject->has_failed;
}

void subject_require_version(struct subject *subject)
{
    if (!cli_require_ledger_version(subject->connection)) {
        fail(subject);
    }
}

bool subject_accept(struct subject *subject, hf_verdict verdict, const char *message)
{
    if (verdict == HF_DENIED || verdict == HF_UNSUPPORTED || verdict == HF_REFUSED ||
        verdict == HF_INVALID_ARGUMENT) {
        cli_note(subject->cli, "warning: cannot check the command before sending it: %s", message);
    } else if (verdict < 0) {
        cli_fail_call(subject->connection, verdict, message, NULL);
        fail(subject);
    }
    return verdict == HF_OK;
}

const hf_v1_order *subject_order(struct subject *subject)
{
    struct cli *cli = subject->connection;
    if (subject->order == NULL && subject_connect(subject)) {
        const hf_v1_get_order_request get = {.size = sizeof get,
                                             .order_id = subject->request->command.order_id};
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_get_order(cli->client, &get, NULL, &subject->order));
        subject_accept(subject, verdict, subject->order->message);
    }
    return subject->order != NULL && subject->order->verdict == HF_OK ? subject->order->order
                                                                      : NULL;
}

const hf_v1_transfer_on_its_way *subject_transfer(struct subject *subject)
{
    struct cli *cli = subject->connection;
    if (subject->transfer == NULL && subject_connect(subject)) {
        const hf_v1_get_transfer_request get = {.size = sizeof get,
                                                .transfer_id = subject->request->transfer_id};
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_get_transfer(cli->client, &get, NULL, &subject->transfer));
        subject_accept(subject, verdict, subject->transfer->message);
    }
    return subject->transfer != NULL && subject->transfer->verdict == HF_OK
               ? subject->transfer->transfer
               : NULL;
}

/* ---- the units that a command without lines moves ---- */

bool request_reacquires(const hf_request *request, const hf_v1_order *order)
{
    return request->command.kind == HF_DEDUCT && (request->command.reacquire || request->force) &&
           order->state != HF_STATE_ACTIVE;
}

int64_t request_affected_units(const hf_request *request, const hf_v1_order *order,
                               const hf_v1_order_line *line)
{
    if (request->command.kind == HF_RETURN_ORDER) {
        return line->deducted - line->returned;
    }
    return request_reacquires(request, order) ? line->expired : line->open;
}

/* ---- the earlier lines of a batch ---- */

static bool is_same_id(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

static bool changes_units(const hf_request *earlier, const hf_request *request)
{
    bool keeps_units = earlier->command.kind == HF_EXTEND ||
                       (earlier->command.kind == HF_CONFIRM && !earlier->command.reacquire);
    return !keeps_units && (is_same_id(earlier->command.order_id, request->command.order_id) ||
                            is_same_id(earlier->transfer_id, request->transfer_id));
}

const hf_request *find_earlier_change(const struct collector *collector, const hf_request *request)
{
    for (size_t i = collector != NULL ? collector->earlier_count : 0; i-- > 0;) {
        if (changes_units(&collector->earlier[i], request)) {
            return &collector->earlier[i];
        }
    }
    return NULL;
}

const hf_request *find_earlier_creation(const struct collector *collector,
                                        const hf_request *request)
{
    for (size_t i = collector != NULL ? collector->earlier_count : 0; i-- > 0;) {
        const hf_command *command = &collector->earlier[i].command;
        bool creates = command->kind == HF_RESERVE || command->kind == HF_DEDUCT_NOW ||
                       command->kind == HF_SHIP_TRANSFER;
        if (creates && !command->add_lines && changes_units(&collector->earlier[i], request)) {
            return &collector->earlier[i];
        }
    }
    return NULL;
}

/* Removes the units that the command moves from *count, and returns their number. */
static int64_t take_units(const hf_command *command, const struct line_units *units, int64_t *count)
{
    int64_t before = *count;
    for (size_t i = 0; i < command->line_count; i++) {
        const hf_line *line = &command->lines[i];
        uint32_t warehouse = line->warehouse != 0 ? line->warehouse : 1;
        if (strcmp(line->sku, units->sku) == 0 && line->quantity > 0 &&
            (units->warehouse == 0 || units->warehouse == warehouse)) {
            *count -= line->quantity < *count ? line->quantity : *count;
        }
    }
    *count = command->line_count > 0 ? *count : 0;
    return before - *count;
}

/* The ledger alone knows which freed units such a Deduct takes. */
static bool may_reacquire(const hf_request *request, const struct line_units *units)
{
    return request->command.kind == HF_DEDUCT && (request->command.reacquire || request->force) &&
           units->open == 0;
}

static bool apply_change(const hf_request *earlier, struct line_units *units)
{
    const hf_command *command = &earlier->command;
    if (command->kind == HF_DEDUCT && !may_reacquire(earlier, units)) {
        units->sold += take_units(command, units, &units->open);
        units->open = command->final ? 0 : units->open;
    } else if (command->kind == HF_RELEASE || command->kind == HF_RECEIVE_TRANSFER) {
        take_units(command, units, &units->open);
    } else if (command->kind == HF_RETURN_ORDER) {
        take_units(command, units, &units->sold);
    } else {
        return false;
    }
    return true;
}

bool subject_apply_earlier(const struct subject *subject, struct line_units *units)
{
    const struct collector *collector = subject->cli->collector;
    if (find_earlier_change(collector, subject->request) == NULL) {
        return true;
    }
    const hf_request *creation = find_earlier_creation(collector, subject->request);
    size_t first = creation != NULL ? (size_t)(creation - collector->earlier) + 1 : 0;
    for (size_t i = first; i < collector->earlier_count; i++) {
        const hf_request *earlier = &collector->earlier[i];
        if (changes_units(earlier, subject->request) && !apply_change(earlier, units)) {
            return false;
        }
    }
    return !may_reacquire(subject->request, units);
}
