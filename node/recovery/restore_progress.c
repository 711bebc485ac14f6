/*
 * restore_progress.c - see restore_progress.h. The lines go to standard output, because standard
 * error has the JSON log.
 */
#include "restore_progress.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <uv.h>

#define PRINT_EVERY_NS UINT64_C(2000000000)

static atomic_bool is_interrupted;

static void on_signal(int)
{
    is_interrupted = true;
}

const atomic_bool *restore_watch_signals(void)
{
    /* With SA_RESETHAND, the handler runs only once, so a repeated signal terminates the
     * process. */
    const struct sigaction action = {.sa_handler = on_signal,
                                     .sa_flags = (int)(SA_RESETHAND | SA_RESTART)};
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    signal(SIGPIPE, SIG_IGN); /* a closed pipe must not kill the restore halfway */
    return &is_interrupted;
}

bool restore_may_continue(struct error *error)
{
    return !is_interrupted || error_set(error, "the restore was interrupted; nothing was created");
}

struct restore_progress restore_progress_begin(const char *step, uint64_t total, const char *unit)
{
    uint64_t now_ns = uv_hrtime();
    printf("progress        %s: %" PRIu64 " %s\n", step, total, unit);
    fflush(stdout);
    return (struct restore_progress){
        .step = step, .unit = unit, .total = total, .begun_ns = now_ns, .printed_ns = now_ns};
}

double restore_progress_seconds(const struct restore_progress *progress)
{
    return (double)(uv_hrtime() - progress->begun_ns) / 1e9;
}

bool restore_progress_add(struct restore_progress *progress, uint64_t amount, struct error *error)
{
    uint64_t now_ns = uv_hrtime();
    progress->done += amount;
    if (now_ns - progress->printed_ns >= PRINT_EVERY_NS && progress->done > 0 &&
        progress->done < progress->total) {
        double share = (double)progress->done / (double)progress->total;
        progress->printed_ns = now_ns;
        printf("progress        %s: %" PRIu64 " of %" PRIu64 " %s (%.0f%%), about %.0f s left\n",
               progress->step, progress->done, progress->total, progress->unit, 100 * share,
               restore_progress_seconds(progress) * (1 - share) / share);
        fflush(stdout);
    }
    return restore_may_continue(error);
}
