/*
 * arguments.h - the command line: options from a table, operands, numbers, durations, order lines.
 *
 * Ownership: everything that comes out points into argv, which must outlive it.
 * Errors: one line in struct error that names the word at fault; the caller adds the verb and
 * exits with EXIT_CODE_USAGE. Nothing here prints or exits.
 */
#ifndef CLUSTER_ARGUMENTS_H
#define CLUSTER_ARGUMENTS_H

#include "base/address.h"
#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"

enum option_kind {
    OPTION_END = 0,   /* closes a table */
    OPTION_FLAG,      /* bool *: --final */
    OPTION_TEXT,      /* const char **: 1 to `max` bytes of UTF-8 */
    OPTION_ANY_TEXT,  /* the same, or empty */
    OPTION_NUMBER,    /* int64_t *: min to max */
    OPTION_TIME,      /* int64_t *, milliseconds: min to max */
    OPTION_CHOICE,    /* int *: the position in `choices` */
    OPTION_PAST,      /* int64_t *: a point in time that has passed (moment.h) */
    OPTION_AHEAD,     /* int64_t *: a point in time that is to come */
    OPTION_WAREHOUSE, /* uint32_t *: a number from min, or a name; see struct arguments */
};

/* One option. `target` is left alone when the option isn't given, so it holds the default. */
struct command_option {
    enum option_kind kind;
    const char *name; /* "timeout": --timeout T, --timeout=T */
    char letter;      /* 'o': -o json, -ojson; 0: none */
    void *target;
    const char *value_name;     /* for the help: "N"; NULL for a flag */
    const char *help;           /* in a few words; the default is told besides */
    int64_t min;                /* NUMBER, TIME */
    int64_t max;                /* NUMBER, TIME; TEXT: bytes */
    const char *const *choices; /* CHOICE: NULL-terminated */
    bool *given;                /* set when it stood on the command line; may be NULL */
    bool needs_unit; /* TIME: a bare number is refused, because the user may well mean days */
    /* Rules between options. An option counts as set if *given is, or else if its value is not 0.
     */
    bool required;
    const char *
        requires; /* the name of another option */
    const char *excludes;
};

/* Rows of an option table. The last argument is the help, which further members may follow:
 * FLAG_OPTION("split", &split, "Split the order", .requires = "sources"). A target of the wrong
 * type does not compile. */
#define OPTIONS(...) ((const struct command_option[]){__VA_ARGS__, {.kind = OPTION_END}})
/* NOLINTBEGIN(bugprone-macro-parentheses): `type` is a type */
#define OPTION_ROW(kind_, type, name_, target_, ...)                                               \
    {.kind = (kind_), .name = (name_), .target = _Generic((target_), type: (target_)), __VA_ARGS__}
/* NOLINTEND(bugprone-macro-parentheses) */
#define FLAG_OPTION(name, target, ...)                                                             \
    OPTION_ROW(OPTION_FLAG, bool *, name, target, .help = __VA_ARGS__)
#define TEXT_OPTION(name, target, value, bytes, ...)                                               \
    OPTION_ROW(OPTION_TEXT, const char **, name, target, .value_name = (value), .max = (bytes),    \
               .help = __VA_ARGS__)
#define ID_OPTION(name, target, value, ...)                                                        \
    TEXT_OPTION(name, target, value, LIMIT_ID_BYTES, __VA_ARGS__)
#define NUMBER_OPTION(name, target, value, min_, max_, ...)                                        \
    OPTION_ROW(OPTION_NUMBER, int64_t *, name, target, .value_name = (value), .min = (min_),       \
               .max = (max_), .help = __VA_ARGS__)
#define DURATION_OPTION(name, target, min_ms, max_ms, ...)                                         \
    OPTION_ROW(OPTION_TIME, int64_t *, name, target, .value_name = "TIME", .min = (min_ms),        \
               .max = (max_ms), .help = __VA_ARGS__)
#define CHOICE_OPTION(name, target, value, choices_, ...)                                          \
    OPTION_ROW(OPTION_CHOICE, int *, name, target, .value_name = (value), .choices = (choices_),   \
               .help = __VA_ARGS__)
#define PAST_OPTION(name, target, ...)                                                             \
    OPTION_ROW(OPTION_PAST, int64_t *, name, target, .value_name = "TIME", .help = __VA_ARGS__)
#define AHEAD_OPTION(name, target, ...)                                                            \
    OPTION_ROW(OPTION_AHEAD, int64_t *, name, target, .value_name = "WHEN", .help = __VA_ARGS__)
#define WAREHOUSE_OPTION(name, target, ...)                                                        \
    OPTION_ROW(OPTION_WAREHOUSE, uint32_t *, name, target, .value_name = "W", .help = __VA_ARGS__)

/* The size of the option's target in bytes; at most that of an int64_t. */
size_t option_size(const struct command_option *option);

/* A verb's syntax, as the parser and the help need it. */
struct command_syntax {
    const char *verb;     /* "stock set" */
    const char *operands; /* "SKU N"; "" where there are none */
    const char *summary;  /* what it does, in a sentence or two */
    const char *details;  /* what else is to be known, paragraphs with "\n\n" between; or NULL */
    const char *examples; /* complete command lines, each ending in "\n" */
    const struct command_option *options;
    const struct command_option *common; /* the options that every verb has */
    int operands_min;
    int operands_max; /* -1: any number */
};

/* --help and --version, which every verb has besides. */
extern const struct command_option options_always[];

#define MAX_WAREHOUSE_OPTIONS 4

struct arguments {
    char **operands; /* operand_count of them, in order */
    int operand_count;
    bool help;
    bool version;
    /* The values of OPTION_WAREHOUSE are left to the caller, because a name needs the cluster. */
    struct {
        const struct command_option *option; /* NULL at the end */
        const char *text;
    } warehouses[MAX_WAREHOUSE_OPTIONS];
};

/* Takes argv after the verb, and moves the operands to its front. Options may stand anywhere; `--`
 * ends them; a word that begins with '-' and a digit is an operand (a number). The last of repeated
 * options counts. With --help or --version nothing else is checked. */
bool arguments_parse(const struct command_syntax *syntax, int argc, char **argv,
                     struct arguments *out, struct error *error);

/* Checks the options' `required`, `requires` and `excludes`. */
bool arguments_check_rules(const struct command_syntax *syntax, struct error *error);

/* Sets operands_min and operands_max from the usage text: "A [B]" is 1 to 2, "A B..." 2 or more. */
void syntax_count_operands(struct command_syntax *syntax);

/* Decimal, with an optional sign, nothing around it; `what` names it in the error. */
bool parse_number(const char *what, const char *text, int64_t min, int64_t max, int64_t *out,
                  struct error *error);

/* 500ms, 10s, 30m, 2h, 7d, and sums such as 1h30m; a bare number counts seconds. */
bool parse_duration_ms(const char *what, const char *text, int64_t min_ms, int64_t max_ms,
                       int64_t *out_ms, struct error *error);

/* A name or an address under which others reach a host, which stands without a port: `port` is put
 * behind it. */
bool parse_host(const char *host, uint16_t port, struct address *out, struct error *error);

/* A SKU, order id or request id: 1 to LIMIT_ID_BYTES bytes of UTF-8. */
bool check_id(const char *what, struct bytes id, struct error *error);

/* SKU=QTY[@WAREHOUSE], split at the last '=', then at an '@' in the quantity. On success `text` is
 * cut at the '=' so that the SKU is a string of its own.  */
struct line_argument {
    const char *sku;
    int64_t quantity;
    const char *warehouse; /* a number or a name; NULL: none was given */
};
bool parse_line(char *text, struct line_argument *out, struct error *error);

#endif
