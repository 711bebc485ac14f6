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
#include "ledger/ledger.h"
#include "memory_store.h"

enum { COMMANDS = 1000 };

static uint64_t first_seed = 3701;
static uint64_t seed_count = 12;

/* ---- a store whose changes can be dropped ---- */

struct saved_record {
    enum ledger_kind kind;
    struct buffer key;
    struct buffer value;
    bool existed;
    struct saved_record *earlier;
};

static struct saved_record *saved;
static const struct store_ops *memory_ops;

static void save(void *store, enum ledger_kind kind, struct bytes key)
{
    struct saved_record *record = memory_zalloc(sizeof *record);
    struct bytes value;
    record->kind = kind;
    buffer_append_bytes(&record->key, key);
    record->existed = memory_store_peek(store, kind, key, &value);
    if (record->existed) {
        buffer_append_bytes(&record->value, value);
    }
    record->earlier = saved;
    saved = record;
}

static bool save_and_put(void *store, enum ledger_kind kind, struct bytes key, struct bytes value,
                         struct error *error)
{
    save(store, kind, key);
    return memory_ops->put(store, kind, key, value, error);
}

static bool save_and_remove(void *store, enum ledger_kind kind, struct bytes key,
                            struct error *error)
{
    save(store, kind, key);
    return memory_ops->remove(store, kind, key, error);
}

static void end_changes(struct memory_store *store, bool keep)
{
    while (saved != NULL) {
        struct saved_record *record = saved;
        struct bytes value = buffer_bytes(&record->value);
        if (!keep) {
            memory_store_set(store, record->kind, buffer_bytes(&record->key),
                             record->existed ? &value : NULL);
        }
        saved = record->earlier;
        buffer_free(&record->key);
        buffer_free(&record->value);
        free(record);
    }
}

/* ---- runs ---- */

enum interruption { NONE, WORK_LIMIT, STORE_FAILURE };

struct run {
    struct memory_store *store;
    struct store_ops ops;
    struct ledger *ledger;
    const struct sequence *sequence;
};

static void open_ledger(struct run *run)
{
    struct ledger_store store = memory_store_interface(run->store);
    struct error error;
    memory_ops = store.ops;
    run->ops = *store.ops;
    run->ops.put = save_and_put;
    run->ops.remove = save_and_remove;
    store.ops = &run->ops;
    ledger_close(run->ledger);
    run->ledger = ledger_open_knowing(store, SEQUENCE_VERSION_KNOWN, &error);
    assert_non_null(run->ledger);
    if (run->sequence->entry_lines != 0) {
        ledger_bound_entries(run->ledger, run->sequence->entry_lines);
    }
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
    end_changes(run->store, applied);
    if (gave_up) {
        struct ledger *reopened = ledger_reopen(run->ledger, &error);
        assert_non_null(reopened);
        ledger_close(run->ledger);
        run->ledger = reopened;
    } else if (!applied) {
        open_ledger(run);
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
        generate_sequence(&sequence, pool, seed, COMMANDS);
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
