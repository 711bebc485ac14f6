/*
 * check_logs.c - searches the node logs for failed assertions, crashes, sanitizer reports and
 * diverged states.
 *
 * It reads every file NAME.log in the run's directory. It skips subdirectories, because they hold
 * the nodes' data, and the databases there also have .log files.
 *
 * A node whose state has diverged logs a message and stops. That message counts as a violation.
 * check_digests.c alone could miss the divergence, because the node may have been replaced before
 * the states are compared. The exception is a run that injected bit flips, in which states may
 * diverge.
 *
 * Records that do not match their digest are a violation in any run, although the node repairs
 * them. A long run in which no scrubber has completed such an audit has the verdict unknown.
 *
 * A node that stops after a disk failure logs none of these messages, so that is not a violation.
 */
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "check.h"

static const char *const crash_messages[] = {
    "AddressSanitizer",
    "LeakSanitizer",
    "ThreadSanitizer",
    "UndefinedBehaviorSanitizer",
    "MemorySanitizer",
    "runtime error:", /* UBSan */
    "Assertion `",    /* assert() */
    "assertion failed",
    "Segmentation fault",
    "segfault",
    "SIGSEGV",
    "SIGABRT",
    "stack smashing detected",
    "buffer overflow detected",
    "double free or corruption",
    "malloc(): ",
    "free(): invalid",
    "core dumped",
    "ended by a signal:", /* written by the testbed if it did not send the signal */
    "terminate called",   /* uncaught C++ exception in RocksDB */
    "pure virtual method called",
};

/* Messages from node/core/digests.c that report a diverged state. */
static const char *const divergence_messages[] = {
    "but a majority of the voters have",
    "and no majority of the voters agrees",
};

/* From node/core/repair/damage.h and node/scrub/audit_schedule.c. */
#define MISMATCH_MESSAGE "the records of the state do not match its digest"
#define AUDIT_EVENT      "\"event\":\"audited\""
/* The scrubbers of a run begin a pass every few seconds. */
#define AUDIT_EXPECTED_AFTER_NS INT64_C(30000000000)

struct scan {
    struct check *check;
    int64_t files;
    int64_t lines;
    int64_t audits;
    bool has_bit_flips; /* the run injected bit flips, so states may diverge */
};

static bool has_failure_message(const struct scan *scan, const char *line)
{
    for (size_t i = 0; i < sizeof crash_messages / sizeof *crash_messages; i++) {
        if (strstr(line, crash_messages[i]) != NULL) {
            return true;
        }
    }
    for (size_t i = 0; i < sizeof divergence_messages / sizeof *divergence_messages; i++) {
        if (!scan->has_bit_flips && strstr(line, divergence_messages[i]) != NULL) {
            return true;
        }
    }
    return strstr(line, MISMATCH_MESSAGE) != NULL;
}

static bool has_flips(const struct history *history)
{
    static const char prefix[] = "start-flip-";
    for (uint32_t i = 0; i < history->faults.count; i++) {
        struct bytes fault_name = id_table_bytes(&history->texts, history->faults.items[i].fault);
        if (fault_name.len >= sizeof prefix - 1 &&
            memcmp(fault_name.data, prefix, sizeof prefix - 1) == 0) {
            return true;
        }
    }
    return false;
}

static void scan_file(struct scan *scan, const char *path)
{
    char *line = NULL;
    size_t capacity = 0;
    int64_t number = 0;
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        check_unknown(scan->check, CHECK_NAMES_NONE, "%s: can't be read: %s", path,
                      strerror(errno));
        return;
    }
    scan->files++;
    for (ssize_t len; (len = getline(&line, &capacity, file)) >= 0; number++) {
        for (ssize_t i = 0; i < len; i++) {
            /* Replace NUL bytes, which would hide the rest of a torn line. */
            if (line[i] == '\0') {
                line[i] = ' ';
            }
        }
        scan->audits += strstr(line, AUDIT_EVENT) != NULL;
        if (has_failure_message(scan, line)) {
            line[strcspn(line, "\n")] = '\0';
            check_invalid(scan->check, CHECK_NAMES_NONE, "%s, line %" PRId64 ": %.200s", path,
                          number + 1, line);
        }
    }
    if (ferror(file)) {
        check_unknown(scan->check, CHECK_NAMES_NONE, "%s: can't be read to its end", path);
    }
    scan->lines += number;
    free(line);
    fclose(file);
}

static bool is_log(const char *name)
{
    size_t len = strlen(name);
    return len > 4 && strcmp(name + len - 4, ".log") == 0;
}

static void scan_directory(struct scan *scan, const char *directory)
{
    char path[PATH_MAX];
    struct dirent *entry;
    struct stat stat;
    DIR *listing = opendir(directory);
    if (listing == NULL) {
        check_unknown(scan->check, CHECK_NAMES_NONE, "%s: can't be read: %s", directory,
                      strerror(errno));
        return;
    }
    while ((entry = readdir(listing)) != NULL) {
        int len = snprintf(path, sizeof path, "%s/%s", directory, entry->d_name);
        if (entry->d_name[0] == '.' || len < 0 || (size_t)len >= sizeof path ||
            lstat(path, &stat) != 0) {
            continue;
        }
        if (S_ISREG(stat.st_mode) && is_log(entry->d_name)) {
            scan_file(scan, path);
        }
    }
    closedir(listing);
}

void check_logs(struct check *check, const struct history *history, const char *directory)
{
    struct scan scan = {.check = check, .has_bit_flips = has_flips(history)};
    if (directory == NULL) {
        return;
    }
    scan_directory(&scan, directory);
    if (scan.files > 0) {
        check_mark_examined(check);
    }
    if (scan.files > 0 && scan.audits == 0 && history->end_ns >= AUDIT_EXPECTED_AFTER_NS) {
        check_unknown(check, CHECK_NAMES_NONE, "no node has audited its records");
    }
    check_add_fact(check, "audits", scan.audits);
    check_add_fact(check, "files", scan.files);
    check_add_fact(check, "lines", scan.lines);
}
