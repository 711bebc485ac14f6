/*
 * audit_log.h - who was refused, and what admins have done: a line each, in a file of its own or
 * among the others of the log.
 *
 *   {"time":"2026-11-20T08:00:00.123Z","node":1,"event":"refused","who":"bob","from":"10.0.0.9",
 *    "what":"/holdfast.v1.Ledger/SetStock","outcome":"PERMISSION_DENIED: ..."}
 *
 * Strangers can cause refusals as fast as they like. Beyond REFUSALS_PER_S a second they are
 * counted, and the count is a line of its own: nothing is lost without a word. Acts of admins are
 * always told. A file that is moved away or removed begins anew, so that it can be rotated.
 *
 * Threads: the loop's. Errors: a file that can't be written is said in the log, and its lines go
 * there.
 */
#ifndef DAEMON_AUDIT_LOG_H
#define DAEMON_AUDIT_LOG_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"

#define REFUSALS_PER_S 20

struct audit_log {
    const char *path; /* the owner's; NULL: the log's lines */
    uint64_t node_id; /* 0: it is no node's */
    int fd;
    uint64_t second; /* that is counted */
    unsigned told;   /* refusals in it */
    uint64_t untold; /* since the last line that says how many */
};

struct audit_event {
    const char *who;
    const char *from;    /* an address */
    const char *behalf;  /* where the call was made first, as says who has handed it on; or NULL */
    const char *via;     /* who has said that to the follower that has handed it on; or NULL */
    const char *what;    /* a path */
    const char *outcome; /* a status or verdict, and words */
};

bool audit_log_open(struct audit_log *log, const char *path, uint64_t node_id, struct error *error);
void audit_log_close(struct audit_log *log);

void audit_log_refusal(struct audit_log *log, const struct audit_event *event);
void audit_log_act(struct audit_log *log, const struct audit_event *event);
/* Now and then: what was only counted; and is the file still there? */
void audit_log_look(struct audit_log *log);

#endif
