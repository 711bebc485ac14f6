/* node_internal.h - the functions that the files behind node.h share. */
#ifndef NODE_NODE_INTERNAL_H
#define NODE_NODE_INTERNAL_H

#include "node.h"

/* Returns the monotonic time. */
static inline uint64_t node_now_ms(void)
{
    return uv_hrtime() / 1000000;
}

/* node_env.c */
[[nodiscard]] bool node_open_core(struct node *node, struct error *error);

/* node_server.c */
[[nodiscard]] bool node_open_server(struct node *node, struct error *error);
void node_set_tracing(struct node *node);

/* node_loop.c */
/* Opens the log writer and starts the replica. */
[[nodiscard]] bool node_start_core(struct node *node, struct error *error);
/* Starts the timers, and the work at the end of each event-loop iteration. */
void node_start_loop(struct node *node);

/* node_health.c */
void node_publish_health(struct node *node, bool serving);
void node_update_health(struct node *node);

/* node_stop.c */
void node_begin_drain(struct node *node);
void node_part_closed(void *context);

#endif
