/*
 * render.h - writes replies as JSON, with the field names of the .proto files. tabulate.h formats
 * replies as tables.
 *
 * api/cli_json.py generates render_NAME(json, const hf_v1_NAME *) for every message, and
 * render_hf_NAME for some of the client library's structs. This file declares only the functions
 * whose output differs from a plain message.
 */
#ifndef CLUSTER_RENDER_H
#define CLUSTER_RENDER_H

#include "render_messages.h"

/* Selects optional fields, which are meaningful only if the command line asked for them. */
extern struct render_options {
    bool age;     /* set by --stale */
    bool promise; /* set by `stock promise` */
} render_options;

/* Adds a reply's log index, and with --stale its age, to the JSON object being written. */
void render_freshness(struct json *json, uint64_t log_index, int64_t age_ms);
/* Writes a GetStockResponse. The SKU and warehouse are included even if the stock level does not
 * exist. */
void render_stock_item(struct json *json, const hf_stock_list *list, size_t at);
/* Writes a CommandResult, with the request id that the command was sent with. */
void render_result(struct json *json, const hf_result *result, const hf_v1_command_result *message);
void render_count_with_totals(struct json *json, const hf_count *count);
void render_membership(struct json *json, const hf_membership *membership);

/* These functions write one node's endpoint, followed by its reply or by an `error` field. */
void render_status(struct json *json, const char *endpoint, const hf_status *status);
void render_verification(struct json *json, uint64_t node_id, const char *endpoint,
                         const hf_verification *verification, const char *error);
void render_fence(struct json *json, const char *endpoint, const hf_fence *fence);
void render_snapshot(struct json *json, const char *endpoint, const hf_snapshot *snapshot);

#endif
