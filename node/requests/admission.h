/*
 * admission.h - from a client's protobuf to the ledger's command: decode, check every rule of form,
 * encode for the log.
 *
 * What passes here is a command that the ledger may judge; what does not has changed nothing, and
 * is refused with INVALID_ARGUMENT, or, where the error is an ERROR_PRECONDITION,
 * FAILED_PRECONDITION.
 *
 * Ownership: the admission object holds scratch memory that is reused from call to call. Threads:
 * one at a time.
 */
#ifndef NODE_ADMISSION_H
#define NODE_ADMISSION_H

#include "base/bytes.h"
#include "base/error.h"
#include "ledger/command.h"
#include "telemetry/hot_skus.h"

struct admission;

/* Sees each command when its form is good, and may say which trace it belongs to; `place` is the
 * command's among those of the call. */
struct command_follower {
    void (*take)(const struct command_follower *follower, uint32_t place,
                 struct ledger_command *command);
};

/* Commands in the form of the log, one after the other. */
struct admitted {
    /* Set by the caller: */
    bool resent;             /* the call was sent before, whatever its message says */
    uint32_t turn;           /* whose turn they take: call_turn_of */
    unsigned ledger_version; /* of the leader's state: what is of a later one is refused */
    /* Who sends them, whatever they say themselves; empty: as they say. */
    struct bytes actor;
    /* May they? Asked of each command; false: an error. NULL: nobody asks. */
    bool (*judge)(void *judgement, const struct ledger_command *command, struct error *error);
    void *judgement;
    /* Is there room for a command of an Execute? false: an error. NULL: nobody counts them. */
    bool (*count)(void *counting, enum ledger_command_kind kind, struct error *error);
    void *counting;
    /* Why commands are refused unless read_only_allows them; NULL: they are not. */
    const char *read_only;
    const struct command_follower *follower; /* NULL: nobody follows them */
    /* A requested_at in (after_ms, until_ms] is replaced by mean_ms: core_request_times. */
    struct {
        int64_t after_ms;
        int64_t until_ms;
        int64_t mean_ms;
    } times;

    struct buffer encoded;
    uint32_t command_count;
    uint32_t line_count;
    bool needs_disk_reserve; /* at least one command is not a revocation */
};

struct admission *admission_new(void);
void admission_free(struct admission *admission);
/* What the orders that have passed ask for. The admission's. */
struct hot_skus *admission_hot_skus(const struct admission *admission);

/* One request of the given kind: message is the kind's own request message. Appends to admitted. */
bool admission_command(struct admission *admission, enum ledger_command_kind kind,
                       struct bytes message, struct admitted *admitted, struct error *error);
/* An ExecuteRequest. The error names the command by its place, from 0. */
bool admission_execute(struct admission *admission, struct bytes message, struct admitted *admitted,
                       struct error *error);

#endif
