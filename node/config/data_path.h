/*
 * data_path.h - determines which directory a path option refers to.
 *
 * The path is used as written, with two exceptions:
 * - The first release parsed paths differently (option_value.h). If the node's data is at the path
 *   that the first release used, the node keeps using that path.
 * - ~ and $NAME are not expanded. A path that contains them is refused, unless a directory with
 *   that literal name exists.
 */
#ifndef NODE_DATA_PATH_H
#define NODE_DATA_PATH_H

#include <stdint.h>

#include "base/error.h"

/*
 * Returns the resolved path, which the caller frees. Returns NULL and sets `why` if the path is
 * refused.
 *
 * `legacy_path` is `value` as the first release parsed it. `node_id` is this node's id, or 0 if
 * --id is not set. `warning` receives a warning if `legacy_path` is used, or if the name of a new
 * directory seems to include a trailing comment from the configuration file. Otherwise its text is
 * empty.
 */
char *data_path_find(const char *value, const char *legacy_path, uint64_t node_id,
                     struct error *warning, struct error *why);

#endif
