/*
 * settings.h - reads of ledger settings. Reads are linearizable unless options->consistency says
 * otherwise. Include holdfast.h instead; its rules for values, ownership and errors apply here too.
 */
#ifndef HF_SETTINGS_H
#define HF_SETTINGS_H

#include "client.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef enum hf_setting_kind {
    HF_SETTING_NUMBER = 0,
    HF_SETTING_DURATION = 1, /* in milliseconds */
    HF_SETTING_SWITCH = 2    /* 0 or 1 */
} hf_setting_kind;

typedef struct hf_setting {
    const char *name;
    hf_setting_kind kind;
    int64_t value;
    int64_t default_value; /* the value in a new cluster */
    int64_t least;         /* the minimum value */
    int64_t most;          /* the maximum value */
    const char *zero;      /* the meaning of 0 as a special value; "" if it has none */
    const char *about;     /* a description */
} hf_setting;

typedef struct hf_settings {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_setting *items;
    int64_t changed_at_ms; /* 0: never changed */
    const char *actor;     /* the actor of the last change */
} hf_settings;

/* Returns the ledger settings. */
HF_API HF_MUST_CHECK hf_verdict hf_get_settings(hf_client *client, const hf_call_options *options,
                                                hf_settings **out);

#ifdef __cplusplus
}
#endif

#endif
