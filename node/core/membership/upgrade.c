/*
 * upgrade.c - decides when the ledger version may be raised.
 *
 * Every second, each node reports its newest supported version to its peers (PEER_PONG). The leader
 * proposes a raise only if every member of the latest configuration supports the version. This
 * includes standbys, because they apply the log too.
 *
 * A raise rules out a rollback, so an operator must normally request it. A new cluster has no
 * release to roll back to, so its leader raises the version automatically. A cluster counts as new
 * if all its data directories were created by programs that supported the version.
 *
 * Each data directory has a 64-bit identifier, called its incarnation. The low 24 bits hold a
 * marker and the newest version that the creating program supported. The other bits are random. The
 * state stores the incarnation of every node that has ever taken part. Whether the cluster counts
 * as new is decided from these stored values. The answer is therefore the same after a restart,
 * under a new leader, or if an initial member starts late. The first release wrote no marker, but
 * accepts incarnations that have one.
 *
 * Two things can go wrong:
 * - A member is downgraded after reporting its version, but before applying the raise. It stops at
 *   that command with an error, and no data is lost (ledger/commands/admin/version.c).
 * - One in 16 million incarnations of the first release has the marker by chance. If that node is
 *   its cluster's only member, a newer program would treat the cluster as new.
 */
#include "upgrade.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/planted.h"
#include "core/core_private.h"

static unsigned version_supported_by(const struct core *core, uint64_t id)
{
    if (id == core->config.id) {
        return core->config.ledger_version_known;
    }
    const struct wall_clock *peer = wall_clocks_of(&core->wall_clocks, id);
    bool is_recent = peer != NULL && peer->ledger_version_known != 0 &&
                     core_now_ms(core) - peer->replied_ms <= LIMIT_CLOCK_AGE_MS;
    return is_recent ? peer->ledger_version_known : 0;
}

/* The version that a member has recently reported on its current connection. */
struct member_version {
    uint64_t node_id;
    unsigned known; /* newest supported ledger version, or 0 if not reported */
};

/* Lists the versions of all members, including standbys. `versions` must hold LIMIT_NODES
 * elements. */
static size_t member_versions(const struct core *core, struct member_version *versions)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        versions[i] =
            (struct member_version){members[i].id, version_supported_by(core, members[i].id)};
    }
    return count;
}

unsigned core_version_supported_by_all(const struct core *core)
{
    struct member_version versions[LIMIT_NODES];
    size_t count = member_versions(core, versions);
    unsigned min_version = core->config.ledger_version_known;
    for (size_t i = 0; i < count; i++) {
        if (versions[i].known < min_version) {
            min_version = versions[i].known;
        }
    }
    return min_version;
}

bool core_may_raise_version(const struct core *core, unsigned version, struct error *why)
{
    struct member_version versions[LIMIT_NODES];
    size_t count = member_versions(core, versions);
    unsigned current_version = core->applier.facts.version;
    struct error list = {0};
    size_t len = 0;
    if (version < current_version) {
        return error_set(why, "the ledger version is %u and cannot be lowered to %u",
                         current_version, version);
    }
    for (size_t i = 0; i < count; i++) {
        if (versions[i].known >= version || len >= sizeof list.text) {
            continue;
        }
        const char *separator = len > 0 ? ", " : "";
        if (versions[i].known == 0) {
            len += (size_t)snprintf(list.text + len, sizeof list.text - len,
                                    "%snode %" PRIu64 " has not reported its version", separator,
                                    versions[i].node_id);
        } else {
            len += (size_t)snprintf(list.text + len, sizeof list.text - len,
                                    "%snode %" PRIu64 " supports %u", separator,
                                    versions[i].node_id, versions[i].known);
        }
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
    proposal->raises_to = command.version;
    ledger_command_encode(&proposal->data, &command);
}

/* ---- automatic raise ---- */

/* An incarnation holds, from the highest bit: 40 random bits, the 16-bit MARK ("HF" in ASCII), and
 * the 8-bit version. */
#define MARK_SHIFT   8
#define MARK_MASK    UINT64_C(0xffff)
#define MARK         UINT64_C(0x4846)
#define VERSION_MASK UINT64_C(0xff)
#define RANDOM_SHIFT 24

static_assert(LEDGER_VERSION <= VERSION_MASK, "an incarnation has eight bits for the version");

uint64_t core_new_incarnation(uint64_t random, unsigned version_known)
{
    return random << RANDOM_SHIFT | MARK << MARK_SHIFT | (version_known & VERSION_MASK);
}

/* Returns the newest ledger version supported by the program that created this incarnation. */
static unsigned creator_version(uint64_t incarnation)
{
    bool is_marked = (incarnation >> MARK_SHIFT & MARK_MASK) == MARK;
    return is_marked ? (unsigned)(incarnation & VERSION_MASK) : LEDGER_VERSION_FIRST;
}

/* Returns the minimum of creator_version over all nodes that were ever registered. */
static unsigned min_creator_version(const struct core *core)
{
    const struct applier *applier = &core->applier;
    unsigned min_version = UINT_MAX;
    for (size_t i = 0; i < applier->node_count && !PLANTED(RAISE_UNINVITED); i++) {
        unsigned created_with = creator_version(applier->nodes[i].incarnation);
        if (created_with < min_version) {
            min_version = created_with;
        }
    }
    return min_version;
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
    struct proposal proposal; /* must be the first member */
    struct core *core;
};

static void raise_result(struct proposal *, const struct ledger_result *result)
{
    (void)result; /* an operator may have raised the version first */
}

static void raise_applied(struct proposal *proposal)
{
    struct raise *raise = (struct raise *)proposal;
    raise->core->auto_raise.version = 0;
    free(raise);
}

static void raise_failed(struct proposal *proposal, enum proposal_failure failure)
{
    (void)failure;           /* the next leader tries again */
    raise_applied(proposal); /* the cleanup is the same */
}

/* Proposes the raise. If the proposer is full, the next upkeep retries. */
static void propose_raise(struct core *core, unsigned version)
{
    static const struct proposal_ops ops = {
        .result = raise_result, .applied = raise_applied, .failed = raise_failed};
    struct raise *raise = memory_zalloc(sizeof *raise);
    raise->proposal.ops = &ops;
    raise->core = core;
    core_fill_raise_version(&raise->proposal, version);
    if (proposer_add(core->proposer, &raise->proposal)) {
        core->auto_raise.version = version;
    } else {
        buffer_free(&raise->proposal.data);
        free(raise);
    }
}

bool core_expects_version_raise(const struct core *core)
{
    const struct auto_raise *raise = &core->auto_raise;
    /* A new leader expects a raise for at most BOOTSTRAP_WAIT_MS. If raise->term is not the current
     * term, that wait has not started yet. */
    return core->applier.facts.version < core->config.ledger_version_known &&
           !raise->needs_operator &&
           (raise->term != core->term || core_now_ms(core) - raise->since_ms < BOOTSTRAP_WAIT_MS);
}

void core_auto_raise_version(struct core *core)
{
    struct auto_raise *raise = &core->auto_raise;
    unsigned current_version = core->applier.facts.version;
    unsigned target_version = core_version_supported_by_all(core);
    if (raise->term != core->term) {
        raise->term = core->term;
        raise->since_ms = core_now_ms(core);
    }
    /* Stop if a raise is in flight, if only an operator may raise, or if no raise is possible now
     * or expected soon. */
    if (raise->version != 0 || raise->needs_operator ||
        (target_version <= current_version && !core_expects_version_raise(core))) {
        return;
    }
    unsigned created_with = min_creator_version(core);
    /* The cluster is not new if any data directory was created by a program that supported at most
     * the current version. Only an operator may then raise the version. This never changes back,
     * because `created_with` is a minimum over all nodes ever registered, and can only decrease. */
    raise->needs_operator = created_with <= current_version;
    if (created_with < target_version) {
        target_version = created_with;
    }
    if (all_are_registered(core) && target_version > current_version) {
        propose_raise(core, target_version);
    }
}
