/*
 * export.c - the code that all exports share. An export writes its
 * rows page by page, as CSV or JSON Lines, to a file or to standard output, or as a workbook.
 *
 * An export is not a snapshot. Each page shows the ledger at the time it was read, and is never
 * older than the previous page. Each row records its log index.
 *
 * The exit status is 3 if the cluster does not answer, and 2 if the file cannot be written. In both
 * cases an existing file is left unchanged.
 */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/subcommand.h"
#include "export.h"
#include "export_name.h"
#include "output/readable.h"

/* Without a byte order mark, Excel reads UTF-8 files in the local code page. */
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

void export_show_progress(const struct export *export)
{
    int64_t rows = export->rows;
    char number[READABLE_BYTES];
    if (export->file.file != NULL) {
        progress_line("%s %s written", readable_number(rows, number),
                      readable_plural((uint64_t)rows, "row", "rows"));
    }
}

hf_stock_filter export_filter = HF_STOCK_FILTER;

/* ---- lots ---- */

bool export_detect_lots(struct cli *cli, bool *has_lots)
{
    struct pages pages = pages_of(NULL, NULL);
    hf_v1_list_lots_request list = {
        .size = sizeof list, .page_size = 1, .sku_prefix = export_filter.sku_prefix};
    *has_lots = false;
    while (pages_next(&pages)) {
        hf_v1_list_lots_response *page;
        list.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_lots(cli->client, &list, &cli->reading.options, &page));
        if (pages_accept(&pages, verdict, page)) {
            *has_lots = page->count > 0;
            pages.more = pages.more && !*has_lots;
        } else if (verdict != HF_REFUSED && verdict != HF_DENIED) {
            /* HF_REFUSED means that the ledger version has no lots. HF_DENIED is reported later,
             * when the export reads its rows. */
            cli_fail_call(cli, verdict, page->message, NULL);
        }
    }
    return cli->exit_code == EXIT_CODE_DONE;
}

bool export_refuse_new_lots(struct cli *cli)
{
    return cli_fail(cli, EXIT_CODE_REFUSED,
                    "the ledger has lots that were not listed when the export began; run it again");
}

/* ---- the subcommands ---- */

bool export_as_json;

bool export_names_file(const struct cli *cli)
{
    return cli->arguments.operand_count > 0 && strcmp(cli->arguments.operands[0], "-") != 0;
}

/* Opens the output file, if one was given. cli_end finishes standard output. */
static bool open_output(struct export *export)
{
    struct error error;
    static char buffer[1 << 16]; /* stdio's own would cost a system call for every 20 rows */
    if (!export_names_file(export->cli)) {
        if (!isatty(STDOUT_FILENO)) {
            setvbuf(stdout, buffer, _IOFBF, sizeof buffer);
        }
        return true;
    }
    const char *path = export->cli->arguments.operands[0];
    if (!export_name_check(path, export->as_json, &error) ||
        !output_file_open(&export->file, path, &error) ||
        (export_name_is_gzip(path) && !output_file_compress(&export->file, &error))) {
        return cli_fail(export->cli, EXIT_CODE_USAGE, "%s", error.text);
    }
    setvbuf(export->file.file, buffer, _IOFBF, sizeof buffer);
    if (!export->as_json) {
        fputs(BYTE_ORDER_MARK, export->file.file);
    }
    return true;
}

static void close_output(struct export *export)
{
    struct cli *cli = export->cli;
    struct error error;
    progress_clear();
    if (export->file.file != nullptr) {
        if (cli->exit_code != EXIT_CODE_DONE || export->is_unneeded) {
            output_file_abandon(&export->file);
        } else if (!output_file_finish(&export->file, &error)) {
            cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
        }
    }
    if (export->finished != nullptr && cli->exit_code == EXIT_CODE_DONE) {
        export->finished(export);
    }
}

void export_run(struct cli *cli, void *user, const char *const *columns,
                void (*write)(struct export *export))
{
    struct export export = {
        .cli = cli, .user = user, .as_json = export_as_json || cli->output == OUTPUT_JSON};
    if (!open_output(&export)) {
        return;
    }
    sheet_begin(&export.sheet, export.file.file != NULL ? export.file.file : stdout, export.as_json,
                columns);
    write(&export);
    sheet_end(&export.sheet);
    close_output(&export);
}

/* ---- workbooks ---- */

static void write_workbook(struct export *export, FILE *scratch, const char *const *columns,
                           void (*write)(struct export *export))
{
    struct cli *cli = export->cli;
    struct xlsx_writer workbook;
    struct error error;
    xlsx_writer_begin(&workbook, scratch);
    sheet_begin_workbook(&export->sheet, &workbook, columns);
    write(export);
    sheet_end(&export->sheet);
    progress_clear();
    if (cli->exit_code == EXIT_CODE_DONE &&
        !xlsx_writer_finish(&workbook, export->file.file, &error)) {
        cli_fail(cli, EXIT_CODE_USAGE, "%s: %s%s", cli->arguments.operands[0], error.text,
                 error.kind == ERROR_ARGUMENT ? "; end the file's name with .csv to write CSV"
                                              : "");
    }
    export->is_too_large_to_import = !xlsx_writer_is_importable(&workbook);
    export->sheet = (struct sheet){};
    xlsx_writer_free(&workbook);
}

void export_warn_about_size(struct export *export)
{
    if (export->is_too_large_to_import) {
        cli_note(export->cli, "warning: this workbook is too large to be edited and imported "
                              "again; to do that, export CSV or fewer rows");
    }
}

void export_run_or_workbook(struct cli *cli, void *user, const char *const *columns,
                            void (*write)(struct export *export))
{
    struct export export = {.cli = cli, .user = user};
    struct error error;
    if (!export_names_file(cli) || !export_name_is_workbook(cli->arguments.operands[0])) {
        export_run(cli, user, columns, write);
        return;
    }
    if (export_as_json || cli->output == OUTPUT_JSON) {
        cli_fail(cli, EXIT_CODE_USAGE,
                 "an .xlsx file cannot contain JSON; end the file's name with .jsonl");
        return;
    }
    FILE *scratch = output_file_open(&export.file, cli->arguments.operands[0], &error)
                        ? output_file_open_scratch(&export.file, &error)
                        : nullptr;
    if (scratch == nullptr) {
        cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
    } else {
        write_workbook(&export, scratch, columns, write);
        fclose(scratch);
    }
    close_output(&export);
}
