/* failure_log.c - see failure_log.h. */
#include "failure_log.h"

#include <pthread.h>
#include <uv.h>

#include "daemon/log.h"

#define LINES_PER_SECOND 10

static struct {
    pthread_mutex_t lock;
    uint64_t second;
    unsigned lines;      /* written in that second */
    uint64_t suppressed; /* since the last line */
} rate = {.lock = PTHREAD_MUTEX_INITIALIZER};

static bool admit_line(uint64_t *suppressed)
{
    pthread_mutex_lock(&rate.lock);
    uint64_t second = uv_hrtime() / 1000000000;
    if (second != rate.second) {
        rate.second = second;
        rate.lines = 0;
    }
    bool is_admitted = rate.lines < LINES_PER_SECOND;
    *suppressed = rate.suppressed;
    rate.lines += is_admitted;
    rate.suppressed = is_admitted ? 0 : rate.suppressed + 1;
    pthread_mutex_unlock(&rate.lock);
    return is_admitted;
}

void failure_log(const char *cause, const hf_command *command, const hf_result *result)
{
    uint64_t suppressed;
    if (result->verdict == HF_OK || !admit_line(&suppressed)) {
        return;
    }
    const char *sku = result->failed_line_count > 0 ? result->failed_lines[0].sku : command->sku;
    /* The ids of an invalid command may have any length. */
    bool is_valid = result->verdict != HF_INVALID_ARGUMENT;
    log_info("command failed", LOG_TEXT("cause", cause),
             LOG_TEXT("order", is_valid && command->order_id != NULL ? command->order_id : ""),
             LOG_TEXT("sku", is_valid && sku != NULL ? sku : ""),
             LOG_TEXT("reason", hf_verdict_name(result->verdict)),
             LOG_TEXT("message", result->message), LOG_NUMBER("suppressed", suppressed));
}
