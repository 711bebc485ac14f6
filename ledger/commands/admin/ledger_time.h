/*
 * ledger_time.h - advances ledger time, and keeps the ledger correct when clocks are wrong. Ledger
 * time is the replicated clock, set from the timestamps of log entries.
 * docs/internals/replication.md explains the design.
 *
 * Terms:
 * - Outage credit: an advance of ledger time that brings no hold closer to its expiry, such as the
 *   time for which the cluster was down.
 * - Jump: an outage credit of more than LIMIT_CLOCK_STEP_MS.
 * - Rewind: setting ledger time back. The header of a log entry can request this.
 * - Request record: the record by which the ledger recognizes a retry of an executed request.
 *
 * Rules from ledger version 5 on:
 * - A jump counts as elapsed time only if an operator confirmed it. An unconfirmed jump uses up no
 *   retention period, and expires no token.
 * - A request is refused if it is so old that its record could have been purged. The ledger could
 *   not tell whether it is a retry.
 * - The clocks of the voting nodes may differ from ledger time. The ledger cannot know which is
 *   right, so a client's clock may agree with either one.
 * - A rewind can leave executed requests with timestamps in the future, if their client's clock was
 *   ahead too. Once ledger time reaches those timestamps again, retries would be accepted. The
 *   request records are therefore kept long enough to recognize such retries.
 *
 * Below version 5, the ledger tracks no jumps, rewinds or clock differences. Elapsed time is then
 * simply the difference between two ledger times.
 */
#ifndef LEDGER_COMMANDS_ADMIN_LEDGER_TIME_H
#define LEDGER_COMMANDS_ADMIN_LEDGER_TIME_H

#include "state.h"

/* Loads ledger->times. */
[[nodiscard]] bool ledger_load_times(struct ledger *ledger, struct error *error);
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

/* Converts the command's timestamps as_of, orders_until, counted_at and occurred_at to ledger time.
 * Does nothing unless the voters' clocks differ from ledger time and the sender's clock agrees with
 * the voters. */
void ledger_convert_command_times(const struct ledger *ledger, struct ledger_command *command);

#endif
