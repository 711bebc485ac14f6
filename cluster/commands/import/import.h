/*
 * import.h - one import: what import.c reads of the command line, and the kinds of file that
 * there are. Each kind reads its rows (stock_list.h, hold_list.h), and then sends them or, with
 * --dry-run, looks what would become of them.
 */
#ifndef CLUSTER_IMPORT_H
#define CLUSTER_IMPORT_H

#include "files/complaints.h"
#include "files/table_file.h"

/* Of all that an import does. */
#define IMPORT_REASON "IMPORT"

struct import {
    struct verb *verb;
    const char *name; /* of the file, for people */
    bool overwrite;   /* stocks that are there already */
    bool dry_run;
    const struct table_form *form;
    const char *held; /* a file with what orders hold, which the stock list lacks; NULL: none */
    int64_t ttl_ms;   /* of holds whose end the file does not tell */
    int64_t now_ms;   /* when it began, by this machine's clock */
};

/* Reads rows to the end of the file. `take` uses one, or refuses it, with a text that tells file
 * and line. False: there were complaints. */
typedef bool (*row_taker)(void *user, const struct table_file *file, struct error *error);
bool import_read_rows(struct table_file *file, row_taker take, void *user,
                      struct complaints *complaints);
/* "FILE: line 5: " and the rest. */
void import_complain(const struct import *import, struct complaints *complaints, uint64_t line,
                     const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Says what is wrong with the file, and that nothing was changed. */
void import_refuse_file(const struct import *import, const struct complaints *complaints);
/* Says what the ledger refused, or would refuse, if it is anything. */
void import_tell_refused(const struct import *import, const struct complaints *complaints);

/* By which names the file has the columns, where they are not ours: what is wrong with that is seen
 * at once. `more` follows them; NULL: nothing does. */
void import_tell_columns(const struct import *import, const struct table_file *file,
                         const char *what, const char *more);

/* The tables that a kind of list may be; they end with NULL, and the first one is in our words. */
#define IMPORT_TABLES_MOST 4
extern const struct table_column *const stock_kinds[IMPORT_TABLES_MOST];
extern const struct table_column *const hold_kinds[IMPORT_TABLES_MOST];
extern const struct table_column *const warehouse_kinds[IMPORT_TABLES_MOST];

/* From the rows on; they say all that there is to say, and set the verb's exit code. */
void import_stocks(const struct import *import, struct table_file *file);
void import_warehouses(const struct import *import, struct table_file *file);
void import_holds(const struct import *import, struct table_file *file);

#endif
