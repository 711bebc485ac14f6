/*
 * audit_log.h - records refused calls and administrative actions, one per line, in a separate file
 * or in the main log.
 *
 *   {"time":"2026-11-20T08:00:00.123Z","node":1,"event":"refused","who":"bob","from":"10.0.0.9",
 *    "what":"/holdfast.v1.Ledger/SetStock","outcome":"PERMISSION_DENIED: ..."}
 *
 * Unauthenticated clients can cause refusals at any rate. Refusals beyond REFUSALS_PER_S per second
 * are therefore only counted, and the count is logged later. Administrative actions are always
 * logged. If the file is moved or removed, it is created again, which allows log rotation.
 *
 * Threads: the event loop only.
 *
 * Errors: if the file cannot be written, that is reported in the main log, which then also receives
 * the audit records.
 */
#ifndef DAEMON_AUDIT_LOG_H
#define DAEMON_AUDIT_LOG_H

#include <stdint.h>

#include "base/error.h"

#define REFUSALS_PER_S 20

struct audit_log {
    const char *path; /* owned by the caller; NULL to use the main log */
    uint64_t node_id; /* 0 if the program is not a node */
    int fd;
    uint64_t second;     /* the current one-second window, on the monotonic clock */
    unsigned logged;     /* refusals logged in that window */
    uint64_t suppressed; /* refusals suppressed since their count was last logged */
};

struct audit_event {
    const char *who;
    const char *from;   /* the address of the connection */
    const char *behalf; /* the original caller, as reported by a forwarder; or NULL */
    /* The intermediate client, if the call was forwarded twice: from the original caller through
     * that client, and then through a follower. NULL otherwise. */
    const char *via;
    const char *what;    /* the request's path */
    const char *outcome; /* a status or verdict, and a message */
    /* For audit_log_setting: the setting's name and values. NULL otherwise. */
    const char *setting;
    const char *old_value;
    const char *new_value;
};

[[nodiscard]] bool audit_log_open(struct audit_log *log, const char *path, uint64_t node_id,
                                  struct error *error);
void audit_log_close(struct audit_log *log);

void audit_log_refusal(struct audit_log *log, const struct audit_event *event);
void audit_log_admin_action(struct audit_log *log, const struct audit_event *event);
void audit_log_setting(struct audit_log *log, const struct audit_event *event);
/* Logs the count of suppressed refusals, and reopens the file if it was moved or has failed. Call
 * it periodically. */
void audit_log_tick(struct audit_log *log);

#endif
