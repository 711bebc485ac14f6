/*
 * verbs.h - the one table of all verbs. Help, completion and the manual page are made from it and
 * from the syntax that each verb hands to verb_begin, so a verb is described in one place.
 */
#ifndef CLUSTER_VERBS_H
#define CLUSTER_VERBS_H

#include "arguments.h"

struct verb_entry {
    const char *noun;    /* "stock"; NULL where the verb is one word */
    const char *name;    /* of one word or two */
    const char *summary; /* for the overview */
    int (*run)(int argc, char **argv);
};

/* In the order of the overview; closed by an entry without a name. */
extern const struct verb_entry verbs[];

/* The title of the help topic that starts at this entry, or NULL. */
const char *verb_starts_topic(const struct verb_entry *entry);

bool verbs_have_noun(const char *word);

/* The verb that these words begin with, and how many of them name it; NULL: none. */
const struct verb_entry *verbs_find(int argc, char *const *argv, int *words);

/* "stock set" */
#define VERB_NAME_BYTES 64
const char *verb_name(const struct verb_entry *entry, char out[VERB_NAME_BYTES]);

/* The verb, or the noun, that these words may stand for, where verbs_find knows none: into `name`.
 * False: none is near. */
bool verbs_nearest(int argc, char *const *argv, char name[VERB_NAME_BYTES]);

#endif
