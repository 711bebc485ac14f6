/*
 * test_refusals.c - runs worlds with lots on the ledger alone, so that commands can overtake the
 * sweep. A refused command must change no units, lots or documents, and the audit must pass.
 *
 *   test_refusals [COUNT]
 */
#include "cmocka_test.h"

#include <inttypes.h>
#include <stdlib.h>

#include "generate.h"
#include "journal.h"
#include "ledger/lot.h"

enum { COMMANDS = 2000, AUDIT_EVERY = 200 };

static uint64_t seed_count = 20;

struct run {
    struct memory_store *store;
    uint64_t seed;
    uint64_t rolled_back; /* lot tables that a refused command had written */
};

/* Such rows report a date, a recall or the refusal, or are the overdue row of a complete feed. */
static bool is_harmless_row(struct bytes value)
{
    struct history_record row;
    struct error error;
    assert_true(history_record_decode(value, &row, &error));
    return row.op == HISTORY_LOT || row.op == HISTORY_RESERVE_FAILED ||
           history_op_is_alarm(row.op) || row.op == HISTORY_REJECTED ||
           bytes_equal(row.reason, BYTES_LITERAL("COMPLETE_FEED"));
}

/* A new date may reorder a table, so this sum does not depend on the order. */
static uint64_t checksum_of_table(struct bytes value)
{
    struct lot_table table = {0};
    struct lot_balance lot;
    struct error error;
    uint64_t sum = 0;
    assert_true(value.len == 0 || lot_table_decode(value, &table, &error));
    for (struct reader in = reader_of(table.balances); lot_balance_next(&in, &lot);) {
        const int64_t units[] = {lot.quantity, lot.marked, lot.pinned, lot.deficit};
        sum += hash128_of_pair(lot.lot, bytes_of(units, sizeof units)).low;
    }
    return sum;
}

/* The audit checks the stock levels against their history. */
static bool is_allowed(struct run *run, const struct saved_record *saved)
{
    const struct bytes before = buffer_bytes(&saved->value);
    struct bytes after;
    if (!memory_store_peek(run->store, saved->kind, buffer_bytes(&saved->key), &after)) {
        after = bytes_of(NULL, 0);
    }
    switch (saved->kind) {
    case LEDGER_KIND_HISTORY:
        return after.len == 0 || is_harmless_row(after);
    case LEDGER_KIND_LOT_TABLE:
        run->rolled_back++;
        return checksum_of_table(before) == checksum_of_table(after);
    case LEDGER_KIND_LOT:
    case LEDGER_KIND_EMPTY_LOT:
    case LEDGER_KIND_ORDER:
    case LEDGER_KIND_TRANSFER:
    case LEDGER_KIND_CLOSED_TRANSFER:
    case LEDGER_KIND_COUNT:
    case LEDGER_KIND_QUOTAS:
    case LEDGER_KIND_PURCHASE_COUNTER:
        return bytes_equal(before, after);
    default:
        return true;
    }
}

static bool is_oldest(const struct saved_record *saved)
{
    for (const struct saved_record *other = saved->earlier; other != NULL; other = other->earlier) {
        if (other->kind == saved->kind &&
            bytes_equal(buffer_bytes(&other->key), buffer_bytes(&saved->key))) {
            return false;
        }
    }
    return true;
}

static void check_result(void *context, uint32_t position, const struct ledger_result *result)
{
    struct run *run = context;
    /* The journal of an entry's first command includes the sweep. */
    bool is_checked = result->verdict != LEDGER_OK && position > 0;
    for (const struct saved_record *saved = journal_newest(); is_checked && saved != NULL;
         saved = saved->earlier) {
        if (is_oldest(saved) && !is_allowed(run, saved)) {
            fail_msg("seed %" PRIu64 ", entry %" PRIu64 ", command %" PRIu32
                     ": %s changed a record of kind %c",
                     run->seed, result->log_index, position, ledger_verdict_name(result->verdict),
                     (char)saved->kind);
        }
    }
    journal_end(run->store, true);
}

static void audit(const struct run *run, struct ledger *ledger)
{
    static struct ledger_audit found;
    struct error error;
    assert_true(ledger_audit_run(memory_store_interface(run->store), &found, &error));
    if (found.violation_count != 0) {
        fail_msg("seed %" PRIu64 ": %s", run->seed, found.violations[0]);
    }
    assert_true(hash128_equal(found.recomputed_digest, ledger_digest(ledger)));
}

static void run_sequence(struct run *run, const struct sequence *sequence)
{
    struct ledger *ledger = NULL;
    struct buffer encoded = {0};
    struct error error;
    run->store = memory_store_new();
    for (uint32_t i = 0; i < sequence->count; i++) {
        const struct sequence_entry *entry = &sequence->entries[i];
        if (i == 0 || entry->reopen) {
            ledger_close(ledger);
            ledger = journal_open_ledger(run->store, sequence);
            assert_non_null(ledger);
        }
        buffer_clear(&encoded);
        sequence_entry_encode(entry, &encoded);
        if (!ledger_apply(ledger, entry->index, buffer_bytes(&encoded), check_result, run,
                          &error)) {
            fail_msg("seed %" PRIu64 ": %s", run->seed, error.text);
        }
        if ((sequence->count - 1 - i) % AUDIT_EVERY == 0) {
            audit(run, ledger);
        }
    }
    journal_end(run->store, true);
    buffer_free(&encoded);
    ledger_close(ledger);
    memory_store_free(run->store);
}

static void a_refused_command_changes_nothing(void **state)
{
    struct run run = {.seed = FIRST_SEED_WITH_LOTS};
    (void)state;
    for (; run.seed < FIRST_SEED_WITH_LOTS + seed_count; run.seed++) {
        struct command_pool *pool = command_pool_new();
        struct sequence sequence = {0};
        generate_sequence_without_model(&sequence, pool, run.seed, COMMANDS);
        run_sequence(&run, &sequence);
        sequence_free(&sequence);
        command_pool_free(pool);
    }
    assert_true(run.rolled_back > 10 * seed_count);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_refused_command_changes_nothing)};
    if (argc == 2) {
        seed_count = strtoull(argv[1], NULL, 10);
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
