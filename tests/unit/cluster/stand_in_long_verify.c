/*
 * stand_in_long_verify.c - makes the scripted nodes of stand_in_cluster.c slow to verify.
 *
 * With STAND_IN_LONG_VERIFY=N, each node's first N calls reach their deadline. No real time passes:
 * the calling thread's clock is moved forward instead.
 *
 * With STAND_IN_RESET=N, each node's first call fails at once, and the node then reports that it is
 * verifying N files.
 */
#include <holdfast/holdfast.h>
#include <stdlib.h>
#include <time.h>

#include "base/bytes.h"
#include "base/limits.h"

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap chooses these names */
#define WRAP(name) typeof(name) __real_##name, __wrap_##name
WRAP(clock_gettime);
WRAP(hf_get_status);
WRAP(hf_verify_at);

/* Each node is asked by a thread of its own. */
static thread_local long timeouts;
static thread_local bool was_reset;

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

hf_verdict __wrap_hf_get_status(hf_client *client, const char *endpoint,
                                const hf_call_options *options, hf_status **out)
{
    const char *files = getenv("STAND_IN_RESET");
    hf_verdict verdict = __real_hf_get_status(client, endpoint, options, out);
    if (files != NULL && was_reset) {
        (*out)->files_to_verify = strtoull(files, NULL, 10);
    }
    return verdict;
}

hf_verdict __wrap_hf_verify_at(hf_client *client, const char *endpoint, uint64_t at_index,
                               const hf_call_options *options, hf_verification **out)
{
    if (getenv("STAND_IN_RESET") != NULL && !was_reset) {
        was_reset = true;
        return fail(HF_UNREACHABLE, "connection reset", out);
    }
    const char *count = getenv("STAND_IN_LONG_VERIFY");
    if (count != NULL && timeouts < strtol(count, NULL, 10)) {
        timeouts++;
        return fail(HF_UNREACHABLE, "deadline exceeded", out);
    }
    return __real_hf_verify_at(client, endpoint, at_index, options, out);
}
/* NOLINTEND(bugprone-reserved-identifier) */
