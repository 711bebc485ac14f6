/*
 * error.c - formats error messages. Long messages are truncated. Messages may quote untrusted
 * input, so characters that could control a terminal are replaced.
 */
#include "base/error.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/bytes.h"

/* Replaces control characters and other invisible characters with '?'. Always returns false, for
 * use in a return statement. */
static bool sanitize_text(struct error *error)
{
    size_t len;
    for (size_t at = 0, end = strlen(error->text); at < end; at += len) {
        uint32_t character = bytes_character(bytes_of(error->text + at, end - at), &len);
        if (character_is_hidden(character)) {
            memset(error->text + at, '?', len);
        }
    }
    return false;
}

bool error_set(struct error *error, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(error->text, sizeof error->text, format, arguments);
    va_end(arguments);
    error->kind = ERROR_OTHER;
    return sanitize_text(error);
}

bool error_refuse(struct error *error, enum error_kind kind, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(error->text, sizeof error->text, format, arguments);
    va_end(arguments);
    error->kind = kind;
    return sanitize_text(error);
}

bool error_wrap(struct error *error, const char *format, ...)
{
    struct error inner = *error;
    char context[sizeof error->text];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(context, sizeof context, format, arguments);
    va_end(arguments);
    return error_refuse(error, inner.kind, "%s: %s", context, inner.text);
}

const char *error_disk_advice(int code)
{
    switch (code) {
    case ENOSPC:
    case EDQUOT:
        return "; " ADVICE_DISK_FULL;
    case EIO:
    case EROFS:
        return "; " ADVICE_DISK_FAILED;
    default:
        return "";
    }
}
