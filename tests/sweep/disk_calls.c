/*
 * disk_calls.c - preloaded into the programs of a sweep. It lists their disk calls, or fails one.
 *
 * DISK_CALLS names a directory, and only calls on files below it count. All processes map the file
 * DISK_CALLS.plan, which disk.py writes. A call is named by its kind and its path, such as
 * "read node-1/state.2/000012.sst", and numbered among the calls of that name. Unlike one running
 * number, that hardly depends on the order in which threads run. The list also has each offset.
 *
 * Syncs that do not fail are skipped, because a sweep cuts no power.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#undef fread_unlocked

enum { CALL_BYTES = 256, NO_OFFSET = -1, LAST_BYTE = 0 };
/* disk.py has the same numbers and the same layout. */
enum fault { NONE, TRACE, IO_ERROR, DISK_FULL, FLIPPED_BIT, FALSE_END, SHORT_READS };
struct plan {
    _Atomic uint32_t fault;
    _Atomic uint32_t seen; /* the number of calls so far that have this name */
    uint32_t nth;          /* which of them fails, from 1 */
    uint32_t place;        /* selects the flipped bit or the false end; or LAST_BYTE */
    char call[CALL_BYTES];
};

static const char *root;
static struct plan *plan;

static int open_beside_root(const char *suffix, int flags)
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s.%s", root, suffix);
    int fd = (int)syscall(SYS_openat, AT_FDCWD, path, flags | O_CLOEXEC, 0600);
    if (fd < 0) {
        abort();
    }
    return fd;
}

__attribute__((constructor)) static void map_plan(void)
{
    root = getenv("DISK_CALLS");
    if (root == NULL) {
        abort();
    }
    int fd = open_beside_root("plan", O_RDWR);
    plan = mmap(NULL, sizeof *plan, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (plan == MAP_FAILED) {
        abort();
    }
    close(fd);
}

static bool is_on_disk(const char *path)
{
    return plan != NULL && strncmp(path, root, strlen(root)) == 0 && path[strlen(root)] == '/';
}

/* A checkpoint is named after a log index, which depends on the entries that timers have added. */
static void drop_checkpoint_index(char *call)
{
    char *name = strstr(call, "/checkpoint.");
    if (name != nullptr) {
        char *index = name + strlen("/checkpoint.");
        const char *rest = index + strspn(index, "0123456789");
        memmove(index, rest, strlen(rest) + 1);
    }
}

static enum fault fault_of(const char *kind, const char *path, off_t offset)
{
    enum fault fault = is_on_disk(path) ? plan->fault : NONE;
    if (fault == NONE || fault == SHORT_READS) {
        return fault;
    }
    char call[CALL_BYTES];
    snprintf(call, sizeof call, "%s %.200s", kind, path + strlen(root) + 1);
    drop_checkpoint_index(call);
    if (fault == TRACE) {
        size_t len = strlen(call);
        snprintf(call + len, sizeof call - len, " %lld\n", (long long)offset);
        int fd = open_beside_root("trace", O_WRONLY | O_APPEND);
        if (syscall(SYS_write, fd, call, strlen(call)) < 0) {
            abort();
        }
        close(fd);
        return NONE;
    }
    return strcmp(call, plan->call) == 0 && ++plan->seen == plan->nth ? fault : NONE;
}

static const char *path_of(int fd, char path[PATH_MAX])
{
    char link[32];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t len = plan != NULL && plan->fault != NONE ? readlink(link, path, PATH_MAX - 1) : 0;
    path[len > 0 ? len : 0] = '\0';
    return path;
}

static bool is_error(enum fault fault)
{
    if (fault == IO_ERROR || fault == DISK_FULL) {
        errno = fault == IO_ERROR ? EIO : ENOSPC;
        return true;
    }
    return false;
}

static bool fails(const char *kind, const char *path)
{
    return is_error(fault_of(kind, path, NO_OFFSET));
}

static bool fails_on(const char *kind, int fd)
{
    char path[PATH_MAX];
    return fails(kind, path_of(fd, path));
}

static bool fails_in(const char *kind, int directory, const char *name)
{
    if (directory == AT_FDCWD || name[0] == '/') {
        return fails(kind, name);
    }
    char path[PATH_MAX];
    size_t len = strlen(path_of(directory, path));
    snprintf(path + len, sizeof path - len, "/%s", name);
    return fails(kind, path);
}

/* ---- reads ---- */

/* Returns the offset of the byte that a fault affects. It avoids the zeros at the end of a file. */
static size_t place_in(const uint8_t *data, size_t len)
{
    while (len > 1 && data[len - 1] == 0) {
        len--;
    }
    return plan->place == LAST_BYTE ? len - 1 : plan->place / 8 % len;
}

static void flip_bit(uint8_t *data, size_t len)
{
    data[place_in(data, len)] ^= (uint8_t)(1U << plan->place % 8);
}

/* After a false end of file that follows some bytes, the thread's next read returns nothing. */
static thread_local bool is_at_false_end;

static ssize_t read_with_fault(int fd, void *data, size_t len, off_t offset)
{
    char path[PATH_MAX];
    path_of(fd, path);
    if (is_at_false_end && is_on_disk(path)) {
        is_at_false_end = false;
        return 0;
    }
    enum fault fault = fault_of("read", path, offset);
    if (is_error(fault)) {
        return -1;
    }
    if (fault == SHORT_READS) {
        size_t unit = (fcntl(fd, F_GETFL) & O_DIRECT) != 0 ? 4096 : 1;
        len = len >= 2 * unit ? len * 7 / 8 / unit * unit : len;
        plan->seen++;
    }
    ssize_t got = offset == NO_OFFSET ? syscall(SYS_read, fd, data, len)
                                      : syscall(SYS_pread64, fd, data, len, offset);
    if (fault == FLIPPED_BIT && got > 0) {
        flip_bit(data, (size_t)got);
    }
    if (fault == FALSE_END && got > 0) {
        got = (ssize_t)place_in(data, (size_t)got);
        is_at_false_end = got > 0;
    }
    return got;
}

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): glibc's are reserved */

ssize_t read(int fd, void *data, size_t len)
{
    return read_with_fault(fd, data, len, NO_OFFSET);
}

ssize_t pread(int fd, void *data, size_t len, off_t offset)
{
    return read_with_fault(fd, data, len, offset);
}

/* RocksDB reads its MANIFEST through stdio, whose own reads cannot be replaced. */
size_t fread_unlocked(void *data, size_t size, size_t count, FILE *stream)
{
    char path[PATH_MAX];
    enum fault fault = fault_of("read", path_of(fileno(stream), path), NO_OFFSET);
    if (is_error(fault)) {
        stream->_flags |= _IO_ERR_SEEN;
        return 0;
    }
    size_t got = fread(data, size, count, stream);
    if (fault == FLIPPED_BIT && got > 0) {
        flip_bit(data, got * size);
    }
    if (fault == FALSE_END && got > 0) {
        stream->_flags |= _IO_EOF_SEEN;
        return place_in(data, got * size) / size;
    }
    return got;
}

/* ---- writes and syncs ---- */

ssize_t write(int fd, const void *data, size_t len)
{
    return fails_on("write", fd) ? -1 : syscall(SYS_write, fd, data, len);
}

ssize_t pwrite(int fd, const void *data, size_t len, off_t offset)
{
    return fails_on("write", fd) ? -1 : syscall(SYS_pwrite64, fd, data, len, offset);
}

int fallocate(int fd, int mode, off_t offset, off_t len)
{
    return fails_on("allocate", fd) ? -1 : (int)syscall(SYS_fallocate, fd, mode, offset, len);
}

int ftruncate(int fd, off_t len)
{
    return fails_on("truncate", fd) ? -1 : (int)syscall(SYS_ftruncate, fd, len);
}

int fsync(int fd)
{
    return fails_on("sync", fd) ? -1 : 0;
}

int fdatasync(int fd)
{
    return fsync(fd);
}

/* ---- names ---- */

int open(const char *path, int flags, ...)
{
    va_list arguments;
    va_start(arguments, flags);
    mode_t mode = (flags & (O_CREAT | O_TMPFILE)) != 0 ? va_arg(arguments, mode_t) : 0;
    va_end(arguments);
    return fails("open", path) ? -1 : (int)syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}

int openat(int directory, const char *name, int flags, ...)
{
    va_list arguments;
    va_start(arguments, flags);
    mode_t mode = (flags & (O_CREAT | O_TMPFILE)) != 0 ? va_arg(arguments, mode_t) : 0;
    va_end(arguments);
    return fails_in("open", directory, name)
               ? -1
               : (int)syscall(SYS_openat, directory, name, flags, mode);
}

DIR *opendir(const char *path)
{
    int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return fd >= 0 ? fdopendir(fd) : NULL;
}

int rename(const char *from, const char *to)
{
    return fails("rename", from) ? -1 : renameat(AT_FDCWD, from, AT_FDCWD, to);
}

int link(const char *from, const char *to)
{
    return fails("link", to) ? -1 : linkat(AT_FDCWD, from, AT_FDCWD, to, 0);
}

int unlinkat(int directory, const char *name, int flags)
{
    return fails_in("unlink", directory, name) ? -1
                                               : (int)syscall(SYS_unlinkat, directory, name, flags);
}

int unlink(const char *path)
{
    return unlinkat(AT_FDCWD, path, 0);
}

int rmdir(const char *path)
{
    return unlinkat(AT_FDCWD, path, AT_REMOVEDIR);
}

int mkdirat(int directory, const char *name, mode_t mode)
{
    return fails_in("mkdir", directory, name) ? -1
                                              : (int)syscall(SYS_mkdirat, directory, name, mode);
}

int mkdir(const char *path, mode_t mode)
{
    return mkdirat(AT_FDCWD, path, mode);
}

/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */

typeof(pread) pread64 __attribute__((alias("pread")));
typeof(pwrite) pwrite64 __attribute__((alias("pwrite")));
typeof(fallocate) fallocate64 __attribute__((alias("fallocate")));
typeof(ftruncate) ftruncate64 __attribute__((alias("ftruncate")));
typeof(open) open64 __attribute__((alias("open")));
typeof(openat) openat64 __attribute__((alias("openat")));
