/* api_pages.c - see api_pages.h. The page is the same that the nodes serve. */
#include "api_pages.h"

#include <assert.h>

#include "base/embedded.h"

extern const struct embedded_file gateway_files[];

static const struct {
    const char *path;
    const char *file;
    const char *content_type;
} table[API_PAGE_COUNT] = {
    {"/openapi.json", "/gateway/openapi.json", "application/json"},
    {"/api", "/api/page.html", "text/html; charset=utf-8"},
    {"/swagger/index.html", "/api/page.html", "text/html; charset=utf-8"},
    {"/api/page.css", "/api/page.css", "text/css; charset=utf-8"},
    {"/api/page.js", "/api/page.js", "text/javascript; charset=utf-8"},
    {"/console/icon.svg", "/console/icon.svg", "image/svg+xml"},
};

void api_pages_fill(struct rpc_page pages[API_PAGE_COUNT])
{
    for (size_t i = 0; i < API_PAGE_COUNT; i++) {
        const struct embedded_file *file = gateway_files;
        while (strcmp(file->name, table[i].file) != 0) {
            file++;
            assert(file->name != NULL);
        }
        pages[i] = (struct rpc_page){
            .path = table[i].path, .content_type = table[i].content_type, .body = file->content};
    }
}
