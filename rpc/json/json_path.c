/*
 * json_path.c - formats JSON paths for error messages. A path is written backwards, so that
 * truncation keeps its end, which is the most useful part.
 */
#include "json_path.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/json_text.h"

#define PATH_BYTES 200
#define KEY_BYTES  64
/* The maximum length of a list that json_error_list_begin_item builds. The rest of the error
 * message is left for the path. */
#define LIST_BYTES 240

/* Writes one step, such as ".key" or "[2]", and returns its length. */
static size_t write_step(const struct json_path *location, char out[KEY_BYTES])
{
    if (location->key.data == NULL) {
        return (size_t)snprintf(out, KEY_BYTES, "[%zu]", location->index);
    }
    struct bytes left = location->key;
    size_t len = json_write_text(out, KEY_BYTES, &left) - 1; /* drop the closing quote */
    /* The dot replaces the opening quote. */
    out[0] = '.';
    return len;
}

/* Writes the path at the end of `path`, and returns a pointer to its start. */
static const char *write_path(const struct json_path *location, char path[PATH_BYTES])
{
    if (location->up == NULL) {
        return "the message";
    }
    char step[KEY_BYTES];
    size_t at = PATH_BYTES - 1;
    path[at] = '\0';
    for (; location->up != NULL; location = location->up) {
        size_t len = write_step(location, step);
        /* `at` bytes are still free. Three of them are always kept for the "..." of a truncated
         * path. */
        if (len + 3 > at) {
            at -= 3;
            memcpy(path + at, "...", 3);
            return path + at;
        }
        at -= len;
        memcpy(path + at, step, len);
    }
    if (path[at] == '.') {
        at++; /* the first key needs no dot */
    }
    return path + at;
}

bool json_path_error(const struct json_path *location, struct error *error, const char *format, ...)
{
    char path[PATH_BYTES];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(error->text, sizeof error->text, format, arguments);
    va_end(arguments);
    error->kind = ERROR_ARGUMENT;
    return error_wrap(error, "%s", write_path(location, path));
}

bool json_error_list_begin_item(struct buffer *list, size_t len)
{
    /* The first item needs no separator. */
    buffer_append(list, ", ", list->len > 0 ? 2 : 0);
    if (list->len + len > LIST_BYTES) {
        buffer_append(list, "...", 3);
        return false;
    }
    return true;
}
