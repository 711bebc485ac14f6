/* setting_value.h - looks up a ledger setting in the reply to GetSettings. */
#ifndef CLUSTER_SETTING_VALUE_H
#define CLUSTER_SETTING_VALUE_H

#include <holdfast/holdfast.h>
#include <string.h>

/* Returns 0 if the cluster has no such setting. */
static inline int64_t setting_value(const hf_settings *settings, const char *name)
{
    for (size_t i = 0; i < settings->count; i++) {
        if (strcmp(settings->items[i].name, name) == 0) {
            return settings->items[i].value;
        }
    }
    return 0;
}

#endif
