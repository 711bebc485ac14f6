/*
 * new_warehouses.h - `import --create-warehouses`. Unknown locations get their numbers while the
 * file is read, and are registered only after all of it has been validated.
 */
#ifndef CLUSTER_NEW_WAREHOUSES_H
#define CLUSTER_NEW_WAREHOUSES_H

#include "base/id_table.h"
#include "cli/cli.h"

struct new_warehouses {
    bool is_offered;       /* the subcommand has the option */
    bool is_allowed;       /* the user has given it */
    uint32_t highest_used; /* the new numbers follow this one */
    struct id_table names;
};

/* Gives the name a number above those of all warehouses that are registered or have stock. */
[[nodiscard]] bool new_warehouses_add(struct new_warehouses *list, struct cli *cli,
                                      const char *name, uint32_t *warehouse, struct error *error);
/* Returns false after reporting a failure. */
bool new_warehouses_create(const struct new_warehouses *list, struct cli *cli, bool is_dry_run);

#endif
