/*
 * mixed.c - runs several workloads at once, each with its own clients, SKUs and orders. It gives
 * broad coverage when there is time for only one run.
 */
#include "parts.h"

extern const struct workload workload_backorders;
extern const struct workload workload_counts;
extern const struct workload workload_events;
extern const struct workload workload_orders;
extern const struct workload workload_settings;

/* The settings workload comes last, because its limits would otherwise apply while the other
 * workloads set their initial stock. */
static const struct part parts[] = {
    {&workload_orders, "o"}, {&workload_backorders, "w"}, {&workload_counts, "t"},
    {&workload_events, "n"}, {&workload_settings, "s"},
};
#define PARTS (sizeof parts / sizeof *parts)

static void *mixed_open(const struct workload_options *options)
{
    return parts_open(parts, PARTS, options);
}

static void mixed_step(void *shared, struct client *client, uint32_t client_number)
{
    parts_step(shared, client_number % PARTS, client, client_number);
}

const struct workload workload_mixed = {
    .name = "mixed",
    .help = "orders, backorders, counts, events and settings at the same time",
    .open = mixed_open,
    .close = parts_close,
    .begin = parts_begin,
    .step = mixed_step,
    .end = parts_end,
};
