/*
 * count.h - what the count commands and queries share.
 */
#ifndef LEDGER_COMMANDS_COUNTS_COUNT_H
#define LEDGER_COMMANDS_COUNTS_COUNT_H

#include "commands/stock/observation.h"

/* The context of a command on a count. */
struct count_command {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct count_slot *count;
    struct line_set *lines; /* with the count's warehouse */
};

/* Runs a command on a count, and shows the count in its result. `apply` need not save the count. */
void count_command_run(struct count_command *context,
                       enum ledger_verdict (*check)(struct count_command *),
                       void (*apply)(struct count_command *));
/* COUNT_CLOSED unless the count exists and is open. */
enum ledger_verdict count_check_open(struct count_command *context);
/* Loads the command's lines and their stock levels. A line without one gets a reason. */
void count_load_lines(struct count_command *context);

/* Both functions for loading return the slot in the record cache. */
struct count_slot *ledger_load_count(struct ledger *ledger, struct bytes count_id);
void ledger_show_count(const struct count_slot *count, struct ledger_result *result);
struct count_line_slot *ledger_load_count_line(struct ledger *ledger,
                                               const struct count_record *count, struct bytes sku);
/* Replaces the line in `slot`, and updates the count's totals. */
void ledger_save_count_line(struct ledger *ledger, struct count_slot *count, struct bytes sku,
                            struct count_line_slot *slot, const struct count_line *line);
/* Purges as many lines as one entry may, and the count with the last of them. Returns whether it is
 * gone. */
bool ledger_trim_count(struct ledger *ledger, struct count_slot *count, struct bytes count_id);

/* Brings the `expected` of an unposted line up to date with movements and corrections that were
 * booked late. Returns NULL, or why the line can no longer be posted. */
const char *ledger_review_count_line(struct ledger *ledger, const struct count_record *count,
                                     const struct stock_slot *level, struct count_line *line);

/* ---- legacy_count.c: counts that do not have `observes` ---- */

/* The first log index whose history rows are later than counted_ms. */
uint64_t legacy_count_later_index(struct ledger *ledger, const struct count_record *count,
                                  int64_t counted_ms);
/* Completes a submitted line. `earlier` is the line that it adds to, or all 0. */
void legacy_count_complete_line(const struct count_command *submit, const struct stock_slot *level,
                                uint64_t later_index, const struct count_line *earlier,
                                struct count_line *line);

#endif
