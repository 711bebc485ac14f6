/* The rules for repeated options and missing values, for every option in the command table. */
#include "cmocka_test.h"

#include <inttypes.h>
#include <stdio.h>

#include "cli/kept_text.h"
#include "cli/subcommand.h"
#include "cli/subcommand_table.h"
#include "cli/warnings.h"

#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

struct subject {
    struct command_syntax syntax;
    const struct command_option *option;
    const char *name; /* with its dashes */
    bool is_global;
};

struct outcome {
    bool is_valid;
    bool has_warning;
    struct error error;
    int64_t number;   /* the bytes of the option's target */
    const char *text; /* the value of a text or warehouse; otherwise NULL */
};

#define EXPECT(subject, condition) expect(subject, condition, #condition)
static void expect(const struct subject *subject, bool holds, const char *condition)
{
    if (!holds) {
        fail_msg("holdfast %s %s: %s", subject->syntax.name, subject->name, condition);
    }
}

static const char *joined(const char *first, const char *second)
{
    char text[256];
    snprintf(text, sizeof text, "%s%s", first, second);
    return kept_text(text);
}

static bool is_text(const struct command_option *option)
{
    return option->kind == OPTION_TEXT || option->kind == OPTION_ANY_TEXT;
}

/* Parses the words, and then restores the option's default. */
static struct outcome parse(const struct subject *subject, const char *const *words)
{
    const struct command_option *option = subject->option;
    struct buffer messages = {0};
    struct cli cli = {.syntax = &subject->syntax, .messages = &messages};
    struct outcome outcome = {0};
    char *argv[8] = {0};
    int argc = 0;
    int64_t initial = 0;
    for (; words[argc] != NULL; argc++) {
        argv[argc] = kept_text(words[argc]);
    }
    memcpy(&initial, option->target, option_size(option));
    outcome.is_valid = arguments_parse(cli.syntax, argc, argv, &cli.arguments, &outcome.error);
    warn_about_options(&cli);
    outcome.has_warning = messages.len > 0;
    outcome.text =
        is_text(option) ? *(const char **)option->target : cli.arguments.warehouses[0].text;
    memcpy(&outcome.number, option->target, option_size(option));
    memcpy(option->target, &initial, option_size(option));
    buffer_free(&messages);
    return outcome;
}

/* Returns one of two different, valid values. */
static const char *sample(const struct command_option *option, int which)
{
    char text[32];
    switch (option->kind) {
    case OPTION_CHOICE:
        return option->choices[which];
    case OPTION_NUMBER:
    case OPTION_TIME:
        snprintf(text, sizeof text, "%" PRId64 "%s", option->min + which,
                 option->kind == OPTION_TIME ? "ms" : "");
        return kept_text(text);
    case OPTION_PAST:
        return WORDS("2020-01-10", "2020-01-11")[which];
    case OPTION_FUTURE:
        return WORDS("2099-01-10", "2099-01-11")[which];
    default:
        return WORDS("a=1", "b=2")[which];
    }
}

static bool is_one_of(const char *name, const char *const *names)
{
    while (*names != NULL && strcmp(*names, name) != 0) {
        names++;
    }
    return *names != NULL;
}

static void check_repetition(const struct subject *subject)
{
    const char *name = subject->name;
    if (subject->option->kind == OPTION_FLAG) {
        struct outcome twice = parse(subject, WORDS(name, name));
        EXPECT(subject, twice.is_valid && !twice.has_warning);
        return;
    }
    const char *first = sample(subject->option, 0);
    const char *second = sample(subject->option, 1);
    struct outcome same = parse(subject, WORDS(name, second, name, second));
    struct outcome both = parse(subject, WORDS(name, first, name, second));
    EXPECT(subject, same.is_valid && !same.has_warning);
    if (is_one_of(name, WORDS("--map", "--ignore", "--location", "--skip-rows"))) {
        EXPECT(subject, both.is_valid && strcmp(both.text, "a=1,b=2") == 0);
    } else if (subject->option->kind == OPTION_LIST) {
        EXPECT(subject, both.is_valid && both.number == 2);
    } else if (!subject->is_global && strcmp(name, "--actor") != 0) {
        EXPECT(subject, !both.is_valid && strstr(both.error.text, "is given twice") != NULL);
    } else {
        EXPECT(subject, both.is_valid && !both.has_warning);
        EXPECT(subject,
               both.text != NULL ? strcmp(both.text, second) == 0 : both.number == same.number);
    }
    if (is_one_of(name, WORDS("--map", "--location"))) {
        struct outcome again = parse(subject, WORDS(name, "a=1,b=2", name, "a=3"));
        EXPECT(subject, strcmp(again.text, "b=2,a=3") == 0);
    }
}

static void check_refused_before(const struct subject *subject, const char *word)
{
    struct outcome outcome = parse(subject, WORDS(subject->name, word));
    EXPECT(subject, !outcome.is_valid && strstr(outcome.error.text, "requires a value") != NULL);
}

static void check_missing_value(const struct subject *subject)
{
    const struct command_option *tables[] = {subject->syntax.options, subject->syntax.common};
    for (size_t i = 0; i < 2 && subject->option->kind != OPTION_FLAG; i++) {
        for (const struct command_option *next = tables[i]; next->kind != OPTION_END; next++) {
            check_refused_before(subject, joined("--", next->name));
            if (next->kind != OPTION_FLAG) {
                check_refused_before(subject, joined(joined("--", next->name), "=1"));
            }
        }
    }
    if (is_text(subject->option)) {
        struct outcome attached = parse(subject, WORDS(joined(subject->name, "=--wide")));
        struct outcome no_option = parse(subject, WORDS(subject->name, "--other"));
        EXPECT(subject, attached.is_valid && strcmp(attached.text, "--wide") == 0);
        EXPECT(subject, no_option.is_valid && strcmp(no_option.text, "--other") == 0);
    }
}

static void check_command(void *user, const struct command_syntax *syntax)
{
    size_t *count = user;
    const struct command_option *tables[] = {syntax->options, syntax->common};
    for (size_t i = 0; i < 2; i++) {
        for (const struct command_option *option = tables[i]; option->kind != OPTION_END;
             option++) {
            struct subject subject = {*syntax, option, joined("--", option->name), i == 1};
            subject.syntax.operands_min = 0;
            check_repetition(&subject);
            check_missing_value(&subject);
            kept_texts_free();
            ++*count;
        }
    }
}

static void no_option_is_dropped_silently(void **state)
{
    (void)state;
    size_t commands = 0;
    size_t options = 0;
    for (; subcommand_table[commands].subcommand != NULL; commands++) {
        subcommand_describe(subcommand_table[commands].subcommand, check_command, &options);
    }
    print_message("# %zu options of %zu commands\n", options, commands);
    assert_true(options > 1000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(no_option_is_dropped_silently)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
