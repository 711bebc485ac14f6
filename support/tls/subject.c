/* subject.c - parses the string form of a distinguished name (RFC 4514, section 3). */
#include "tls/subject.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/hex.h"

/* Consumes and returns the next character of a value. A backslash escapes one character, or
 * introduces two hexadecimal digits. */
static char take_character(const char **at)
{
    if (**at != '\\') {
        return *(*at)++;
    }
    (*at)++;
    if (isxdigit((unsigned char)(*at)[0]) && isxdigit((unsigned char)(*at)[1])) {
        int high = hex_digit_value((*at)[0]);
        int low = hex_digit_value((*at)[1]);
        *at += 2;
        return (char)(high << 4 | low);
    }
    return **at != '\0' ? *(*at)++ : '\0';
}

bool subject_common_name(const char *subject, char name[LIMIT_ID_BYTES + 1])
{
    for (const char *at = subject; *at != '\0';) {
        bool is_name = strncasecmp(at, "CN=", 3) == 0;
        size_t len = 0;
        if (is_name) {
            at += strlen("CN=");
        }
        /* An unescaped ',' or '+' ends the attribute. */
        while (*at != '\0' && *at != ',' && *at != '+') {
            char c = take_character(&at);
            if (is_name && (len == LIMIT_ID_BYTES || c == '\0')) {
                return false; /* a truncated name could match another user */
            }
            if (is_name) {
                name[len++] = c;
            }
        }
        if (is_name) {
            name[len] = '\0';
            return len > 0;
        }
        if (*at != '\0') {
            at++; /* skip the separator */
        }
    }
    return false;
}
