/*
 * order_path.c - what an order costs in the node's own code: a Reserve and a Deduct, from the bytes
 * of the requests to those of the replies, without sockets, Raft or disks (records stay in memory).
 * The load is the same each time, so instructions can be counted and compared. Those of the store
 * in memory, which is a test's, and of who makes the requests are left out:
 *
 *     valgrind --tool=callgrind --callgrind-out-file=/dev/null \
 *         --toggle-collect=admission_command --toggle-collect=ledger_apply \
 *         --toggle-collect=store_get --toggle-collect=store_put --toggle-collect=store_remove \
 *         --toggle-collect=store_scan --toggle-collect=store_scan_back \
 *         build/bench/order_path 5000
 *
 * Run it with 0 orders too, and take the difference. With "allocation" before the number, each
 * stock level has a quota, and each order has that quota's channel and a purchase limit with a new
 * key.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "holdfast/v1/ledger.pb-c.h"
#include "memory_store.h"
#include "requests/admission.h"
#include "requests/result_reply.h"

#define SKUS    100
#define CHANNEL "app"

struct path {
    struct admission *admission;
    struct ledger *ledger;
    struct arena replies;
    struct buffer entry;
    struct buffer reply;
    uint64_t index;
    uint64_t done;
    bool has_allocation;
};

static void on_result(void *context, uint32_t, const struct ledger_result *result)
{
    struct path *path = context;
    arena_reset(&path->replies);
    buffer_clear(&path->reply);
    result_reply_pack(&path->reply, &path->replies, result);
    path->done += result->verdict == LEDGER_OK;
}

static void run(struct path *path, enum ledger_command_kind kind, const ProtobufCMessage *request)
{
    uint8_t message[512];
    struct admitted admitted = {.ledger_version =
                                    path->has_allocation ? LEDGER_VERSION : LEDGER_VERSION_FIRST};
    struct error error;
    size_t size = protobuf_c_message_pack(request, message);
    if (!admission_command(path->admission, kind, bytes_of(message, size), &admitted, &error)) {
        fprintf(stderr, "order_path: %s\n", error.text);
        exit(1);
    }
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version = LEDGER_VERSION_FIRST,
                                               .time_ms = 1790000000000 +
                                                          (kind == LEDGER_SET_STOCK ? 0 : 1)};
    buffer_clear(&path->entry);
    ledger_entry_begin(&path->entry, &header);
    ledger_entry_append_encoded(&path->entry, buffer_bytes(&admitted.encoded));
    ledger_entry_finish(&path->entry, admitted.command_count);
    buffer_free(&admitted.encoded);
    if (!ledger_apply(path->ledger, ++path->index, buffer_bytes(&path->entry), on_result, path,
                      &error)) {
        fprintf(stderr, "order_path: %s\n", error.text);
        exit(1);
    }
}

/* The rules of today. */
static void raise_version(struct path *path)
{
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version = LEDGER_VERSION_FIRST,
                                               .time_ms = 1790000000000};
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    struct error error;
    buffer_clear(&path->entry);
    ledger_entry_begin(&path->entry, &header);
    ledger_command_encode(&path->entry, &raise);
    ledger_entry_finish(&path->entry, 1);
    if (!ledger_apply(path->ledger, ++path->index, buffer_bytes(&path->entry), NULL, NULL,
                      &error)) {
        fprintf(stderr, "order_path: %s\n", error.text);
        exit(1);
    }
}

static void set_stock(struct path *path, int number)
{
    char sku[32];
    char id[32];
    Holdfast__V1__SetStockRequest request = HOLDFAST__V1__SET_STOCK_REQUEST__INIT;
    snprintf(sku, sizeof sku, "SKU-%d", number);
    snprintf(id, sizeof id, "set-%d", number);
    request.sku = sku;
    request.request_id = id;
    request.on_hand = 1000000000;
    run(path, LEDGER_SET_STOCK, &request.base);
}

static void put_quota(struct path *path, int number)
{
    char sku[32];
    char id[32];
    Holdfast__V1__PutQuotaRequest request = HOLDFAST__V1__PUT_QUOTA_REQUEST__INIT;
    snprintf(sku, sizeof sku, "SKU-%d", number);
    snprintf(id, sizeof id, "quota-%d", number);
    request.sku = sku;
    request.request_id = id;
    request.channel = CHANNEL;
    request.quantity = 1000000;
    run(path, LEDGER_PUT_QUOTA, &request.base);
}

static void reserve_with_terms(struct path *path, Holdfast__V1__ReserveRequest reserve)
{
    Google__Protobuf__Timestamp until = GOOGLE__PROTOBUF__TIMESTAMP__INIT;
    Holdfast__V1__PurchaseLimit limit = HOLDFAST__V1__PURCHASE_LIMIT__INIT;
    Holdfast__V1__PurchaseLimit *limits[] = {&limit};
    until.seconds = reserve.requested_at->seconds + 3600;
    limit.key = reserve.order_id;
    limit.maximum = 3;
    limit.until = &until;
    reserve.channel = CHANNEL;
    reserve.purchase_limits = limits;
    reserve.n_purchase_limits = 1;
    run(path, LEDGER_RESERVE, &reserve.base);
}

static void order(struct path *path, int number, bool is_sold)
{
    char order_id[32];
    char id[32];
    char skus[2][32];
    Holdfast__V1__Line lines[2] = {HOLDFAST__V1__LINE__INIT, HOLDFAST__V1__LINE__INIT};
    Holdfast__V1__Line *line_pointers[2] = {&lines[0], &lines[1]};
    Google__Protobuf__Timestamp now = GOOGLE__PROTOBUF__TIMESTAMP__INIT;
    snprintf(order_id, sizeof order_id, "order-%010d", number);
    now.seconds = 1790000000;
    for (int i = 0; i < 2; i++) {
        snprintf(skus[i], sizeof skus[i], "SKU-%d", (number + i * 7) % SKUS);
        lines[i].sku = skus[i];
        lines[i].quantity = 1 + i;
    }
    Holdfast__V1__ReserveRequest reserve = HOLDFAST__V1__RESERVE_REQUEST__INIT;
    snprintf(id, sizeof id, "7f3k2m9q4x%010d", number);
    reserve.order_id = order_id;
    reserve.lines = line_pointers;
    reserve.n_lines = 2;
    reserve.request_id = id;
    reserve.requested_at = &now;
    if (path->has_allocation) {
        reserve_with_terms(path, reserve);
    } else {
        run(path, LEDGER_RESERVE, &reserve.base);
    }
    if (!is_sold) {
        return;
    }
    Holdfast__V1__DeductRequest deduct = HOLDFAST__V1__DEDUCT_REQUEST__INIT;
    id[0] = '8';
    deduct.order_id = order_id;
    deduct.request_id = id;
    deduct.requested_at = &now;
    run(path, LEDGER_DEDUCT, &deduct.base);
}

int main(int argc, char **argv)
{
    bool has_allocation = argc > 1 && strcmp(argv[1], "allocation") == 0;
    if (has_allocation) {
        argc--;
        argv++;
    }
    int orders = argc > 1 ? (int)strtol(argv[1], NULL, 10) : 20000;
    bool is_sold = argc < 3; /* else they are only held */
    struct memory_store *store = memory_store_new();
    struct error error;
    struct path path = {.has_allocation = has_allocation,
                        .admission = admission_new(),
                        .ledger = ledger_open(memory_store_interface(store), &error)};
    arena_init(&path.replies, 1u << 20);
    raise_version(&path);
    for (int i = 0; i < SKUS; i++) {
        set_stock(&path, i);
    }
    int quotas = has_allocation ? SKUS : 0;
    for (int i = 0; i < quotas; i++) {
        put_quota(&path, i);
    }
    for (int i = 0; i < orders; i++) {
        order(&path, i, is_sold);
    }
    int commands = SKUS + quotas + orders * (is_sold ? 2 : 1);
    printf("%" PRIu64 " of %d commands done\n", path.done, commands);
    arena_free(&path.replies);
    buffer_free(&path.entry);
    buffer_free(&path.reply);
    ledger_close(path.ledger);
    admission_free(path.admission);
    memory_store_free(store);
    return path.done == (uint64_t)commands ? 0 : 1;
}
