/* local_time.c - validates the time zone, and resolves local times. See local_time.h. */
#include "base/local_time.h"

#include <limits.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DAY_SECONDS  ((time_t)24 * 3600)
#define OFFSET_BYTES 32

/* The grammar of a POSIX TZ rule, such as CST-8 or CET-1CEST,M3.5.0,M10.5.0/3. */
#define RULE_NAME    "([A-Za-z]{3,}|<[A-Za-z0-9+-]{3,}>)"
#define RULE_MINUTES "(:[0-5]?[0-9]){0,2}"
#define RULE_OFFSET  "[+-]?([01]?[0-9]|2[0-4])" RULE_MINUTES
#define RULE_DAY     "(J?[0-9]{1,3}|M(0?[1-9]|1[0-2])\\.[1-5]\\.[0-6])"
#define RULE_CHANGE  "," RULE_DAY "(/[+-]?[0-9]{1,3}" RULE_MINUTES ")?"
#define RULE_SUMMER  RULE_NAME "(" RULE_OFFSET ")?(" RULE_CHANGE RULE_CHANGE ")?"
#define RULE         "^" RULE_NAME RULE_OFFSET "(" RULE_SUMMER ")?$"

/* ---- zones ---- */

static bool is_posix_rule(const char *text)
{
    regex_t rule;
    if (regcomp(&rule, RULE, REG_EXTENDED | REG_NOSUB) != 0) {
        return false; /* out of memory */
    }
    bool matches = regexec(&rule, text, 0, NULL, 0) == 0;
    regfree(&rule);
    return matches;
}

/* Checks the magic number, because the database also has directories and text files. */
static bool is_zone_file(const char *path)
{
    char magic[4];
    FILE *file = fopen(path, "rbe");
    if (file == NULL) {
        return false;
    }
    bool is_zone = fread(magic, sizeof magic, 1, file) == 1 && memcmp(magic, "TZif", 4) == 0;
    (void)fclose(file); /* nothing was written */
    return is_zone;
}

bool local_time_is_zone(const char *name)
{
    /* If these have no file, as in a small container, libc's fallback to UTC is right. */
    static const char *const utc_names[] = {"UTC", "GMT", "Etc/UTC", "Etc/GMT", "/etc/localtime"};
    for (size_t i = 0; i < sizeof utc_names / sizeof *utc_names; i++) {
        if ((name[0] == '/' ? strcmp(name, utc_names[i]) : strcasecmp(name, utc_names[i])) == 0) {
            return true;
        }
    }
    if (name[0] == '/') {
        return is_zone_file(name);
    }
    char path[PATH_MAX];
    const char *directory = getenv("TZDIR");
    if (directory == NULL || directory[0] == '\0') {
        directory = "/usr/share/zoneinfo";
    }
    return snprintf(path, sizeof path, "%s/%s", directory, name) < (int)sizeof path &&
           is_zone_file(path);
}

bool local_time_check_zone(struct error *error)
{
    /* An import checks the zone for every row, so remember the last valid one. */
    static thread_local char valid[128];
    const char *value = getenv("TZ");
    if (value == NULL || strcmp(value, valid) == 0) {
        return true;
    }
    const char *zone = value[0] == ':' ? value + 1 : value;
    if (zone[0] != '\0' && !local_time_is_zone(zone) && !is_posix_rule(zone)) {
        return error_set(error,
                         "depends on the time zone, but TZ='%.100s' is not a known zone; set TZ to "
                         "a name such as America/New_York, which needs the package tzdata",
                         value);
    }
    (void)snprintf(valid, sizeof valid, "%s", strlen(value) < sizeof valid ? value : "");
    return true;
}

/* ---- times ---- */

static time_t utc_offset_at(time_t instant)
{
    struct tm tm;
    return localtime_r(&instant, &tm) != NULL ? tm.tm_gmtoff : 0;
}

struct time_readings local_time_readings(time_t wall)
{
    tzset(); /* localtime_r need not notice a change of TZ */
    /* Try the UTC offsets of the day before and the day after. An offset fits if it is in effect at
     * the Unix time (wall - offset). Around a clock change, both fit if the time occurs twice, and
     * neither fits if the time is skipped. */
    time_t old_offset = utc_offset_at(wall - DAY_SECONDS);
    time_t new_offset = utc_offset_at(wall + DAY_SECONDS);
    bool fits_old = utc_offset_at(wall - old_offset) == old_offset;
    bool fits_new = utc_offset_at(wall - new_offset) == new_offset;
    int64_t old_ms = (int64_t)(wall - old_offset) * 1000;
    int64_t new_ms = (int64_t)(wall - new_offset) * 1000;
    if (fits_old != fits_new) {
        int64_t only_ms = fits_old ? old_ms : new_ms;
        return (struct time_readings){.earlier_ms = only_ms, .later_ms = only_ms, .is_local = true};
    }
    return (struct time_readings){.earlier_ms = old_ms < new_ms ? old_ms : new_ms,
                                  .later_ms = old_ms < new_ms ? new_ms : old_ms,
                                  .is_skipped = !fits_old,
                                  .is_local = true};
}

/* Formats the UTC offset at an instant, such as "+02:00". */
static const char *format_offset(int64_t time_ms, char out[OFFSET_BYTES])
{
    int minutes = (int)(utc_offset_at((time_t)(time_ms / 1000)) / 60);
    (void)snprintf(out, OFFSET_BYTES, "%c%02d:%02d", minutes < 0 ? '-' : '+', abs(minutes) / 60,
                   abs(minutes) % 60);
    return out;
}

bool local_time_check(const struct time_readings *readings, const char *timestamp,
                      struct error *error)
{
    char before[OFFSET_BYTES];
    char after[OFFSET_BYTES];
    if (readings->is_local && !local_time_check_zone(error)) {
        return false;
    }
    return readings->earlier_ms == readings->later_ms ||
           error_set(error,
                     "%s, because the clocks change; write \"%s %s\" for the time before the "
                     "change, or \"%s %s\" for the time after it",
                     readings->is_skipped ? "does not exist in this time zone"
                                          : "is ambiguous: it occurs twice in this time zone",
                     timestamp, format_offset(readings->earlier_ms, before), timestamp,
                     format_offset(readings->later_ms, after));
}
