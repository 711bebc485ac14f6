/*
 * c_rules.c - the cases of shelf_cases.py for ledger version 8, through the C library, whose driver
 * knows too few fields for them.
 *
 * usage: c-rules ENDPOINTS
 */
#include <holdfast/holdfast.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define REQUEST(...) ((hf_request){.size = sizeof(hf_request), __VA_ARGS__})

static hf_client *client;

/* Checks the verdict, and how many units of the SKU are available afterwards. */
static void expect(hf_request request, hf_verdict expected, const char *sku, int64_t available)
{
    static int step;
    hf_result *result;
    hf_stock_list *list;
    hf_verdict verdict = hf_call_request(client, &request, nullptr, &result);
    hf_verdict read = hf_get_stocks(client, &(hf_stock_key){.sku = sku}, 1, nullptr, &list);
    int64_t found = read == HF_OK ? list->items[0].stock.available : -1;
    step++;
    if (verdict != expected || found != available) {
        fprintf(stderr, "step %d: %s (%s), and %" PRId64 " of %s are available\n", step,
                hf_verdict_name(verdict), result->message, found, sku);
        exit(1);
    }
    hf_free(list);
    hf_free(result);
}

static hf_request set_stock(const char *sku, uint32_t warehouse, int64_t on_hand)
{
    return REQUEST(.command = {.kind = HF_SET_STOCK,
                               .sku = sku,
                               .warehouse = warehouse,
                               .quantity = on_hand});
}

static void shipped_order()
{
    const hf_line line = {"GONE", 0, 5};
    const hf_command reserve = {
        .kind = HF_RESERVE, .order_id = "gone", .lines = &line, .line_count = 1};
    expect(set_stock("GONE", 1, 5), HF_OK, "GONE", 5);
    expect(REQUEST(.command = reserve, .confirm = true), HF_OK, "GONE", 0);
    expect(REQUEST(.command = {.kind = HF_DEDUCT, .order_id = "gone"}), HF_OK, "GONE", 0);
    expect(REQUEST(.command = {.kind = HF_CANCEL, .order_id = "gone"}), HF_ORDER_CONFLICT, "GONE",
           0);
    expect(REQUEST(.command = {.kind = HF_RETURN_ORDER, .order_id = "gone"}, .all = true), HF_OK,
           "GONE", 5);
}

static void retired_sku()
{
    const hf_command retire = {.kind = HF_RETIRE_SKU, .sku = "OLD", .warehouse = 2};
    hf_request set = set_stock("OLD", 1, 8);
    expect(set_stock("OLD", 2, 10), HF_OK, "OLD", 0);
    expect(REQUEST(.command = retire), HF_OK, "OLD", 0);
    expect(set, HF_OK, "OLD", 0); /* creates the stock level */
    expect(set, HF_OK, "OLD", 0);
    set.reactivate = true;
    expect(set, HF_OK, "OLD", 8);
}

static void repeated_delivery()
{
    const hf_line line = {"TEA", 0, 50};
    const hf_request receive = REQUEST(.command.kind = HF_RECEIVE_TRANSFER, .transfer_id = "po-7");
    hf_request ship =
        REQUEST(.command = {.kind = HF_SHIP_TRANSFER, .lines = &line, .line_count = 1},
                .transfer_id = "po-7", .from_outside = true, .to_warehouse = 1);
    expect(ship, HF_OK, "TEA", 0);
    expect(receive, HF_OK, "TEA", 50);
    expect(ship, HF_ALREADY_EXISTS, "TEA", 50);
    ship.reuse_id = true;
    expect(ship, HF_OK, "TEA", 50);
    expect(receive, HF_OK, "TEA", 100);
}

static void misspelt_recall()
{
    hf_request set = set_stock("JAM", 1, 2);
    set.lots = &(hf_named_lot){.lot = "AB-123", .quantity = 2};
    set.lots_count = 1;
    expect(set, HF_OK, "JAM", 2);
    expect(REQUEST(.command = {.kind = HF_BLOCK_LOT, .sku = "JAM"}, .lot = "AB-123"), HF_OK, "JAM",
           0);
    set.lots = &(hf_named_lot){.lot = "AB123", .quantity = 2};
    expect(set, HF_LOT_CONFLICT, "JAM", 0);
}

int main(int argc, char **argv)
{
    hf_options options;
    hf_options_init(&options);
    options.endpoints = argv[1];
    client = argc == 2 ? hf_client_open(&options) : nullptr;
    if (client == nullptr) {
        fprintf(stderr, "usage: c-rules ENDPOINTS\n");
        return 2;
    }
    shipped_order();
    retired_sku();
    repeated_delivery();
    misspelt_recall();
    hf_client_close(client);
    return 0;
}
