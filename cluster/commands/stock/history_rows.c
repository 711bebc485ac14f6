/* history_rows.c - prints history rows. See history_rows.h. */
#include "history_rows.h"

#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate.h"

void history_rows_begin(struct history_rows *rows, struct cli *cli, bool multiple_levels)
{
    *rows = (struct history_rows){.cli = cli, .multiple_levels = multiple_levels};
    table_begin(&rows->table, stdout, multiple_levels ? change_headings : history_headings);
}

void history_rows_add(struct history_rows *rows, const hf_v1_history_row *row)
{
    if (rows->cli->output == OUTPUT_TABLE) {
        tabulate_history_row(&rows->table, rows->multiple_levels, row);
        return;
    }
    PRINT_JSON(render_history_row, row);
}

void history_rows_add_page(struct history_rows *rows, const hf_history *page)
{
    for (size_t i = 0; i < page->count; i++) {
        history_rows_add(rows, hf_history_message_at(page, i));
    }
    rows->incomplete_until_ms = page->incomplete_until_ms;
}

void history_rows_flush(struct history_rows *rows)
{
    if (rows->cli->output == OUTPUT_TABLE && rows->table.cell_count > 0) {
        table_flush(&rows->table);
    }
}

void history_rows_end(struct history_rows *rows)
{
    const struct cli *cli = rows->cli;
    char time[READABLE_BYTES];
    /* An empty history still gets its headings. */
    if (cli->output == OUTPUT_TABLE && cli->exit_code == EXIT_CODE_DONE &&
        !rows->table.heading_written) {
        table_flush(&rows->table);
    }
    table_free(&rows->table);
    if (rows->incomplete_until_ms != 0) {
        stdout_flush();
        cli_note(
            cli,
            "changes up to %s may be missing: they were purged, or they were made before ledger "
            "version 2. To see changes made before version 2, list the history of one SKU",
            readable_time(rows->incomplete_until_ms, time));
    }
}

int history_row_compare(const hf_v1_history_row *left, const hf_v1_history_row *right)
{
    if (left->log_index != right->log_index) {
        return left->log_index < right->log_index ? -1 : 1;
    }
    return (left->sub > right->sub) - (left->sub < right->sub);
}
