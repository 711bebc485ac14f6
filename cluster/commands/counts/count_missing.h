/*
 * count_missing.h - how many SKUs of a count nobody has counted. No answer tells it of a whole
 * warehouse, so they are looked through.
 */
#ifndef CLUSTER_COUNT_MISSING_H
#define CLUSTER_COUNT_MISSING_H

#include "cli/verb.h"
#include "output/readable.h"

struct missing_skus {
    int64_t count;
    bool more; /* there are very many, and not all were looked at */
};

/* With `must_know` it looks until one is found or there is none, however long that takes. `message`
 * has why there is no answer, where there is none. */
hf_verdict count_missing(struct verb *verb, const char *count_id, bool must_know,
                         struct missing_skus *missing, struct error *message);
/* "1,234", "100,000 or more" */
const char *count_missing_text(const struct missing_skus *missing, char out[READABLE_BYTES]);

#endif
