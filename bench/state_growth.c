/*
 * state_growth.c - what an order costs the state database as it grows: orders as a node's ledger
 * writes them, without the rest of the node.
 *
 *     build/bench/state_growth DIR ORDERS [KEPT]
 *
 * Each order is held, and deducted HELD orders later; with KEPT it is forgotten after so many more,
 * with its history, as a node forgets old ones: then the state stops growing, and so must its cost.
 * Nothing in the state goes by the clock, so this is any span of time in a hurry. For each tenth of
 * the orders: processor time an order (flushes and compactions included), the slowest commit, the
 * files' size, and the process's memory.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <time.h>

#include "base/codec.h"
#include "base/hash.h"
#include "storage/file.h"
#include "storage/state_db.h"

#define SKUS      100000u
#define HELD      20000u
#define IN_COMMIT 64u

static struct error error;

static void must(bool ok)
{
    if (!ok) {
        fprintf(stderr, "state_growth: %s\n", error.text);
        exit(1);
    }
}

/* ---- records, as large as the ledger's ---- */

struct order {
    uint64_t number;
    char id[32];
    char sku[16];
};

static struct order order_of(uint64_t number)
{
    struct order order = {.number = number};
    struct hash128 hash = hash128_of(bytes_of(&number, sizeof number));
    snprintf(order.id, sizeof order.id, "order-%016" PRIx64, hash.low);
    snprintf(order.sku, sizeof order.sku, "SKU-%06u", (unsigned)(hash.high % SKUS));
    return order;
}

static struct bytes filled(uint8_t *memory, uint64_t number, size_t size)
{
    memset(memory, (int)(number % 7), size);
    memcpy(memory, &number, sizeof number);
    return bytes_of(memory, size);
}

static void put(struct ledger_store store, enum ledger_kind kind, struct buffer *key, size_t size,
                uint64_t number)
{
    uint8_t value[128];
    must(store.ops->put(store.store, kind, buffer_bytes(key), filled(value, number, size), &error));
}

static void drop(struct ledger_store store, enum ledger_kind kind, struct buffer *key)
{
    must(store.ops->remove(store.store, kind, buffer_bytes(key), &error));
}

static void read_one(struct ledger_store store, enum ledger_kind kind, struct buffer *key)
{
    struct bytes value;
    must(store.ops->get(store.store, kind, buffer_bytes(key), &value, &error) != STORE_ERROR);
}

static void set_key(struct buffer *key, const char *text, uint64_t number)
{
    buffer_clear(key);
    buffer_append_bytes(key, bytes_of_string(text));
    write_u64(key, number);
}

static void set_due_key(struct buffer *key, const struct order *order)
{
    buffer_clear(key);
    write_u64(key, __builtin_bswap64(order->number));
    buffer_append_bytes(key, bytes_of_string(order->id));
}

enum step { STEP_HOLD, STEP_DEDUCT };

/* They grow with time, as places in the log do. */
static void set_history_key(struct buffer *key, const struct order *order, enum step step)
{
    uint64_t place = step == STEP_HOLD ? 2 * order->number : 2 * (order->number + HELD) + 1;
    set_key(key, order->sku, __builtin_bswap64(place));
}

/* The stock and its history, for each step. */
static void take_step(struct ledger_store store, struct buffer *key, const struct order *order,
                      enum step step)
{
    buffer_clear(key);
    buffer_append_bytes(key, bytes_of_string(order->sku));
    read_one(store, LEDGER_KIND_STOCK, key);
    put(store, LEDGER_KIND_STOCK, key, 60, order->number);
    set_history_key(key, order, step);
    put(store, LEDGER_KIND_HISTORY, key, 70, order->number);
}

/* The ledger reads what it removes, for its digest. */
static void read_and_drop(struct ledger_store store, enum ledger_kind kind, struct buffer *key)
{
    read_one(store, kind, key);
    drop(store, kind, key);
}

static void hold(struct ledger_store store, struct buffer *key, uint64_t number)
{
    struct order order = order_of(number);
    set_key(key, order.id, 0);
    read_one(store, LEDGER_KIND_ORDER, key);
    put(store, LEDGER_KIND_ORDER, key, 90, number);
    take_step(store, key, &order, STEP_HOLD);
    set_due_key(key, &order);
    put(store, LEDGER_KIND_EXPIRY, key, 8, number);
}

static void deduct(struct ledger_store store, struct buffer *key, uint64_t number)
{
    struct order order = order_of(number);
    set_key(key, order.id, 0);
    read_one(store, LEDGER_KIND_ORDER, key);
    put(store, LEDGER_KIND_ORDER, key, 100, number);
    take_step(store, key, &order, STEP_DEDUCT);
    set_due_key(key, &order);
    drop(store, LEDGER_KIND_EXPIRY, key);
    put(store, LEDGER_KIND_PURGE, key, 8, number);
}

static void forget(struct ledger_store store, struct buffer *key, uint64_t number)
{
    struct order order = order_of(number);
    set_due_key(key, &order);
    drop(store, LEDGER_KIND_PURGE, key);
    set_key(key, order.id, 0);
    read_and_drop(store, LEDGER_KIND_ORDER, key);
    set_history_key(key, &order, STEP_HOLD);
    read_and_drop(store, LEDGER_KIND_HISTORY, key);
    set_history_key(key, &order, STEP_DEDUCT);
    read_and_drop(store, LEDGER_KIND_HISTORY, key);
}

/* ---- figures ---- */

static double seconds(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

struct listing {
    const char *path;
    uint64_t bytes;
};

static bool add_file(void *context, const char *name)
{
    struct listing *listing = context;
    char file[512];
    struct stat status;
    snprintf(file, sizeof file, "%s/%s", listing->path, name);
    listing->bytes += stat(file, &status) == 0 ? (uint64_t)status.st_size : 0;
    return true;
}

static uint64_t directory_bytes(const char *path)
{
    struct listing listing = {.path = path};
    must(file_system_posix.list(NULL, path, add_file, &listing, &error));
    return listing.bytes;
}

static void run(const char *path, uint64_t orders, uint64_t kept)
{
    const struct state_db_options options = {.path = path};
    struct state_db *db = state_db_open(&options, &error);
    must(db != NULL);
    struct ledger_store store = state_db_store(db);
    struct buffer key = {0};
    uint64_t index = state_db_applied_index(db);
    double processor = seconds(CLOCK_PROCESS_CPUTIME_ID);
    double slowest = 0;
    printf("%12s %12s %12s %12s %12s\n", "orders", "us_an_order", "slowest_ms", "disk_mib",
           "memory_mib");
    for (uint64_t number = 0; number < orders; number++) {
        hold(store, &key, number);
        if (number >= HELD) {
            deduct(store, &key, number - HELD);
        }
        if (kept > 0 && number >= HELD + kept) {
            forget(store, &key, number - HELD - kept);
        }
        if (number % IN_COMMIT == 0) {
            double begin = seconds(CLOCK_MONOTONIC);
            must(state_db_commit(db, ++index, &error));
            double took = seconds(CLOCK_MONOTONIC) - begin;
            slowest = took > slowest ? took : slowest;
        }
        if ((number + 1) % (orders / 10) == 0) {
            struct rusage usage;
            getrusage(RUSAGE_SELF, &usage);
            double now = seconds(CLOCK_PROCESS_CPUTIME_ID);
            printf("%12" PRIu64 " %12.2f %12.1f %12" PRIu64 " %12ld\n", number + 1,
                   (now - processor) * 1e6 / ((double)orders / 10), slowest * 1e3,
                   directory_bytes(path) >> 20, usage.ru_maxrss >> 10);
            fflush(stdout);
            processor = now;
            slowest = 0;
        }
    }
    buffer_free(&key);
    must(state_db_close(db, &error));
}

int main(int argc, char **argv)
{
    uint64_t orders = argc > 2 ? strtoull(argv[2], NULL, 10) : 0;
    if (argc < 3 || argc > 4 || orders < 10) {
        fprintf(stderr, "usage: state_growth DIR ORDERS [KEPT]\n");
        return 2;
    }
    run(argv[1], orders, argc > 3 ? strtoull(argv[3], NULL, 10) : 0);
    return 0;
}
