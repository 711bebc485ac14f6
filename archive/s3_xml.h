/*
 * s3_xml.h - parses the two kinds of XML document that S3 returns: a page of a listing, and an
 * error.
 */
#ifndef ARCHIVE_S3_XML_H
#define ARCHIVE_S3_XML_H

#include "archive/store.h"

#define S3_TEXT_BYTES 2048

struct s3_document {
    bool is_listing;
    bool is_truncated;
    char next_token[S3_TEXT_BYTES];
    char code[64];
    char message[200];
};

/* Parses a response into `document`. For a listing, calls `visit` for each object, with the full S3
 * key as the name. `visit` may be NULL. */
[[nodiscard]] bool s3_xml_parse(struct bytes xml, struct s3_document *document,
                                archive_visit_object visit, void *context, struct error *error);

#endif
