/*
 * run_options.h - the command-line options of `chaos`.
 *
 * The strings in the options point into argv, and the workloads and nemeses point into the
 * catalogue. Both must outlive the options. An error is a single line that names the offending
 * argument. No function here prints or exits.
 */
#ifndef JEPSEN_RUN_OPTIONS_H
#define JEPSEN_RUN_OPTIONS_H

#include "base/bytes.h"
#include "schedule.h"
#include "workload.h"

#define CHAOS_NODES_MAX   9
#define CHAOS_CLIENTS_MAX 256
#define CHAOS_CHOSEN_MAX  64
/* The history is analyzed in memory, which takes about 300 bytes per operation. */
#define CHAOS_OPERATIONS_MAX INT64_C(20000000)

enum chaos_task { CHAOS_RUN, CHAOS_LIST, CHAOS_HELP };

struct chaos_options {
    enum chaos_task task;
    const struct workload *workloads[CHAOS_CHOSEN_MAX]; /* one run for each */
    uint32_t workload_count;
    const struct nemesis *nemeses[CHAOS_CHOSEN_MAX]; /* empty for a run without faults */
    uint32_t nemesis_count;
    bool all_nemeses; /* true if the nemeses were selected with "all" rather than by name */
    const struct nemesis *first[CHAOS_CHOSEN_MAX]; /* the nemeses to schedule before the others */
    uint32_t first_count;
    uint32_t node_count;
    uint32_t client_count;
    uint32_t rate; /* operations per second, summed over all clients */
    int64_t time_ms;
    int64_t extend_ms; /* limit of the extension beyond time_ms; 0: no extension */
    int64_t soak_ms;   /* duration of a soak test; 0 to run each workload once */
    uint64_t seed;
    bool seed_given;
    uint32_t narrow_mbits;    /* the bandwidth of the links of node 1; 0 if unlimited */
    bool has_tls;             /* true if nodes and clients use TLS */
    const char *planted;      /* name of the planted bug, or NULL */
    const char *program;      /* NULL for this build's holdfastd */
    const char *upgrade_from; /* the holdfastd that creates the cluster, or NULL */
    const char *disk_faults;  /* NULL for this build's library */
    const char *faketime;     /* NULL for the system's library */
    const char *store;
};

/* The available workloads and nemeses. Both lists are NULL-terminated. */
struct chaos_catalogue {
    const struct workload *const *workloads;
    const struct nemesis *const *nemeses;
};

[[nodiscard]] bool chaos_options_parse(struct chaos_options *options, int argc, char **argv,
                                       const struct chaos_catalogue *catalogue,
                                       struct error *error);
/* Returns the nemeses from which the run's schedule is made. The result points into `options`. */
struct schedule_choice chaos_options_choice(const struct chaos_options *options);
void chaos_options_help(struct buffer *out);
/* Writes the names and descriptions of all workloads and nemeses. */
void chaos_options_list(struct buffer *out, const struct chaos_catalogue *catalogue);
/* Writes the arguments that repeat a run, as in "--workload orders --seed 7 ...". */
void chaos_options_write(struct buffer *out, const struct chaos_options *options,
                         const struct workload *workload, uint64_t seed);
/* Writes the directory name for runs with these options, such as "orders-all", "orders-none" or
 * "orders-kill-one+pause-one". */
void chaos_options_name(struct buffer *out, const struct chaos_options *options,
                        const struct workload *workload);

/* Parses a duration such as 90, 90s, 2m, 1h30m or 500ms into milliseconds. Returns false if it is
 * malformed or not between `min_ms` and `max_ms`. */
[[nodiscard]] bool chaos_parse_duration(const char *text, int64_t min_ms, int64_t max_ms,
                                        int64_t *out_ms, struct error *error);

#endif
