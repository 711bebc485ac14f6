/*
 * admission.h - turns a client's protobuf request into ledger commands: decodes it, validates it,
 * and encodes it for the log.
 *
 * An admitted command is well-formed and ready for the ledger to evaluate. A rejected request has
 * changed nothing. The caller fails it with FAILED_PRECONDITION if the error's kind is
 * ERROR_PRECONDITION, and otherwise with INVALID_ARGUMENT.
 *
 * Ownership: the admission object holds scratch memory that is reused from call to call.
 * Threads: one thread at a time.
 */
#ifndef NODE_ADMISSION_H
#define NODE_ADMISSION_H

#include "base/bytes.h"
#include "base/error.h"
#include "ledger/command.h"
#include "telemetry/hot_skus.h"

struct admission;

/* A hook that is called for each valid command, and may set the command's trace id. `command_index`
 * is the command's position within the call. */
struct command_hook {
    void (*on_command)(const struct command_hook *hook, uint32_t command_index,
                       struct ledger_command *command);
};

/* The parameters and the result of admitting one call. The result is `encoded`, which holds the
 * commands back to back in the log's format. */
struct admitted {
    /* Inputs: set the members up to and including `times` before admitting the call. */

    /* If true, the call counts as a retry even if the message's own `resent` field is not set. */
    bool resent;
    uint32_t queue_key;      /* the client's fair-queuing key, from call_queue_key */
    unsigned ledger_version; /* the leader's version; commands that need a later one fail */
    /* The authenticated user, which overrides the actor in each command. If it is empty, the
     * commands keep their own actors. */
    struct bytes actor;
    /* Authorizes one command, and may set its lacks_stock_role. Returns false, with an error, to
     * reject it. NULL skips authorization. */
    bool (*authorize)(void *authorization, struct ledger_command *command, struct error *error);
    void *authorization;
    /* Counts one command of an Execute against the client's rate limits. Returns false, with an
     * error, to reject it. NULL skips the count. */
    bool (*count)(void *rate_count, enum ledger_command_kind kind, struct error *error);
    void *rate_count;
    /* If the ledger is read-only, the error message for a command that read_only_allows rejects.
     * Otherwise NULL. */
    const char *read_only;
    const struct command_hook *hook; /* NULL if tracing is off */
    /* Keeps the ledger from refusing a request whose time is far ahead of ledger time. If a command
     * is identified by its order id, a requested_at in (after_ms, until_ms] is replaced by
     * replacement_ms. See core_request_times. */
    struct {
        int64_t after_ms;
        int64_t until_ms;
        int64_t replacement_ms;
    } times;

    /* Outputs: */
    struct buffer encoded;
    uint32_t command_count;
    uint32_t line_count;
    /* True if the call must be refused when disk space is low. That is the case unless all its
     * commands only revoke access or change settings. */
    bool needs_disk_reserve;
    bool has_reservation; /* see struct proposal */
    bool has_return;
    /* True if a flag was dropped because ledger_version lacks the rule that it overrides. */
    bool has_dropped_override;
    /* At ledger version 7, a description for each result (command_description.h). The caller frees
     * it. */
    struct buffer descriptions;
};

struct admission *admission_new(void);
void admission_free(struct admission *admission);
/* Returns the per-SKU counts of admitted orders. The admission object owns them. */
struct hot_skus *admission_hot_skus(const struct admission *admission);

/* Admits one command and appends it to `admitted`. `message` is the request message for `kind`,
 * such as a ReserveRequest. Returns false if the command is rejected. */
[[nodiscard]] bool admission_command(struct admission *admission, enum ledger_command_kind kind,
                                     struct bytes message, struct admitted *admitted,
                                     struct error *error);
/* Admits the commands of an ExecuteRequest. Returns false if any is rejected; the error then names
 * the command by its zero-based index. */
[[nodiscard]] bool admission_execute(struct admission *admission, struct bytes message,
                                     struct admitted *admitted, struct error *error);
/* Calls admission_execute if `kind` is 0, and admission_command otherwise. */
[[nodiscard]] bool admission_call(struct admission *admission, enum ledger_command_kind kind,
                                  struct bytes message, struct admitted *admitted,
                                  struct error *error);

#endif
