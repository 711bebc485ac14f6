/*
 * identity.c - the directory's manifest says who this is, and need not be told; if it is told, the
 * open holds the two against each other (node/core/membership/found.c). A directory without one
 * must be told what it is for.
 */
#include "identity.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "base/bytes.h"
#include "option_table.h"
#include "storage/data_directory.h"

/* What can't be looked at is for the open to judge, which says more. */
bool identity_has_manifest(const char *data)
{
    struct buffer path = {0};
    buffer_printf(&path, "%s/manifest", data);
    buffer_append(&path, "", 1);
    bool absent = access((const char *)path.data, F_OK) != 0 && errno == ENOENT;
    buffer_free(&path);
    return !absent;
}

static bool can_be_enrolled(const struct node_options *options, struct error *error)
{
    if (options->advertise_peer == NULL) {
        return error_set(error, "--peer-address is needed with --join: it is the address at which "
                                "the other nodes will connect to this one");
    }
    return !options->access || options->admin_token != NULL ||
           error_set(error, "--admin-token is needed with --join and --access on: an empty node "
                            "knows no users, so nobody else could add it to a cluster");
}

/* A new directory: for a node that founds, or one that joins. */
static bool is_told_enough(const struct node_options *options, struct error *error)
{
    if (options->force_new_cluster != NULL) {
        return error_set(error,
                         "--force-new-cluster: %s is no node's data directory, it has no manifest: "
                         "--data names what is left of a node",
                         options->data);
    }
    if (options->join != NULL) {
        return can_be_enrolled(options, error);
    }
    if (options->id == 0) {
        return error_set(
            error,
            "--id is needed: the data directory %s has no manifest, and does not say which "
            "node this is; give a new node --join instead; if a node ran with it, see DAMAGE in "
            "holdfastd(8)",
            options->data);
    }
    if (options->member_count == 0 && options->cluster_id == 0) {
        return error_set(error,
                         "the data directory %s is new (it has no manifest): --initial-cluster is "
                         "needed for a node "
                         "that founds a cluster with others, --cluster-id for one that joins a "
                         "cluster (`holdfast cluster status -o json` shows the id)",
                         options->data);
    }
    if (options->member_count == 0 && options->advertise_peer == NULL) {
        return error_set(error,
                         "--peer-address is needed: a node that joins must be told where the "
                         "others connect to it, the address that it is added with");
    }
    return true;
}

enum identity_outcome identity_find(struct node_options *options, struct error *error)
{
    struct data_owner owner;
    if (!identity_has_manifest(options->data)) {
        return !is_told_enough(options, error) ? IDENTITY_NOT_TOLD
               : options->join != NULL         ? IDENTITY_AWAITED
                                               : IDENTITY_FOUND;
    }
    if (options->id != 0) {
        return IDENTITY_FOUND; /* the open holds it against what is there */
    }
    if (!data_directory_owner(&file_system_posix, options->data, &owner, error)) {
        return IDENTITY_UNREADABLE;
    }
    char id[24];
    options->id = owner.node_id;
    snprintf(id, sizeof id, "%" PRIu64, owner.node_id);
    told_set(&options->told, OPTION_ID, id, "the data directory");
    return IDENTITY_FOUND;
}
