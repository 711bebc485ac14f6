/*
 * etcd_load.c - orders, or reads, at an etcd: as many calls under way as there are callers.
 *
 *     etcd_load HOST:PORT reserve|read CALLERS SKUS SECONDS
 *
 * A stock is a key, and its value is how many can be had. A reserve is one transaction: if the
 * stock is as it was last seen, and the order is new, both are written; else the stock is read, and
 * the order tries again. All callers share what they have seen, which spares etcd most second
 * tries; if all want one SKU, one of them gets it at a time, and the others try again.
 *
 * Every stock is written first. Prints what `holdfast bench -o json` does of the same kind; an
 * order takes from its first try to its last. What fails ends the program.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/random.h"
#include "etcd_kv.pb-c.h"
#include "load/histogram.h"
#include "rpc/client.h"

#define STOCK_UNITS INT64_C(1000000000000)
#define KEY_BYTES   64

struct stock {
    char key[KEY_BYTES];
    int64_t available;
    int64_t revision; /* at which it was that */
};

struct load {
    uv_loop_t loop;
    struct rpc_client *client; /* one connection, as etcd's own clients have; more are no faster */
    struct stock *stocks;
    uint64_t stock_count;
    uint64_t stocks_put;
    uint64_t orders;
    uint64_t done;
    uint64_t retries;
    uint64_t until_ns;
    size_t under_way;
    struct histogram latency;
};

struct caller {
    struct load *load;
    struct random random;
    struct stock *stock;
    int64_t available; /* what this try leaves, and the revision that it goes by */
    int64_t revision;
    uint64_t order;
    uint64_t began_ns;
};

[[noreturn]] static void fail(const char *what, const char *why)
{
    fprintf(stderr, "etcd_load: %s: %s\n", what, why);
    exit(1);
}

static ProtobufCBinaryData data_of(char *text)
{
    return (ProtobufCBinaryData){strlen(text), (uint8_t *)text};
}

static void call(struct caller *caller, const char *path, const ProtobufCMessage *request,
                 rpc_callback on_done)
{
    uint8_t message[1024];
    size_t size = protobuf_c_message_get_packed_size(request);
    if (size > sizeof message) {
        fail(path, "the request is too long");
    }
    protobuf_c_message_pack(request, message);
    caller->load->under_way++;
    rpc_client_call(caller->load->client, path, bytes_of(message, size), 0, NULL, 0, on_done,
                    caller);
}

/* The reply to a call that has ended; to be freed. */
static void *reply_of(struct caller *caller, const struct rpc_outcome *outcome,
                      const ProtobufCMessageDescriptor *descriptor)
{
    caller->load->under_way--;
    if (outcome->status != RPC_OK) {
        fail("a call failed", outcome->message);
    }
    ProtobufCMessage *reply =
        protobuf_c_message_unpack(descriptor, NULL, outcome->body.len, outcome->body.data);
    if (reply == NULL) {
        fail("a reply can't be read", descriptor->name);
    }
    return reply;
}

/* ---- stocks ---- */

static void put_next_stock(struct caller *caller);

static void on_put(void *context, const struct rpc_outcome *outcome)
{
    struct caller *caller = context;
    Etcd__PutResponse *reply = reply_of(caller, outcome, &etcd__put_response__descriptor);
    caller->stock->revision = reply->header->revision;
    protobuf_c_message_free_unpacked(&reply->base, NULL);
    put_next_stock(caller);
}

static void put_next_stock(struct caller *caller)
{
    struct load *load = caller->load;
    if (load->stocks_put == load->stock_count) {
        return;
    }
    char value[32];
    Etcd__PutRequest request = ETCD__PUT_REQUEST__INIT;
    caller->stock = &load->stocks[load->stocks_put++];
    snprintf(caller->stock->key, KEY_BYTES, "stock/SKU-%07" PRIu64, load->stocks_put);
    snprintf(value, sizeof value, "%" PRId64, STOCK_UNITS);
    caller->stock->available = STOCK_UNITS;
    request.key = data_of(caller->stock->key);
    request.value = data_of(value);
    call(caller, "/etcdserverpb.KV/Put", &request.base, on_put);
}

/* ---- orders ---- */

static void reserve(struct caller *caller);
static void reserve_next(struct caller *caller);

static void finish(struct caller *caller)
{
    histogram_record(&caller->load->latency, uv_hrtime() - caller->began_ns);
    caller->load->done++;
}

/* Answers may come in another order than what they tell of. */
static void see(struct stock *stock, int64_t available, int64_t revision)
{
    if (revision > stock->revision) {
        stock->available = available;
        stock->revision = revision;
    }
}

/* What a refused try has read. */
static void see_again(struct caller *caller, const Etcd__TxnResponse *reply)
{
    const Etcd__RangeResponse *range = reply->n_responses == 1 ? reply->responses[0]->range : NULL;
    if (range == NULL || range->n_kvs != 1) {
        fail(caller->stock->key, "the stock is gone");
    }
    char value[32];
    const Etcd__KeyValue *found = range->kvs[0];
    snprintf(value, sizeof value, "%.*s", (int)found->value.len, (const char *)found->value.data);
    if (found->mod_revision == caller->revision) {
        fail(caller->stock->key, "an order's id was taken");
    }
    see(caller->stock, strtoll(value, NULL, 10), found->mod_revision);
}

static void on_reserved(void *context, const struct rpc_outcome *outcome)
{
    struct caller *caller = context;
    Etcd__TxnResponse *reply = reply_of(caller, outcome, &etcd__txn_response__descriptor);
    bool succeeded = reply->succeeded;
    if (succeeded) {
        see(caller->stock, caller->available, reply->header->revision);
    } else {
        see_again(caller, reply);
    }
    protobuf_c_message_free_unpacked(&reply->base, NULL);
    if (succeeded) {
        finish(caller);
        reserve_next(caller);
    } else {
        caller->load->retries++;
        reserve(caller);
    }
}

static void reserve(struct caller *caller)
{
    char order_key[KEY_BYTES];
    char order[2 * KEY_BYTES];
    char available[32];
    caller->available = caller->stock->available - 1;
    caller->revision = caller->stock->revision;
    if (caller->available < 0) {
        fail(caller->stock->key, "nothing is left");
    }
    snprintf(order_key, sizeof order_key, "order/%d-%010" PRIu64, (int)getpid(), caller->order);
    snprintf(order, sizeof order, "%s=1 until 2030-01-01T12:30:00Z", caller->stock->key);
    snprintf(available, sizeof available, "%" PRId64, caller->available);

    Etcd__Compare unchanged = ETCD__COMPARE__INIT;
    unchanged.target = ETCD__COMPARE__TARGET__MOD;
    unchanged.key = data_of(caller->stock->key);
    unchanged.value_case = ETCD__COMPARE__VALUE_MOD_REVISION;
    unchanged.mod_revision = caller->revision;
    Etcd__Compare is_new = ETCD__COMPARE__INIT;
    is_new.target = ETCD__COMPARE__TARGET__CREATE;
    is_new.key = data_of(order_key);
    is_new.value_case = ETCD__COMPARE__VALUE_CREATE_REVISION;

    Etcd__PutRequest puts[2] = {ETCD__PUT_REQUEST__INIT, ETCD__PUT_REQUEST__INIT};
    puts[0].key = data_of(caller->stock->key);
    puts[0].value = data_of(available);
    puts[1].key = data_of(order_key);
    puts[1].value = data_of(order);
    Etcd__RangeRequest range = ETCD__RANGE_REQUEST__INIT;
    range.key = data_of(caller->stock->key);
    Etcd__Operation operations[3] = {ETCD__OPERATION__INIT, ETCD__OPERATION__INIT,
                                     ETCD__OPERATION__INIT};
    for (int i = 0; i < 2; i++) {
        operations[i].request_case = ETCD__OPERATION__REQUEST_PUT;
        operations[i].put = &puts[i];
    }
    operations[2].request_case = ETCD__OPERATION__REQUEST_RANGE;
    operations[2].range = &range;

    Etcd__TxnRequest request = ETCD__TXN_REQUEST__INIT;
    request.n_compare = 2;
    request.compare = (Etcd__Compare *[]){&unchanged, &is_new};
    request.n_success = 2;
    request.success = (Etcd__Operation *[]){&operations[0], &operations[1]};
    request.n_failure = 1;
    request.failure = (Etcd__Operation *[]){&operations[2]};
    call(caller, "/etcdserverpb.KV/Txn", &request.base, on_reserved);
}

/* Draws the stock of the next call; false: the time is up. */
static bool begin_next(struct caller *caller)
{
    struct load *load = caller->load;
    caller->began_ns = uv_hrtime();
    caller->stock = &load->stocks[random_next(&caller->random) % load->stock_count];
    return caller->began_ns < load->until_ns;
}

static void reserve_next(struct caller *caller)
{
    if (begin_next(caller)) {
        caller->order = caller->load->orders++;
        reserve(caller);
    }
}

/* ---- reads ---- */

static void read_next(struct caller *caller);

static void on_read(void *context, const struct rpc_outcome *outcome)
{
    struct caller *caller = context;
    Etcd__RangeResponse *reply = reply_of(caller, outcome, &etcd__range_response__descriptor);
    if (reply->n_kvs != 1) {
        fail(caller->stock->key, "the stock is gone");
    }
    protobuf_c_message_free_unpacked(&reply->base, NULL);
    finish(caller);
    read_next(caller);
}

static void read_next(struct caller *caller)
{
    if (begin_next(caller)) {
        Etcd__RangeRequest request = ETCD__RANGE_REQUEST__INIT;
        request.key = data_of(caller->stock->key);
        call(caller, "/etcdserverpb.KV/Range", &request.base, on_read);
    }
}

/* ---- the run ---- */

static void run(struct load *load, struct caller *callers, size_t count,
                void (*begin)(struct caller *caller))
{
    for (size_t i = 0; i < count; i++) {
        begin(&callers[i]);
    }
    while (load->under_way > 0) {
        uv_run(&load->loop, UV_RUN_ONCE);
    }
}

int main(int argc, char **argv)
{
    bool reads = argc == 6 && strcmp(argv[2], "read") == 0;
    size_t count = argc == 6 ? strtoul(argv[3], NULL, 10) : 0;
    uint64_t stock_count = argc == 6 ? strtoull(argv[4], NULL, 10) : 0;
    double seconds = argc == 6 ? strtod(argv[5], NULL) : 0;
    if (count == 0 || stock_count == 0 || !(seconds > 0) ||
        (!reads && strcmp(argv[2], "reserve") != 0)) {
        fprintf(stderr, "usage: etcd_load HOST:PORT reserve|read CALLERS SKUS SECONDS\n");
        return 2;
    }
    struct load *load = memory_zalloc(sizeof *load);
    struct caller *callers = memory_zalloc(count * sizeof *callers);
    load->stocks = memory_zalloc(stock_count * sizeof *load->stocks);
    load->stock_count = stock_count;
    uv_loop_init(&load->loop);
    struct error error;
    load->client =
        rpc_client_open(&load->loop, &(struct rpc_client_config){.address = argv[1]}, &error);
    if (load->client == NULL) {
        fail(argv[1], error.text);
    }
    for (size_t i = 0; i < count; i++) {
        callers[i].load = load;
        callers[i].random = random_sequence((uint64_t)getpid(), i);
    }
    run(load, callers, count, put_next_stock);
    uint64_t began_ns = uv_hrtime();
    load->until_ns = began_ns + (uint64_t)(seconds * 1e9);
    run(load, callers, count, reads ? read_next : reserve_next);
    seconds = (double)(uv_hrtime() - began_ns) / 1e9;
    printf("{\"ops_per_s\": %.1f, \"p50_ms\": %.3f, \"p99_ms\": %.3f, \"retries\": %" PRIu64 "}\n",
           (double)load->done / seconds, histogram_percentile_ms(&load->latency, 50),
           histogram_percentile_ms(&load->latency, 99), load->retries);
    return 0;
}
