/*
 * disk_faults.c - a disk that fails, for a real process: preloaded (LD_PRELOAD) into a node, it
 * stands between the node, RocksDB included, and the system calls that reach a file.
 *
 * DISK_FAULTS names the control file, which is read anew when it has been replaced; without the
 * file, or with an empty one, nothing fails. A line is
 *
 *   CALL TEXT[@BYTE] FAULT [NTH]
 *
 *   CALL   write (write, pwrite), sync (fsync, fdatasync, sync_file_range), allocate (fallocate),
 *          read (read, pread), name (rename, link, unlink), or free or used (statvfs)
 *   TEXT   stands in the file's path; with a final $, at its end
 *   BYTE   only a pread that includes the byte at this offset matches
 *   FAULT  EIO, ENOSPC or EROFS: the call fails without doing anything; or a number: it is made
 *          after so many milliseconds; of free or used: so many bytes are free or used; or LIE:
 *          a sync that says yes and does nothing; with BYTE also FLIP: that byte is returned with
 *          its lowest bit flipped, or END: the file seems to end before that byte
 *   NTH    only the NTH matching call (from 1) gets the fault. Its path is then written to the
 *          file whose name is that of the control file plus ".hit"
 *
 * and the first line that fits counts. A sync that fails has not synced; what was written to the
 * page cache is there still, as on Linux, where a second sync would say that all is well.
 *
 * The path is the one that the kernel gives for the descriptor. Calls are made directly, past the C
 * library, but for statvfs, which is none of the kernel's: nothing here takes part in what it
 * wraps. Threads: any; signal handlers too (libuv's writes to a pipe): while a thread holds the
 * mutex no signal comes to it, or its handler would wait for it for ever. A control file that can't
 * be understood ends the process: a test must not pass because nothing was injected.
 */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define MOST_RULES 16
#define TEXT_BYTES 128

enum call {
    CALL_WRITE,
    CALL_SYNC,
    CALL_ALLOCATE,
    CALL_READ,
    CALL_NAME,
    CALL_FREE,
    CALL_USED,
    CALL_COUNT
};

static const char *const call_names[CALL_COUNT] = {"write", "sync", "allocate", "read",
                                                   "name",  "free", "used"};

/* How a read that succeeds is falsified. */
enum misread { MISREAD_NONE, MISREAD_FLIP, MISREAD_END };

/* The bytes that a pread asks for. Empty for every other call. */
struct range {
    off_t offset;
    size_t len;
};

struct rule {
    enum call call;
    char text[TEXT_BYTES];
    int code;    /* 0: none */
    long number; /* 0: none */
    bool lies;
    bool is_suffix; /* `text` must end the path */
    long nth;       /* 0: every call */
    long matches;
    off_t byte; /* -1: any */
    enum misread misread;
};

static struct {
    pthread_mutex_t mutex;
    struct rule rules[MOST_RULES];
    size_t count;
    ino_t inode; /* of the control file that was read; 0: there was none */
    struct timespec changed;
} faults = {.mutex = PTHREAD_MUTEX_INITIALIZER};

[[noreturn]] static void give_up(const char *what)
{
    char line[256];
    int len = snprintf(line, sizeof line, "disk_faults: %s\n", what);
    (void)syscall(SYS_write, STDERR_FILENO, line, (size_t)len);
    _exit(99);
}

/* Parses BYTE, which is NULL if the rule has none, and the faults that need it. */
static bool parse_byte(const char *byte, const char *fault, struct rule *rule)
{
    char *end;
    rule->byte = -1;
    if (byte == NULL) {
        return true;
    }
    rule->byte = strtol(byte, &end, 10);
    rule->misread = strcmp(fault, "FLIP") == 0  ? MISREAD_FLIP
                    : strcmp(fault, "END") == 0 ? MISREAD_END
                                                : MISREAD_NONE;
    return rule->call == CALL_READ && end != byte && *end == '\0' && rule->byte >= 0;
}

static bool parse_rule(char *line, struct rule *rule)
{
    char *rest = line;
    const char *call = strsep(&rest, " ");
    char *byte = strsep(&rest, " ");
    const char *text = strsep(&byte, "@");
    const char *fault = strsep(&rest, " ");
    if (fault == NULL || strlen(text) >= sizeof rule->text) {
        return false;
    }
    *rule = (struct rule){.call = CALL_COUNT};
    for (int i = 0; i < CALL_COUNT; i++) {
        if (strcmp(call, call_names[i]) == 0) {
            rule->call = (enum call)i;
        }
    }
    strcpy(rule->text, text);
    size_t text_len = strlen(text);
    if (text_len > 0 && text[text_len - 1] == '$') {
        rule->text[text_len - 1] = '\0';
        rule->is_suffix = true;
    }
    char *end;
    if (rest != NULL) {
        rule->nth = strtol(rest, &end, 10);
        if (rule->nth <= 0 || *end != '\0') {
            return false;
        }
    }
    rule->number = strtol(fault, &end, 10);
    rule->lies = rule->call == CALL_SYNC && strcmp(fault, "LIE") == 0;
    if (end == fault) {
        rule->code = strcmp(fault, "EIO") == 0      ? EIO
                     : strcmp(fault, "ENOSPC") == 0 ? ENOSPC
                     : strcmp(fault, "EROFS") == 0  ? EROFS
                                                    : 0;
    }
    return rule->call != CALL_COUNT && parse_byte(byte, fault, rule) &&
           (rule->lies || rule->code != 0 || rule->misread != MISREAD_NONE ||
            (*end == '\0' && rule->number > 0));
}

/* The control file is replaced by a rename: it is read whole. */
static void read_rules(const char *path)
{
    char content[MOST_RULES * (TEXT_BYTES + 32)];
    int fd = (int)syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
    faults.count = 0;
    if (fd < 0) {
        give_up("the control file went away while it was read");
    }
    ssize_t len = syscall(SYS_read, fd, content, sizeof content - 1);
    (void)syscall(SYS_close, fd);
    if (len < 0) {
        give_up("the control file can't be read");
    }
    content[len] = '\0';
    char *rest = content;
    for (char *line = strsep(&rest, "\n"); line != NULL; line = strsep(&rest, "\n")) {
        if (line[0] == '\0') {
            continue;
        }
        if (faults.count == MOST_RULES || !parse_rule(line, &faults.rules[faults.count])) {
            give_up("the control file can't be understood");
        }
        faults.count++;
    }
}

static void look_for_rules(void)
{
    const char *path = getenv("DISK_FAULTS");
    struct stat status;
    /* Not stat(): libfaketime wraps it, and would deadlock if this call came from its start-up. */
    if (path == NULL || syscall(SYS_newfstatat, AT_FDCWD, path, &status, 0) != 0) {
        faults.count = 0;
        faults.inode = 0;
        return;
    }
    if (status.st_ino != faults.inode || status.st_mtim.tv_sec != faults.changed.tv_sec ||
        status.st_mtim.tv_nsec != faults.changed.tv_nsec) {
        faults.inode = status.st_ino;
        faults.changed = status.st_mtim;
        read_rules(path);
    }
}

static void record_hit(const char *path)
{
    char name[PATH_MAX];
    snprintf(name, sizeof name, "%s.hit", getenv("DISK_FAULTS"));
    int fd =
        (int)syscall(SYS_openat, AT_FDCWD, name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0 || syscall(SYS_write, fd, path, strlen(path)) < 0) {
        give_up("cannot write the .hit file");
    }
    (void)syscall(SYS_close, fd);
}

/* Counts the call, so it must be evaluated only once for each. */
static bool applies(struct rule *rule, const char *path)
{
    size_t path_len = strlen(path);
    size_t text_len = strlen(rule->text);
    size_t from = rule->is_suffix && path_len > text_len ? path_len - text_len : 0;
    if (strstr(path + from, rule->text) == NULL) {
        return false;
    }
    if (rule->nth != 0 && ++rule->matches == rule->nth) {
        record_hit(path);
        return true;
    }
    return rule->nth == 0;
}

static bool includes(struct range range, off_t byte)
{
    return byte >= range.offset && (size_t)(byte - range.offset) < range.len;
}

/* The path is asked for only where a rule for the call exists. */
static bool find_range_rule(enum call call, int fd, const char *path, struct range range,
                            struct rule *found)
{
    char target[PATH_MAX];
    bool is_found = false;
    int saved = errno;
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pthread_mutex_lock(&faults.mutex);
    look_for_rules();
    for (size_t i = 0; i < faults.count && !is_found; i++) {
        struct rule *rule = &faults.rules[i];
        if (rule->call != call || (rule->byte >= 0 && !includes(range, rule->byte))) {
            continue;
        }
        if (path == NULL) {
            char link[64];
            snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
            ssize_t len = readlink(link, target, sizeof target - 1);
            target[len > 0 ? len : 0] = '\0';
            path = target;
        }
        is_found = applies(rule, path);
        *found = *rule;
    }
    pthread_mutex_unlock(&faults.mutex);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    errno = saved;
    return is_found;
}

static bool find_rule(enum call call, int fd, const char *path, struct rule *found)
{
    return find_range_rule(call, fd, path, (struct range){0}, found);
}

/* Spends the rule's delay. Returns true, and sets errno, if the call must fail. */
static bool inject(const struct rule *rule)
{
    if (rule->number > 0) {
        struct timespec delay = {rule->number / 1000, rule->number % 1000 * 1000000};
        nanosleep(&delay, NULL);
    }
    if (rule->code != 0) {
        errno = rule->code;
    }
    return rule->code != 0;
}

/* Must this call fail, on the path, or on the descriptor where that is NULL? */
static bool fails(enum call call, int fd, const char *path)
{
    struct rule rule;
    return find_rule(call, fd, path, &rule) && inject(&rule);
}

/* What a sync gives without being made: -1, or 0 of a lie; 1: it must be made. */
static int sync_fate(int fd)
{
    struct rule rule;
    if (!find_rule(CALL_SYNC, fd, NULL, &rule)) {
        return 1;
    }
    if (rule.lies) {
        return 0;
    }
    return inject(&rule) ? -1 : 1;
}

/* ---- the calls ---- */

#define WRAPPER __attribute__((visibility("default")))

WRAPPER ssize_t write(int fd, const void *data, size_t len)
{
    return fails(CALL_WRITE, fd, NULL) ? -1 : syscall(SYS_write, fd, data, len);
}

WRAPPER ssize_t pwrite(int fd, const void *data, size_t len, off_t offset)
{
    return fails(CALL_WRITE, fd, NULL) ? -1 : syscall(SYS_pwrite64, fd, data, len, offset);
}

WRAPPER ssize_t pwrite64(int fd, const void *data, size_t len, off64_t offset)
{
    return pwrite(fd, data, len, offset);
}

WRAPPER ssize_t read(int fd, void *data, size_t len)
{
    return fails(CALL_READ, fd, NULL) ? -1 : syscall(SYS_read, fd, data, len);
}

WRAPPER ssize_t pread(int fd, void *data, size_t len, off_t offset)
{
    struct rule rule;
    if (!find_range_rule(CALL_READ, fd, NULL, (struct range){offset, len}, &rule)) {
        return syscall(SYS_pread64, fd, data, len, offset);
    }
    ssize_t got = inject(&rule) ? -1 : syscall(SYS_pread64, fd, data, len, offset);
    off_t before = rule.byte - offset;
    if (rule.misread == MISREAD_FLIP && got > before) {
        ((unsigned char *)data)[before] ^= 1;
    }
    return rule.misread == MISREAD_END && got > before ? before : got;
}

WRAPPER ssize_t pread64(int fd, void *data, size_t len, off64_t offset)
{
    return pread(fd, data, len, offset);
}

WRAPPER int fsync(int fd)
{
    int fate = sync_fate(fd);
    return fate <= 0 ? fate : (int)syscall(SYS_fsync, fd);
}

WRAPPER int fdatasync(int fd)
{
    int fate = sync_fate(fd);
    return fate <= 0 ? fate : (int)syscall(SYS_fdatasync, fd);
}

WRAPPER int sync_file_range(int fd, off64_t offset, off64_t len, unsigned flags)
{
    /* Without a flag nothing is synced: RocksDB asks so whether there is such a call. */
    return flags != 0 && fails(CALL_SYNC, fd, NULL)
               ? -1
               : (int)syscall(SYS_sync_file_range, fd, offset, len, flags);
}

WRAPPER int fallocate(int fd, int mode, off_t offset, off_t len)
{
    return fails(CALL_ALLOCATE, fd, NULL) ? -1 : (int)syscall(SYS_fallocate, fd, mode, offset, len);
}

WRAPPER int fallocate64(int fd, int mode, off64_t offset, off64_t len)
{
    return fallocate(fd, mode, offset, len);
}

WRAPPER int rename(const char *from, const char *to)
{
    return fails(CALL_NAME, -1, from)
               ? -1
               : (int)syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, 0);
}

WRAPPER int link(const char *from, const char *to)
{
    return fails(CALL_NAME, -1, from) ? -1
                                      : (int)syscall(SYS_linkat, AT_FDCWD, from, AT_FDCWD, to, 0);
}

WRAPPER int unlink(const char *path)
{
    return fails(CALL_NAME, -1, path) ? -1 : (int)syscall(SYS_unlinkat, AT_FDCWD, path, 0);
}

/* One type on 64 bits, and two names. */
static int free_of(const char *name, const char *path, void *status)
{
    struct rule rule;
    bool is_found = find_rule(CALL_FREE, -1, path, &rule);
    int (*real)(const char *, void *);
    if (is_found && rule.code != 0) {
        errno = rule.code;
        return -1;
    }
    *(void **)&real = dlsym(RTLD_NEXT, name);
    if (real == NULL) {
        give_up("the C library has no statvfs");
    }
    int result = real(path, status);
    if (result == 0 && is_found) {
        struct statvfs *told = status;
        told->f_bavail = (fsblkcnt_t)rule.number / told->f_frsize;
    }
    if (result == 0 && find_rule(CALL_USED, -1, path, &rule)) {
        struct statvfs *usage = status;
        usage->f_blocks = usage->f_bfree + (fsblkcnt_t)rule.number / usage->f_frsize;
    }
    return result;
}

WRAPPER int statvfs(const char *path, struct statvfs *status)
{
    return free_of("statvfs", path, status);
}

WRAPPER int statvfs64(const char *path, struct statvfs64 *status)
{
    return free_of("statvfs64", path, status);
}
