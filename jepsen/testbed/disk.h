/*
 * disk.h - the disk of one node: an ext4 file system on a loop device, mounted at a directory.
 * Tests can fill the disk and simulate a power cut.
 *
 * The backing file is unlinked as soon as it is created, and the loop device detaches itself when
 * neither the mount nor `loop_fd` refers to it. If the run has its own mount namespace (sandbox.h),
 * nothing is therefore left behind, no matter how its processes exit.
 *
 * Only one thread may use a disk at a time. Disks require root, loop devices and e2fsprogs. If one
 * of these is missing, the error message names it.
 */
#ifndef JEPSEN_DISK_H
#define JEPSEN_DISK_H

#include <stdint.h>

#include "base/error.h"

struct disk {
    char *path; /* mount point */
    char device[32];
    int loop_fd;
    bool is_mounted;
};

/* Creates the directory `path` and mounts a new disk there. The backing file exists briefly next to
 * `path`. */
[[nodiscard]] bool disk_open(struct disk *disk, const char *path, uint64_t bytes,
                             struct error *error);
/* Simulates a power cut. Unsynced data is lost, and processes that use the disk get EIO. */
[[nodiscard]] bool disk_cut_power(struct disk *disk, struct error *error);
/* Unmounts the disk. All files on it must be closed. Retries for a few seconds while the kernel
 * reports that the disk is busy. */
[[nodiscard]] bool disk_unmount(struct disk *disk, struct error *error);
[[nodiscard]] bool disk_mount(struct disk *disk, struct error *error);
/* Destroys the disk and removes its mount point. Does nothing if the disk is zeroed or closed. */
void disk_close(struct disk *disk);

/* Runs a program and waits for it to exit. `arguments` is NULL-terminated. Returns false if the
 * program fails, with the first line of its output in `error`. */
[[nodiscard]] bool disk_run_program(const char *const *arguments, struct error *error);

#endif
