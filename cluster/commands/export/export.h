/*
 * export.h - the output handling and options that the `holdfast export` subcommands share. Each
 * subcommand reads its own pages and writes its own columns.
 */
#ifndef CLUSTER_EXPORT_H
#define CLUSTER_EXPORT_H

#include <holdfast/messages.h>

#include "cli/cli.h"
#include "files/output_file.h"
#include "files/sheet.h"

struct export
{
    struct cli *cli;
    bool as_json;
    struct output_file file; /* file.file is NULL when writing to standard output */
    struct sheet sheet;
    int64_t rows;
    bool is_unneeded;            /* true if there is nothing to write; an existing file is kept */
    bool is_too_large_to_import; /* set for a workbook, before `finished` is called */
    /* Called after a successful export, once the file is on disk. May be NULL. */
    void (*finished)(struct export *export);
    void *user; /* the subcommand's state */
};

/* The --json option, which every export has. */
extern bool export_as_json;
#define EXPORT_JSON_OPTION                                                                         \
    FLAG_OPTION("json", &export_as_json, "Write JSON lines instead of CSV (same as -o json)")

/* The options that filter the stock levels of an export. */
extern hf_stock_filter export_filter;
#define EXPORT_FILTER_OPTIONS                                                                      \
    ID_OPTION("sku-prefix", &export_filter.sku_prefix, "TEXT",                                     \
              "Export only SKUs with this prefix"),                                                \
        WAREHOUSE_OPTION("warehouse", &export_filter.warehouse,                                    \
                         "Export only this warehouse (default: all)")

/* Returns true if the output is a file, and false if it is standard output. */
bool export_names_file(const struct cli *cli);

/* Opens the output, calls `write` to write all rows to export->sheet, and completes the file. */
void export_run(struct cli *cli, void *user, const char *const *columns,
                void (*write)(struct export *export));
/* The same, but writes a workbook if the file's name ends with .xlsx. */
void export_run_or_workbook(struct cli *cli, void *user, const char *const *columns,
                            void (*write)(struct export *export));

#define EXPORT_WORKBOOK_HELP "If its name ends with .xlsx, FILE is a workbook for spreadsheets."

/* A `finished` callback for an export that is meant to be imported again. */
void export_warn_about_size(struct export *export);

/* Determines whether the export needs columns for lots. Sets *has_lots to true if the ledger has a
 * lot whose SKU matches the prefix in export_filter. Returns false after reporting a failed
 * call. */
bool export_detect_lots(struct cli *cli, bool *has_lots);
/* Reports an error, and returns false. Call it if lots appear during an export that began without
 * columns for lots. */
bool export_refuse_new_lots(struct cli *cli);

void export_show_progress(const struct export *export);

#endif
