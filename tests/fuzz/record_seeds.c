/*
 * record_seeds.c - one record of each kind, in the order of record_fuzz.c.
 */
#include "ledger/allocation.h"
#include "ledger/lot.h"
#include "seeds.h"

/* Writes the input as a seed, and begins the input of the next kind. */
static void finish(struct buffer *input)
{
    uint8_t kind = input->data[0];
    write_seed(buffer_bytes(input));
    buffer_clear(input);
    write_u8(input, kind + 1);
}

static void write_quotas(struct buffer *input)
{
    const struct quota_table table = {
        .evaluated_ms = 5,
        .count = 2,
        .quotas = {{.id = {7, 1},
                    .channel_len = 3,
                    .channel = "app",
                    .quantity = 900,
                    .used = 2,
                    .priority = 1,
                    .ends_ms = 9,
                    .borrow = true},
                   {.id = {8, 0},
                    .channel_len = 3,
                    .channel = "web",
                    .quantity = 300,
                    .starts_ms = 4,
                    .cap = true}},
    };
    quota_table_encode(input, &table);
}

static void write_order(struct buffer *input)
{
    const struct purchase_limit limit = {BYTES_LITERAL("ann"), BYTES_LITERAL("A"), 2, 9};
    struct buffer lots = {0};
    lot_units_write(&lots, &(struct lot_units){.lot = BYTES_LITERAL("L"), .pinned = 2});
    const struct order_line line = {.sku = BYTES_LITERAL("A"),
                                    .warehouse = 1,
                                    .reserved = 2,
                                    .draw = {{7, 1}, 2},
                                    .lots = buffer_bytes(&lots)};
    struct buffer limits = {0};
    purchase_limit_write(&limits, &limit);
    const struct order_record order = {.state = ORDER_ACTIVE,
                                       .created_ms = 5,
                                       .expires_hold_ms = 8,
                                       .terms = {BYTES_LITERAL("app"), buffer_bytes(&limits)},
                                       .lines = &line,
                                       .line_count = 1};
    order_record_encode(input, &order);
    buffer_free(&limits);
    buffer_free(&lots);
}

void write_seeds(void)
{
    const struct stock_record stock = {
        .on_hand = 9, .version = 1, .quota_count = 2, .quota_remaining = 5};
    const struct history_record row = {.op = HISTORY_QUOTA,
                                       .time_ms = 5,
                                       .has_available = true,
                                       .requested = 4,
                                       .metadata = BYTES_LITERAL("{}"),
                                       .channel = BYTES_LITERAL("app")};
    const struct warehouse_record warehouse = {.enabled = true, .position = BYTES_LITERAL("52,13")};
    struct buffer input = {0};
    write_u8(&input, 0);
    write_quotas(&input);
    finish(&input);
    purchase_counter_encode(&input, &(struct purchase_counter){.units = 2, .purge_ms = 9});
    finish(&input);
    write_u8(&input, 1); /* the format of a pool */
    write_u32(&input, 2);
    write_u32(&input, 1);
    finish(&input);
    write_order(&input);
    finish(&input);
    stock_record_encode(&input, &stock);
    finish(&input);
    history_record_encode(&input, &row);
    finish(&input);
    warehouse_record_encode(&input, &warehouse);
    finish(&input);
    lot_record_encode(&input, &(struct lot_record){.expires = 20270331, .recalled_ms = 5});
    finish(&input);
    lot_table_begin(&input, 9);
    lot_balance_write(&input, &(struct lot_balance){.lot = BYTES_LITERAL("L"), .quantity = 3});
    finish(&input);
    buffer_free(&input);
}
