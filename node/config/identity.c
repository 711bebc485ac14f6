/*
 * identity.c - reads the node id from the data directory's manifest, or checks that the options are
 * sufficient for a new directory.
 *
 * If there is a manifest and --id is also set, their node ids are compared later, when the
 * directory is opened (node/core/membership/startup_load.c).
 */
#include "identity.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/bytes.h"
#include "option_table.h"
#include "storage/data_directory.h"

/* Returns true also if the manifest cannot be accessed. The caller then tries to open the
 * directory, which reports the actual error. */
bool identity_has_manifest(const char *data)
{
    struct buffer path = {0};
    buffer_printf(&path, "%s/manifest", data);
    buffer_append(&path, "", 1);
    bool absent = access((const char *)path.data, F_OK) != 0 && errno == ENOENT;
    buffer_free(&path);
    return !absent;
}

/* Checks the options that --join requires. An empty node is "enrolled" when `holdfast cluster
 * init` or `cluster replace` adds it to a cluster. */
static bool can_be_enrolled(const struct node_options *options, struct error *error)
{
    if (options->advertise_peer == NULL) {
        return error_set(error, "--peer-address is required with --join: set it to the address at "
                                "which other nodes connect to this one");
    }
    return !options->access || options->admin_token != NULL ||
           error_set(error, "--admin-token is required with --join and --access on: an empty node "
                            "has no users, so only this token can add it to a cluster");
}

/* Checks that the options let a node with a new directory bootstrap or join a cluster. */
static bool has_required_options(const struct node_options *options, struct error *error)
{
    if (options->force_new_cluster != NULL) {
        return error_set(error,
                         "--force-new-cluster: %s is not a data directory (it has no manifest). "
                         "Set --data to the directory of a surviving node",
                         options->data);
    }
    if (options->join != NULL) {
        return can_be_enrolled(options, error);
    }
    if (options->id == 0) {
        return error_set(
            error,
            "--id is required: the data directory %s has no manifest. For a new node, use --join "
            "instead. If a node has used this directory before, see DAMAGE in holdfastd(8)",
            options->data);
    }
    if (options->member_count == 0 && options->cluster_id == 0) {
        return error_set(
            error,
            "the data directory %s is new (it has no manifest): use --join instead of --id, and "
            "the node waits for `holdfast cluster init` or `cluster replace`. "
            "To keep --id, use --initial-cluster to bootstrap a cluster, or --cluster-id to join "
            "one (`holdfast cluster status -o json` shows the id)",
            options->data);
    }
    if (options->member_count == 0 && options->advertise_peer == NULL) {
        return error_set(error, "--peer-address is required to join a cluster: set it to the "
                                "address used in `holdfast cluster add`");
    }
    return true;
}

enum identity_outcome identity_find(struct node_options *options, struct error *error)
{
    struct data_owner owner;
    if (!identity_has_manifest(options->data)) {
        if (!has_required_options(options, error)) {
            return IDENTITY_INCOMPLETE;
        }
        return options->join != NULL ? IDENTITY_AWAITS_ENROLLMENT : IDENTITY_FOUND;
    }
    if (options->id != 0) {
        return IDENTITY_FOUND; /* compared with the manifest when the directory is opened */
    }
    if (!data_directory_owner(&file_system_posix, options->data, &owner, error)) {
        return IDENTITY_UNREADABLE;
    }
    char id[24];
    options->id = owner.node_id;
    snprintf(id, sizeof id, "%" PRIu64, owner.node_id);
    raw_options_set_default(&options->raw_options, OPTION_ID, id, "the data directory");
    return IDENTITY_FOUND;
}
