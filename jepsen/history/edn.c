/*
 * edn.c - a recursive-descent EDN parser, with limits on nesting depth and node count.
 *
 * The parser skips white space and comments, and the next byte then selects the kind of value. It
 * rejects bytes that cannot start a value, unterminated values, maps with an odd number of forms,
 * integers beyond 64 bits, unknown escapes, and input that exceeds a limit.
 */
#include "edn.h"

#include <stdlib.h>

#include "base/hex.h"

#define NUMBER_TEXT_BYTES 48

struct parser {
    struct edn *edn;
    const uint8_t *data;
    size_t len;
    size_t at;
    struct error *error;
};

static bool parse_error(struct parser *parser, const char *why)
{
    return error_set(parser->error, "byte %zu: %s", parser->at, why);
}

static uint32_t new_node(struct parser *parser, enum edn_kind kind)
{
    struct edn *edn = parser->edn;
    if (edn->count == edn->capacity) {
        edn->capacity = edn->capacity == 0 ? 64 : edn->capacity * 2;
        edn->nodes = memory_realloc(edn->nodes, edn->capacity * sizeof *edn->nodes);
    }
    edn->nodes[edn->count] =
        (struct edn_node){.kind = kind, .first = EDN_NONE, .next = EDN_NONE, .begin = parser->at};
    return edn->count++;
}

static bool is_space(uint8_t byte)
{
    return byte == ' ' || byte == ',' || (byte >= '\t' && byte <= '\r');
}

/* Returns whether the byte ends a name or a number. NUL is a delimiter that cannot start a value,
 * so the parser reports an error at its offset. */
static bool is_delimiter(uint8_t byte)
{
    switch (byte) {
    case '\0':
    case '(':
    case ')':
    case '[':
    case ']':
    case '{':
    case '}':
    case '"':
    case ';':
        return true;
    default:
        return is_space(byte);
    }
}

static bool read_value(struct parser *parser, unsigned depth, uint32_t *node);

/* Skips white space, commas, comments and discarded values. */
static bool skip(struct parser *parser, unsigned depth)
{
    while (parser->at < parser->len) {
        uint8_t byte = parser->data[parser->at];
        if (is_space(byte)) {
            parser->at++;
        } else if (byte == ';') {
            while (parser->at < parser->len && parser->data[parser->at] != '\n') {
                parser->at++;
            }
        } else if (byte == '#' && parser->at + 1 < parser->len &&
                   parser->data[parser->at + 1] == '_') {
            uint32_t discarded = EDN_NONE;
            parser->at += 2;
            if (!read_value(parser, depth + 1, &discarded)) {
                return false;
            }
        } else {
            return true;
        }
    }
    return true;
}

/* ---- strings ---- */

static void append_utf8(struct buffer *out, uint32_t code_point)
{
    uint8_t bytes[3];
    size_t len = 1;
    if (code_point < 0x80) {
        bytes[0] = (uint8_t)code_point;
    } else if (code_point < 0x800) {
        bytes[0] = (uint8_t)(0xc0 | code_point >> 6);
        bytes[1] = (uint8_t)(0x80 | (code_point & 0x3f));
        len = 2;
    } else {
        bytes[0] = (uint8_t)(0xe0 | code_point >> 12);
        bytes[1] = (uint8_t)(0x80 | (code_point >> 6 & 0x3f));
        bytes[2] = (uint8_t)(0x80 | (code_point & 0x3f));
        len = 3;
    }
    buffer_append(out, bytes, len);
}

/* Returns the byte that a backslash followed by `letter` stands for. */
static uint8_t unescape(uint8_t letter)
{
    switch (letter) {
    case 'n':
        return '\n';
    case 't':
        return '\t';
    case 'r':
        return '\r';
    default:
        return letter;
    }
}

static bool read_escape(struct parser *parser)
{
    struct buffer *texts = &parser->edn->texts;
    if (parser->at == parser->len) {
        return parse_error(parser, "unterminated string");
    }
    uint8_t byte = parser->data[parser->at++];
    if (byte != '\0' && strchr("\"\\ntr", byte) != NULL) {
        uint8_t value = unescape(byte);
        buffer_append(texts, &value, 1);
        return true;
    }
    if (byte != 'u' || parser->len - parser->at < 4) {
        return parse_error(parser, "invalid escape sequence");
    }
    uint32_t code_point = 0;
    for (int i = 0; i < 4; i++) {
        int digit = hex_digit_value(parser->data[parser->at++]);
        if (digit < 0) {
            return parse_error(parser, "\\u requires four hexadecimal digits");
        }
        code_point = code_point * 16 + (uint32_t)digit;
    }
    if (code_point >= 0xd800 && code_point <= 0xdfff) { /* a UTF-16 surrogate */
        return parse_error(parser, "\\u encodes a surrogate");
    }
    append_utf8(texts, code_point);
    return true;
}

static bool read_string(struct parser *parser, uint32_t *node)
{
    struct buffer *texts = &parser->edn->texts;
    *node = new_node(parser, EDN_STRING);
    size_t text = texts->len;
    parser->at++;
    for (;;) {
        size_t plain = parser->at;
        while (parser->at < parser->len && parser->data[parser->at] != '"' &&
               parser->data[parser->at] != '\\') {
            parser->at++;
        }
        buffer_append(texts, parser->data + plain, parser->at - plain);
        if (parser->at == parser->len) {
            return parse_error(parser, "unterminated string");
        }
        if (parser->data[parser->at++] == '"') {
            break;
        }
        if (!read_escape(parser)) {
            return false;
        }
    }
    parser->edn->nodes[*node].text = text;
    parser->edn->nodes[*node].text_len = texts->len - text;
    return true;
}

/* ---- numbers and names ---- */

/* Parses an integer or a float. EDN marks arbitrary precision with the suffix N on an integer and
 * M on a float. Only the integer part of a float is kept, so it must fit in an int64_t. */
static bool read_number(struct parser *parser, struct edn_node *node, struct bytes token)
{
    uint64_t number = 0;
    bool negative = token.data[0] == '-';
    bool has_sign = negative || token.data[0] == '+';
    uint64_t max_magnitude = negative ? (uint64_t)INT64_MAX + 1 : (uint64_t)INT64_MAX;
    size_t at = has_sign ? 1 : 0;
    for (; at < token.len && token.data[at] >= '0' && token.data[at] <= '9'; at++) {
        uint64_t digit = (uint64_t)(token.data[at] - '0');
        if (number > (max_magnitude - digit) / 10) {
            return parse_error(parser, "an integer beyond 64 bits");
        }
        number = number * 10 + digit;
    }
    if (at == token.len || (at + 1 == token.len && token.data[at] == 'N')) {
        node->kind = EDN_INTEGER;
        /* Negating as unsigned also works for INT64_MIN. */
        node->number = negative ? (int64_t)(0 - number) : (int64_t)number;
        return true;
    }
    char text[NUMBER_TEXT_BYTES];
    if (token.len >= sizeof text) {
        return parse_error(parser, "the number is too long");
    }
    memcpy(text, token.data, token.len);
    text[token.len] = '\0';
    char *end;
    double value = strtod(text, &end);
    bool has_decimal_suffix = *end == 'M' && end[1] == '\0';
    /* 9e18 is just below INT64_MAX. The negated form also rejects NaN. */
    if ((*end != '\0' && !has_decimal_suffix) || !(value > -9e18 && value < 9e18)) {
        return parse_error(parser, "no number");
    }
    node->kind = EDN_FLOAT;
    node->number = (int64_t)value;
    return true;
}

static bool token_is(struct bytes token, const char *text)
{
    return bytes_equal(token, bytes_of_string(text));
}

static bool read_token(struct parser *parser, uint32_t *at)
{
    *at = new_node(parser, EDN_SYMBOL);
    struct edn_node *node = &parser->edn->nodes[*at];
    size_t begin = parser->at;
    while (parser->at < parser->len && !is_delimiter(parser->data[parser->at])) {
        parser->at++;
    }
    struct bytes token = bytes_of(parser->data + begin, parser->at - begin);
    if (token.len == 0) {
        return parse_error(parser, "expected a value");
    }
    uint8_t first = token.data[0];
    /* The token is a number if its first byte after an optional sign is a digit. */
    uint8_t digit = token.len > 1 && (first == '-' || first == '+') ? token.data[1] : first;
    if (digit >= '0' && digit <= '9') {
        return read_number(parser, node, token);
    }
    if (token_is(token, "nil")) {
        node->kind = EDN_NIL;
        return true;
    }
    if (token_is(token, "true") || token_is(token, "false")) {
        node->kind = EDN_BOOL;
        node->number = token.data[0] == 't';
        return true;
    }
    if (first == ':') {
        if (token.len == 1) {
            return parse_error(parser, "a keyword without a name");
        }
        node->kind = EDN_KEYWORD;
        token = bytes_of(token.data + 1, token.len - 1);
    }
    node->text = parser->edn->texts.len;
    node->text_len = token.len;
    buffer_append_bytes(&parser->edn->texts, token);
    return true;
}

/* ---- collections ---- */

static bool read_collection(struct parser *parser, enum edn_kind kind, uint8_t closing,
                            unsigned depth, uint32_t *node)
{
    *node = new_node(parser, kind);
    uint32_t last = EDN_NONE;
    uint32_t count = 0;
    parser->at += kind == EDN_SET ? 2 : 1; /* skips "#{" or the opening bracket */
    for (;;) {
        uint32_t child = EDN_NONE;
        if (!skip(parser, depth)) {
            return false;
        }
        if (parser->at == parser->len) {
            return parse_error(parser, "unterminated collection");
        }
        if (parser->data[parser->at] == closing) {
            parser->at++;
            break;
        }
        if (!read_value(parser, depth + 1, &child)) {
            return false;
        }
        if (last == EDN_NONE) {
            parser->edn->nodes[*node].first = child;
        } else {
            parser->edn->nodes[last].next = child;
        }
        last = child;
        count++;
    }
    parser->edn->nodes[*node].count = count;
    return kind != EDN_MAP || count % 2 == 0 ||
           parse_error(parser, "a map has a key without a value");
}

/* Skips a tag such as #inst, and parses the value that follows it. */
static bool read_tagged(struct parser *parser, unsigned depth, uint32_t *node)
{
    while (parser->at < parser->len && !is_delimiter(parser->data[parser->at])) {
        parser->at++;
    }
    return read_value(parser, depth + 1, node);
}

static bool read_value(struct parser *parser, unsigned depth, uint32_t *node)
{
    if (depth > EDN_DEPTH) {
        return parse_error(parser, "nested too deep");
    }
    if (!skip(parser, depth)) {
        return false;
    }
    if (parser->at == parser->len) {
        return parse_error(parser, "a value is missing");
    }
    if (parser->edn->count == EDN_NODES) {
        return parse_error(parser, "too many values");
    }
    bool ok;
    switch (parser->data[parser->at]) {
    case '"':
        ok = read_string(parser, node);
        break;
    case '(':
        ok = read_collection(parser, EDN_LIST, ')', depth, node);
        break;
    case '[':
        ok = read_collection(parser, EDN_VECTOR, ']', depth, node);
        break;
    case '{':
        ok = read_collection(parser, EDN_MAP, '}', depth, node);
        break;
    case '#':
        ok = parser->at + 1 < parser->len && parser->data[parser->at + 1] == '{'
                 ? read_collection(parser, EDN_SET, '}', depth, node)
                 : read_tagged(parser, depth, node);
        break;
    default:
        ok = read_token(parser, node);
        break;
    }
    if (ok) {
        parser->edn->nodes[*node].end = parser->at;
    }
    return ok;
}

bool edn_parse(struct edn *edn, struct bytes input, struct error *error)
{
    struct parser parser = {edn, input.data, input.len, 0, error};
    uint32_t root = EDN_NONE;
    edn->input = input;
    edn->count = 0;
    buffer_clear(&edn->texts);
    if (!skip(&parser, 0)) {
        return false;
    }
    /* Drop the nodes of any leading discarded values, so that the root becomes node 0. */
    edn->count = 0;
    if (!read_value(&parser, 0, &root) || !skip(&parser, 0)) {
        return false;
    }
    return parser.at == parser.len || parse_error(&parser, "unexpected text after the value");
}

void edn_free(struct edn *edn)
{
    free(edn->nodes);
    buffer_free(&edn->texts);
    *edn = (struct edn){0};
}

static bool has_name(const struct edn *edn, const struct edn_node *node, const char *name,
                     size_t len)
{
    return node->kind == EDN_KEYWORD && node->text_len == len &&
           memcmp(edn->texts.data + node->text, name, len) == 0;
}

uint32_t edn_get(const struct edn *edn, uint32_t map, const char *keyword)
{
    size_t len = strlen(keyword);
    if (map == EDN_NONE || edn->nodes[map].kind != EDN_MAP) {
        return EDN_NONE;
    }
    /* Keys and values alternate among the children, so the next key is two siblings ahead. */
    for (uint32_t key = edn->nodes[map].first; key != EDN_NONE;
         key = edn->nodes[edn->nodes[key].next].next) {
        if (has_name(edn, &edn->nodes[key], keyword, len)) {
            return edn->nodes[key].next;
        }
    }
    return EDN_NONE;
}

bool edn_is_keyword(const struct edn *edn, uint32_t node, const char *keyword)
{
    return has_name(edn, &edn->nodes[node], keyword, strlen(keyword));
}

struct bytes edn_raw(const struct edn *edn, uint32_t node)
{
    return bytes_of(edn->input.data + edn->nodes[node].begin,
                    edn->nodes[node].end - edn->nodes[node].begin);
}
