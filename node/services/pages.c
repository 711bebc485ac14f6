/*
 * pages.c - a new list of files needs a line here, a new file none. One of an unknown kind ends the
 * start of the node: that is asserted.
 */
#include "pages.h"

#include <assert.h>
#include <stdlib.h>

#include "access/login.h"
#include "api/files.h"
#include "base/metrics_text.h"

extern const struct embedded_file console_files[]; /* console/meson.build */

static const struct embedded_file *const lists[] = {api_files, console_files};

static const struct {
    const char *file;
    const char *path;
} addresses[] = {
    {"/api/openapi.json", "/openapi.json"},
    {"/api/page.html", "/api"},
    {"/console/index.html", "/"},
    {"/console/login.html", LOGIN_PATH},
};

static const struct {
    const char *ending;
    const char *type;
} content_types[] = {
    {".css", "text/css; charset=utf-8"},
    {".html", "text/html; charset=utf-8"},
    {".js", "text/javascript; charset=utf-8"},
    {".json", "application/json"},
    {".svg", "image/svg+xml"},
};

static const char *path_of(const char *file)
{
    for (size_t i = 0; i < sizeof addresses / sizeof addresses[0]; i++) {
        if (strcmp(addresses[i].file, file) == 0) {
            return addresses[i].path;
        }
    }
    return file;
}

static const char *content_type_of(const char *file)
{
    const char *ending = strrchr(file, '.');
    for (size_t i = 0; ending != NULL && i < sizeof content_types / sizeof content_types[0]; i++) {
        if (strcmp(content_types[i].ending, ending) == 0) {
            return content_types[i].type;
        }
    }
    return NULL;
}

static void add(struct pages *pages, struct rpc_page page)
{
    pages->list = memory_realloc(pages->list, (pages->count + 1) * sizeof *pages->list);
    pages->list[pages->count++] = page;
}

struct pages pages_new(void (*make_metrics)(void *context, struct buffer *out))
{
    struct pages pages = {0};
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        for (const struct embedded_file *file = lists[i]; file->name != NULL; file++) {
            const char *type = content_type_of(file->name);
            assert(type != NULL && "the file type is missing from content_types");
            add(&pages, (struct rpc_page){.path = path_of(file->name),
                                          .content_type = type,
                                          .body = file->content});
        }
    }
    add(&pages, (struct rpc_page){.path = "/metrics",
                                  .content_type = METRICS_CONTENT_TYPE,
                                  .make = make_metrics});
    return pages;
}

void pages_free(struct pages *pages)
{
    free(pages->list);
    *pages = (struct pages){0};
}
