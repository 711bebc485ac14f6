/*
 * faults.h - converts the events of the nemesis (the fault injector) into time windows.
 *
 * The window of fault X starts at the first "start-X" event. It ends at the last "stop-X" or
 * "finish-X" event before the next window of X. A fault that was never stopped lasts until the end
 * of the history.
 *
 * Any other nemesis event is a one-off action. The nemesis records such an action twice, before and
 * after performing it. The window runs between those two events.
 */
#ifndef JEPSEN_FAULTS_H
#define JEPSEN_FAULTS_H

#include "history.h"

struct fault_window {
    struct bytes name;  /* such as "partition" or "transfer-leader"; owned by the history */
    struct bytes value; /* EDN value of the window's first event; may be empty */
    int64_t from_ns;
    int64_t until_ns;
    bool moment; /* true for a one-off action */
    bool ended;  /* true if the event that closes the window was recorded */
};

/* Returns all fault windows, sorted by start time. The caller frees the array. */
struct fault_window *fault_windows(const struct history *history, uint32_t *count);
/* Returns the kind of a fault, which is the first word of its name: "partition" for
 * "partition-halves". For a one-off action, returns the whole name. */
struct bytes fault_kind(const struct fault_window *window);

#endif
