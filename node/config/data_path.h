/*
 * data_path.h - which directory a path means that stands in an option.
 *
 * It is the one that is written, but for two cases. A node's data may be where the first release
 * saw the path (option_value.h): then the node goes on there. And a path may hold what only a shell
 * fills in, ~ or $NAME: where there is no directory of that very name, it is refused.
 */
#ifndef NODE_DATA_PATH_H
#define NODE_DATA_PATH_H

#include <stdint.h>

#include "base/error.h"

/* `released` is `value` as the first release read it; `node_id` is the node that asks, 0 if it is
 * not told. `doubt` is "", or says that the node goes on in `released`, or that a new directory may
 * have got its name from a comment. The caller frees the path. NULL: `why` has the words. */
char *data_path_find(const char *value, const char *released, uint64_t node_id, struct error *doubt,
                     struct error *why);

#endif
