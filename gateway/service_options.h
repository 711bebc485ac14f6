/* service_options.h - the options that change how the services answer. */
#ifndef GATEWAY_SERVICE_OPTIONS_H
#define GATEWAY_SERVICE_OPTIONS_H

#include <stdint.h>

struct service_options {
    bool original_defaults; /* --api-defaults original */
    bool sell_holds;
    bool log_operations;
    uint64_t read_max_age_ms; /* 0 if all reads are linearizable */
    bool is_max_age_fallback; /* read_max_age_ms applies only while the cluster has no leader */
};

#endif
