/*
 * stand_in_long_verify.c - makes the scripted nodes of stand_in_cluster.c slow to verify.
 *
 * With STAND_IN_LONG_VERIFY=N, each node's first N calls reach their deadline. No real time passes:
 * the calling thread's clock is moved forward instead. With STAND_IN_NO_RESUME, the node then says
 * that it has passed the index, as an earlier release does.
 */
#include <holdfast/holdfast.h>
#include <stdlib.h>
#include <time.h>

#include "base/bytes.h"
#include "base/limits.h"

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap chooses these names */
#define WRAP(name) __typeof__(name) __real_##name, __wrap_##name
WRAP(clock_gettime);
WRAP(hf_verify_at);

/* Each node is asked by a thread of its own. */
static _Thread_local long timeouts;

int __wrap_clock_gettime(clockid_t clock, struct timespec *time)
{
    int result = __real_clock_gettime(clock, time);
    time->tv_sec += timeouts * (LIMIT_DEADLINE_MS / 1000);
    return result;
}

static hf_verdict fail(hf_verdict verdict, const char *message, hf_verification **out)
{
    *out = memory_zalloc(sizeof **out);
    **out = (hf_verification){.verdict = verdict, .message = message};
    return verdict;
}

hf_verdict __wrap_hf_verify_at(hf_client *client, const char *endpoint, uint64_t at_index,
                               const hf_call_options *options, hf_verification **out)
{
    const char *count = getenv("STAND_IN_LONG_VERIFY");
    if (count != NULL && timeouts < strtol(count, NULL, 10)) {
        timeouts++;
        return fail(HF_UNREACHABLE, "deadline exceeded", out);
    }
    if (timeouts > 0 && getenv("STAND_IN_NO_RESUME") != NULL) {
        return fail(HF_INVALID_ARGUMENT, "it is passed", out);
    }
    return __real_hf_verify_at(client, endpoint, at_index, options, out);
}
/* NOLINTEND(bugprone-reserved-identifier) */
