/*
 * adjustment_record.c - encodes and decodes pending adjustments, which are stock changes that await
 * approval, and the META record `adjustments` that counts them. record.c has the general rules, and
 * struct adjustment_record explains the fields. The layouts follow, beginning with format 1 of an
 * adjustment.
 *
 *   adjustment   is_set u8, force u8, sku, warehouse u32, change, on_hand i64, version u64, asked,
 *                purge i64, request_id, actor, reason, remark, trace_id
 *   format 2     format 1, then from (index i64, sub u32), given, quantity i64, net_of u8,
 *                import_id, is_superseded u8
 *   format 3     format 2, then the command: length u32, bytes as in a log entry, then
 *                orders_until i64
 *   format 4     as format 3, and implies keeps_retirement
 *
 *   adjustments  last u64, waiting u32
 */
#include "ledger/record.h"
#include "record_parts.h"

#define OBSERVATION_FORMAT 2
#define COMMAND_FORMAT     3
#define RETIREMENT_FORMAT  4

/* Returns the oldest format that has all the fields that the adjustment uses. */
static uint8_t format_of(const struct adjustment_record *adjustment)
{
    if (adjustment->command.len != 0) {
        return adjustment->keeps_retirement ? RETIREMENT_FORMAT : COMMAND_FORMAT;
    }
    return adjustment->from.index != 0 ? OBSERVATION_FORMAT : RECORD_FORMAT;
}

void adjustment_record_encode(struct buffer *out, const struct adjustment_record *adjustment)
{
    write_u8(out, format_of(adjustment));
    write_u8(out, adjustment->is_set);
    write_u8(out, adjustment->force);
    write_bytes16(out, adjustment->sku);
    write_u32(out, adjustment->warehouse);
    write_i64(out, adjustment->change);
    write_i64(out, adjustment->on_hand);
    write_u64(out, adjustment->version);
    write_i64(out, adjustment->asked_ms);
    write_i64(out, adjustment->purge_ms);
    write_bytes16(out, adjustment->request_id);
    write_bytes16(out, adjustment->actor);
    write_bytes16(out, adjustment->reason);
    write_bytes16(out, adjustment->remark);
    write_bytes16(out, adjustment->trace_id);
    if (adjustment->from.index != 0) {
        write_row_link(out, adjustment->from);
        write_i64(out, adjustment->given_ms);
        write_i64(out, adjustment->quantity);
        write_u8(out, (uint8_t)adjustment->net_of);
        write_bytes16(out, adjustment->import_id);
        write_u8(out, adjustment->is_superseded);
    }
    if (adjustment->command.len != 0) {
        write_bytes32(out, adjustment->command);
        write_i64(out, adjustment->orders_until_ms);
    }
}

bool adjustment_record_decode(struct bytes value, struct adjustment_record *adjustment,
                              struct error *error)
{
    struct reader in = reader_of(value);
    *adjustment = (struct adjustment_record){0};
    uint8_t format = read_format_up_to(&in, "adjustment", RETIREMENT_FORMAT, error);
    if (format == 0) {
        return false;
    }
    adjustment->is_set = read_flag(&in);
    adjustment->force = read_flag(&in);
    adjustment->sku = read_bytes16(&in);
    adjustment->warehouse = read_u32(&in);
    adjustment->change = read_i64(&in);
    adjustment->on_hand = read_quantity(&in);
    adjustment->version = read_u64(&in);
    adjustment->asked_ms = read_time(&in);
    adjustment->purge_ms = read_time(&in);
    adjustment->request_id = read_bytes16(&in);
    adjustment->actor = read_bytes16(&in);
    adjustment->reason = read_bytes16(&in);
    adjustment->remark = read_bytes16(&in);
    adjustment->trace_id = read_bytes16(&in);
    if (format >= OBSERVATION_FORMAT) {
        adjustment->from = read_row_link(&in);
        adjustment->given_ms = read_within(&in, LIMIT_TIME_MS);
        adjustment->quantity = read_quantity(&in);
        adjustment->net_of = read_enum(&in, 0, NET_OF_ALL);
        adjustment->import_id = read_bytes16(&in);
        adjustment->is_superseded = read_flag(&in);
    }
    if (format >= COMMAND_FORMAT) {
        adjustment->keeps_retirement = format == RETIREMENT_FORMAT;
        adjustment->command = read_bytes32(&in);
        adjustment->orders_until_ms = read_within(&in, LIMIT_TIME_MS);
        in.failed = in.failed || adjustment->command.len == 0;
    }
    in.failed = in.failed || adjustment->sku.len == 0 || adjustment->sku.len > LIMIT_ID_BYTES ||
                adjustment->warehouse == 0 || adjustment->request_id.len == 0 ||
                adjustment->request_id.len > LIMIT_ID_BYTES ||
                (adjustment->change == 0 && adjustment->command.len == 0) ||
                adjustment->change > LIMIT_QUANTITY || adjustment->change < -LIMIT_QUANTITY;
    return read_end(&in, "adjustment", error);
}

void adjustments_record_encode(struct buffer *out, const struct adjustments_record *counters)
{
    write_u8(out, RECORD_FORMAT);
    write_u64(out, counters->last);
    write_u32(out, counters->waiting);
}

bool adjustments_record_decode(struct bytes value, struct adjustments_record *counters,
                               struct error *error)
{
    struct reader in = reader_of(value);
    *counters = (struct adjustments_record){0};
    if (!read_format(&in, "adjustments", error)) {
        return false;
    }
    counters->last = read_u64(&in);
    counters->waiting = read_u32(&in);
    return read_end(&in, "adjustments", error);
}
