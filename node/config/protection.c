/* protection.c - see protection.h. */
#include "protection.h"

#include "base/listening.h"
#include "daemon/host_names.h"
#include "option_table.h"
#include "raft/entry.h"
#include "storage/data_directory.h"
#include "storage/log_store.h"

/* ---- the peer address in the stored member list ---- */

struct address_search {
    uint64_t node_id;
    char address[LIMIT_ADDRESS_BYTES + 1];
    bool is_found;
};

/* Stops at the first member list that has this node, because a member's address never changes. */
static bool visit_record(void *context, const struct log_record *record, struct error *error)
{
    struct address_search *search = context;
    search->is_found = record->type == ENTRY_CHANGE &&
                       replica_address_in(record->data, search->node_id, search->address);
    return !search->is_found || error_set(error, "the search is complete");
}

/* Returns NULL if the directory is new or unreadable. The start reports or repairs any damage, and
 * repeats the check before it listens. */
static const char *read_listed_address(const char *data, struct address_search *search)
{
    struct data_owner owner;
    struct error ignored;
    if (!data_directory_owner(&file_system_posix, data, &owner, &ignored)) {
        return NULL;
    }
    const struct snapshot *snapshot = &owner.snapshot;
    struct bytes members = bytes_of(snapshot->configuration, snapshot->configuration_len);
    if (members.len > 0 && replica_address_in(members, owner.node_id, search->address)) {
        return search->address;
    }
    struct buffer path = {0};
    buffer_printf(&path, "%s/log", data);
    buffer_append(&path, "", 1);
    const struct log_store_options log = {.files = &file_system_posix,
                                          .directory = (const char *)path.data,
                                          .cluster_id = owner.cluster_id,
                                          .snapshot_index = snapshot->index,
                                          .snapshot_term = snapshot->term};
    search->node_id = owner.node_id;
    (void)log_store_scan(&log, visit_record, search, &ignored);
    buffer_free(&path);
    return search->is_found ? search->address : NULL;
}

/* ---- the check ---- */

static bool check_credentials_are_used(const struct node_options *options, struct error *error)
{
    const struct raw_options *raw_options = &options->raw_options;
    if (raw_options->value[OPTION_ACCESS] != NULL ||
        (options->admin_token == NULL && options->jwt_keys == NULL)) {
        return true;
    }
    return error_set(
        error,
        "%s is set, but the option access is not, so every caller would have full access without "
        "a token. Set `access = on`. To keep access control off, set `access = off`",
        raw_options->where[options->admin_token != NULL ? OPTION_ADMIN_TOKEN : OPTION_JWT_KEYS]);
}

static bool check_host_names(const struct node_options *options, struct error *error)
{
    const struct raw_options *raw_options = &options->raw_options;
    return raw_options->value[OPTION_ACCESS] != NULL ||
           host_names_check_start(raw_options->value[OPTION_HOST_NAMES], options->client_address,
                                  options->advertise_client, error);
}

/* The peer port always needs TLS. The client port needs it if tokens are sent to it. */
static struct exposure_rule tls_rule(const struct node_options *options, const char *peer_address)
{
    struct error reported_by_check;
    bool is_loopback = false;
    if (options->access && options->raw_options.value[OPTION_TLS] == NULL &&
        (peer_address == NULL ||
         (listening_is_loopback(peer_address, &is_loopback, &reported_by_check) && is_loopback))) {
        return (struct exposure_rule){options->client_address, OPTION_TLS, "intercept tokens",
                                      "require"};
    }
    return (struct exposure_rule){peer_address, OPTION_TLS, "connect as a node, with full access",
                                  "require"};
}

enum exposure_outcome protection_check(const struct node_options *options,
                                       const char *listed_address, struct error *error)
{
    struct address_search search = {0};
    const char *peer_address =
        options->peer_address != NULL ? options->peer_address : listed_address;
    if (!check_credentials_are_used(options, error) || !check_host_names(options, error)) {
        return EXPOSURE_REFUSED;
    }
    if (peer_address == NULL && options->raw_options.value[OPTION_TLS] == NULL) {
        peer_address = read_listed_address(options->data, &search);
    }
    const struct exposure_rule rules[] = {
        {options->client_address, OPTION_ACCESS, "change stock and download the ledger", "on"},
        tls_rule(options, peer_address),
    };
    return exposure_check(&options->raw_options, rules, sizeof rules / sizeof *rules, error);
}

bool protection_check_reload(const struct node_options *running, const struct node_options *fresh,
                             struct error *error)
{
    const bool stays_open = running->raw_options.value[OPTION_ACCESS] != NULL && !fresh->access;
    return running->access || stays_open ||
           host_names_check_reload(fresh->raw_options.value[OPTION_HOST_NAMES], running->host_names,
                                   error);
}
