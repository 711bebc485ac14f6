/*
 * digests.c - records, reports and compares state digests. See digests.h for the invariants.
 *
 * A digest is a hash of a node's state. Each node records one at every log index that is a multiple
 * of `interval`. The periodic digests_upkeep reports it to the leader. The leader collects the
 * reports for one index, including its own, in a struct comparison. Once a majority agrees, the
 * comparison is decided. It stays open so that late reports are checked too.
 *
 * The recorded digests and the comparisons are kept in two ring buffers, which cover the last
 * DIGEST_NOTES multiples of the interval. A member that lags further behind is compared after it
 * has caught up.
 *
 * No function here can fail. Invalid messages are ignored.
 *
 * A state that was received as a snapshot is a copy, and shares any error of its source. The
 * "lineage" of such a state lists the nodes that it was copied from. States with a shared lineage
 * are not independent, and count as one vote.
 */
#include "digests.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/planted.h"

struct record {
    uint64_t index; /* 0 if the slot is unused */
    struct hash128 digest;
};

struct report {
    uint64_t id;
    struct hash128 digest;
    struct lineage lineage;
    bool is_notified; /* a mismatch was logged, or a confirmation was sent */
};

/* The reports that the leader has collected for one log index. */
struct comparison {
    uint64_t index; /* 0 if the slot is unused */
    unsigned age_in_upkeeps;
    struct report reports[LIMIT_NODES];
    size_t count;
};

struct digests {
    struct digests_env env;
    uint64_t own_id;
    uint64_t interval;

    uint64_t leader_id;
    uint64_t term;
    struct record recorded[DIGEST_NOTES];
    uint64_t last_recorded;
    uint64_t last_reported; /* last index reported to the current leader in this term */
    struct lineage lineage; /* lineage of this node's state */

    /* Used only while this node is the leader. */
    struct comparison comparisons[DIGEST_NOTES];
    uint64_t compared_index;
    bool agree;
    uint64_t alarm_index; /* 0 if there is no alarm */
    struct error alarm;
};

struct digests *digests_new(uint64_t own_id, uint64_t interval, const struct digests_env *env)
{
    assert(interval > 0);
    struct digests *digests = memory_zalloc(sizeof *digests);
    digests->env = *env;
    digests->own_id = own_id;
    digests->interval = interval;
    return digests;
}

void digests_free(struct digests *digests)
{
    free(digests);
}

static bool is_leader(const struct digests *digests)
{
    return digests->leader_id == digests->own_id;
}

static size_t slot_of(const struct digests *digests, uint64_t index)
{
    return (size_t)(index / digests->interval % DIGEST_NOTES);
}

#define DIGEST_TEXT_BYTES 33

static const char *format_digest(struct hash128 digest, char text[DIGEST_TEXT_BYTES])
{
    snprintf(text, DIGEST_TEXT_BYTES, "%016" PRIx64 "%016" PRIx64, digest.high, digest.low);
    return text;
}

/* ---- recording digests ---- */

bool digests_wants(const struct digests *digests, uint64_t index)
{
    return index % digests->interval == 0;
}

void digests_applied(struct digests *digests, uint64_t index, struct hash128 digest)
{
    assert(digests_wants(digests, index) && index > digests->last_recorded);
    digests->recorded[slot_of(digests, index)] = (struct record){index, digest};
    digests->last_recorded = index;
}

static const struct record *recorded_digest_at(const struct digests *digests, uint64_t index)
{
    const struct record *record = &digests->recorded[slot_of(digests, index)];
    return index != 0 && record->index == index ? record : NULL;
}

void digests_clear(struct digests *digests)
{
    memset(digests->recorded, 0, sizeof digests->recorded);
    digests->last_recorded = 0;
    digests->last_reported = 0;
}

void digests_set_lineage(struct digests *digests, const struct lineage *lineage)
{
    digests->lineage = *lineage;
}

static void confirm_own_state(struct digests *digests)
{
    if (digests->lineage.count > 0) {
        digests->lineage = (struct lineage){0};
        digests->env.confirmed(digests->env.context);
    }
}

/* ---- stopping a diverged node ---- */

static void stop(struct digests *digests, uint64_t index, struct hash128 own,
                 struct hash128 majority)
{
    char own_text[DIGEST_TEXT_BYTES];
    char majority_text[DIGEST_TEXT_BYTES];
    struct error why;
    error_refuse(
        &why, ERROR_WRONG_STATE,
        "the state of this node is wrong: at log index %" PRIu64
        " its digest is %s, but a majority of the voters have %s. This node is stopping. Keep its "
        "data directory, and replace the node if `holdfast cluster verify` finds that majority "
        "sound (WRONG STATE in holdfastd(8))",
        index, format_digest(own, own_text), format_digest(majority, majority_text));
    digests->env.stop(digests->env.context, &why);
}

/* ---- comparison on the leader ---- */

static void send_mismatch(struct digests *digests, const struct comparison *comparison,
                          struct report *report, struct hash128 majority)
{
    struct peer_message message = {.type = PEER_DIGEST_DIFFERS, .sent_term = digests->term};
    message.digest_differs.index = comparison->index;
    message.digest_differs.digest = report->digest;
    message.digest_differs.majority = majority;
    if (!report->is_notified) {
        char own_text[DIGEST_TEXT_BYTES];
        char majority_text[DIGEST_TEXT_BYTES];
        struct error warning;
        error_set(&warning,
                  "the state of node %" PRIu64 " is wrong: at log index %" PRIu64
                  " its digest is %s, but a majority of the voters have %s; instructing it to stop",
                  report->id, comparison->index, format_digest(report->digest, own_text),
                  format_digest(majority, majority_text));
        digests->env.warn(digests->env.context, warning.text);
    }
    report->is_notified = true;
    digests->env.send(digests->env.context, report->id, &message);
}

/* Notifies a member that its digest was accepted ("borne out"). The member then clears its lineage,
 * so its state no longer counts as a copy. If the notice is lost, the member's next report still
 * has a lineage, and the leader sends a new notice. */
static void send_confirmation(struct digests *digests, const struct comparison *comparison,
                              struct report *report)
{
    if (report->id == digests->own_id) {
        confirm_own_state(digests);
    } else if (report->lineage.count > 0 && !report->is_notified) {
        struct peer_message message = {.type = PEER_DIGEST_BORNE_OUT, .sent_term = digests->term};
        message.digest_borne_out.index = comparison->index;
        message.digest_borne_out.digest = report->digest;
        report->is_notified = true;
        digests->env.send(digests->env.context, report->id, &message);
    }
}

/* Acts on the accepted digest `majority`: confirms the members that match it, and stops those that
 * do not. If the leader's own digest differs, the leader sends all notices before it stops. */
static void decide(struct digests *digests, struct comparison *comparison, struct hash128 majority)
{
    const struct report *own = NULL;
    bool agree = true;
    for (size_t i = 0; i < comparison->count; i++) {
        struct report *report = &comparison->reports[i];
        if (hash128_equal(report->digest, majority)) {
            send_confirmation(digests, comparison, report);
            continue;
        }
        agree = false;
        if (report->id == digests->own_id) {
            own = report;
        } else {
            send_mismatch(digests, comparison, report, majority);
        }
    }
    if (comparison->index >= digests->compared_index) {
        digests->compared_index = comparison->index;
        digests->agree = agree;
        digests->alarm_index = 0;
    }
    if (own != NULL && !PLANTED(LEADER_EXEMPTS_ITSELF)) {
        stop(digests, comparison->index, own->digest, majority);
    }
}

static void format_alarm(const struct comparison *comparison, struct error *alarm)
{
    char text[DIGEST_TEXT_BYTES];
    size_t len = (size_t)snprintf(alarm->text, sizeof alarm->text,
                                  "the states differ at log index %" PRIu64
                                  " and no majority of the voters agrees, so no node is stopped:",
                                  comparison->index);
    for (size_t i = 0; i < comparison->count && len < sizeof alarm->text; i++) {
        const struct report *report = &comparison->reports[i];
        len += (size_t)snprintf(
            alarm->text + len, sizeof alarm->text - len, "%s node %" PRIu64 " has %.8s...%s",
            i > 0 ? "," : "", report->id, format_digest(report->digest, text),
            report->lineage.count > 0 ? " (unverified copy from a snapshot)" : "");
    }
}

static void raise_alarm(struct digests *digests, const struct comparison *comparison)
{
    if (comparison->index < digests->compared_index) {
        return;
    }
    bool is_new = digests->alarm_index == 0;
    digests->compared_index = comparison->index;
    digests->agree = false;
    digests->alarm_index = comparison->index;
    format_alarm(comparison, &digests->alarm);
    if (is_new) {
        digests->env.warn(digests->env.context, digests->alarm.text);
    }
}

struct tally {
    size_t voters;
    size_t reported;  /* voters that have reported */
    bool differ;      /* the voters reported more than one digest */
    size_t max_votes; /* independent votes for `digest`, the digest with the most votes */
    struct hash128 digest;
};

static bool is_voter(const struct replica_member *members, size_t count, uint64_t id)
{
    for (size_t i = 0; i < count; i++) {
        if (members[i].id == id) {
            return members[i].role == REPLICA_VOTER;
        }
    }
    return false;
}

/* The voters' reports for one log index, in order of arrival. */
struct ballot {
    size_t voters;
    const struct report *reports[LIMIT_NODES];
    size_t count;
};

static struct ballot ballot_at(const struct digests *digests, const struct comparison *comparison)
{
    struct replica_member members[LIMIT_NODES];
    size_t member_count = digests->env.members(digests->env.context, members, LIMIT_NODES);
    struct ballot ballot = {0};
    for (size_t i = 0; i < member_count; i++) {
        if (members[i].role == REPLICA_VOTER) {
            ballot.voters++;
        }
    }
    for (size_t i = 0; i < comparison->count; i++) {
        if (is_voter(members, member_count, comparison->reports[i].id)) {
            ballot.reports[ballot.count++] = &comparison->reports[i];
        }
    }
    return ballot;
}

/* A subset of a ballot. Bit i stands for reports[i]. */
typedef unsigned voter_set;

static_assert(LIMIT_NODES < 16, "all subsets of the voters must be enumerable");

static bool share_lineage(const struct report *one, const struct report *other)
{
    return lineage_is_shared(one->id, &one->lineage, other->id, &other->lineage);
}

static size_t size_of_set(voter_set set)
{
    size_t size = 0;
    for (; set != 0; set &= set - 1) {
        size++; /* each step of the loop clears the lowest set bit */
    }
    return size;
}

/* Returns true if all states in `set` are independent. related[i] is the set of earlier reports
 * whose states are not independent of the state in report i. */
static bool are_independent(voter_set set, const voter_set *related)
{
    for (size_t i = 0; set >> i != 0; i++) {
        if ((set >> i & 1) != 0 && (set & related[i]) != 0) {
            return false;
        }
    }
    return true;
}

/* Returns the size of the largest set of independent states that have this digest.
 *
 * The search tries all subsets of the states with this digest. It starts with the full set, and
 * usually ends there. A greedy choice could undercount. Suppose that A and B are independent,
 * and C has both in its lineage. Picking C first would exclude A and B, and count one vote
 * instead of two. */
static size_t count_votes(const struct ballot *ballot, struct hash128 digest)
{
    voter_set agree = 0;
    voter_set related[LIMIT_NODES] = {0};
    for (size_t i = 0; i < ballot->count; i++) {
        if (hash128_equal(ballot->reports[i]->digest, digest)) {
            agree |= 1U << i;
        }
        for (size_t k = 0; k < i && !PLANTED(COPIES_COUNT); k++) {
            if (share_lineage(ballot->reports[i], ballot->reports[k])) {
                related[i] |= 1U << k;
            }
        }
    }
    size_t votes = 0;
    /* `(set - 1) & agree` steps to the next smaller subset of `agree`. */
    for (voter_set set = agree; set != 0 && votes < size_of_set(agree); set = (set - 1) & agree) {
        if (size_of_set(set) > votes && are_independent(set, related)) {
            votes = size_of_set(set);
        }
    }
    return votes;
}

static struct tally tally_reports(const struct digests *digests,
                                  const struct comparison *comparison)
{
    struct ballot ballot = ballot_at(digests, comparison);
    struct tally tally = {.voters = ballot.voters, .reported = ballot.count};
    for (size_t i = 0; i < ballot.count; i++) {
        size_t votes = count_votes(&ballot, ballot.reports[i]->digest);
        if (votes > tally.max_votes) {
            tally.max_votes = votes;
            tally.digest = ballot.reports[i]->digest;
        }
        tally.differ =
            tally.differ || !hash128_equal(ballot.reports[i]->digest, ballot.reports[0]->digest);
    }
    return tally;
}

/* Accepts a digest, raises an alarm, or waits for more reports.
 * - A digest is accepted if it has the independent votes of a majority of the voters.
 * - It is also accepted if every voter reports it. Lineage does not matter then, because no
 *   other state exists.
 * - Otherwise, if the voters differ, an alarm is raised. The alarm waits until all voters have
 *   reported, or until DIGEST_UPKEEPS upkeeps have passed. */
static void evaluate(struct digests *digests, struct comparison *comparison)
{
    struct tally tally = tally_reports(digests, comparison);
    size_t needed = PLANTED(ONE_VOTE_STOPS) ? 1 : tally.voters / 2 + 1;
    bool have_all = tally.reported == tally.voters;
    if (tally.max_votes >= needed || (have_all && tally.max_votes > 0 && !tally.differ)) {
        decide(digests, comparison, tally.digest);
    } else if (tally.differ && (have_all || comparison->age_in_upkeeps >= DIGEST_UPKEEPS)) {
        raise_alarm(digests, comparison);
    }
}

/* Returns the comparison for an index, or NULL if a later index has taken its slot. */
static struct comparison *comparison_at(struct digests *digests, uint64_t index)
{
    struct comparison *comparison = &digests->comparisons[slot_of(digests, index)];
    if (comparison->index < index) {
        *comparison = (struct comparison){.index = index};
    }
    return comparison->index == index ? comparison : NULL;
}

static void add_report(struct digests *digests, uint64_t id, uint64_t index, struct hash128 digest,
                       const struct lineage *lineage)
{
    struct comparison *comparison = comparison_at(digests, index);
    if (comparison == NULL) {
        return; /* the report is too old; the member is compared at a later index */
    }
    size_t i = 0;
    while (i < comparison->count && comparison->reports[i].id != id) {
        i++;
    }
    if (i == LIMIT_NODES) {
        /* Membership changes have filled the comparison. The member is compared later. */
        return;
    }
    if (i == comparison->count) {
        comparison->count++;
        comparison->reports[i] = (struct report){.id = id};
    }
    comparison->reports[i].digest = digest;
    comparison->reports[i].lineage = *lineage;
    evaluate(digests, comparison);
}

/* ---- events ---- */

void digests_role(struct digests *digests, uint64_t leader_id, uint64_t term)
{
    if (leader_id == digests->leader_id && term == digests->term) {
        return;
    }
    digests->leader_id = leader_id;
    digests->term = term;
    digests->last_reported = 0;
    memset(digests->comparisons, 0, sizeof digests->comparisons);
    digests->compared_index = 0;
    digests->agree = false;
    digests->alarm_index = 0;
}

void digests_peer_connected(struct digests *digests, uint64_t peer_id)
{
    for (size_t i = 0; i < DIGEST_NOTES; i++) {
        struct comparison *comparison = &digests->comparisons[i];
        for (size_t k = 0; k < comparison->count; k++) {
            if (comparison->reports[k].id == peer_id) {
                comparison->count--;
                comparison->reports[k] = comparison->reports[comparison->count];
                break; /* add_report keeps one report per member */
            }
        }
    }
}

static bool is_member(const struct digests *digests, uint64_t id)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = digests->env.members(digests->env.context, members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        if (members[i].id == id) {
            return true;
        }
    }
    return false;
}

static void receive_report(struct digests *digests, uint64_t peer_id,
                           const struct peer_message *message, uint64_t last_index)
{
    uint64_t index = message->digest_report.index;
    if (!is_leader(digests) || message->sent_term != digests->term || index == 0 ||
        index > last_index || !digests_wants(digests, index) || !is_member(digests, peer_id)) {
        return;
    }
    if (PLANTED(DIGEST_OF_ANOTHER_INDEX)) {
        index += digests->interval;
    }
    add_report(digests, peer_id, index, message->digest_report.digest,
               &message->digest_report.lineage);
}

static void receive_mismatch(struct digests *digests, uint64_t peer_id,
                             const struct peer_message *message)
{
    const struct record *record = recorded_digest_at(digests, message->digest_differs.index);
    /* Act only on a notice from the current leader that quotes this node's own digest, and names a
     * different one for the majority. */
    if (is_leader(digests) || peer_id != digests->leader_id ||
        message->sent_term != digests->term || record == NULL ||
        !hash128_equal(record->digest, message->digest_differs.digest) ||
        hash128_equal(record->digest, message->digest_differs.majority)) {
        return;
    }
    stop(digests, record->index, record->digest, message->digest_differs.majority);
}

static void receive_confirmation(struct digests *digests, uint64_t peer_id,
                                 const struct peer_message *message)
{
    const struct record *record = recorded_digest_at(digests, message->digest_borne_out.index);
    if (!is_leader(digests) && peer_id == digests->leader_id &&
        message->sent_term == digests->term && record != NULL &&
        hash128_equal(record->digest, message->digest_borne_out.digest)) {
        confirm_own_state(digests);
    }
}

void digests_receive(struct digests *digests, uint64_t peer_id, const struct peer_message *message,
                     uint64_t last_index)
{
    if (message->type == PEER_DIGEST_REPORT) {
        receive_report(digests, peer_id, message, last_index);
    } else if (message->type == PEER_DIGEST_DIFFERS) {
        receive_mismatch(digests, peer_id, message);
    } else {
        assert(message->type == PEER_DIGEST_BORNE_OUT);
        receive_confirmation(digests, peer_id, message);
    }
}

static void report_digest(struct digests *digests, const struct record *record)
{
    struct peer_message message = {.type = PEER_DIGEST_REPORT, .sent_term = digests->term};
    if (is_leader(digests)) {
        add_report(digests, digests->own_id, record->index, record->digest, &digests->lineage);
        return;
    }
    message.digest_report.index = record->index;
    message.digest_report.digest = record->digest;
    message.digest_report.lineage = digests->lineage;
    digests->env.send(digests->env.context, digests->leader_id, &message);
}

/* Reports the digests that the current leader has not received yet, oldest first. */
static void report_new_digests(struct digests *digests)
{
    /* Start at the oldest index that the ring buffer can still hold. */
    uint64_t span = (DIGEST_NOTES - 1) * digests->interval;
    uint64_t index =
        digests->last_recorded > span ? digests->last_recorded - span : digests->interval;
    for (; index <= digests->last_recorded; index += digests->interval) {
        const struct record *record = recorded_digest_at(digests, index);
        if (record != NULL && index > digests->last_reported) {
            report_digest(digests, record);
        }
    }
    digests->last_reported = digests->last_recorded;
}

/* Evaluates each comparison again every DIGEST_UPKEEPS upkeeps, at most DIGEST_REPEATS times.
 * This resends a DIGEST_DIFFERS notice that may have been lost. It also raises an alarm that was
 * waiting for a report that never arrived. */
static void reevaluate(struct digests *digests)
{
    for (size_t i = 0; i < DIGEST_NOTES; i++) {
        struct comparison *comparison = &digests->comparisons[i];
        if (comparison->index == 0 ||
            comparison->age_in_upkeeps >= DIGEST_UPKEEPS * DIGEST_REPEATS) {
            continue;
        }
        comparison->age_in_upkeeps++;
        if (comparison->age_in_upkeeps % DIGEST_UPKEEPS == 0) {
            evaluate(digests, comparison);
        }
    }
}

void digests_upkeep(struct digests *digests)
{
    if (digests->leader_id == 0) {
        return;
    }
    report_new_digests(digests);
    if (is_leader(digests)) {
        reevaluate(digests);
    }
}

void digests_status_get(const struct digests *digests, struct digests_status *status)
{
    *status = (struct digests_status){
        .compared_index = digests->compared_index,
        .agree = digests->agree,
        .alarm = digests->alarm_index != 0 ? digests->alarm.text : "",
    };
}
