/* shown_path.h - keeps a secret out of messages if a user passed it instead of a file name. */
#ifndef BASE_SHOWN_PATH_H
#define BASE_SHOWN_PATH_H

/* Returns true only if the value is clearly not a secret. That is the case if any of these
 * holds:
 * - Its first path component exists, as a file or a directory.
 * - It has a file extension.
 * - It is an absolute path that is too short to be a token.
 * - It is empty.
 * Preserves errno. */
bool path_may_be_shown(const char *path);

/* Returns `path` if it may be shown, and otherwise a text that explains why it is hidden. Preserves
 * errno. */
const char *shown_path(const char *path);

#endif
