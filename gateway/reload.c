/*
 * reload.c - reloads the options on SIGHUP. They are read and validated in full, as at startup, and
 * then compared with the options in use (daemon/option_report.h).
 */
#include "daemon/reload.h"
#include "daemon/log_file.h"
#include "gateway.h"

static void swap_text(char **to, char **from)
{
    char *old = *to;
    *to = *from;
    *from = old;
}

void gateway_reload(struct gateway *gateway, struct gateway_options *options, int argc, char **argv)
{
    struct gateway_options fresh;
    struct error error;
    if (gateway_options_read(&fresh, argc, argv, &error) == OPTIONS_RUN &&
        gateway_options_check_reload(options, &fresh, &error) &&
        log_file_open(fresh.log_file, &error)) {
        /* Only these options can change at run time. Swapping leaves the old strings in `fresh`,
         * which is freed below. */
        swap_text(&options->log_file, &fresh.log_file);
        swap_text(&options->host_names, &fresh.host_names);
        swap_text(&options->trace_to, &fresh.trace_to);
        options->trace_sample = fresh.trace_sample;
        options->log_level = fresh.log_level;
        log_configure(options->log_level, 0);
        gateway_apply_options(gateway, options);
        reload_report(&options->raw_options, &fresh.raw_options, &fresh.warnings);
    } else {
        reload_refuse(options->log_file, &error);
    }
    gateway_options_free(&fresh);
}
