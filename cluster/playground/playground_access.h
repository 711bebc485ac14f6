/*
 * playground_access.h - access control for a playground. The admin token is stored in
 * DIR/admin.token, and is reused when the playground is started again.
 */
#ifndef CLUSTER_PLAYGROUND_ACCESS_H
#define CLUSTER_PLAYGROUND_ACCESS_H

#include <limits.h>

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"

#define PLAYGROUND_TOKEN_FILE "admin.token"

struct playground_access {
    char token_file[PATH_MAX];
    char token[LIMIT_TOKEN_BYTES + 2]; /* with space for the file's newline and a NUL */
};

/* Creates the token file if it is missing, and reads it. */
[[nodiscard]] bool playground_access_prepare(struct playground_access *admin, const char *directory,
                                             struct error *error);

/* These append the options that enable access control on a node and on the gateway. */
void playground_access_append_node(const struct playground_access *admin, struct buffer *options);
void playground_access_append_gateway(const struct playground_access *admin,
                                      struct buffer *options);

#endif
