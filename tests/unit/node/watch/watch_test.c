/* What a Watch is made of, without a node: positions as text, changes that readers share. */
#include "cmocka_test.h"

#include <stdio.h>

#include "holdfast/v1/ledger.pb-c.h"
#include "ledger/command.h"
#include "memory_store.h"
#include "watch/watch_batch.h"
#include "watch/watch_position.h"

/* ---- positions ---- */

static void assert_text(const struct watch_position *position, const char *text)
{
    struct buffer out = {0};
    watch_position_write(&out, position);
    assert_string_equal((const char *)out.data, text);
    assert_int_equal(out.len, strlen(text));
    buffer_free(&out);
}

static void test_a_position_has_one_text(void **state)
{
    static const char *const good[] = {"0000000000000000.0.0", "3f2a9c0d11aa22bb.1234.4294967295",
                                       "ffffffffffffffff.4611686018427387904.7.65ab",
                                       "3f2a9c0d11aa22bb.1.2+", "3f2a9c0d11aa22bb.1.2+.65ab"};
    static const char *const bad[] = {"",
                                      ".",
                                      "3f2a9c0d11aa22bb",
                                      "3f2a9c0d11aa22bb.1",
                                      "3f2a9c0d11aa22bb.1.",
                                      "3f2a9c0d11aa22bb.1.2.",
                                      "3f2a9c0d11aa22bb.1.2.6",
                                      "3f2a9c0d11aa22bb.1.2.6g",
                                      "3f2a9c0d11aa22bb.01.2",
                                      "3f2a9c0d11aa22bb.1.2++",
                                      "3f2a9c0d11aa22bb.1.2+65ab",
                                      "3f2a9c0d11aa22bb.1.265ab",
                                      "3f2a9c0d11aa22bb.+1.2",
                                      "3f2a9c0d11aa22bb.1.4294967296",
                                      "3f2a9c0d11aa22bb.4611686018427387905.0",
                                      "3f2a9c0d11aa22bb.99999999999999999999999.0",
                                      "3F2A9C0D11AA22BB.1.2",
                                      "3f2a9c0d11aa22b.1.2",
                                      "03f2a9c0d11aa22bb.1.2"};
    (void)state;
    struct watch_position position;
    struct error error;
    for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
        assert_true(watch_position_read(good[i], &position, &error));
        assert_text(&position, good[i]);
    }
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        if (watch_position_read(bad[i], &position, &error)) {
            fail_msg("\"%s\" is read", bad[i]);
        }
    }
}

/* ---- batches ---- */

struct world {
    struct memory_store *store;
    struct ledger *ledger;
    struct arena arena;
    uint64_t index;
    int64_t time_ms;
};

static void apply(struct world *world, const struct ledger_command *command)
{
    struct buffer entry = {0};
    struct error error = {0};
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version = LEDGER_VERSION_FIRST,
                                               .time_ms = world->time_ms};
    ledger_entry_begin(&entry, &header);
    ledger_command_encode(&entry, command);
    ledger_entry_finish(&entry, 1);
    if (!ledger_apply(world->ledger, ++world->index, buffer_bytes(&entry), NULL, NULL, &error)) {
        fail_msg("%s", error.text);
    }
    buffer_free(&entry);
}

static void set_stock(struct world *world, int64_t quantity)
{
    char request[32];
    snprintf(request, sizeof request, "r-%d", (int)world->index);
    apply(world, &(struct ledger_command){.kind = LEDGER_SET_STOCK,
                                          .sku = BYTES_LITERAL("sku"),
                                          .request_id = bytes_of_string(request),
                                          .quantity = quantity});
}

static void world_open_first(struct world *world)
{
    struct error error;
    *world = (struct world){.store = memory_store_new(), .time_ms = 1700000000000};
    world->ledger = ledger_open(memory_store_interface(world->store), &error);
    assert_non_null(world->ledger);
    arena_init(&world->arena, LIMIT_REPLY_ARENA_BYTES);
}

static void raise_version(struct world *world)
{
    apply(world, &(struct ledger_command){.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION});
}

static void world_open(struct world *world)
{
    world_open_first(world);
    raise_version(world);
}

static void world_close(struct world *world)
{
    ledger_close(world->ledger);
    memory_store_free(world->store);
    arena_free(&world->arena);
}

/* All that follows a place is there, in order, and then the end; *reads: how often the batch had to
 * be read anew. */
static void follow(struct world *world, struct watch_batch *batch, struct ledger_position at,
                   int64_t first, int64_t last, int *reads)
{
    struct error error;
    bool is_kept;
    while (at.index <= world->index) {
        struct ledger_position from = batch->from;
        assert_true(watch_batch_seek(batch, world->ledger, world->index, at, &is_kept, &error));
        assert_true(is_kept);
        *reads += from.index != batch->from.index || from.sub != batch->from.sub;
        for (size_t i = 0; i < batch->count; i++) {
            struct watch_change *change = &batch->changes[i];
            if (ledger_position_is_before(change->at, at)) {
                continue;
            }
            assert_true(
                watch_batch_load(batch, world->ledger, change, &world->arena, &is_kept, &error));
            assert_true(is_kept);
            Holdfast__V1__WatchEvent *event = holdfast__v1__watch_event__unpack(
                NULL, change->event_len, batch->events.data + change->event_at);
            assert_int_equal(event->change->on_hand_after, first);
            assert_int_equal(event->change->log_index, change->at.index);
            assert_string_equal(event->sku, "sku");
            holdfast__v1__watch_event__free_unpacked(event, NULL);
            first++;
        }
        assert_true(ledger_position_is_before(at, batch->to));
        at = batch->to;
    }
    assert_int_equal(first, last + 1);
    assert_int_equal(at.index, world->index + 1);
}

static void test_readers_share_what_was_read(void **state)
{
    (void)state;
    struct world world;
    struct watch_batch batch = {0};
    int reads = 0;
    world_open(&world);
    uint64_t base = world.index;
    for (int64_t quantity = 1; quantity <= 100; quantity++) {
        set_stock(&world, quantity);
    }
    /* From every place, and one after the other. */
    for (uint64_t skipped = 0; skipped < 100; skipped++) {
        struct ledger_position at = {base + 1 + skipped, 0};
        follow(&world, &batch, at, (int64_t)skipped + 1, 100, &reads);
    }
    /* At the end, where most stand, each new change is read once, whoever asks. */
    for (int64_t quantity = 101; quantity <= 110; quantity++) {
        struct ledger_position end = {world.index + 1, 0};
        set_stock(&world, quantity);
        reads = 0;
        struct error error;
        for (int reader = 0; reader < 5; reader++) {
            struct ledger_position from = batch.from;
            bool is_kept;
            assert_true(watch_batch_seek(&batch, world.ledger, world.index, end, &is_kept, &error));
            assert_int_equal(batch.count, 1);
            reads += from.index != batch.from.index;
        }
        assert_int_equal(reads, 1);
    }
    watch_batch_free(&batch);
    world_close(&world);
}

static void assert_ways(const struct world *world, const char *text)
{
    struct buffer out = {0};
    watch_position_write_advice(&out, 0xc1, world->ledger);
    assert_string_equal((const char *)out.data, text);
    buffer_free(&out);
}

/* For a while after the ledger was raised nobody may begin from the oldest change. */
static void test_who_is_refused_hears_what_works(void **state)
{
    (void)state;
    struct world world;
    world_open_first(&world);
    set_stock(&world, 5);
    raise_version(&world);
    assert_true(ledger_has_unplaced_changes(world.ledger));
    assert_ways(&world, "Resume from position 00000000000000c1.2.0, or from now, and reload your "
                        "stock levels. Older changes are still being indexed, and will be "
                        "available in a few minutes");
    world.time_ms += OLD_CHANGES_PAUSE_MS;
    set_stock(&world, 6);
    assert_false(ledger_has_unplaced_changes(world.ledger));
    assert_ways(&world,
                "Resume from the oldest retained change, position 00000000000000c1.1.0, or from "
                "now, and reload your stock levels");
    world_close(&world);
}

/* A reader that is slow may come too late: it must hear so, and the node must not take it for
 * damage. */
static void test_what_is_gone_is_told(void **state)
{
    (void)state;
    struct world world;
    struct watch_batch batch = {0};
    struct error error;
    bool is_kept;
    world_open(&world);
    struct ledger_position at = {world.index + 1, 0};
    const struct ledger_position before = {world.index - 1, 0};
    set_stock(&world, 5);
    assert_true(watch_batch_seek(&batch, world.ledger, world.index, at, &is_kept, &error));
    assert_int_equal(batch.count, 1);
    /* its key: sku NUL warehouse index sub */
    uint8_t key[] = {'s', 'k', 'u', 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, (uint8_t)at.index,
                     0,   0,   0,   0};
    memory_store_set(world.store, LEDGER_KIND_HISTORY, bytes_of(key, sizeof key), NULL);
    assert_true(
        watch_batch_load(&batch, world.ledger, &batch.changes[0], &world.arena, &is_kept, &error));
    assert_false(is_kept);
    assert_true(watch_batch_seek(&batch, world.ledger, world.index, before, &is_kept, &error));
    assert_false(is_kept);
    watch_batch_free(&batch);
    world_close(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_position_has_one_text),
        cmocka_unit_test(test_readers_share_what_was_read),
        cmocka_unit_test(test_what_is_gone_is_told),
        cmocka_unit_test(test_who_is_refused_hears_what_works),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
