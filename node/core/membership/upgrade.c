/*
 * upgrade.c - may the ledger's version be raised? Each node tells each other one, each second,
 * which version it knows (PEER_PONG); the leader proposes to raise it only when every member of the
 * latest configuration has told that it knows it, standbys too: they get the log as well.
 *
 * An operator asks for it, for there is no way back. A new cluster has nothing to go back to: its
 * leader raises the ledger by itself. New is a cluster all of whose directories were made by
 * programs that knew the version. A directory's incarnation tells that: it is random, but for a
 * mark and a version in its last 24 bits. The incarnation of each node that ever took part is in
 * the state, so a restart, another leader, or a founder that comes an hour late changes nothing;
 * and the first release, whose incarnations have no mark, can go by marked ones.
 *
 * What can fail: a member that has told is replaced by an older program before the command is
 * applied there. It stops at the command, and says so; nothing is lost
 * (ledger/commands/admin/version.c). One in 16 million incarnations of the first release has the
 * mark by chance: that node, if it is alone, would take its first newer program for the cluster's
 * founder.
 */
#include "upgrade.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/planted.h"

static unsigned known_to(const struct core *core, uint64_t id)
{
    if (id == core->config.id) {
        return core->config.ledger_version_known;
    }
    const struct wall_clock *peer = wall_clocks_of(&core->wall_clocks, id);
    bool told_lately = peer != NULL && peer->ledger_version_known != 0 &&
                       core_now_ms(core) - peer->told_ms <= LIMIT_CLOCK_AGE_MS;
    return told_lately ? peer->ledger_version_known : 0;
}

/* What a member has told, lately, over the present connection. */
struct member_version {
    uint64_t node_id;
    unsigned known; /* the newest ledger version that it can go by; 0: it has not told */
};

/* Of all members, standbys too; room for LIMIT_NODES. */
static size_t member_versions(const struct core *core, struct member_version *versions)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        versions[i] = (struct member_version){members[i].id, known_to(core, members[i].id)};
    }
    return count;
}

unsigned core_version_known_to_all(const struct core *core)
{
    struct member_version versions[LIMIT_NODES];
    size_t count = member_versions(core, versions);
    unsigned least = core->config.ledger_version_known;
    for (size_t i = 0; i < count; i++) {
        if (versions[i].known < least) {
            least = versions[i].known;
        }
    }
    return least;
}

bool core_may_raise_version(const struct core *core, unsigned version, struct error *why)
{
    struct member_version versions[LIMIT_NODES];
    size_t count = member_versions(core, versions);
    unsigned now = core->applier.facts.version;
    struct error list = {0};
    size_t len = 0;
    if (version < now) {
        return error_set(why, "the ledger version is %u and cannot be lowered to %u", now, version);
    }
    for (size_t i = 0; i < count; i++) {
        if (versions[i].known >= version || len >= sizeof list.text) {
            continue;
        }
        len += (size_t)snprintf(list.text + len, sizeof list.text - len,
                                versions[i].known == 0 ? "%snode %" PRIu64
                                                         " has not reported its version"
                                                       : "%snode %" PRIu64 " supports %u",
                                len > 0 ? ", " : "", versions[i].node_id, versions[i].known);
    }
    return len == 0 || PLANTED(RAISE_UNASKED) ||
           error_set(why, "not every member supports ledger version %u: %s; upgrade them first",
                     version, list.text);
}

void core_fill_raise_version(struct proposal *proposal, unsigned version)
{
    const struct ledger_command command = {.kind = LEDGER_RAISE_VERSION,
                                           .version = (uint16_t)version};
    proposal->command_count = 1;
    proposal->line_count = 1;
    ledger_command_encode(&proposal->data, &command);
}

/* ---- by itself ---- */

#define MARK_SHIFT   8
#define MARK_MASK    UINT64_C(0xffff)
#define MARK         UINT64_C(0x4846)
#define VERSION_MASK UINT64_C(0xff)
#define RANDOM_SHIFT 24

_Static_assert(LEDGER_VERSION <= VERSION_MASK, "an incarnation has eight bits for the version");

uint64_t core_new_incarnation(uint64_t random, unsigned version_known)
{
    return random << RANDOM_SHIFT | MARK << MARK_SHIFT | (version_known & VERSION_MASK);
}

/* The ledger version that the program knew which made the directory. */
static unsigned maker_knew(uint64_t incarnation)
{
    bool is_marked = (incarnation >> MARK_SHIFT & MARK_MASK) == MARK;
    return is_marked ? (unsigned)(incarnation & VERSION_MASK) : LEDGER_VERSION_FIRST;
}

/* The least of what the programs knew that made the directories of all nodes there ever were. */
static unsigned makers_knew(const struct core *core)
{
    const struct applier *applier = &core->applier;
    unsigned least = UINT_MAX;
    for (size_t i = 0; i < applier->node_count && !PLANTED(RAISE_UNINVITED); i++) {
        unsigned knew = maker_knew(applier->nodes[i].incarnation);
        least = knew < least ? knew : least;
    }
    return least;
}

static bool all_are_registered(const struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        if (applier_incarnation(&core->applier, members[i].id) == 0) {
            return false;
        }
    }
    return true;
}

struct raise {
    struct proposal proposal; /* first: what the proposer gives back is this */
    struct core *core;
};

static void raise_result(struct proposal *proposal, const struct ledger_result *result)
{
    (void)proposal;
    (void)result; /* an operator may have been faster */
}

static void raise_applied(struct proposal *proposal)
{
    struct raise *raise = (struct raise *)proposal;
    raise->core->own_raise.version = 0;
    free(raise);
}

static void raise_failed(struct proposal *proposal, enum proposal_failure failure)
{
    (void)failure; /* the next leader sees to it */
    raise_applied(proposal);
}

/* Where the proposer is full it is proposed at the next upkeep. */
static void propose_raise(struct core *core, unsigned version)
{
    static const struct proposal_ops ops = {
        .result = raise_result, .applied = raise_applied, .failed = raise_failed};
    struct raise *raise = memory_zalloc(sizeof *raise);
    raise->proposal.ops = &ops;
    raise->core = core;
    core_fill_raise_version(&raise->proposal, version);
    if (proposer_add(core->proposer, &raise->proposal)) {
        core->own_raise.version = version;
    } else {
        buffer_free(&raise->proposal.data);
        free(raise);
    }
}

bool core_expects_raise(const struct core *core)
{
    const struct own_raise *raise = &core->own_raise;
    return core->applier.facts.version < core->config.ledger_version_known &&
           !raise->is_for_operators &&
           (raise->term != core->term || core_now_ms(core) - raise->since_ms < FOUNDING_WAIT_MS);
}

void core_raise_new_ledger(struct core *core)
{
    struct own_raise *raise = &core->own_raise;
    unsigned now = core->applier.facts.version;
    unsigned to = core_version_known_to_all(core);
    if (raise->term != core->term) {
        raise->term = core->term;
        raise->since_ms = core_now_ms(core);
    }
    if (raise->version != 0 || raise->is_for_operators ||
        (to <= now && !core_expects_raise(core))) {
        return;
    }
    unsigned knew = makers_knew(core);
    raise->is_for_operators = knew <= now; /* it never grows */
    to = knew < to ? knew : to;
    if (all_are_registered(core) && to > now) {
        propose_raise(core, to);
    }
}
