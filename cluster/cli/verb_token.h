/*
 * verb_token.h - the access token of a command's client. It comes from --token-file, HOLDFAST_TOKEN
 * or HOLDFAST_TOKEN_FILE, in that order, and never from an argument, which other users can read.
 */
#ifndef CLUSTER_VERB_TOKEN_H
#define CLUSTER_VERB_TOKEN_H

#include "verb.h"

/* The file or variable that the token comes from; NULL if there is none. */
const char *verb_token_source(const struct verb *verb);
/* Gives the token to the open client. Fails the command if the token is unreadable or invalid. */
bool verb_load_token(struct verb *verb);
/* Reads the token's file again, for a long-running command that was denied. If the file is
 * unusable, the client keeps its token, with one warning. Only one thread may call this. */
void verb_reload_token(struct verb *verb);

#endif
