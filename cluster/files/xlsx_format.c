/*
 * xlsx_format.c - see xlsx_format.h.
 *
 * A format code, such as "P-"00000, may have several sections, separated by semicolons. Only the
 * first section is used. It is split into literal characters and placeholders, and the number's
 * digits are then put into the placeholders.
 */
#include "xlsx_format.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

/* A workbook keeps 15 significant digits, so a number of this size or more may have lost some. */
#define EXACT_BELOW 1e15
/* A whole number may be shown with decimals, such as 2 shown as 2.00. Below this limit, such an id
 * is ambiguous: the decimals may belong to it, as in the numbering 1.99, 2.00. Any other whole
 * number is taken to be an article number whose column got decimals by accident. */
#define AMBIGUOUS_BELOW 1000
#define DECIMALS_MAX    15

struct pattern {
    struct token {
        char character;
        /* If true, `character` is '0' for a digit that is always shown, or '#' for an optional
         * digit. */
        bool is_placeholder;
    } tokens[XLSX_CODE_BYTES];
    size_t count;
    size_t point;       /* the index of the decimal point; `count` or more if there is none */
    size_t digits;      /* the number of placeholders before the point */
    int decimals;       /* the number of zeros after the point */
    bool is_amount;     /* true if it has thousands separators, a percent sign, an exponent or a
                           fraction */
    bool has_condition; /* true if it has a condition such as [<100] */
};

static void add_literal(struct pattern *pattern, char character)
{
    pattern->tokens[pattern->count++] = (struct token){.character = character};
}

static void add_placeholder(struct pattern *pattern, char character)
{
    if (pattern->count < pattern->point) {
        pattern->digits++;
    } else if (character == '0') {
        pattern->decimals++;
    }
    pattern->tokens[pattern->count++] = (struct token){character, true};
}

/* Adds the first element of the format code to `pattern`, and returns the element's length. An
 * element is a quoted text, a part in brackets, an escaped character, "General" or a single
 * character. */
static size_t take_element(struct pattern *pattern, const char *code)
{
    if (*code == '"' || *code == '[') {
        size_t len = 1 + strcspn(code + 1, *code == '"' ? "\"" : "]");
        for (size_t i = 1; *code == '"' && i < len; i++) {
            add_literal(pattern, code[i]);
        }
        pattern->has_condition |= *code == '[' && len > 1 && strchr("<>=", code[1]) != NULL;
        return code[len] != '\0' ? len + 1 : len;
    }
    if (strchr("\\_*", *code) != NULL && code[1] != '\0') { /* a literal, or padding */
        if (*code == '\\') {
            add_literal(pattern, code[1]);
        }
        return 2;
    }
    if (strncasecmp(code, "General", strlen("General")) == 0) {
        add_placeholder(pattern, '0');
        return strlen("General");
    }
    if (strchr("0#?", *code) != NULL) {
        add_placeholder(pattern, *code == '0' ? '0' : '#');
    } else if (strchr(",%Ee/@", *code) != NULL) {
        pattern->is_amount = true;
    } else {
        if (*code == '.' && pattern->count < pattern->point) {
            pattern->point = pattern->count;
        }
        add_literal(pattern, *code);
    }
    return 1;
}

/* Appends `number` to `shown`, formatted by the pattern. `number` must have exactly
 * pattern->decimals digits after its point. If pattern->decimals is 0, `number` has no point. */
static void fill(const struct pattern *pattern, const char *number, struct buffer *shown)
{
    size_t whole_len = strcspn(number, ".");
    const char *whole_end = number + whole_len;
    const char *decimal = *whole_end == '.' ? whole_end + 1 : whole_end;
    size_t placeholders_left = pattern->digits;
    for (size_t i = 0; i < pattern->count; i++) {
        const struct token *token = &pattern->tokens[i];
        if (!token->is_placeholder) {
            buffer_append(shown, &token->character, 1);
        } else if (i > pattern->point) {
            if (token->character == '0') {
                buffer_append(shown, decimal++, 1);
            }
        } else {
            /* The first placeholder takes all digits that the later ones have no room for. */
            placeholders_left--;
            size_t digits_left = (size_t)(whole_end - number);
            if (digits_left > placeholders_left) {
                buffer_append(shown, number, digits_left - placeholders_left);
                number = whole_end - placeholders_left;
            } else if (token->character == '0') {
                buffer_append(shown, "0", 1);
            }
        }
    }
}

enum xlsx_id_form xlsx_format_id(const char *code, double value, struct buffer *shown)
{
    struct pattern pattern = {.point = SIZE_MAX};
    char number[64];
    if (strlen(code) > XLSX_CODE_BYTES || signbit(value) || value >= EXACT_BELOW) {
        return XLSX_ID_STORED;
    }
    while (*code != '\0' && *code != ';') {
        code += take_element(&pattern, code);
    }
    if (pattern.is_amount || pattern.decimals > DECIMALS_MAX) {
        return XLSX_ID_STORED;
    }
    if (pattern.has_condition) {
        return XLSX_ID_UNCLEAR;
    }
    /* The value is whole, but the format has a decimal point. See AMBIGUOUS_BELOW. */
    if (pattern.point < pattern.count && value == floor(value)) {
        return pattern.decimals > 0 && value < AMBIGUOUS_BELOW ? XLSX_ID_UNCLEAR : XLSX_ID_STORED;
    }
    snprintf(number, sizeof number, "%.*f", pattern.decimals, value);
    /* Use the stored number if the format has no placeholder before the point, or if the format
     * would round the value. */
    if (pattern.digits == 0 || fabs(strtod(number, NULL) - value) > value / EXACT_BELOW) {
        return XLSX_ID_STORED;
    }
    fill(&pattern, number, shown);
    return XLSX_ID_SHOWN;
}
