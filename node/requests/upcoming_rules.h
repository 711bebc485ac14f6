/*
 * upcoming_rules.h - counts and logs the calls that ledger version 8 will refuse or treat
 * differently, so that an operator can fix their senders before the raise.
 *
 * Only the ledger knows whether a rule applies, and only the leader knows whether the request
 * overrides it, because the flag is not logged below version 8. The leader therefore keeps a
 * description of each command until its result arrives (command_description.h).
 *
 * Threads: event loop only.
 */
#ifndef NODE_REQUESTS_UPCOMING_RULES_H
#define NODE_REQUESTS_UPCOMING_RULES_H

#include "base/codec.h"
#include "ledger/ledger.h"

/* Returns the rule's name in metrics and logs. */
const char *upcoming_rule_name(enum upcoming_rule rule);

/* Reads the next description, which must be that of the result's command. Adds the command to the
 * total of each rule that will change its result, and logs the first commands of each rule. */
void upcoming_count(uint64_t totals[static UPCOMING_RULES], struct reader *descriptions,
                    const struct ledger_result *result);

#endif
