/*
 * import_send.h - sends the commands of an import: many in a call, several calls at once. Each has
 * a request id made of what it stands for, so that the same import again repeats it.
 *
 * The ledger keeps the answer to such an id for a day, a refusal too. But who has mended what was
 * refused, and imports the file again, wants it judged anew: so a refusal that is only repeated is
 * followed by the same command under the next id, NAME-2, NAME-3. Every import goes through these
 * ids in the same order and ends at the first that was granted: nothing is done twice.
 */
#ifndef CLUSTER_IMPORT_SEND_H
#define CLUSTER_IMPORT_SEND_H

#include "base/hash.h"
#include "cli/verb.h"

/* An item, and how often it is being asked for: from 1, SENDING_TRIES_MOST at most. */
struct turn {
    size_t item;
    uint32_t try;
    bool lacks_import_id;              /* private */
    const hf_v1_command_result *reply; /* for `settle`, with needs_replies */
};
/* More refusals of one command than a day will have kept. */
#define SENDING_TRIES_MOST 100
/* An entry of a thousand commands is the heaviest that a node's loop applies by itself. */
#define SENDING_CALL_COMMANDS 1000

struct sending {
    struct verb *verb;
    size_t count;          /* items, each of one command or some, one after the other */
    const char *what;      /* so many "stocks" */
    const char *import_id; /* for its SetStock and SetPolicy commands; NULL: none */
    bool needs_replies;
    bool has_final_ids; /* what `make` returns already depends on --request-id */
    /* Only asks what became of each command earlier: it is dated too far back to be executed, so
     * its result is a replay, or else HF_REQUEST_EXPIRED. Nothing is asked without permission. */
    bool is_probe;
    void *user;
    /* The item's command, all but its request id, and what it stands for. Its strings and lines
     * must last until the end. */
    struct hash128 (*make)(void *user, struct turn turn, hf_request *request);
    /* An answer of the ledger, never two at once. False: the item is to have another turn, with
     * the same command or its next one. */
    bool (*settle)(void *user, struct turn turn, const hf_result *result);
};

/* Is it only repeated that the item was refused, so that it is worth another turn? */
static inline bool is_old_refusal(struct turn turn, const hf_result *result)
{
    return result->verdict != HF_OK && result->replayed && turn.try < SENDING_TRIES_MOST;
}

/* False: it stopped half-way, which has been said. */
bool sending_run(const struct sending *sending);

#endif
