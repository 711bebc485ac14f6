/* shown_path.h - keeps a secret out of messages if a user passed it instead of a file name. */
#ifndef BASE_SHOWN_PATH_H
#define BASE_SHOWN_PATH_H

#include <stdbool.h>

/* Returns true only if the value is clearly a path: the file or the path's first directory exists,
 * the name has an extension, or it is an absolute path that is too short for a token. Preserves
 * errno. */
bool path_may_be_shown(const char *path);

/* Returns `path` if it may be shown, and otherwise a text that explains why it is hidden. Preserves
 * errno. */
const char *shown_path(const char *path);

#endif
