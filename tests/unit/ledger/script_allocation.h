/*
 * script_allocation.h - the steps of scripts (fixture.h) for quotas, purchase limits and pools.
 *
 *   quota SKU N channel=C    options priority=N starts=DURATION ends=DURATION cap borrow
 *   drop-quota SKU channel=C
 *   pool NAME W,W,...
 *   drop-pool NAME
 *   put WAREHOUSE position=LAT,LON
 *   quotas SKU               => public=N, then CHANNEL:USED/QUANTITY,share=N,available=N for each
 *
 * Options of orders: channel=C fill=lines fill=units pool=NAME near=LAT,LON metadata=TEXT and
 * limit=KEY:MAXIMUM:END[:SKU], where END is a duration from the beginning of the script.
 */
#ifndef TESTS_UNIT_LEDGER_SCRIPT_ALLOCATION_H
#define TESTS_UNIT_LEDGER_SCRIPT_ALLOCATION_H

#include "script_answer.h"
#include "script_command.h"

/* Returns false if the word is none of these options. */
bool script_read_allocation_option(const struct fixture *fixture, const struct words *words,
                                   const char *word, struct script_command *into);
/* Reads the operands. Returns false if the command is none of these. */
bool script_read_allocation_command(const struct words *words, char *const *operands, size_t count,
                                    struct script_command *into);
void script_ask_quotas(struct fixture *fixture, struct words *words, struct text *answer);

#endif
