/*
 * readable.c - see readable.h. A time outside the calendar's range can come only from a faulty
 * server, and is printed as a raw number.
 */
#include "readable.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/* Copies a formatted number, and inserts thousands separators into its integer part. */
static const char *group_thousands(const char *digits, char out[READABLE_BYTES])
{
    size_t whole = strcspn(digits, ".");
    size_t first = digits[0] == '-' ? 1 : 0; /* the position of the first digit */
    size_t len = 0;
    for (size_t i = 0; digits[i] != '\0' && len + 2 < READABLE_BYTES; i++) {
        /* Put a comma before this digit if the number of digits left in the integer part is a
         * multiple of three. The first digit never gets one. */
        if (i > first && i < whole && (whole - i) % 3 == 0) {
            out[len++] = ',';
        }
        out[len++] = digits[i];
    }
    out[len] = '\0';
    return out;
}

const char *readable_number(int64_t number, char out[READABLE_BYTES])
{
    char digits[24];
    snprintf(digits, sizeof digits, "%" PRId64, number);
    return group_thousands(digits, out);
}

const char *readable_plural(uint64_t number, const char *one, const char *many)
{
    return number == 1 ? one : many;
}

const char *readable_decimal(double number, int digits, char out[READABLE_BYTES])
{
    char text[READABLE_BYTES];
    snprintf(text, sizeof text, "%.*f", digits, number);
    return group_thousands(text, out);
}

const char *readable_size(uint64_t bytes, char out[READABLE_BYTES])
{
    static const char *const units[] = {"B", "KiB", "MiB", "GiB", "TiB"};
    size_t unit = 0;
    double value = (double)bytes;
    while (value >= 1024 && unit + 1 < sizeof units / sizeof units[0]) {
        value /= 1024;
        unit++;
    }
    snprintf(out, READABLE_BYTES, "%.*f %s", unit == 0 ? 0 : 1, value, units[unit]);
    return out;
}

/* Formats a local time. If the time is out of range, formats the raw number and returns false. */
static bool format_local(int64_t time_ms, struct tm *local, char out[READABLE_BYTES])
{
    time_t when = (time_t)(time_ms / 1000);
    if (time_ms % 1000 < 0) {
        when--; /* round a negative time down */
    }
    const size_t offset_bytes = 16; /* kept free for the UTC offset that readable_time appends */
    if (localtime_r(&when, local) == NULL ||
        strftime(out, READABLE_BYTES - offset_bytes, "%Y-%m-%d %H:%M:%S", local) == 0) {
        snprintf(out, READABLE_BYTES, "%" PRId64 " ms", time_ms);
        return false;
    }
    return true;
}

const char *readable_local_time(int64_t time_ms, char out[READABLE_BYTES])
{
    struct tm local;
    format_local(time_ms, &local, out);
    return out;
}

const char *readable_time(int64_t time_ms, char out[READABLE_BYTES])
{
    struct tm local;
    if (format_local(time_ms, &local, out)) {
        size_t len = strlen(out);
        long minutes = labs(local.tm_gmtoff) / 60;
        /* Append the UTC offset, such as " +01:00". The "% 100" limits the hours to two digits. */
        snprintf(out + len, READABLE_BYTES - len, " %c%02d:%02d", local.tm_gmtoff < 0 ? '-' : '+',
                 (int)(minutes / 60 % 100), (int)(minutes % 60));
    }
    return out;
}
