/*
 * config_check.c - checks the data directory, free disk space, certificates, credential files,
 * addresses and the log file.
 *
 * It does not check whether the Raft log and the state are intact, or whether another program is
 * using a port. Only a real start finds those problems.
 */
#include "config_check.h"

#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "access/access.h"
#include "base/address.h"
#include "base/listening.h"
#include "certificates.h"
#include "core/core.h"
#include "daemon/log_file.h"
#include "storage/empty_directory.h"

#define MIB (UINT64_C(1) << 20)

/* ---- the data directory ---- */

static char *path_in(const char *directory, const char *name)
{
    struct buffer path = {0};
    buffer_printf(&path, "%s/%s", directory, name);
    buffer_append(&path, "", 1);
    return (char *)path.data;
}

static bool exists_in(const char *directory, const char *name)
{
    char *path = path_in(directory, name);
    bool exists = access(path, F_OK) == 0;
    free(path);
    return exists;
}

static bool check_owner(const struct node_options *options, struct error *error)
{
    const struct core_config configured = {.members = options->members,
                                           .member_count = options->member_count,
                                           .cluster_id = options->cluster_id};
    struct data_owner owner = {0};
    uint64_t cluster_id;
    if (!core_configured_cluster_id(&configured, &cluster_id, error)) {
        return false;
    }
    if (!exists_in(options->data, "manifest")) {
        return empty_directory_check(options->data, error);
    }
    if (!data_directory_owner(&file_system_posix, options->data, &owner, error)) {
        return false;
    }
    /* cluster_id is 0 if the options name no cluster. Any cluster is then accepted. */
    return (owner.node_id == options->id && (cluster_id == 0 || cluster_id == owner.cluster_id)) ||
           error_set(error,
                     "the data directory %s belongs to node %" PRIu64 " of cluster %016" PRIx64
                     ", not to node %" PRIu64 " of cluster %016" PRIx64,
                     options->data, owner.node_id, owner.cluster_id, options->id,
                     cluster_id != 0 ? cluster_id : owner.cluster_id);
}

/* Warns if the free disk space is below the reserve, as the running node would. */
static bool warn_if_disk_low(const struct node_options *options, struct error *error)
{
    uint64_t free_bytes;
    struct error message;
    if (!file_system_posix.free_bytes(file_system_posix.context, options->data, &free_bytes,
                                      error)) {
        return false;
    }
    if (free_bytes < options->disk_reserve_bytes) {
        error_set(&message,
                  "%s: %" PRIu64 " MiB of disk space is free, below the reserve of %" PRIu64
                  " MiB: as leader this node will reject commands",
                  options->data, free_bytes / MIB, options->disk_reserve_bytes / MIB);
        log_warning("disk", LOG_TEXT("message", message.text));
    }
    return true;
}

static bool check_new_data(const char *path, struct error *error)
{
    char *copy = memory_strdup(path);
    const char *parent = dirname(copy);
    bool can_create = access(parent, W_OK | X_OK) == 0;
    if (!can_create) {
        error_set(error, "cannot create the data directory %s in %s: %s", path, parent,
                  strerror(errno));
    }
    free(copy);
    return can_create;
}

static bool check_data(const struct node_options *options, struct error *error)
{
    struct stat status;
    if (access(options->data, F_OK) != 0 && errno == ENOENT) {
        return check_new_data(options->data, error);
    }
    bool is_file = stat(options->data, &status) == 0 && !S_ISDIR(status.st_mode);
    if (is_file || access(options->data, R_OK | W_OK | X_OK) != 0) {
        return error_set(error, "cannot use the data directory %s: %s", options->data,
                         strerror(is_file ? ENOTDIR : errno));
    }
    return check_owner(options, error) && warn_if_disk_low(options, error);
}

/* ---- addresses ---- */

static bool is_wildcard(const struct address *address)
{
    return strcmp(address->host, "0.0.0.0") == 0 || strcmp(address->host, "::") == 0;
}

static bool check_addresses(const struct node_options *options, struct error *error)
{
    struct address client;
    struct address peer;
    if (!listening_check(options->client_address, error)) {
        return false;
    }
    if (options->peer_address == NULL) {
        return true; /* the address comes from the member list on disk */
    }
    if (!listening_check(options->peer_address, error) ||
        !address_parse(options->client_address, ADDRESS_TO_LISTEN, &client, error) ||
        !address_parse(options->peer_address, ADDRESS_TO_LISTEN, &peer, error)) {
        return false;
    }
    /* The addresses collide if they have the same fixed port, and the same host or a wildcard
     * host. */
    return client.port == 0 || client.port != peer.port ||
           (strcmp(client.host, peer.host) != 0 && !is_wildcard(&client) && !is_wildcard(&peer)) ||
           error_set(error,
                     "port %u is configured for both clients and peers: use different ports for "
                     "--client-address and --peer-address",
                     client.port);
}

/* ---- the complete check ---- */

static bool check_certificates(const struct node_options *options, struct error *error)
{
    struct certificates certificates;
    bool ok = certificates_open(&certificates, options, error);
    if (ok) {
        certificates_poll(&certificates, 0); /* warns if a certificate expires soon */
    }
    certificates_close(&certificates);
    return ok;
}

bool config_check(const struct node_options *options, struct error *error)
{
    return check_data(options, error) && check_certificates(options, error) &&
           access_check_files(options, error) && check_addresses(options, error) &&
           (options->log_file == NULL || log_file_check(options->log_file, error));
}
