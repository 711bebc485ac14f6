/*
 * column_survey.h - stops an import that would ignore an important column. The survey examines the
 * values in the columns that the import does not read, so it works with headings in any language.
 * In contrast, unread_columns.h relies on the headings.
 *
 * An unread column stops the import in these cases, which the user resolves with --map or --ignore:
 * - It holds the names of warehouses.
 * - It differs between two rows whose quantities the import would add up.
 * - It could be the quantity column.
 *
 * The import also stops in these cases:
 * - Warehouses are named only in the file's title, in the sheet's name, or in the headings of
 *   columns or sections.
 * - A count sheet (the results of a physical inventory) has an empty column that may have been
 *   meant for the counted quantities.
 *
 * The survey covers the first SURVEY_COLUMNS unread columns. In a JSON Lines file, the survey ends
 * as soon as an object's members differ from those of the first object.
 */
#ifndef CLUSTER_COLUMN_SURVEY_H
#define CLUSTER_COLUMN_SURVEY_H

#include "commands/import/guards/locations.h"

#define SURVEY_COLUMNS 64

struct column_survey;

/* `quantity_column` is TABLE_NO_CELL if the layout has none. `file` must outlive the survey. */
struct column_survey *column_survey_begin(const struct table_file *file,
                                          const struct column_choices *choices,
                                          size_t quantity_column);
/* Examines the current row, which the reader has accepted. Returns false if the row would be added
 * to an earlier row with the same SKU, although the two differ in an unread column. */
[[nodiscard]] bool column_survey_add(struct column_survey *survey, struct error *error);
/* Examines a row that the reader has left out, which may be the heading of a section. */
void column_survey_add_skipped(struct column_survey *survey);
/* Checks the columns after the last row. On failure, *line is a line that shows the problem. */
[[nodiscard]] bool column_survey_check(const struct column_survey *survey,
                                       const struct locations *locations, uint64_t *line,
                                       struct error *error);
void column_survey_free(struct column_survey *survey);

#endif
