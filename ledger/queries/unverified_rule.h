/*
 * unverified_rule.h - decides whether one stock level is unverified (ledger/unverified.h).
 */
#ifndef LEDGER_QUERIES_UNVERIFIED_RULE_H
#define LEDGER_QUERIES_UNVERIFIED_RULE_H

#include "commands/lots/level_lots.h"
#include "ledger/unverified.h"

/* Returns why the stock level is unverified. Returns UNVERIFIED_NO if it is not, or if it was
 * counted by lot or empty at or after date_ms, and no blocked units were assumed to leave since.
 * INT64_MAX ignores dates. Adds the number of history rows that it has read to *work. */
enum unverified_reason ledger_why_unverified(struct ledger *ledger, const struct level_lots *lots,
                                             int64_t date_ms, uint32_t *work);

#endif
