/*
 * verify_service.c - the Verify handler.
 *
 * Verify audits the records at one log index (core/state_audit.h), and at the same time scans all
 * files on the disk (scrub/disk_scan.h). The scan is needed because the audit might read only from
 * caches. The call is answered when both the audit and the scan have ended.
 *
 * Damaged files are reported as violations, so that every client treats the node as damaged. If no
 * problem is found, any earlier report of damage to the state is cleared.
 *
 * Verifying a large state can take longer than the call's deadline. A verification that has started
 * therefore continues after its call has ended. The next call for the same index waits for that
 * verification, or receives its result.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "build.h"
#include "handlers.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "member_view.h"
#include "scrub/disk_scan.h"

#define MAX_VIOLATIONS 100
/* How long an undelivered result is kept for a later call. */
#define RESULT_KEPT_MS 60000

struct verify {
    struct audit audit; /* must be the first member */
    struct disk_scan scan;
    struct verify_service *service;
    struct rpc_call *call;    /* NULL if the call has ended before the verification */
    uint64_t ended_ms;        /* monotonic */
    uint64_t requested_index; /* 0 for the current state */
    bool is_auditing;
    bool is_scanning;
    bool is_cancelled;
    bool was_state_damaged;  /* damage was already on record when the call began */
    struct error scan_error; /* why the scan is incomplete; empty if it is complete */

    uint64_t damage_count;
    size_t damage_text_count;
    char *damage_texts[MAX_VIOLATIONS];
};

/* Counts a damaged file, unless the same message is already stored. Stores the first MAX_VIOLATIONS
 * messages. */
static void note_damage(struct verify *verify, const char *message)
{
    for (size_t i = 0; i < verify->damage_text_count; i++) {
        if (strcmp(verify->damage_texts[i], message) == 0) {
            return;
        }
    }
    verify->damage_count++;
    if (verify->damage_text_count < MAX_VIOLATIONS) {
        verify->damage_texts[verify->damage_text_count++] = memory_strdup(message);
    }
}

/* Adds all damage that is on record, even if this verification did not find it. */
static void note_recorded_damage(struct verify *verify)
{
    for (enum damage_kind kind = 0; kind < DAMAGE_KINDS; kind++) {
        const struct damage *known = damage_find(verify->service->requests->core, kind);
        if (known != NULL) {
            note_damage(verify, known->message);
        }
    }
}

/* ---- the answer ---- */

static void send_response(const struct verify *verify)
{
    static const struct ledger_audit empty_audit;
    const struct ledger_audit *result = verify->audit.ok ? &verify->audit.result : &empty_audit;
    char stored[DIGEST_TEXT_BYTES];
    char recomputed[DIGEST_TEXT_BYTES];
    char *violations[MAX_VIOLATIONS];
    static_assert(sizeof result->violations / sizeof result->violations[0] >= MAX_VIOLATIONS,
                  "the audit must keep as many texts as are returned");
    size_t count = 0;
    for (; count < verify->damage_text_count; count++) {
        violations[count] = verify->damage_texts[count];
    }
    for (size_t i = 0; i < result->violation_count && count < MAX_VIOLATIONS; i++) {
        violations[count++] = (char *)(uintptr_t)result->violations[i];
    }
    Holdfast__V1__VerifyResponse response = HOLDFAST__V1__VERIFY_RESPONSE__INIT;
    response.applied_index = verify->audit.ok ? verify->audit.applied_index : 0;
    response.digest = digest_text(stored, result->stored_digest);
    response.recomputed_digest = digest_text(recomputed, result->recomputed_digest);
    response.stocks = result->stocks;
    response.orders = result->orders;
    response.history_rows = result->history_rows;
    response.violation_count = result->violation_count + verify->damage_count;
    response.n_violations = count;
    response.violations = violations;
    requests_reply(verify->call, &response.base);
}

static enum rpc_status status_of(enum audit_refusal why)
{
    switch (why) {
    case AUDIT_BUSY:
        return RPC_RESOURCE_EXHAUSTED;
    case AUDIT_INDEX_PASSED:
        return RPC_OUT_OF_RANGE;
    case AUDIT_ABORTED:
        return RPC_UNAVAILABLE;
    case AUDIT_FAILED:
        break;
    }
    return RPC_INTERNAL;
}

/* Answers the call. Violations are always reported, even if the audit or the scan is incomplete. A
 * clean result is reported only if both are complete; otherwise the call fails. */
static void finish_call(struct verify *verify)
{
    note_recorded_damage(verify);
    const struct audit *audit = &verify->audit;
    bool has_findings =
        verify->damage_count > 0 || (audit->ok && audit->result.violation_count > 0);
    if (has_findings || (audit->ok && verify->scan_error.text[0] == '\0')) {
        send_response(verify);
        return;
    }
    const char *reason = audit->ok ? verify->scan_error.text : audit->error.text;
    if (verify->service->requests->is_stopping) {
        rpc_call_fail(verify->call, RPC_UNAVAILABLE, "this node is stopping: %s", reason);
    } else {
        rpc_call_fail(verify->call, audit->ok ? RPC_INTERNAL : status_of(audit->why), "%s", reason);
    }
}

/* Clears an earlier report that the state is damaged, if this verification found no damage. The
 * fault was then temporary, or the file was restored. The report must be older than this
 * verification, and the state must not have been replaced since the scan began.
 *
 * Normally the report is cleared when a healthy member supplies a new state. But there may be no
 * such member. Without this function, the node would then refuse backups and snapshots forever.
 * For the same reason, a report about the files gives way to the mismatch that it was hiding. */
static void clear_refuted_damage(const struct verify *verify)
{
    struct core *core = verify->service->requests->core;
    const struct ledger_audit *result = &verify->audit.result;
    bool has_sound_files =
        verify->audit.ok && verify->damage_count == 0 && verify->scan_error.text[0] == '\0';
    if (!has_sound_files || !verify->was_state_damaged || !core_is_working(core) ||
        core_is_halted(core) || verify->scan.plan.state_generation != core_state_generation(core)) {
        return;
    }
    if (result->violation_count == 0) {
        damage_clear(core, DAMAGE_STATE);
    } else if (!digest_audit_matches(result) && damage_is_in_state_files(core)) {
        damage_forget(core, DAMAGE_STATE);
        damage_report_mismatch(core);
    }
}

static bool is_running(const struct verify *verify)
{
    return verify->is_auditing || verify->is_scanning;
}

bool verify_service_progress(const struct verify_service *service,
                             Holdfast__V1__VerifyProgress *progress)
{
    const struct verify *verify = service->latest;
    if (verify == NULL || !is_running(verify)) {
        return false;
    }
    holdfast__v1__verify_progress__init(progress);
    progress->records_checked = atomic_load(&verify->audit.records_checked);
    progress->files_checked = verify->scan.index;
    progress->files = verify->scan.plan.count;
    return true;
}

void verify_service_clear(struct verify_service *service)
{
    struct verify *verify = service->latest;
    if (verify == NULL) {
        return;
    }
    assert(!is_running(verify));
    for (size_t i = 0; i < verify->damage_text_count; i++) {
        free(verify->damage_texts[i]);
    }
    disk_scan_free(&verify->scan);
    free(verify);
    service->latest = NULL;
}

static void end_if_done(struct verify *verify)
{
    if (is_running(verify)) {
        return;
    }
    clear_refuted_damage(verify);
    verify->ended_ms = core_now_ms(verify->service->requests->core);
    if (verify->call != NULL) {
        finish_call(verify);
        verify_service_clear(verify->service);
    }
}

/* ---- the audit and the disk scan ---- */

static void audit_ended(struct audit *audit)
{
    struct verify *verify = (struct verify *)audit;
    if (audit->ok) {
        verify->service->audited_ms = build_wall_ms();
        verify->service->violations = audit->result.violation_count;
        verify->service->audited_generation = core_state_generation(audit->core);
    }
    verify->is_auditing = false;
    end_if_done(verify);
}

static void continue_scan(struct verify *verify)
{
    verify->is_scanning = false;
    if (disk_scan_is_finished(&verify->scan)) {
        return;
    }
    if (verify->is_cancelled || audits_are_stopped(verify->service->requests->core)) {
        error_set(&verify->scan_error, "the disk scan was interrupted");
        return;
    }
    verify->is_scanning = disk_scan_step(&verify->scan, &verify->scan_error);
}

static void scan_stepped(struct disk_scan *scan)
{
    struct verify *verify = (struct verify *)(void *)((char *)scan - offsetof(struct verify, scan));
    if (scan->result == CHECK_DAMAGED) {
        note_damage(verify, scan->error.text);
    } else if (scan->result == CHECK_FAILED) {
        verify->scan_error = scan->error;
    }
    continue_scan(verify);
    end_if_done(verify);
}

/* Handles a cancelled call. There are two cases:
 * - The audit is still waiting for its log index. The audit and the scan are then cancelled too,
 *   and the call is answered once both have ended.
 * - The audit has started. The call then fails at once, and the verification continues without
 *   it. */
static void on_call_cancelled(void *context, struct rpc_call *call)
{
    struct verify *verify = context;
    if (audit_is_waiting(&verify->audit)) {
        verify->is_cancelled = true;
        audit_cancel(&verify->audit);
        return;
    }
    verify->call = NULL;
    rpc_call_fail(call, RPC_UNAVAILABLE, "the call ended before the verification");
}

/* Returns true if a new call for `at_index` can take over this verification. The call that started
 * the verification must have ended, the index must match, and the result must not have expired.
 * 0 matches the applied index, and also a running verification that was requested with 0. */
static bool can_resume(const struct verify *verify, uint64_t at_index)
{
    const struct core *core = verify->service->requests->core;
    const struct audit *audit = &verify->audit;
    /* An audit that failed while waiting for its index has no applied_index. */
    bool is_same_index = at_index != 0
                             ? at_index == audit->at_index || at_index == audit->applied_index
                             : core_applied_index(core) == audit->applied_index ||
                                   (verify->requested_index == 0 && is_running(verify));
    return verify->call == NULL && is_same_index &&
           (is_running(verify) || core_now_ms(core) - verify->ended_ms < RESULT_KEPT_MS);
}

static void resume(struct verify *verify, struct rpc_call *call)
{
    verify->call = call;
    if (is_running(verify)) {
        rpc_call_set_cancelled(call, on_call_cancelled, verify);
    } else {
        finish_call(verify);
        verify_service_clear(verify->service);
    }
}

static void begin(struct verify_service *service, struct rpc_call *call, uint64_t at_index)
{
    struct verify *verify = memory_zalloc(sizeof *verify);
    enum audit_refusal why;
    struct error error;
    verify->audit.ended = audit_ended;
    verify->audit.at_index = at_index;
    verify->audit.level_set_bytes = service->requests->peers->options->memory.audit;
    verify->requested_index = at_index;
    verify->service = service;
    verify->call = call;
    verify->was_state_damaged = damage_find(service->requests->core, DAMAGE_STATE) != NULL;
    verify->is_auditing = audit_start(&verify->audit, service->requests->core, &why, &error);
    /* If the audit cannot start, the call fails. The exception is a state that is known to be
     * damaged: the verification then continues, so that the reply reports the damage.
     * AUDIT_INDEX_PASSED fails the call even with a damaged state. */
    if (!verify->is_auditing &&
        (why == AUDIT_INDEX_PASSED || damage_find(service->requests->core, DAMAGE_STATE) == NULL)) {
        rpc_call_fail(call, status_of(why), "%s", error.text);
        free(verify);
        return;
    }
    verify_service_clear(service);
    service->latest = verify;
    rpc_call_set_cancelled(call, on_call_cancelled, verify);
    if (verify->is_auditing) {
        disk_scan_begin(&verify->scan, service->requests->core, NULL, scan_stepped);
        continue_scan(verify);
    }
    end_if_done(verify);
}

void cluster_service_verify(void *context, struct rpc_call *call, struct bytes message)
{
    struct verify_service *service = context;
    const Holdfast__V1__VerifyRequest *request = requests_decode(
        service->requests, call, &holdfast__v1__verify_request__descriptor, message);
    if (request == NULL) {
        return;
    }
    if (service->latest != NULL && can_resume(service->latest, request->at_index)) {
        resume(service->latest, call);
    } else if (service->latest != NULL && is_running(service->latest)) {
        rpc_call_fail(call, RPC_RESOURCE_EXHAUSTED, "another audit is running on this node");
    } else {
        begin(service, call, request->at_index);
    }
}
