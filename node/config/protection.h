/*
 * protection.h - refuses to start a node that would be open to other machines by accident
 * (daemon/exposure.h).
 */
#ifndef NODE_PROTECTION_H
#define NODE_PROTECTION_H

#include "daemon/exposure.h"
#include "options.h"

/* Checks the options of a node that will listen. Changes nothing on disk. `listed_address` is the
 * node's peer address in the member list. If it is NULL, it is read from the data directory. */
enum exposure_outcome protection_check(const struct node_options *options,
                                       const char *listed_address, struct error *error);
/* Checks reloaded options against the access control that is in effect until a restart. */
[[nodiscard]] bool protection_check_reload(const struct node_options *running,
                                           const struct node_options *fresh, struct error *error);

#endif
