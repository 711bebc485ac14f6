/*
 * render.h - replies as JSON, with the field names of the .proto files; tabulate.h has them as
 * tables.
 *
 * api/cli_json.py generates render_NAME(json, const hf_v1_NAME *) for every message, and
 * render_hf_NAME for some released structs. Only what differs from a message is declared here.
 */
#ifndef CLUSTER_RENDER_H
#define CLUSTER_RENDER_H

#include "render_messages.h"

/* Fields that have a meaning only if the command line asked for them. */
extern struct render_options {
    bool age;     /* --stale */
    bool promise; /* stock promise */
} render_options;

/* Adds the log index and age of a reply to the object of one of its items. */
void render_freshness(struct json *json, uint64_t log_index, int64_t age_ms);
/* GetStockResponse. It names the stock level even if that does not exist. */
void render_stock_item(struct json *json, const hf_stock_list *list, size_t at);
/* CommandResult, and the request id that the command was sent with. */
void render_result(struct json *json, const hf_result *result, const hf_v1_command_result *message);
void render_count_with_totals(struct json *json, const hf_count *count);
void render_membership(struct json *json, const hf_membership *membership);

/* Replies of one node, with its endpoint, or else an `error`. */
void render_status(struct json *json, const char *endpoint, const hf_status *status);
void render_verification(struct json *json, uint64_t node_id, const char *endpoint,
                         const hf_verification *verification, const char *error);
void render_fence(struct json *json, const char *endpoint, const hf_fence *fence);
void render_snapshot(struct json *json, const char *endpoint, const hf_snapshot *snapshot);

#endif
