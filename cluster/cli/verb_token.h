/*
 * verb_token.h - loads the access token of a subcommand's client. The token comes from
 * --token-file, HOLDFAST_TOKEN or HOLDFAST_TOKEN_FILE, in that order of precedence. No option takes
 * the token itself, because other users can read a process's arguments.
 */
#ifndef CLUSTER_VERB_TOKEN_H
#define CLUSTER_VERB_TOKEN_H

#include "verb.h"

/* Returns the name of the file or variable that the token comes from, or NULL if there is none. */
const char *verb_token_source(const struct verb *verb);
/* Sets the token on the open client. If the token is unreadable or invalid, reports the error and
 * returns false. */
bool verb_load_token(struct verb *verb);
/* Rereads the token file, for a long-running subcommand that was denied access. If the file is
 * unusable, prints one warning and keeps the current token. Only one thread may call this. */
void verb_reload_token(struct verb *verb);

#endif
