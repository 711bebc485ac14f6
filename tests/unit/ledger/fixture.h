/*
 * fixture.h - a ledger over a store in memory, driven by scripts that read like the rules they
 * test.
 *
 * One step a line; what stands after "=>" is the whole answer, compared as text. Empty lines and
 * lines that begin with '#' are passed over; "+ command" puts the command into the same entry as
 * the next one. An answer that ends with "..." is compared only up to there. script_allocation.h
 * and script_lots.h have more steps.
 *
 *   set SKU N                    => VERDICT [replayed] [STOCK]
 *   adjust SKU +N|-N             => the same
 *   approve NUMBER               => the same; the first ones say #NUMBER where they wait
 *   reject NUMBER                => VERDICT
 *   undo IMPORT                  => VERDICT [restored=N skipped=N [more]] [| SKU set>on_hand
 * WHY]... policy SKU                   => the same; options low=N safety=N backorders=N retire SKU
 * => the same mark SKU N                   => the same; options from=CONDITION as=CONDITION discard
 * force transfer WAREHOUSE SKU=N...  => VERDICT [| SKU asked>available WHY]... ship TRANSFER
 * SKU=N...       => the same; options to=WAREHOUSE outside expected=DURATION receive TRANSFER
 * [SKU=N...]  => the same recall TRANSFER              => the same: CancelTransfer; option lost
 *   open COUNT [SKU...]          => VERDICT [LINES/COUNTED/POSTED] [| SKU asked>available WHY]...
 *                                   options in=WAREHOUSE strict
 *   submit COUNT SKU=N...        => the same; options add seen=DURATION (counted_at, from now)
 *   post COUNT [SKU...]          => the same
 *   drop COUNT                   => the same: CancelCount
 *   put WAREHOUSE                => VERDICT; options on off name=T address=T contact=T kind=T
 *   item SKU                     => VERDICT; options name=T barcode=T
 *   reserve ORDER SKU=N...       => VERDICT [replayed] [STATE] [| SKU asked>available WHY]...
 *                                [waits SKU=N...]
 *   deduct ORDER [SKU=N...]      => the same
 *   release ORDER [SKU=N...]     => the same, with "existed" after the state
 *   return ORDER [SKU=N...]      => the same as deduct
 *   sell, cancel, extend ORDER   => the same: DeductNow, Cancel, Extend
 *   confirm ORDER                => the same
 *   register NODE INCARNATION    => VERDICT
 *   settings                     => VERDICT; options NAME=VALUE, as most_lines=5 or longest_ttl=1d
 *
 *   & COMMAND                    => its answer when the next batch is done, which has it
 *   batch                        the commands since the last one, all of them or none
 *
 *   tick                         an entry without commands
 *   wait DURATION                time passes: 10ms 5s 3m 2h 1d, a sign is allowed
 *   credit DURATION              outage credit of the next entry
 *   confirmed                    an operator has confirmed that credit
 *   clocks DURATION              from now on, the voters' clocks are so far ahead of ledger time
 *   rewind DURATION              the next entry sets ledger time back
 *
 *   stock SKU                    => STOCK, or absent
 *   sum SKU [by=DURATION]        => on_hand/reserved available=N [incoming=N] [promise=N
 *                                   arriving=N overdue=N undated=N], then each place:
 *                                   @WAREHOUSE on_hand/reserved [off] [promise=N]; or absent
 *   setting NAME                 => its value
 *   waiting                      => #NUMBER set|adjust SKU ON_HAND+CHANGE ACTOR..., what waits
 *                                   for a second person
 *   warehouse WAREHOUSE          => on|off name=T address=T contact=T kind=T, or absent
 *   lines counted|different|missing COUNT
 *                                => SKU[=EXPECTED>COUNTED [posted] [stale]]...
 *   order ORDER                  => STATE [tombstone] LINE...; a LINE is
 *                                   SKU=reserved:deducted/released/expired[<returned]
 *   expiry ORDER                 => when its hold ends or would have ended, in ms from the script's
 *                                   beginning, or unknown
 *   history SKU                  => OP(on_hand,reserved)... after each row; then ACTOR+ACTOR if two
 *                                   were needed
 *   availability SKU             => OP:BEFORE>AFTER..., with ! if it crossed zero and (off) if the
 *                                   warehouse was disabled
 *   origins SKU                  => unknown|warehouse|outside..., for each TRANSFER_IN row and
 *                                   each LOST row that has one
 *   report-times SKU             => OP@SECONDS..., from the script's beginning, for each report_ms;
 *                                   OP<count@SECONDS or OP<set@SECONDS for an offset movement
 *   closed TRANSFER              => closed SKU=SHIPPED:RECEIVED/LOST..., or absent
 *   due                          => next due, from now, in ms, or never
 *   count KIND                   => how many records of that kind letter
 *
 * STOCK is on_hand/reserved vVERSION [low=N] [safety=N] [incoming=N] [backordered=N/LIMIT]
 * [confirmed=N] [damaged=N] [inspection=N] [shortfall=N] [retired].
 * After a line of an order, and after what the history tells of a stock, stands ~N if N units are
 * backordered, and after FAILED the order, with what it asked for and could have had.
 *
 * SKUs are written SKU or SKU@WAREHOUSE. Options, anywhere after the verb: id=R no-id actor=T
 * reason=T remark=T at=DURATION (requested_at, from now) version=N ttl=DURATION hold-again=ORDER
 * replaces=ORDER sources=W,W split add set final reacquire force resent
 * confirm split-lines backorder (Reserve may be promised what is not there)
 * as-of=DURATION occurred=DURATION (from now) net-confirmed net-unsellable import=ID
 * net-backordered orders-until=DURATION damaged=N inspection=N (set)
 * dry-run continue=SKU (undo), prefix=TEXT in=WAREHOUSE (complete IMPORT)
 * till (the caller lacks the role stock), lasting (the id is kept for order_retention)
 * last-index=N (set and policy; the entries have the indexes 2, 4, 6 and so on)
 * into=WAREHOUSE as=CONDITION discard (receive and return)
 * reactivate (set), reuse_id (ship)
 *
 * Commands that need a request id get a fresh one unless they say id= or no-id; adjust has the
 * reason TEST unless it says reason=.
 */
#ifndef TESTS_UNIT_LEDGER_FIXTURE_H
#define TESTS_UNIT_LEDGER_FIXTURE_H

#include "cmocka_with_headers.h"

#include "ledger/ledger.h"
#include "memory_store.h"
#include "text.h"
#include "trace_store.h"

struct fixture {
    struct memory_store *store;
    struct ledger *ledger;
    uint64_t index;
    int64_t time_ms;
    int64_t credit_ms;
    struct ledger_entry_clocks clocks;
    uint64_t request_count;
    struct buffer entry; /* being built */
    uint32_t entry_count;
    struct buffer members; /* of the next batch */
    uint32_t member_count;
    char expected[16][1024]; /* of the commands in the entry */
    char lines[16][2048];    /* the steps they came from */
    uint32_t expected_count;
    uint32_t visited;
    struct ledger_result *taken; /* gets the next result, which is not compared then */
    char message[640];           /* of the result that was taken last */
    struct trace_store *traces;  /* stands between ledger and store; NULL: nothing does */
};

#define FIXTURE_START_MS INT64_C(1000000000000)

/* A new ledger that was raised to the newest version. */
void fixture_open(struct fixture *fixture);
/* One of the first version. */
void fixture_open_first(struct fixture *fixture);
/* Audits and frees. */
void fixture_close(struct fixture *fixture);
/* Frees what a test has broken on purpose. */
void fixture_abandon(struct fixture *fixture);
/* Closes the ledger and opens another one on the same store. */
void fixture_reopen(struct fixture *fixture);
/* From now on it is known what scans pass over; the caller closes the traces after the fixture. */
void fixture_trace(struct fixture *fixture, struct trace_store *traces);
void fixture_run(struct fixture *fixture, const char *script);
/* One step, whatever is answered: a command's result goes there, without its views. */
void fixture_take(struct fixture *fixture, const char *step, struct ledger_result *result);
/* Fails unless every invariant holds. */
void fixture_audit(struct fixture *fixture);

/* Could the next tick be applied by who has time for so many lines? It is not applied. */
bool fixture_is_tick_light(struct fixture *fixture, uint32_t lines);

/* One command in an entry of its own. The result's views end with the call; `visit` may be NULL. */
void fixture_apply(struct fixture *fixture, const struct ledger_command *command,
                   ledger_result_visit visit, void *context);

/* A table of scripts, each of them a cmocka test with a fixture of its own: of the newest ledger
 * version, or of the first where the first line is "version 1". */
struct fixture_case {
    const char *name;
    const char *script;
};
/* The table, then the other tests (may be NULL, 0). */
int fixture_run_cases(const char *group, const struct fixture_case *cases, size_t count,
                      const struct CMUnitTest *others, size_t other_count);

#endif
