/*
 * import.h - one import: what import.c reads of the command line, and the kinds of file that
 * there are. Each kind reads its rows (stock_list.h, hold_list.h), and then sends them or, with
 * --dry-run, looks what would become of them.
 */
#ifndef CLUSTER_IMPORT_H
#define CLUSTER_IMPORT_H

#include "files/complaints.h"
#include "files/table_file.h"
#include "locations.h"
#include "unread_columns.h"

/* Of all that an import does. */
#define IMPORT_REASON "IMPORT"

/* How far a time may be ahead of this machine's clock. The ledger applies its own limit too. */
#define IMPORT_AHEAD_MS 300000

struct import {
    struct verb *verb;
    const char *name; /* of the file, for people */
    bool overwrite;   /* stocks that are there already */
    bool dry_run;
    bool skip_empty;       /* rows without a quantity */
    bool negative_as_zero; /* a negative quantity */
    int64_t as_of_ms;      /* of a feed's rows that have no time of their own; 0: none */
    bool net_of_confirmed; /* a feed's quantities leave these units out */
    bool net_of_unsellable;
    bool zero_missing;
    bool force;
    const struct table_form *form;
    struct locations *locations;
    const char *held; /* a file with what orders hold, which the stock list lacks; NULL: none */
    int64_t ttl_ms;   /* of holds whose end the file does not tell */
    int64_t now_ms;   /* when it began, by this machine's clock */
};

/* Reads the rows of the file, and prints the first faults as it finds them. `take` uses a row, or
 * refuses it with a message that names the file and the line; an error of the kind ERROR_BROKEN
 * ends the reading, as do a limit and an unread column that matters. False: there were faults. */
typedef bool (*row_taker)(void *user, const struct table_file *file, struct error *error);
bool import_read_rows(const struct import *import, struct table_file *file, row_taker take,
                      void *user, struct complaints *complaints);
/* "FILE: line 5: " and the rest; for line 0, "FILE: ". */
void import_complain(const struct import *import, struct complaints *complaints, uint64_t line,
                     const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Says what is wrong with the file, and that nothing was changed. */
void import_refuse_file(const struct import *import, const struct complaints *complaints);
/* Says what the ledger refused, or would refuse, if it is anything. */
void import_tell_refused(const struct import *import, const struct complaints *complaints);

/* Prints what the file is read as, which column is what, and which columns are not read. `more`
 * is added to the first line, unless it is NULL. */
void import_tell_columns(const struct import *import, const struct table_file *file,
                         const char *more);

/* The layouts of each kind of file. They end with NULL, and the first has our names. */
extern const struct table_layout *const stock_layouts[];
extern const struct table_layout *const hold_layouts[];
extern const struct table_layout *const warehouse_layouts[];
extern const struct table_layout *const transfer_layouts[];
extern const struct table_layout *const item_layouts[];

/* From the rows on; they say all that there is to say, and set the verb's exit code. */
void import_stocks(const struct import *import, struct table_file *file);
void import_warehouses(const struct import *import, struct table_file *file);
void import_transfers(const struct import *import, struct table_file *file);
void import_items(const struct import *import, struct table_file *file);
void import_holds(const struct import *import, struct table_file *file);

#endif
