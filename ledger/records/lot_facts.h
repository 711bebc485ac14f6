/*
 * lot_facts.h - the list in signed_details.lot_facts. It has what reports need to know about lots
 * to tell which units an observation left out. The lots' own records cannot serve, because they
 * change later, and a closed period must not. No rule reads this list.
 */
#ifndef LEDGER_LOT_FACTS_H
#define LEDGER_LOT_FACTS_H

#include "base/codec.h"

enum lot_fact_kind : int64_t {
    /* A lot of a late movement was blocked for a time. It has up to three such facts, which are
     * adjacent: two recalls and its expiry. */
    LOT_FACT_BLOCKED = 1,
    /* A movement changed by `quantity` how far the lot is below zero. Not for an arrival that an
     * observation included. */
    LOT_FACT_DEFICIT,
    LOT_FACT_LISTED, /* a SetStock listed a blocked lot, and so did not leave it out */
    /* A late movement revised a net figure although the lots of its marked units were unknown. */
    LOT_FACT_GUESSED_TOTAL,
};

/* Times are relative to the movement, so that they need no conversion if ledger time is set back.
 */
struct lot_fact {
    enum lot_fact_kind kind;
    int64_t lot;      /* its lot_fact_tag */
    int64_t quantity; /* with LOT_FACT_BLOCKED, this and `marked` are the movement's changes */
    /* Only with LOT_FACT_BLOCKED: */
    int64_t marked;
    int64_t since_ms;
    int64_t until_ms; /* 0 if the lot is still blocked */
    /* The newest observation that reported the lot's quantity, plus 1. It is 0 if that observation
     * preceded the movement. */
    int64_t stated_ms;
    int64_t is_uncertain; /* 1 if the lot's marked units or its recalls were not known exactly */
};

/* Returns a positive hash of a lot's id. */
int64_t lot_fact_tag(struct bytes lot);
void lot_fact_write(struct buffer *out, const struct lot_fact *fact);
/* Returns false at the end of the list. If the item is invalid, also sets in->failed. */
bool lot_fact_next(struct reader *in, struct lot_fact *fact);
bool lot_facts_are_valid(struct bytes list);

#endif
