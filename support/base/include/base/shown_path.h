/*
 * shown_path.h - keeps a secret out of messages if it was given in place of the name of its file.
 */
#ifndef BASE_SHOWN_PATH_H
#define BASE_SHOWN_PATH_H

#include <stdbool.h>

/* False unless the value is clearly a path: the file or the path's first directory exists, the name
 * has an extension, or it is an absolute path that is too short for a token. Keeps errno. */
bool path_may_be_shown(const char *path);

/* `path` if it may be shown; otherwise a text that explains why it is hidden. Keeps errno. */
const char *shown_path(const char *path);

#endif
