/* lot_facts.c - see lot_facts.h. Each item is encoded as in sparse.h. */
#include "records/lot_facts.h"

#include "base/hash.h"
#include "base/limits.h"
#include "records/sparse.h"

/* The order of this table is part of the format: append only. */
static const struct sparse_number numbers[] = {
    {offsetof(struct lot_fact, kind), LOT_FACT_BLOCKED, LOT_FACT_GUESSED_TOTAL},
    {offsetof(struct lot_fact, lot), 0, INT64_MAX},
    {offsetof(struct lot_fact, quantity), -LIMIT_QUANTITY, LIMIT_QUANTITY},
    {offsetof(struct lot_fact, marked), -LIMIT_QUANTITY, LIMIT_QUANTITY},
    {offsetof(struct lot_fact, since_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_fact, until_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_fact, stated_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_fact, is_uncertain), 0, 1},
};

/* A row's lots have at most four facts each, and the list must fit in one of its texts. */
static_assert((4 * LIMIT_LISTED_LOTS + 1) * (4 + 1 + 9 + 2 * VARINT_MAX_BYTES + 3 * 9 + 1) <=
              UINT16_MAX);

int64_t lot_fact_tag(struct bytes lot)
{
    return (int64_t)(hash128_of(lot).low >> 1 | 1);
}

void lot_fact_write(struct buffer *out, const struct lot_fact *fact)
{
    sparse_write(out, fact, numbers, SPARSE_COUNT(numbers));
}

bool lot_fact_next(struct reader *in, struct lot_fact *fact)
{
    if (in->failed || reader_left(in) == 0) {
        return false;
    }
    *fact = (struct lot_fact){};
    sparse_read(in, fact, numbers, SPARSE_COUNT(numbers));
    in->failed = in->failed || fact->kind < LOT_FACT_BLOCKED;
    return !in->failed;
}

bool lot_facts_are_valid(struct bytes list)
{
    struct reader in = reader_of(list);
    struct lot_fact fact;
    while (lot_fact_next(&in, &fact)) {
    }
    return !in.failed;
}
