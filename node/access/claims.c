/*
 * claims.c - detects commands in flight whose authorizations conflict (see claims.h).
 *
 * A document is an order, transfer, count or import. One command "relies" on a document if it was
 * authorized for the stock levels that the document has now. Another command "extends" the document
 * if that command may add stock levels to it. The two conflict in either of these cases:
 * - The added levels could be outside the scope of the relying command's caller.
 * - The relying command's caller is limited to a sales channel, and the order could be created in
 *   another channel.
 *
 * A document is identified by a hash. A collision is harmless, because it only causes a retry.
 */
#include "claims.h"

#include <stdlib.h>

#include "base/hash.h"

struct claim {
    LIST_ENTRY(claim) in_bucket;
    struct claim *older; /* the previous claim of the same call */
    uint64_t call;
    uint64_t document;
    struct caller *caller;
    /* The permission that the command requires. */
    enum access_need need;
};

static bool conflict(enum claim_subject subject, const struct claim *relying,
                     const struct claim *extending)
{
    /* Claims on a transfer always conflict. The caller that ships a transfer needs no access to the
     * destination, so it can add stock levels outside its own scope. */
    return subject == CLAIM_TRANSFER ||
           !caller_covers(relying->caller, relying->need, extending->caller, extending->need);
}

static enum claim_outcome find_conflict(const struct claim_table *table, enum claim_mode mode,
                                        enum claim_subject subject, const struct claim *claim)
{
    bool relies = mode == CLAIM_RELIES;
    const struct claim_bucket *opposite =
        &table->buckets[relies ? CLAIM_EXTENDS : CLAIM_RELIES][claim->document % CLAIM_BUCKETS];
    const struct claim *other;
    LIST_FOREACH(other, opposite, in_bucket)
    {
        bool is_in_call = other->call == claim->call;
        /* Within one call, commands run in order. A new extending command therefore cannot affect
         * an earlier command of the same call. */
        if (other->document != claim->document || (is_in_call && !relies)) {
            continue;
        }
        if (conflict(subject, relies ? claim : other, relies ? other : claim)) {
            return is_in_call ? CLAIM_CONFLICTS_IN_CALL : CLAIM_CONFLICTS;
        }
    }
    return CLAIM_GRANTED;
}

/* Returns true if the call already has this claim. All claims of a call are added consecutively, so
 * only the front of the bucket needs to be searched. */
static bool is_duplicate(const struct claim_bucket *bucket, const struct claim *claim)
{
    for (const struct claim *other = LIST_FIRST(bucket);
         other != NULL && other->call == claim->call; other = LIST_NEXT(other, in_bucket)) {
        if (other->document == claim->document && other->need == claim->need &&
            other->caller == claim->caller) {
            return true;
        }
    }
    return false;
}

enum claim_outcome claims_add(struct claims *claims, enum claim_mode mode,
                              enum claim_subject subject, struct bytes id, enum access_need need)
{
    struct claim_table *table = claims->table;
    if (table == NULL) {
        return CLAIM_GRANTED;
    }
    if (claims->call == 0) {
        claims->call = ++table->calls;
    }
    /* `subject` is added to the hash so that, for example, an order and a count with the same id
     * are different documents. */
    const struct claim wanted = {.older = claims->newest,
                                 .call = claims->call,
                                 .document = hash128_of(id).low + subject,
                                 .caller = claims->caller,
                                 .need = need};
    struct claim_bucket *bucket = &table->buckets[mode][wanted.document % CLAIM_BUCKETS];
    enum claim_outcome outcome = find_conflict(table, mode, subject, &wanted);
    if (outcome == CLAIM_GRANTED && !is_duplicate(bucket, &wanted)) {
        struct claim *claim = memory_alloc(sizeof *claim);
        *claim = wanted;
        caller_retain(claim->caller);
        LIST_INSERT_HEAD(bucket, claim, in_bucket);
        claims->newest = claim;
    }
    return outcome;
}

void claims_release(struct claims *claims)
{
    while (claims->newest != NULL) {
        struct claim *claim = claims->newest;
        claims->newest = claim->older;
        LIST_REMOVE(claim, in_bucket);
        caller_release(claim->caller);
        free(claim);
    }
}
