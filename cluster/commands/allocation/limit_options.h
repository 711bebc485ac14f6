/* limit_options.h - --limit and --limit-until, which give an order its purchase limits. */
#ifndef CLUSTER_LIMIT_OPTIONS_H
#define CLUSTER_LIMIT_OPTIONS_H

#include "cli/cli.h"

/* The maximum size of one --limit value, KEY=MAX[:SKU]. 32 bytes are ample for MAX and the
 * separators. */
#define LIMIT_OPTION_BYTES (LIMIT_PURCHASE_KEY_BYTES + LIMIT_ID_BYTES + 32)

struct limit_options {
    const char *texts[LIMIT_PURCHASE_LIMITS]; /* the value of each --limit */
    size_t count;
    const char *until; /* the value of --limit-until */
    hf_purchase_limit parsed[LIMIT_PURCHASE_LIMITS];
};

#define LIMIT_OPTIONS(options)                                                                     \
    LIST_OPTION("limit", &(options).count, (options).texts, "KEY=MAX[:SKU]", LIMIT_OPTION_BYTES,   \
                "Let all orders with this KEY hold or buy at most MAX units, of any SKU or only "  \
                "of this one; can be repeated. Put no personal data in KEY",                       \
                .requires = "limit-until"),                                                        \
        TEXT_OPTION("limit-until", &(options).until, "TIME", LIMIT_TEXT_BYTES,                     \
                    "When the limits end, such as 2026-11-20 (end of day) or "                     \
                    "2026-11-20T18:00Z. Orders share a counter only if this time is the same",     \
                    .requires = "limit")

/* Sets the order's purchase limits, which then point into `options` and argv. Returns false after
 * reporting a problem. */
bool limit_options_apply(struct cli *cli, struct limit_options *options, hf_request *order);

#endif
