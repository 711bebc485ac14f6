/*
 * reload.c - reads the options again exactly as at startup, and compares them with those in use
 * (daemon/option_report.h).
 *
 * To make an option reloadable, mark its row in option_table.c, and handle it in apply_reloadable
 * and in node_apply_options.
 */
#include "reload.h"

#include "daemon/log_file.h"
#include "daemon/reload.h"
#include "identity.h"
#include "protection.h"

/* Swaps instead of copying, so that the old string is freed together with the fresh options. */
static void swap_text(char **to, char **from)
{
    char *old = *to;
    *to = *from;
    *from = old;
}

static void apply_reloadable(struct node_options *options, struct node_options *fresh)
{
    swap_text(&options->host_names, &fresh->host_names);
    swap_text(&options->node_hosts, &fresh->node_hosts);
    swap_text(&options->log_file, &fresh->log_file);
    swap_text(&options->trace_to, &fresh->trace_to);
    options->trace_sample = fresh->trace_sample;
    options->log_level = fresh->log_level;
    options->disk_reserve_bytes = fresh->disk_reserve_bytes;
    options->snapshot_log_entries = fresh->snapshot_log_entries;
    options->snapshot_log_bytes = fresh->snapshot_log_bytes;
    options->held_log_bytes = fresh->held_log_bytes;
    options->snapshot_rate_bytes = fresh->snapshot_rate_bytes;
    options->scrub_interval_ms = fresh->scrub_interval_ms;
    options->scrub_rate_bytes = fresh->scrub_rate_bytes;
}

/* Reads and validates the options in the same way as at startup. */
static bool read_again(struct node_options *fresh, int argc, char **argv, struct error *error)
{
    if (options_read(fresh, argc, argv, error) != OPTIONS_RUN) {
        return false;
    }
    enum identity_outcome identity = identity_find(fresh, error);
    if (identity == IDENTITY_AWAITS_ENROLLMENT) {
        return error_set(error, "the data directory %s has no manifest", fresh->data);
    }
    return identity == IDENTITY_FOUND;
}

void node_reload(struct node *node, struct node_options *options, int argc, char **argv)
{
    struct node_options fresh;
    struct error error;
    if (node->requests.is_stopping) {
        return; /* the node is shutting down, and the next start reads all options */
    }
    if (read_again(&fresh, argc, argv, &error) &&
        protection_check_reload(options, &fresh, &error) && log_file_open(fresh.log_file, &error)) {
        apply_reloadable(options, &fresh);
        node_apply_options(node);
        reload_report(&options->raw_options, &fresh.raw_options, &fresh.warnings);
    } else {
        reload_refuse(options->log_file, &error);
    }
    options_free(&fresh);
}
