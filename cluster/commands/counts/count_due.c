/*
 * count_due.c - `holdfast count due`: finds the stock levels that are due for a cycle count, which
 * is a periodic physical count. It lists them, or opens a count in each warehouse.
 *
 * The interval between counts depends on the SKU's ABC class. Class A has the SKUs with the highest
 * sales, and class C those with the lowest.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

#include "cli/change.h"
#include "commands/reports/abc_ranking.h"
#include "commands/reports/report_pages.h"
#include "output/readable.h"
#include "recent_counts.h"
#include "warehouse_sales.h"

#define DAY_MS             INT64_C(86400000)
#define COUNT_RETENTION_MS (90 * DAY_MS)
#define MAX_INTERVAL_MS    (3660 * DAY_MS)

static int64_t interval_ms[ABC_CLASSES] = {30 * DAY_MS, 90 * DAY_MS, 365 * DAY_MS};
static int64_t limit = LIMIT_LINES;
static bool should_open;
static struct cost_file costs = COST_FILE_DEFAULTS;

struct level {
    char *sku;
    uint32_t warehouse;
    int64_t on_hand;
    int64_t created_at_ms;
    /* The time of the last count or SetStock. If there was none, the time of the level's
     * creation. */
    int64_t set_at_ms;
    /* Set by classify and select_due */
    enum abc_class abc_class;
    /* The time of the last posted count, or 0 if the ledger retains none. */
    int64_t counted_at_ms;
    int64_t due_at_ms;
};

/* The stock levels of one warehouse. `levels` points into plan.levels. */
struct warehouse_plan {
    struct level *levels;
    size_t count;
};

struct plan {
    struct cli *cli;
    int64_t now_ms;
    struct recent_counts counts;
    struct warehouse_sales sales;
    struct buffer levels; /* an array of struct level */
    /* An array of struct warehouse_plan. Each element covers only the levels to count. */
    struct buffer warehouses;
};

/* ---- reading the stock levels ---- */

static bool read_levels(struct plan *plan)
{
    struct cli *cli = plan->cli;
    struct pages pages = pages_of(cli, NULL);
    while (pages_next(&pages)) {
        const hf_v1_list_stock_request query = {.size = sizeof query,
                                                .page_size = LIMIT_PAGE_ROWS,
                                                .page_token = pages.token,
                                                .warehouse = report_options.request.warehouse};
        hf_v1_list_stock_response *page;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_stock(cli->client, &query, &cli->reading.options, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            const hf_v1_stock *stock = page->items[i];
            const struct level level = {.sku = memory_strdup(stock->sku),
                                        .warehouse = stock->warehouse,
                                        .on_hand = stock->on_hand,
                                        .created_at_ms = stock->created_at_ms,
                                        .set_at_ms = stock->counted_at_ms != 0
                                                         ? stock->counted_at_ms
                                                         : stock->created_at_ms};
            buffer_append(&plan->levels, &level, sizeof level);
        }
    }
    return cli->exit_code == EXIT_CODE_DONE;
}

static int compare_numbers(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

static int compare_by_warehouse(const void *a, const void *b)
{
    return compare_numbers(((const struct level *)a)->warehouse,
                           ((const struct level *)b)->warehouse);
}

static int compare_by_sku(const void *a, const void *b)
{
    return strcmp(((const struct level *)a)->sku, ((const struct level *)b)->sku);
}

static int compare_by_urgency(const void *a, const void *b)
{
    const struct level *first = a;
    const struct level *second = b;
    if (first->due_at_ms != second->due_at_ms) {
        return compare_numbers(first->due_at_ms, second->due_at_ms);
    }
    if (first->abc_class != second->abc_class) {
        return compare_numbers(first->abc_class, second->abc_class);
    }
    return compare_by_sku(a, b);
}

/* ---- choosing what to count ---- */

/* Sets the class of each stock level, from the sales of its warehouse. */
static bool classify(struct plan *plan, struct warehouse_plan *warehouse)
{
    struct abc_ranking *ranking = warehouse_sales_of(&plan->sales, warehouse->levels[0].warehouse);
    bool ok = abc_ranking_classify(ranking, plan->cli, &costs);
    qsort(warehouse->levels, warehouse->count, sizeof(struct level), compare_by_sku);
    for (size_t i = 0; i < warehouse->count; i++) {
        warehouse->levels[i].abc_class = ABC_C;
    }
    for (size_t i = 0; i < ranking->count; i++) {
        const struct level key = {.sku = ranking->skus[i].sku};
        struct level *level =
            bsearch(&key, warehouse->levels, warehouse->count, sizeof key, compare_by_sku);
        if (level != NULL) {
            level->abc_class = ranking->skus[i].abc_class;
        }
    }
    return ok;
}

/* Returns the time at which the stock level is due for its next count, or 0 if it is overdue and
 * the due time is unknown. */
static int64_t due_time_ms(const struct level *level)
{
    int64_t interval = interval_ms[level->abc_class];
    if (level->counted_at_ms != 0) {
        return level->counted_at_ms + interval;
    }
    /* The ledger retains no count of this stock level, so any count is older than
     * COUNT_RETENTION_MS. With an interval no longer than that, the level is certainly overdue.
     * With a longer interval, the best available starting point is set_at_ms. */
    return interval <= COUNT_RETENTION_MS ? 0 : level->set_at_ms + interval;
}

/* Returns true if only set_at_ms keeps the stock level from being due. A feed sets that time too.
 */
static bool may_be_due(const struct level *level, int64_t now_ms)
{
    return level->counted_at_ms == 0 && level->due_at_ms > now_ms &&
           level->created_at_ms + interval_ms[level->abc_class] <= now_ms;
}

static void report_doubtful(const struct plan *plan, uint32_t warehouse,
                            const size_t doubtful[ABC_CLASSES])
{
    for (int i = 0; i < ABC_CLASSES; i++) {
        if (doubtful[i] > 0) {
            cli_note(plan->cli,
                     "warehouse %" PRIu32 ": cannot tell a count from a feed for %zu %s of class "
                     "%s; to list all without a count in the last 90 days, use --every-%c 90d",
                     warehouse, doubtful[i],
                     readable_plural(doubtful[i], "stock level", "stock levels"),
                     abc_class_names[i], 'a' + i);
        }
    }
}

/* Sorts the warehouse's stock levels, most overdue first. Then reduces warehouse->count so that it
 * covers only the levels that are due, and no more than --limit. */
static void select_due(const struct plan *plan, struct warehouse_plan *warehouse)
{
    uint32_t number = warehouse->levels[0].warehouse;
    size_t due = 0;
    size_t in_open_counts = 0;
    size_t doubtful[ABC_CLASSES] = {0};
    for (size_t i = 0; i < warehouse->count; i++) {
        struct level *level = &warehouse->levels[i];
        struct counted_level counted = recent_counts_of(&plan->counts, level->sku, number);
        level->counted_at_ms = counted.counted_at_ms;
        level->due_at_ms = due_time_ms(level);
        /* Skip a level that is already being counted. INT64_MAX sorts it last. */
        if (level->due_at_ms <= plan->now_ms && counted.is_in_open_count) {
            level->due_at_ms = INT64_MAX;
            in_open_counts++;
        }
        due += level->due_at_ms <= plan->now_ms;
        doubtful[level->abc_class] += !counted.is_in_open_count && may_be_due(level, plan->now_ms);
    }
    qsort(warehouse->levels, warehouse->count, sizeof(struct level), compare_by_urgency);
    warehouse->count = due < (size_t)limit ? due : (size_t)limit;
    report_doubtful(plan, number, doubtful);
    if (in_open_counts > 0) {
        cli_note(plan->cli, "warehouse %" PRIu32 ": skipped %zu due %s already in an open count",
                 number, in_open_counts, readable_plural(in_open_counts, "SKU", "SKUs"));
    }
    if (due > warehouse->count) {
        cli_note(plan->cli, "warehouse %" PRIu32 ": %zu SKUs are due, but --limit is %zu", number,
                 due, warehouse->count);
    }
}

static bool plan_warehouses(struct plan *plan)
{
    struct level *levels = (void *)plan->levels.data;
    size_t count = plan->levels.len / sizeof *levels;
    if (count == 0) {
        return true;
    }
    const hf_stock_key any_level = {.sku = levels[0].sku, .warehouse = levels[0].warehouse};
    if (!warehouse_sales_read(&plan->sales, plan->cli, report_options.request, any_level)) {
        return false;
    }
    qsort(levels, count, sizeof *levels, compare_by_warehouse);
    size_t end = 0;
    for (size_t first = 0; first < count; first = end) {
        while (end < count && levels[end].warehouse == levels[first].warehouse) {
            end++;
        }
        struct warehouse_plan warehouse = {.levels = &levels[first], .count = end - first};
        if (!classify(plan, &warehouse)) {
            return false;
        }
        select_due(plan, &warehouse);
        if (warehouse.count > 0) {
            buffer_append(&plan->warehouses, &warehouse, sizeof warehouse);
        }
    }
    return true;
}

static const struct warehouse_plan *warehouses_of(const struct plan *plan, size_t *count)
{
    *count = plan->warehouses.len / sizeof(struct warehouse_plan);
    return (const void *)plan->warehouses.data;
}

static void plan_free(struct plan *plan)
{
    struct level *levels = (void *)plan->levels.data;
    for (size_t i = 0; i < plan->levels.len / sizeof *levels; i++) {
        free(levels[i].sku);
    }
    buffer_free(&plan->levels);
    buffer_free(&plan->warehouses);
    recent_counts_free(&plan->counts);
    warehouse_sales_free(&plan->sales);
}

/* ---- listing and opening ---- */

/* Formats the local date, such as 2026-11-20. */
static const char *date_text(int64_t time_ms, char text[READABLE_BYTES])
{
    time_t seconds = (time_t)(time_ms / 1000);
    struct tm local = {0};
    (void)localtime_r(&seconds, &local); /* cannot fail for a time of the ledger */
    (void)strftime(text, READABLE_BYTES, "%Y-%m-%d", &local);
    return text;
}

static void write_rows(struct report_output *output, void *plan)
{
    size_t count;
    const struct warehouse_plan *warehouses = warehouses_of(plan, &count);
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < warehouses[i].count; k++) {
            const struct level *level = &warehouses[i].levels[k];
            char date[READABLE_BYTES];
            report_text(output, level->sku);
            report_warehouse(output, level->warehouse);
            report_text(output, abc_class_names[level->abc_class]);
            report_int(output, level->on_hand);
            if (level->counted_at_ms != 0) {
                report_date(output, date_text(level->counted_at_ms, date));
            } else {
                report_none(output);
            }
        }
    }
    if (output->table != NULL) {
        table_flush(output->table);
    }
}

/* Opens the count for one warehouse. The count id contains the date, so a scheduled job that runs
 * twice on one day opens only one count. */
static void open_count(const struct plan *plan, const struct warehouse_plan *warehouse)
{
    uint32_t number = warehouse->levels[0].warehouse;
    char date[READABLE_BYTES];
    char id[2 * READABLE_BYTES];
    snprintf(id, sizeof id, "cycle-%s-w%" PRIu32, date_text(plan->now_ms, date), number);
    if (recent_counts_have_id(&plan->counts, id)) {
        cli_note(plan->cli, "count %s already exists; the remaining SKUs wait for another day", id);
        return;
    }
    hf_line *lines = memory_zalloc(warehouse->count * sizeof *lines);
    for (size_t i = 0; i < warehouse->count; i++) {
        lines[i].sku = warehouse->levels[i].sku;
    }
    hf_request open = HF_REQUEST(HF_OPEN_COUNT);
    open.count_id = id;
    open.command.warehouse = number;
    open.command.lines = lines;
    open.command.line_count = warehouse->count;
    open.command.reason = "cycle count";
    change_run_request(plan->cli, &open);
    free(lines);
}

static void open_counts(const struct plan *plan)
{
    size_t count;
    const struct warehouse_plan *warehouses = warehouses_of(plan, &count);
    if (count == 0) {
        cli_note(plan->cli, "nothing is due; no count was opened");
    }
    /* A refusal in one warehouse must not keep the others from being counted. */
    enum exit_code first_failure = EXIT_CODE_DONE;
    for (size_t i = 0; i < count; i++) {
        open_count(plan, &warehouses[i]);
        if (first_failure == EXIT_CODE_DONE) {
            first_failure = plan->cli->exit_code;
        }
    }
    plan->cli->exit_code = first_failure;
}

static bool check(struct cli *cli)
{
    if (should_open && cli->arguments.operand_count > 0) {
        return cli_usage_error(cli, "--open writes no file; use count show to list a count's SKUs");
    }
    return report_check_period(cli);
}

static void run(struct cli *cli)
{
    static const struct report_column columns[] = {
        {"sku", "SKU"},          {"warehouse", ">WAREHOUSE"},   {"abc_class", "CLASS"},
        {"on_hand", ">ON HAND"}, {"last_count", "?LAST COUNT"}, {NULL, NULL}};
    struct plan plan = {.cli = cli, .now_ms = clock_wall_ms()};
    bool is_planned = cost_file_read(&costs, cli) && read_levels(&plan) &&
                      recent_counts_read(&plan.counts, cli, report_options.request.warehouse) &&
                      plan_warehouses(&plan);
    cli->reading.has_rows = plan.levels.len > 0; /* the list of counts covers all warehouses */
    if (is_planned && should_open) {
        open_counts(&plan);
    } else if (is_planned) {
        report_output_run(cli, columns, write_rows, &plan);
    }
    plan_free(&plan);
    cost_file_free(&costs);
}

#define INTERVAL_OPTION(name, abc_class, letter)                                                   \
    DURATION_OPTION(name, &interval_ms[abc_class], 1, MAX_INTERVAL_MS,                             \
                    "Time between two counts of a SKU in class " letter, .needs_unit = true)

const struct subcommand count_due_subcommand = {
    .name = "count due",
    .title = "List the SKUs that are due for a count; open it",
    .operands = "[FILE]",
    .summary = "List the stock levels that are due for a cycle count, or open a count of them.",
    .details =
        "Each warehouse's SKUs are classified as in report abc, by default from the sales of the "
        "last 30 days. A stock level is due if the interval of its class has passed since its last "
        "posted count. Retired stock levels, and those in an open count, are skipped.\n\n"
        "Counts are kept for 90 days. A stock level that is in none of them is due at once if its "
        "interval is at most 90 days. A longer interval runs from its last count or SetStock.\n\n"
        "--open opens at most one count for each warehouse and day, with the id cycle-DATE-wN, so "
        "it is safe to run on a schedule.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast count due --warehouse 1\n"
                "holdfast count due --costs costs.csv --since 365d --limit 50 --open\n",
    .options =
        OPTIONS(FLAG_OPTION("open", &should_open, "Open a count of the due SKUs in each warehouse"),
                WAREHOUSE_OPTION("warehouse", &report_options.request.warehouse,
                                 "Only this warehouse (default: all)"),
                INTERVAL_OPTION("every-a", ABC_A, "A"), INTERVAL_OPTION("every-b", ABC_B, "B"),
                INTERVAL_OPTION("every-c", ABC_C, "C"),
                NUMBER_OPTION("limit", &limit, "N", 1, LIMIT_LINES,
                              "Maximum number of SKUs in each warehouse, the most overdue first"),
                PERIOD_OPTION_TABLE(report_options.period), ABC_COSTS_OPTIONS(costs)),
    .timeout_ms = REPORT_TIMEOUT_MS,
    .check = check,
    .reads = true,
    .run = run,
};
