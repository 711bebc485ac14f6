/*
 * render.h - what the client library hands out, as JSON with the proto's field names; tabulate.h
 * has it for people. Every field that has no presence in the proto is always written, timestamps
 * and sub-messages only where they are set.
 */
#ifndef CLUSTER_RENDER_H
#define CLUSTER_RENDER_H

#include <holdfast/holdfast.h>

#include "json.h"

/* The `age` of an answer, if it is asked for: a Duration, as protobuf writes it in JSON, "0.151s".
 */
void render_age(struct json *json, bool with_age, int64_t age_ms);
/* A JSON object each; text NULL reads as "". */
void render_stock(struct json *json, const hf_stock *stock, const hf_stock_details *details);
/* One of a list's. `with_age`: it was read as HF_STALE. */
void render_stock_item(struct json *json, const hf_stock_item *item, const hf_stock_list *list,
                       bool with_age);
/* Where an order's lines were placed, and for what it waits: the library tells it of a result, or
 * of each of several, by functions of their own. */
struct result_parts {
    const hf_line *placed;
    size_t placed_count;
    const hf_line *backordered;
    size_t backordered_count;
    const hf_count_totals *count; /* NULL: nothing; so it is of each of several */
    uint64_t adjustment;          /* by which it waits for another person, or has waited; 0: no */
};
void render_result(struct json *json, const hf_result *result, const struct result_parts *parts);
void render_availability(struct json *json, const hf_availability *availability, bool with_age);
void render_listed_order(struct json *json, const hf_order *order);
void render_order(struct json *json, const hf_order *order, bool with_age);
void render_adjustment(struct json *json, const hf_adjustment *adjustment);
void render_transfer(struct json *json, const hf_transfer *transfer);
void render_count(struct json *json, const hf_count *count);
void render_counted_line(struct json *json, const hf_counted_line *line);
void render_warehouse(struct json *json, const hf_warehouse *warehouse);
/* stock NULL: it stands elsewhere. */
void render_history_row(struct json *json, const hf_stock_key *stock, const hf_history_row *row,
                        const hf_history_details *details);
void render_stock_sums(struct json *json, const hf_stock_movements *sums);
void render_past_stock(struct json *json, const hf_past_stock *stock);
void render_status(struct json *json, const char *endpoint, const hf_status *status);
void render_membership(struct json *json, const hf_membership *membership);
/* RaiseLedgerVersionResponse. */
void render_upgrade(struct json *json, const hf_upgrade *upgrade);
void render_leadership(struct json *json, const hf_leadership *leadership);
/* error: why there is none; else NULL. */
void render_verification(struct json *json, uint64_t node_id, const char *endpoint,
                         const hf_verification *verification, const char *error);

void render_snapshot(struct json *json, const char *endpoint, const hf_snapshot *snapshot);

#endif
