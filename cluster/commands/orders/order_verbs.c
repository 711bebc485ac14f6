/*
 * order_verbs.c - `holdfast order reserve|sell|deduct|release|cancel|extend|return|get`.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "cli/change.h"
#include "cli/reading.h"
#include "commands/stock/warehouse.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate.h"

#define DAY_MS           (INT64_C(24) * 3600 * 1000)
#define LONGEST_TTL_MS   (DAY_MS * LIMIT_TTL_DAYS)
#define IN_WORDS(number) #number
#define WORDS_OF(number) IN_WORDS(number)
#define TTL_DAYS         WORDS_OF(DEFAULT_LONGEST_TTL_DAYS) "d"
#define HOLD_DAYS        WORDS_OF(DEFAULT_LONGEST_HOLD_DAYS) "d"
#define TTL_MINUTES      WORDS_OF(DEFAULT_TTL_MINUTES) "m"

static const char ttl_help[] =
    "how long to hold, as 15m (a number alone counts seconds), at most " TTL_DAYS
    ", with --allow-backorder " HOLD_DAYS "; else " TTL_MINUTES
    "; holdfast settings shows if these are other numbers here";

static bool take_order_id(struct verb *verb, const char **order_id)
{
    struct error error;
    *order_id = verb->arguments.operands[0];
    return check_id("the order id", bytes_of_string(*order_id), &error) ||
           verb_misused(verb, error.text);
}

/* ORDER, then lines; sends the command. */
static int run_order_request(struct verb *verb, hf_request *request, int64_t warehouse)
{
    hf_command *command = &request->command;
    hf_line *lines = NULL;
    if (take_order_id(verb, &command->order_id)) {
        lines = lines_of_operands(verb, 1, warehouse, &command->line_count);
        command->lines = lines;
        if (verb->exit_code == EXIT_CODE_DONE) {
            change_run_request(verb, request);
        }
    }
    free(lines);
    return verb_end(verb);
}

static int run_order_command(struct verb *verb, const hf_command *command, int64_t warehouse)
{
    hf_request request = HF_REQUEST(command->kind);
    request.command = *command;
    return run_order_request(verb, &request, warehouse);
}

/* Where the lines come from, and whose place the order takes. */
struct places {
    const char *sources;
    struct source_list list;
};

#define PLACES_OPTION_TABLE(request, places)                                                       \
    {.kind = OPTION_TEXT,                                                                          \
     .name = "replaces",                                                                           \
     .target = &(request).replaces,                                                                \
     .value_name = "ORDER",                                                                        \
     .max = LIMIT_ID_BYTES,                                                                        \
     .help = "another order, a cart, that ends with this: what it holds counts as free"},          \
        {.kind = OPTION_TEXT,                                                                      \
         .name = "sources",                                                                        \
         .target = &(places).sources,                                                              \
         .value_name = "W,W",                                                                      \
         .max = LIMIT_ID_BYTES,                                                                    \
         .help = "lines that name no warehouse come from the first of these that has them all"},   \
        {.kind = OPTION_FLAG,                                                                      \
         .name = "split",                                                                          \
         .target = &(request).split,                                                               \
         .help = "with --sources: where none has all, each line from the first that has it"}

/* An order that nobody has reserved is released for good: its Reserve, if it was only late, is then
 * refused. Programs count on that. A person has mostly mistyped the id: so it is looked for first.
 * False: nothing is to be done, which has been said, with `otherwise` as the way to do it. */
static bool is_known(struct verb *verb, const char *order_id, const char *otherwise)
{
    hf_order *order;
    if (!verb_connect(verb)) {
        return false;
    }
    verb_wait(verb);
    hf_verdict verdict = verb_waited(verb, hf_get_order(verb->client, order_id, NULL, &order));
    if (verdict == HF_ORDER_NOT_FOUND) {
        verb_fail(verb, EXIT_CODE_REFUSED, "no order %s is known, and nothing was done; %s",
                  order_id, otherwise);
    } else if (verdict < 0) {
        verb_fail_unanswered(verb, verdict, order->message, NULL);
    }
    hf_free(order);
    return verdict == HF_OK;
}

static int run_order_places(struct verb *verb, hf_request *request, struct places *places,
                            int64_t warehouse)
{
    struct error error;
    if (places->sources != NULL) {
        if (!parse_sources(places->sources, &places->list, &error)) {
            verb_misused(verb, error.text);
            return verb_end(verb);
        }
        if (warehouse != 0) {
            verb_misused(verb, "--warehouse and --sources both say where the lines come from");
            return verb_end(verb);
        }
        request->sources = places->list.warehouses;
        request->source_count = places->list.count;
    }
    if (request->set_lines && request->command.add_lines) {
        verb_misused(verb, "--add-lines adds to an order, --set-lines edits it: one of the two");
        return verb_end(verb);
    }
    if (request->split && places->sources == NULL) {
        verb_misused(verb, "--split needs --sources: the warehouses to take the lines from");
        return verb_end(verb);
    }
    if (request->replaces != NULL && verb_is_watched(verb) &&
        !is_known(verb, request->replaces, "to go on without it, leave out --replaces")) {
        return verb_end(verb);
    }
    return run_order_request(verb, request, warehouse);
}

int verb_order_reserve(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_RESERVE);
    struct places places = {0};
    int64_t warehouse = 0;
    const struct command_option options[] = {
        {.kind = OPTION_TIME,
         .name = "ttl",
         .target = &request.command.ttl_ms,
         .value_name = "TIME",
         .min = 1,
         .max = LONGEST_TTL_MS,
         .help = ttl_help},
        {.kind = OPTION_FLAG,
         .name = "add-lines",
         .target = &request.command.add_lines,
         .help = "the order may have other lines: add these"},
        {.kind = OPTION_FLAG,
         .name = "set-lines",
         .target = &request.set_lines,
         .help = "edit the order: it is to hold exactly these lines; what was sold of it stays"},
        {.kind = OPTION_FLAG,
         .name = "allow-backorder",
         .target = &request.allow_backorder,
         .help =
             "what is not there may be promised, as far as stock policy --backorder-limit goes"},
        PLACES_OPTION_TABLE(request, places),
        WAREHOUSE_OPTION(warehouse, "of the lines that name none; else 1"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order reserve",
        .operands = "ORDER SKU=QTY[@WAREHOUSE]...",
        .summary = "Holds all lines of the order, or none of them.",
        .details =
            "The hold ends after --ttl; time in which the cluster has no leader does not "
            "count. The same order again, with the same lines, is held once, and from then on "
            "for at least the --ttl that is given.\n\n"
            "With --allow-backorder the answer names the units that the order waits for. They are "
            "its own as soon as they come, the oldest order's first, and can be sold then.",
        .options = options,
        .operands_min = 2,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    return run_order_places(&verb, &request, &places, warehouse);
}

int verb_order_sell(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_DEDUCT_NOW);
    struct places places = {0};
    int64_t warehouse = 0;
    const struct command_option options[] = {
        PLACES_OPTION_TABLE(request, places),
        WAREHOUSE_OPTION(warehouse, "of the lines that name none; else 1"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order sell",
        .operands = "ORDER SKU=QTY[@WAREHOUSE]...",
        .summary = "Sells all lines of a new order at once, or none of them.",
        .details = "Nothing is held before. An order that is held already is sold by order deduct.",
        .options = options,
        .operands_min = 2,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    return run_order_places(&verb, &request, &places, warehouse);
}

int verb_order_extend(int argc, char **argv)
{
    struct verb verb = {0};
    hf_command command = {.kind = HF_EXTEND};
    const struct command_option options[] = {
        {.kind = OPTION_TIME,
         .name = "ttl",
         .target = &command.ttl_ms,
         .value_name = "TIME",
         .min = 1,
         .max = LONGEST_TTL_MS,
         .help = "how long from now on, as 15m (a number alone counts seconds), at most " TTL_DAYS
                 ", or " HOLD_DAYS " while it waits for units; needed"},
        CHANGE_OPTION_TABLE(command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order extend",
        .operands = "ORDER",
        .summary = "Holds the order for longer, as while a payment takes its time.",
        .details =
            "One that is held for longer anyway keeps its end. An order is held for " WORDS_OF(
                DEFAULT_LONGEST_HOLD_DAYS) " days at most from when it was made. Both numbers are "
                                           "settings, and holdfast settings shows if they are "
                                           "others here.",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (command.ttl_ms == 0) {
        verb_misused(&verb, "--ttl is missing: for how long is the order to be held?");
        return verb_end(&verb);
    }
    return run_order_command(&verb, &command, 0);
}

int verb_order_deduct(int argc, char **argv)
{
    struct verb verb = {0};
    hf_command command = {.kind = HF_DEDUCT};
    int64_t warehouse = 0;
    const struct command_option options[] = {
        {.kind = OPTION_FLAG,
         .name = "final",
         .target = &command.final,
         .help = "with lines: release the rest"},
        {.kind = OPTION_FLAG,
         .name = "reacquire",
         .target = &command.reacquire,
         .help = "a late payment, after the hold has expired or was released: sell what its end "
                 "gave back, if it is still there"},
        WAREHOUSE_OPTION(warehouse, "of the lines that name none; else 1"),
        CHANGE_OPTION_TABLE(command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order deduct",
        .operands = "ORDER [SKU=QTY[@WAREHOUSE]]...",
        .summary = "Turns the order's hold into a sale: these lines, or everything that is held.",
        .options = options,
        .operands_min = 1,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    return run_order_command(&verb, &command, warehouse);
}

/* Release and Cancel: of an order that nobody has reserved, too. */
static int run_end_of_order(struct verb *verb, const hf_command *command, int64_t warehouse,
                            bool unseen)
{
    bool is_whole = verb->arguments.operand_count == 1;
    if (is_whole && !unseen && verb_is_watched(verb) &&
        !is_known(verb, verb->arguments.operands[0],
                  "to have a Reserve refused that comes later: --unseen")) {
        return verb_end(verb);
    }
    return run_order_command(verb, command, warehouse);
}

#define UNSEEN_OPTION(variable)                                                                    \
    {.kind = OPTION_FLAG,                                                                          \
     .name = "unseen",                                                                             \
     .target = &(variable),                                                                        \
     .help = "an order that nobody has reserved yet, too: its Reserve is then refused. A "         \
             "program needs no such word"}

int verb_order_cancel(int argc, char **argv)
{
    struct verb verb = {0};
    hf_command command = {.kind = HF_CANCEL};
    bool unseen = false;
    const struct command_option options[] = {
        UNSEEN_OPTION(unseen),
        CHANGE_OPTION_TABLE(command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order cancel",
        .operands = "ORDER",
        .summary = "Calls the order off, whatever has become of it: what it holds is given back, "
                   "and what was sold of it is on hand again.",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    return run_end_of_order(&verb, &command, 0, unseen);
}

int verb_order_release(int argc, char **argv)
{
    struct verb verb = {0};
    hf_command command = {.kind = HF_RELEASE};
    int64_t warehouse = 0;
    bool unseen = false;
    const struct command_option options[] = {
        UNSEEN_OPTION(unseen),
        WAREHOUSE_OPTION(warehouse, "of the lines that name none; else 1"),
        CHANGE_OPTION_TABLE(command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order release",
        .operands = "ORDER [SKU=QTY[@WAREHOUSE]]...",
        .summary = "Gives back what the order holds: these lines, or everything.",
        .details = "An order that nobody has reserved yet is released, too: its Reserve, if it "
                   "was only late, is then refused, so that nothing stays held. A program that "
                   "gives up on an order can count on that. Somebody at a terminal has mostly "
                   "mistyped the id, so there the order is looked for first, and --unseen is "
                   "needed for one that is not known.",
        .options = options,
        .operands_min = 1,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    return run_end_of_order(&verb, &command, warehouse, unseen);
}

int verb_order_return(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_RETURN_ORDER);
    int64_t warehouse = 0;
    const struct command_option options[] = {
        {.kind = OPTION_TEXT,
         .name = "hold-again",
         .target = &request.hold_again,
         .value_name = "ORDER",
         .max = LIMIT_ID_BYTES,
         .help = "a shipment that failed: hold the same units at once, for a new order of this id"},
        WAREHOUSE_OPTION(warehouse, "of the lines that name none; else 1"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order return",
        .operands = "ORDER [SKU=QTY[@WAREHOUSE]]...",
        .summary =
            "Takes back what was sold: these lines, or everything that has not come back yet.",
        .details = "The units are on hand again, and the order goes on to be what it was: what is "
                   "closed stays closed. Of each line at most what was deducted can come back.",
        .options = options,
        .operands_min = 1,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    return run_order_request(&verb, &request, warehouse);
}

static void print_order_json(const hf_order *order, bool with_age)
{
    struct buffer line = {0};
    struct json json = json_into(&line);
    render_order(&json, order, with_age);
    verb_print_line(&line);
    buffer_free(&line);
}

static void print_order_fact(const char *name, const char *value)
{
    struct buffer line = {0};
    if (value != NULL && *value != '\0') {
        buffer_printf(&line, "%-8s  ", name);
        append_name(&line, bytes_of_string(value));
        verb_print_line(&line);
    }
    buffer_free(&line);
}

static void print_order_time(const char *name, int64_t time_ms)
{
    char time[READABLE_BYTES];
    print_order_fact(name, time_ms != 0 ? readable_time(time_ms, time) : NULL);
}

static void print_what_it_waits_for(const hf_order *order)
{
    char number[READABLE_BYTES];
    char text[READABLE_BYTES + 80];
    int64_t units = 0;
    for (size_t i = 0; i < order->line_count; i++) {
        units += order->backordered[i];
    }
    snprintf(text, sizeof text, "for %s %s until it expires; to wait longer: order extend --ttl",
             readable_number(units, number), readable_words((uint64_t)units, "unit", "units"));
    print_order_fact("waits", units > 0 ? text : NULL);
}

static void print_order_table(const hf_order *order)
{
    if (order->verdict != HF_OK) {
        struct buffer line = {0};
        buffer_printf(&line, "%s: %s", hf_verdict_name(order->verdict), order->message);
        verb_print_line(&line);
        buffer_free(&line);
        return;
    }
    print_order_fact("order", order->order_id);
    print_order_fact("state", hf_order_state_name(order->state));
    print_order_time("created", order->created_at_ms);
    print_order_time("expires", order->expires_at_ms);
    print_what_it_waits_for(order);
    print_order_time("closed", order->closed_at_ms);
    print_order_fact("actor", order->actor);
    print_order_fact("reason", order->reason);
    struct table table;
    table_begin(&table, stdout, order_line_headings);
    for (size_t i = 0; i < order->line_count; i++) {
        tabulate_order_line(&table, &order->lines[i], order->backordered[i]);
    }
    table_end(&table);
}

int verb_order_get(int argc, char **argv)
{
    struct verb verb = {0};
    struct reading reading = {0};
    const struct command_option options[] = {
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order get",
        .operands = "ORDER",
        .summary = "Shows an order: its state and, line by line, what became of its units.",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    const char *order_id;
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (!take_order_id(&verb, &order_id) || !verb_connect(&verb)) {
        return verb_end(&verb);
    }
    hf_order *order;
    reading_begin(&reading);
    verb_wait(&verb);
    hf_verdict verdict =
        verb_waited(&verb, hf_get_order(verb.client, order_id, &reading.options, &order));
    if (verdict < 0) {
        verb_fail_unanswered(&verb, verdict, order->message, NULL);
    } else {
        verb.exit_code = exit_code_of(verdict);
        if (verb.output == OUTPUT_JSON) {
            print_order_json(order, reading.stale);
        } else {
            print_order_table(order);
            reading_note(&reading, order->log_index, order->age_ms);
            reading_end(&verb, &reading);
        }
    }
    hf_free(order);
    return verb_end(&verb);
}
