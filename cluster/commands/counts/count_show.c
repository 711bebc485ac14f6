/*
 * count_show.c - `holdfast count show|list`: the variance report, and which stocktakings there are.
 */
#include "count_show.h"

#include <inttypes.h>
#include <stdio.h>

#include "cli/pages.h"
#include "cli/reading.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/table.h"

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

/* All of them, or this one. */
static void show_counts(struct verb *verb, const char *only, struct reading *reading)
{
    struct pages pages = pages_of(verb, reading, stdout);
    struct table table;
    hf_count_list *page;
    table_begin(&table, stdout, count_headings);
    while (pages_next(&pages)) {
        verb_wait(verb);
        hf_verdict verdict = verb_waited(
            verb, only != NULL ? hf_get_count(verb->client, only, &reading->options, &page)
                               : hf_list_counts(verb->client, LIMIT_PAGE_ROWS, pages.token,
                                                &reading->options, &page));
        if (PAGES_TAKE(&pages, verdict, page)) {
            PAGES_PRINT(&pages, &table, page, tabulate_count, render_count);
        } else if (verdict > 0) {
            verb_fail(verb, EXIT_CODE_REFUSED, "%s: the count does not exist or was purged",
                      hf_verdict_name(verdict));
        }
    }
    table_free(&table);
}

int verb_count_list(int argc, char **argv)
{
    struct verb verb = {0};
    struct reading reading = {0};
    const struct command_option options[] = {
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "count list",
        .operands = "",
        .summary = "List the counts (stocktakes) of the last 90 days, open and closed.",
        .examples = "holdfast count list\n",
        .options = options,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (verb_connect(&verb)) {
        reading_begin(&reading);
        show_counts(&verb, NULL, &reading);
        reading_end(&verb, &reading);
    }
    return verb_end(&verb);
}

/* ---- the variance report ---- */

static const char *const line_headings[] = {"SKU",         ">EXPECTED",    ">COUNTED",
                                            ">DIFFERENCE", ">ON HAND NOW", "+COUNTED AT",
                                            "?BY",         "?~",           NULL};

static void tabulate_counted(struct table *table, const hf_counted_line *line)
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
    table_text(table, line->posted  ? "posted"
                      : line->stale ? "changed since counted; recount"
                                    : "");
}

/* What a report comes to. Sums that outgrow a number stay at its end. */
struct sums {
    uint64_t different;
    int64_t surplus;
    int64_t shortage;
};

static void add_up(int64_t *sum, int64_t units)
{
    *sum = units > INT64_MAX - *sum ? INT64_MAX : *sum + units;
}

static void print_lines(const struct verb *verb, const hf_counted_list *list, struct table *table,
                        struct sums *sums)
{
    struct buffer text = {0};
    for (size_t i = 0; i < list->count; i++) {
        const hf_counted_line *line = &list->items[i];
        sums->different += line->difference != 0;
        add_up(line->difference > 0 ? &sums->surplus : &sums->shortage,
               line->difference > 0 ? line->difference : -line->difference);
        if (verb->output == OUTPUT_TABLE) {
            tabulate_counted(table, line);
            continue;
        }
        struct json json = json_into(&text);
        render_counted_line(&json, line);
        verb_print_line(&text);
    }
    if (verb->output == OUTPUT_TABLE) {
        table_flush(table);
    }
    buffer_free(&text);
}

static void show_lines(struct verb *verb, const char *id, hf_count_lines which,
                       struct reading *reading, struct sums *sums)
{
    struct pages pages = pages_of(verb, reading, stdout);
    struct table table;
    hf_counted_list *page;
    table_begin(&table, stdout, line_headings);
    while (pages_next(&pages)) {
        verb_wait(verb);
        hf_verdict verdict =
            verb_waited(verb, hf_list_count_lines(verb->client, id, which, LIMIT_PAGE_ROWS,
                                                  pages.token, &reading->options, &page));
        if (PAGES_TAKE(&pages, verdict, page)) {
            print_lines(verb, page, &table, sums);
        }
    }
    table_free(&table);
}

static void tell_sums(const struct sums *sums)
{
    char different[READABLE_BYTES];
    char surplus[READABLE_BYTES];
    char shortage[READABLE_BYTES];
    if (sums->different == 0) {
        puts("no differences");
        return;
    }
    printf("SKUs with differences: %s; surplus units: %s, missing units: %s\n",
           readable_number((int64_t)sums->different, different),
           readable_number(sums->surplus, surplus), readable_number(sums->shortage, shortage));
}

int verb_count_show(int argc, char **argv)
{
    struct verb verb = {0};
    struct reading reading = {0};
    bool different = false;
    bool to_count = false;
    const char *id;
    const struct command_option options[] = {
        {.kind = OPTION_FLAG,
         .name = "different",
         .target = &different,
         .help = "Show only SKUs whose counted quantity differs from the expected one"},
        {.kind = OPTION_FLAG,
         .name = "to-count",
         .target = &to_count,
         .help = "Show only SKUs that have not been counted"},
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "count show",
        .operands = "COUNT",
        .summary = "Show the expected and counted quantity of each SKU in a count. Exits with "
                   "status 1 if the count is not found.",
        .details = "EXPECTED is the quantity on hand at the time of counting. DIFFERENCE is what "
                   "count post adds to ON HAND NOW. --wide adds the time of counting. In JSON "
                   "output, the first line describes the count.",
        .examples = "holdfast count show aisle-7 --different\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (different && to_count) {
        verb_misused(&verb, "--different and --to-count cannot be used together");
    } else if (take_count_id(&verb, &id) && verb_connect(&verb)) {
        struct sums sums = {0};
        reading_begin(&reading);
        show_counts(&verb, id, &reading);
        if (verb.exit_code == EXIT_CODE_DONE) {
            show_lines(&verb, id,
                       to_count    ? HF_LINES_TO_COUNT
                       : different ? HF_LINES_DIFFERENT
                                   : HF_LINES_COUNTED,
                       &reading, &sums);
        }
        if (verb.exit_code == EXIT_CODE_DONE && verb.output == OUTPUT_TABLE && !to_count) {
            tell_sums(&sums);
        }
        reading_end(&verb, &reading);
    }
    return verb_end(&verb);
}
