/*
 * script_lots.h - the steps of scripts (fixture.h) for lots.
 *
 *   lot SKU LOT             PutLot; option expires=DATE, or expires= for no date
 *   block SKU LOT
 *   unblock SKU LOT
 *   policy SKU              options shelf-life=DURATION window=DURATION lots-required=0|1
 *
 *   lots SKU                => LOT=N[!MARKED][^PINNED]... [unassigned=N], or none
 *   lot-record SKU LOT      => YYYY-MM-DD|undated [recalled] [provisional], or absent
 *   unverified              => SKU@WAREHOUSE:SELLABLE:REASON..., or none
 *   date-check              => the same, each followed by :YYYY-MM-DD
 *   lot-history SKU         => OP{LOTS}..., for the history rows that have lots
 *
 * Options of other commands:
 *
 *   lot=[SKU/]LOT[:N[:DATE]]    names a lot; can be repeated
 *   lots=[SKU/]PREFIX:COUNT     names the lots PREFIX000, PREFIX001, ... with one unit each
 *   by-lot  after=YYYY-MM-DD    by_lot and expires_after
 *
 * DATE is YYYY-MM-DD, optionally followed by a time zone such as +9h. It can also be a duration:
 * the lot then expires exactly so long after the script's beginning, 2001-09-09 01:46:40 UTC.
 *
 * Results and order lines end with their {LOTS}, each as LOT=N[!MARKED][^PINNED][<ARRIVED][?]. The
 * question mark means that the lot was assumed. STOCK also has [blocked=N] [short=N].
 */
#ifndef TESTS_UNIT_LEDGER_SCRIPT_LOTS_H
#define TESTS_UNIT_LEDGER_SCRIPT_LOTS_H

#include "script_answer.h"
#include "script_command.h"

/* Returns false if the word is none of these options. */
bool script_read_lot_option(const struct words *words, const char *word,
                            struct script_command *into);
/* Appends `before` and {LOTS}, unless the list is empty. A long list is shown as its length. */
void text_add_lots(struct text *text, const char *before, struct bytes list);
void script_ask_lots(struct fixture *fixture, struct words *words, struct text *answer);
void script_ask_lot_record(struct fixture *fixture, struct words *words, struct text *answer);
void script_ask_unverified(struct fixture *fixture, bool is_date_check, struct text *answer);

#endif
