/* xlsx_ranges.c - finds a sheet's merged cells, and the totals row of each of its tables. */
#include "xlsx_ranges.h"

#include <stdlib.h>

#define MERGED_MAX (1U << 20)
#define TABLES_MAX 256

struct search {
    struct xlsx_ranges *ranges;
    const char *sheet_path;
    struct buffer table_paths; /* the paths of the sheet's tables, XLSX_PATH_BYTES each */
};

/* Consumes the column letters of a cell address, and returns the column: A is 1, and AA is 27. */
uint32_t xlsx_take_column(const char **address)
{
    uint32_t column = 0;
    for (size_t i = 0; i < 3 && **address >= 'A' && **address <= 'Z'; i++) {
        column = column * 26 + (uint32_t)(**address - 'A') + 1;
        (*address)++;
    }
    return column;
}

/* Parses a range such as A2:B5. */
static bool parse_range(const char *text, struct xlsx_range *range)
{
    char *rest;
    range->left = xlsx_take_column(&text);
    range->top = (uint32_t)strtoul(text, &rest, 10);
    if (*rest != ':') {
        return false;
    }
    text = rest + 1;
    range->right = xlsx_take_column(&text);
    range->bottom = (uint32_t)strtoul(text, &rest, 10);
    return range->left > 0 && range->top > 0 && *rest == '\0';
}

/* ---- merged cells ---- */

/* Handles an XML start tag in the sheet. Collects the merged ranges that span several rows. */
static bool start_in_sheet(void *user, const char *name, const char **attributes,
                           struct error *error)
{
    struct buffer *merged = &((struct search *)user)->ranges->merged;
    struct xlsx_range range;
    if (strcmp(name, "mergeCell") == 0 && parse_range(xml_attribute(attributes, "ref"), &range) &&
        range.bottom > range.top) {
        buffer_append(merged, &range, sizeof range);
    }
    return merged->len <= MERGED_MAX * sizeof range ||
           error_set(error, "the sheet exceeds the limit of %u merged ranges", MERGED_MAX);
}

static int compare_tops(const void *a, const void *b)
{
    const struct xlsx_range *left = a;
    const struct xlsx_range *right = b;
    return (left->top > right->top) - (left->top < right->top);
}

static bool read_merged(struct search *search, struct xlsx_archive *archive, struct error *error)
{
    static const struct xml_handlers handlers = {.start = start_in_sheet};
    struct buffer *merged = &search->ranges->merged;
    if (!xlsx_part_preview(archive, search->sheet_path, &handlers, search, error)) {
        return false;
    }
    if (merged->len > 0) {
        qsort(merged->data, merged->len / sizeof(struct xlsx_range), sizeof(struct xlsx_range),
              compare_tops);
    }
    return true;
}

/* ---- tables ---- */

/* Handles an XML start tag in the sheet's relationships. Collects the paths of the tables. */
static bool start_relationship(void *user, const char *name, const char **attributes,
                               struct error *error)
{
    struct search *search = user;
    char path[XLSX_PATH_BYTES] = "";
    if (xlsx_is_relationship(name, attributes, "table")) {
        xlsx_target_path(search->sheet_path, attributes, path);
        buffer_append(&search->table_paths, path, sizeof path);
    }
    return search->table_paths.len <= TABLES_MAX * sizeof path ||
           error_set(error, "the sheet exceeds the limit of %d tables", TABLES_MAX);
}

/* Handles an XML start tag in a table definition. Collects the table's totals row, if any. */
static bool start_in_table(void *user, const char *name, const char **attributes,
                           struct error *error)
{
    struct buffer *totals = &((struct search *)user)->ranges->totals;
    struct xlsx_range range;
    if (strcmp(name, "table") == 0 &&
        strcmp(xml_attribute(attributes, "totalsRowCount"), "1") == 0 &&
        parse_range(xml_attribute(attributes, "ref"), &range)) {
        range.top = range.bottom; /* the total row is the last row of the table */
        buffer_append(totals, &range, sizeof range);
    }
    return totals->len <= TABLES_MAX * sizeof range ||
           error_set(error, "the sheet exceeds the limit of %d tables", TABLES_MAX);
}

static bool read_tables(struct search *search, struct xlsx_archive *archive, struct error *error)
{
    static const struct xml_handlers relationships = {.start = start_relationship};
    static const struct xml_handlers table = {.start = start_in_table};
    char path[XLSX_PATH_BYTES];
    xlsx_relationships_path(search->sheet_path, path);
    bool good = xlsx_part_parse_optional(archive, path, &relationships, search, error);
    for (size_t at = 0; good && at < search->table_paths.len; at += XLSX_PATH_BYTES) {
        good = xlsx_part_parse_optional(archive, (const char *)search->table_paths.data + at,
                                        &table, search, error);
    }
    return good;
}

/* ---- the ranges ---- */

bool xlsx_ranges_read(struct xlsx_ranges *ranges, struct xlsx_archive *archive,
                      const char *sheet_path, struct error *error)
{
    struct search search = {.ranges = ranges, .sheet_path = sheet_path};
    bool good = read_merged(&search, archive, error) && read_tables(&search, archive, error);
    buffer_free(&search.table_paths);
    return good;
}

bool xlsx_ranges_is_total(const struct xlsx_ranges *ranges, uint64_t row, size_t column)
{
    const struct xlsx_range *totals = (const void *)ranges->totals.data;
    for (size_t i = 0; i < ranges->totals.len / sizeof *totals; i++) {
        if (row == totals[i].top && column >= totals[i].left && column <= totals[i].right) {
            return true;
        }
    }
    return false;
}

void xlsx_ranges_free(struct xlsx_ranges *ranges)
{
    buffer_free(&ranges->merged);
    buffer_free(&ranges->totals);
}
