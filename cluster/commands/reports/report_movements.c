/*
 * report_movements.c - `holdfast report movements`: the opening stock, the movements by cause and
 * the closing stock of a period. It reads all pages even if it shows few rows, to sum the totals.
 */
#include <inttypes.h>
#include <stdckdint.h>

#include "cost_file.h"
#include "cut_off.h"
#include "movement_output.h"
#include "output/readable.h"
#include "report_pages.h"

enum { MAX_TOTAL_REASONS = 1000, FOOTER_REASONS = 12 };
#define OTHER_REASONS "(other)"

static struct cost_file source = COST_FILE_DEFAULTS;
static struct movement_layout layout;

struct movement_run {
    struct report_output *output;
    uint64_t wanted_rows;
    uint64_t rows;
    struct movement_line totals;
    struct id_table reasons;
    struct reason_line reason_totals[MAX_TOTAL_REASONS + 1]; /* by their number in `reasons` */
    struct finality finality;
    int64_t shortfall; /* the negative closing quantities, as a positive sum */
    signed_money shortfall_value;
    uint64_t levels_without_cost;
    bool overflowed;
};

#define ADD(run, sum, part) ((run)->overflowed |= ckd_add(&(sum), sum, part))

static signed_money value_of(const struct movement_subject *subject, int64_t units)
{
    return subject->unit_cost != NULL ? (signed_money)*subject->unit_cost * units : 0;
}

static void add_reason(struct movement_run *run, const struct movement_subject *subject,
                       const hf_v1_reason_units *units)
{
    const char *reason = units->reason[0] != '\0' ? units->reason : OTHER_REASONS;
    const struct reason_line line = {units->added, units->removed,
                                     value_of(subject, units->added + units->removed)};
    uint32_t number;
    if (!id_table_find(&run->reasons, bytes_of_string(reason), &number)) {
        bool has_room = run->reasons.count < MAX_TOTAL_REASONS;
        number = id_table_add(&run->reasons, bytes_of_string(has_room ? reason : OTHER_REASONS));
    }
    ADD(run, run->reason_totals[number].added, line.added);
    ADD(run, run->reason_totals[number].removed, line.removed);
    ADD(run, run->reason_totals[number].value, line.value);
    if (layout.by_reason && run->rows++ < run->wanted_rows) {
        movement_write_reason(run->output, layout, subject, reason, &line);
    }
}

/* Fills in the figures of `line` that are not part of its sum, and adds them to the totals. */
static void add_other_figures(struct movement_run *run, const struct movement_subject *subject,
                              const hf_v1_movement_summary *summary, struct movement_line *line)
{
    int64_t shortfall = summary->closing < 0 ? -summary->closing : 0;
    line->is_final = cut_off_is_final((struct finality){
        .final_ms = run->finality.final_ms, .provisional_levels = summary->provisional_levels});
    line->late_added = summary->late_added;
    line->late_removed = summary->late_removed;
    line->lost = summary->lost_in_transit;
    line->lost_value = value_of(subject, line->lost);
    run->finality.provisional_levels += summary->provisional_levels;
    ADD(run, run->totals.late_added, line->late_added);
    ADD(run, run->totals.late_removed, line->late_removed);
    ADD(run, run->totals.lost, line->lost);
    ADD(run, run->totals.lost_value, line->lost_value);
    ADD(run, run->shortfall, shortfall);
    ADD(run, run->shortfall_value, value_of(subject, shortfall));
}

static void add_level(struct movement_run *run, const hf_v1_report_row *row)
{
    const hf_v1_movement_summary *summary = row->movements;
    money cost;
    bool has_cost = layout.has_costs && unit_costs_find(&source.costs, row->sku, &cost);
    const struct movement_subject subject = {row->sku, row->warehouse, row->name, has_cost,
                                             has_cost ? &cost : NULL};
#define X(name, heading) summary->name,
    struct movement_line line = {.units = {MOVEMENT_FIGURES(X)},
                                 .estimated_levels = summary->estimated_levels};
#undef X
    for (int i = 0; i < FIGURE_COUNT; i++) {
        line.values[i] = value_of(&subject, line.units[i]);
        ADD(run, run->totals.units[i], line.units[i]);
        ADD(run, run->totals.values[i], line.values[i]);
    }
    run->totals.estimated_levels += line.estimated_levels;
    add_other_figures(run, &subject, summary, &line);
    run->levels_without_cost +=
        layout.has_costs && !has_cost && (!layout.by_reason || summary->reasons_count > 0);
    for (size_t i = 0; i < summary->reasons_count; i++) {
        add_reason(run, &subject, summary->reasons[i]);
    }
    if (!layout.by_reason && run->rows++ < run->wanted_rows) {
        movement_write_line(run->output, layout, &subject, &line);
    }
}

static void write_totals(const struct movement_run *run)
{
    const struct movement_subject subject = {.sku = layout.is_table ? "(total)" : "",
                                             .warehouse = report_options.request.warehouse,
                                             .name = "",
                                             .has_values = true};
    for (uint32_t i = 0; layout.by_reason && i < run->reasons.count; i++) {
        movement_write_reason(run->output, layout, &subject, id_table_text(&run->reasons, i),
                              &run->reason_totals[i]);
    }
    if (!layout.by_reason) {
        movement_write_line(run->output, layout, &subject, &run->totals);
    }
    if (!layout.by_reason && layout.is_table && layout.has_costs) {
        movement_write_values(run->output, &run->totals);
    }
}

static void print_reasons(const struct movement_run *run)
{
    struct buffer text = {0};
    for (uint32_t i = 0; i < run->reasons.count && i < FOOTER_REASONS; i++) {
        const struct reason_line *line = &run->reason_totals[i];
        char number[READABLE_BYTES];
        buffer_printf(&text, "%s", i == 0 ? "Adjustments: " : ", ");
        append_name(&text, id_table_bytes(&run->reasons, i));
        if (line->added != 0) {
            buffer_printf(&text, " +%s", readable_number(line->added, number));
        }
        if (line->removed != 0) {
            buffer_printf(&text, " %s", readable_number(line->removed, number));
        }
    }
    if (text.len > 0) {
        printf("%.*s%s\n", (int)text.len, (const char *)text.data,
               run->reasons.count > FOOTER_REASONS ? " and more; --reasons lists all" : "");
    }
    buffer_free(&text);
}

static void print_remarks(const struct movement_run *run)
{
    char first[READABLE_BYTES];
    char second[MONEY_TEXT_BYTES];
    if ((run->totals.late_added | run->totals.late_removed) != 0) {
        report_remark(run->output,
                      "the cut-off moved in changes that occurred before this period; units added: "
                      "%s, units removed: %s",
                      readable_number(run->totals.late_added, first),
                      readable_number(-run->totals.late_removed, second));
    }
    if (run->shortfall != 0) {
        report_remark(run->output,
                      "the closing total is net of a shortfall of %s %s%s%s, which report value "
                      "shows separately",
                      readable_number(run->shortfall, first),
                      readable_plural((uint64_t)run->shortfall, "unit", "units"),
                      layout.has_costs ? " worth " : "",
                      layout.has_costs ? signed_money_text(run->shortfall_value, second) : "");
    }
}

static void write_footer(const struct movement_run *run, const hf_v1_get_report_response *page)
{
    struct report_output *output = run->output;
    uint64_t estimated = run->totals.estimated_levels;
    if (report_begin_totals(output, report_options.totals_only)) {
        write_totals(run);
    }
    if (layout.is_table) {
        table_flush(output->table);
    }
    report_print_period(output, page->since_ms, page->until_ms, page->by_occurred);
    cut_off_print(output, run->finality);
    if (!layout.by_reason) {
        print_remarks(run);
    }
    if (layout.is_table) {
        report_explain_limit(run->wanted_rows, run->rows);
    }
    if (layout.is_table && !layout.by_reason) {
        print_reasons(run);
    }
    if (layout.is_table && !layout.by_reason && run->totals.units[FIGURE_unknown_receipts] != 0) {
        printf("RECEIVED: deliveries and transfers in that were booked before ledger version 7.\n");
    }
    if (estimated > 0 && !layout.by_reason) {
        stdout_flush();
        cli_note(output->cli,
                 "the quantities of %" PRIu64 " stock %s are estimated, because the history does "
                 "not show whether a correction belongs to this period",
                 estimated, readable_plural(estimated, "level", "levels"));
    }
    cost_file_note_missing(&source, output->cli, run->levels_without_cost);
}

static void write_pages(struct report_output *output, void *)
{
    struct cli *cli = output->cli;
    struct movement_run run = {.output = output, .wanted_rows = report_wanted_rows(output, false)};
    hf_v1_get_report_request *query = &report_options.request;
    struct pages pages = pages_of(cli, output->out);
    query->kind = HF_V1_REPORT_KIND_MOVEMENTS;
    query->max_rows = LIMIT_REPORT_ROWS;
    while (pages_next(&pages)) {
        hf_v1_get_report_response *page;
        query->page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_get_report(cli->client, query, &cli->reading.options, &page));
        if (!pages_accept(&pages, verdict, page)) {
            continue;
        }
        run.finality.final_ms = page->final_at_ms;
        for (size_t i = 0; i < page->count; i++) {
            add_level(&run, page->items[i]);
        }
        run.totals.is_final = cut_off_is_final(run.finality);
        if (run.overflowed) {
            cli_fail(cli, EXIT_CODE_USAGE, "a total is too large; check the quantities and costs");
            pages.more = false;
        } else if (!pages.more) {
            write_footer(&run, page);
        } else if (layout.is_table && run.rows < run.wanted_rows) {
            table_flush(output->table);
        }
    }
    id_table_free(&run.reasons);
}

static bool check(struct cli *cli)
{
    return cut_off_check(cli) && report_check_period(cli);
}

static void run_movements(struct cli *cli)
{
    struct report_column columns[REPORT_MAX_COLUMNS + 1];
    layout.is_table = report_is_table(cli);
    layout.has_costs = source.path != NULL;
    movement_columns(layout, columns);
    if (cost_file_read(&source, cli)) {
        report_output_run(cli, columns, write_pages, NULL);
    }
    cost_file_free(&source);
}

const struct subcommand report_movements_subcommand = {
    .name = "report movements",
    .title = "Show opening stock, movements and closing stock",
    .operands = "[FILE]",
    .summary = "Show each stock level's opening quantity, its movements by cause, and its closing "
               "quantity. The default period is the last 30 days.",
    .details = "All figures are signed, so each row adds up, and a shortfall is a negative "
               "quantity. DELIVERED is from suppliers; IN and OUT are transfers. COUNTS, SETS and "
               "OFFSETS are corrections: by counts, by sets and imports, and by undos and offsets "
               "of late movements. By occurrence, an offset is part of the count or set that it "
               "corrects. LOST IN TRANSIT is outside the sum. A table hides empty "
               "columns.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report movements --month 2026-12 --by occurred --cut-off 5d\n"
                "holdfast report movements --month 2026-12 --costs costs.csv december.csv\n"
                "holdfast report movements --since 7d --reasons\n",
    .options =
        OPTIONS(REPORT_UNRANKED_OPTIONS, REPORT_BY_OPTION, REPORT_CUT_OFF_OPTION,
                FLAG_OPTION("reasons", &layout.by_reason, "List the adjustments by reason instead"),
                TEXT_OPTION("costs", &source.path, "COSTS", 4096,
                            "Add the values, with this file of unit costs"),
                TABLE_INPUT_OPTIONS(source.input)),
    .timeout_ms = REPORT_TIMEOUT_MS,
    .check = check,
    .reads = true,
    .run = run_movements,
};
