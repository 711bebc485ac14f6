/*
 * export.h - what the verbs of `holdfast export` share: where the rows go, and how they are asked
 * for. Each verb reads its own pages, and writes them as rows of its own columns.
 */
#ifndef CLUSTER_EXPORT_H
#define CLUSTER_EXPORT_H

#include <holdfast/messages.h>

#include "cli/verb.h"
#include "files/output_file.h"
#include "files/sheet.h"

struct export
{
    struct verb *verb;
    bool as_json;
    struct output_file file; /* .file is NULL: standard output */
    struct sheet sheet;
    int64_t rows;
    bool is_unneeded;     /* there is nothing to write, and the file stays as it was */
    bool with_retired;    /* stocks that lists leave out */
    uint64_t first_index; /* that the first page was read at */
    /* Once all of it is written and safe; may be NULL. */
    void (*finished)(struct export *export);
    void *user; /* the verb's own */
};

/* The option that every export has. */
extern bool export_as_json;
#define EXPORT_JSON_OPTION                                                                         \
    FLAG_OPTION("json", &export_as_json, "Write JSON lines instead of CSV (same as -o json)")

/* The options that limit export_read_stocks. */
extern hf_stock_filter export_filter;
#define EXPORT_FILTER_OPTIONS                                                                      \
    ID_OPTION("sku-prefix", &export_filter.sku_prefix, "TEXT",                                     \
              "Export only SKUs with this prefix"),                                                \
        WAREHOUSE_OPTION("warehouse", &export_filter.warehouse,                                    \
                         "Export only this warehouse (default: all)")

/* Is the output a file, rather than standard output? */
bool export_names_file(const struct verb *verb);

/* Opens the output, has `write` write all rows to export->sheet, and completes the file. */
void export_run(struct verb *verb, void *user, const char *const *columns,
                void (*write)(struct export *export));

/* Has `take` look at each page of stocks, until it returns false. */
void export_read_stocks(struct export *export,
                        bool (*take)(struct export *export, const hf_stock_list *page));

void export_show_progress(const struct export *export);
/* A reader that has closed the pipe has seen enough, and a disk that is full takes no more. */
bool export_can_write(const struct export *export);

#endif
