/*
 * subcommand.h - how a subcommand of `holdfast` is declared. The help, the man page, completion and
 * the frame that parses, connects, sends and prints all work from this declaration:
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
 * List it in verbs.c. Options are stored in `request` or in static variables of the subcommand's
 * file, whose initial values are the defaults.
 */
#ifndef CLUSTER_SUBCOMMAND_H
#define CLUSTER_SUBCOMMAND_H

#include "pages.h"
#include "verb.h"

struct subcommand {
    const char *name;     /* "stock set" */
    const char *title;    /* one line for the overview */
    const char *operands; /* "SKU [N]..."; determines how many are accepted. NULL: none */
    int operands_max;     /* a limit for "..."; 0: none */
    const char *summary;  /* these three as in struct command_syntax */
    const char *details;
    const char *examples;
    const struct command_option *options; /* may be NULL */
    int64_t timeout_ms;                   /* the default of --timeout; 0: DEFAULT_DEADLINE_MS */

    /* The remaining members are optional, and take effect in this order. */

    /* The first operand, if it is present, is an id. `what` names it in errors. */
    struct {
        const char *what;
        const char **target;
    } id;
    /* The other operands are SKU=QTY[@WAREHOUSE], for request.command.lines. */
    bool lines;
    /* Validates the rest. Returns false after it has reported a problem. */
    bool (*check)(struct verb *verb);
    /* Adds --stale and --min-index, which set verb->reading.options, and connects. */
    bool reads;
    /* The kind of `request`. Adds --actor, --reason, --remark and --trace-id, and allows the
     * subcommand in a batch. Without `run`, the request is sent and its result printed. */
    hf_command_kind sends;
    const struct listing *list;
    void (*run)(struct verb *verb);
};

/* The request of the running subcommand. Its command.lines are freed afterwards. */
extern hf_request request;

/* --warehouse for a subcommand with `lines`. */
extern uint32_t lines_warehouse;
#define LINES_WAREHOUSE_OPTION(role)                                                               \
    WAREHOUSE_OPTION("warehouse", &lines_warehouse,                                                \
                     role " for lines that do not name one (default: 1)")

/* Runs a subcommand with the arguments after its name. With a collector, it is a line of a batch.
 */
enum exit_code subcommand_run(const struct subcommand *subcommand, int argc, char **argv,
                              const struct collector *collector);

/* Passes the subcommand's complete syntax to `tell`. It is valid only during that call. */
typedef void (*syntax_teller)(void *user, const struct command_syntax *syntax);
void subcommand_describe(const struct subcommand *subcommand, syntax_teller tell, void *user);

#endif
