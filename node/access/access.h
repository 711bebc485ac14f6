/*
 * access.h - who may do what on this node (docs/operating/security.md).
 *
 *   a request's headers ─► access_admit       the one door: who is it, and may it call this at all?
 *   its handler         ─► access_caller      the same again, as things stand now
 *                       ─► access_judge       each command, by the stocks that it touches
 *                          access_may_read    ... and each read
 *
 * The node that executes judges. A follower that does not know somebody hands the call to the
 * leader, whose state is the latest.
 *
 * Threads: the loop's. While access is off nobody is asked, and there is no caller.
 */
#ifndef NODE_ACCESS_ACCESS_H
#define NODE_ACCESS_ACCESS_H

#include "callers.h"
#include "daemon/audit_log.h"
#include "ledger/command.h"
#include "ledger/verdict.h"
#include "rpc/client.h"

struct core;
struct node_options;
struct pages;
struct service;

struct access {
    struct core *core;
    const struct service *service;
    uv_loop_t *loop;
    bool forwards_over_tls; /* set by the owner before the first call */

    struct callers *callers;   /* NULL: access is off */
    struct caller *undecided;  /* who is the leader's to judge; */
    uint64_t undecided_second; /* so many calls in this second */
    unsigned undecided_count;
    enum access_need command_needs[LEDGER_CLIENT_KINDS];
    const struct rpc_page *login; /* what a browser sees that nobody has logged in with */
    struct audit_log audit;
};

/* Are the files good that would be read at a start? */
bool access_check(const struct node_options *options, struct error *error);
/* The first three members must be set. */
bool access_open(struct access *access, const struct node_options *options,
                 const struct pages *pages, struct error *error);
void access_close(struct access *access);
/* Now and then. */
void access_upkeep(struct access *access, uint64_t now_ms);

static inline bool access_is_on(const struct access *access)
{
    return access->callers != NULL;
}

/* rpc_server_config.admit. */
bool access_admit(struct access *access, struct rpc_call *call, const struct rpc_errand *errand,
                  struct rpc_denial *denial);
/* rpc_server_config.on_doubted: the leader never hears of this call, so the refusal is noted here.
 */
void access_note_doubted(struct access *access, const struct rpc_call *call,
                         const struct rpc_denial *doubt);

/* True: the call is to go to the leader, if there is one, for this node can't judge it. */
bool access_is_undecided(const struct access *access, const struct rpc_call *call);
/* Who calls, for what is executed here and now. False: the call is answered, for it is not let in
 * any more. *caller NULL: access is off. */
bool access_caller(struct access *access, struct rpc_call *call, const struct caller **caller);

/* Nothing has changed for who calls: for streams, which are asked now and then. */
bool access_is_current(const struct access *access, const struct rpc_call *call);

/* ---- what is executed ---- */

struct access_judgement {
    struct access *access;
    const struct caller *caller;
    enum rpc_status status; /* of the refusal; OK: it has refused nothing */
    bool is_admins;         /* a command was among them that only an admin may send */
};

/* May the caller send this command? False: why not, and the judgement has the status. */
bool access_judge(void *judgement, const struct ledger_command *command, struct error *error);

/* For a read or a Watch that is about to begin. False: the call has been refused. */
bool access_may_read(struct access *access, struct rpc_call *call, const struct caller *caller,
                     const ProtobufCMessageDescriptor *type, const void *request);

/* Answers a call that was judged so. */
void access_refuse(struct access *access, struct rpc_call *call, enum rpc_status status,
                   const struct error *why);

/* ---- for the forwarder ---- */

/* What the other node has to know of who calls; `metadata` has room for ACCESS_METADATA. Views
 * `scratch`, which is the caller's to free, and the call. */
#define ACCESS_METADATA 2
size_t access_hand_on(const struct rpc_call *call, struct rpc_metadata *metadata,
                      struct buffer *scratch);
/* Can it be handed on at all? By its certificate somebody is known to this node alone, unless nodes
 * speak TLS to each other. */
bool access_can_hand_on(const struct access *access, const struct rpc_call *call);

/* ---- for who counts calls ---- */

/* A call has ended that a handler had: what admins do is told. */
void access_note_outcome(struct access *access, const struct rpc_call_outcome *outcome,
                         enum ledger_verdict verdict);
/* An Execute that has commands of admins among others goes into the log. */
void access_note_batch(struct access *access, const struct rpc_call *call);

/* ---- users.c ---- */

struct users access_users(struct core *core);

#endif
