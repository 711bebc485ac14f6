/* file_modes.c - see file_modes.h. */
#include "file_modes.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

#include "base/bytes.h"
#include "base/error.h"
#include "daemon/log.h"

#define ADDED_UMASK (S_IWGRP | S_IRWXO)

void file_modes_restrict_new(void)
{
    umask(umask(ADDED_UMASK) | ADDED_UMASK);
}

static bool is_database(const char *name)
{
    static const char *const prefixes[] = {"state.", "replaced-state", "lost-state."};
    bool is_found = false;
    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++) {
        is_found |= bytes_begin_with(bytes_of_string(name), bytes_of_string(prefixes[i]));
    }
    return is_found;
}

static bool close_to_others(int directory, const char *name)
{
    struct stat status;
    return fstatat(directory, name, &status, 0) == 0 &&
           ((status.st_mode & S_IRWXO) == 0 ||
            fchmodat(directory, name, status.st_mode & ALLPERMS & ~(mode_t)S_IRWXO, 0) == 0);
}

void file_modes_restrict_existing(const char *data)
{
    DIR *directory = opendir(data);
    if (directory == NULL) {
        return; /* the directory is new, or opening it will report the error */
    }
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        if (is_database(entry->d_name) && !close_to_others(dirfd(directory), entry->d_name)) {
            struct error warning;
            error_set(&warning,
                      "cannot change the permissions of %s/%s: %s. Other local users may be able "
                      "to read the ledger; run chmod o= on it as its owner",
                      data, entry->d_name, strerror(errno));
            log_warning("data-mode", LOG_TEXT("message", warning.text));
        }
    }
    closedir(directory);
}
