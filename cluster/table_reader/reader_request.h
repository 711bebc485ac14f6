/* reader_request.h - the line that precedes the file on standard input (see table_reader.h). */
#ifndef CLUSTER_READER_REQUEST_H
#define CLUSTER_READER_REQUEST_H

#include <jansson.h>

#include "commands/import/table_input.h"

enum reader_purpose { READER_IMPORT, READER_COUNT, READER_COSTS, READER_WORKBOOK };

/* Must be zero-initialized. The request owns the strings that reader_request_read stores in a
 * table_input. */
struct reader_request {
    const char *name; /* the name of the uploaded file */
    enum reader_purpose purpose;
    const json_t *summary; /* of a workbook; may be nullptr */

    /* private */
    json_t *json;
    char **arguments;
    size_t argument_count;
};

/* Reads the request, and leaves standard input at the first byte of the file. Applies the settings
 * in the request: the import options, the time zone, the warehouse names and the blocked lots. */
[[nodiscard]] bool reader_request_read(struct reader_request *request, struct table_input *input,
                                       struct error *error);
void reader_request_free(struct reader_request *request);

#endif
