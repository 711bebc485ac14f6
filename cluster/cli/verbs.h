/*
 * verbs.h - the list of all subcommands, and how one is found by its name.
 */
#ifndef CLUSTER_VERBS_H
#define CLUSTER_VERBS_H

#include "subcommand.h"

struct verb_entry {
    const char *topic; /* of the overview, if one starts here */
    const struct subcommand *subcommand;
};

/* In the order of the overview; closed by an entry without a subcommand. */
extern const struct verb_entry verbs[];

/* Is `noun` the first of the name's several words? */
bool verb_has_noun(const struct subcommand *subcommand, const char *noun);
bool verbs_have_noun(const char *word);

/* The subcommand that these words begin with, and how many of them name it; NULL: none. */
const struct subcommand *verbs_find(int argc, char *const *argv, int *words);

#define VERB_NAME_BYTES 64

/* The verb, or the noun, that these words may stand for, where verbs_find knows none: into `name`.
 * False: none is near. */
bool verbs_nearest(int argc, char *const *argv, char name[VERB_NAME_BYTES]);

#endif
