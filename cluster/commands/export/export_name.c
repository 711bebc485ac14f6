/* export_name.c - see export_name.h. Extensions that are not listed here promise nothing. */
#include "export_name.h"

#include <strings.h>

#include "base/bytes.h"

#define GZIP ".gz"

static const char *const other_formats[] = {
    ".7z",      ".arrow", ".avro",   ".br",      ".bz2", ".db",  ".duckdb",
    ".feather", ".gzip",  ".lz4",    ".numbers", ".ods", ".orc", ".pdf",
    ".parquet", ".rar",   ".sqlite", ".tar",     ".tgz", ".xls", ".xlsb",
    ".xlsm",    ".xlsx",  ".xml",    ".xz",      ".zip", ".zst", NULL};
static const char *const json_formats[] = {".json", ".jsonl", ".ndjson", NULL};

static bool ends_with(struct bytes name, const char *extension)
{
    size_t len = strlen(extension);
    return name.len >= len &&
           strncasecmp((const char *)name.data + name.len - len, extension, len) == 0;
}

static const char *find_extension(struct bytes name, const char *const *extensions)
{
    while (*extensions != NULL && !ends_with(name, *extensions)) {
        extensions++;
    }
    return *extensions;
}

bool export_name_is_gzip(const char *path)
{
    return ends_with(bytes_of_string(path), GZIP);
}

bool export_name_is_workbook(const char *path)
{
    return ends_with(bytes_of_string(path), ".xlsx");
}

bool export_name_check(const char *path, bool as_json, struct error *error)
{
    struct bytes name = bytes_of_string(path);
    const char *suitable = as_json ? ".jsonl" : ".csv";
    name.len -= export_name_is_gzip(path) ? strlen(GZIP) : 0;
    const char *other = find_extension(name, other_formats);
    if (other != NULL) {
        return error_set(error,
                         "cannot write the %s format; end the file's name with %s, or with %s" GZIP
                         " to compress it",
                         other, suitable, suitable);
    }
    const char *json = as_json ? NULL : find_extension(name, json_formats);
    return json == NULL ||
           error_set(error, "the %s file would contain CSV; add -o json, or end its name with .csv",
                     json);
}
