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
    "Hold duration, such as 15m; a plain number means seconds. The default is " TTL_MINUTES
    ". The maximum is " TTL_DAYS ", or " HOLD_DAYS
    " with --allow-backorder. To change these values, use holdfast settings";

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
     .help = "Replace this order, such as a cart; the units it holds count as available"},         \
        {.kind = OPTION_TEXT,                                                                      \
         .name = "sources",                                                                        \
         .target = &(places).sources,                                                              \
         .value_name = "W,W",                                                                      \
         .max = LIMIT_ID_BYTES,                                                                    \
         .help = "Candidate warehouses for lines that name none; the first that can supply all "   \
                 "of those lines is used"},                                                        \
        {.kind = OPTION_FLAG,                                                                      \
         .name = "split",                                                                          \
         .target = &(request).split,                                                               \
         .help = "If no warehouse in --sources can supply all lines, take each line from the "     \
                 "first warehouse that can supply it"}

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
        verb_fail(verb, EXIT_CODE_REFUSED, "order %s not found; nothing was changed; %s", order_id,
                  otherwise);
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
            verb_misused(verb, "--warehouse and --sources cannot be used together");
            return verb_end(verb);
        }
        request->sources = places->list.warehouses;
        request->source_count = places->list.count;
    }
    if (request->set_lines && request->command.add_lines) {
        verb_misused(verb, "--add-lines and --set-lines cannot be used together");
        return verb_end(verb);
    }
    if (request->split && places->sources == NULL) {
        verb_misused(verb, "--split requires --sources");
        return verb_end(verb);
    }
    if (request->replaces != NULL && verb_is_watched(verb) &&
        !is_known(verb, request->replaces, "to continue without it, omit --replaces")) {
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
         .help = "Add these lines to the order if it already exists"},
        {.kind = OPTION_FLAG,
         .name = "set-lines",
         .target = &request.set_lines,
         .help = "Replace the lines that the order holds with these; sold units are not affected"},
        {.kind = OPTION_FLAG,
         .name = "allow-backorder",
         .target = &request.allow_backorder,
         .help =
             "Backorder missing units, up to the limit set with stock policy --backorder-limit"},
        PLACES_OPTION_TABLE(request, places),
        WAREHOUSE_OPTION(warehouse, "Warehouse for lines that do not name one (default: 1)"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order reserve",
        .operands = "ORDER SKU=QTY[@WAREHOUSE]...",
        .summary = "Reserve stock for an order. Either all lines are held or none is.",
        .details =
            "The hold expires after --ttl. Time during which the cluster has no leader does not "
            "count. Reserving the same order again with the same lines holds no more units, but "
            "keeps the hold for at least the given --ttl from now.\n\n"
            "With --allow-backorder, the output lists the backordered units. Arriving stock fills "
            "backorders automatically, oldest order first, and the units can then be deducted.",
        .examples = "holdfast order reserve order-1 apple=3 pear=1 --ttl 15m\n"
                    "holdfast order reserve order-2 apple=3 --sources 2,1\n",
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
        WAREHOUSE_OPTION(warehouse, "Warehouse for lines that do not name one (default: 1)"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order sell",
        .operands = "ORDER SKU=QTY[@WAREHOUSE]...",
        .summary =
            "Sell a new order in one step, without a hold. Either all lines are sold or none is.",
        .details = "To sell an order that is already reserved, use order deduct.",
        .examples = "holdfast order sell receipt-1 apple=2\n",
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
         .help = "New hold duration from now, such as 15m; a plain number means seconds. The "
                 "maximum is " TTL_DAYS ", or " HOLD_DAYS " with open backorders (required)"},
        CHANGE_OPTION_TABLE(command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order extend",
        .operands = "ORDER",
        .summary = "Extend the hold of an order, for example while a payment is pending.",
        .details = "A hold is never shortened. An order can be held for at most " WORDS_OF(
            DEFAULT_LONGEST_HOLD_DAYS) " days after its creation. This limit and the maximum --ttl "
                                       "can be changed with holdfast settings.",
        .examples = "holdfast order extend order-1 --ttl 1h\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (command.ttl_ms == 0) {
        verb_misused(&verb, "--ttl is required");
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
         .help = "Release the rest of the order after deducting the given lines"},
        {.kind = OPTION_FLAG,
         .name = "reacquire",
         .target = &command.reacquire,
         .help = "If the hold has expired or was released, sell the freed units if they are still "
                 "available (for late payments)"},
        WAREHOUSE_OPTION(warehouse, "Warehouse for lines that do not name one (default: 1)"),
        CHANGE_OPTION_TABLE(command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order deduct",
        .operands = "ORDER [SKU=QTY[@WAREHOUSE]]...",
        .summary = "Turn an order's hold into a sale. Deducts the given lines, or everything that "
                   "the order holds.",
        .examples = "holdfast order deduct order-1\n"
                    "holdfast order deduct order-2 apple=2 --final\n",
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
                  "to release it anyway and refuse a later reservation, use --unseen")) {
        return verb_end(verb);
    }
    return run_order_command(verb, command, warehouse);
}

#define UNSEEN_OPTION(variable)                                                                    \
    {.kind = OPTION_FLAG,                                                                          \
     .name = "unseen",                                                                             \
     .target = &(variable),                                                                        \
     .help = "Accept an unknown order id, so that it can never be reserved (scripts do not need "  \
             "this option)"}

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
        .summary = "Cancel an order in any state. Held units are released and sold units are "
                   "returned to stock.",
        .examples = "holdfast order cancel order-1 --reason CUSTOMER\n",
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
        WAREHOUSE_OPTION(warehouse, "Warehouse for lines that do not name one (default: 1)"),
        CHANGE_OPTION_TABLE(command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order release",
        .operands = "ORDER [SKU=QTY[@WAREHOUSE]]...",
        .summary = "Release an order's hold. Releases the given lines, or everything that the "
                   "order holds.",
        .details = "Releasing an unknown order succeeds and causes a later reservation with that "
                   "id to be refused. A client that abandons an order can therefore be sure that "
                   "nothing stays held. In interactive use, an unknown id is usually a typo, so "
                   "the command refuses it unless you add --unseen.",
        .examples = "holdfast order release order-1\n"
                    "holdfast order release order-2 apple=1\n",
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
         .help = "Immediately hold the returned units for a new order with this id, such as after "
                 "a failed shipment"},
        WAREHOUSE_OPTION(warehouse, "Warehouse for lines that do not name one (default: 1)"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "order return",
        .operands = "ORDER [SKU=QTY[@WAREHOUSE]]...",
        .summary =
            "Return sold units to stock. Returns the given lines, or everything not yet returned.",
        .details = "A return does not reopen a closed order. For each line, you can return at most "
                   "the quantity that was deducted.",
        .examples = "holdfast order return order-1 apple=1\n",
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
    snprintf(text, sizeof text, "%s backordered %s; to wait longer, use order extend --ttl",
             readable_number(units, number), readable_words((uint64_t)units, "unit", "units"));
    print_order_fact("pending", units > 0 ? text : NULL);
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
        .summary = "Show the state of an order and the quantities of each line.",
        .examples = "holdfast order get order-1\n",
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
