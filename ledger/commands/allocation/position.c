/*
 * position.c - converts "latitude,longitude" to a point on the unit sphere, using fixed-point
 * arithmetic. See position.h.
 */
#include "commands/allocation/position.h"

#define ONE     (INT64_C(1) << 30)  /* 1.0 in fixed point */
#define HALF_PI INT64_C(1686629713) /* in fixed point */

/* Angles are in millionths of a degree. The parser ignores digits after the sixth decimal place. */
#define DEGREE      INT64_C(1000000)
#define RIGHT_ANGLE (90 * DEGREE)

/* Returns the sine of an angle from -180 to 180 degrees, in fixed point. */
static int64_t sine(int64_t angle)
{
    enum { LAST_POWER = 15 }; /* the next term of the Taylor series is below 1 / ONE */
    int64_t magnitude = angle < 0 ? -angle : angle;
    if (magnitude > RIGHT_ANGLE) {
        magnitude = 2 * RIGHT_ANGLE - magnitude;
    }
    int64_t radians = magnitude * HALF_PI / RIGHT_ANGLE;
    int64_t square = radians * radians / ONE;
    int64_t term = radians;
    int64_t sum = term;
    for (int64_t power = 3; power <= LAST_POWER; power += 2) {
        term = -term * square / ONE / (power * (power - 1));
        sum += term;
    }
    return angle < 0 ? -sum : sum;
}

static int64_t cosine(int64_t angle)
{
    return sine(RIGHT_ANGLE - (angle < 0 ? -angle : angle));
}

/* The part of a text that has not been parsed yet. */
struct cursor {
    const uint8_t *next;
    const uint8_t *end;
};

static bool skip(struct cursor *text, char character)
{
    bool matches = text->next < text->end && *text->next == (uint8_t)character;
    if (matches) {
        text->next++;
    }
    return matches;
}

static bool is_at_digit(const struct cursor *text)
{
    return text->next < text->end && *text->next >= '0' && *text->next <= '9';
}

/* Reads a decimal number of degrees. Returns false if there is none, or it exceeds +-maximum. */
static bool read_angle(struct cursor *text, int64_t maximum, int64_t *angle)
{
    bool is_negative = skip(text, '-');
    int64_t magnitude = 0;
    if (!is_at_digit(text)) {
        return false;
    }
    while (is_at_digit(text) && magnitude <= maximum) {
        magnitude = magnitude * 10 + (*text->next++ - '0') * DEGREE;
    }
    if (skip(text, '.')) {
        for (int64_t weight = DEGREE / 10; is_at_digit(text); weight /= 10) {
            magnitude += (*text->next++ - '0') * weight;
        }
    }
    *angle = is_negative ? -magnitude : magnitude;
    return magnitude <= maximum;
}

bool position_parse(struct bytes text, struct position *position)
{
    if (text.len == 0) {
        return false;
    }
    struct cursor cursor = {text.data, text.data + text.len};
    int64_t latitude;
    int64_t longitude;
    if (!read_angle(&cursor, RIGHT_ANGLE, &latitude) || !skip(&cursor, ',')) {
        return false;
    }
    (void)skip(&cursor, ' ');
    if (!read_angle(&cursor, 2 * RIGHT_ANGLE, &longitude) || cursor.next != cursor.end) {
        return false;
    }
    *position = (struct position){.x = cosine(latitude) * cosine(longitude) / ONE,
                                  .y = cosine(latitude) * sine(longitude) / ONE,
                                  .z = sine(latitude)};
    return true;
}

/* Returns the square of the straight distance, which is at most about (2 * ONE)^2 = 2^62. */
int64_t position_distance(struct position a, struct position b)
{
    return (a.x - b.x) * (a.x - b.x) + (a.y - b.y) * (a.y - b.y) + (a.z - b.z) * (a.z - b.z);
}
