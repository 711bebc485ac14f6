/* parts.c - combines several workloads into one (see parts.h). */
#include "parts.h"

#include <assert.h>
#include <stdlib.h>

struct parts *parts_open(const struct part *list, size_t count,
                         const struct workload_options *options)
{
    assert(count <= PARTS_MAX && options->part == NULL);
    struct parts *parts = memory_alloc(sizeof *parts);
    *parts = (struct parts){.list = list, .count = count};
    for (size_t i = 0; i < count; i++) {
        struct workload_options own = *options;
        own.part = list[i].name;
        parts->shared[i] = list[i].workload->open(&own);
    }
    return parts;
}

void parts_close(void *shared)
{
    struct parts *parts = shared;
    for (size_t i = 0; i < parts->count; i++) {
        parts->list[i].workload->close(parts->shared[i]);
    }
    free(parts);
}

bool parts_begin(void *shared, struct client *client, struct error *error)
{
    struct parts *parts = shared;
    for (size_t i = 0; i < parts->count; i++) {
        if (!parts->list[i].workload->begin(parts->shared[i], client, error)) {
            return false;
        }
    }
    return true;
}

void parts_step(struct parts *parts, size_t at, struct client *client, uint32_t client_number)
{
    assert(at < parts->count);
    parts->list[at].workload->step(parts->shared[at], client, client_number);
}

bool parts_end(void *shared, struct client *client, uint32_t client_number, struct error *error)
{
    struct parts *parts = shared;
    for (size_t i = 0; i < parts->count; i++) {
        if (!parts->list[i].workload->end(parts->shared[i], client, client_number, error)) {
            return false;
        }
    }
    return true;
}
