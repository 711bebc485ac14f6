/*
 * parts.h - combines several workloads into one. Each part has its own SKUs and orders, so the
 * uncertainty that one part causes does not weaken the checks of another.
 */
#ifndef JEPSEN_PARTS_H
#define JEPSEN_PARTS_H

#include "workload.h"

#define PARTS_MAX 8

struct part {
    const struct workload *workload;
    const char *name; /* tag in the names of the workload's SKUs and orders */
};

struct parts {
    const struct part *list;
    size_t count;
    void *shared[PARTS_MAX]; /* the shared state of each workload in `list` */
};

/* Opens each workload. `list` must outlive the result. */
struct parts *parts_open(const struct part *list, size_t count,
                         const struct workload_options *options);
/* Executes one step of the part with index `at`. */
void parts_step(struct parts *parts, size_t at, struct client *client, uint32_t client_number);

/* ---- callbacks for struct workload, where `shared` is the struct parts ---- */

void parts_close(void *shared);
/* Sets up the parts in the order of their list. */
[[nodiscard]] bool parts_begin(void *shared, struct client *client, struct error *error);
/* Does the final reads. Each client reads a share of every part's state. */
[[nodiscard]] bool parts_end(void *shared, struct client *client, uint32_t client_number,
                             struct error *error);

#endif
