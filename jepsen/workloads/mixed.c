/*
 * mixed.c - runs several workloads at once, each with its own clients, SKUs and orders. It gives
 * broad coverage when there is time for only one run.
 */
#include <stdlib.h>

#include "workload.h"

extern const struct workload workload_backorders;
extern const struct workload workload_counts;
extern const struct workload workload_events;
extern const struct workload workload_orders;
extern const struct workload workload_settings;

/* The settings workload comes last, because its limits would otherwise apply while the other
 * workloads set their initial stock. */
static const struct part {
    const struct workload *workload;
    const char *name; /* tag in the names of the workload's SKUs and orders */
} parts[] = {
    {&workload_orders, "o"}, {&workload_backorders, "w"}, {&workload_counts, "t"},
    {&workload_events, "n"}, {&workload_settings, "s"},
};
#define PARTS (sizeof parts / sizeof *parts)

/* The shared state is an array that holds the shared state of each workload in `parts`. */
static void *mixed_open(const struct workload_options *options)
{
    void **shared = memory_alloc(PARTS * sizeof *shared);
    for (size_t i = 0; i < PARTS; i++) {
        struct workload_options own = *options;
        own.part = parts[i].name;
        shared[i] = parts[i].workload->open(&own);
    }
    return shared;
}

static void mixed_close(void *shared)
{
    for (size_t i = 0; i < PARTS; i++) {
        parts[i].workload->close(((void **)shared)[i]);
    }
    free(shared);
}

static bool mixed_begin(void *shared, struct client *client, struct error *error)
{
    for (size_t i = 0; i < PARTS; i++) {
        if (!parts[i].workload->begin(((void **)shared)[i], client, error)) {
            return false;
        }
    }
    return true;
}

static void mixed_step(void *shared, struct client *client, uint32_t client_number)
{
    size_t own = client_number % PARTS;
    parts[own].workload->step(((void **)shared)[own], client, client_number);
}

/* Does the final reads. Each client reads a share of every workload's state. */
static bool mixed_end(void *shared, struct client *client, uint32_t client_number,
                      struct error *error)
{
    for (size_t i = 0; i < PARTS; i++) {
        if (!parts[i].workload->end(((void **)shared)[i], client, client_number, error)) {
            return false;
        }
    }
    return true;
}

const struct workload workload_mixed = {
    .name = "mixed",
    .help = "orders, backorders, counts, events and settings at the same time",
    .open = mixed_open,
    .close = mixed_close,
    .begin = mixed_begin,
    .step = mixed_step,
    .end = mixed_end,
};
