/*
 * command_table.c - expands the X-macro tables of command_table.h into arrays. Also determines
 * which fields of a command are set, and which ledger version the command requires. Nothing here
 * can fail.
 *
 * In names, "since" means the lowest ledger version that supports a command, field or value.
 */
#include "ledger/command.h"

/* LEDGER_FIELDS calls MAYBE for a field that has a has_NAME presence flag, and X for any other. */
const struct ledger_field ledger_fields[LEDGER_FIELD_COUNT] = {
#define X(number, name, type, member)                                                              \
    [number] = {#name, FIELD_##type, offsetof(struct ledger_command, member), 0},
#define MAYBE(number, name, type, member)                                                          \
    [number] = {#name, FIELD_##type, offsetof(struct ledger_command, member),                      \
                offsetof(struct ledger_command, has_##name)},
    LEDGER_FIELDS(X, MAYBE)
#undef X
#undef MAYBE
};

static const struct ledger_command_row rows[] = {
#define X(number, NAME, name, identity, needed, fields, ...)                                       \
    [number] = {#name, identity, needed, fields, {__VA_ARGS__}},
    LEDGER_COMMANDS(X)
#undef X
};

const struct ledger_command_row *ledger_command_row(unsigned kind)
{
    return kind < sizeof rows / sizeof rows[0] && rows[kind].name != NULL ? &rows[kind] : NULL;
}

/* ---- the fields of a command ---- */

/* Presence tests, by field type, for fields without a has_ member. */
#define HAS_ID(value)              ((value).len != 0)
#define HAS_TEXT(value)            ((value).len != 0)
#define HAS_WAREHOUSE(value)       ((value) > 1) /* 0 and 1 are both the default warehouse */
#define HAS_QUANTITY(value)        ((value) != 0)
#define HAS_CHANGE(value)          ((value) != 0)
#define HAS_NUMBER(value)          ((value) != 0)
#define HAS_VERSION(value)         ((value) != 0)
#define HAS_FLAG(value)            (value)
#define HAS_CHOICE(value)          ((value) != 0)
#define HAS_TIME(value)            ((value) != 0)
#define HAS_LINES(value)           (command->line_count != 0)
#define HAS_SOURCES(value)         ((value).count != 0)
#define HAS_COMMANDS(value)        ((value).count != 0)
#define HAS_GRANTS(value)          ((value).count != 0)
#define HAS_LIMITS(value)          ((value).count != 0)
#define HAS_PURCHASE_LIMITS(value) ((value).len != 0)
#define HAS_LOTS(value)            ((value).len != 0)
#define HAS_WAREHOUSES(value)      ((value).len != 0)

/* Returns the fields in `among` that are set in the command. The macros expand to one presence
 * test for every field. Callers pass a constant for `among`, so the compiler removes the tests
 * of all other fields. The 128-bit result is built in two 64-bit halves. Most fields are absent,
 * and __builtin_expect keeps the test of an absent field down to a comparison and a branch. */
static inline __attribute__((always_inline)) ledger_field_set
fields_among(const struct ledger_command *command, ledger_field_set among)
{
    uint64_t halves[2] = {0, 0};
#define SET_BIT_IF(number, has)                                                                    \
    if ((among & LEDGER_FIELD_BIT(number)) != 0 && __builtin_expect((has), false)) {               \
        halves[(number) / 64] |= UINT64_C(1) << (number) % 64;                                     \
    }
#define X(number, name, type, member)     SET_BIT_IF(number, HAS_##type(command->member))
#define MAYBE(number, name, type, member) SET_BIT_IF(number, command->has_##name)
    LEDGER_FIELDS(X, MAYBE)
#undef X
#undef MAYBE
#undef SET_BIT_IF
    return (ledger_field_set)halves[1] << 64 | halves[0];
}

/* Nodes call this several times for every command. Reserve and Deduct are the most frequent
 * commands, so they have fast paths that test only their own fields. */
ledger_field_set ledger_command_fields(const struct ledger_command *command, ledger_field_set among)
{
    const ledger_field_set deduct_fields = LEDGER_COMMON_FIELDS | LEDGER_FIELDS_OF_DEDUCT;
    const ledger_field_set reserve_fields = LEDGER_COMMON_FIELDS | LEDGER_FIELDS_OF_RESERVE;
    if (among == 0) {
        return 0;
    }
    if ((among & ~deduct_fields) == 0) {
        return among & fields_among(command, deduct_fields);
    }
    if ((among & ~reserve_fields) == 0) {
        return among & fields_among(command, reserve_fields);
    }
    return among & fields_among(command, LEDGER_ALL_FIELDS);
}

unsigned ledger_choice_since(unsigned field_number, unsigned value)
{
    static const struct {
        uint8_t field;
        uint8_t value;
        uint16_t since;
    } choices[] = {
#define X(name, value, since) {LEDGER_FIELD_##name, value, since},
        LEDGER_CHOICES(X)
#undef X
    };
    for (size_t i = 0; i < sizeof choices / sizeof choices[0]; i++) {
        if (choices[i].field == field_number && choices[i].value == value) {
            return choices[i].since;
        }
    }
    return LEDGER_SINCE_LATER;
}

/* The set of all fields of type CHOICE (enums). The macro adds one `| bit` term for each field. */
static const ledger_field_set choice_fields = 0
#define X(number, name, type, member) | (ledger_field_set)(FIELD_##type == FIELD_CHOICE) << (number)
    LEDGER_FIELDS(X, X)
#undef X
    ;

/* Returns the ledger version that the values of the command's CHOICE fields require. */
static unsigned choices_since(const struct ledger_command *command, ledger_field_set fields)
{
    unsigned since = 0;
    for (fields &= choice_fields; fields != 0; fields &= fields - 1) {
        unsigned number = ledger_first_field(fields);
        const char *value = (const char *)command + ledger_fields[number].offset;
        unsigned required = ledger_choice_since(number, *(const unsigned *)(const void *)value);
        since = required > since ? required : since;
    }
    return since;
}

/* Returns the highest ledger version that any command in the batch requires. */
static unsigned batch_since(const struct ledger_commands *commands)
{
    struct ledger_entry_reader reader = ledger_batch_open(commands);
    struct ledger_command_lines line_buffer = {0};
    struct ledger_command command;
    struct error ignored_error;
    unsigned since = 0;
    while (ledger_entry_next(&reader, &command, &line_buffer, &ignored_error)) {
        unsigned required =
            ledger_command_since(&command, ledger_command_fields(&command, LEDGER_ALL_FIELDS));
        since = required > since ? required : since;
    }
    ledger_command_lines_free(&line_buffer);
    return since;
}

unsigned ledger_command_since(const struct ledger_command *command, ledger_field_set fields)
{
    const struct ledger_command_row *row = ledger_command_row(command->kind);
    if (row == NULL) {
        return LEDGER_SINCE_LATER;
    }
    unsigned since = command->kind == LEDGER_BATCH ? batch_since(&command->commands)
                                                   : choices_since(command, fields);
    if (command->kind == LEDGER_SET_USER && since < ledger_grants_since(&command->grants)) {
        since = ledger_grants_since(&command->grants);
    }
    if (command->authenticated && since < LEDGER_VERSION_REQUEST_OWNERS) {
        since = LEDGER_VERSION_REQUEST_OWNERS;
    }
    bool is_negative_observation = command->kind == LEDGER_SET_STOCK && command->quantity < 0;
    if ((command->lacks_stock_role || is_negative_observation) &&
        since < LEDGER_VERSION_SIGNED_STOCK) {
        since = LEDGER_VERSION_SIGNED_STOCK;
    }
    if (command->lasting_id && since < LEDGER_VERSION_LASTING_IDS) {
        since = LEDGER_VERSION_LASTING_IDS;
    }
    /* versions[0] is the version that introduced the command, so it always applies. A later element
     * applies only if the command uses a field that was added in that version. */
    for (size_t i = 0; i < LEDGER_ROW_VERSIONS && row->versions[i].since != 0; i++) {
        if (row->versions[i].since > since && (i == 0 || (fields & row->versions[i].fields) != 0)) {
            since = row->versions[i].since;
        }
    }
    return since;
}
