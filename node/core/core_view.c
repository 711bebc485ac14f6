/* core_view.c - the accessors of core.h, through which code outside node/core sees the core. */
#include "core_private.h"

const struct core_config *core_config(const struct core *core)
{
    return &core->config;
}

uint64_t core_node_id(const struct core *core)
{
    return core->config.id;
}

uint64_t core_cluster_id(const struct core *core)
{
    return core->cluster_id;
}

const char *core_address(const struct core *core)
{
    return core->address;
}

enum replica_state core_role(const struct core *core)
{
    return core->state;
}

uint64_t core_term(const struct core *core)
{
    return core->term;
}

uint64_t core_leader_id(const struct core *core)
{
    return core->leader_id;
}

uint64_t core_step_downs(const struct core *core)
{
    return replica_resignations(core->replica) + core->leadership.state_step_downs;
}

uint64_t core_removed_index(const struct core *core)
{
    return core->removed_index;
}

bool core_may_be_removed(const struct core *core)
{
    return core->removed_index != 0 || core->reported_removed_index != 0;
}

bool core_is_fenced(const struct core *core)
{
    return core->is_fenced;
}

bool core_is_abandoned(const struct core *core)
{
    return core->is_abandoned;
}

bool core_has_jobs(const struct core *core)
{
    return core->pool_jobs > 0;
}

const struct error *core_failure(const struct core *core)
{
    return core->failed ? &core->failure : NULL;
}

bool core_raise_needs_operator(const struct core *core)
{
    return core->auto_raise.needs_operator;
}

int64_t core_wall_ms(const struct core *core)
{
    return core->env.wall_ms(core->env.context);
}

const struct contacts *core_contacts(const struct core *core)
{
    return &core->contacts;
}

const struct damages *core_damages(const struct core *core)
{
    return &core->damages;
}

const struct digest_audits *core_digest_audits(const struct core *core)
{
    return &core->digest_audits;
}

const struct log_tail_watch *core_log_tail(const struct core *core)
{
    return &core->log_tail;
}

const struct startup_load *core_startup_load(const struct core *core)
{
    return core->found;
}

const struct applier *core_applier(const struct core *core)
{
    return &core->applier;
}

const struct ledger_facts *core_facts(const struct core *core)
{
    return &core->applier.facts;
}

unsigned core_ledger_version(const struct core *core)
{
    return core->applier.facts.version;
}

const struct ledger_timeline *core_timeline(const struct core *core)
{
    return &core->applier.timeline;
}

uint64_t core_state_generation(const struct core *core)
{
    return core->state_generation;
}

struct ledger *core_ledger(const struct core *core)
{
    return core->applier.ledger;
}

const struct state_store *core_state_store(const struct core *core)
{
    return &core->applier.state;
}

struct ledger *core_readable_ledger(struct core *core, struct error *error)
{
    return applier_readable_ledger(&core->applier, error);
}

void core_begin_attempt(struct core *core, struct state_attempt *attempt)
{
    applier_begin_attempt(&core->applier, attempt);
}

bool core_end_attempt(struct core *core, const struct state_attempt *attempt)
{
    return applier_end_attempt(&core->applier, attempt);
}

struct data_directory *core_directory(const struct core *core)
{
    return core->directory;
}

struct log_store *core_log(const struct core *core)
{
    return core->log;
}

struct replica *core_replica(const struct core *core)
{
    return core->replica;
}

struct proposer *core_proposer(const struct core *core)
{
    return core->proposer;
}

struct reads *core_reads(const struct core *core)
{
    return core->reads;
}

struct snapshots *core_snapshots(const struct core *core)
{
    return core->snapshots;
}

struct backups *core_backups(const struct core *core)
{
    return core->backups;
}

struct fetching *core_fetching(const struct core *core)
{
    return core->fetching;
}

struct disk_watch *core_disk_watch(const struct core *core)
{
    return core->disk_watch;
}

struct digests *core_digests(const struct core *core)
{
    return core->digests;
}
