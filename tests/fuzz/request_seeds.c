/*
 * request_seeds.c - a shop's life, in which each command and each read has its place.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/codec.h"
#include "ledger/command.h"
#include "message_json.h"
#include "query/query_parts.h"
#include "seeds.h"

static void add(struct buffer *out, unsigned method, const ProtobufCMessageDescriptor *type,
                const char *json)
{
    struct buffer message = {0};
    struct error error;
    if (!message_from_json(type, bytes_of_string(json), &message, &error)) {
        fprintf(stderr, "%s: %s\n", type->name, error.text);
        exit(1);
    }
    write_u8(out, (uint8_t)method);
    write_u8(out, 10);
    write_u16(out, (uint16_t)message.len);
    buffer_append_bytes(out, buffer_bytes(&message));
    buffer_free(&message);
}

static void add_command(struct buffer *out, const char *name, const char *json)
{
    const ProtobufCFieldDescriptor *field =
        protobuf_c_message_descriptor_get_field_by_name(&holdfast__v1__command__descriptor, name);
    add(out, (unsigned)(field - holdfast__v1__command__descriptor.fields), field->descriptor, json);
}

static void add_execute(struct buffer *out, const char *json)
{
    add(out, holdfast__v1__command__descriptor.n_fields, &holdfast__v1__execute_request__descriptor,
        json);
}

static void add_reads(struct buffer *out)
{
    static const struct {
        const ProtobufCMessageDescriptor *type;
        const char *json;
    } reads[] = {
        {&holdfast__v1__get_item_request__descriptor, "{\"sku\":\"A\"}"},
        {&holdfast__v1__search_items_request__descriptor, "{\"query\":\"blue tea\"}"},
        {&holdfast__v1__get_stock_request__descriptor, "{\"sku\":\"A\",\"warehouse\":1}"},
        {&holdfast__v1__batch_get_stock_request__descriptor, "{\"keys\":[{\"sku\":\"A\"}]}"},
        {&holdfast__v1__sum_stock_request__descriptor, "{\"skus\":[\"A\",\"B\"]}"},
        {&holdfast__v1__check_stock_request__descriptor,
         "{\"lines\":[{\"sku\":\"A\",\"quantity\":1}]}"},
        {&holdfast__v1__list_stock_request__descriptor, "{\"pageSize\":1}"},
        {&holdfast__v1__get_order_request__descriptor, "{\"orderId\":\"o1\"}"},
        {&holdfast__v1__list_history_request__descriptor, "{\"sku\":\"A\",\"newestFirst\":true}"},
        {&holdfast__v1__list_waiting_adjustments_request__descriptor, "{\"pageSize\":1}"},
        {&holdfast__v1__get_warehouse_request__descriptor, "{\"warehouse\":1}"},
        {&holdfast__v1__list_warehouses_request__descriptor, "{}"},
        {&holdfast__v1__search_skus_request__descriptor, "{\"terms\":[\"a\"],\"whole\":true}"},
        {&holdfast__v1__list_quotas_request__descriptor, "{\"sku\":\"A\",\"channel\":\"app\"}"},
        {&holdfast__v1__list_lots_request__descriptor, "{\"pageSize\":1}"},
        {&holdfast__v1__list_lot_stock_request__descriptor, "{\"sku\":\"A\"}"},
        {&holdfast__v1__list_unverified_stock_request__descriptor, "{\"dateCheck\":true}"},
        {&holdfast__v1__trace_lot_request__descriptor, "{\"sku\":\"A\",\"lot\":\"K\"}"},
        {&holdfast__v1__get_availability_request__descriptor,
         "{\"skus\":[\"A\",\"B\"],\"warehouses\":[1,2],\"channel\":\"app\"}"},
        {&holdfast__v1__list_pools_request__descriptor, "{\"pageSize\":1}"},
        {&holdfast__v1__sum_stock_request__descriptor, "{\"skus\":[\"A\"],\"pool\":\"eu\"}"},
        {&holdfast__v1__check_stock_request__descriptor,
         "{\"lines\":[{\"sku\":\"A\",\"quantity\":1}],\"channel\":\"app\",\"pool\":\"eu\",\"near\":"
         "\"1,2\"}"},
        {&holdfast__v1__get_transfer_request__descriptor, "{\"transferId\":\"t\"}"},
        {&holdfast__v1__list_transfers_request__descriptor, "{}"},
        {&holdfast__v1__get_count_request__descriptor, "{\"countId\":\"c\"}"},
        {&holdfast__v1__list_counts_request__descriptor, "{}"},
        {&holdfast__v1__list_count_lines_request__descriptor, "{\"countId\":\"c\"}"},
        {&holdfast__v1__list_orders_request__descriptor, "{\"state\":\"ACTIVE\"}"},
        {&holdfast__v1__get_settings_request__descriptor, "{}"},
        {&holdfast__v1__list_users_request__descriptor, "{}"},
        {&holdfast__v1__sum_history_request__descriptor, "{\"sku\":\"A\"}"},
        {&holdfast__v1__get_report_request__descriptor,
         "{\"kind\":\"REPORT_KIND_MOVEMENTS\",\"by_occurred\":true,\"max_rows\":1}"},
        {&holdfast__v1__get_report_request__descriptor,
         "{\"kind\":\"REPORT_KIND_REORDER\",\"lead_time\":\"86400s\",\"max_rows\":1}"},
        {&holdfast__v1__list_past_stock_request__descriptor, "{\"at\":\"2025-12-23T14:30:00Z\"}"},
    };
    static const ProtobufCMessageDescriptor *const types[] = {
#define X(Name, name, ...) &holdfast__v1__##name##_request__descriptor,
        QUERIES(X)
#undef X
    };
    for (unsigned i = 0; i < sizeof reads / sizeof reads[0]; i++) {
        unsigned place = 0;
        while (types[place] != reads[i].type) {
            place++;
        }
        add(out, holdfast__v1__command__descriptor.n_fields + 1 + place, reads[i].type,
            reads[i].json);
    }
}

#define X(Name, name, ...) +1
enum { READS = QUERIES(X) };
#undef X

/* What is none of the two: methods that request_fuzz.c has after the reads. */
static void add_others(struct buffer *out)
{
    const struct ledger_command command = {
        .kind = LEDGER_SET_STOCK, .sku = BYTES_LITERAL("A"), .request_id = BYTES_LITERAL("30")};
    struct bytes position = BYTES_LITERAL("3f2a9c0d11aa22bb.1234.0.65");
    unsigned method = holdfast__v1__command__descriptor.n_fields + 1 + READS;
    struct buffer encoded = {0};
    ledger_command_encode(&encoded, &command);
    write_u8(out, (uint8_t)method);
    write_u8(out, 0);
    write_u16(out, (uint16_t)position.len);
    buffer_append_bytes(out, position);
    write_u8(out, (uint8_t)(method + 1));
    write_u8(out, 0);
    write_u16(out, (uint16_t)encoded.len);
    buffer_append_bytes(out, buffer_bytes(&encoded));
    buffer_free(&encoded);
}

#define LINE(sku, quantity) "\"lines\":[{\"sku\":\"" sku "\",\"quantity\":" quantity "}]"

static void write_flash_sale(void)
{
    static const char *const steps[][2] = {
        {"change_settings", "{\"unusualUnits\":2,\"unusualPercent\":10,\"requestId\":\"1\"}"},
        {"set_stock", "{\"sku\":\"A\",\"onHand\":10,\"metadata\":\"{}\",\"requestId\":\"2\"}"},
        {"put_warehouse", "{\"warehouse\":1,\"position\":\"52.52,13.405\",\"requestId\":\"3\"}"},
        {"put_pool", "{\"pool\":\"eu\",\"warehouses\":[2,1],\"requestId\":\"4\"}"},
        {"put_quota",
         "{\"sku\":\"A\",\"channel\":\"app\",\"quantity\":4,\"priority\":1,\"borrow\":true,"
         "\"endsAt\":\"2025-12-24T00:00:00Z\",\"requestId\":\"5\"}"},
        {"put_quota", "{\"sku\":\"A\",\"channel\":\"web\",\"quantity\":3,\"cap\":true,"
                      "\"startsAt\":\"2025-12-23T14:26:47Z\",\"requestId\":\"6\"}"},
        {"reserve",
         "{\"orderId\":\"o1\",\"channel\":\"app\",\"fill\":\"FILL_UNITS\",\"pool\":\"eu\","
         "\"near\":\"51,4\",\"requestId\":\"7\",\"purchaseLimits\":[{\"key\":\"ann\","
         "\"maximum\":2,\"until\":\"2025-12-25T00:00:00Z\"}]," LINE("A", "3") "}"},
        {"deduct_now", "{\"orderId\":\"o2\",\"replaces\":\"o1\"," LINE("A", "2") "}"},
        {"return_order", "{\"orderId\":\"o2\",\"destination\":2,\"all\":true,\"requestId\":\"8\"}"},
        {"adjust_stock", "{\"sku\":\"A\",\"change\":-3,\"reason\":\"LOST\",\"requestId\":\"9\"}"},
    };
    struct buffer sale = {0};
    for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
        add_command(&sale, steps[i][0], steps[i][1]);
    }
    add_reads(&sale);
    add_command(&sale, "remove_quota", "{\"sku\":\"A\",\"channel\":\"web\",\"requestId\":\"10\"}");
    add_command(&sale, "remove_pool", "{\"pool\":\"eu\",\"requestId\":\"11\"}");
    write_seed(buffer_bytes(&sale));
    buffer_free(&sale);
}

static void write_recall(void)
{
    static const char *const steps[][2] = {
        {"set_stock", "{\"sku\":\"A\",\"onHand\":20,"
                      "\"lots\":[{\"lot\":\"K\",\"quantity\":9,\"expires\":\"2025-12-24\"}],"
                      "\"importId\":\"i\",\"requestId\":\"1\"}"},
        {"put_lot", "{\"sku\":\"A\",\"lot\":\"L\",\"expires\":\"2026-03-31\",\"requestId\":\"2\"}"},
        {"adjust_stock", "{\"sku\":\"A\",\"change\":5,\"reason\":\"RECEIVE\","
                         "\"lots\":[{\"lot\":\"L\"}],"
                         "\"requestId\":\"3\"}"},
        {"set_policy", "{\"sku\":\"A\",\"minShelfLife\":\"60s\",\"shippingWindow\":\"3600s\","
                       "\"requestId\":\"4\"}"},
        {"reserve", "{\"orderId\":\"o1\",\"lines\":[{\"sku\":\"A\",\"quantity\":2}],"
                    "\"expiresAfter\":\"2026-01-01\",\"requestId\":\"5\"}"},
        {"block_lot", "{\"sku\":\"A\",\"lot\":\"K\",\"requestId\":\"6\"}"},
        {"deduct", "{\"orderId\":\"o1\","
                   "\"lots\":[{\"lot\":\"K\",\"quantity\":1}],"
                   "\"force\":true,\"requestId\":\"7\"}"},
        {"return_order", "{\"orderId\":\"o1\",\"lines\":[{\"sku\":\"A\",\"quantity\":1}],"
                         "\"requestId\":\"8\"}"},
        {"ship_transfer", "{\"transferId\":\"t\",\"lines\":[{\"sku\":\"A\",\"quantity\":2}],"
                          "\"toWarehouse\":2,"
                          "\"lots\":[{\"lot\":\"K\"}],"
                          "\"requestId\":\"9\"}"},
        {"unblock_lot", "{\"sku\":\"A\",\"lot\":\"K\",\"requestId\":\"10\"}"},
        {"undo_import", "{\"importId\":\"i\",\"requestId\":\"11\"}"},
        {"open_count", "{\"countId\":\"c\",\"requestId\":\"12\"}"},
        {"submit_count", "{\"countId\":\"c\",\"lines\":[{\"sku\":\"A\",\"quantity\":4}],"
                         "\"lots\":[{\"lot\":\"L\",\"quantity\":3}],"
                         "\"requestId\":\"13\"}"},
        {"post_count", "{\"countId\":\"c\",\"requestId\":\"14\"}"},
    };
    struct buffer input = {0};
    for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
        add_command(&input, steps[i][0], steps[i][1]);
    }
    add_reads(&input);
    write_seed(buffer_bytes(&input));
    buffer_free(&input);
}

void write_seeds(void)
{
    static const char *const steps[][2] = {
        {"set_stock", "{\"sku\":\"A\",\"onHand\":10,\"requestId\":\"1\"}"},
        {"set_stock", "{\"sku\":\"B\",\"onHand\":3,\"requestId\":\"2\"}"},
        {"adjust_stock", "{\"sku\":\"A\",\"change\":-1,\"reason\":\"LOST\",\"requestId\":\"3\"}"},
        {"set_policy",
         "{\"sku\":\"B\",\"safetyStock\":1,\"backorderLimit\":5,\"requestId\":\"4\"}"},
        {"put_warehouse", "{\"warehouse\":1,\"name\":\"x\",\"requestId\":\"5\"}"},
        {"reserve", "{\"orderId\":\"o1\"," LINE("A", "3") ",\"ttl\":\"60s\"}"},
        {"reserve", "{\"orderId\":\"o2\"," LINE("B", "4") ",\"allowBackorder\":true}"},
        {"reserve",
         "{\"orderId\":\"o1\"," LINE("A", "4") ",\"mode\":\"SET_LINES\",\"requestId\":\"19\"}"},
        {"ship_transfer",
         "{\"transferId\":\"s\"," LINE(
             "B", "9") ",\"fromOutside\":true,"
                       "\"expectedAt\":\"2026-01-01T00:00:00Z\",\"requestId\":\"21\"}"},
        {"confirm", "{\"orderId\":\"o1\",\"reacquire\":true,\"requestId\":\"c\"}"},
        {"extend", "{\"orderId\":\"o1\",\"ttl\":\"7200s\",\"requestId\":\"6\"}"},
        {"deduct", "{\"orderId\":\"o1\"," LINE("A", "1") ",\"requestId\":\"7\"}"},
        {"release", "{\"orderId\":\"o1\"}"},
        {"return_order",
         "{\"orderId\":\"o1\",\"holdAgain\":\"o3\",\"all\":true,\"requestId\":\"8\"}"},
        {"deduct_now", "{\"orderId\":\"o4\"," LINE("A", "1") "}"},
        {"cancel", "{\"orderId\":\"o4\",\"requestId\":\"9\"}"},
        {"transfer", "{" LINE("A", "1") ",\"toWarehouse\":1,\"requestId\":\"10\"}"},
        {"ship_transfer",
         "{\"transferId\":\"t\"," LINE("A", "2") ",\"toWarehouse\":1,\"requestId\":\"11\"}"},
        {"receive_transfer", "{\"transferId\":\"t\"," LINE("A", "1") ",\"requestId\":\"12\"}"},
        {"cancel_transfer", "{\"transferId\":\"t\",\"requestId\":\"13\"}"},
        {"open_count", "{\"countId\":\"c\",\"requestId\":\"14\"}"},
        {"submit_count", "{\"countId\":\"c\"," LINE("A", "5") ",\"requestId\":\"15\"}"},
        {"post_count", "{\"countId\":\"c\",\"requestId\":\"16\"}"},
        {"retire_sku", "{\"sku\":\"C\",\"requestId\":\"17\"}"},
        {"change_settings", "{\"defaultTtl\":\"3600s\",\"requestId\":\"18\"}"},
        {"set_user", "{\"user\":\"u\",\"grants\":[{\"role\":\"SELL\",\"skuPrefix\":\"A\","
                     "\"warehouse\":1}],\"requestId\":\"22\"}"},
        {"add_token", "{\"user\":\"u\",\"tokenHash\":"
                      "\"9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08\","
                      "\"ttl\":\"3600s\",\"requestId\":\"23\"}"},
        {"remove_token", "{\"user\":\"u\",\"tokenHash\":\"9f86d081\",\"requestId\":\"24\"}"},
        {"remove_user", "{\"user\":\"u\",\"requestId\":\"25\"}"},
    };
    struct buffer life = {0};
    for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
        add_command(&life, steps[i][0], steps[i][1]);
        write_seed(buffer_bytes(&life));
    }
    add_reads(&life);
    add_others(&life);
    write_seed(buffer_bytes(&life));
    buffer_clear(&life);
    add_command(&life, steps[0][0], steps[0][1]);
    add_execute(
        &life,
        "{\"commands\":[{\"reserve\":{\"orderId\":\"o\"," LINE(
            "A", "1") "}},"
                      "{\"deduct\":{\"orderId\":\"o\"}}],\"atomic\":true,\"requestId\":\"20\"}");
    write_seed(buffer_bytes(&life));
    buffer_free(&life);
    write_flash_sale();
    write_recall();
}
