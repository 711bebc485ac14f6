/*
 * metrics.c - writes the /metrics page, one section at a time. Each metric is defined only where it
 * is written. docs/reference/metrics.md is generated from these names and help texts.
 */
#include "metrics.h"

#include <inttypes.h>
#include <stdio.h>

#include "build.h"
#include "call_trace.h"
#include "core/time/timekeeping.h"
#include "daemon/process_metrics.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "log_writer.h"
#include "port_probes.h"
#include "requests/upcoming_rules.h"
#include "scrub/scrubber.h"
#include "services/backup_service.h"
#include "services/handlers.h"
#include "services/member_view.h"
#include "stall_report.h"
#include "storage/state_db.h"

/* ---- the process ---- */

static void write_process(const struct metrics *metrics, struct metrics_text *text)
{
    char id[24];
    char cluster_id[CLUSTER_ID_TEXT_BYTES];
    snprintf(id, sizeof id, "%" PRIu64, metrics->peers->options->id);
    metric_begin(text, METRIC_GAUGE, "holdfast_build_info",
                 "Version and identity of this node; always 1.");
    metric_label(text, "version", HOLDFAST_VERSION);
    metric_label(text, "cluster",
                 cluster_id_text(cluster_id, core_cluster_id(metrics->peers->core)));
    metric_label(text, "node", id);
    metric_number(text, 1);
    process_write_metrics(text, metrics->started_ms);
    metric_gauge(text, "holdfast_memory_budget_bytes",
                 "The value of the memory option, which the resident memory should stay below.",
                 metrics->peers->options->memory_bytes);
    metric_begin(text, METRIC_COUNTER, "holdfast_loop_cpu_seconds_total",
                 "CPU time used by the event loop thread. A rate of 1 means that it is saturated.");
    metric_ms(text, (int64_t)(metrics->loop_cpu_ns / 1000000));
    metric_begin(
        text, METRIC_HISTOGRAM, "holdfast_loop_turn_duration_seconds",
        "Duration of event loop iterations. Calls and peer messages wait during an iteration.");
    metric_durations(text, &metrics->iterations);
    tracer_write_metrics(metrics->ledger->traces->tracer, text);
}

/* ---- Raft ---- */

static void write_raft(const struct metrics *metrics, const struct replica_status *status,
                       struct metrics_text *text)
{
    metric_gauge(text, "holdfast_serving",
                 "1 if this node serves requests, directly or by forwarding them.",
                 metrics->is_serving);
    metric_gauge(text, "holdfast_accepts_commands",
                 "1 if this node executes commands, or can forward them to a leader that does.",
                 metrics->takes_commands);
    struct error ports;
    metric_gauge(text, "holdfast_unreachable_client_ports",
                 "Connected voters whose client port this node cannot reach. Status names them.",
                 port_probes_describe(metrics->probes, &ports));
    metric_gauge(text, "holdfast_duplicate_node",
                 "1 if a peer ran twice in the last five minutes. Status reports its addresses.",
                 transport_duplicate(metrics->peers->transport)[0] != '\0');
    metric_gauge(text, "holdfast_raft_leader", "1 if this node is the leader.",
                 status->state == REPLICA_LEADER);
    metric_gauge(text, "holdfast_raft_leader_id", "Id of the current leader; 0 if unknown.",
                 status->leader_id);
    metric_gauge(text, "holdfast_raft_term", "Current Raft term. It increases with each election.",
                 status->term);
    metric_gauge(text, "holdfast_raft_last_index", "Index of the last entry in this node's log.",
                 status->last_index);
    metric_gauge(text, "holdfast_raft_commit_index", "Index of the last committed entry.",
                 status->commit_index);
    metric_gauge(text, "holdfast_raft_applied_index",
                 "Index of the last entry applied to the state.", status->applied_index);
}

/* Each of these getters returns false if the value is not known for the member. */

static bool get_voter(const struct replica_status *, const Holdfast__V1__Member *member,
                      int64_t *value)
{
    *value = member->role == HOLDFAST__V1__MEMBER__ROLE__VOTER;
    return true;
}

static bool get_connected(const struct replica_status *, const Holdfast__V1__Member *member,
                          int64_t *value)
{
    *value = member->connected;
    return true;
}

static bool get_clock_offset(const struct replica_status *, const Holdfast__V1__Member *member,
                             int64_t *value)
{
    *value = member->clock_offset_ms;
    return member->clock_case == HOLDFAST__V1__MEMBER__CLOCK_CLOCK_OFFSET_MS;
}

static bool get_lag(const struct replica_status *status, const Holdfast__V1__Member *member,
                    int64_t *value)
{
    *value = (int64_t)(status->last_index - member->match_index);
    return status->state == REPLICA_LEADER;
}

static bool get_time_since_contact(const struct replica_status *status,
                                   const Holdfast__V1__Member *member, int64_t *value)
{
    *value = (int64_t)member->last_contact_ms;
    return status->state == REPLICA_LEADER && member->heard;
}

static void write_members(const struct metrics *metrics, const struct replica_status *status,
                          struct metrics_text *text)
{
    static const struct {
        const char *name;
        const char *help;
        bool (*get)(const struct replica_status *status, const Holdfast__V1__Member *member,
                    int64_t *value);
        bool is_time;
    } gauges[] = {
        {"holdfast_member_voter", "1 if the member is a voter, 0 if it is a standby.", get_voter,
         false},
        {"holdfast_member_connected", "1 if this node is connected to the member.", get_connected,
         false},
        {"holdfast_member_clock_offset_seconds",
         "Offset of the member's wall clock from this node's; positive if it is ahead.",
         get_clock_offset, true},
        {"holdfast_member_lag_entries",
         "Log entries that the member has not acknowledged. Reported by the leader.", get_lag,
         false},
        {"holdfast_member_silence_seconds",
         "Time since the last message from the member. Reported by the leader.",
         get_time_since_contact, true},
    };
    struct cluster_members members;
    cluster_members_fill(metrics->peers, &members);
    for (size_t i = 0; i < sizeof gauges / sizeof gauges[0]; i++) {
        metric_begin(text, METRIC_GAUGE, gauges[i].name, gauges[i].help);
        for (size_t j = 0; j < members.count; j++) {
            char id[24];
            int64_t value;
            if (!gauges[i].get(status, &members.messages[j], &value)) {
                continue;
            }
            snprintf(id, sizeof id, "%" PRIu64, members.messages[j].node_id);
            metric_label(text, "member", id);
            if (gauges[i].is_time) {
                metric_ms(text, value);
            } else {
                metric_number(text, (uint64_t)value);
            }
        }
    }
}

/* ---- log, disk, state ---- */

static void write_disk(const struct metrics *metrics, struct metrics_text *text)
{
    const struct core *core = metrics->peers->core;
    struct error why;
    uint64_t free_bytes;
    int64_t snapshot_ms = snapshots_taken_ms(core_snapshots(core));
    metric_gauge(text, "holdfast_log_bytes", "Size of the Raft log on disk.",
                 log_store_disk_bytes(core_log(core)));
    metric_gauge(text, "holdfast_log_entries", "Number of entries in the Raft log.",
                 log_store_last_index(core_log(core)) + 1 - log_store_first_index(core_log(core)));
    const struct durations writes = log_writer_times(metrics->log_writer);
    metric_begin(text, METRIC_HISTOGRAM, "holdfast_log_write_duration_seconds",
                 "Duration of Raft log writes, including the sync to disk.");
    metric_durations(text, &writes);
    metric_gauge_ms(
        text, "holdfast_disk_stalled_seconds",
        "Time for which the log or the state has made no progress; 0 unless it is stalled.",
        (int64_t)stall_report_ms(core));
    metric_counter(text, "holdfast_disk_resignations_total",
                   "Times this node gave up leadership because its disk was stalled or slow.",
                   core_step_downs(core));
    metric_gauge(text, "holdfast_snapshot_index",
                 "Log index of the last snapshot; 0 if there is none.",
                 snapshots_stored_index(core_snapshots(core)));
    metric_gauge_ms(text, "holdfast_snapshot_timestamp_seconds",
                    "Unix time at which this process last took or received a snapshot; 0 if never.",
                    snapshot_ms);
    if (disk_watch_free_bytes(core_disk_watch(core), &free_bytes)) {
        metric_gauge(text, "holdfast_disk_free_bytes",
                     "Free space on the file system of the data directory.", free_bytes);
    }
    metric_gauge(text, "holdfast_disk_reserve_bytes",
                 "Free space below which commands are rejected.",
                 metrics->peers->options->disk_reserve_bytes);
    metric_gauge(text, "holdfast_refuses_commands",
                 "1 if this node rejects commands, or would as leader. Status reports the reason.",
                 peers_is_cut_off(metrics->peers, &why) ||
                     disk_watch_refuses(core_disk_watch(core), &why));
    metric_gauge(text, "holdfast_split_brain",
                 "1 if this node is in contact with another running cluster of the same history.",
                 fence_split_brain(&metrics->peers->fence, core_now_ms(core), &why));
}

static void write_state(const struct metrics *metrics, struct metrics_text *text)
{
    const struct core *core = metrics->peers->core;
    const struct ledger_facts *facts = core_facts(core);
    char clock_warning[CLOCK_WARNING_BYTES];
    struct digests_status digests;
    core_clock_warning(core, clock_warning);
    digests_status_get(core_digests(core), &digests);
    metric_gauge(text, "holdfast_clock_wrong",
                 "1 if this node has a clock problem. Status reports the details.",
                 clock_warning[0] != '\0');
    /* The untyped pointer refers to a state_db (see env_open_state). It is NULL if the database was
     * too damaged to open. */
    const struct state_db *db = core_state_store(core)->state;
    metric_gauge(text, "holdfast_state_bytes", "Size of the state database on disk.",
                 db != NULL ? state_db_file_bytes(db) : 0);
    metric_gauge(text, "holdfast_state_compaction_pending_bytes",
                 "Estimated bytes that compaction must rewrite to catch up.",
                 db != NULL ? state_db_compaction_pending_bytes(db) : 0);
    metric_gauge(text, "holdfast_state_level0_bytes",
                 "Size of the state's newest files, which are not compacted yet.",
                 db != NULL ? state_db_level0_bytes(db) : 0);
    metric_begin(text, METRIC_COUNTER, "holdfast_state_slowed_seconds_total",
                 "Time for which writes were throttled so that compaction can keep up.");
    metric_ms(text, db != NULL ? (int64_t)(state_db_slowed_us(db) / 1000) : 0);
    metric_counter(
        text, "holdfast_stock_cache_misses_total",
        "Stock levels that were not in memory and were read from the state's files one by one.",
        db != NULL ? state_db_stock_misses(db) : 0);
    metric_counter(
        text, "holdfast_stock_prefetched_total",
        "Stock levels that were not in memory and were read in batches, for commands or reads.",
        db != NULL ? state_db_stock_prefetched(db) : 0);
    metric_gauge_ms(text, "holdfast_ledger_time_seconds", "Ledger time, as Unix time.",
                    facts->time_ms);
    metric_gauge_ms(text, "holdfast_ledger_time_offset_seconds",
                    "Offset of ledger time from the voters' wall clocks; positive if it is ahead.",
                    -core_wall_offset_ms(core));
    metric_gauge(text, "holdfast_ledger_version", "Current ledger version.", facts->version);
    int64_t confirmed_age_ms = core_wall_ms(core) - facts->oldest_confirmed_ms;
    metric_gauge_ms(text, "holdfast_oldest_confirmed_order_age_seconds",
                    "Time since the oldest open confirmed order was confirmed; 0 if there is none.",
                    facts->oldest_confirmed_ms != 0 && confirmed_age_ms > 0 ? confirmed_age_ms : 0);
    metric_gauge(text, "holdfast_history_waits",
                 "1 if history is kept past its retention period because it has not been exported.",
                 facts->history_waits);
    metric_gauge(text, "holdfast_read_only",
                 "1 if the read_only setting is on. Status reports who set it.",
                 facts->is_read_only);
    metric_gauge(text, "holdfast_states_differ",
                 "1 if the members' states differ and no majority agrees. Reported by the leader.",
                 digests.alarm[0] != '\0');
    metric_gauge(
        text, "holdfast_states_compared_index",
        "Log index at which the members' states were last compared; 0 except on the leader.",
        digests.compared_index);
    metric_gauge(text, "holdfast_audit_violations",
                 "Invariant violations found by the last audit of this node's state.",
                 metrics->verify->audited_generation == core_state_generation(metrics->peers->core)
                     ? metrics->verify->violations
                     : 0);
    metric_gauge_ms(text, "holdfast_audit_timestamp_seconds",
                    "Unix time of the last state audit by this process; 0 if never.",
                    metrics->verify->audited_ms);
    metric_gauge_ms(
        text, "holdfast_backup_timestamp_seconds",
        "Unix time of the last backup that was copied completely from this process; 0 if never.",
        metrics->backup->finished_ms);
    metric_gauge_ms(text, "holdfast_backup_verified_timestamp_seconds",
                    "Unix time of the last backup from this process that passed verification.",
                    metrics->backup->verified_ms);
}

static void write_by_damage_kind(const uint64_t counts[DAMAGE_KINDS], struct metrics_text *text)
{
    for (enum damage_kind kind = 0; kind < DAMAGE_KINDS; kind++) {
        metric_label(text, "kind", damage_kind_name(kind));
        metric_number(text, counts[kind]);
    }
}

static void write_damage(const struct metrics *metrics, struct metrics_text *text)
{
    const struct core *core = metrics->peers->core;
    uint64_t is_damaged[DAMAGE_KINDS];
    metric_begin(text, METRIC_GAUGE, "holdfast_damage_info",
                 "The file and the error of damage that is not repaired yet; always 1.");
    for (enum damage_kind kind = 0; kind < DAMAGE_KINDS; kind++) {
        const struct damage *damage = damage_find(core, kind);
        is_damaged[kind] = damage != NULL;
        if (damage != NULL) {
            metric_label(text, "kind", damage_kind_name(kind));
            metric_label(text, "file", damage->file);
            metric_label(text, "message", damage->message);
            metric_number(text, 1);
        }
    }
    metric_begin(text, METRIC_GAUGE, "holdfast_damaged",
                 "1 if the node has damage of this kind that is not repaired yet.");
    write_by_damage_kind(is_damaged, text);
    metric_begin(text, METRIC_COUNTER, "holdfast_damage_found_total", "Times damage was found.");
    write_by_damage_kind(core_damages(core)->found, text);
    metric_begin(text, METRIC_COUNTER, "holdfast_damage_repaired_total",
                 "Times damage was repaired.");
    write_by_damage_kind(core_damages(core)->repaired, text);
    metric_gauge(text, "holdfast_possible_loss",
                 "1 if this node has voted on an older copy of its data directory, so that "
                 "acknowledged writes may be lost.",
                 core_log_tail(core)->has_possible_loss);
    metric_gauge(text, "holdfast_digest_mismatch",
                 "1 if the records of this node do not match their digest.",
                 damage_is_mismatch(core));
    metric_counter(text, "holdfast_digest_mismatches_total",
                   "Times the records were found not to match their digest.",
                   core_damages(core)->mismatches);
    metric_counter(
        text, "holdfast_digest_audits_total",
        "Comparisons of all records with their digest, by the scrubber or a verification.",
        core_digest_audits(core)->completed);
    metric_gauge_ms(
        text, "holdfast_digest_audit_timestamp_seconds",
        "When this process last compared all records with their digest; Unix time, 0 if never.",
        core_digest_audits(core)->completed_ms);
    metric_counter(text, "holdfast_scrub_read_bytes_total", "Bytes that the scrubber has read.",
                   metrics->scrubber->read_bytes +
                       atomic_load(&metrics->scrubber->audits.read_bytes));
    metric_gauge_ms(text, "holdfast_scrub_interval_seconds",
                    "The configured time between scrubber passes; 0 if the scrubber is off.",
                    (int64_t)metrics->peers->options->scrub_interval_ms);
    metric_gauge_ms(text, "holdfast_scrub_timestamp_seconds",
                    "When the scrubber last completed a pass; Unix time, 0 if it never has.",
                    metrics->scrubber->record.completed_ms);
}

/* ---- stock and orders ---- */

/* Returns true for the kinds of rows that the history stores. The kinds from EXPIRING to
 * BACK_IN_STOCK occur only in Watch events. */
static bool is_stored_in_history(int op)
{
    return op != HOLDFAST__V1__HISTORY_ROW__OP__OP_UNSPECIFIED &&
           (op < HOLDFAST__V1__HISTORY_ROW__OP__EXPIRING ||
            op > HOLDFAST__V1__HISTORY_ROW__OP__BACK_IN_STOCK);
}

static bool has_units(int op)
{
    return is_stored_in_history(op) && !history_op_is_alarm((enum history_op)op) &&
           !history_op_is_edit((enum history_op)op);
}

/* Writes one sample for each history kind for which `includes` returns true. */
static void write_kinds(const uint64_t counts[HISTORY_KINDS], bool (*includes)(int op),
                        struct metrics_text *text)
{
    const ProtobufCEnumDescriptor *kinds = &holdfast__v1__history_row__op__descriptor;
    for (unsigned i = 0; i < kinds->n_values; i++) {
        if (includes(kinds->values[i].value)) {
            metric_label(text, "kind", kinds->values[i].name);
            metric_number(text, counts[kinds->values[i].value]);
        }
    }
}

static void write_stock_and_orders(const struct metrics *metrics, struct metrics_text *text)
{
    const struct applied_tally *tally = &core_applier(metrics->peers->core)->tally;
    const struct hot_sku *hot;
    size_t hot_count = hot_skus_get(admission_hot_skus(metrics->ledger->admission), &hot);
    metric_begin(text, METRIC_COUNTER, "holdfast_stock_changes_total",
                 "Stock changes applied by this node, by history kind.");
    write_kinds(tally->moves.changes, is_stored_in_history, text);
    metric_begin(text, METRIC_COUNTER, "holdfast_stock_units_total",
                 "Units in the stock changes applied by this node, by history kind.");
    write_kinds(tally->moves.units, has_units, text);
    metric_begin(
        text, METRIC_COUNTER, "holdfast_ended_purchase_limits_total",
        "Order commands accepted with a purchase limit that covered a line but had ended.");
    metric_number(text, tally->ended_limits);
    metric_begin(text, METRIC_COUNTER, "holdfast_ambiguous_commands_total",
                 "Commands that this node accepted as leader at ledger version 7, and that version "
                 "8 refuses or treats differently, by rule.");
    for (enum upcoming_rule rule = UPCOMING_CANCEL; rule < UPCOMING_RULES; rule++) {
        metric_label(text, "rule", upcoming_rule_name(rule));
        metric_number(text, metrics->ledger->requests->upcoming_totals[rule]);
    }
    metric_begin(text, METRIC_COUNTER, "holdfast_commands_total",
                 "Commands applied by this node, excluding duplicates.");
    for (int verdict = LEDGER_OK; verdict < LEDGER_VERDICTS; verdict++) {
        metric_label(text, "verdict", ledger_verdict_name((enum ledger_verdict)verdict));
        metric_number(text, tally->verdicts[verdict]);
    }
    metric_begin(text, METRIC_GAUGE, "holdfast_hot_sku_orders",
                 "Orders for the SKU in the last minute. Reported by the leader.");
    for (size_t i = 0; i < hot_count; i++) {
        metric_label(text, "sku", hot[i].sku);
        metric_number(text, hot[i].orders);
    }
    hot_count = hot_skus_get(metrics->ledger->requests->hot_reads, &hot);
    metric_begin(text, METRIC_GAUGE, "holdfast_hot_sku_reads",
                 "Reads of the SKU on this node in the last minute, estimated from a sample.");
    for (size_t i = 0; i < hot_count; i++) {
        metric_label(text, "sku", hot[i].sku);
        metric_number(text, hot[i].orders * HOT_SKUS_SAMPLING);
    }
}

/* ---- queues ---- */

static void write_queues(const struct metrics *metrics, struct metrics_text *text)
{
    const struct core *core = metrics->peers->core;
    struct transport_statistics peers;
    transport_statistics_get(metrics->peers->transport, &peers);
    metric_gauge(text, "holdfast_waiting_commands",
                 "Commands waiting for their log entry to be applied.",
                 proposer_waiting(core_proposer(core)));
    metric_gauge(text, "holdfast_waiting_commands_limit", "Maximum number of pending commands.",
                 LIMIT_WAITING_COMMANDS);
    metric_counter(
        text, "holdfast_queue_timeouts_total",
        "Calls that timed out while they waited for this leader to apply their commands.",
        proposer_timeouts(core_proposer(core)));
    metric_counter(
        text, "holdfast_queue_overtakes_total",
        "Calls that an overloaded leader served before an older reservation of the same caller.",
        proposer_overtakes(core_proposer(core)));
    metric_gauge(text, "holdfast_apply_backlog_entries",
                 "Entries that were committed about a second ago or earlier, and that this node "
                 "has not applied.",
                 fitness_backlog(core));
    metric_gauge(text, "holdfast_waiting_reads", "Reads waiting for a response.",
                 reads_waiting(core_reads(core)));
    metric_gauge(text, "holdfast_waiting_reads_limit", "Maximum number of pending reads.",
                 LIMIT_WAITING_READS);
    metric_gauge(text, "holdfast_peer_queued_bytes", "Bytes queued for sending to other nodes.",
                 peers.queued_bytes);
    metric_counter(text, "holdfast_peer_sent_bytes_total", "Bytes sent to other nodes.",
                   peers.bytes_sent);
    metric_counter(text, "holdfast_peer_received_bytes_total", "Bytes received from other nodes.",
                   peers.bytes_received);
    metric_counter(
        text, "holdfast_peer_dropped_messages_total",
        "Messages to other nodes dropped because of a missing connection or a full queue.",
        peers.frames_dropped);
}

static void write_slow_work(const struct requests *requests, struct metrics_text *text)
{
    metric_begin(text, METRIC_COUNTER, "holdfast_slow_work_total",
                 "Work that the main thread gave up and repeated because it waited for disk reads, "
                 "by kind: entry, read or permission_check.");
    metric_label(text, "kind", "entry");
    metric_number(text, core_applier(requests->core)->tally.slow_entries);
    metric_label(text, "kind", "read");
    metric_number(text, requests->slow_reads);
    metric_label(text, "kind", "permission_check");
    metric_number(text, requests->slow_checks);
}

static const char *verdict_name(size_t verdict)
{
    return ledger_verdict_name((enum ledger_verdict)verdict);
}

void metrics_page(struct metrics *metrics, struct buffer *out)
{
    struct replica_status status;
    struct metrics_text text = metrics_text_begin(out);
    replica_status_get(core_replica(metrics->peers->core), &status);
    write_process(metrics, &text);
    write_raft(metrics, &status, &text);
    write_members(metrics, &status, &text);
    write_disk(metrics, &text);
    write_state(metrics, &text);
    write_slow_work(metrics->ledger->requests, &text);
    write_damage(metrics, &text);
    write_stock_and_orders(metrics, &text);
    /* The census counts the stock levels. Write its latest result. If a new census is due, start
     * it, so that a later scrape can report it. */
    stock_census_write(&metrics->census, &text);
    stock_census_refresh(&metrics->census, metrics->peers->core);
    call_times_write_metrics(metrics->call_times, verdict_name, &text);
    rpc_server_write_metrics(metrics->server, &text);
    write_queues(metrics, &text);
    certificates_write_metrics(metrics->peers->certificates, &text);
    metrics_text_end(&text);
}
