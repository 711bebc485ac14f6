/*
 * count_show.c - `holdfast count show`, which prints the variance report of a count, and `holdfast
 * count list`. A "count" is a stocktake. The variance report compares the counted quantities with
 * those that the ledger expected.
 */

#include <inttypes.h>
#include <stdio.h>

#include "cli/subcommand.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/table.h"
#include "output/tabulate_lots.h"

/* ---- counts ---- */

static const char *const count_headings[] = {"COUNT",    ">WAREHOUSE", "STATE",  ">SKUS",
                                             ">COUNTED", ">POSTED",    "OPENED", "+?BY",
                                             "?~REASON", NULL};

static void tabulate_count(struct table *table, const hf_count *count)
{
    char time[READABLE_BYTES];
    table_text(table, count->count_id);
    table_uint(table, count->warehouse);
    table_text(table, hf_count_state_name(count->state));
    if (count->whole) {
        table_text(table, "all");
    } else {
        table_int(table, count->totals.lines);
    }
    table_int(table, count->totals.counted);
    table_int(table, count->totals.posted);
    table_text(table, readable_local_time(count->opened_at_ms, time));
    table_text(table, count->actor);
    table_text(table, count->reason);
}

static const char *count_id; /* NULL lists all counts */

/* Set by print_count, for the totals that `count show` prints last. */
static bool has_counted_lines;

static hf_verdict fetch_counts(struct cli *cli, const char *token, void *page)
{
    return count_id != NULL
               ? hf_get_count(cli->client, count_id, &cli->reading.options, page)
               : hf_list_counts(cli->client, LIMIT_PAGE_ROWS, token, &cli->reading.options, page);
}

static void print_count(struct table *table, const void *page, size_t at)
{
    const hf_count_list *list = page;
    has_counted_lines = list->items[at].totals.counted > 0;
    if (table != NULL) {
        tabulate_count(table, &list->items[at]);
    } else {
        PRINT_JSON(render_count_with_totals, &list->items[at]);
    }
}

static void report_count_not_found(struct cli *cli, hf_verdict verdict)
{
    cli_fail(cli, EXIT_CODE_REFUSED, "%s: the count does not exist or was purged",
             hf_verdict_name(verdict));
}

static const struct listing counts = {fetch_counts, count_headings, print_count,
                                      report_count_not_found};

const struct subcommand count_list_subcommand = {
    .name = "count list",
    .title = "List counts",
    .summary = "List the counts (stocktakes) of the last 90 days, open and closed.",
    .examples = "holdfast count list\n",
    .reads = true,
    .list = &counts,
};

/* ---- the variance report ---- */

static const char *const line_headings[] = {"SKU",         ">EXPECTED",    ">COUNTED",
                                            ">DIFFERENCE", ">ON HAND NOW", "+COUNTED AT",
                                            "?BY",         "?~",           NULL};

static void tabulate_counted(struct table *table, const hf_v1_counted_line *line)
{
    char time[READABLE_BYTES];
    table_text(table, line->sku);
    if (line->counted_at_ms == 0) {
        table_text(table, "");
        table_text(table, "");
        table_text(table, "");
    } else {
        table_int(table, line->expected);
        table_int(table, line->counted);
        table_change(table, line->difference);
    }
    table_int(table, line->on_hand);
    table_text(table,
               line->counted_at_ms != 0 ? readable_local_time(line->counted_at_ms, time) : "");
    table_text(table, line->actor);
    struct buffer notes = {0};
    if (line->posted) {
        buffer_printf(&notes, "posted");
    } else if (line->stale) {
        buffer_printf(&notes, "changed since counted; recount");
    }
    append_counted_lots(&notes, line);
    buffer_append(&notes, "", 1);
    table_text(table, (const char *)notes.data);
    buffer_free(&notes);
}

/* The totals of the variance report. The sums saturate at INT64_MAX. */
static struct {
    /* The number of SKUs with a difference. */
    uint64_t different;
    int64_t surplus;
    int64_t shortage;
} sums;

static void add_saturating(int64_t *sum, int64_t units)
{
    *sum = units > INT64_MAX - *sum ? INT64_MAX : *sum + units;
}

/* The options --different and --to-count. */
static bool only_different;
static bool only_uncounted;

static hf_verdict fetch_lines(struct cli *cli, const char *token, void *page)
{
    hf_count_lines which = HF_LINES_COUNTED;
    if (only_uncounted) {
        which = HF_LINES_TO_COUNT;
    } else if (only_different) {
        which = HF_LINES_DIFFERENT;
    }
    const hf_v1_list_count_lines_request list = {.size = sizeof list,
                                                 .page_size = LIMIT_PAGE_ROWS,
                                                 .page_token = token,
                                                 .count_id = count_id,
                                                 .which = which};
    return hf_v1_list_count_lines(cli->client, &list, &cli->reading.options, page);
}

static void print_line(struct table *table, const void *page, size_t at)
{
    const hf_v1_counted_line *line = ((const hf_v1_list_count_lines_response *)page)->items[at];
    if (line->difference > 0) {
        sums.different++;
        add_saturating(&sums.surplus, line->difference);
    } else if (line->difference < 0) {
        sums.different++;
        add_saturating(&sums.shortage, -line->difference);
    } else if (line->lot_differences_count > 0) {
        sums.different++;
    }
    if (table != NULL) {
        tabulate_counted(table, line);
    } else {
        PRINT_JSON(render_counted_line, line);
    }
}

static void print_totals(void)
{
    char different[READABLE_BYTES];
    char surplus[READABLE_BYTES];
    char shortage[READABLE_BYTES];
    if (sums.different == 0) {
        puts(has_counted_lines ? "no differences" : "nothing has been counted");
        return;
    }
    printf("SKUs with differences: %s; surplus units: %s, missing units: %s\n",
           readable_number((int64_t)sums.different, different),
           readable_number(sums.surplus, surplus), readable_number(sums.shortage, shortage));
}

static void run_show(struct cli *cli)
{
    listing_print(cli, &counts);
    if (cli->exit_code == EXIT_CODE_DONE) {
        listing_print(cli, &(struct listing){fetch_lines, line_headings, print_line, NULL});
    }
    if (cli->exit_code == EXIT_CODE_DONE && cli->output == OUTPUT_TABLE && !only_uncounted) {
        print_totals();
    }
}

const struct subcommand count_show_subcommand = {
    .name = "count show",
    .title = "Compare counted and expected quantities",
    .operands = "COUNT",
    .summary = "Show the expected and counted quantity of each SKU in a count. Exits with "
               "status 1 if the count is not found.",
    .details = "EXPECTED is the quantity on hand at the time of counting. DIFFERENCE is what "
               "count post adds to ON HAND NOW. --wide adds the time of counting. In JSON "
               "output, the first line describes the count.",
    .examples = "holdfast count show aisle-7 --different\n",
    .options = OPTIONS(
        FLAG_OPTION("different", &only_different,
                    "Show only SKUs whose counted quantity differs from the expected one",
                    .excludes = "to-count"),
        FLAG_OPTION("to-count", &only_uncounted, "Show only SKUs that have not been counted")),
    .id = {"the count id", &count_id},
    .reads = true,
    .run = run_show,
};
