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
    struct line_set *lines;    /* with the count's warehouse */
    struct stock_slot *stocks; /* parallel to lines */
};

/* Runs a command on a count, and shows the count in its result. `apply` need not save the count. */
void count_command_run(struct count_command *context,
                       enum ledger_verdict (*check)(struct count_command *),
                       void (*apply)(struct count_command *));
/* COUNT_CLOSED unless the count exists and is open. */
enum ledger_verdict count_check_open(struct count_command *context);
/* Loads the command's lines and their stock levels. A line without one gets a reason. */
void count_load_lines(struct count_command *context);

/* The slot is the ledger's, and the next call reuses it. */
struct count_slot *ledger_load_count(struct ledger *ledger, struct bytes count_id);
void ledger_show_count(const struct count_slot *count, struct ledger_result *result);
/* The line views memory of `count`, which the next call reuses. */
struct count_line_slot ledger_load_count_line(struct ledger *ledger, struct count_slot *count,
                                              struct bytes sku);
/* Replaces the line in `slot`, and updates the count's totals. */
void ledger_save_count_line(struct ledger *ledger, struct count_slot *count, struct bytes sku,
                            const struct count_line_slot *slot, const struct count_line *line);
/* Purges as many lines as one entry may, and the count with the last of them. Returns whether it is
 * gone. */
bool ledger_trim_count(struct ledger *ledger, struct count_slot *count, struct bytes count_id);

/* Brings the `expected` of an unposted line up to date with movements and corrections that were
 * booked late. Returns NULL, or why the line can no longer be posted. */
const char *ledger_review_count_line(struct ledger *ledger, const struct count_record *count,
                                     struct level level, struct count_line *line);

#endif
