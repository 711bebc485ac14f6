/*
 * order_subcommands.c - `holdfast order
 * reserve|confirm|sell|deduct|release|cancel|extend|return|get`.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "cli/change.h"
#include "cli/subcommand.h"
#include "cli/warehouse_names.h"
#include "commands/allocation/limit_options.h"
#include "commands/stock/conditions.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "output/tabulate_lots.h"

#define DAY_MS            (INT64_C(24) * 3600 * 1000)
#define LONGEST_TTL_MS    (DAY_MS * LIMIT_TTL_DAYS)
#define STRINGIFY(number) #number
#define STRING_OF(number) STRINGIFY(number)
#define TTL_DAYS          STRING_OF(DEFAULT_LONGEST_TTL_DAYS) "d"
#define HOLD_DAYS         STRING_OF(DEFAULT_LONGEST_HOLD_DAYS) "d"
#define TTL_MINUTES       STRING_OF(DEFAULT_TTL_MINUTES) "m"

static const char ttl_help[] =
    "Hold duration, such as 15m; a plain number means seconds. The default is " TTL_MINUTES
    ". The maximum is " TTL_DAYS ", or " HOLD_DAYS
    " with --allow-backorder. To change these values, use holdfast settings";

#define FORCE_ROLE_HELP "With access control, --force also requires the role record or stock."

#define ORDER_ID {"the order id", &request.command.order_id}

#define FILL_HELP                                                                                  \
    "With --fill, the output lists what was granted and what was dropped. If nothing is "          \
    "available, the order is refused."

/* The values of --fill, indexed by hf_v1_fill. */
static const char *const fill_names[] = {"all", "lines", "units", NULL};
static int fill;
static struct limit_options limits;

#define NEW_ORDER_OPTIONS                                                                          \
    ID_OPTION("replaces", &request.replaces, "ORDER",                                              \
              "Replace this order, such as a cart; the units it holds count as available"),        \
        TEXT_OPTION("channel", &request.channel, "NAME", LIMIT_CHANNEL_BYTES,                      \
                    "Sales channel, whose quotas the order can use"),                              \
        LIMIT_OPTIONS(limits),                                                                     \
        CHOICE_OPTION("fill", &fill, "all|lines|units", fill_names,                                \
                      "If units are missing: refuse the order, grant the complete lines, or "      \
                      "grant as many units as possible"),                                          \
        SOURCES_OPTIONS

/*
 * Returns true if the order exists. Otherwise reports an error and returns false. If the order was
 * not found, `hint` is appended to the error.
 *
 * Releasing an unknown order blocks its id, so that a Reserve that arrives late is refused.
 * Programs rely on this. An interactive user has more likely mistyped the id, so the subcommands
 * look the order up first.
 */
static bool check_order_exists(struct cli *cli, const char *order_id, const char *hint)
{
    hf_order *order;
    if (!cli_connect(cli)) {
        return false;
    }
    hf_verdict verdict = CLI_CALL(cli, hf_get_order(cli->client, order_id, NULL, &order));
    if (verdict == HF_ORDER_NOT_FOUND) {
        cli_fail(cli, EXIT_CODE_REFUSED, "order %s not found; nothing was changed; %s", order_id,
                 hint);
    } else if (verdict < 0) {
        cli_fail_call(cli, verdict, order->message, NULL);
    }
    hf_free(order);
    return verdict == HF_OK;
}

static bool check_fill(struct cli *cli)
{
    request.fill = (hf_v1_fill)fill;
    if (request.fill == HF_V1_FILL_ALL) {
        return true;
    }
    if (cli->collector != NULL) {
        return cli_fail(cli, EXIT_CODE_USAGE,
                        "--fill cannot be used in a batch, which applies everything or nothing");
    }
    if (request.command.add_lines || request.set_lines || request.allow_backorder ||
        request.force) {
        return cli_usage_error(
            cli,
            "--fill cannot be used with --add-lines, --set-lines, --allow-backorder or --force");
    }
    return true;
}

/* Applies NEW_ORDER_OPTIONS to the request. In interactive use, also checks that the order in
 * --replaces exists. */
static bool check_new_order(struct cli *cli)
{
    return check_fill(cli) && limit_options_apply(cli, &limits, &request) && resolve_sources(cli) &&
           (request.replaces == NULL || !cli_is_interactive(cli) ||
            check_order_exists(cli, request.replaces, "to continue without it, omit --replaces"));
}

const struct subcommand order_reserve_subcommand = {
    .name = "order reserve",
    .title = "Reserve stock for an order",
    .operands = "ORDER SKU=QTY[@WAREHOUSE]...",
    .summary = "Reserve stock for an order. Without --fill, either all lines are held or none is.",
    .details =
        "The hold expires after --ttl. Time during which the cluster has no leader does not "
        "count. Reserving the same order again with the same lines holds no more units, but "
        "keeps the hold for at least the given --ttl from now.\n\n"
        "With --allow-backorder, the output lists the backordered units. Arriving stock fills "
        "backorders automatically, oldest order first, and the units can then be "
        "deducted.\n\n" FILL_HELP "\n\n" FORCE_ROLE_HELP,
    .examples = "holdfast order reserve order-1 apple=3 pear=1 --ttl 15m\n"
                "holdfast order reserve order-2 apple=3 --sources 2,1\n"
                "holdfast order reserve order-3 apple=3 --pool germany --near 48.14,11.58\n"
                "holdfast order reserve order-4 apple=9 --channel app --fill units\n"
                "holdfast order reserve order-5 apple=2 --limit c-17=2 --limit-until 2026-11-20\n",
    .options = OPTIONS(
        DURATION_OPTION("ttl", &request.command.ttl_ms, 1, LONGEST_TTL_MS, ttl_help),
        FLAG_OPTION("add-lines", &request.command.add_lines,
                    "Add these lines to the order if it already exists", .excludes = "set-lines"),
        FLAG_OPTION(
            "set-lines", &request.set_lines,
            "Replace the lines that the order holds with these; sold units are not affected"),
        FLAG_OPTION(
            "allow-backorder", &request.allow_backorder,
            "Backorder missing units, up to the limit set with stock policy --backorder-limit"),
        FLAG_OPTION("confirm", &request.confirm,
                    "Also confirm the order, so that the hold does not expire", .excludes = "ttl"),
        FLAG_OPTION("force", &request.force,
                    "With --confirm: hold all units for an order that is already paid, even if "
                    "that overcommits the stock",
                    .requires = "confirm"),
        NEW_ORDER_OPTIONS, LINES_WAREHOUSE_OPTION("Warehouse")),
    .id = ORDER_ID,
    .lines = true,
    .check = check_new_order,
    .sends = HF_RESERVE,
};

const struct subcommand order_sell_subcommand = {
    .name = "order sell",
    .title = "Sell an order in one step, without a hold",
    .operands = "ORDER SKU=QTY[@WAREHOUSE]...",
    .summary = "Sell a new order in one step, without a hold. Without --fill, either all lines are "
               "sold or none is.",
    .details = "To sell an order that is already reserved, use order deduct. " FORCE_ROLE_HELP
               "\n\n" FILL_HELP,
    .examples = "holdfast order sell receipt-1 apple=2\n"
                "holdfast order sell receipt-2 apple=1 --occurred-at 10m --force\n",
    .options = OPTIONS(FORCE_DEPARTURE_OPTION("a sale that has already been made"),
                       NEW_ORDER_OPTIONS, LINES_WAREHOUSE_OPTION("Warehouse")),
    .id = ORDER_ID,
    .lines = true,
    .check = check_new_order,
    .sends = HF_DEDUCT_NOW,
};

const struct subcommand order_extend_subcommand = {
    .name = "order extend",
    .title = "Extend an order's hold",
    .operands = "ORDER",
    .summary = "Extend the hold of an order, for example while a payment is pending.",
    .details = "A hold is never shortened. An order can be held for at most " STRING_OF(
        DEFAULT_LONGEST_HOLD_DAYS) " days after its creation. This limit and the maximum --ttl "
                                   "can be changed with holdfast settings.",
    .examples = "holdfast order extend order-1 --ttl 1h\n",
    .options = OPTIONS(DURATION_OPTION(
        "ttl", &request.command.ttl_ms, 1, LONGEST_TTL_MS,
        "New hold duration from now, such as 15m; a plain number means seconds. The "
        "maximum is " TTL_DAYS ", or " HOLD_DAYS " with open backorders (required)",
        .required = true)),
    .id = ORDER_ID,
    .sends = HF_EXTEND,
};

const struct subcommand order_confirm_subcommand = {
    .name = "order confirm",
    .title = "Mark an order as paid, so that it does not expire",
    .operands = "ORDER",
    .summary = "Mark an order as paid. Its units stay reserved until order deduct records the "
               "shipment, or the order is released or cancelled.",
    .details = "If stock is overcommitted, confirmed orders are served first, and an order whose "
               "units are missing cannot be confirmed. To find orders that were never shipped, use "
               "order list --confirmed.",
    .examples = "holdfast order confirm order-1\n",
    .options = OPTIONS(FLAG_OPTION("reacquire", &request.command.reacquire,
                                   "If the hold has expired or was released, hold the freed units "
                                   "again if they are still available (for late payments)")),
    .id = ORDER_ID,
    .sends = HF_CONFIRM,
};

const struct subcommand order_deduct_subcommand = {
    .name = "order deduct",
    .title = "Turn a hold into a sale",
    .operands = "ORDER [SKU=QTY[@WAREHOUSE]]...",
    .summary = "Turn an order's hold into a sale. Deducts the given lines, or everything that "
               "the order holds.",
    .details = "--force includes backordered units, and implies --reacquire. " FORCE_ROLE_HELP,
    .examples = "holdfast order deduct order-1\n"
                "holdfast order deduct order-2 apple=2 --final\n"
                "holdfast order deduct order-3 --lot milk:L1=2 --lot milk:L2\n",
    .options = OPTIONS(
        FLAG_OPTION("final", &request.command.final,
                    "Release the rest of the order after deducting the given lines"),
        FLAG_OPTION(
            "reacquire", &request.command.reacquire,
            "If the hold has expired or was released, sell the freed units if they are still "
            "available (for late payments)"),
        FORCE_DEPARTURE_OPTION("a shipment that has already left"),
        LINES_WAREHOUSE_OPTION("Warehouse")),
    .id = ORDER_ID,
    .lines = true,
    .sends = HF_DEDUCT,
};

/* --unseen: accept the id of an order that the ledger does not know. */
static bool unseen;

/* Guards against a mistyped id in `order release` and `order cancel`. The ledger would accept an
 * unknown order id and block it, so this function checks that the order exists. The check is
 * skipped with --unseen, in non-interactive use, and when specific lines are released. */
static bool check_unseen_option(struct cli *cli)
{
    return request.command.line_count > 0 || unseen || !cli_is_interactive(cli) ||
           check_order_exists(
               cli, request.command.order_id,
               "to block this id so that a later reservation is refused, use --unseen");
}

#define UNSEEN_OPTION                                                                              \
    FLAG_OPTION(                                                                                   \
        "unseen", &unseen,                                                                         \
        "At a terminal, accept an unknown order id, which blocks a later reservation with "        \
        "that id (in a script, unknown ids are always accepted)")

const struct subcommand order_cancel_subcommand = {
    .name = "order cancel",
    .title = "Cancel an order",
    .operands = "ORDER",
    .summary = "Cancel an order. Held units are released and sold units are "
               "returned to stock.",
    .details =
        "A confirmed order that has shipped units is refused; use order release for the rest, and "
        "order return for units that come back. To undo a mistaken sale after the stock level "
        "was counted, give the time of the sale as --occurred-at: to this command, or to order "
        "return --all if the order is confirmed.\n\n"
        "In a script, in a pipe or with -o json, cancelling an unknown order succeeds "
        "and blocks its id: a reservation with that id is refused for the next 24 hours (the "
        "setting request_retention). This protects against a reservation that arrives after "
        "its cancellation. At a terminal an unknown id is usually a typo, so the command refuses "
        "it and changes nothing, unless you add --unseen.",
    .examples = "holdfast order cancel order-1 --reason CUSTOMER\n",
    .options = OPTIONS(UNSEEN_OPTION),
    .id = ORDER_ID,
    .check = check_unseen_option,
    .sends = HF_CANCEL,
};

const struct subcommand order_release_subcommand = {
    .name = "order release",
    .title = "Release an order's hold",
    .operands = "ORDER [SKU=QTY[@WAREHOUSE]]...",
    .summary = "Release an order's hold. Releases the given lines, or everything that the "
               "order holds.",
    .details = "Releasing an unknown order succeeds and causes a later reservation with that "
               "id to be refused. A client that abandons an order can therefore be sure that "
               "nothing stays held. In interactive use, an unknown id is usually a typo, so "
               "the command refuses it unless you add --unseen.",
    .examples = "holdfast order release order-1\n"
                "holdfast order release order-2 apple=1\n",
    .options = OPTIONS(UNSEEN_OPTION,
                       FLAG_OPTION("unless-confirmed", &request.unless_confirmed,
                                   "Refuse if the order is confirmed"),
                       LINES_WAREHOUSE_OPTION("Warehouse")),
    .id = ORDER_ID,
    .lines = true,
    .check = check_unseen_option,
    .sends = HF_RELEASE,
};

static bool check_return(struct cli *cli)
{
    return check_arrival(cli) &&
           (!request.all || request.command.line_count == 0 ||
            cli_usage_error(cli, "--all cannot be used with lines; omit one of them"));
}

const struct subcommand order_return_subcommand = {
    .name = "order return",
    .title = "Return sold units to stock",
    .operands = "ORDER [SKU=QTY[@WAREHOUSE]]...",
    .summary = "Return sold units to stock. Returns the given lines or, with --all, everything not "
               "yet returned.",
    .details = "A return does not reopen a closed order. For each line, you can return at most "
               "the quantity that was deducted. " FORCE_ROLE_HELP,
    .examples = "holdfast order return order-1 apple=1\n"
                "holdfast order return order-1 apple=1 --as damaged --to 2\n"
                "holdfast order return order-2 --all\n",
    .options = OPTIONS(
        FLAG_OPTION("all", &request.all, "Return all sold units of the order, instead of lines"),
        ID_OPTION("hold-again", &request.hold_again, "ORDER",
                  "Immediately hold the returned units for a new order with this id, such as after "
                  "a failed shipment"),
        FLAG_OPTION("confirm", &request.confirm,
                    "Confirm the new order, so that its hold does not expire",
                    .requires = "hold-again"),
        FLAG_OPTION("force", &request.force,
                    "With --hold-again: hold all units, even if they repay a shortfall or were "
                    "sold again",
                    .requires = "hold-again"),
        ARRIVAL_OPTIONS("the one that sold them", "sellable"), LINES_WAREHOUSE_OPTION("Warehouse")),
    .id = ORDER_ID,
    .lines = true,
    .check = check_return,
    .sends = HF_RETURN_ORDER,
};

/* Prints one field of an order, or nothing if the value is NULL or empty. */
static void print_order_field(const char *name, const char *value)
{
    struct buffer line = {0};
    if (value != NULL && *value != '\0') {
        buffer_printf(&line, "%-9s ", name);
        append_name(&line, bytes_of_string(value));
        cli_print_line(&line);
    }
    buffer_free(&line);
}

static void print_order_time(const char *name, int64_t time_ms)
{
    char time[READABLE_BYTES];
    print_order_field(name, time_ms != 0 ? readable_time(time_ms, time) : NULL);
}

static void print_backorders(const hf_v1_order *order)
{
    char number[READABLE_BYTES];
    char text[READABLE_BYTES + 80];
    int64_t units = 0;
    for (size_t i = 0; i < order->lines_count; i++) {
        units += order->lines[i]->backordered;
    }
    snprintf(text, sizeof text, "%s backordered %s%s", readable_number(units, number),
             readable_plural((uint64_t)units, "unit", "units"),
             order->confirmed_at_ms == 0 ? "; to wait longer, use order extend --ttl" : "");
    print_order_field("pending", units > 0 ? text : NULL);
}

/* Prints one purchase limit. The end time is shown to the millisecond, because orders share a
 * limit's counter only if their end times are exactly equal. */
static void print_limit(const hf_v1_purchase_limit *limit)
{
    char number[READABLE_BYTES];
    char time[TIME_TEXT_BYTES];
    struct buffer text = {0};
    buffer_printf(&text, "%s: at most %s", limit->key, readable_number(limit->maximum, number));
    if (limit->sku[0] != '\0') {
        buffer_printf(&text, " of %s", limit->sku);
    }
    buffer_printf(&text, " until %s", time_text(limit->until_ms, time));
    buffer_append(&text, "", 1);
    print_order_field("limit", (const char *)text.data);
    buffer_free(&text);
}

static void print_order_table(const hf_v1_get_order_response *reply)
{
    const hf_v1_order *order = reply->order;
    if (reply->verdict != HF_OK) {
        struct buffer line = {0};
        buffer_printf(&line, "%s: %s", hf_verdict_name(reply->verdict), reply->message);
        cli_print_line(&line);
        buffer_free(&line);
        return;
    }
    print_order_field("order", order->order_id);
    print_order_field("state", hf_order_state_name(order->state));
    print_order_time("created", order->created_at_ms);
    print_order_time("confirmed", order->confirmed_at_ms);
    print_order_time("expires", order->confirmed_at_ms == 0 ? order->expires_at_ms : 0);
    print_backorders(order);
    print_order_time("closed", order->closed_at_ms);
    print_order_field("successor", order->replaced_by);
    print_order_field("channel", order->channel);
    for (size_t i = 0; i < order->purchase_limits_count; i++) {
        print_limit(order->purchase_limits[i]);
    }
    print_order_field("actor", order->actor);
    print_order_field("reason", order->reason);
    struct table table;
    table_begin(&table, stdout, order_line_headings);
    for (size_t i = 0; i < order->lines_count; i++) {
        tabulate_order_line(&table, order->lines[i]);
    }
    table_end(&table);
    print_order_lots(order);
}

static void run_get(struct cli *cli)
{
    const hf_v1_get_order_request get = {.size = sizeof get, .order_id = request.command.order_id};
    hf_v1_get_order_response *reply;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_get_order(cli->client, &get, &cli->reading.options, &reply));
    if (reply_accept(cli, verdict, reply)) {
        if (cli->output == OUTPUT_JSON) {
            PRINT_JSON(render_get_order_response, reply);
        } else {
            print_order_table(reply);
        }
    }
    hf_free(reply);
}

const struct subcommand order_get_subcommand = {
    .name = "order get",
    .title = "Show an order",
    .operands = "ORDER",
    .summary = "Show the state of an order and the quantities of each line.",
    .examples = "holdfast order get order-1\n",
    .id = ORDER_ID,
    .reads = true,
    .run = run_get,
};
