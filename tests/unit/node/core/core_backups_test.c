/*
 * Backups that clients copy from a core (node/core/snapshot/backups.c): whole and at one index,
 * while the node writes, takes snapshots and runs low on disk.
 */
#include "core_snapshot_world.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"

/* Whoever copies, and waits. */
struct waiter {
    struct backup_wait wait; /* first */
    bool ended;
};

static void wait_ended(struct backup_wait *wait)
{
    ((struct waiter *)wait)->ended = true;
}

static struct hash128 must_begin(struct world *world, uint64_t id)
{
    struct backups *backups = world->nodes[id].core.backups;
    struct waiter waiter = {.wait = {.ended = wait_ended}};
    struct error why = {0};
    if (!backups_begin(backups, &waiter.wait, &why)) {
        fail_msg("%s", why.text);
    }
    WORLD_UNTIL(world, 1000, waiter.ended);
    assert_true(waiter.wait.ok);
    assert_non_null(backups_find(backups, backups_name(backups)));
    return backups_name(backups);
}

/* So many bytes at most of the file, from the offset on, into `out`. */
static void must_read(struct world *world, uint64_t id, struct hash128 name, size_t file,
                      uint64_t offset, size_t most, struct buffer *out)
{
    struct waiter waiter = {.wait = {.ended = wait_ended}};
    struct error why = {0};
    if (!backups_read(world->nodes[id].core.backups, name, file, offset, most, &waiter.wait,
                      &why)) {
        fail_msg("%s", why.text);
    }
    WORLD_UNTIL(world, 1000, waiter.ended);
    assert_true(waiter.wait.ok && waiter.wait.data.len > 0 && waiter.wait.data.len <= most);
    buffer_append_bytes(out, buffer_bytes(&waiter.wait.data));
    buffer_free(&waiter.wait.data);
}

static uint32_t must_read_file(struct world *world, uint64_t id, struct hash128 name, size_t file)
{
    const struct backup_description *about = backups_find(world->nodes[id].core.backups, name);
    struct buffer bytes = {0};
    while (bytes.len < about->list.files[file].size) {
        must_read(world, id, name, file, bytes.len, 1000, &bytes);
    }
    uint32_t sum = crc32c(0, bytes.data, bytes.len);
    buffer_free(&bytes);
    return sum;
}

static const char *why_not_read(struct world *world, uint64_t id, struct hash128 name, size_t file,
                                uint64_t offset)
{
    static struct error why;
    struct waiter waiter = {.wait = {.ended = wait_ended}};
    why.text[0] = '\0';
    assert_false(
        backups_read(world->nodes[id].core.backups, name, file, offset, 1, &waiter.wait, &why));
    return why.text;
}

/* ---- tests ---- */

/* The sums are those of the bytes that were handed out, whatever is written and snapshotted
 * meanwhile; and a follower has all that the leader has applied, or less, at the index it tells. */
static void a_backup_is_whole_while_the_node_goes_on(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(3, 100);
    world_write(world, 60);
    uint64_t id = world_leader(world) == 1 ? 2 : 1;
    WORLD_UNTIL(world, 1000, world_has_caught_up(world, id));
    struct core *core = &world->nodes[id].core;
    uint64_t applied = core_applied_index(core);
    struct hash128 name = must_begin(world, id);
    const struct backup_description *about = backups_find(core->backups, name);
    assert_true(about->index >= applied);
    assert_int_equal(about->node_id, id);
    assert_int_equal(about->cluster_id, core->cluster_id);
    assert_true(about->taken_ms >= WORLD_WALL_MS);
    size_t count = about->list.count;
    uint64_t index = about->index;
    assert_true(count > 0);

    struct bytes encoded;
    struct error why = {0};
    assert_false(backups_finish(core->backups, name, &encoded, &why));
    assert_non_null(strstr(why.text, "was not read completely"));

    uint32_t *sums = calloc(count, sizeof *sums);
    for (size_t i = 0; i < count; i++) {
        sums[i] = must_read_file(world, id, name, i);
        world_write(world, 150); /* a snapshot is due each time */
        world_go(world, 100);
    }
    assert_true(snapshots_stored_index(core->snapshots) > index);
    assert_true(backups_finish(core->backups, name, &encoded, &why));
    struct backup_description found;
    assert_true(backup_description_decode(encoded, &found, &why));
    assert_int_equal(found.index, index);
    assert_int_equal(found.list.count, count);
    for (size_t i = 0; i < count; i++) {
        assert_int_equal(found.list.files[i].crc, sums[i]);
    }
    free(sums);
    checkpoint_list_free(&found.list);

    /* The files go at once, the description can still be had. */
    WORLD_UNTIL(world, 1000, world_is_tidy(world, id));
    assert_true(backups_finish(core->backups, name, &encoded, &why));
    must_begin(world, id);
    assert_false(backups_finish(core->backups, name, &encoded, &why));
    world_free(world);
}

/* Answers are lost, so parts are asked for twice; and a client may ask for anything. */
static void parts_are_asked_for_in_order_and_again(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(1, 1000000);
    world_write(world, 60);
    struct hash128 name = must_begin(world, 1);
    struct backups *backups = world->nodes[1].core.backups;
    const struct checkpoint_list *list = &backups_find(backups, name)->list;
    struct buffer bytes = {0};
    size_t file = 0;
    while (list->files[file].size < 40) {
        file++;
        assert_true(file < list->count);
    }
    assert_non_null(strstr(why_not_read(world, 1, name, file, 20), "have not been read yet"));
    assert_non_null(strstr(why_not_read(world, 1, name, list->count, 0), "out of range"));
    assert_non_null(strstr(why_not_read(world, 1, name, file, UINT64_MAX), "out of range"));
    assert_non_null(
        strstr(why_not_read(world, 1, (struct hash128){1, 2}, file, 0), "no longer available"));
    must_read(world, 1, name, file, 0, 20, &bytes);
    must_read(world, 1, name, file, 20, 15, &bytes);
    must_read(world, 1, name, file, 0, 20, &bytes);
    must_read(world, 1, name, file, 20, 15, &bytes);
    assert_memory_equal(bytes.data, bytes.data + 35, 35);
    /* A repetition that is longer than the original. The final checksum covers each byte once. */
    bytes.len = 20;
    must_read(world, 1, name, file, 20, 18, &bytes);
    while (bytes.len < list->files[file].size) {
        must_read(world, 1, name, file, bytes.len, 1000, &bytes);
    }
    for (size_t i = 0; i < list->count; i++) {
        if (i != file) {
            must_read_file(world, 1, name, i);
        }
    }
    struct bytes encoded;
    struct error why;
    struct backup_description found;
    assert_true(backups_finish(backups, name, &encoded, &why));
    assert_true(backup_description_decode(encoded, &found, &why));
    assert_int_equal(found.list.files[file].crc, crc32c(0, bytes.data, bytes.len));
    checkpoint_list_free(&found.list);
    buffer_free(&bytes);
    world_free(world);
}

static void one_at_a_time_and_only_while_it_is_asked_for(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(1, 1000000);
    world->nodes[1].core.config.checkpoint_kept_ms = 5000;
    world_write(world, 20);
    struct backups *backups = world->nodes[1].core.backups;
    struct waiter waiter = {.wait = {.ended = wait_ended}};
    struct error why;
    struct hash128 name = must_begin(world, 1);
    assert_false(backups_begin(backups, &waiter.wait, &why));
    assert_non_null(strstr(why.text, "another backup of this node is in progress"));
    world_go(world, 4000);
    must_read_file(world, 1, name, 0);
    world_go(world, 4000); /* it counts from the last question on */
    assert_int_equal(world_count_names(world, 1, "checkpoint."), 1);
    world_go(world, 1200);
    assert_true(world_is_tidy(world, 1));
    assert_non_null(
        strstr(why_not_read(world, 1, name, 0, 0), "the backup is no longer available"));
    name = must_begin(world, 1);

    /* Unless whoever copied it says that it is not needed. */
    backups_abandon(backups, name);
    assert_false(hash128_equal(must_begin(world, 1), name));

    /* A crash leaves one, and the next start removes it. */
    assert_int_equal(world_count_names(world, 1, "checkpoint."), 1);
    world_crash(world, 1, SIM_LOSE_NONE);
    assert_true(world_start(world, 1));
    assert_true(world_is_tidy(world, 1));
    world_free(world);
}

static void a_finished_backup_does_not_delay_the_next(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(1, 1000000);
    world_write(world, 20);
    struct backups *backups = world->nodes[1].core.backups;
    struct hash128 name = must_begin(world, 1);
    for (size_t i = 0; i < backups_find(backups, name)->list.count; i++) {
        must_read_file(world, 1, name, i);
    }
    struct bytes description;
    struct error why;
    assert_true(backups_finish(backups, name, &description, &why));
    assert_false(hash128_equal(must_begin(world, 1), name));
    assert_int_equal(world_count_names(world, 1, "checkpoint."), 1);
    world_free(world);
}

/* Also one that comes while the files of the last one are being removed. */
static void the_next_one_waits_for_the_removal(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(1, 1000000);
    struct world_node *node = &world->nodes[1];
    struct waiter waiter = {.wait = {.ended = wait_ended}};
    struct waiter other = {.wait = {.ended = wait_ended}};
    struct error why;
    world_write(world, 20);
    for (int fails = 0; fails <= 1; fails++) {
        struct hash128 name = must_begin(world, 1);
        backups_abandon(node->core.backups, name);
        node->pool_is_shut = true;
        world_go(world, 100); /* the removal is on its way */
        waiter.ended = false;
        assert_true(backups_begin(node->core.backups, &waiter.wait, &why));
        assert_false(backups_begin(node->core.backups, &other.wait, &why));
        assert_non_null(strstr(why.text, "another backup"));
        assert_false(waiter.ended);
        if (fails) {
            core_abandon(&node->core);
        }
        node->pool_is_shut = false;
        WORLD_UNTIL(world, 1000, waiter.ended);
        assert_int_equal(waiter.wait.ok, !fails);
        if (!fails) {
            name = backups_name(node->core.backups);
            must_read_file(world, 1, name, 0);
            backups_abandon(node->core.backups, name);
        }
    }
    world_free(world);
}

/* What it holds back of the disk is given up before the node refuses commands for long. */
static void a_disk_that_runs_low_comes_first(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(1, 1000000);
    world_write(world, 20);
    struct hash128 name = must_begin(world, 1);
    struct waiter waiter = {.wait = {.ended = wait_ended}};
    struct error why;
    sim_disk_set_capacity(world->nodes[1].disk, UINT64_MAX / 8);
    world->nodes[1].core.config.disk_reserve_bytes = UINT64_MAX / 4;
    WORLD_UNTIL(world, 5000, disk_watch_is_low(world->nodes[1].core.disk_watch));
    assert_false(disk_watch_is_critical(world->nodes[1].core.disk_watch));
    sim_disk_set_capacity(world->nodes[1].disk,
                          sim_disk_used_bytes(world->nodes[1].disk) + (64 << 20));
    WORLD_UNTIL(world, 5000, disk_watch_is_critical(world->nodes[1].core.disk_watch));
    WORLD_UNTIL(world, 1000, world_count_names(world, 1, "checkpoint.") == 0);
    assert_non_null(strstr(why_not_read(world, 1, name, 0, 0), "low disk space"));
    assert_false(backups_begin(world->nodes[1].core.backups, &waiter.wait, &why));
    assert_non_null(strstr(why.text, "nearly full"));
    world_free(world);
}

static bool find_damage(void *state, const char *path, uint64_t *applied_index, struct error *error)
{
    (void)state;
    (void)path;
    *applied_index = 0;
    return error_refuse(error, ERROR_DAMAGED, "Corruption: block checksum mismatch");
}

/* The checkpoint fails before it has created its directory. */
static void damage_found_by_a_backup_is_repaired(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(3, 50);
    world_write(world, 120);
    world_go(world, 200);
    uint64_t id = world_leader(world) % 3 + 1;
    struct core *core = &world->nodes[id].core;
    struct waiter waiter = {.wait = {.ended = wait_ended}};
    struct error why;
    struct state_store_ops damaged = *core->applier.state.ops;
    damaged.checkpoint = find_damage;
    core->applier.state.ops = &damaged;

    assert_true(backups_begin(core->backups, &waiter.wait, &why));
    WORLD_UNTIL(world, 1000, waiter.ended);
    assert_false(waiter.wait.ok);
    WORLD_UNTIL(world, 10000, core->damages.repaired[DAMAGE_STATE] == 1);
    world_write(world, 10);
    WORLD_UNTIL(world, 2000, world_has_caught_up(world, id));
    must_read_file(world, id, must_begin(world, id), 0);
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_backup_is_whole_while_the_node_goes_on),
        cmocka_unit_test(parts_are_asked_for_in_order_and_again),
        cmocka_unit_test(one_at_a_time_and_only_while_it_is_asked_for),
        cmocka_unit_test(a_finished_backup_does_not_delay_the_next),
        cmocka_unit_test(the_next_one_waits_for_the_removal),
        cmocka_unit_test(a_disk_that_runs_low_comes_first),
        cmocka_unit_test(damage_found_by_a_backup_is_repaired),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
