/*
 * arguments.h - parses the command line: options from a table, operands, numbers, durations and
 * order lines.
 *
 * Ownership: all parsed strings point into argv, which must outlive them. A merged list is a
 * kept_text.
 *
 * Errors: a function returns false and stores a one-line message that names the invalid argument.
 * The caller adds the subcommand's name and exits with EXIT_CODE_USAGE. Nothing here prints or
 * exits.
 */
#ifndef CLUSTER_ARGUMENTS_H
#define CLUSTER_ARGUMENTS_H

#include "base/address.h"
#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"

/* The kinds of option. Each comment begins with the type of the option's `target`. */
enum option_kind {
    OPTION_END = 0,  /* terminates a table of options */
    OPTION_FLAG,     /* bool *: takes no value, such as --final */
    OPTION_TEXT,     /* const char **: 1 to `max` bytes of UTF-8 */
    OPTION_ANY_TEXT, /* const char **: like OPTION_TEXT, but may be empty */
    OPTION_NUMBER,   /* int64_t *: a number from `min` to `max` */
    OPTION_TIME,     /* int64_t *: a duration in milliseconds, from `min` to `max` */
    OPTION_CHOICE,   /* int *: an index into `choices` */
    OPTION_PAST,     /* int64_t *: a time in the past (see moment.h) */
    OPTION_FUTURE,   /* int64_t *: a time in the future */
    /* uint32_t *: a warehouse, given as a number of at least `min` or as a name. The caller
     * resolves it (see struct arguments). */
    OPTION_WAREHOUSE,
    /* size_t *: the number of times that the option is given. Each value is a text as for
     * OPTION_TEXT, and is appended to `values`. */
    OPTION_LIST,
};

/* Appends to `kept` the entries of the list `earlier` that the list `later` does not override, each
 * followed by a comma. */
typedef void (*list_merger)(struct buffer *kept, const char *earlier, const char *later);
/* The list_merger for entries without keys. */
void list_keep_all(struct buffer *kept, const char *earlier, const char *later);

/* One option. If the option is not given, `target` is not changed, so its initial value is the
 * default. */
struct command_option {
    enum option_kind kind;
    const char *name; /* the long name; "timeout" gives --timeout T and --timeout=T */
    char letter;      /* the short name; 'o' gives -o json and -ojson; 0 if none */
    void *target;
    const char *value_name; /* the placeholder in the help, such as "N"; NULL for a flag */
    const char *help;       /* a short description; the help appends the default */
    int64_t min;            /* the minimum of a number or duration */
    int64_t max; /* the maximum of a number or duration, or a text's maximum length in bytes */
    /* A NULL-terminated list. For OPTION_CHOICE, these are the allowed values. For a text option,
     * they are suggestions for shell completion. */
    const char *const *choices;
    const char *choice_hint; /* added to the error for an invalid choice; may be NULL */
    const char **values;     /* for OPTION_LIST: an array with values_max elements */
    size_t values_max;
    bool *given; /* set to true if the option is on the command line; may be NULL */
    /* For OPTION_TIME: rejects a bare number, which would be read as seconds although the user may
     * mean days. */
    bool needs_unit;
    bool may_be_months; /* for OPTION_TIME: a value such as 6m gets a warning */
    /* For an OPTION_TEXT that is a comma-separated list: if set, repeated options add up. */
    list_merger merge;
    /* Rules between options. An option counts as set if *given is true. If `given` is NULL, the
     * option counts as set if its value is not 0. */
    bool required;
    const char *
        requires;         /* the name of an option that must be set along with this one */
    const char *excludes; /* the name of an option that must not be set along with this one */
};

/* Macros for the rows of an option table. The last argument is the help text. Designated
 * initializers may follow it, as in FLAG_OPTION("split", &split, "Split the order", .requires =
 * "sources"). A target of the wrong type does not compile. */
#define OPTIONS(...) ((const struct command_option[]){__VA_ARGS__, {.kind = OPTION_END}})
/* _Generic has only one case here, so a target of any other type is a compile error. */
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
#define LIST_OPTION(name, count, array, value, bytes, ...)                                         \
    OPTION_ROW(OPTION_LIST, size_t *, name, count, .values = (array),                              \
               .values_max = sizeof(array) / sizeof *(array), .value_name = (value),               \
               .max = (bytes), .help = __VA_ARGS__)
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
#define FUTURE_OPTION(name, target, ...)                                                           \
    OPTION_ROW(OPTION_FUTURE, int64_t *, name, target, .value_name = "WHEN", .help = __VA_ARGS__)
#define WAREHOUSE_OPTION(name, target, ...)                                                        \
    OPTION_ROW(OPTION_WAREHOUSE, uint32_t *, name, target, .value_name = "W", .help = __VA_ARGS__)

/* Returns the size of the option's target in bytes, which is at most sizeof(int64_t). */
size_t option_size(const struct command_option *option);

/* The syntax of a subcommand, for the parser and the help. */
struct command_syntax {
    const char *name;     /* the subcommand's name, such as "stock set" */
    const char *operands; /* such as "SKU N"; "" if there are none */
    const char *summary;  /* a description of one or two sentences */
    const char *details;  /* further paragraphs, separated by "\n\n"; may be NULL */
    const char *examples; /* complete command lines, each ending in "\n" */
    const struct command_option *options;
    const struct command_option *common; /* the global options, which every subcommand has */
    int operands_min;
    int operands_max; /* -1 for no limit */
};

/* --help and --version, which every subcommand accepts in addition to its options. */
extern const struct command_option builtin_options[];

/* Returns the subcommand's own or global option with this name, or NULL. */
const struct command_option *syntax_find_option(const struct command_syntax *syntax,
                                                const char *name);

#define MAX_OPTIONS           48 /* in one table */
#define MAX_WAREHOUSE_OPTIONS 4

struct arguments {
    char **operands; /* in command-line order */
    int operand_count;
    bool are_operands_literal; /* all of them follow `--` */
    bool help;
    bool version;
    /* The OPTION_WAREHOUSE options that were given. The caller resolves their values, because
     * looking up a warehouse name needs a connection to the cluster. */
    struct {
        const struct command_option *option; /* NULL in unused entries */
        const char *text;
    } warehouses[MAX_WAREHOUSE_OPTIONS];
    /* One entry for each of the subcommand's own options, in the order of their table. */
    struct given_value {
        const char *text; /* the last value, or NULL */
    } values[MAX_OPTIONS];
};

/* Parses the arguments that follow the subcommand's name, and moves the operands to the front of
 * argv. Options may appear anywhere before `--`. An argument that begins with '-' and a digit is an
 * operand (a negative number). An option other than a list may be repeated only with the same
 * value, unless it is global or --actor. If --help or --version is present, nothing else is
 * checked. */
[[nodiscard]] bool arguments_parse(const struct command_syntax *syntax, int argc, char **argv,
                                   struct arguments *out, struct error *error);

/* Checks the options' `required`, `requires` and `excludes`. */
[[nodiscard]] bool arguments_check_rules(const struct command_syntax *syntax, struct error *error);

/* Sets operands_min and operands_max from the usage text. For example, "A [B]" allows 1 or 2
 * operands, and "A B..." allows 2 or more. */
void syntax_count_operands(struct command_syntax *syntax);

/* Parses a decimal integer with an optional sign and no surrounding spaces. `what` names the
 * argument in the error message. */
[[nodiscard]] bool parse_number(const char *what, const char *text, int64_t min, int64_t max,
                                int64_t *out, struct error *error);

/* Parses a duration such as 500ms, 10s, 30m, 2h, 7d or 1h30m. A bare number means seconds. */
[[nodiscard]] bool parse_duration_ms(const char *what, const char *text, int64_t min_ms,
                                     int64_t max_ms, int64_t *out_ms, struct error *error);

/* Parses a host name or IP address that other machines can connect to. `host` must not contain a
 * port. The result has the given `port`. */
[[nodiscard]] bool parse_host(const char *host, uint16_t port, struct address *out,
                              struct error *error);

/* Checks that a SKU, order id or request id consists of 1 to LIMIT_ID_BYTES bytes of UTF-8. */
[[nodiscard]] bool check_id(const char *what, struct bytes id, struct error *error);

/* An order line of the form SKU=QTY[@WAREHOUSE]. parse_line splits the text at the last '=', and
 * then at the next '@'. On success it overwrites the '=' with a NUL, which terminates `sku`. */
struct line_argument {
    const char *sku;
    int64_t quantity;
    const char *warehouse; /* a number or a name; NULL if none was given */
};
[[nodiscard]] bool parse_line(char *text, struct line_argument *out, struct error *error);

/* A lone "-" and a negative number such as "-5" are operands, not options. */
bool argument_is_option(const char *word);

#endif
