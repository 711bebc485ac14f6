/* options.h - the validated options of the expiry check (--expiry-check-*). */
#ifndef GATEWAY_EXPIRY_OPTIONS_H
#define GATEWAY_EXPIRY_OPTIONS_H

#include <stdint.h>

struct expiry_options {
    char *url;        /* NULL if holds are not checked */
    char *ca;         /* NULL for the system trust store */
    char *token_file; /* NULL to send no credential */
    char *prefix;     /* only orders whose id has this prefix are checked; NULL for all */
    uint64_t ahead_ms;
    uint64_t timeout_ms;
    uint64_t extension_ms;
    uint64_t extensions; /* maximum automatic extensions of one order */
    uint64_t concurrency;
};

#endif
