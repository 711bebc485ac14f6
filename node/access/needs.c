/*
 * needs.c - maps a method's path to its "need", which is the role that a caller must have. The
 * roles come from proto/methods.toml.
 */
#include "needs.h"

#include <stddef.h>
#include <string.h>

#include "method_list.h"

#define CLUSTER    "/holdfast.v1.Cluster/"
#define REFLECTION "ServerReflection/ServerReflectionInfo"

static const struct {
    const char *path;
    enum access_need need;
} needs[] = {
#define X(path, ROLE) {path, NEED_##ROLE},
    METHOD_ROLES(X)
#undef X
        {"/grpc.reflection.v1." REFLECTION, NEED_READ},
    {"/grpc.reflection.v1alpha." REFLECTION, NEED_READ},
    {READ_TABLE_PATH, NEED_UPLOAD},
};

#define METHOD_COUNT (sizeof needs / sizeof needs[0])

/* Returns the method's index in `needs`, or METHOD_COUNT if it is not listed. */
static size_t find(const char *path)
{
    size_t i = 0;
    while (i < METHOD_COUNT && strcmp(needs[i].path, path) != 0) {
        i++;
    }
    return i;
}

enum access_need access_need_of(const char *path)
{
    size_t at = find(path);
    return at < METHOD_COUNT ? needs[at].need : NEED_UNSPECIFIED;
}

bool access_is_audited(const char *path)
{
    /* One backup makes thousands of these calls, and the backup itself has already been logged. */
    bool is_backup_part =
        strcmp(path, CLUSTER "ReadBackup") == 0 || strcmp(path, CLUSTER "ReadLog") == 0;
    enum access_need need = access_need_of(path);
    return (need == NEED_ADMIN || need == NEED_BACKUP) && !is_backup_part;
}

const char *access_need_name(enum access_need need)
{
    static const char *const names[NEED_COUNT] = {
        [NEED_UNSPECIFIED] = "nothing",
        [NEED_READ] = "read",
        [NEED_SELL] = "sell",
        [NEED_STOCK] = "stock",
        [NEED_ADMIN] = "admin",
        [NEED_ANY] = "read",
        [NEED_BACKUP] = "backup",
        [NEED_STATUS] = "read",
        [NEED_RECORD] = "record",
        [NEED_AVAILABILITY] = "availability",
        [NEED_UPLOAD] = "stock, or read that does not come from the user anonymous",
    };
    return names[need];
}
