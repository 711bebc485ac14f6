/*
 * report_pages.c - fetches a report page by page, and prints its rows and totals. See
 * report_pages.h.
 */
#include "report_pages.h"

#include <ctype.h>
#include <stdarg.h>

#include "output/readable.h"

/* The number of rows that a table shows without --limit. */
enum { TABLE_ROWS = 20 };
constexpr size_t REMARK_BYTES = 512;

/* The values of --by. The "time basis" decides which time places a movement in the report's period:
 * when the ledger booked the movement, or when it occurred. */
const char *const report_time_bases[] = {"booked", "occurred", NULL};
struct report_options report_options = {.request.size = sizeof report_options.request};

struct report_run {
    const struct report_view *view;
    bool is_complete;
};

bool report_check_period(struct cli *cli)
{
    hf_v1_get_report_request *query = &report_options.request;
    query->by_occurred = report_options.time_basis == REPORT_BY_OCCURRED;
    return parse_period_options(cli, &report_options.period, &query->since_ms, &query->until_ms);
}

uint64_t report_wanted_rows(const struct report_output *output, bool needs_all_rows)
{
    if (report_options.totals_only) {
        return 0;
    }
    if (report_options.has_limit) {
        return report_options.limit > 0 ? (uint64_t)report_options.limit : UINT64_MAX;
    }
    return output->table != NULL && !needs_all_rows ? TABLE_ROWS : UINT64_MAX;
}

void report_explain_limit(uint64_t shown, uint64_t rows)
{
    char first[READABLE_BYTES];
    char second[READABLE_BYTES];
    if (shown < rows && !report_options.totals_only) {
        printf("Showing %s of %s rows; --limit 0 shows all.\n",
               readable_number((int64_t)shown, first), readable_number((int64_t)rows, second));
    }
}

void report_remark(struct report_output *output, const char *format, ...)
{
    char text[REMARK_BYTES];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (output->table != nullptr) {
        printf("%c%s.\n", toupper((unsigned char)text[0]), text + 1);
    } else {
        stdout_flush();
        cli_note(output->cli, "%s", text);
    }
}

static void write_row(struct report_output *output, const struct report_view *view,
                      const hf_v1_report_row *row)
{
    report_text(output, view->kind == HF_V1_REPORT_KIND_ACCURACY ? row->count_id : row->sku);
    view->write(output, row);
    if (view->take != NULL) {
        view->take(row);
    }
}

static void write_footer(struct report_output *output, const struct report_view *view,
                         const hf_v1_get_report_response *page, uint64_t shown)
{
    char first[READABLE_BYTES];
    if (report_begin_totals(output, report_options.totals_only)) {
        report_text(output, output->table != NULL ? "(total)" : "");
        view->write(output, page->totals);
    }
    if (output->table != NULL) {
        table_flush(output->table);
    }
    report_print_period(output, page->since_ms, page->until_ms, page->by_occurred);
    if (output->table != NULL) {
        report_explain_limit(shown, page->row_count);
        if (view->explain != NULL) {
            view->explain(page);
        }
    }
    if (page->incomplete_until_ms != 0) {
        stdout_flush();
        cli_note(output->cli, "%s only after %s, so the figures cover only that part of the period",
                 view->kind == HF_V1_REPORT_KIND_ACCURACY ? "counts are retained"
                                                          : "history is retained",
                 readable_time(page->incomplete_until_ms, first));
    }
}

static void write_pages(struct report_output *output, void *context)
{
    struct report_run *report_run = context;
    const struct report_view *view = report_run->view;
    struct cli *cli = output->cli;
    hf_v1_get_report_request *query = &report_options.request;
    struct pages pages = pages_of(cli, output->out);
    uint64_t wanted = report_wanted_rows(output, view->needs_all_rows);
    uint64_t shown = 0;
    query->kind = view->kind;
    while (pages_next(&pages)) {
        /* With --totals, `wanted` is 0. Request one row anyway, because the totals arrive only as
         * part of a page. */
        uint64_t left = wanted > shown ? wanted - shown : 1;
        hf_v1_get_report_response *page;
        query->max_rows = left < LIMIT_REPORT_ROWS ? (int32_t)left : LIMIT_REPORT_ROWS;
        query->page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_get_report(cli->client, query, &cli->reading.options, &page));
        if (!pages_accept(&pages, verdict, page)) {
            pages.more = false;
            continue;
        }
        for (size_t i = 0; i < page->count && shown < wanted; i++, shown++) {
            write_row(output, view, page->items[i]);
        }
        pages.more = pages.more && shown < wanted;
        if (!pages.more) {
            write_footer(output, view, page, shown);
            report_run->is_complete = true;
        } else if (output->table != NULL) {
            table_flush(output->table);
        }
    }
}

bool report_show(struct cli *cli, const struct report_view *view)
{
    struct report_run report_run = {.view = view};
    report_output_run(cli, view->columns, write_pages, &report_run);
    stdout_flush();
    return report_run.is_complete && cli->exit_code == EXIT_CODE_DONE;
}
