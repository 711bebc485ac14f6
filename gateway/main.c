/*
 * main.c - entry point of holdfast-gateway. Reads the options, starts the gateway, and runs the
 * event loop until SIGTERM or SIGINT.
 *
 * The exit status is 0 after a clean shutdown, 1 if the gateway cannot start, and 2 if the options
 * are invalid. --check-config uses the same statuses, with 0 meaning that the gateway could start.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "daemon/log_file.h"
#include "daemon/option_report.h"
#include "daemon/process.h"
#include "daemon/service_manager.h"
#include "gateway.h"

struct daemon {
    struct gateway *gateway;
    struct signals signals;
    struct gateway_options *options;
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
    gateway_stop(daemon->gateway, on_stopped, daemon);
}

static void on_reload(void *context)
{
    struct daemon *daemon = context;
    gateway_reload(daemon->gateway, daemon->options, daemon->argc, daemon->argv);
}

static int check_config(struct gateway_options *options)
{
    struct error error;
    bool ok = gateway_check(options, &error);
    if (ok) {
        raw_options_print(&options->raw_options);
    } else {
        log_error("start", LOG_TEXT("message", error.text));
    }
    gateway_options_free(options);
    return ok ? 0 : 1;
}

static int refuse_options(struct gateway_options *options, const struct error *error)
{
    log_error("options", LOG_TEXT("message", error->text));
    gateway_options_free(options);
    return 2;
}

static void run(struct gateway_options *options, int argc, char **argv)
{
    struct error error;
    uv_loop_t loop;
    struct daemon daemon = {.options = options, .argc = argc, .argv = argv};
    if (uv_loop_init(&loop) != 0 ||
        !signals_watch(&daemon.signals, &loop, on_stop_signal, on_reload, &daemon)) {
        log_fatal("start", "cannot initialize the event loop");
    }
    daemon.gateway = gateway_start(&loop, options, &error);
    if (daemon.gateway == NULL) {
        log_fatal("start", error.text);
    }
    gateway_options_warn_exposure(options);
    log_info("started", LOG_TEXT("address", options->address),
             LOG_NUMBER("port", gateway_port(daemon.gateway)),
             LOG_TEXT("endpoints", options->endpoints), LOG_TEXT("version", HOLDFAST_VERSION));
    service_manager_notify(SERVICE_READY);
    uv_run(&loop, UV_RUN_DEFAULT);
    if (uv_loop_close(&loop) != 0) {
        log_fatal("stop", "handles were left open");
    }
}

int main(int argc, char **argv)
{
    struct gateway_options options;
    struct error error;
    switch (gateway_options_read(&options, argc, argv, &error)) {
    case OPTIONS_HELP:
        gateway_options_print_help();
        return 0;
    case OPTIONS_VERSION:
        printf("holdfast-gateway %s\n", HOLDFAST_VERSION);
        return 0;
    case OPTIONS_REFUSED:
        return refuse_options(&options, &error);
    case OPTIONS_RUN:
        break;
    }
    log_configure(options.log_level, 0);
    switch (gateway_options_check_exposure(&options, &error)) {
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
        return check_config(&options);
    }
    if (!log_file_open(options.log_file, &error)) {
        log_fatal("start", error.text);
    }
    signal(SIGPIPE, SIG_IGN);
    setenv("UV_THREADPOOL_SIZE", GATEWAY_THREADS, 0);
    run(&options, argc, argv);
    log_file_flush();
    gateway_options_free(&options);
    return 0;
}
