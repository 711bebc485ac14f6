/*
 * proposer.c - batches proposals into log entries and routes the results back. See proposer.h.
 *
 * `waiting` holds the proposals that have not been submitted. A "flight" is an entry that has been
 * submitted but not yet applied, together with its proposals.
 *
 * Invariants:
 * - The flights are in index order and belong to one term. Losing leadership removes them all.
 * - A flight's proposals have as many commands as its entry.
 * - A cancelled proposal stays in its queue, because its commands may have been submitted.
 */
#include "proposer.h"

#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/planted.h"
#include "waiting.h"

struct flight {
    uint64_t index;
    uint64_t term;
    uint64_t submitted_ms;
    uint16_t raises_to; /* the highest of its proposals */
    struct proposal_queue proposals;
    struct proposal *current; /* proposal that receives the next result */
    bool is_traced;           /* at least one proposal has a `reached` callback */
};

struct proposer {
    struct proposer_env env;
    struct proposer_limits limits;
    struct waiting waiting;
    bool tick_wanted;                              /* submit an entry even if it has no commands */
    struct flight flights[LIMIT_INFLIGHT_ENTRIES]; /* ring buffer */
    size_t flight_head;
    size_t flight_count;
    struct buffer entry;
};

/* Fails a proposal. If an earlier entry executed some of its commands, the outcome is reported as
 * unknown instead of `failure`. The owner may free the proposal before this function returns. */
static void end_failed(struct proposal *proposal, enum proposal_failure failure)
{
    buffer_free(&proposal->data);
    proposal->ops->failed(proposal,
                          proposal->is_partly_executed ? PROPOSAL_OUTCOME_UNKNOWN : failure);
}

static size_t limit_or_default(size_t given, size_t default_value)
{
    return given != 0 ? given : default_value;
}

struct proposer_limits proposer_limits_complete(const struct proposer_limits *given)
{
    const struct proposer_limits limits = {
        .waiting_commands = limit_or_default(given->waiting_commands, LIMIT_WAITING_COMMANDS),
        .waiting_bytes = limit_or_default(given->waiting_bytes, LIMIT_WAITING_BYTES),
        .entry_bytes = limit_or_default(given->entry_bytes, TARGET_ENTRY_BYTES),
        .entry_lines = limit_or_default(given->entry_lines, TARGET_ENTRY_LINES),
        .inflight_entries = limit_or_default(given->inflight_entries, TARGET_INFLIGHT_ENTRIES),
    };
    assert(limits.entry_bytes < LIMIT_ENTRY_BYTES);
    assert(limits.inflight_entries < LIMIT_INFLIGHT_ENTRIES); /* must fit in the ring */
    return limits;
}

struct proposer *proposer_new(const struct proposer_env *env, const struct proposer_limits *limits)
{
    struct proposer *proposer = memory_zalloc(sizeof *proposer);
    proposer->env = *env;
    proposer->limits = proposer_limits_complete(limits);
    waiting_init(&proposer->waiting);
    return proposer;
}

void proposer_free(struct proposer *proposer)
{
    assert(proposer->waiting.commands == 0 && proposer->flight_count == 0);
    buffer_free(&proposer->entry);
    free(proposer);
}

void proposer_want_tick(struct proposer *proposer)
{
    proposer->tick_wanted = true;
}

bool proposer_is_full(const struct proposer *proposer, uint32_t caller, size_t bytes)
{
    return waiting_is_full(&proposer->waiting, caller, proposer->limits.waiting_commands,
                           proposer->limits.waiting_bytes, bytes);
}

size_t proposer_waiting(const struct proposer *proposer)
{
    return proposer->waiting.commands;
}

uint64_t proposer_timeouts(const struct proposer *proposer)
{
    return proposer->waiting.timeouts;
}

uint64_t proposer_overtakes(const struct proposer *proposer)
{
    return proposer->waiting.overtakes;
}

bool proposer_add(struct proposer *proposer, struct proposal *proposal)
{
    assert(proposal->command_count > 0);
    if (proposer_is_full(proposer, proposal->caller, proposal->data.len)) {
        return false;
    }
    proposal->results = 0;
    proposal->queued_ms = proposer->env.now_ms(proposer->env.context);
    waiting_add(&proposer->waiting, proposal);
    return true;
}

/* ---- submitting ---- */

/* Returns true if the entry, which has `lines` lines, can take that many more lines and bytes. */
static bool entry_has_space(const struct proposer *proposer, size_t lines, size_t more_lines,
                            size_t more_bytes)
{
    return lines + more_lines <= proposer->limits.entry_lines &&
           proposer->entry.len + more_bytes <= proposer->limits.entry_bytes;
}

/* Returns the highest ledger version at which the next entry may begin. The header has that of the
 * applied state, which a flight may still raise. */
static uint16_t version_after_flights(const struct proposer *proposer, uint16_t applied_version)
{
    uint16_t version = applied_version;
    for (size_t i = 0; i < proposer->flight_count; i++) {
        uint16_t raised =
            proposer->flights[(proposer->flight_head + i) % LIMIT_INFLIGHT_ENTRIES].raises_to;
        version = raised > version ? raised : version;
    }
    return version;
}

/* Moves as many waiting proposals as fit in one entry into the flight, and returns the number of
 * commands. Cancelled proposals fail, and so do those that `version` has outdated. */
static uint32_t fill_entry(struct proposer *proposer, struct flight *flight, uint16_t version)
{
    uint32_t commands = 0;
    uint32_t lines = 0;
    uint64_t now_ms = proposer->env.now_ms(proposer->env.context);
    flight->submitted_ms = now_ms;
    bool may_skip = !entry_has_space(proposer, 0, proposer->waiting.lines, proposer->waiting.bytes);
    for (struct proposal *proposal;
         (proposal = waiting_next(&proposer->waiting, now_ms, may_skip)) != NULL;) {
        /* The first proposal is always taken, even if it alone exceeds the limits of an entry. */
        bool fits = commands == 0 ||
                    entry_has_space(proposer, lines, proposal->line_count, proposal->data.len);
        if (!proposal->cancelled && !fits) {
            break;
        }
        waiting_take(&proposer->waiting, proposal, now_ms);
        if (proposal->cancelled) {
            end_failed(proposal, PROPOSAL_CANCELLED);
        } else if (proposal->last_version != 0 && (proposal->last_version < version ||
                                                   proposal->last_version < flight->raises_to)) {
            end_failed(proposal, PROPOSAL_VERSION_RAISED);
        } else {
            if (proposal->raises_to > flight->raises_to) {
                flight->raises_to = proposal->raises_to;
            }
            ledger_entry_append_encoded(&proposer->entry, buffer_bytes(&proposal->data));
            buffer_free(&proposal->data);
            commands += proposal->command_count;
            lines += proposal->line_count;
            TAILQ_INSERT_TAIL(&flight->proposals, proposal, next);
            if (proposal->ops->reached != NULL) {
                flight->is_traced = true;
                proposal->ops->reached(proposal, PROPOSAL_SUBMITTED);
            }
        }
    }
    return commands;
}

static bool submit_one(struct proposer *proposer, struct error *error)
{
    struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT};
    proposer->env.stamp(proposer->env.context, &header);
    buffer_clear(&proposer->entry);
    ledger_entry_begin(&proposer->entry, &header);

    /* Build the flight in its ring slot, because a TAILQ head cannot be copied. */
    size_t slot = (proposer->flight_head + proposer->flight_count) % LIMIT_INFLIGHT_ENTRIES;
    struct flight *flight = &proposer->flights[slot];
    TAILQ_INIT(&flight->proposals);
    flight->is_traced = false;
    flight->raises_to = 0;
    uint32_t commands =
        fill_entry(proposer, flight, version_after_flights(proposer, header.ledger_version));
    /* An entry without commands is needed only as a tick, or to record outage credit: time without
     * a leader, by which the ledger extends holds. */
    if (commands == 0 && !proposer->tick_wanted && header.outage_credit_ms == 0) {
        return true; /* all proposals have failed */
    }
    proposer->tick_wanted = false;
    ledger_entry_finish(&proposer->entry, commands);
    flight->current = TAILQ_FIRST(&flight->proposals);
    struct entry *entry = entry_new_take(ENTRY_COMMAND, &proposer->entry);
    /* The entry cannot be applied during `submit`, because the log writer must write it first. */
    proposer->flight_count++;
    return proposer->env.submit(proposer->env.context, entry, &flight->index, &flight->term, error);
}

bool proposer_flush(struct proposer *proposer, struct error *error)
{
    while ((proposer->waiting.commands > 0 || proposer->tick_wanted) &&
           proposer->flight_count < proposer->limits.inflight_entries &&
           proposer->env.can_submit(proposer->env.context)) {
        if (!submit_one(proposer, error)) {
            return false;
        }
    }
    return true;
}

/* ---- answering ---- */

static struct flight *flight_at(struct proposer *proposer, uint64_t index, uint64_t term)
{
    if (proposer->flight_count == 0) {
        return NULL;
    }
    struct flight *flight = &proposer->flights[proposer->flight_head];
    return flight->index == index && flight->term == term ? flight : NULL;
}

static void remove_first_flight(struct proposer *proposer)
{
    proposer->flight_head = (proposer->flight_head + 1) % LIMIT_INFLIGHT_ENTRIES;
    proposer->flight_count--;
}

void proposer_committed(struct proposer *proposer, const struct entry *entry)
{
    const struct flight *flight = flight_at(proposer, entry->index, entry->term);
    if (flight == NULL || !flight->is_traced) {
        return;
    }
    struct proposal *proposal;
    TAILQ_FOREACH(proposal, &flight->proposals, next)
    {
        if (proposal->ops->reached != NULL) {
            proposal->ops->reached(proposal, PROPOSAL_COMMITTED);
        }
    }
}

void proposer_result(struct proposer *proposer, uint64_t index, uint64_t term,
                     const struct ledger_result *result)
{
    struct flight *flight = flight_at(proposer, index, term);
    if (flight == NULL) {
        return;
    }
    struct proposal *proposal = flight->current;
    assert(proposal != NULL); /* the entry has as many commands as its proposals */
    if (!proposal->cancelled) {
        proposal->ops->result(proposal, result);
    }
    if (result->more) {
        return; /* the same command has further results */
    }
    proposal->results++;
    if (proposal->results == proposal->command_count) {
        flight->current = TAILQ_NEXT(proposal, next);
        if (proposal->cancelled) {
            waiting_note_timeout(&proposer->waiting, proposal,
                                 proposer->env.now_ms(proposer->env.context));
        }
    }
}

/* ---- requeuing commands that were not executed ---- */

/* Reads the entry's next `count` commands and returns their encoded bytes. Stores their total cost
 * in *lines. Like proposal.line_count, the cost is measured in order lines. */
static struct bytes read_commands(struct ledger_entry_reader *reader,
                                  struct ledger_command_lines *scratch, uint32_t count,
                                  uint32_t *lines)
{
    struct bytes rest = reader->rest;
    struct ledger_command command;
    struct error error;
    *lines = 0;
    for (uint32_t i = 0; i < count; i++) {
        bool read = ledger_entry_next(reader, &command, scratch, &error);
        assert(read); /* this proposer encoded the entry */
        *lines += ledger_command_weight(&command);
    }
    return bytes_of(rest.data, rest.len - reader->rest.len);
}

/* Copies the proposal's unexecuted commands from the entry back into the proposal. */
static void restore_unexecuted(struct proposal *proposal, struct ledger_entry_reader *reader,
                               struct ledger_command_lines *scratch)
{
    uint32_t lines;
    /* Skip the commands that were executed. */
    read_commands(reader, scratch, proposal->results, &lines);
    proposal->command_count -= proposal->results;
    buffer_append_bytes(&proposal->data,
                        read_commands(reader, scratch, proposal->command_count, &lines));
    proposal->line_count = lines;
}

/* Ends the flight's completed proposals and requeues the rest. A proposal with no executed command
 * keeps its position. A partly executed proposal goes to the end of the queue, so that its
 * expensive commands do not delay other proposals. */
static void requeue_unexecuted(struct proposer *proposer, struct flight *flight,
                               const struct entry *entry)
{
    struct ledger_entry_reader reader;
    struct ledger_command_lines scratch = {0};
    struct error error;
    struct proposal *partly_executed = NULL;
    struct proposal_queue untouched = TAILQ_HEAD_INITIALIZER(untouched);
    bool opened = ledger_entry_open(&reader, entry->data, &error);
    assert(opened);
    for (struct proposal *proposal; (proposal = TAILQ_FIRST(&flight->proposals)) != NULL;) {
        TAILQ_REMOVE(&flight->proposals, proposal, next);
        if (proposal->results == proposal->command_count) {
            uint32_t lines;
            read_commands(&reader, &scratch, proposal->command_count, &lines);
            proposal->ops->applied(proposal);
            continue;
        }
        restore_unexecuted(proposal, &reader, &scratch);
        if (proposal->results > 0) {
            proposal->is_partly_executed = true;
            proposal->results = 0;
            partly_executed = proposal;
        } else {
            TAILQ_INSERT_TAIL(&untouched, proposal, next);
        }
    }
    waiting_return(&proposer->waiting, &untouched);
    if (partly_executed != NULL) {
        waiting_requeue_last(&proposer->waiting, partly_executed);
    }
    ledger_command_lines_free(&scratch);
}

void proposer_applied(struct proposer *proposer, const struct entry *entry)
{
    struct flight *flight = flight_at(proposer, entry->index, entry->term);
    if (flight == NULL) {
        return;
    }
    proposer->waiting.flight_ms =
        proposer->env.now_ms(proposer->env.context) - flight->submitted_ms;
    /* A proposal still awaits results if the entry reached its work limit and skipped commands. */
    if (flight->current != NULL) {
        requeue_unexecuted(proposer, flight, entry);
    }
    for (struct proposal *proposal; (proposal = TAILQ_FIRST(&flight->proposals)) != NULL;) {
        TAILQ_REMOVE(&flight->proposals, proposal, next);
        proposal->ops->applied(proposal);
    }
    remove_first_flight(proposer);
}

static void fail_queue(struct proposal_queue *queue, enum proposal_failure failure)
{
    for (struct proposal *proposal; (proposal = TAILQ_FIRST(queue)) != NULL;) {
        TAILQ_REMOVE(queue, proposal, next);
        end_failed(proposal, failure);
    }
}

void proposer_sweep(struct proposer *proposer)
{
    struct proposal_queue cancelled = TAILQ_HEAD_INITIALIZER(cancelled);
    waiting_sweep(&proposer->waiting, proposer->env.now_ms(proposer->env.context), &cancelled);
    fail_queue(&cancelled, PROPOSAL_CANCELLED);
}

void proposer_abandon(struct proposer *proposer)
{
    while (proposer->flight_count > 0) {
        struct flight *flight = &proposer->flights[proposer->flight_head];
        fail_queue(&flight->proposals,
                   PLANTED(UNKNOWN_AS_FAILED) ? PROPOSAL_NOT_EXECUTED : PROPOSAL_OUTCOME_UNKNOWN);
        remove_first_flight(proposer);
    }
    struct proposal_queue queued = TAILQ_HEAD_INITIALIZER(queued);
    waiting_clear(&proposer->waiting, &queued);
    fail_queue(&queued, PROPOSAL_NOT_EXECUTED);
    proposer->tick_wanted = false;
}
