/*
 * main.c - the entry point of holdfastd. Reads the options, starts the node, and runs the event
 * loop until SIGTERM or SIGINT.
 *
 * The exit status is 0 after a clean stop, 1 if the node cannot start or continue, and 2 for
 * invalid options. The one-shot modes exit as follows:
 * - --check-config: 0 if the node would start, and otherwise the status with which the start would
 *   fail.
 * - --force-new-cluster and --restore: 0 if the data directory was created, 1 if not.
 * - --check-backup: 0 if the backup is complete and undamaged, 1 if not.
 */
#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "build.h"
#include "config/config_check.h"
#include "config/file_modes.h"
#include "config/identity.h"
#include "config/protection.h"
#include "config/reload.h"
#include "daemon/log_file.h"
#include "daemon/option_report.h"
#include "daemon/process.h"
#include "daemon/service_manager.h"
#include "ephemeral.h"
#include "join/enrollment.h"
#include "join/waiting.h"
#include "node.h"
#include "recovery/backup_copy.h"
#include "recovery/directory_owner.h"
#include "recovery/recovery.h"
#include "recovery/restore.h"
#include "recovery/restore_directory.h"

struct daemon {
    struct node node;
    struct signals signals;
    struct node_options *options;
    int argc;
    char **argv;
};

static void on_stopped(void *context)
{
    struct daemon *daemon = context;
    signals_close(&daemon->signals);
}

static void on_stop_signal(void *context)
{
    struct daemon *daemon = context;
    service_manager_notify(SERVICE_STOPPING);
    node_stop(&daemon->node, on_stopped, daemon);
}

static void on_reload(void *context)
{
    struct daemon *daemon = context;
    node_reload(&daemon->node, daemon->options, daemon->argc, daemon->argv);
}

static int refuse_options(struct node_options *options, const struct error *error)
{
    log_error("options", LOG_TEXT("message", error->text));
    options_free(options);
    return 2;
}

static int force_new_cluster(struct node_options *options)
{
    struct error error;
    directory_owner_warn(options->data);
    file_modes_restrict_existing(options->data);
    enum recovery_outcome end = recovery_run(options, &error);
    if (end == RECOVERY_FAILED) {
        log_error("force-new-cluster", LOG_TEXT("message", error.text));
    }
    options_free(options);
    return end == RECOVERY_DONE ? 0 : 1;
}

static int restore(struct node_options *options)
{
    struct error error;
    log_configure(options->log_level, options->id);
    bool done = restore_run(options, &error);
    if (!done) {
        log_error("restore", LOG_TEXT("message", error.text));
    }
    options_free(options);
    return done ? 0 : 1;
}

static int run_config_check(struct node_options *options)
{
    struct error error;
    bool is_valid = config_check(options, &error);
    if (is_valid) {
        raw_options_print(&options->raw_options);
    } else {
        log_error("start", LOG_TEXT("message", error.text));
    }
    options_free(options);
    return is_valid ? 0 : 1;
}

/* Waits until the node is enrolled in a cluster, and loads its identity. Returns false if the node
 * was stopped while it waited. */
static bool await_identity(struct node_options *options)
{
    struct error error = {0};
    if (waiting_run(options) == WAITING_STOPPED) {
        return false;
    }
    if (identity_find(options, &error) != IDENTITY_FOUND) {
        log_fatal("start", error.text[0] != '\0' ? error.text : "the new manifest has disappeared");
    }
    log_configure(options->log_level, options->id);
    return true;
}

/* By default, glibc raises these thresholds whenever a large block is freed, until each thread's
 * arena may retain 64 MiB of free memory. The memory budget has no room for that. */
static void limit_retained_memory(void)
{
    /* Other allocators, such as those of the sanitizers, ignore or refuse these settings. */
    (void)mallopt(M_MMAP_THRESHOLD, 1 << 20);
    (void)mallopt(M_TRIM_THRESHOLD, 2 << 20);
}

int main(int argc, char **argv)
{
    struct node_options options;
    struct error error = {0};
    bool is_ephemeral = argc > 1 && strcmp(argv[1], EPHEMERAL_FLAG) == 0;
    file_modes_restrict_new();
    if (is_ephemeral) {
        ephemeral_begin();
        argc--; /* skip the flag by treating it as argv[0] */
        argv++;
    }
    switch (options_read(&options, argc, argv, &error)) {
    case OPTIONS_HELP:
        options_print_help();
        return 0;
    case OPTIONS_VERSION:
        printf("holdfastd %s\nledger version %u\npeer protocol %d\n", HOLDFAST_VERSION,
               build_ledger_version_known(), PEER_PROTOCOL_VERSION);
        return 0;
    case OPTIONS_REFUSED:
        return refuse_options(&options, &error);
    case OPTIONS_RUN:
        break;
    }
    if (options.check_backup != NULL) {
        bool is_sound = backup_check(options.check_backup);
        options_free(&options);
        return is_sound ? 0 : 1;
    }
    if (options.restore != NULL) {
        return restore(&options);
    }
    if (!restore_directory_is_finished(options.data, &error)) {
        log_fatal("start", error.text);
    }
    enum identity_outcome identity = identity_find(&options, &error);
    switch (identity) {
    case IDENTITY_INCOMPLETE:
        return refuse_options(&options, &error);
    case IDENTITY_UNREADABLE:
        log_fatal("start", error.text);
    case IDENTITY_AWAITS_ENROLLMENT:
    case IDENTITY_FOUND:
        break;
    }
    log_configure(options.log_level, options.id);
    if (options.force_new_cluster != NULL) {
        return force_new_cluster(&options);
    }
    switch (protection_check(&options, NULL, &error)) {
    case EXPOSURE_REFUSED:
        return refuse_options(&options, &error);
    case EXPOSURE_UNRESOLVED:
        log_fatal("start", error.text);
    case EXPOSURE_ALLOWED:
        break;
    }
    for (size_t i = 0; i < options.warnings.count; i++) {
        log_warning("options", LOG_TEXT("message", options.warnings.items[i].text));
    }
    if (options.raw_options.only_check) {
        return run_config_check(&options);
    }
    if (!log_file_open(options.log_file, &error)) {
        log_fatal("start", error.text);
    }
    directory_owner_warn(options.data);
    file_modes_restrict_existing(options.data);
    signal(SIGPIPE, SIG_IGN);
    process_allow_descriptors(LIMIT_CONNECTIONS + NODE_OWN_DESCRIPTORS);
    limit_retained_memory();
    node_size_pool();
    if (identity == IDENTITY_AWAITS_ENROLLMENT && !await_identity(&options)) {
        options_free(&options);
        log_file_flush();
        return 0;
    }
    if (!enrollment_recover(options.data, &error)) {
        log_fatal("start", error.text);
    }

    uv_loop_t loop;
    if (uv_loop_init(&loop) != 0) {
        log_fatal("start", "cannot set up the event loop");
    }
    struct daemon *daemon = memory_zalloc(sizeof *daemon);
    daemon->options = &options;
    daemon->argc = argc;
    daemon->argv = argv;
    /* Install the handlers before the start, so that a signal sent right after the log line
     * "started" leads to a clean stop. The handlers run only in the event loop, by which time the
     * node is fully initialized. */
    if (!signals_watch(&daemon->signals, &loop, on_stop_signal, on_reload, daemon)) {
        log_fatal("start", "cannot install signal handlers");
    }
    if (!node_start(&daemon->node, &loop, &options, &error)) {
        log_fatal("start", error.text);
    }
    service_manager_notify(SERVICE_READY);
    if (is_ephemeral) {
        ephemeral_announce(&daemon->node);
    }
    uv_run(&loop, UV_RUN_DEFAULT);
    int status = uv_loop_close(&loop);
    free(daemon);
    options_free(&options);
    if (status != 0) {
        log_fatal("stop", "handles were left open");
    }
    log_file_flush();
    return 0;
}
