/* read_permission.c - checks a file before its path is passed to a library. */
#include "base/read_permission.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base/shown_path.h"

bool check_read_permission(const char *path, struct error *error)
{
    if (path == NULL) {
        return true;
    }
    /* access() would ignore the capabilities of a process that does not run as root. */
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd >= 0) {
        close(fd);
        return true;
    }
    return errno != EACCES ||
           error_set(error, "%s: %s; make it readable by the user that runs this program (uid %u)",
                     shown_path(path), strerror(EACCES), (unsigned)geteuid());
}
