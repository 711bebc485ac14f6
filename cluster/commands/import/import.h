/*
 * import.h - the options of an import, and the functions that all kinds of file share. The importer
 * for each kind reads and validates the rows, and then sends them to the ledger. With --dry-run, it
 * predicts the outcome instead. A feed is a stock list that states the time at which its quantities
 * were valid. A layout is a known set of column names for one kind of file.
 */
#ifndef CLUSTER_IMPORT_H
#define CLUSTER_IMPORT_H

#include "commands/import/guards/locations.h"
#include "commands/import/guards/unread_columns.h"
#include "commands/import/rules/blocked_lots.h"
#include "commands/stock/net_figure.h"
#include "files/line_errors.h"
#include "files/table_file.h"

/* The reason that the history records for every change made by an import. */
#define IMPORT_REASON "IMPORT"

/* Where messages and the help send a shop that has paid, unshipped orders. */
#define PAID_ORDERS_GUIDE "the manual's docs/guides/migrating.md, \"Paid orders\""

/* How far a time may be ahead of this machine's clock. The ledger applies its own limit too. */
#define IMPORT_AHEAD_MS 300000

/* The size of a run in the external merge sort of a large stock list. */
#define IMPORT_RUN_BYTES (32U << 20)

struct import {
    struct cli *cli;
    const char *name; /* the file name, for messages */
    bool overwrite;   /* update records that already exist */
    bool dry_run;
    bool confirm;    /* confirm the paid orders of the file, or count them with --held */
    bool skip_empty; /* skip rows without a quantity */
    bool skip_no_sku;
    const char *skip_rows; /* skip the rows whose SKU is listed here; may be NULL */
    bool sum_duplicates;   /* add up the rows of one stock level */
    bool negative_as_zero; /* import a negative quantity as 0 */
    bool round_down;       /* import the whole part of a quantity that has a fraction */
    bool zero_unsellable;  /* import a row as 0 if the file shows that it is not for sale */
    bool keep_unassigned;  /* a row without a lot is no subtotal, although it equals the lots */
    bool skip_paid;        /* skip the paid orders in a file of holds */
    bool restore_skus;     /* undo a spreadsheet's changes to the SKUs of an export */
    bool date_as_lot;      /* name a row's lot after its expiry date, if it has no other name */
    int64_t as_of_ms;      /* the time of feed rows that have none; 0 if not given */
    struct net_figure net; /* the units that a feed's quantities leave out */
    bool marks;            /* --marks: read a feed's damaged and inspection units */
    bool by_lot;           /* --by-lot: read quantities per lot (see lot_columns.h) */
    /* Set by the console. If true, policies, names and barcodes are also imported from a feed, and
     * from a row whose quantity is skipped. */
    bool edits_catalog;
    /* --zero-missing and --complete. Both set the stock levels that the file omits to 0
     * (missing_levels.h). */
    bool zero_missing;
    bool complete;
    /* Restricts --zero-missing and --complete to SKUs with this prefix. NULL means all SKUs. */
    const char *sku_prefix;
    bool force;
    bool has_previous_rules; /* see cli/previous_release.h */
    const struct table_form *form;
    struct locations *locations;
    struct blocked_lots *blocked_lots; /* NULL if unread lots are not compared with the ledger */
    const char *held;                  /* the path given with --held (held_units.h), or NULL */
    int64_t ttl_ms;                    /* the duration of holds without an expiry in the file */
    int64_t now_ms;                    /* the start of the import, by this machine's clock */
    /* A stock list whose rows exceed this size is sorted on disk. If 0, it stays in memory. */
    size_t run_bytes;
};

/* Returns the option that sets missing stock levels to 0, or NULL if none was given. */
static inline const char *import_zeroing_option(const struct import *import)
{
    if (import->complete) {
        return "--complete";
    }
    return import->zero_missing ? "--zero-missing" : NULL;
}

/*
 * import_read_rows calls `take` for each row of the file, and prints the first errors as they
 * occur. It returns false if there were any errors.
 *
 * `take` either accepts the row, or returns false with an error that names the file and the line.
 * Reading stops at an error of the kind ERROR_BROKEN, when a limit is exceeded, or when an unread
 * column would change the result (unread_columns.h). The function also runs the checks of
 * total_rows.h and column_survey.h, and applies the options that skip rows. A check or option is
 * left out if the layout lacks a column that it needs.
 */
typedef bool (*row_taker)(void *user, const struct table_file *file, struct error *error);
bool import_read_rows(const struct import *import, struct table_file *file, row_taker take,
                      void *user, struct line_errors *line_errors);

/* For a reader that keeps track of skipped rows. */
struct row_reader {
    void *user;
    row_taker take;
    row_taker skip; /* called instead of `take` for a row that an option skips; may be NULL */
    /* Counts the rows that an option skips. If `take` skips a row, `take` must count it here. */
    uint64_t *left_out;
};
bool import_read_rows_with(const struct import *import, struct table_file *file,
                           const struct row_reader *reader, struct line_errors *line_errors);

#define NOTED_LINES 5

/* The rows that one note or warning applies to. Must be zero-initialized. */
struct noted_rows {
    uint64_t count;
    uint64_t lines[NOTED_LINES]; /* the line numbers of the first few */
};
void noted_rows_add(struct noted_rows *rows, const struct table_file *file);
void noted_rows_add_line(struct noted_rows *rows, uint64_t line);
/* Prints "FILE: lines 3, 4: " and `what`, unless there are no rows. */
void noted_rows_report(const struct noted_rows *rows, const struct import *import,
                       const char *what);

/* Adds a message to `line_errors` with the prefix "FILE: line 5: ", or "FILE: " if `line` is 0. */
void import_add_error(const struct import *import, struct line_errors *line_errors, uint64_t line,
                      const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Reports the file's validation errors and that nothing was changed, and sets the exit code. */
void import_refuse_file(const struct import *import, const struct line_errors *line_errors);
/* Reports the rows that the ledger refused, or would refuse in a dry run, and sets the exit code.
 * Does nothing if there are none. */
void import_report_refused(const struct import *import, const struct line_errors *line_errors);
/* Like import_report_refused, but `line_errors` also lists rows that are pending approval.
 * `awaiting_approval` is the number of such rows. */
void import_report_unapplied(const struct import *import, const struct line_errors *line_errors,
                             uint64_t awaiting_approval);

/* Prints the detected layout, the column mapping, and the columns that are not read. `more` is
 * appended to the first line, unless it is NULL. */
void import_report_columns(const struct import *import, const struct table_file *file,
                           const char *more);

/* The layouts of each kind of file. Each array ends with NULL, and its first layout has Holdfast's
 * own column names. */
extern const struct table_layout *const stock_layouts[];
extern const struct table_layout *const hold_layouts[];
/* Used only with --confirm (shopify_orders.h). Its first columns are those of enum hold_column. */
extern const struct table_layout shopify_orders_layout;
/* The layouts for --confirm: hold_layouts, preceded by Shopify's order export. */
extern const struct table_layout *const paid_order_layouts[];
extern const struct table_layout *const warehouse_layouts[];
extern const struct table_layout *const transfer_layouts[];
extern const struct table_layout *const item_layouts[];
/* Returns the layouts of all kinds of file in one array. */
const struct table_layout *const *import_layouts(void);

/* Each function imports the rows of an open file, reports the outcome and sets the exit code. */
void import_stocks(const struct import *import, struct table_file *file);
void import_warehouses(const struct import *import, struct table_file *file);
void import_transfers(const struct import *import, struct table_file *file);
void import_items(const struct import *import, struct table_file *file);
void import_holds(const struct import *import, struct table_file *file);

#endif
