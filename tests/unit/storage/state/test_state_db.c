/*
 * test_state_db.c - the store over RocksDB: reads see what was written, committed or not; commits
 * are whole; views stand still.
 */
#include "state_fixture.h"

#include <pthread.h>

#include "base/hash.h"

static void test_commit_and_reopen(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    struct ledger_store store = state_db_store(db);
    assert_int_equal(state_db_applied_index(db), 0);
    expect(store, LEDGER_KIND_STOCK, "a", NULL);
    put(store, LEDGER_KIND_STOCK, "a", "1");
    put(store, LEDGER_KIND_STOCK, "b", "");
    expect(store, LEDGER_KIND_STOCK, "a", "1");
    expect(store, LEDGER_KIND_STOCK, "b", "");
    expect(store, LEDGER_KIND_ORDER, "a", NULL);
    must_commit(db, 5);
    expect(store, LEDGER_KIND_STOCK, "a", "1");
    expect(store, LEDGER_KIND_STOCK, "b", "");
    put(store, LEDGER_KIND_STOCK, "a", "2");
    drop(store, LEDGER_KIND_STOCK, "b");
    drop(store, LEDGER_KIND_STOCK, "never there");
    expect(store, LEDGER_KIND_STOCK, "a", "2");
    expect(store, LEDGER_KIND_STOCK, "b", NULL);
    must_commit(db, 6);
    put(store, LEDGER_KIND_STOCK, "a", "not committed");
    put(store, LEDGER_KIND_META, "applied", "of the ledger's own");
    must_close(db);

    db = must_open();
    store = state_db_store(db);
    assert_int_equal(state_db_applied_index(db), 6);
    expect(store, LEDGER_KIND_STOCK, "a", "2");
    expect(store, LEDGER_KIND_STOCK, "b", NULL);
    expect(store, LEDGER_KIND_META, "applied", NULL);
    must_commit(db, 7); /* an entry without changes */
    must_close(db);
    db = must_open();
    assert_int_equal(state_db_applied_index(db), 7);
    must_close(db);
}

static void test_rollback(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    struct ledger_store store = state_db_store(db);
    put(store, LEDGER_KIND_STOCK, "a", "1");
    must_commit(db, 1);
    put(store, LEDGER_KIND_STOCK, "a", "2");
    put(store, LEDGER_KIND_STOCK, "b", "2");
    state_db_rollback(db);
    expect(store, LEDGER_KIND_STOCK, "a", "1");
    expect(store, LEDGER_KIND_STOCK, "b", NULL);
    expect_scan(store, LEDGER_KIND_STOCK, "", "", 100, "a=1 ");
    must_commit(db, 2);
    expect(store, LEDGER_KIND_STOCK, "a", "1");
    must_close(db);
}

static void test_scan_merges(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    struct ledger_store store = state_db_store(db);
    put(store, LEDGER_KIND_ORDER, "zz", "other kind");
    put(store, LEDGER_KIND_EXPIRY, "b", "1");
    put(store, LEDGER_KIND_EXPIRY, "d", "1");
    put(store, LEDGER_KIND_EXPIRY, "f", "1");
    put(store, LEDGER_KIND_STOCK, "a", "other kind");
    must_commit(db, 1);
    expect_scan(store, LEDGER_KIND_EXPIRY, "", "", 100, "b=1 d=1 f=1 ");
    put(store, LEDGER_KIND_EXPIRY, "a", "2");
    put(store, LEDGER_KIND_EXPIRY, "d", "2");
    put(store, LEDGER_KIND_EXPIRY, "e", "2");
    put(store, LEDGER_KIND_EXPIRY, "g", "2");
    drop(store, LEDGER_KIND_EXPIRY, "f");
    drop(store, LEDGER_KIND_EXPIRY, "x");
    expect_scan(store, LEDGER_KIND_EXPIRY, "", "", 100, "a=2 b=1 d=2 e=2 g=2 ");
    expect_scan(store, LEDGER_KIND_EXPIRY, "b", "e", 100, "b=1 d=2 ");
    expect_scan(store, LEDGER_KIND_EXPIRY, "bb", "", 100, "d=2 e=2 g=2 ");
    expect_scan(store, LEDGER_KIND_EXPIRY, "", "", 2, "a=2 b=1 ");
    expect_scan(store, LEDGER_KIND_EXPIRY, "", "", 3, "a=2 b=1 d=2 ");
    expect_scan(store, LEDGER_KIND_EXPIRY, "h", "", 100, "");
    expect_scan(store, LEDGER_KIND_EXPIRY, "d", "d", 100, "");
    expect_scan(store, LEDGER_KIND_HISTORY, "", "", 100, "");
    must_commit(db, 2);
    expect_scan(store, LEDGER_KIND_EXPIRY, "", "", 100, "a=2 b=1 d=2 e=2 g=2 ");
    must_close(db);
}

/* What a get has shown may be put back, under its own key or another. */
static void test_put_of_what_was_shown(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    struct ledger_store store = state_db_store(db);
    put(store, LEDGER_KIND_STOCK, "a", "0123456789");
    must_commit(db, 1);
    for (int committed = 0; committed < 2; committed++) {
        struct bytes value;
        assert_int_equal(
            store.ops->get(store.store, LEDGER_KIND_STOCK, BYTES_LITERAL("a"), &value, &error),
            STORE_FOUND);
        value = bytes_of(value.data + 1, value.len - 2);
        assert_true(store.ops->put(store.store, LEDGER_KIND_STOCK, value, value, &error));
        assert_int_equal(
            store.ops->get(store.store, LEDGER_KIND_STOCK, BYTES_LITERAL("a"), &value, &error),
            STORE_FOUND);
        value = bytes_of(value.data + 1, value.len - 2);
        assert_true(
            store.ops->put(store.store, LEDGER_KIND_STOCK, BYTES_LITERAL("a"), value, &error));
    }
    expect(store, LEDGER_KIND_STOCK, "12345678", "12345678");
    expect(store, LEDGER_KIND_STOCK, "234567", "234567");
    expect(store, LEDGER_KIND_STOCK, "a", "234567");
    struct bytes value;
    assert_int_equal(
        store.ops->get(store.store, LEDGER_KIND_STOCK, BYTES_LITERAL("a"), &value, &error),
        STORE_FOUND);
    struct bytes again;
    assert_int_equal(store.ops->get(store.store, LEDGER_KIND_STOCK, value, &again, &error),
                     STORE_FOUND); /* a key that is a view */
    assert_true(bytes_equal(again, BYTES_LITERAL("234567")));
    must_close(db);
}

/* ---- against a model ---- */

enum { IDS = 300, KINDS = 3 };
static const enum ledger_kind kinds[KINDS] = {LEDGER_KIND_STOCK, LEDGER_KIND_EXPIRY,
                                              LEDGER_KIND_HISTORY};

struct model {
    uint64_t stamps[KINDS][IDS]; /* 0: absent; else the value follows from it */
};

static uint64_t next_random(uint64_t *state)
{
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return *state >> 33;
}

static struct bytes key_of(char *text, uint64_t id)
{
    return bytes_of(text, (size_t)snprintf(text, 16, "%03u", (unsigned)id));
}

static struct bytes value_of(uint8_t *data, uint64_t stamp)
{
    size_t len = stamp * 7919 % 200;
    for (size_t i = 0; i < len; i++) {
        data[i] = (uint8_t)(stamp * 31 + i);
    }
    return bytes_of(data, len);
}

struct scanned {
    const struct model *model;
    size_t kind;
    uint64_t next;
    size_t left;
};

static bool check_scanned(void *context, struct bytes key, struct bytes value)
{
    struct scanned *scanned = context;
    while (scanned->model->stamps[scanned->kind][scanned->next] == 0) {
        scanned->next++;
        assert_true(scanned->next < IDS);
    }
    char text[16];
    uint8_t data[200];
    assert_true(bytes_equal(key, key_of(text, scanned->next)));
    assert_true(
        bytes_equal(value, value_of(data, scanned->model->stamps[scanned->kind][scanned->next])));
    scanned->next++;
    return --scanned->left > 0;
}

/* What a scan has shown, to be shown in the other order. */
struct mirrored {
    struct hash128 records[IDS];
    size_t count;
    size_t stop_at; /* of those that are left */
};

static bool note_record(void *context, struct bytes key, struct bytes value)
{
    struct mirrored *mirrored = context;
    mirrored->records[mirrored->count++] = hash128_of_pair(key, value);
    return true;
}

static bool expect_mirrored(void *context, struct bytes key, struct bytes value)
{
    struct mirrored *mirrored = context;
    assert_true(mirrored->count > mirrored->stop_at);
    assert_true(hash128_equal(mirrored->records[--mirrored->count], hash128_of_pair(key, value)));
    return mirrored->count > mirrored->stop_at;
}

static void check_back(struct ledger_store store, enum ledger_kind kind, struct bytes from,
                       struct bytes to, uint64_t random)
{
    struct mirrored mirrored = {.count = 0};
    assert_true(store.ops->scan(store.store, kind, from, to, note_record, &mirrored, &error));
    mirrored.stop_at = random % 4 == 0 && mirrored.count > 0 ? random / 4 % mirrored.count : 0;
    assert_true(
        store.ops->scan_back(store.store, kind, from, to, expect_mirrored, &mirrored, &error));
    assert_int_equal(mirrored.count, mirrored.stop_at);
}

struct seeking {
    struct scanned scanned;
    uint64_t to;
    uint64_t random;
    char text[16];
    struct bytes seek;
};

static bool check_and_seek(void *context, struct bytes key, struct bytes value)
{
    struct seeking *seeking = context;
    assert_int_equal(seeking->seek.len, 0);
    check_scanned(&seeking->scanned, key, value);
    assert_true(seeking->scanned.next <= seeking->to);
    uint64_t target = seeking->scanned.next + next_random(&seeking->random) % 20;
    if (target >= seeking->to || next_random(&seeking->random) % 2 == 0) {
        return true;
    }
    seeking->scanned.next = target;
    seeking->seek = key_of(seeking->text, target);
    return false;
}

static void check_seeking(struct ledger_store store, struct seeking seeking, struct bytes to)
{
    char from[16];
    struct scanned *scanned = &seeking.scanned;
    assert_true(store.ops->scan_seeking(store.store, kinds[scanned->kind],
                                        key_of(from, scanned->next), to, &seeking.seek,
                                        check_and_seek, &seeking, &error));
    for (; scanned->next < seeking.to; scanned->next++) {
        assert_int_equal(scanned->model->stamps[scanned->kind][scanned->next], 0);
    }
}

static void check_model(struct ledger_store store, const struct model *model, uint64_t *random)
{
    char from_text[16];
    char to_text[16];
    uint8_t data[200];
    for (size_t kind = 0; kind < KINDS; kind++) {
        uint64_t from = next_random(random) % IDS;
        uint64_t to = from + next_random(random) % (IDS + 1 - from);
        size_t limit = next_random(random) % 2 == 0 ? SIZE_MAX : 1 + next_random(random) % 20;
        struct scanned scanned = {model, kind, from, limit};
        struct bytes to_key = to < IDS ? key_of(to_text, to) : bytes_of(NULL, 0);
        assert_true(store.ops->scan(store.store, kinds[kind], key_of(from_text, from), to_key,
                                    check_scanned, &scanned, &error));
        if (scanned.left > 0) {
            for (; scanned.next < to; scanned.next++) {
                assert_int_equal(model->stamps[kind][scanned.next], 0);
            }
        }
        const struct seeking seeking = {
            .scanned = {model, kind, from, SIZE_MAX}, .to = to, .random = *random};
        check_seeking(store, seeking, to_key);
        check_back(store, kinds[kind], key_of(from_text, from), to_key, next_random(random));
        uint64_t id = next_random(random) % IDS;
        struct bytes value;
        enum store_result result =
            store.ops->get(store.store, kinds[kind], key_of(from_text, id), &value, &error);
        uint64_t stamp = model->stamps[kind][id];
        assert_int_equal(result, stamp != 0 ? STORE_FOUND : STORE_ABSENT);
        assert_true(stamp == 0 || bytes_equal(value, value_of(data, stamp)));
    }
}

static void test_against_a_model(void **state)
{
    (void)state;
    static struct model model;
    static struct model committed;
    uint64_t random = 17;
    uint64_t stamp = 0;
    uint64_t index = 0;
    struct state_db *db = must_open();
    for (int step = 0; step < 6000; step++) {
        struct ledger_store store = state_db_store(db);
        char text[16];
        uint8_t data[200];
        size_t kind = next_random(&random) % KINDS;
        uint64_t id = next_random(&random) % IDS;
        uint64_t what = next_random(&random) % 1000;
        if (what < 500) {
            model.stamps[kind][id] = ++stamp;
            assert_true(store.ops->put(store.store, kinds[kind], key_of(text, id),
                                       value_of(data, stamp), &error));
        } else if (what < 800) {
            model.stamps[kind][id] = 0;
            assert_true(store.ops->remove(store.store, kinds[kind], key_of(text, id), &error));
        } else if (what < 960) {
            must_commit(db, ++index);
            committed = model;
        } else if (what < 995) {
            state_db_rollback(db);
            model = committed;
        } else {
            must_close(db);
            db = must_open();
            assert_int_equal(state_db_applied_index(db), index);
            model = committed;
        }
        check_model(state_db_store(db), &model, &random);
    }
    must_close(db);
}

/* ---- queues ---- */

struct queue_scan {
    unsigned next;
    unsigned end; /* the visitor stops here */
};

static struct bytes queue_key(char text[16], unsigned number)
{
    return bytes_of(text, (size_t)snprintf(text, 16, "%06u", number));
}

static bool check_queued(void *context, struct bytes key, struct bytes value)
{
    struct queue_scan *scan = context;
    char text[16];
    uint8_t data[200];
    assert_true(bytes_equal(key, queue_key(text, scan->next)));
    assert_true(bytes_equal(value, value_of(data, scan->next)));
    return ++scan->next != scan->end;
}

/* Returns the number after the last record that the scan has shown. */
static unsigned scan_queue(struct ledger_store store, unsigned from, unsigned first, unsigned end)
{
    char text[16];
    struct queue_scan scan = {first, end};
    assert_true(store.ops->scan(store.store, LEDGER_KIND_PURGE, queue_key(text, from),
                                bytes_of(NULL, 0), check_queued, &scan, &error));
    return scan.next;
}

/* Each round fills more tables than are kept, so what was read ahead before it is out of date. */
static void test_a_queue_across_flushes(void **state)
{
    (void)state;
    enum { ROUNDS = 3, ADDED = 3000, TAKEN = 10 };
    struct state_db *db = must_open();
    struct ledger_store store = state_db_store(db);
    char text[16];
    uint8_t data[200];
    uint64_t index = 0;
    unsigned first = 0;
    for (unsigned end = 0; end < ROUNDS * ADDED;) {
        assert_int_equal(scan_queue(store, end, end, UINT32_MAX), end);
        unsigned old_end = end;
        for (; end < old_end + ADDED; end++) {
            assert_true(store.ops->put(store.store, LEDGER_KIND_PURGE, queue_key(text, end),
                                       value_of(data, end), &error));
            if (end % 50 == 49) {
                must_commit(db, ++index);
            }
        }
        assert_int_equal(scan_queue(store, old_end, old_end, UINT32_MAX), end);
        assert_int_equal(scan_queue(store, 0, first, UINT32_MAX), end);
        while (first < old_end + ADDED / 2) {
            assert_int_equal(scan_queue(store, first, first, first + TAKEN), first + TAKEN);
            for (unsigned i = 0; i < TAKEN; i++) {
                assert_true(store.ops->remove(store.store, LEDGER_KIND_PURGE,
                                              queue_key(text, first++), &error));
            }
            must_commit(db, ++index);
        }
    }
    must_close(db);
}

/* ---- views ---- */

static void test_view_stands_still(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    struct ledger_store store = state_db_store(db);
    put(store, LEDGER_KIND_STOCK, "a", "1");
    put(store, LEDGER_KIND_STOCK, "b", "1");
    must_commit(db, 3);
    put(store, LEDGER_KIND_STOCK, "a", "not committed");
    struct state_db_view *view = state_db_view_open(db);
    struct ledger_store seen = state_db_view_store(view);
    put(store, LEDGER_KIND_STOCK, "c", "2");
    drop(store, LEDGER_KIND_STOCK, "b");
    must_commit(db, 4);
    assert_int_equal(state_db_view_applied_index(view), 3);
    expect(seen, LEDGER_KIND_STOCK, "a", "1");
    expect(seen, LEDGER_KIND_STOCK, "c", NULL);
    expect_scan(seen, LEDGER_KIND_STOCK, "", "", 100, "a=1 b=1 ");
    expect_scan(store, LEDGER_KIND_STOCK, "", "", 100, "a=not committed c=2 ");
    assert_false(seen.ops->put(seen.store, LEDGER_KIND_STOCK, BYTES_LITERAL("a"),
                               BYTES_LITERAL("x"), &error));
    assert_non_null(strstr(error.text, "read-only"));
    assert_false(seen.ops->remove(seen.store, LEDGER_KIND_STOCK, BYTES_LITERAL("a"), &error));
    state_db_view_close(view);
    must_close(db);
}

static bool count_generation(void *context, struct bytes key, struct bytes value)
{
    (void)key;
    size_t *counts = context;
    counts[value.data[0] % 2]++;
    return true;
}

/* All records of the view carry one and the same generation, over and over. */
static void *read_view(void *context)
{
    struct state_db_view *view = context;
    struct ledger_store store = state_db_view_store(view);
    struct error own_error;
    size_t generation = state_db_view_applied_index(view) % 2;
    for (int i = 0; i < 20; i++) {
        size_t counts[2] = {0, 0};
        if (!store.ops->scan(store.store, LEDGER_KIND_ORDER, bytes_of(NULL, 0), bytes_of(NULL, 0),
                             count_generation, counts, &own_error) ||
            counts[generation] != 500 || counts[1 - generation] != 0) {
            return "a view has changed";
        }
    }
    state_db_view_close(view);
    return NULL;
}

static void test_views_beside_commits(void **state)
{
    (void)state;
    struct state_db *db = must_open();
    struct ledger_store store = state_db_store(db);
    pthread_t thread;
    for (uint64_t index = 1; index <= 40; index++) {
        for (unsigned id = 0; id < 500; id++) {
            char key[16];
            snprintf(key, sizeof key, "%u", id);
            uint8_t value[50] = {(uint8_t)(index % 2)};
            assert_true(store.ops->put(store.store, LEDGER_KIND_ORDER, bytes_of_string(key),
                                       bytes_of(value, sizeof value), &error));
        }
        must_commit(db, index);
        void *failure;
        if (index % 4 == 0) {
            assert_int_equal(pthread_join(thread, &failure), 0);
            assert_null(failure);
        }
        if (index % 4 == 1) {
            assert_int_equal(pthread_create(&thread, NULL, read_view, state_db_view_open(db)), 0);
        }
    }
    must_close(db);
}

/* What a node does with its state, through the interface alone: every operation reaches the
 * database, and its errors come back. */
static void test_through_the_interface(void **state)
{
    (void)state;
    struct state_store db = state_db_interface(must_open());
    assert_int_equal(db.ops->applied_index(db.state), 0);
    struct ledger_store records = db.ops->records(db.state);
    put(records, LEDGER_KIND_STOCK, "a", "1");
    assert_true(db.ops->commit(db.state, 3, &error));
    assert_int_equal(db.ops->applied_index(db.state), 3);

    void *view = db.ops->view_open(db.state);
    put(records, LEDGER_KIND_STOCK, "a", "2");
    put(records, LEDGER_KIND_STOCK, "b", "2");
    assert_true(db.ops->commit(db.state, 4, &error));
    struct ledger_store frozen = db.ops->view_records(view);
    assert_int_equal(db.ops->view_applied_index(view), 3);
    expect_scan(frozen, LEDGER_KIND_STOCK, "", "", 100, "a=1 ");
    assert_false(frozen.ops->put(frozen.store, LEDGER_KIND_STOCK, BYTES_LITERAL("a"),
                                 BYTES_LITERAL("3"), &error));
    assert_non_null(strstr(error.text, "read-only"));
    db.ops->view_close(view);

    put(records, LEDGER_KIND_STOCK, "b", "not committed");
    assert_true(db.ops->close(db.state, &error));
    db = state_db_interface(must_open());
    assert_int_equal(db.ops->applied_index(db.state), 4);
    expect_scan(db.ops->records(db.state), LEDGER_KIND_STOCK, "", "", 100, "a=2 b=2 ");
    assert_true(db.ops->close(db.state, &error));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_DISK(test_commit_and_reopen),     ON_DISK(test_rollback),
        ON_DISK(test_scan_merges),           ON_DISK(test_put_of_what_was_shown),
        ON_DISK(test_against_a_model),       ON_DISK(test_a_queue_across_flushes),
        ON_DISK(test_view_stands_still),     ON_DISK(test_views_beside_commits),
        ON_DISK(test_through_the_interface),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
