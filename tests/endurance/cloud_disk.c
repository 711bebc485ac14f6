/*
 * cloud_disk.c - preloaded into a node, makes its files behave as on an ordinary cloud volume, and
 * counts the reads that block its event loop.
 *
 * A read that misses the page cache takes 1 ms and a sync 2 ms, within 3,000 operations and 125 MB
 * a second. The page cache is simulated too, so a test can empty it without affecting others. A
 * sync only waits, and makes nothing durable.
 *
 * HOLDFAST_TEST_DISK_FILE names a file that holds a struct disk, which cloud_disk.py also maps.
 */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum {
    READ_NS = 1000000,
    SYNC_NS = 2000000,
    OPERATION_NS = 1000000000 / 3000,
    BYTE_NS = 1000000000 / 125000000,
    PAGE_BYTES = 4096,
    CACHE_PAGES = 1 << 24,
};

struct disk {
    _Atomic int64_t longest_turn_reads; /* the most misses in one iteration; reset by the test */
    _Atomic int64_t reads;              /* the misses of all threads */
    _Atomic int64_t holds_reads;        /* while set, a miss of any other thread does not return */
    _Atomic int64_t held_reads;
    /* If not 0, each attempt uses up its time at once (storage/state/slowness.h), and the event
     * loop seems to block often just before the sample with this number. */
    _Atomic int64_t blocks_at_sample;
    _Atomic int64_t samples; /* reset by the test */
    _Atomic uint8_t is_cached[CACHE_PAGES];
};

static struct disk *disk;
static thread_local bool is_loop;
static int64_t turn_reads;
static _Atomic int64_t idle_at_ns;
static int (*next_clock_gettime)(clockid_t, struct timespec *);
static int (*next_epoll_pwait)(int, struct epoll_event *, int, int, const sigset_t *);
static ssize_t (*next_write)(int, const void *, size_t);

__attribute__((constructor)) static void map_disk(void)
{
    const char *path = getenv("HOLDFAST_TEST_DISK_FILE");
    int fd = path != NULL ? open(path, O_RDWR | O_CLOEXEC) : -1;
    void *memory =
        fd >= 0 ? mmap(NULL, sizeof *disk, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0) : MAP_FAILED;
    if (memory == MAP_FAILED) {
        perror("cannot map HOLDFAST_TEST_DISK_FILE");
        abort();
    }
    close(fd);
    /* A sanitizer or loop_probe.c may wrap these functions too. */
    *(void **)&next_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    *(void **)&next_epoll_pwait = dlsym(RTLD_NEXT, "epoll_pwait");
    *(void **)&next_write = dlsym(RTLD_NEXT, "write");
    disk = memory;
    is_loop = true;
}

static void sleep_ns(int64_t ns)
{
    struct timespec left = {ns / 1000000000, ns % 1000000000};
    while (nanosleep(&left, &left) != 0 && errno == EINTR) {
    }
}

/* Queues work on the disk, and returns how long it waits for earlier work. */
static int64_t queue_ns(int64_t cost_ns)
{
    struct timespec time;
    next_clock_gettime(CLOCK_BOOTTIME, &time);
    int64_t now_ns = (time.tv_sec * 1000000000) + time.tv_nsec;
    int64_t idle_ns = idle_at_ns;
    int64_t wait_ns;
    do {
        wait_ns = idle_ns > now_ns ? idle_ns - now_ns : 0;
    } while (!atomic_compare_exchange_weak(&idle_at_ns, &idle_ns, now_ns + wait_ns + cost_ns));
    return wait_ns;
}

/* Puts a range of a file into the cache, and returns the size of the pages that were missing. */
static int64_t cache_range(int fd, off_t offset, size_t len)
{
    struct stat file;
    if (disk == NULL || offset < 0 || fstat(fd, &file) != 0 || !S_ISREG(file.st_mode)) {
        return 0;
    }
    if ((fcntl(fd, F_GETFL) & O_DIRECT) != 0) {
        return (int64_t)len;
    }
    int64_t missing = 0;
    uint64_t first = (file.st_ino * UINT64_C(0x9e3779b97f4a7c15)) >> 40;
    for (uint64_t page = (uint64_t)offset / PAGE_BYTES; page * PAGE_BYTES < (uint64_t)offset + len;
         page++) {
        missing += !atomic_exchange(&disk->is_cached[(first + page) % CACHE_PAGES], 1);
    }
    return missing * PAGE_BYTES;
}

static void wait_for_read(int fd, off_t offset, size_t len)
{
    int64_t transfer_ns = cache_range(fd, offset, len) * BYTE_NS;
    if (transfer_ns == 0) {
        return;
    }
    disk->reads++;
    if (!is_loop && disk->holds_reads) {
        disk->held_reads++;
        while (disk->holds_reads) {
            sleep_ns(READ_NS);
        }
        disk->held_reads--;
    }
    if (is_loop && ++turn_reads > disk->longest_turn_reads) {
        disk->longest_turn_reads = turn_reads;
    }
    sleep_ns(queue_ns(transfer_ns > OPERATION_NS ? transfer_ns : OPERATION_NS) +
             (transfer_ns > READ_NS ? transfer_ns : READ_NS));
}

/* A write returns at once, but delays later reads and syncs. */
static void note_write(int fd, off_t offset, size_t len)
{
    if (disk != NULL && offset >= 0) {
        cache_range(fd, offset, len);
        queue_ns((int64_t)len * BYTE_NS);
    }
}

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): glibc's are reserved */
ssize_t pread(int fd, void *data, size_t len, off_t offset)
{
    wait_for_read(fd, offset, len);
    return syscall(SYS_pread64, fd, data, len, offset);
}

ssize_t pread64(int fd, void *data, size_t len, off64_t offset)
{
    return pread(fd, data, len, offset);
}

ssize_t readahead(int fd, off64_t offset, size_t len)
{
    wait_for_read(fd, offset, len);
    return 0;
}

ssize_t write(int fd, const void *data, size_t len)
{
    struct stat file;
    if (fstat(fd, &file) == 0 && S_ISREG(file.st_mode)) {
        note_write(fd, lseek(fd, 0, SEEK_CUR), len);
    }
    return next_write != NULL ? next_write(fd, data, len) : syscall(SYS_write, fd, data, len);
}

ssize_t pwrite64(int fd, const void *data, size_t len, off64_t offset)
{
    note_write(fd, offset, len);
    return syscall(SYS_pwrite64, fd, data, len, offset);
}

int fsync(int fd)
{
    (void)fd;
    sleep_ns(queue_ns(OPERATION_NS) + SYNC_NS);
    return 0;
}

int fdatasync(int fd)
{
    return fsync(fd);
}

int epoll_pwait(int fd, struct epoll_event *events, int count, int timeout, const sigset_t *mask)
{
    if (is_loop) {
        turn_reads = 0;
    }
    return next_epoll_pwait(fd, events, count, timeout, mask);
}

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout)
{
    return epoll_pwait(fd, events, count, timeout, NULL);
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
    static time_t skipped_s;
    int result = next_clock_gettime != NULL ? next_clock_gettime(clock, now)
                                            : (int)syscall(SYS_clock_gettime, clock, now);
    if (clock == CLOCK_MONOTONIC_RAW && is_loop) {
        skipped_s += disk->blocks_at_sample != 0;
        now->tv_sec += skipped_s;
    }
    return result;
}

int getrusage(__rusage_who_t who, struct rusage *usage)
{
    int result = (int)syscall(SYS_getrusage, who, usage);
    if (who == RUSAGE_THREAD && is_loop) {
        int64_t sample = ++disk->samples;
        if (disk->blocks_at_sample != 0) {
            usage->ru_nvcsw = sample >= disk->blocks_at_sample ? 1000 : 0;
        }
    }
    return result;
}
/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */
