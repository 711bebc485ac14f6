/*
 * cluster_token.h - creates the gateway's own client of the cluster, and gives it the access token
 * from --token-file. The token is reloaded when the file changes.
 */
#ifndef GATEWAY_CLUSTER_TOKEN_H
#define GATEWAY_CLUSTER_TOKEN_H

#include "base/limits.h"
#include "daemon/watched_file.h"
#include "holdfast/holdfast.h"
#include "options.h"

/* Creates the client, which connects on its first call. Returns NULL and sets `error` if an
 * endpoint or a TLS file is invalid. */
hf_client *cluster_client_open(const struct gateway_options *options, struct error *error);

/* Maximum size of a token file, including any whitespace around the token. */
#define TOKEN_FILE_BYTES (LIMIT_TOKEN_BYTES + 256)
/* Trims the contents of a token file in place, and returns the token as a NUL-terminated string
 * that points into `text`. */
const char *token_text(struct buffer *text);

struct cluster_token {
    struct watched_file file;
    hf_client *client;
};

/* Reads the token file and sets the token on `client`. If `path` is NULL, the client sends no
 * token. Returns false if the file is unreadable or the token is invalid. */
[[nodiscard]] bool cluster_token_open(struct cluster_token *token, hf_client *client,
                                      const char *path, struct error *error);
/* Reloads the token if its file has changed. Call this periodically. If the new token cannot be
 * loaded, a warning is logged and the previous token stays in use. */
void cluster_token_refresh(struct cluster_token *token, uint64_t now_ms);

#endif
