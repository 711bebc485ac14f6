/*
 * subcommand.h - how a subcommand of `holdfast` is declared.
 *
 * One declaration drives the help, the man page, shell completion, and the shared code that parses
 * the arguments, connects, sends the request and prints the result:
 *
 *     const struct subcommand stock_retire_subcommand = {
 *         .name = "stock retire",
 *         .title = "Stop selling a SKU in a warehouse",
 *         .operands = "SKU",
 *         .summary = "Retire a SKU in a warehouse, so that it is no longer sold there.",
 *         .examples = "holdfast stock retire apple\n",
 *         .options = OPTIONS(WAREHOUSE_OPTION("warehouse", &request.command.warehouse, "...")),
 *         .id = {"the SKU", &request.command.sku},
 *         .sends = HF_RETIRE_SKU,
 *     };
 *
 * Add each new subcommand to the list in subcommand_table.c. Option values are stored in `request`
 * or in static variables of the subcommand's file. The initial values of those variables are the
 * defaults.
 */
#ifndef CLUSTER_SUBCOMMAND_H
#define CLUSTER_SUBCOMMAND_H

#include "cli.h"
#include "pages.h"

struct subcommand {
    const char *name;  /* "stock set" */
    const char *title; /* one line for the overview */
    /* The operands as shown in the usage line, such as "SKU [N]...". This text also determines how
     * many operands are accepted. May be NULL. */
    const char *operands;
    /* If `operands` contains "...", the maximum number of operands. 0 means no limit. */
    int operands_max;
    const char *summary; /* see struct command_syntax, also for `details` and `examples` */
    const char *details;
    const char *examples;
    const struct command_option *options; /* may be NULL */
    /* The default of --timeout; 0 means DEFAULT_DEADLINE_MS. One call may take at most
     * LIMIT_DEADLINE_MS, so a subcommand with a longer default must spread that time over several
     * calls. Such a default is also the maximum of --timeout. */
    int64_t timeout_ms;

    /* The remaining members are optional, and take effect in this order. */

    /* If `target` is set, the first operand is validated as an id and stored there. `what` names
     * the id in error messages. */
    struct {
        const char *what;
        const char **target;
    } id;
    /* If true, the other operands have the form SKU=QTY[@WAREHOUSE], and are stored in
     * request.command.lines. */
    bool lines;
    /* Performs any further validation. Returns false after reporting a problem. */
    bool (*check)(struct cli *cli);
    /* If true, the subcommand accepts --stale and --min-index, which set `cli->reading.options`.
     * The client is also connected before the subcommand runs. */
    bool reads;
    /* For a subcommand that changes the ledger, the kind of command that it sends; otherwise 0.
     * Such a subcommand accepts --actor, --reason, --remark and --trace-id, and is allowed in a
     * batch. Unless `run` or `list` is set, `request` is sent and its result is printed. */
    hf_command_kind sends;
    const struct listing *list;   /* a paginated list to fetch and print */
    void (*run)(struct cli *cli); /* the subcommand's own code, if it needs any */
};

/* The request of the running subcommand. Its command.lines are freed when the subcommand ends. */
extern hf_request request;

/* The value of --warehouse, for a subcommand that sets `lines`. */
extern uint32_t lines_warehouse;
#define LINES_WAREHOUSE_OPTION(role)                                                               \
    WAREHOUSE_OPTION("warehouse", &lines_warehouse,                                                \
                     role " for lines that do not name one (default: 1)")

/* --force, for a subcommand that takes units out of stock. */
#define FORCE_DEPARTURE_OPTION(event)                                                              \
    FLAG_OPTION("force", &request.force,                                                           \
                "Record " event ", even if the stock is held, withheld or missing. Missing units " \
                "become a shortfall")

#define METADATA_OPTION                                                                            \
    TEXT_OPTION("metadata", &request.metadata, "JSON", LIMIT_TEXT_BYTES,                           \
                "JSON object of at most 255 bytes to record, such as '{\"till\": 7}'")

/* Runs a subcommand. argv holds the arguments that follow its name. If `collector` is not NULL, the
 * subcommand runs as part of a batch, and its request goes to the collector. */
enum exit_code subcommand_run(const struct subcommand *subcommand, int argc, char **argv,
                              const struct collector *collector);

/* Calls `callback` with the subcommand's complete syntax. The syntax is valid only during that
 * call. */
typedef void (*syntax_callback)(void *user, const struct command_syntax *syntax);
void subcommand_describe(const struct subcommand *subcommand, syntax_callback callback, void *user);

#endif
