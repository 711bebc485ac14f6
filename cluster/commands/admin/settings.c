/*
 * settings.c - `holdfast settings`: shows or changes the ledger's settings.
 *
 * The cluster reports the name, type and range of each setting. The command uses them to parse the
 * new values, and to report mistakes before it sends any change.
 */
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/amount.h"
#include "cli/change.h"
#include "cli/hint.h"
#include "cli/spelling.h"
#include "cli/subcommand.h"
#include "cli/warnings.h"
#include "output/json.h"
#include "output/readable.h"
#include "output/table.h"

/* ---- showing ---- */

/* Formats a value. For some settings, 0 has a special meaning, and setting->zero is the word for
 * it, such as "forever". */
static const char *value_text(const hf_setting *setting, int64_t value, char out[READABLE_BYTES])
{
    if (value == 0 && setting->zero[0] != '\0') {
        snprintf(out, READABLE_BYTES, "%s", setting->zero);
    } else if (setting->kind == HF_SETTING_DURATION) {
        amount_print((uint64_t)value, amount_ms, out, READABLE_BYTES);
    } else if (setting->kind == HF_SETTING_SWITCH) {
        snprintf(out, READABLE_BYTES, "%s", value != 0 ? "yes" : "no");
    } else {
        readable_number(value, out);
    }
    return out;
}

static void print_table(const hf_settings *settings)
{
    /* In a heading, '+' shows the column only with --wide, '>' aligns it to the right, and '~'
     * wraps its text. */
    static const char *const headings[] = {"SETTING", ">VALUE", ">DEFAULT", "+>MIN",
                                           "+>MAX",   "~",      NULL};
    struct table table;
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < settings->count; i++) {
        const hf_setting *setting = &settings->items[i];
        const int64_t values[] = {setting->value, setting->default_value, setting->least,
                                  setting->most};
        bool is_switch = setting->kind == HF_SETTING_SWITCH;
        table_text(&table, setting->name);
        for (size_t k = 0; k < sizeof values / sizeof values[0]; k++) {
            char text[READABLE_BYTES];
            /* The MIN and MAX columns stay empty for an on/off setting. */
            bool is_bound = k >= 2;
            table_text(&table, is_switch && is_bound ? "" : value_text(setting, values[k], text));
        }
        table_text(&table, setting->about);
    }
    table_end(&table);
    if (settings->changed_at_ms != 0) {
        char time[READABLE_BYTES];
        struct buffer line = {0};
        buffer_printf(&line, "last changed %s", readable_time(settings->changed_at_ms, time));
        if (settings->actor[0] != '\0') {
            buffer_printf(&line, " by ");
            append_name(&line, bytes_of_string(settings->actor));
        }
        cli_print_line(&line);
        buffer_free(&line);
    }
}

static void print_json(const hf_settings *settings)
{
    for (size_t i = 0; i < settings->count; i++) {
        PRINT_JSON(render_hf_setting, &settings->items[i]);
    }
}

/* ---- changing ---- */

static const hf_setting *find_setting(const hf_settings *settings, const char *name)
{
    for (size_t i = 0; i < settings->count; i++) {
        if (strcmp(settings->items[i].name, name) == 0) {
            return &settings->items[i];
        }
    }
    return NULL;
}

static bool fail_unknown_setting(const hf_settings *settings, const char *name, struct error *error)
{
    struct spelling spelling = spelling_of(name);
    const char *nearest = NULL;
    for (size_t i = 0; i < settings->count; i++) {
        const char *known = settings->items[i].name;
        if (spelling_try_word(&spelling, known)) {
            nearest = known;
        }
    }
    return nearest != NULL
               ? error_set(error, "unknown setting \"%.80s\"; did you mean %s?", name, nearest)
               : error_set(error, "unknown setting \"%.80s\"", name);
}

static bool parse_switch(const char *name, const char *text, int64_t *value, struct error *error)
{
    bool on = strcmp(text, "yes") == 0 || strcmp(text, "on") == 0 || strcmp(text, "1") == 0;
    bool off = strcmp(text, "no") == 0 || strcmp(text, "off") == 0 || strcmp(text, "0") == 0;
    *value = on;
    return on || off || error_set(error, "%s must be yes or no, not \"%s\"", name, text);
}

/* Parses a duration, and requires a unit unless the value is 0. Command-line options read a bare
 * number as seconds. That would be risky for a setting: the user probably means minutes or days,
 * and the mistake would affect all orders. */
static bool parse_duration_setting(const hf_setting *setting, const char *text, int64_t *value,
                                   struct error *error)
{
    bool has_unit = text[strspn(text, "0123456789")] != '\0';
    if (!has_unit && strtoll(text, NULL, 10) != 0) {
        return error_set(error, "%s: %.20s needs a unit: %.20ss, %.20sm, %.20sh or %.20sd",
                         setting->name, text, text, text, text, text);
    }
    return parse_duration_ms(setting->name, text, setting->least, setting->most, value, error);
}

static bool parse_value(const hf_setting *setting, const char *text, int64_t *value,
                        struct error *error)
{
    bool has_zero_keyword = setting->zero[0] != '\0';
    if (has_zero_keyword && (strcmp(text, setting->zero) == 0 || strcmp(text, "0") == 0)) {
        *value = 0;
        return true;
    }
    if (setting->kind == HF_SETTING_SWITCH) {
        return parse_switch(setting->name, text, value, error);
    }
    bool is_valid =
        setting->kind == HF_SETTING_DURATION
            ? parse_duration_setting(setting, text, value, error)
            : parse_number(setting->name, text, setting->least, setting->most, value, error);
    if (is_valid) {
        return true;
    }
    if (has_zero_keyword && isalpha((unsigned char)*text)) {
        size_t len = strlen(error->text);
        snprintf(error->text + len, sizeof error->text - len, "; it also accepts %s",
                 setting->zero);
    }
    return false;
}

/* Parses NAME=VALUE. Modifies `word` in place. */
static bool parse_change(const struct cli *cli, const hf_settings *settings, char *word,
                         hf_setting_value *change, struct error *error)
{
    char *equals = strchr(word, '=');
    if (equals == NULL) {
        return error_set(error,
                         "\"%.80s\" is not of the form NAME=VALUE, such as default_ttl=15m; to "
                         "show all settings, omit the arguments",
                         word);
    }
    *equals = '\0';
    for (char *c = word; *c != '\0'; c++) {
        if (*c == '-') { /* also accept "default-ttl" for default_ttl */
            *c = '_';
        }
    }
    const hf_setting *setting = find_setting(settings, word);
    if (setting == NULL) {
        return fail_unknown_setting(settings, word, error);
    }
    change->name = setting->name;
    if (strcmp(setting->name, "history_retention") == 0) {
        warn_about_minutes(cli, setting->name, equals + 1);
    }
    return parse_value(setting, equals + 1, &change->value, error);
}

/* Returns false if the change shortens history_retention, and reports that --remove-history is
 * required. The confirmation is needed because older history would be deleted immediately and
 * permanently. */
static bool check_history_kept(struct cli *cli, const hf_settings *settings,
                               const hf_setting_value *change)
{
    for (size_t i = 0; i < settings->count; i++) {
        const hf_setting *setting = &settings->items[i];
        /* parse_change took change->name from this list, so comparing the pointers finds the
         * changed setting.
         * A retention of 0 means forever. A change to 0 is therefore never shorter, and a change
         * from 0 to another value always is. */
        bool is_shorter = strcmp(change->name, "history_retention") == 0 &&
                          setting->name == change->name && change->value != 0 &&
                          (setting->value == 0 || change->value < setting->value);
        if (is_shorter) {
            char age[READABLE_BYTES];
            return cli_fail(cli, EXIT_CODE_USAGE,
                            "this would permanently delete history older than %s; to confirm, use "
                            "--remove-history",
                            value_text(setting, change->value, age));
        }
    }
    return true;
}

/* Appends the operand that restores the setting's value. Its text needs no quoting in a shell. */
static void append_operand(struct buffer *operands, const hf_setting *setting)
{
    char text[READABLE_BYTES];
    if (setting->kind == HF_SETTING_NUMBER && setting->value != 0) {
        snprintf(text, sizeof text, "%" PRId64, setting->value); /* without separators */
    } else {
        value_text(setting, setting->value, text);
    }
    buffer_printf(operands, "%s%s=%s", operands->len > 0 ? " " : "", setting->name, text);
}

/* Reads the settings again and prints the old and new value of each changed one, so that the user
 * notices a mistake at once, and then the command that reverts the change. This output is optional:
 * if the read fails, nothing is printed. */
static void print_changes(struct cli *cli, const hf_settings *before,
                          const hf_setting_value *changes, size_t count)
{
    hf_settings *after;
    struct buffer line = {0};
    struct buffer operands = {0};
    hf_verdict verdict = CLI_CALL(cli, hf_get_settings(cli->client, NULL, &after));
    for (size_t i = 0; verdict == HF_OK && i < count; i++) {
        char old_text[READABLE_BYTES];
        char new_text[READABLE_BYTES];
        const hf_setting *old = find_setting(before, changes[i].name);
        const hf_setting *new = find_setting(after, changes[i].name);
        if (old == NULL || new == NULL) {
            continue;
        }
        buffer_printf(&line, "%s: ", new->name);
        if (old->value != new->value) {
            buffer_printf(&line, "%s -> ", value_text(old, old->value, old_text));
            append_operand(&operands, old);
        }
        buffer_printf(&line, "%s%s", value_text(new, new->value, new_text),
                      old->value == new->value ? " (unchanged)" : "");
        cli_print_line(&line);
    }
    if (operands.len > 0) {
        buffer_printf(&line, "to revert: %s",
                      hint_command("settings", HINT_OPERANDS(NULL), "%.*s", (int)operands.len,
                                   (const char *)operands.data));
        cli_print_line(&line);
    }
    buffer_free(&operands);
    buffer_free(&line);
    hf_free(after);
}

static void change_settings(struct cli *cli, const hf_settings *settings, bool may_remove_history)
{
    size_t count = (size_t)cli->arguments.operand_count;
    hf_setting_value *changes = memory_zalloc(count * sizeof *changes);
    struct error error;
    bool good = true;
    for (size_t i = 0; good && i < count; i++) {
        good = parse_change(cli, settings, cli->arguments.operands[i], &changes[i], &error);
    }
    bool is_confirmed = true;
    if (good && !may_remove_history && cli_is_interactive(cli)) {
        for (size_t i = 0; is_confirmed && i < count; i++) {
            is_confirmed = check_history_kept(cli, settings, &changes[i]);
        }
    }
    if (good && is_confirmed) {
        request.settings = changes;
        request.setting_count = count;
        change_run_request(cli, &request);
        if (cli->exit_code == EXIT_CODE_DONE && cli->output == OUTPUT_TABLE) {
            print_changes(cli, settings, changes, count);
        }
    } else if (!good) {
        cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
    }
    free(changes);
}

/* ---- the subcommand ---- */

static bool may_remove_history;

static void run_settings(struct cli *cli)
{
    hf_settings *settings;
    hf_verdict verdict =
        CLI_CALL(cli, hf_get_settings(cli->client, &cli->reading.options, &settings));
    if (verdict != HF_OK) {
        cli_fail_call(cli, verdict, settings->message, NULL);
    } else if (cli->arguments.operand_count > 0) {
        request.command.kind = HF_CHANGE_SETTINGS;
        change_settings(cli, settings, may_remove_history);
    } else {
        if (cli->output == OUTPUT_JSON) {
            print_json(settings);
        } else {
            print_table(settings);
        }
        cli_record_reply(cli, settings->log_index, settings->age_ms);
    }
    hf_free(settings);
}

const struct subcommand settings_subcommand = {
    .name = "settings",
    .title = "Show or change ledger settings",
    .operands = "[NAME=VALUE]...",
    .summary = "Show the ledger settings, or change the given ones.",
    .details =
        "--wide adds the minimum and maximum of each setting.\n\n"
        "Values look like default_ttl=1h, order_retention=365d, largest_adjustment=10000 or "
        "history_retention=forever. Durations need a unit. A change takes effect on all nodes "
        "at the same log index. Existing holds keep their expiry. Shortening history_retention "
        "permanently deletes older history.",
    .examples = "holdfast settings\n"
                "holdfast settings default_ttl=15m\n",
    .options = OPTIONS(
        FLAG_OPTION(
            "remove-history", &may_remove_history,
            "Confirm that a shorter history_retention deletes older history (scripts do not "
            "need this option)"),
        TEXT_OPTION("actor", &request.command.actor, "NAME", LIMIT_TEXT_BYTES,
                    "Actor to record (default: $HOLDFAST_ACTOR, then $USER)"),
        TEXT_OPTION("reason", &request.command.reason, "REASON", LIMIT_TEXT_BYTES,
                    "With read_only=yes, the reason returned to refused clients")),
    .reads = true,
    .run = run_settings,
};
