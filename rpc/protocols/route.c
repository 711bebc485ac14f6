/*
 * route.c - matches a path against each route in turn, segment by segment. A linear search is
 * enough, because a service has a few dozen routes. An invalid field value produces an error that
 * names the field.
 */
#include "route.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "message_json.h"
#include "server/call_registry.h"

/* ---- path segments ---- */

/* Stores the next segment in `segment`, and advances `path` to the following slash. Returns false
 * if no segment is left. */
static bool take_segment(struct bytes *path, struct bytes *segment)
{
    if (path->len == 0 || path->data[0] != '/') {
        return false;
    }
    const uint8_t *begin = path->data + 1;
    size_t left = path->len - 1;
    const uint8_t *end = left > 0 ? memchr(begin, '/', left) : NULL;
    *segment = bytes_of(begin, end != NULL ? (size_t)(end - begin) : left);
    *path = bytes_of(begin + segment->len, left - segment->len);
    return true;
}

static bool is_field(struct bytes segment)
{
    return segment.len > 2 && segment.data[0] == '{' && segment.data[segment.len - 1] == '}';
}

/* Removes a trailing slash, because many servers treat /stocks/ as /stocks. */
static struct bytes without_trailing_slash(struct bytes path)
{
    return path.len > 1 && path.data[path.len - 1] == '/' ? bytes_of(path.data, path.len - 1)
                                                          : path;
}

static bool route_matches(const struct route *route, struct bytes path)
{
    struct bytes pattern = bytes_of_string(route->path);
    struct bytes pattern_segment;
    struct bytes segment;
    while (take_segment(&pattern, &pattern_segment)) {
        if (!take_segment(&path, &segment)) {
            return false;
        }
        /* A field matches any non-empty segment. */
        bool matches =
            is_field(pattern_segment) ? segment.len > 0 : bytes_equal(pattern_segment, segment);
        if (!matches) {
            return false;
        }
    }
    return path.len == 0;
}

/* ---- lookup ---- */

const struct route *route_find(const struct route_table *table, const char *verb, struct bytes path)
{
    path = without_trailing_slash(path);
    for (size_t i = 0; i < table->count; i++) {
        const struct route *route = &table->routes[i];
        if (strcmp(route->verb, verb) == 0 && route_matches(route, path)) {
            return route;
        }
    }
    return NULL;
}

static const struct {
    const char *name;
    const char *allow; /* its entry in an Allow header */
} verbs[] = {{"GET", "GET, HEAD"},
             {"POST", "POST"},
             {"PUT", "PUT"},
             {"PATCH", "PATCH"},
             {"DELETE", "DELETE"}};
#define VERBS (sizeof verbs / sizeof *verbs)

const char *route_allowed_methods(struct route_table *table, struct bytes path)
{
    size_t len = 0;
    for (size_t i = 0; i < VERBS; i++) {
        if (route_find(table, verbs[i].name, path) != NULL) {
            len += (size_t)snprintf(table->allowed + len, sizeof table->allowed - len, "%s%s",
                                    len > 0 ? ", " : "", verbs[i].allow);
        }
    }
    return len > 0 ? table->allowed : NULL;
}

/* ---- fields ---- */

static const ProtobufCFieldDescriptor *field_of(const struct route *route, struct bytes segment)
{
    const ProtobufCMessageDescriptor *type = route->target->method.input;
    struct bytes name = bytes_of(segment.data + 1, segment.len - 2);
    for (unsigned i = 0; i < type->n_fields; i++) {
        if (bytes_equal(bytes_of_string(type->fields[i].name), name)) {
            return &type->fields[i];
        }
    }
    return NULL;
}

bool route_add_fields(const struct route *route, struct bytes path, struct buffer *message,
                      struct error *error)
{
    struct bytes pattern = bytes_of_string(route->path);
    struct bytes pattern_segment;
    struct bytes segment;
    while (take_segment(&pattern, &pattern_segment) && take_segment(&path, &segment)) {
        if (is_field(pattern_segment) &&
            !message_add_path_segment(field_of(route, pattern_segment), segment, message, error)) {
            return false;
        }
    }
    return true;
}

/* ---- the table ---- */

static bool is_verb(const char *verb)
{
    size_t i = 0;
    while (i < VERBS && strcmp(verbs[i].name, verb) != 0) {
        i++;
    }
    return i < VERBS;
}

/* Returns a mask with one bit per path segment, starting at the highest bit. A bit is set if its
 * segment is a field such as {sku}. Also asserts that the route is valid. */
static uint32_t field_segment_mask(const struct route *route)
{
    const struct rpc_method *method = &route->target->method;
    struct bytes pattern = bytes_of_string(route->path);
    struct bytes segment;
    uint32_t fields = 0;
    uint32_t bit = 1u << 31;
    assert(method->input != NULL && method->output != NULL && !method->streams &&
           !method->client_streaming);
    assert(is_verb(route->verb) && (strcmp(route->verb, "GET") != 0 || method->reads));
    for (; take_segment(&pattern, &segment); bit >>= 1) {
        assert(bit != 0 && "a path has more than 32 parts");
        if (is_field(segment)) {
            const ProtobufCFieldDescriptor *field = field_of(route, segment);
            assert(field != NULL && field->label != PROTOBUF_C_LABEL_REPEATED &&
                   field->type != PROTOBUF_C_TYPE_MESSAGE);
            (void)field;
            fields |= bit;
        }
    }
    assert(pattern.len == 0 && "a route path must begin with a slash");
    return fields;
}

void route_table_add(struct route_table *table, const struct rpc_route *route,
                     const struct call_target *target)
{
    struct route added = {.verb = route->verb, .path = route->path, .target = target};
    added.fields = field_segment_mask(&added);
    table->routes = memory_realloc(table->routes, (table->count + 1) * sizeof *table->routes);
    size_t at = table->count++;
    for (size_t i = 0; i < at; i++) {
        assert(strcmp(table->routes[i].verb, added.verb) != 0 ||
               strcmp(table->routes[i].path, added.path) != 0);
    }
    /* Keep the table sorted by the `fields` mask, in which a literal segment is a 0 and a field
     * is a 1. /stocks/low then sorts before /stocks/{sku}, so route_find's first match is the
     * most specific one. */
    for (; at > 0 && table->routes[at - 1].fields > added.fields; at--) {
        table->routes[at] = table->routes[at - 1];
    }
    table->routes[at] = added;
}

void route_table_free(struct route_table *table)
{
    free(table->routes);
    *table = (struct route_table){0};
}
