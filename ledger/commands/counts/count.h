/* count.h - helpers shared by the commands and queries for counts (physical inventories). */
#ifndef LEDGER_COMMANDS_COUNTS_COUNT_H
#define LEDGER_COMMANDS_COUNTS_COUNT_H

#include "commands/stock/observation.h"

/* The context of a command on a count. */
struct count_command {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct count_slot *count;
    struct line_set *lines; /* each line has the count's warehouse */
};

/* Runs a command on a count: loads the count, calls `check` and `apply`, saves the count, and
 * copies its totals to the result. */
void count_command_run(struct count_command *context,
                       enum ledger_verdict (*check)(struct count_command *),
                       void (*apply)(struct count_command *));
/* Returns OK if the count exists and is open, and COUNT_CLOSED otherwise. */
enum ledger_verdict count_check_open(struct count_command *context);
/* Loads the command's lines and their stock levels. A line whose stock level does not exist gets
 * the reason SKU_NOT_FOUND. */
void count_load_lines(struct count_command *context);

/* Returns the count's slot in the record cache. ledger_load_count_line does the same for a line. */
struct count_slot *ledger_load_count(struct ledger *ledger, struct bytes count_id);
/* Copies the count's totals to the command's result. */
void ledger_report_count(const struct count_slot *count, struct ledger_result *result);
struct count_line_slot *ledger_load_count_line(struct ledger *ledger,
                                               const struct count_record *count, struct bytes sku);
/* Replaces the line in `slot`, and updates the count's totals. */
void ledger_save_count_line(struct ledger *ledger, struct count_slot *count, struct bytes sku,
                            struct count_line_slot *slot, const struct count_line *line);
/* Purges up to LIMIT_TRIMMED_COUNT_LINES lines, and the count itself if no lines remain. Returns
 * true if the count was purged. */
bool ledger_purge_count(struct ledger *ledger, struct count_slot *count, struct bytes count_id);

/* Updates line->expected, the quantity that the count should have found. Adds the changes that were
 * booked after the line was submitted, but are dated before it was counted. Returns NULL, or a
 * message that explains why the line can no longer be posted. */
const char *ledger_review_count_line(struct ledger *ledger, const struct count_record *count,
                                     const struct stock_slot *level, struct count_line *line);

/* ---- legacy_count.c: counts opened before ledger version 4 ---- */

/* Returns the first log index whose history rows are later than counted_ms. */
uint64_t legacy_count_later_index(struct ledger *ledger, const struct count_record *count,
                                  int64_t counted_ms);
/* Fills in the expected quantity and version of a submitted line. `earlier` is the stored line that
 * the submission adds to, or a zeroed line if there is none. */
void legacy_count_complete_line(const struct count_command *submit, const struct stock_slot *level,
                                uint64_t later_index, const struct count_line *earlier,
                                struct count_line *line);

#endif
