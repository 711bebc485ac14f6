/*
 * process_metrics.c - gets CPU time and memory usage from the system. An unavailable value is
 * reported as 0.
 */
#include "daemon/process_metrics.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static int64_t cpu_ms(void)
{
    struct timespec time = {0};
    (void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time); /* cannot fail for our own process */
    return (int64_t)time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static uint64_t resident_bytes(void)
{
    char text[100] = "";
    FILE *file = fopen("/proc/self/statm", "re");
    if (file == NULL) {
        return 0;
    }
    const char *resident = fgets(text, sizeof text, file) != NULL ? strchr(text, ' ') : NULL;
    fclose(file);
    uint64_t pages = resident != NULL ? strtoull(resident, NULL, 10) : 0; /* statm's second field */
    return pages * (uint64_t)sysconf(_SC_PAGESIZE);
}

void process_write_metrics(struct metrics_text *text, int64_t started_ms)
{
    metric_gauge_ms(text, "process_start_time_seconds", "Start time of the process, in Unix time.",
                    started_ms);
    metric_begin(text, METRIC_COUNTER, "process_cpu_seconds_total",
                 "Total CPU time of all threads.");
    metric_ms(text, cpu_ms());
    metric_gauge(text, "process_resident_memory_bytes", "Resident memory size.", resident_bytes());
}
