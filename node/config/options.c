/*
 * options.c - converts raw option values into struct node_options.
 *
 * raw_options_read collects the raw values. This file parses each one according to its row in
 * option_table.c, fills in the defaults, and checks for conflicting or missing options.
 */
#include "options.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/address.h"
#include "base/machine_memory.h"
#include "daemon/host_names.h"
#include "daemon/log_options.h"
#include "daemon/option_value.h"
#include "daemon/trace_options.h"
#include "data_path.h"
#include "option_members.h"
#include "option_table.h"
#include "tls/hosts.h"

/* ---- numbers and ids ---- */

/* Parses a numeric option, or uses the row's default if the option is not set. */
static bool parse_number(const struct raw_options *raw_options, enum option_name option,
                         uint64_t *number, struct error *error)
{
    const struct option_row *row = &option_table[option];
    struct error why;
    *number = row->initial;
    return raw_options->value[option] == NULL ||
           option_number(row, raw_options->value[option], number, &why) ||
           error_set(error, "%s: %s", raw_options->where[option], why.text);
}

static bool parse_cluster_id(const struct raw_options *raw_options, enum option_name option,
                             uint64_t *cluster_id, struct error *error)
{
    const char *text = raw_options->value[option];
    if (text == NULL) {
        return true;
    }
    *cluster_id = strtoull(text, NULL, 16);
    if (strlen(text) != 16 || strspn(text, "0123456789abcdefABCDEF") != 16 || *cluster_id == 0) {
        return error_set(error,
                         "%s: '%s' is not a cluster id: expected 16 hexadecimal digits, as shown "
                         "by `holdfast cluster status -o json`",
                         raw_options->where[option], text);
    }
    return true;
}

static bool parse_timing(struct node_options *options, struct raw_options *raw_options,
                         struct error *error)
{
    uint64_t election;
    uint64_t heartbeat;
    if (!parse_number(raw_options, OPTION_ELECTION_TIMEOUT, &election, error) ||
        !parse_number(raw_options, OPTION_HEARTBEAT, &heartbeat, error)) {
        return false;
    }
    options->election_timeout_ms = (uint32_t)election;
    if (raw_options->value[OPTION_HEARTBEAT] == NULL) {
        uint64_t max_ms = option_table[OPTION_HEARTBEAT].high;
        heartbeat = election / HEARTBEATS_PER_ELECTION_TIMEOUT;
        heartbeat = heartbeat < max_ms ? heartbeat : max_ms;
    }
    options->heartbeat_ms = (uint32_t)heartbeat;
    if (options->heartbeat_ms * HEARTBEATS_PER_ELECTION_TIMEOUT > options->election_timeout_ms) {
        return error_set(error,
                         "--heartbeat-ms %u must be at most a quarter of --election-timeout-ms %u, "
                         "or a few late heartbeats start an election",
                         options->heartbeat_ms, options->election_timeout_ms);
    }
    char text[16];
    snprintf(text, sizeof text, "%u", options->heartbeat_ms);
    raw_options_set_default(raw_options, OPTION_HEARTBEAT, text,
                            option_table[OPTION_HEARTBEAT].default_text);
    return true;
}

static bool parse_memory(struct node_options *options, struct raw_options *raw_options,
                         struct error *error)
{
    if (raw_options->value[OPTION_MEMORY] == NULL) {
        char text[32];
        option_print_number(&option_table[OPTION_MEMORY], machine_default_memory(1), text,
                            sizeof text);
        raw_options_set_default(raw_options, OPTION_MEMORY, text, "default");
    }
    if (!parse_number(raw_options, OPTION_MEMORY, &options->memory_bytes, error)) {
        return false;
    }
    options->memory = memory_plan_of(options->memory_bytes);
    return true;
}

/* Reads the limits on calls from one client address. */
static bool parse_call_limits(struct node_options *options, const struct raw_options *raw_options,
                              struct error *error)
{
    return parse_number(raw_options, OPTION_CALL_RATE, &options->call_rate, error) &&
           parse_number(raw_options, OPTION_CALLS_AT_ONCE, &options->calls_at_once, error);
}

/* Reads the options for snapshots, log retention and the scrubber. */
static bool parse_storage_options(struct node_options *options,
                                  const struct raw_options *raw_options, struct error *error)
{
    if (!parse_number(raw_options, OPTION_SNAPSHOT_LOG_ENTRIES, &options->snapshot_log_entries,
                      error) ||
        !parse_number(raw_options, OPTION_SNAPSHOT_LOG_BYTES, &options->snapshot_log_bytes,
                      error) ||
        !parse_number(raw_options, OPTION_HELD_LOG_BYTES, &options->held_log_bytes, error) ||
        !parse_number(raw_options, OPTION_LOG_SEGMENT_BYTES, &options->log_segment_bytes, error) ||
        !parse_number(raw_options, OPTION_SCRUB_INTERVAL, &options->scrub_interval_ms, error) ||
        !parse_number(raw_options, OPTION_SCRUB_RATE, &options->scrub_rate_bytes, error) ||
        !parse_number(raw_options, OPTION_SNAPSHOT_RATE, &options->snapshot_rate_bytes, error)) {
        return false;
    }
    if (options->held_log_bytes < options->snapshot_log_bytes) {
        return error_set(
            error, "--held-log-bytes %" PRIu64 " must be at least --snapshot-log-bytes %" PRIu64,
            options->held_log_bytes, options->snapshot_log_bytes);
    }
    return true;
}

/* ---- TLS ---- */

/* Sets *choice to the index of the option's value in the NULL-terminated list `choices`, or to 0 if
 * the option is not set. */
static bool parse_choice(const struct raw_options *raw_options, enum option_name option,
                         const char *const *choices, int *choice, struct error *error)
{
    const char *text = raw_options->value[option];
    *choice = 0;
    if (text == NULL) {
        return true;
    }
    struct buffer all = {0};
    for (; choices[*choice] != NULL; (*choice)++) {
        if (strcasecmp(text, choices[*choice]) == 0) {
            buffer_free(&all);
            return true;
        }
        buffer_printf(&all, "%s%s", all.len > 0 ? ", " : "", choices[*choice]);
    }
    error_set(error, "%s: '%s' is not one of %.*s", raw_options->where[option], text, (int)all.len,
              (const char *)all.data);
    buffer_free(&all);
    return false;
}

static bool parse_tls(struct node_options *options, struct raw_options *raw_options,
                      struct error *error)
{
    /* The values of --tls, in the order of enum tls_step. */
    static const char *const tls_modes[] = {"off", "accept", "dial", "require", NULL};
    static const char *const client_cert_modes[] = {"none", "require", NULL};
    int tls_mode;
    int client_cert_mode;
    if (!parse_choice(raw_options, OPTION_TLS, tls_modes, &tls_mode, error) ||
        !parse_choice(raw_options, OPTION_CLIENT_CERTS, client_cert_modes, &client_cert_mode,
                      error)) {
        return false;
    }
    options->tls = (enum tls_step)tls_mode;
    options->needs_client_certs = strcmp(client_cert_modes[client_cert_mode], "require") == 0;
    raw_options_set_default(raw_options, OPTION_CLIENT_CERTS, client_cert_modes[client_cert_mode],
                            "default");
    if (options->tls == TLS_STEP_OFF) {
        return !options->needs_client_certs ||
               error_set(error, "%s requires --tls accept, dial or require",
                         raw_options->where[OPTION_CLIENT_CERTS]);
    }
    options->node_cert = raw_options_copy(raw_options, OPTION_NODE_CERT);
    options->node_key = raw_options_copy(raw_options, OPTION_NODE_KEY);
    options->tls_ca = raw_options_copy(raw_options, OPTION_TLS_CA);
    options->client_ca = raw_options_copy(raw_options, OPTION_CLIENT_CA);
    options->server_cert = raw_options_copy(raw_options, OPTION_SERVER_CERT);
    options->server_key = raw_options_copy(raw_options, OPTION_SERVER_KEY);
    options->server_ca = raw_options_copy(raw_options, OPTION_SERVER_CA);
    if ((options->server_cert == NULL) != (options->server_key == NULL)) {
        return error_set(error, "only one of --server-cert and --server-key is set: set both");
    }
    options->node_hosts = raw_options_copy(raw_options, OPTION_NODE_HOSTS);
    if (options->node_hosts != NULL && !tls_hosts_check(options->node_hosts, error)) {
        return error_wrap(error, "%s", raw_options->where[OPTION_NODE_HOSTS]);
    }
    if (options->node_cert == NULL || options->node_key == NULL) {
        return error_set(
            error,
            "%s %s requires --node-cert and --node-key. Create them with: holdfast cert node HOST",
            raw_options->where[OPTION_TLS], tls_modes[tls_mode]);
    }
    return options->tls_ca != NULL ||
           error_set(error, "%s %s requires --tls-ca, the CA that issues the node certificates",
                     raw_options->where[OPTION_TLS], tls_modes[tls_mode]);
}

/* ---- directories ---- */

/* Resolves a directory option (data_path.h). Returns an allocated path, or NULL on an error. */
static char *parse_path(struct node_options *options, const struct raw_options *raw_options,
                        enum option_name option, struct error *error)
{
    struct error warning;
    struct error why;
    char *path = data_path_find(raw_options->value[option], raw_options->legacy_value[option],
                                options->id, &warning, &why);
    if (path == NULL) {
        error_set(error, "%s: %s", raw_options->where[option], why.text);
    } else if (warning.text[0] != '\0') {
        option_warnings_add(&options->warnings, "%s: %s", raw_options->where[option], warning.text);
    }
    return path;
}

static bool parse_data(struct node_options *options, struct raw_options *raw_options,
                       struct error *error)
{
    const char *value = raw_options->value[OPTION_DATA];
    if (value == NULL) {
        return error_set(error, "--data is required (%s): see --help",
                         option_table[OPTION_DATA].help);
    }
    if (value[0] == '\0') {
        return error_set(error, "%s: the path is empty", raw_options->where[OPTION_DATA]);
    }
    options->data = parse_path(options, raw_options, OPTION_DATA, error);
    if (options->data != NULL) { /* the resolved path may differ from the raw value */
        free(raw_options->value[OPTION_DATA]);
        raw_options->value[OPTION_DATA] = memory_strdup(options->data);
    }
    return options->data != NULL;
}

/* Reads --restore, which requires an id and a peer address for the restored node. */
static bool parse_restore(struct node_options *options, const struct raw_options *raw_options,
                          struct error *error)
{
    if (raw_options->value[OPTION_RESTORE] == NULL) {
        return true;
    }
    options->restore = memory_strdup(raw_options->value[OPTION_RESTORE]);
    if (options->force_new_cluster != NULL || raw_options->value[OPTION_INITIAL_CLUSTER] != NULL ||
        options->cluster_id != 0) {
        return error_set(error,
                         "%s creates a new cluster with a new id: remove --initial-cluster, "
                         "--cluster-id and --force-new-cluster",
                         raw_options->where[OPTION_RESTORE]);
    }
    return (options->id != 0 && (raw_options->value[OPTION_PEER_ADDRESS] != NULL ||
                                 raw_options->value[OPTION_ADVERTISE_PEER] != NULL)) ||
           error_set(error, "%s requires --id and --peer-address for the new node",
                     raw_options->where[OPTION_RESTORE]);
}

static bool parse_recovery(struct node_options *options, const struct raw_options *raw_options,
                           struct error *error)
{
    if (!parse_cluster_id(raw_options, OPTION_CONFIRM_DATA_LOSS, &options->confirmed_cluster_id,
                          error) ||
        !options_parse_switch(raw_options, OPTION_ACCEPT_DAMAGE, &options->accept_damage, error)) {
        return false;
    }
    if (raw_options->value[OPTION_FORCE_NEW_CLUSTER] != NULL) {
        options->force_new_cluster =
            parse_path(options, raw_options, OPTION_FORCE_NEW_CLUSTER, error);
        return options->force_new_cluster != NULL;
    }
    if (options->accept_damage) {
        return error_set(error, "%s requires --force-new-cluster",
                         raw_options->where[OPTION_ACCEPT_DAMAGE]);
    }
    return options->confirmed_cluster_id == 0 ||
           error_set(error, "%s requires --force-new-cluster",
                     raw_options->where[OPTION_CONFIRM_DATA_LOSS]);
}

/* ---- addresses ---- */

static bool check_address(const struct raw_options *raw_options, enum option_name option,
                          struct error *error)
{
    struct address address;
    return raw_options->value[option] == NULL ||
           address_parse(raw_options->value[option], ADDRESS_TO_CONNECT, &address, error) ||
           error_wrap(error, "%s", raw_options->where[option]);
}

static bool check_advertisable(const char *text, const char *where, struct error *error)
{
    struct address address;
    return address_parse(text, ADDRESS_TO_ADVERTISE, &address, error) ||
           error_wrap(error, "%s", where);
}

static bool is_loopback(const char *text)
{
    struct address address;
    struct error ignored;
    return address_parse(text, ADDRESS_TO_CONNECT, &address, &ignored) &&
           (strncmp(address.host, "127.", 4) == 0 || strcmp(address.host, "::1") == 0 ||
            strcmp(address.host, "localhost") == 0);
}

/* Warns if this node advertises a loopback client address although some of its peers are on
 * other machines. */
static void warn_if_loopback(struct node_options *options)
{
    bool has_remote_peer = false;
    for (size_t i = 0; i < options->member_count; i++) {
        has_remote_peer = has_remote_peer || (options->members[i].id != options->id &&
                                              !is_loopback(options->members[i].address));
    }
    for (size_t i = 0; i < options->join_count; i++) {
        has_remote_peer = has_remote_peer || !is_loopback(options->join_addresses[i]);
    }
    if (has_remote_peer && is_loopback(options->advertise_client)) {
        option_warnings_add(
            &options->warnings,
            "the advertised client address %s is local to this machine, so nodes on "
            "other machines cannot forward calls to it: set --advertise-client",
            options->advertise_client);
    }
}

static bool parse_client_addresses(struct node_options *options, struct raw_options *raw_options,
                                   struct error *error)
{
    raw_options_set_default(raw_options, OPTION_CLIENT_ADDRESS, DEFAULT_CLIENT_ADDRESS, "default");
    if (!check_address(raw_options, OPTION_CLIENT_ADDRESS, error) ||
        !check_address(raw_options, OPTION_PEER_ADDRESS, error) ||
        !check_address(raw_options, OPTION_ADVERTISE_CLIENT, error) ||
        !check_address(raw_options, OPTION_ADVERTISE_PEER, error)) {
        return false;
    }
    options->client_address = memory_strdup(raw_options->value[OPTION_CLIENT_ADDRESS]);
    raw_options_set_default(raw_options, OPTION_ADVERTISE_CLIENT, options->client_address,
                            "--client-address");
    options->advertise_client = memory_strdup(raw_options->value[OPTION_ADVERTISE_CLIENT]);
    /* A recovery serves no clients, and the container image sets a wildcard address. */
    bool is_recovery = raw_options->value[OPTION_RESTORE] != NULL ||
                       raw_options->value[OPTION_FORCE_NEW_CLUSTER] != NULL;
    if (!is_recovery &&
        !check_advertisable(options->advertise_client, "--advertise-client", error)) {
        return false;
    }
    options->host_names = host_names_of(raw_options->value[OPTION_HOST_NAMES],
                                        options->client_address, options->advertise_client, error);
    return options->host_names != NULL ||
           error_wrap(error, "%s", raw_options->where[OPTION_HOST_NAMES]);
}

/* Reads the peer addresses, each of which defaults to the other. If neither is set, the node later
 * takes its address from the member list on disk. */
static bool parse_peer_addresses(struct node_options *options, struct raw_options *raw_options,
                                 struct error *error)
{
    if (raw_options->value[OPTION_PEER_ADDRESS] != NULL) {
        raw_options_set_default(raw_options, OPTION_ADVERTISE_PEER,
                                raw_options->value[OPTION_PEER_ADDRESS],
                                raw_options->where[OPTION_PEER_ADDRESS]);
    }
    if (raw_options->value[OPTION_ADVERTISE_PEER] == NULL) {
        return true;
    }
    raw_options_set_default(raw_options, OPTION_PEER_ADDRESS,
                            raw_options->value[OPTION_ADVERTISE_PEER],
                            raw_options->where[OPTION_ADVERTISE_PEER]);
    options->peer_address = memory_strdup(raw_options->value[OPTION_PEER_ADDRESS]);
    options->advertise_peer = memory_strdup(raw_options->value[OPTION_ADVERTISE_PEER]);
    return check_advertisable(options->advertise_peer, raw_options->where[OPTION_ADVERTISE_PEER],
                              error);
}

/* ---- initial members ---- */

static const char *own_peer_address(const struct node_options *options)
{
    for (size_t i = 0; i < options->member_count; i++) {
        if (options->members[i].id == options->id) {
            return options->members[i].address;
        }
    }
    return NULL;
}

/* Reads --initial-cluster, which must list this node. The option may still be set after the cluster
 * has been bootstrapped. */
static bool parse_initial_cluster(struct node_options *options, struct raw_options *raw_options,
                                  struct error *error)
{
    const char *where = raw_options->where[OPTION_INITIAL_CLUSTER];
    options->initial_cluster = memory_strdup(raw_options->value[OPTION_INITIAL_CLUSTER]);
    if (!option_members_parse(options, where, error)) {
        return false;
    }
    if (options->id == 0) {
        return error_set(error, "--id is required with %s: set it to this node's id in the list",
                         where);
    }
    const char *own = own_peer_address(options);
    if (own == NULL) {
        return error_set(
            error,
            "%s: node %" PRIu64
            " (--id) is not in the list. To join an existing cluster, use --cluster-id instead",
            where, options->id);
    }
    raw_options_set_default(raw_options, OPTION_ADVERTISE_PEER, own, "--initial-cluster");
    if (strcmp(raw_options->value[OPTION_ADVERTISE_PEER], own) != 0) {
        return error_set(error, "%s: %s is not node %" PRIu64 "'s address in --initial-cluster, %s",
                         raw_options->where[OPTION_ADVERTISE_PEER],
                         raw_options->value[OPTION_ADVERTISE_PEER], options->id, own);
    }
    options->advertise_peer = memory_strdup(own);
    raw_options_set_default(raw_options, OPTION_PEER_ADDRESS, own, "--initial-cluster");
    options->peer_address = memory_strdup(raw_options->value[OPTION_PEER_ADDRESS]);
    return true;
}

/* Reads --join. It cannot be combined with --id, because the cluster assigns the id. The cluster
 * also assigns a new id when the node is replaced. */
static bool parse_join(struct node_options *options, const struct raw_options *raw_options,
                       struct error *error)
{
    static const enum option_name others[] = {OPTION_INITIAL_CLUSTER, OPTION_CLUSTER_ID, OPTION_ID};
    const char *where = raw_options->where[OPTION_JOIN];
    if (raw_options->value[OPTION_JOIN] == NULL || options->restore != NULL) {
        /* A restore needs --id, which conflicts with --join. The restore therefore ignores
         * --join, so that the operator can use the usual config file of the node. */
        return true;
    }
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        if (raw_options->value[others[i]] != NULL) {
            return error_set(error,
                             "%s cannot be combined with %s: with join, the node's identity comes "
                             "from its data directory or its cluster; remove %s",
                             where, raw_options->where[others[i]], option_table[others[i]].name);
        }
    }
    options->join = memory_strdup(raw_options->value[OPTION_JOIN]);
    return option_join_parse(options, where, error);
}

/* ---- all options ---- */

/* Sets the peer addresses from --initial-cluster if it is given, or else from their own options. */
static bool parse_peer_options(struct node_options *options, struct raw_options *raw_options,
                               struct error *error)
{
    if (raw_options->value[OPTION_INITIAL_CLUSTER] != NULL) {
        return parse_initial_cluster(options, raw_options, error);
    }
    return parse_peer_addresses(options, raw_options, error);
}

static bool parse_all(struct node_options *options, struct raw_options *raw_options,
                      struct error *error)
{
    return parse_number(raw_options, OPTION_ID, &options->id, error) &&
           parse_data(options, raw_options, error) &&
           parse_cluster_id(raw_options, OPTION_CLUSTER_ID, &options->cluster_id, error) &&
           parse_number(raw_options, OPTION_ACCEPT_LOG_LOSS, &options->accepted_loss_term, error) &&
           parse_recovery(options, raw_options, error) &&
           parse_restore(options, raw_options, error) &&
           options_parse_restore_point(options, raw_options, error) &&
           parse_cluster_id(raw_options, OPTION_TIMELINE, &options->timeline_id, error) &&
           parse_number(raw_options, OPTION_ABOVE_INDEX, &options->above_index, error) &&
           options_parse_switch(raw_options, OPTION_REMOTE, &options->remote, error) &&
           options_parse_switch(raw_options, OPTION_COMPACT_HISTORY, &options->compact_history,
                                error) &&
           parse_join(options, raw_options, error) && parse_timing(options, raw_options, error) &&
           parse_memory(options, raw_options, error) &&
           parse_number(raw_options, OPTION_DISK_RESERVE, &options->disk_reserve_bytes, error) &&
           log_options_parse(raw_options, OPTION_LOG_LEVEL, OPTION_LOG_FILE, &options->log_level,
                             &options->log_file, error) &&
           trace_options_parse(raw_options, OPTION_TRACE_TO, OPTION_TRACE_SAMPLE,
                               &options->trace_to, &options->trace_sample, error) &&
           parse_storage_options(options, raw_options, error) &&
           parse_client_addresses(options, raw_options, error) &&
           parse_tls(options, raw_options, error) &&
           options_parse_access(options, raw_options, error) &&
           parse_call_limits(options, raw_options, error) &&
           parse_peer_options(options, raw_options, error);
}

/* Refuses --check-config together with an option that does not start a node. */
static bool check_mode(const struct raw_options *raw_options, struct error *error)
{
    static const enum option_name others[] = {OPTION_CHECK_BACKUP, OPTION_RESTORE,
                                              OPTION_FORCE_NEW_CLUSTER};
    if (!raw_options->only_check) {
        return true;
    }
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        if (raw_options->value[others[i]] != NULL) {
            return error_set(
                error,
                "%s cannot be combined with --check-config, because it does not start a node",
                raw_options->where[others[i]]);
        }
    }
    return true;
}

enum options_outcome options_read(struct node_options *options, int argc, char **argv,
                                  struct error *error)
{
    *options = (struct node_options){0};
    struct raw_options *raw_options = &options->raw_options;
    enum options_outcome outcome =
        raw_options_read(raw_options, &node_option_list, &options->warnings, argc, argv, error);
    if (outcome != OPTIONS_RUN) {
        return outcome;
    }
    if (!check_mode(raw_options, error)) {
        return OPTIONS_REFUSED;
    }
    if (raw_options->value[OPTION_CHECK_BACKUP] != NULL) {
        options->check_backup = memory_strdup(raw_options->value[OPTION_CHECK_BACKUP]);
        return OPTIONS_RUN;
    }
    if (!parse_all(options, raw_options, error)) {
        return OPTIONS_REFUSED;
    }
    warn_if_loopback(options);
    return OPTIONS_RUN;
}

void options_free(struct node_options *options)
{
    free(options->data);
    free(options->client_address);
    free(options->peer_address);
    free(options->advertise_client);
    free(options->host_names);
    free(options->node_cert);
    free(options->node_key);
    free(options->tls_ca);
    free(options->client_ca);
    free(options->server_cert);
    free(options->server_key);
    free(options->server_ca);
    free(options->node_hosts);
    free(options->advertise_peer);
    free(options->initial_cluster);
    free(options->join);
    buffer_free(&options->join_hosts);
    free(options->force_new_cluster);
    free(options->restore);
    free(options->check_backup);
    options_free_access(options);
    free(options->log_file);
    free(options->trace_to);
    raw_options_free(&options->raw_options);
    *options = (struct node_options){0};
}

const char *options_config_file(const struct node_options *options)
{
    const char *given = options->raw_options.value[OPTION_CONFIG];
    return given != NULL ? given : "/etc/holdfast/node.conf";
}

void options_print_help(void)
{
    printf(
        "holdfastd - run a node of a Holdfast cluster\n\n"
        "usage: holdfastd --data DIR --join HOST:PORT,... --peer-address HOST:PORT [OPTION]...\n"
        "       holdfastd --id N --data DIR --initial-cluster ID=HOST:PORT,... [OPTION]...\n"
        "       holdfastd --id N --data DIR --cluster-id HEX --peer-address HOST:PORT [OPTION]...\n"
        "       holdfastd --data DIR [OPTION]...\n"
        "       holdfastd --ephemeral [OPTION]...\n\n"
        "Use the first form in a permanent configuration: an empty node waits for `holdfast "
        "cluster init` or\n"
        "`holdfast cluster replace`. The second form bootstraps a cluster whenever its directory "
        "is empty.\n"
        "The third joins a cluster (see `holdfast cluster add`). The fourth restarts an existing "
        "node.\n"
        "The fifth runs a throwaway node for tests: it prints its address, and removes its data "
        "and exits\n"
        "when its standard input ends.\n\n");
    printf("  %-36s %s\n", "--ephemeral", "run a throwaway node; must be the first argument");
    option_list_print(&node_option_list);
    printf("Sizes and durations accept a unit: 64MiB, 500ms.\n"
           "The log has one JSON object per line. SIGTERM drains calls and exits with status 0.\n");
}
