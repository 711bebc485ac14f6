/*
 * options.h - the validated options of the expiry check (--expiry-check-*). Shortly before an
 * order's hold expires, the gateway asks the shop's order service at `url` what to do with the
 * order.
 */
#ifndef GATEWAY_EXPIRY_OPTIONS_H
#define GATEWAY_EXPIRY_OPTIONS_H

#include <stdint.h>

struct expiry_options {
    char *url;        /* NULL if holds are not checked */
    char *ca;         /* NULL for the system trust store */
    char *token_file; /* NULL to send no credential */
    char *prefix;     /* only orders whose id has this prefix are checked; NULL for all */
    /* How long before its expiry a hold becomes due for a check. */
    uint64_t ahead_ms;
    uint64_t timeout_ms;
    /* The TTL of an extended hold, unless the order service specifies one. */
    uint64_t extension_ms;
    uint64_t extensions; /* maximum automatic extensions of one order */
    /* How long after its expiry a hold still gets a late check; 0 for no late checks. */
    uint64_t window_ms;
    /* The number of worker threads. */
    uint64_t concurrency;
};

#endif
