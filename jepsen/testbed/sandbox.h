/*
 * sandbox.h - confines a test run to its own namespaces, so that even a crashed run leaves nothing
 * behind.
 *
 * sandbox_enter creates an "inner" process in new PID, mount and network namespaces. The program
 * continues in the inner process. When the inner process exits, crashes or is killed, the kernel
 * kills every other process of the run. That also removes the run's namespaces, network devices,
 * addresses, mounts and loop devices. Concurrent runs cannot interfere, because each has its own
 * 10.77.0.0/24 and its own mounts.
 *
 * The original ("outer") process waits, forwards SIGINT, SIGTERM and SIGHUP, and exits with the
 * status of the inner process (128 + N for signal N). If the outer process is killed, so is the
 * inner one. Signals have their usual effects inside the sandbox. Ctrl-C reaches only the inner
 * process, not its children.
 *
 * The caller must be single-threaded.
 */
#ifndef JEPSEN_SANDBOX_H
#define JEPSEN_SANDBOX_H

#include "base/error.h"

/* Enters the sandbox. On success, returns true in the inner process and never returns in the outer
 * process. Returns false, with nothing changed, if the caller is not root or the setup fails. */
[[nodiscard]] bool sandbox_enter(struct error *error);

#endif
