/*
 * table_columns.c - matches a file's header with the known layouts. See table_columns.h.
 *
 * A layout is a file format, described by its columns. Its `kind` is what the file contains, such
 * as holds or a stock list. A cell is a position in the file's header.
 *
 * If several layouts fit a header, a layout with `marks` is preferred. Marks are column names that
 * identify the program that wrote the file. If no layout with marks fits, the first fitting layout
 * of each kind is a candidate. The chosen candidate must read every cell that the other candidates
 * require. If no candidate does, the file is ambiguous.
 *
 * For example, the header order,sku,quantity fits both a file of holds and a stock list. The file
 * of holds is chosen, because a stock list does not read the order column.
 */
#include "table_columns.h"

#include <assert.h>
#include <ctype.h>
#include <fnmatch.h>

#define SHOWN_NAME_BYTES 60

/* ---- names ---- */

const char *column_key(struct bytes name, char key[COLUMN_KEY_BYTES])
{
    size_t len = 0;
    name = bytes_trim(name);
    for (size_t i = 0; i < name.len && len + 2 < COLUMN_KEY_BYTES; i++) {
        uint8_t byte = name.data[i];
        if (byte == '#') {
            key[len++] = 'n';
            key[len++] = 'o';
        } else if (!isspace(byte) && strchr("_-.,*", byte) == NULL) {
            key[len++] = (char)tolower(byte);
        }
    }
    key[len] = '\0';
    return key;
}

static bool names_match(struct bytes name, struct bytes other)
{
    char key[COLUMN_KEY_BYTES];
    char other_key[COLUMN_KEY_BYTES];
    return *column_key(name, key) != '\0' && strcmp(key, column_key(other, other_key)) == 0;
}

bool column_is_named(struct bytes name, const char *wanted)
{
    return names_match(name, bytes_of_string(wanted));
}

bool column_matches(struct bytes name, const char *const *patterns)
{
    char key[COLUMN_KEY_BYTES];
    column_key(name, key);
    while (*patterns != NULL && fnmatch(*patterns, key, 0) != 0) {
        patterns++;
    }
    return *patterns != NULL;
}

/* ---- --map and --ignore ---- */

/* Takes the next item from a comma-separated list. Returns false at the end of the list. */
static bool next_item(const char **list, struct bytes *item)
{
    if (*list == NULL) {
        return false;
    }
    size_t len = strcspn(*list, ",");
    *item = bytes_of(*list, len);
    *list = (*list)[len] == ',' ? *list + len + 1 : NULL;
    return true;
}

/* Splits a --map entry such as "sku=Item". If there is no '=', *heading is empty. */
static void split_pair(struct bytes pair, struct bytes *column, struct bytes *heading)
{
    const uint8_t *equals = memchr(pair.data, '=', pair.len);
    *column = bytes_of(pair.data, equals != NULL ? (size_t)(equals - pair.data) : pair.len);
    size_t taken = equals != NULL ? column->len + 1 : column->len;
    *heading = bytes_trim(bytes_of(pair.data + taken, pair.len - taken));
}

bool column_is_ignored(const struct column_choices *choices, struct bytes name)
{
    struct bytes item;
    for (const char *list = choices->ignore; next_item(&list, &item);) {
        if (names_match(name, item)) {
            return true;
        }
    }
    return false;
}

bool column_list_has(const char *list, struct bytes text)
{
    struct bytes item;
    while (next_item(&list, &item)) {
        item = bytes_trim(item);
        size_t matched = 0;
        bool is_equal = item.len > 0;
        for (size_t i = 0; is_equal && i < text.len; i++) {
            if (text.data[i] != ',') {
                is_equal = matched < item.len && item.data[matched++] == text.data[i];
            }
        }
        if (is_equal && matched == item.len) {
            return true;
        }
    }
    return false;
}

bool column_is_mapped(const struct column_choices *choices, const char *column,
                      struct bytes *heading)
{
    struct bytes pair;
    struct bytes left;
    for (const char *list = choices->map; next_item(&list, &pair);) {
        split_pair(pair, &left, heading);
        if (column_is_named(left, column)) {
            return true;
        }
    }
    return false;
}

void column_map_merge(struct buffer *kept, const char *earlier, const char *later)
{
    const struct column_choices overriding = {.map = later};
    struct bytes pair;
    struct bytes column;
    struct bytes heading;
    char key[COLUMN_KEY_BYTES];
    while (next_item(&earlier, &pair)) {
        split_pair(pair, &column, &heading);
        if (!column_is_mapped(&overriding, column_key(column, key), &heading)) {
            buffer_append_bytes(kept, pair);
            buffer_append(kept, ",", 1);
        }
    }
}

/* Returns true if --map or --ignore mentions this heading. */
static bool is_mapped_or_ignored(const struct column_choices *choices, struct bytes name)
{
    struct bytes pair;
    struct bytes column;
    struct bytes heading;
    for (const char *list = choices->map; next_item(&list, &pair);) {
        split_pair(pair, &column, &heading);
        if (names_match(name, heading)) {
            return true;
        }
    }
    return column_is_ignored(choices, name);
}

static bool has_column(const struct table_layout *layout, struct bytes name)
{
    const struct table_column *column = layout->columns;
    while (column->name != NULL && !column_is_named(name, column->name) &&
           (column->map_name == NULL || !column_is_named(name, column->map_name))) {
        column++;
    }
    return column->name != NULL;
}

size_t layout_column(const struct table_layout *layout, const char *name)
{
    for (size_t i = 0; name != NULL && layout->columns[i].name != NULL; i++) {
        if (strcmp(layout->columns[i].name, name) == 0) {
            return i;
        }
    }
    return TABLE_NO_CELL;
}

static bool has_mapped_columns(const struct table_layout *layout,
                               const struct column_choices *choices)
{
    struct bytes pair;
    struct bytes column;
    struct bytes heading;
    for (const char *list = choices->map; next_item(&list, &pair);) {
        split_pair(pair, &column, &heading);
        if (!has_column(layout, column)) {
            return false;
        }
    }
    return true;
}

static bool check_pair(const struct column_choices *choices,
                       const struct table_layout *const *layouts, struct bytes pair,
                       struct error *error)
{
    struct bytes column;
    struct bytes heading;
    struct bytes first;
    char key[COLUMN_KEY_BYTES];
    int shown = bytes_shown_len(pair, SHOWN_NAME_BYTES);
    split_pair(pair, &column, &heading);
    while (*layouts != NULL && !has_column(*layouts, column)) {
        layouts++;
    }
    if (heading.len == 0 || *layouts == NULL) {
        return error_set(error,
                         "--map: \"%.*s\" is invalid; write a column that this command reads, then "
                         "its name in the file, such as sku=Article",
                         shown, (const char *)pair.data);
    }
    /* Reject a column that is mapped twice. column_is_mapped returns the heading of the column's
     * first entry. Both headings point into the text of --map, so the pointers are equal only if
     * `pair` is that first entry. */
    return (column_is_mapped(choices, column_key(column, key), &first) &&
            first.data == heading.data) ||
           error_set(error, "--map: \"%.*s\" maps a column for the second time", shown,
                     (const char *)pair.data);
}

bool column_choices_check(const struct column_choices *choices,
                          const struct table_layout *const *layouts, struct error *error)
{
    struct bytes pair;
    for (const char *list = choices->map; next_item(&list, &pair);) {
        if (!check_pair(choices, layouts, pair, error)) {
            return false;
        }
    }
    while (*layouts != NULL && !has_mapped_columns(*layouts, choices)) {
        layouts++;
    }
    return *layouts != NULL ||
           error_set(error, "--map: these columns do not occur together in any kind of file");
}

/* ---- finding the columns of one layout ---- */

struct search {
    const struct column_choices *choices;
    struct column_names names;
    struct column_places places;
};

static void record_position(struct column_places *places, size_t index,
                            const struct table_column *column, const char *name, size_t cell)
{
    if (places->at[index] != TABLE_NO_CELL && column->is_auxiliary) {
        return;
    }
    if (places->at[index] != TABLE_NO_CELL) {
        places->duplicate_column = column->name;
        places->duplicate_cells[0] = places->at[index];
        places->duplicate_cells[1] = cell;
        return;
    }
    places->at[index] = cell;
    places->name[index] = name;
}

static void find_by_name(struct search *search, size_t index, const struct table_column *column,
                         const char *name)
{
    for (size_t cell = 0; cell < search->names.count; cell++) {
        struct bytes heading = search->names.each[cell];
        if (column_is_named(heading, name) && !is_mapped_or_ignored(search->choices, heading)) {
            record_position(&search->places, index, column, name, cell);
        }
    }
}

/* Searches the header in three steps, and stops after the first step that finds a cell:
 * - The column's own name.
 * - All aliases in `also`. Two matches are recorded as a duplicate.
 * - The aliases in `ranked`, in order, until one matches. */
static void find_by_name_or_alias(struct search *search, size_t index,
                                  const struct table_column *column)
{
    const size_t *at = &search->places.at[index];
    find_by_name(search, index, column, column->name);
    bool is_found = *at != TABLE_NO_CELL;
    for (const char *const *name = column->also; !is_found && name != NULL && *name != NULL;
         name++) {
        find_by_name(search, index, column, *name);
    }
    for (const char *const *name = column->ranked;
         *at == TABLE_NO_CELL && name != NULL && *name != NULL; name++) {
        find_by_name(search, index, column, *name);
    }
}

/* Finds the cells of a SKU that is mapped as A+B+C. Returns the position of the first, or
 * TABLE_NO_CELL unless each part matches exactly one heading. */
static size_t find_sku_parts(struct search *search, struct bytes sum)
{
    struct column_places *places = &search->places;
    size_t cells[1 + sizeof places->sku_parts / sizeof *places->sku_parts] = {0};
    size_t count = 0;
    for (size_t at = 0; at <= sum.len; count++) {
        const uint8_t *plus = memchr(sum.data + at, '+', sum.len - at);
        size_t end = plus != NULL ? (size_t)(plus - sum.data) : sum.len;
        size_t matches = 0;
        for (size_t cell = 0; cell < search->names.count && count < sizeof cells / sizeof *cells;
             cell++) {
            if (names_match(search->names.each[cell], bytes_of(sum.data + at, end - at))) {
                cells[count] = cell;
                matches++;
            }
        }
        if (matches != 1) {
            return TABLE_NO_CELL;
        }
        at = end + 1;
    }
    places->sku_part_count = count - 1;
    memcpy(places->sku_parts, cells + 1, sizeof places->sku_parts);
    return cells[0];
}

/* Looks for the heading that --map assigns to the column under `name`. Returns false if --map has
 * no such entry. */
static bool find_by_mapping(struct search *search, size_t index, const struct table_column *column,
                            const char *name)
{
    struct bytes heading;
    if (!column_is_mapped(search->choices, name, &heading)) {
        return false;
    }
    for (size_t cell = 0; cell < search->names.count; cell++) {
        if (names_match(search->names.each[cell], heading)) {
            record_position(&search->places, index, column, name, cell);
        }
    }
    if (search->places.at[index] == TABLE_NO_CELL && strcmp(column->name, "sku") == 0) {
        record_position(&search->places, index, column, name, find_sku_parts(search, heading));
    }
    return true;
}

struct column_places columns_find(const struct table_column *columns,
                                  const struct column_choices *choices, struct column_names names)
{
    struct search search = {.choices = choices, .names = names};
    struct column_places *places = &search.places;
    for (size_t i = 0; i < TABLE_FILE_COLUMNS_MAX; i++) {
        places->at[i] = TABLE_NO_CELL;
    }
    for (size_t i = 0; columns[i].name != NULL; i++) {
        assert(i < TABLE_FILE_COLUMNS_MAX);
        bool is_mapped = find_by_mapping(&search, i, &columns[i], columns[i].name);
        if (columns[i].map_name != NULL) {
            is_mapped = find_by_mapping(&search, i, &columns[i], columns[i].map_name) || is_mapped;
        }
        if (!is_mapped) {
            find_by_name_or_alias(&search, i, &columns[i]);
        }
        size_t cell = places->at[i];
        if (cell != TABLE_NO_CELL) {
            places->named += columns[i].is_auxiliary ? 0 : 1;
        } else if (is_mapped || !columns[i].optional) {
            places->lacking++;
        }
        if (cell != TABLE_NO_CELL && !columns[i].optional && cell >= places->needed) {
            places->needed = cell + 1;
        }
    }
    return *places;
}

/* ---- choosing the layout ---- */

static bool has_marks(const struct table_layout *layout, struct column_names names)
{
    for (const char *const *mark = layout->marks; mark != NULL && *mark != NULL; mark++) {
        size_t cell = 0;
        while (cell < names.count && !column_is_named(names.each[cell], *mark)) {
            cell++;
        }
        if (cell == names.count) {
            return false;
        }
    }
    return true;
}

/* Returns a cell that `match` requires and `other` does not read, or TABLE_NO_CELL if there is
 * none. */
static size_t unread_required_cell(const struct layout_match *match,
                                   const struct layout_match *other)
{
    for (size_t i = 0; match->layout->columns[i].name != NULL; i++) {
        bool is_read = match->layout->columns[i].optional;
        for (size_t k = 0; k < TABLE_FILE_COLUMNS_MAX; k++) {
            is_read = is_read || other->places.at[k] == match->places.at[i];
        }
        if (!is_read) {
            return match->places.at[i];
        }
    }
    return TABLE_NO_CELL;
}

/* Ranks a layout with marks highest, and a fallback lowest. */
static int rank_of(const struct table_layout *layout)
{
    if (layout->is_fallback) {
        return 0;
    }
    return layout->marks != NULL ? 2 : 1;
}

/* Compares two layouts that both fit, and keeps the better one in *best. On a tie, *best is kept,
 * because it is listed first. */
static void keep_better_match(struct layout_match *best, const struct layout_match *next)
{
    int rank_difference = rank_of(next->layout) - rank_of(best->layout);
    if (rank_difference > 0) {
        *best = *next;
    }
    if (rank_difference != 0 || best->layout->marks != NULL ||
        next->layout->kind == best->layout->kind || best->rival != NULL) {
        return;
    }
    /* The layouts have the same rank, no marks and different kinds. One wins if it reads every cell
     * that the other requires. If neither does, the header is ambiguous, and `next` is recorded as
     * the rival. */
    size_t own_cell = unread_required_cell(best, next);
    size_t rival_cell = unread_required_cell(next, best);
    if (rival_cell != TABLE_NO_CELL && own_cell == TABLE_NO_CELL) {
        *best = *next;
    } else if (rival_cell != TABLE_NO_CELL) {
        best->rival = next->layout;
        best->own_cell = own_cell;
        best->rival_cell = rival_cell;
    }
}

struct layout_match layouts_match(const struct table_layout *const *layouts,
                                  const struct column_choices *choices, struct column_names names)
{
    struct layout_match best = {.layout = *layouts, .places.lacking = SIZE_MAX};
    for (; *layouts != NULL; layouts++) {
        if (!has_marks(*layouts, names) || !has_mapped_columns(*layouts, choices)) {
            continue;
        }
        struct layout_match next = {.layout = *layouts,
                                    .places = columns_find((*layouts)->columns, choices, names)};
        if (next.places.lacking > 0 && (*layouts)->is_unsuggested) {
            continue;
        }
        if (next.places.lacking == 0 && best.places.lacking == 0) {
            keep_better_match(&best, &next);
        } else if (next.places.lacking < best.places.lacking) {
            best = next;
        }
    }
    return best;
}

bool layout_match_check(const struct layout_match *match, struct column_names names,
                        struct error *error)
{
    const char *duplicate_column = match->places.duplicate_column;
    if (match->rival == NULL && duplicate_column == NULL) {
        return true;
    }
    bool has_rival = match->rival != NULL;
    struct bytes a =
        bytes_trim(names.each[has_rival ? match->own_cell : match->places.duplicate_cells[0]]);
    struct bytes b =
        bytes_trim(names.each[has_rival ? match->rival_cell : match->places.duplicate_cells[1]]);
    int a_len = bytes_shown_len(a, SHOWN_NAME_BYTES);
    int b_len = bytes_shown_len(b, SHOWN_NAME_BYTES);
    const char *a_text = (const char *)a.data;
    const char *b_text = (const char *)b.data;
    if (has_rival) {
        return error_set(error,
                         "the header is ambiguous; to read the file as %s, use --ignore %s, "
                         "and to read it as %s, use --ignore %s",
                         match->layout->name, remedy_word(b).text, match->rival->name,
                         remedy_word(a).text);
    }
    if (match->layout->name == NULL || names_match(a, b)) {
        return error_set(
            error,
            "the header has two columns %s, \"%.*s\" and \"%.*s\"; if two tables are side by side, "
            "move the rows of the second below the first; otherwise rename one column",
            duplicate_column, a_len, a_text, b_len, b_text);
    }
    return error_set(error,
                     "the header has two columns %s; choose one with --map %s=%s or --map %s=%s",
                     duplicate_column, duplicate_column, remedy_word(a).text, duplicate_column,
                     remedy_word(b).text);
}

void layout_match_offer(const struct layout_match *match, struct column_names names,
                        const struct column_choices *choices, struct remedies *remedies)
{
    const struct column_places *places = &match->places;
    if (places->lacking == SIZE_MAX) { /* no layout was a candidate */
        return;
    }
    if (places->lacking > 0) {
        const struct table_column *columns = match->layout->columns;
        for (size_t i = 0; columns[i].name != NULL; i++) {
            struct bytes heading;
            if (places->at[i] == TABLE_NO_CELL && !columns[i].optional &&
                !column_is_mapped(choices, columns[i].name, &heading)) {
                remedies_add_blank(remedies, "map", bytes_of_string(columns[i].name),
                                   REMEDY_NEEDS_COLUMN);
            }
        }
    } else if (match->rival != NULL) {
        remedies_add_item(remedies, "ignore", NULL, names.each[match->rival_cell]);
        remedies_add_item(remedies, "ignore", NULL, names.each[match->own_cell]);
    } else if (places->duplicate_column != NULL) {
        struct bytes first = names.each[places->duplicate_cells[0]];
        struct bytes second = names.each[places->duplicate_cells[1]];
        if (!names_match(first, second)) {
            remedies_add_item(remedies, "map", places->duplicate_column, first);
            remedies_add_item(remedies, "map", places->duplicate_column, second);
        }
    }
}
