/* subcommand_table.h - the table of all subcommands, and lookup by name. */
#ifndef CLUSTER_SUBCOMMAND_TABLE_H
#define CLUSTER_SUBCOMMAND_TABLE_H

#include "subcommand.h"

struct subcommand_entry {
    const char *topic; /* the heading of the overview section that starts here, or NULL */
    const struct subcommand *subcommand;
};

/* All subcommands, in the order of the overview. The last entry has a NULL `subcommand`. */
extern const struct subcommand_entry subcommand_table[];

/* Returns true if the subcommand's name has several words and the first is `noun`, such as "stock"
 * in "stock set". */
bool subcommand_has_noun(const struct subcommand *subcommand, const char *noun);
/* Returns true if `word` is the noun of any subcommand. */
bool subcommands_have_noun(const char *word);

/* Returns the subcommand whose name argv begins with, or NULL if there is none. Sets *words to the
 * number of words in the name. */
const struct subcommand *subcommand_find(int argc, char *const *argv, int *words);

#define SUBCOMMAND_NAME_BYTES 64

/* Suggests a correction after subcommand_find has failed. Copies to `name` the subcommand or noun
 * that is most similar to the first words of argv. Returns false if none is close enough. */
bool subcommand_find_closest(int argc, char *const *argv, char name[SUBCOMMAND_NAME_BYTES]);

#endif
