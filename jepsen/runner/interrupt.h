/*
 * interrupt.h - handles Ctrl-C and SIGTERM. The first signal asks the run to end early, and wakes
 * up interrupt_wait. A second signal exits the process immediately.
 *
 * Two signals within 250 ms count as one. A terminal sends its signal to every process in the
 * foreground, and these processes forward it to the run, so one Ctrl-C can arrive twice.
 */
#ifndef JEPSEN_INTERRUPT_H
#define JEPSEN_INTERRUPT_H

#include <stdint.h>

#include "base/error.h"

/* Installs the signal handlers and clears any earlier interrupt. Call it once per process, before
 * creating threads. */
[[nodiscard]] bool interrupt_watch(struct error *error);
bool interrupt_received(void);
/* Sleeps for `time_ms`, or until an interrupt arrives. Returns true if there has been an
 * interrupt. */
bool interrupt_wait(int64_t time_ms);

#endif
