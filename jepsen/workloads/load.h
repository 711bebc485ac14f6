/*
 * load.h - the clients of a run. Each client has a thread that executes workload steps, either as
 * fast as the cluster responds or at a limited rate. The calls are made in this order:
 *
 *     load_open -> load_begin -> load_start ... load_stop -> load_end -> load_close
 *
 * There are three phases:
 * 1. In load_begin, one client sets up the workload.
 * 2. From load_start to load_stop, all clients execute steps. The recorder is flushed every second.
 * 3. In load_end, each client reads its share of the final state for the checkers.
 *
 * The first and last phases need a healthy cluster. Each phase has its own threads, but a client
 * lives from its first phase until load_close.
 *
 * Every thread first calls `enter`, if it is set, to move into the network namespace of its
 * client's host. The library's threads and sockets are created after that, and so belong to the
 * same namespace.
 *
 * The call that ends a phase reports any error from `enter`, from opening a client, or from the
 * workload's `begin` or `end`. An unanswered request during the steps is not an error. Only one
 * thread may control a load. There can be at most LOAD_CLIENTS clients.
 */
#ifndef JEPSEN_LOAD_H
#define JEPSEN_LOAD_H

#include "workload.h"

#define LOAD_CLIENTS 256

/* How one client uses the cluster. */
struct load_role {
    uint32_t host;       /* clients on one host may share a handle (handles.h) */
    bool resends;        /* as in struct handle_options */
    bool ignores_hints;  /* as in struct handle_options */
    bool only_reads;     /* its steps are workload.read, which must not be NULL */
    uint32_t timeout_ms; /* timeout of each call; 0 for that of the load */
};

struct load_options {
    const struct workload *workload;
    struct recorder *recorder;
    /* Returns the endpoints for a client, as "host:port,...". The string is copied. The client's
     * thread calls this before each step, because the membership may have changed. */
    const char *(*endpoints)(void *context, uint32_t client_number);
    struct load_role (*role)(void *context, uint32_t client_number);
    bool (*enter)(void *context, uint32_t host, struct error *error); /* may be NULL */
    /* Called by the thread of a client that only reads, after each step. May be NULL. */
    void (*count_reads)(void *context, uint32_t client_number, uint64_t sent, uint64_t answered);
    void *context;
    uint32_t client_count;
    uint32_t stock_count; /* number of SKUs; 0 for the workload's default */
    uint32_t rate; /* limit on operations per second over all clients; 0 for the workload's limit */
    uint32_t timeout_ms; /* default timeout of each call */
    const hf_tls *tls;   /* NULL for plaintext; must outlive the load */
    uint64_t seed;
};

struct load;

/* Creates a load. Returns NULL if an option is out of range. */
struct load *load_open(const struct load_options *options, struct error *error);
[[nodiscard]] bool load_begin(struct load *load, struct error *error);
/* Starts the clients. Returns false, with no client running, if a thread cannot be created. */
[[nodiscard]] bool load_start(struct load *load, struct error *error);
/* Stops the clients, and waits for their current steps to complete. */
[[nodiscard]] bool load_stop(struct load *load, struct error *error);
[[nodiscard]] bool load_end(struct load *load, struct error *error);
void load_close(struct load *load);

/* Returns the number of operations that all clients have recorded so far. Thread-safe. */
uint64_t load_operations(const struct load *load);
/* Returns how the commands of all clients have travelled so far. Thread-safe. */
struct client_traffic load_traffic(const struct load *load);

#endif
