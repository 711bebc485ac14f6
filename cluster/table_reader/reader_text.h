/* reader_text.h - writes the texts and the stops of a reading as JSON. */
#ifndef CLUSTER_READER_TEXT_H
#define CLUSTER_READER_TEXT_H

#include "files/remedies.h"
#include "output/json.h"

/* Headings and messages can quote a file in another encoding, but JSON must be UTF-8. */
void reader_put_text(struct json *json, struct bytes text);
void reader_write_stop(struct json *json, const char *text, const struct remedies *remedies);

#endif
