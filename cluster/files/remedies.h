/*
 * remedies.h - the options with which a user can continue after a file was refused.
 *
 * The error message names the same options in its text. This structured list lets a program, such
 * as the console, offer them as choices.
 */
#ifndef CLUSTER_REMEDIES_H
#define CLUSTER_REMEDIES_H

#include "base/bytes.h"

/* A blank is the part of a remedy's value that the user must supply, such as the column name
 * after "warehouse=". REMEDY_COMPLETE means that the value has no blank. */
enum remedy_blank { REMEDY_COMPLETE, REMEDY_NEEDS_COLUMN, REMEDY_NEEDS_WAREHOUSE };

struct remedy {
    const char *option; /* without dashes, such as "map" */
    char *value;        /* such as "warehouse=Store"; NULL for a flag */
    enum remedy_blank blank;
};

/* A list of remedies. Those without a blank are alternatives, of which the user picks one. If
 * several remedies for the same option have a blank, the user must fill in all of them. Must be
 * zero-initialized. */
struct remedies {
    struct remedy *each;
    size_t count;
};

/* Each of these adds a remedy, unless `remedies` is NULL or has it already. `option` must be a
 * literal. `value` is NULL for a flag. */
void remedies_add(struct remedies *remedies, const char *option, const char *value);
void remedies_add_blank(
    struct remedies *remedies, const char *option, struct bytes name,
    enum remedy_blank blank); /* the value is "NAME=", or empty without a name */
/* For an option that takes a comma-separated list. The value is "KEY=ITEM", or "ITEM" if `key` is
 * NULL. Commas in `item` are left out. */
void remedies_add_item(struct remedies *remedies, const char *option, const char *key,
                       struct bytes item);

void remedies_free(struct remedies *remedies); /* accepts NULL; leaves an empty list */

#endif
