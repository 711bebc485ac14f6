/*
 * json_input.c - parses exactly the grammar of RFC 8259, sections 2 to 7. Comments, byte order
 * marks and unpaired surrogates are rejected.
 */
#include "json_input.h"

#include "base/hex.h"
#include "base/limits.h"

static void skip(struct json_input *input, size_t len)
{
    input->left = bytes_of(input->left.data + len, input->left.len - len);
}

static void skip_whitespace(struct json_input *input)
{
    size_t len = 0;
    const struct bytes left = input->left;
    while (len < left.len && (left.data[len] == ' ' || left.data[len] == '\n' ||
                              left.data[len] == '\r' || left.data[len] == '\t')) {
        len++;
    }
    skip(input, len);
}

/* Records a syntax error, unless one is already recorded. `what` describes the expected input.
 * Always returns false. */
static bool set_syntax_error(struct json_input *input, const char *what)
{
    if (input->expected == NULL) {
        input->expected = what;
    }
    return false;
}

/* Skips whitespace and returns the next character. Returns 0 at the end of the input or after an
 * error. */
static uint8_t peek(struct json_input *input)
{
    skip_whitespace(input);
    return input->left.len > 0 && input->expected == NULL ? input->left.data[0] : 0;
}

static bool take(struct json_input *input, char c)
{
    if (peek(input) != (uint8_t)c) {
        return false;
    }
    skip(input, 1);
    return true;
}

void json_input_close(struct json_input *input)
{
    buffer_free(&input->decoded);
}

/* ---- strings ---- */

/* Consumes an escape such as "\u00e9", and returns its UTF-16 code unit, or -1 if it is invalid. */
static int32_t take_code_unit(struct json_input *input)
{
    int32_t unit = 0;
    if (input->left.len < 6 || memcmp(input->left.data, "\\u", 2) != 0) {
        return -1;
    }
    for (int i = 2; i < 6; i++) {
        int digit = hex_digit_value(input->left.data[i]);
        if (digit < 0) {
            return -1;
        }
        unit = unit << 4 | digit;
    }
    skip(input, 6);
    return unit;
}

/* Appends a code point as UTF-8: a lead byte, then continuation bytes of six bits each. */
static void append_character(struct buffer *out, uint32_t code)
{
    uint8_t *at = buffer_reserve(out, 4);
    if (code < 0x80) {
        *at++ = (uint8_t)code;
    } else if (code < 0x800) {
        *at++ = (uint8_t)(0xc0 | code >> 6);
    } else if (code < 0x10000) {
        *at++ = (uint8_t)(0xe0 | code >> 12);
        *at++ = (uint8_t)(0x80 | (code >> 6 & 63));
    } else {
        *at++ = (uint8_t)(0xf0 | code >> 18);
        *at++ = (uint8_t)(0x80 | (code >> 12 & 63));
        *at++ = (uint8_t)(0x80 | (code >> 6 & 63));
    }
    /* Every multi-byte sequence ends with the lowest six bits. */
    if (code >= 0x80) {
        *at++ = (uint8_t)(0x80 | (code & 63));
    }
    out->len = (size_t)(at - out->data);
}

static bool is_high_surrogate(int32_t unit)
{
    return unit >= 0xd800 && unit < 0xdc00;
}

static bool is_low_surrogate(int32_t unit)
{
    return unit >= 0xdc00 && unit < 0xe000;
}

/* Consumes one escape and appends its character to `decoded`. In JSON, a character above U+FFFF is
 * a surrogate pair of two escapes, and this function consumes both. */
static bool take_escape(struct json_input *input)
{
    /* Pairs of an escape letter and the character that it stands for, such as 'n' and a newline. */
    static const char letters[] = "\"\"\\\\//b\bf\fn\nr\rt\t";
    const struct bytes left = input->left;
    for (int i = 0; left.len > 1 && letters[i] != '\0'; i += 2) {
        if (left.data[1] == (uint8_t)letters[i]) {
            buffer_append(&input->decoded, &letters[i + 1], 1);
            skip(input, 2);
            return true;
        }
    }
    int32_t unit = take_code_unit(input);
    bool is_pair = is_high_surrogate(unit);
    int32_t second = is_pair ? take_code_unit(input) : 0;
    if (unit < 0 || is_low_surrogate(unit) || (is_pair && !is_low_surrogate(second))) {
        input->left = left;
        return set_syntax_error(input, "a valid escape sequence");
    }
    uint32_t code = (uint32_t)unit;
    if (is_pair) {
        /* Each surrogate holds ten bits of the code point's offset from U+10000. */
        code = 0x10000 + ((code & 0x3ff) << 10 | ((uint32_t)second & 0x3ff));
    }
    append_character(&input->decoded, code);
    return true;
}

/* Returns the number of bytes before the next quote, backslash or control character. ORs those
 * bytes into `bits`, so that the caller can detect non-ASCII text. */
static size_t plain_len(struct bytes text, uint8_t *bits)
{
    const uint8_t *at = text.data;
    const uint8_t *end = at + text.len;
    uint8_t seen = 0;
    while (at < end && *at >= 0x20 && *at != '"' && *at != '\\') {
        seen |= *at++;
    }
    *bits |= seen;
    return (size_t)(at - text.data);
}

/* Decodes the rest of a string that contains escapes. On entry, `text` is the part before the
 * first escape. On return, it is the whole decoded string. */
static bool take_rest_with_escapes(struct json_input *input, struct bytes *text, uint8_t *bits)
{
    struct buffer *decoded = &input->decoded;
    /* Earlier strings point into `decoded`, so it must never be reallocated. Decoding never
     * makes text longer, so the size of the whole input is enough. The extra 4 bytes are the
     * space that append_character reserves for each character. */
    if (decoded->data == NULL) {
        buffer_reserve(decoded, input->all.len + 4);
    }
    size_t begin = decoded->len;
    buffer_append_bytes(decoded, *text);
    while (input->left.len > 0 && input->left.data[0] == '\\') {
        if (!take_escape(input)) {
            return false;
        }
        size_t len = plain_len(input->left, bits);
        buffer_append(decoded, input->left.data, len);
        skip(input, len);
    }
    *text = bytes_of(decoded->data + begin, decoded->len - begin);
    return true;
}

/* Reads a string whose opening quote has been consumed. */
static bool take_text(struct json_input *input, struct bytes *text)
{
    const struct bytes begin = input->left;
    uint8_t bits = 0;
    *text = bytes_of(begin.data, plain_len(begin, &bits));
    skip(input, text->len);
    if (input->left.len > 0 && input->left.data[0] == '\\' &&
        !take_rest_with_escapes(input, text, &bits)) {
        return false;
    }
    if (input->left.len == 0 || input->left.data[0] != '"') {
        return set_syntax_error(input, "a closing quote");
    }
    /* Only text with a non-ASCII byte needs to be validated. */
    if (bits >= 0x80 && !bytes_is_utf8(*text)) {
        input->left = begin;
        return set_syntax_error(input, "UTF-8");
    }
    skip(input, 1);
    return true;
}

/* ---- numbers and literals ---- */

static size_t digits_len(struct bytes text, size_t at)
{
    size_t begin = at;
    while (at < text.len && text.data[at] >= '0' && text.data[at] <= '9') {
        at++;
    }
    return at - begin;
}

/* Returns the length of the JSON number at the start of the text, or 0 if there is none. */
static size_t number_len(struct bytes text)
{
    size_t at = text.len > 0 && text.data[0] == '-' ? 1 : 0;
    size_t digits = digits_len(text, at);
    /* The integer part is required, and must not have a leading zero. */
    if (digits == 0 || (digits > 1 && text.data[at] == '0')) {
        return 0;
    }
    at += digits;
    if (at < text.len && text.data[at] == '.') {
        digits = digits_len(text, at + 1);
        if (digits == 0) {
            return 0;
        }
        at += 1 + digits;
    }
    if (at < text.len && (text.data[at] == 'e' || text.data[at] == 'E')) {
        at++;
        if (at < text.len && (text.data[at] == '+' || text.data[at] == '-')) {
            at++;
        }
        digits = digits_len(text, at);
        return digits == 0 ? 0 : at + digits;
    }
    return at;
}

bool json_text_is_number(struct bytes text)
{
    return text.len > 0 && number_len(text) == text.len;
}

static bool take_literal(struct json_input *input, struct json_value *value)
{
    static const struct {
        const char *word;
        enum json_kind kind;
    } words[] = {{"true", VALUE_TRUE}, {"false", VALUE_FALSE}, {"null", VALUE_NULL}};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        size_t len = strlen(words[i].word);
        if (input->left.len >= len && memcmp(input->left.data, words[i].word, len) == 0) {
            value->kind = words[i].kind;
            skip(input, len);
            return true;
        }
    }
    return set_syntax_error(input, "a value");
}

/* ---- values ---- */

bool json_take_value(struct json_input *input, struct json_value *value)
{
    uint8_t c = peek(input);
    value->text = (struct bytes){0};
    if (c == '"') {
        value->kind = VALUE_TEXT;
        skip(input, 1);
        return take_text(input, &value->text);
    }
    if (c == '{' || c == '[') {
        value->kind = c == '{' ? VALUE_OBJECT : VALUE_LIST;
        skip(input, 1);
        return true;
    }
    size_t len = c == '-' || (c >= '0' && c <= '9') ? number_len(input->left) : 0;
    if (len == 0) {
        return take_literal(input, value);
    }
    value->kind = VALUE_NUMBER;
    value->text = bytes_of(input->left.data, len);
    skip(input, len);
    return true;
}

bool json_take_key(struct json_input *input, size_t count, struct bytes *key)
{
    if (take(input, '}')) {
        return false;
    }
    if (count > 0 && !take(input, ',')) {
        return set_syntax_error(input, "a comma or }");
    }
    if (!take(input, '"')) {
        return set_syntax_error(input, count > 0 ? "a quoted key" : "a quoted key or }");
    }
    return take_text(input, key) && (take(input, ':') || set_syntax_error(input, "a colon"));
}

bool json_take_element(struct json_input *input, size_t count)
{
    if (take(input, ']')) {
        return false;
    }
    if (count > 0 && !take(input, ',')) {
        return set_syntax_error(input, "a comma or ]");
    }
    /* A trailing comma, as in "[1,]", needs no check here. The caller's next json_take_value fails
     * on the closing bracket. */
    return input->expected == NULL;
}

/* Advances to the next member or element of a container, like json_take_key. */
static bool take_next_item(struct json_input *input, enum json_kind container, size_t count)
{
    struct bytes key;
    return container == VALUE_OBJECT ? json_take_key(input, count, &key)
                                     : json_take_element(input, count);
}

/* Skips nested values without recursion. `open` is the stack of containers that are still open. */
bool json_skip_value(struct json_input *input, const struct json_value *value)
{
    enum json_kind open[LIMIT_JSON_DEPTH];
    size_t depth = 0;
    struct json_value inner = *value;
    for (;;) {
        /* The number of items read from the innermost container. Only zero or nonzero matters:
         * it decides whether a comma must come next. */
        size_t count = 1;
        if (inner.kind == VALUE_OBJECT || inner.kind == VALUE_LIST) {
            if (depth == LIMIT_JSON_DEPTH) {
                return set_syntax_error(input, "fewer levels of nesting");
            }
            open[depth++] = inner.kind;
            count = 0;
        }
        /* Leave every container that ends here. */
        while (depth > 0) {
            if (take_next_item(input, open[depth - 1], count)) {
                break;
            }
            if (input->expected != NULL) {
                return false;
            }
            depth--;
            count = 1;
        }
        if (depth == 0) {
            return true;
        }
        if (!json_take_value(input, &inner)) {
            return false;
        }
    }
}

bool json_is_at_end(struct json_input *input)
{
    return peek(input) == 0 && input->left.len == 0 && input->expected == NULL;
}

bool json_take_end(struct json_input *input)
{
    return json_is_at_end(input) || set_syntax_error(input, "the end of the input");
}
