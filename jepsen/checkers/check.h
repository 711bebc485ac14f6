/*
 * check.h - the interface of all checkers.
 *
 * A checker produces a verdict, and reasons that refer to the operations involved.
 *
 *   valid    The checker found no violation.
 *   unknown  The checker ran out of time or memory, or too many operations have an unknown
 *            outcome. The run does not pass.
 *   invalid  The checker found a violation. Each reason describes one contradiction.
 *   skipped  The history contains nothing that this checker examines.
 *
 * A checker never rejects a history that a correct ledger could have produced, so it resolves any
 * uncertainty in the ledger's favour. It may therefore miss a violation, and relies on the other
 * checkers to find it.
 *
 * Ownership: a struct check owns the text of its reasons, which check_free releases. The history
 * must stay valid while the checker runs.
 */
#ifndef JEPSEN_CHECK_H
#define JEPSEN_CHECK_H

#include "history.h"

#define CHECK_REASONS           16 /* maximum reasons stored; further ones are only counted */
#define CHECK_REASON_OPERATIONS 6  /* maximum operations that one reason refers to */
#define CHECK_FACTS             24

/* In order of increasing severity. */
enum check_verdict { CHECK_SKIPPED, CHECK_VALID, CHECK_UNKNOWN, CHECK_INVALID };

struct check_reason {
    char *text;
    uint32_t operations[CHECK_REASON_OPERATIONS];
    uint32_t count;
};

/* A statistic that a checker reports, such as the number of reads that it compared. */
struct check_fact {
    const char *name; /* a static string, written as an EDN keyword */
    int64_t value;
};

struct check {
    const char *name; /* a static string */
    const struct history *history;
    enum check_verdict verdict;
    struct check_reason reasons[CHECK_REASONS]; /* only reasons for the current verdict */
    uint32_t reason_count;
    uint64_t found; /* number of reasons for this verdict, including those not stored */
    struct check_fact facts[CHECK_FACTS];
    uint32_t fact_count;
    int64_t duration_ns;
};

/* The operations that a reason refers to. NAME_NONE entries are ignored. */
struct check_named {
    uint32_t operations[CHECK_REASON_OPERATIONS];
    uint32_t count;
};
/* Builds a struct check_named from a list of operation indexes, as in CHECK_NAMES(reserve,
 * read). */
#define CHECK_NAMES(...)                                                                           \
    ((struct check_named){{__VA_ARGS__},                                                           \
                          (uint32_t)(sizeof((uint32_t[]){__VA_ARGS__}) / sizeof(uint32_t))})
#define CHECK_NAMES_NONE ((struct check_named){{0}, 0})

void check_begin(struct check *check, const char *name, const struct history *history);
/* Records that the checker found something to examine, which turns skipped into valid. */
void check_mark_examined(struct check *check);
/* These functions add a reason and raise the verdict to invalid or unknown. Descriptions of the
 * operations in `named` are appended to the message. */
void check_invalid(struct check *check, struct check_named named, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void check_unknown(struct check *check, struct check_named named, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void check_add_fact(struct check *check, const char *name, int64_t value);
/* Returns the value of a statistic that check_add_fact recorded, or 0 if there is none. */
int64_t check_fact(const struct check *check, const char *name);
const char *check_verdict_name(enum check_verdict verdict);
void check_free(struct check *check);

/* The requirements that a run must meet, and the assumptions that its checkers may make. They are
 * stored in test.edn, so that a later analysis of the run uses the same values. */
struct check_options {
    uint64_t min_operations;       /* minimum number of operations with a response */
    int64_t min_answered_permille; /* minimum share of operations with a response */
    uint64_t min_faults;           /* minimum number of faults */
    /* The minimum number of commands with a response. Unless it is 0, min_answered_permille also
     * applies to the commands alone. Clients that only read could otherwise meet both minimums. */
    uint64_t min_commands;
    /* The minimum number of buyers among the orders with a response. A buyer is a distinct purchase
     * limit key. */
    uint64_t min_buyers;
    int64_t search_limit_ms;   /* total CPU time of the linearizability search */
    int64_t recovery_limit_ms; /* maximum time from the end of a fault to a command's response */
    int64_t expiry_slack_ms;   /* how far ledger time may be ahead of the clients' clock */
    int64_t age_slack_ms;      /* clock error tolerated in the reported age of a read */
    int64_t default_ttl_ms;    /* TTL of a Reserve that does not specify one */
    uint64_t skip;             /* bit i disables checkers[i] */
};
struct check_options check_options_default(void);
/* Returns whether the shares of answered operations and commands are high enough for a verdict.
 * `enough` is the result of the checker with that name. */
bool check_shares_suffice(const struct check *enough, const struct check_options *options);

/* ---- the checkers, each in its own file ---- */

typedef void (*checker_run)(struct check *check, const struct history *history,
                            const struct check_options *options);

void check_witness(struct check *, const struct history *, const struct check_options *);
void check_linearizable(struct check *, const struct history *, const struct check_options *);
void check_oversell(struct check *, const struct history *, const struct check_options *);
void check_conservation(struct check *, const struct history *, const struct check_options *);
void check_acknowledged(struct check *, const struct history *, const struct check_options *);
void check_stale(struct check *, const struct history *, const struct check_options *);
void check_expiry(struct check *, const struct history *, const struct check_options *);
void check_transfers(struct check *, const struct history *, const struct check_options *);
void check_batches(struct check *, const struct history *, const struct check_options *);
void check_rows(struct check *, const struct history *, const struct check_options *);
void check_record(struct check *, const struct history *, const struct check_options *);
void check_counts(struct check *, const struct history *, const struct check_options *);
void check_shelf(struct check *, const struct history *, const struct check_options *);
void check_sale(struct check *, const struct history *, const struct check_options *);
void check_settings(struct check *, const struct history *, const struct check_options *);
void check_events(struct check *, const struct history *, const struct check_options *);
void check_set(struct check *, const struct history *, const struct check_options *);
void check_digests(struct check *, const struct history *, const struct check_options *);
void check_recovery(struct check *, const struct history *, const struct check_options *);
void check_enough(struct check *, const struct history *, const struct check_options *);
/* Checks the node logs, which are the files NAME.log in `directory`. */
void check_logs(struct check *check, const struct history *history, const char *directory);

/* ---- running all checkers ---- */

struct checker {
    const char *name;
    checker_run run; /* NULL for check_logs, which has a different signature */
};
extern const struct checker checkers[];
extern const uint32_t checker_count;
#define CHECKERS_MAX 24

struct analysis {
    struct check checks[CHECKERS_MAX];
    uint32_t count;
    enum check_verdict verdict; /* the worst verdict of all checks */
};
/* Runs every checker that options->skip does not disable. `logs` is the directory that contains the
 * node logs, or NULL if there are none. */
void analysis_run(struct analysis *analysis, const struct history *history, const char *logs,
                  const struct check_options *options);
/* Returns the result of the checker with this name, which must exist. */
const struct check *analysis_find(const struct analysis *analysis, const char *name);
void analysis_free(struct analysis *analysis);

#endif
