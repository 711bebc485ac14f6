/*
 * cli_token.h - loads the access token of a subcommand's client. The token comes from
 * --token-file, HOLDFAST_TOKEN or HOLDFAST_TOKEN_FILE, in that order of precedence. No option takes
 * the token itself, because other users can read a process's arguments.
 */
#ifndef CLUSTER_CLI_TOKEN_H
#define CLUSTER_CLI_TOKEN_H

#include "cli.h"

/* Returns the name of the file or variable that the token comes from, or NULL if there is none. */
const char *cli_token_source(const struct cli *cli);
/* If the caller has a token or a certificate, notes that a scope may have hidden rows. For lists
 * that would otherwise be taken as complete. The client library does not return a caller's scopes.
 */
void cli_note_possible_scope(const struct cli *cli);
/* Sets the token on the open client. If the token is unreadable or invalid, reports the error and
 * returns false. */
bool cli_load_token(struct cli *cli);
/* Rereads the token file, for a long-running subcommand that was denied access. If the file is
 * unusable, prints one warning and keeps the current token. Only one thread may call this. */
void cli_reload_token(struct cli *cli);

#endif
