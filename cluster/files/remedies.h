/*
 * remedies.h - remedies for a refused input file. A remedy is a command-line option with which the
 * user can try the file again.
 *
 * The error message names the same options in its text. This structured list lets a program, such
 * as the console, offer them as choices.
 */
#ifndef CLUSTER_REMEDIES_H
#define CLUSTER_REMEDIES_H

#include "base/bytes.h"
#include "base/shell.h"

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

/* The three remedies_add functions each add one remedy. They do nothing if `remedies` is NULL or
 * already contains that remedy. `option` must be a string literal. `value` is NULL for a flag. */
void remedies_add(struct remedies *remedies, const char *option, const char *value);
/* Adds a remedy whose value the user must complete. The value is `name` followed by "=", or is
 * empty if `name` is empty. */
void remedies_add_blank(struct remedies *remedies, const char *option, struct bytes name,
                        enum remedy_blank blank);
/* Adds a remedy for an option that takes a comma-separated list. The value is "KEY=ITEM", or "ITEM"
 * if `key` is NULL. Commas in `item` are left out. */
void remedies_add_item(struct remedies *remedies, const char *option, const char *key,
                       struct bytes item);

/* Returns `item` as a message suggests it for such an option: without commas, and quoted for the
 * shell. */
struct shell_word remedy_word(struct bytes item);

void remedies_free(struct remedies *remedies); /* accepts NULL; leaves an empty list */

#endif
