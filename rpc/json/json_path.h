/* json_path.h - the path to a JSON value, such as `lines[2].quantity`, for error messages. */
#ifndef RPC_JSON_JSON_PATH_H
#define RPC_JSON_JSON_PATH_H

#include "base/bytes.h"
#include "base/error.h"

/* One step of a path: the member `key` or the element `index` of the parent `up`. The root has no
 * parent. Each step lives on the stack of the function that reads the value. */
struct json_path {
    const struct json_path *up;
    struct bytes key; /* `data` is NULL for an array element */
    size_t index;
};

/* Sets `error` to "path: message", and returns false. A long path is truncated at its start. */
bool json_path_error(const struct json_path *location, struct error *error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Call this before appending an item of `len` bytes to a list such as "a, b, c" in an error
 * message. Appends the separator and returns true if the item fits. Otherwise ends the list with
 * "..." and returns false. */
bool json_error_list_begin_item(struct buffer *list, size_t len);

#endif
