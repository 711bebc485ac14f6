/*
 * quota_subcommands.c - `holdfast quota put|list|remove`.
 */
#include "cli/moment.h"
#include "cli/subcommand.h"
#include "output/readable.h"
#include "output/render.h"

#define QUOTA_WAREHOUSE_OPTION                                                                     \
    WAREHOUSE_OPTION("warehouse", &request.command.warehouse, "Warehouse (default: 1)")

/* Stores the CHANNEL operand in the request, and validates it as an id. The length limit for
 * channel names is checked by the node. */
static bool take_channel(struct cli *cli)
{
    struct error error;
    request.channel = cli->arguments.operands[1];
    return check_id("the channel", bytes_of_string(request.channel), &error) ||
           cli_usage_error(cli, error.text);
}

/* ---- put ---- */

static bool has_quantity;
static const char *from;

static bool check_put(struct cli *cli)
{
    char start[READABLE_BYTES];
    char end[READABLE_BYTES];
    if (!take_channel(cli) ||
        !parse_time_argument(cli, "--from", from, MOMENT_START, &request.starts_at_ms)) {
        return false;
    }
    if (request.ends_at_ms != 0 && request.ends_at_ms <= request.starts_at_ms) {
        return cli_fail(cli, EXIT_CODE_USAGE,
                        "--until (%s) is not after --from (%s); give both with a date and a time",
                        readable_time(request.ends_at_ms, end),
                        readable_time(request.starts_at_ms, start));
    }
    return true;
}

const struct subcommand quota_put_subcommand = {
    .name = "quota put",
    .title = "Protect units for a sales channel",
    .operands = "SKU CHANNEL",
    .summary = "Protect units of a stock level for the orders that name CHANNEL with --channel.",
    .details =
        "The units that would be available without quotas go to the active quotas in order of "
        "priority. The rest is public. An order of the channel takes the quota's share first, and "
        "then public units. No quota revokes a hold, or protects anything before it starts.\n\n"
        "This command replaces the channel's whole quota, so omitted options return to their "
        "defaults. An active quota keeps its used units; to start from 0, remove it first. A stock "
        "level can have 8 quotas, and cannot also have a backorder limit.",
    .examples = "holdfast quota put apple app --quantity 50 --cap\n"
                "holdfast quota put apple vip --quantity 10 --priority 1 --until 2h\n",
    .options = OPTIONS(
        NUMBER_OPTION("quantity", &request.command.quantity, "N", 0, LIMIT_QUANTITY,
                      "Units for the channel, including those it has used (required)",
                      .given = &has_quantity, .required = true),
        NUMBER_OPTION("priority", &request.priority, "P", 0, LIMIT_QUANTITY,
                      "If stock is short, a higher number is served first (default: 0)"),
        TEXT_OPTION("from", &from, "WHEN", LIMIT_TEXT_BYTES,
                    "Start of the quota (default: now), " MOMENT_START_HELP),
        FUTURE_OPTION("until", &request.ends_at_ms,
                      "End of the quota (default: never), " MOMENT_FUTURE_HELP),
        FLAG_OPTION("cap", &request.cap, "Limit the channel to its share; it gets no public units",
                    .excludes = "borrow"),
        FLAG_OPTION("borrow", &request.borrow,
                    "After the public units, let the channel take shares of lower priority"),
        QUOTA_WAREHOUSE_OPTION),
    .id = {"the SKU", &request.command.sku},
    .check = check_put,
    .sends = HF_PUT_QUOTA,
};

/* ---- remove ---- */

const struct subcommand quota_remove_subcommand = {
    .name = "quota remove",
    .title = "Remove a sales channel's quota",
    .operands = "SKU CHANNEL",
    .summary = "Remove a channel's quota from a stock level. The channel's holds remain.",
    .examples = "holdfast quota remove apple app\n",
    .options = OPTIONS(QUOTA_WAREHOUSE_OPTION),
    .id = {"the SKU", &request.command.sku},
    .check = take_channel,
    .sends = HF_REMOVE_QUOTA,
};

/* ---- list ---- */

static hf_v1_list_quotas_request filter = {.size = sizeof filter, .page_size = LIMIT_PAGE_ROWS};

/* The prefixes '>', '?' and '~' are formatting flags; see struct table in output/table.h. */
static const char *const headings[] = {"SKU",       ">WH",    "CHANNEL", ">PRIORITY",
                                       ">QUANTITY", ">USED",  ">SHARE",  ">AVAILABLE",
                                       "?FROM",     "?UNTIL", "?~NOTE",  NULL};

static void tabulate_time(struct table *table, int64_t time_ms)
{
    char time[READABLE_BYTES];
    table_text(table, time_ms != 0 ? readable_local_time(time_ms, time) : "");
}

static void tabulate_quota(struct table *table, const hf_v1_quota *quota)
{
    table_text(table, quota->sku);
    table_uint(table, quota->warehouse);
    table_text(table, quota->channel);
    table_int(table, quota->priority);
    table_int(table, quota->quantity);
    table_int(table, quota->used);
    table_int(table, quota->share);
    table_int(table, quota->available);
    tabulate_time(table, quota->starts_at_ms);
    tabulate_time(table, quota->ends_at_ms);
    table_texts(table, (const char *[]){quota->active ? "" : "inactive", quota->cap ? "cap" : "",
                                        quota->borrow ? "borrow" : "", NULL});
}

static hf_verdict fetch_quotas(struct cli *cli, const char *token, void *page)
{
    filter.page_token = token;
    return hf_v1_list_quotas(cli->client, &filter, &cli->reading.options, page);
}

static void print_quota(struct table *table, const void *page, size_t at)
{
    const hf_v1_list_quotas_response *list = page;
    if (table != NULL) {
        tabulate_quota(table, list->items[at]);
    } else {
        PRINT_JSON(render_quota, list->items[at]);
    }
}

const struct subcommand quota_list_subcommand = {
    .name = "quota list",
    .title = "List quotas and their use",
    .operands = "[SKU]",
    .summary = "List the quotas of all SKUs or of one, by stock level and then by priority.",
    .details = "USED is the units that the channel took while the quota was active, and still "
               "holds or has bought. SHARE is the units that the quota protects now. AVAILABLE is "
               "what a new order of the channel can reserve. An inactive quota has not started, or "
               "has ended.",
    .examples = "holdfast quota list apple\n"
                "holdfast quota list --channel app\n",
    .options = OPTIONS(TEXT_OPTION("channel", &filter.channel, "NAME", LIMIT_CHANNEL_BYTES,
                                   "Show only this sales channel"),
                       WAREHOUSE_OPTION("warehouse", &filter.warehouse,
                                        "Show only this warehouse (default: all)")),
    .id = {"the SKU", &filter.sku},
    .reads = true,
    .list = &(const struct listing){fetch_quotas, headings, print_quota, NULL},
};
