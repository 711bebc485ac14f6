/*
 * ledger_time.h - advancing ledger time, and the rules for wrong clocks from ledger version 5 on.
 * Ledger time is the replicated clock, set from the timestamps of log entries.
 * docs/internals/replication.md explains the design.
 * - An outage credit is a step of ledger time that does not count toward the expiry of holds. A
 *   credit of more than LIMIT_CLOCK_STEP_MS is a "jump". Unless an operator confirmed it, a jump is
 *   not elapsed time, so it counts toward no retention period and expires no token.
 * - A request is accepted as new only if the record of any earlier attempt would still exist.
 * - The clocks of the voting nodes may differ from ledger time. Either may be right, so the ledger
 *   serves clients whose clocks agree with either.
 * - An entry's header can set ledger time back. This is a "rewind".
 * - If a client's clock and ledger time were both ahead, the ledger has executed requests with
 *   timestamps in the future. After a rewind, retries of those requests are accepted again once
 *   ledger time reaches their timestamps, so their records are kept until then.
 *
 * Below version 5 there are no jumps, rewinds or offsets, and these functions reduce to differences
 * of ledger time.
 */
#ifndef LEDGER_COMMANDS_ADMIN_LEDGER_TIME_H
#define LEDGER_COMMANDS_ADMIN_LEDGER_TIME_H

#include "state.h"

/* Loads ledger->times. */
bool ledger_load_times(struct ledger *ledger, struct error *error);
/* Initializes ledger->times when the ledger is raised to version 5 or later. */
void ledger_begin_times(struct ledger *ledger);
/* Advances ledger time to the entry's timestamp. This is the first step in applying an entry. */
void ledger_advance_time(struct ledger *ledger, const struct ledger_entry_header *header);

/* Returns the time elapsed since since_ms, excluding unconfirmed jumps. The result is negative if
 * since_ms is in the future. */
int64_t ledger_elapsed_ms(const struct ledger *ledger, int64_t since_ms);

/* Returns whether a request made at requested_at_ms can be executed as a new request. life_ms is
 * how long its record is kept. */
bool ledger_accepts_request_time(const struct ledger *ledger, int64_t requested_at_ms,
                                 int64_t life_ms);
/* Returns when the command's request record may be purged. The result is not a duration, but a
 * point in "retention time", the clock that schedules purges (records/time_record.h). */
int64_t ledger_request_purge_ms(const struct ledger *ledger, const struct ledger_command *command);
/* Returns whether the request's timestamp is so far in the future that retries would still be
 * accepted after the order has been purged. */
bool ledger_request_outlasts_order(const struct ledger *ledger,
                                   const struct ledger_command *command);
/* Returns when an order that is closed now may be purged, also in retention time. */
int64_t ledger_order_purge_ms(const struct ledger *ledger, int64_t created_ms);

/* Converts as_of, orders_until, counted_at and occurred_at to ledger time. Does nothing unless the
 * voters' clocks differ from ledger time and the sender's clock agrees with the voters. */
void ledger_convert_command_times(const struct ledger *ledger, struct ledger_command *command);

#endif
