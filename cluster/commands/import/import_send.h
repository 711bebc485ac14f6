/*
 * import_send.h - sends the commands of an import in batches, with several calls in flight. Each
 * request id is derived from the command's content, so running the same import again is a retry.
 *
 * The ledger stores each request's result for a day, even a refusal, and replays that result if the
 * request id is used again. But a user who has fixed the cause and imports the file again expects
 * the command to be evaluated again. After a replayed refusal, the command is therefore sent again
 * under the next id: ID-2, ID-3 and so on. Every run tries these ids in the same order and stops at
 * the first that succeeded, so no command is applied twice.
 */
#ifndef CLUSTER_IMPORT_SEND_H
#define CLUSTER_IMPORT_SEND_H

#include "base/hash.h"
#include "cli/cli.h"

/* One attempt to send an item. `try` counts from 1 and is part of the request id. */
struct attempt {
    size_t item;
    uint32_t try;
    /* Private. True to omit the import id, in case an earlier run sent the command without one. */
    bool lacks_import_id;
    struct buffer *lots; /* for `make`: an empty buffer that can hold the command's lots */
    const hf_v1_command_result *reply; /* passed to `handle_result` if needs_replies is set */
};
/* The number of tries after which a replayed refusal is final. The limit is far above the number of
 * refusals that one command is expected to get in a day. */
#define SENDING_TRIES_MAX 100
/* The maximum number of commands in a call. A log entry with up to this many commands is small
 * enough for a node to apply on its event loop. */
#define SENDING_CALL_COMMANDS 1000

struct sending {
    struct cli *cli;
    size_t count;          /* the number of items; each is one command, or several in sequence */
    const char *what;      /* the name of the items in messages, such as "orders" */
    const char *import_id; /* added to SetStock and SetPolicy commands; may be NULL */
    /* True if `handle_result` needs the full reply, in attempt.reply. */
    bool needs_replies;
    bool has_final_ids; /* true if the hashes from `make` already include --request-id */
    /* If true, only asks for the earlier result of each command. The command is given a request
     * time so old that the ledger will not execute it. The result is therefore either a replay or
     * HF_REQUEST_EXPIRED. */
    bool is_probe;
    bool is_optional; /* if true, sending ends without an error if the user lacks permission */
    void *user;
    /* Returns true if the item must not be sent. May be NULL. */
    bool (*is_skipped)(void *user, size_t item);
    /* Builds the item's command, except for the request id, and returns the hash from which the id
     * is derived. The command's strings and lines must stay valid until sending_run returns. */
    struct hash128 (*make)(void *user, struct attempt attempt, hf_request *request);
    /* Handles the result of a command. This callback never runs concurrently with itself. Returns
     * true if the item is finished. Returns false to have `make` called again for the item, to
     * build either a retry or the item's next command. */
    bool (*handle_result)(void *user, struct attempt attempt, const hf_result *result);
};

/* Returns true if the result is a replayed refusal, and the item should be tried again under its
 * next request id. */
static inline bool is_replayed_refusal(struct attempt attempt, const hf_result *result)
{
    return result->verdict != HF_OK && result->replayed && attempt.try < SENDING_TRIES_MAX;
}

/* Sends all items and waits for their results. Returns false after reporting a failure that stopped
 * the sending. */
bool sending_run(const struct sending *sending);

#endif
