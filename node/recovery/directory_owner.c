/* directory_owner.c - see directory_owner.h. */
#include "directory_owner.h"

#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/shell.h"
#include "daemon/log.h"

void directory_owner_warn(const char *data)
{
    /* The manifest shows which user runs the node. The directory itself does not: a volume in a
     * container often belongs to root. */
    char path[PATH_MAX];
    struct stat manifest;
    if (snprintf(path, sizeof path, "%s/manifest", data) >= (int)sizeof path ||
        stat(path, &manifest) != 0 || manifest.st_uid == geteuid() || access(path, W_OK) != 0) {
        return;
    }
    struct error warning;
    error_set(&warning,
              "the data directory belongs to uid %u, but this process runs as uid %u and creates "
              "files in it, even in a dry run. Before uid %u starts the node again, run: chown -R "
              "%u:%u %s",
              (unsigned)manifest.st_uid, (unsigned)geteuid(), (unsigned)manifest.st_uid,
              (unsigned)manifest.st_uid, (unsigned)manifest.st_gid, shell_word(data).text);
    log_warning("data-owner", LOG_TEXT("message", warning.text));
}
