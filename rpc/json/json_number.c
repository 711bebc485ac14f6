/*
 * json_number.c - parses JSON numbers. Integers are parsed from their digits, without floating
 * point, so 1500, 1500.0 and 1.5e3 are all exact.
 */
#include "json_number.h"

#include <float.h>
#include <math.h>
#include <stdckdint.h>
#include <stdlib.h>

/* Further digits of an exponent are ignored once it reaches this value, so it cannot overflow. */
#define EXPONENT_CAP 10000

struct integer {
    uint64_t magnitude;
    bool is_negative;
    bool overflowed; /* the magnitude overflowed 64 bits */
};

static void add_digit(struct integer *integer, uint64_t digit)
{
    if (integer->overflowed) {
        return;
    }
    integer->overflowed = ckd_mul(&integer->magnitude, integer->magnitude, UINT64_C(10)) ||
                          ckd_add(&integer->magnitude, integer->magnitude, digit);
}

/* Multiplies by 10 to the power `places`, which may be negative. Returns false if the result is not
 * an integer. */
static bool scale_by_power_of_ten(struct integer *integer, long places)
{
    for (; places > 0 && integer->magnitude != 0 && !integer->overflowed; places--) {
        add_digit(integer, 0);
    }
    for (; places < 0 && integer->magnitude != 0; places++) {
        if (integer->magnitude % 10 != 0 || integer->overflowed) {
            return false;
        }
        integer->magnitude /= 10;
    }
    return true;
}

/* Parses a valid JSON number. Returns false if it is not an integer. */
static bool parse_integer(struct bytes text, struct integer *integer)
{
    *integer = (struct integer){.is_negative = text.data[0] == '-'};
    long places = 0; /* digits after the decimal point */
    bool is_fraction = false;
    size_t i = integer->is_negative ? 1 : 0;
    for (; i < text.len && text.data[i] != 'e' && text.data[i] != 'E'; i++) {
        if (text.data[i] == '.') {
            is_fraction = true;
        } else {
            add_digit(integer, (uint64_t)(text.data[i] - '0'));
            if (is_fraction) {
                places++;
            }
        }
    }
    /* `i` is now at the 'e', or at the end of the text if there is no exponent. */
    long exponent = 0;
    bool exponent_is_negative = i + 1 < text.len && text.data[i + 1] == '-';
    i += exponent_is_negative ? 2 : 1; /* skip "e-" or "e" */
    for (; i < text.len; i++) {
        if (text.data[i] != '+' && exponent < EXPONENT_CAP) {
            exponent = exponent * 10 + (text.data[i] - '0');
        }
    }
    /* The digits were read without the decimal point. For example, 1.5e3 is 15 times 10 to the
     * power 3 - 1. */
    return scale_by_power_of_ten(integer, (exponent_is_negative ? -exponent : exponent) - places);
}

/* Returns NULL if the value fits the type, or else a description of the type's range. */
static const char *check_range(ProtobufCType type, struct integer integer)
{
    bool is_negative = integer.is_negative && integer.magnitude > 0;
    /* `max` is the largest magnitude that fits. For a signed type, a negative value can have a
     * magnitude that is larger by 1. The initial values are for int32, and also apply to enums. */
    uint64_t max = (uint64_t)INT32_MAX + (is_negative ? 1u : 0u);
    const char *range = "an integer from -2147483648 to 2147483647";
    switch (type) {
    case PROTOBUF_C_TYPE_UINT32:
    case PROTOBUF_C_TYPE_FIXED32:
        max = is_negative ? 0 : UINT32_MAX;
        range = "an integer from 0 to 4294967295";
        break;
    case PROTOBUF_C_TYPE_UINT64:
    case PROTOBUF_C_TYPE_FIXED64:
        max = is_negative ? 0 : UINT64_MAX;
        range = "an integer from 0 to 2^64-1";
        break;
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_SINT64:
    case PROTOBUF_C_TYPE_SFIXED64:
        max = (uint64_t)INT64_MAX + (is_negative ? 1u : 0u);
        range = "an integer from -2^63 to 2^63-1";
        break;
    default:
        break;
    }
    return integer.magnitude <= max && !integer.overflowed ? NULL : range;
}

const char *json_to_integer(const struct json_value *value, ProtobufCType type, uint64_t *bits)
{
    struct integer integer;
    bool is_number = value->kind == VALUE_NUMBER ||
                     (value->kind == VALUE_TEXT && json_text_is_number(value->text));
    if (!is_number || !parse_integer(value->text, &integer)) {
        return "an integer";
    }
    *bits = integer.is_negative ? 0 - integer.magnitude : integer.magnitude;
    if (type == PROTOBUF_C_TYPE_SINT32 || type == PROTOBUF_C_TYPE_SINT64) {
        /* Zigzag encoding maps 0, -1, 1, -2, ... to 0, 1, 2, 3, ... */
        *bits = *bits << 1 ^ (0 - (*bits >> 63));
    }
    return check_range(type, integer);
}

/* ---- floating point ---- */

/* Parses the three special values that JSON cannot write as numbers. */
static bool parse_non_finite(struct bytes text, double *real)
{
    static const struct {
        const char *name;
        double value;
    } names[] = {{"NaN", NAN}, {"Infinity", INFINITY}, {"-Infinity", -INFINITY}};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (bytes_equal(text, bytes_of_string(names[i].name))) {
            *real = names[i].value;
            return true;
        }
    }
    return false;
}

/* strtod uses the C locale here, because the program never sets LC_NUMERIC. */
static double parse_real(struct bytes text)
{
    char *copy = memory_alloc(text.len + 1);
    memcpy(copy, text.data, text.len);
    copy[text.len] = '\0';
    double real = strtod(copy, NULL);
    free(copy);
    return real;
}

const char *json_to_float(const struct json_value *value, ProtobufCType type, uint64_t *bits)
{
    double real = 0;
    bool is_text = value->kind == VALUE_TEXT;
    if (value->kind == VALUE_NUMBER || (is_text && json_text_is_number(value->text))) {
        real = parse_real(value->text);
        double max = type == PROTOBUF_C_TYPE_FLOAT ? (double)FLT_MAX : DBL_MAX;
        bool is_in_range = fabs(real) <= max;
        if (!is_in_range) {
            return type == PROTOBUF_C_TYPE_FLOAT ? "a number up to 3.4e38"
                                                 : "a number up to 1.7e308";
        }
    } else if (!is_text || !parse_non_finite(value->text, &real)) {
        return "a number";
    }
    if (type == PROTOBUF_C_TYPE_DOUBLE) {
        memcpy(bits, &real, sizeof real);
        return NULL;
    }
    float narrow = (float)real;
    uint32_t narrow_bits;
    memcpy(&narrow_bits, &narrow, sizeof narrow);
    *bits = narrow_bits;
    return NULL;
}
