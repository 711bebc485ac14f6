/*
 * test_interrupted.c - interrupts each entry of random sequences at every point, and applies it
 * again. A rule keeps running on empty records after an interruption, so none of its assertions may
 * depend on what it has read. The final state must equal that of an undisturbed run.
 *
 *   test_interrupted [FIRST_SEED COUNT]
 */
#include "cmocka_test.h"

#include <stdlib.h>

#include "generate.h"
#include "journal.h"

enum { COMMANDS = 1000 };

static uint64_t first_seed = 3701;
static uint64_t seed_count = 12;

enum interruption { NONE, WORK_LIMIT, STORE_FAILURE };

struct run {
    struct memory_store *store;
    struct ledger *ledger;
    const struct sequence *sequence;
};

static void open_ledger(struct run *run)
{
    ledger_close(run->ledger);
    run->ledger = journal_open_ledger(run->store, run->sequence);
    assert_non_null(run->ledger);
}

/* Returns false if the entry was interrupted after `steps` lines or store calls. */
static bool attempt(struct run *run, enum interruption how, uint32_t steps, uint64_t index,
                    struct bytes entry)
{
    struct error error;
    bool gave_up = false;
    uint64_t failures = memory_store_failures(run->store);
    memory_store_fail_at(run->store, how == STORE_FAILURE ? steps : 0);
    bool applied = ledger_try(run->ledger, index, entry, how == WORK_LIMIT ? steps : UINT32_MAX,
                              NULL, NULL, &gave_up, &error);
    memory_store_fail_at(run->store, 0);
    assert_int_equal(applied, !gave_up && memory_store_failures(run->store) == failures);
    journal_end(run->store, applied);
    if (!applied) {
        struct ledger *reopened = ledger_reopen(run->ledger, &error);
        assert_non_null(reopened);
        ledger_close(run->ledger);
        run->ledger = reopened;
    }
    return applied;
}

static struct memory_store *run_sequence(const struct sequence *sequence, enum interruption how,
                                         uint64_t *interruptions)
{
    struct run run = {.store = memory_store_new(), .sequence = sequence};
    open_ledger(&run);
    for (uint32_t i = 0; i < sequence->count; i++) {
        const struct sequence_entry *entry = &sequence->entries[i];
        struct buffer encoded = {0};
        sequence_entry_encode(entry, &encoded);
        /* Every point of a short entry, and a sample of a long one. */
        for (uint32_t steps = 1; !attempt(&run, how, steps, entry->index, buffer_bytes(&encoded));
             steps += 1 + (steps / 24)) {
            (*interruptions)++;
        }
        buffer_free(&encoded);
    }
    ledger_close(run.ledger);
    return run.store;
}

static void check_seeds(enum interruption how)
{
    uint64_t interruptions = 0;
    for (uint64_t seed = first_seed; seed < first_seed + seed_count; seed++) {
        struct command_pool *pool = command_pool_new();
        struct sequence sequence = {0};
        generate_sequence_without_model(&sequence, pool, seed, COMMANDS);
        struct memory_store *expected = run_sequence(&sequence, NONE, &interruptions);
        struct memory_store *actual = run_sequence(&sequence, how, &interruptions);
        assert_true(memory_store_equal(expected, actual));
        memory_store_free(expected);
        memory_store_free(actual);
        sequence_free(&sequence);
        command_pool_free(pool);
    }
    assert_true(interruptions > seed_count * COMMANDS / 2);
}

static void an_entry_may_give_up_at_any_line(void **state)
{
    (void)state;
    check_seeds(WORK_LIMIT);
}

static void the_store_may_fail_at_any_call(void **state)
{
    (void)state;
    check_seeds(STORE_FAILURE);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_entry_may_give_up_at_any_line),
        cmocka_unit_test(the_store_may_fail_at_any_call),
    };
    if (argc == 3) {
        first_seed = strtoull(argv[1], NULL, 10);
        seed_count = strtoull(argv[2], NULL, 10);
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
