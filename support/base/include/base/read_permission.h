/* read_permission.h - checks a file before its path is passed to a library. */
#ifndef BASE_READ_PERMISSION_H
#define BASE_READ_PERMISSION_H

#include "base/error.h"

/* Fails if this process lacks the permission to read the file, which TLS libraries report as
 * invalid contents. Other problems are left to the code that loads it. `path` may be NULL. */
[[nodiscard]] bool check_read_permission(const char *path, struct error *error);

#endif
