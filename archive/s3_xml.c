/*
 * s3_xml.c - parses S3's XML responses with Expat. The parser collects the text of each element,
 * and stores it when the element ends.
 */
#include "s3_xml.h"

#include <expat.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

struct parsing {
    struct s3_document *document;
    archive_visit_object visit;
    void *context;
    struct error *error;
    bool has_failed;
    char text[S3_TEXT_BYTES];
    size_t text_len;
    char key[S3_TEXT_BYTES];
    struct archive_object object;
};

static void on_start(void *context, const char *element, const char **)
{
    struct parsing *parsing = context;
    parsing->text_len = 0;
    parsing->document->is_listing |= strcmp(element, "ListBucketResult") == 0;
    if (strcmp(element, "Contents") == 0) {
        parsing->key[0] = '\0';
        /* If LastModified is missing, this default keeps the object from looking expired. */
        parsing->object = (struct archive_object){.name = parsing->key, .written_ms = INT64_MAX};
    }
}

static void on_text(void *context, const char *text, int len)
{
    struct parsing *parsing = context;
    size_t capacity = sizeof parsing->text - 1 - parsing->text_len;
    size_t taken = (size_t)len < capacity ? (size_t)len : capacity;
    memcpy(parsing->text + parsing->text_len, text, taken);
    parsing->text_len += taken;
}

static void copy(char *to, size_t size, const char *text)
{
    snprintf(to, size, "%.*s", (int)size - 1, text);
}

static void on_end(void *context, const char *element)
{
    struct parsing *parsing = context;
    struct s3_document *document = parsing->document;
    const char *text = parsing->text;
    struct tm parts = {0};
    parsing->text[parsing->text_len] = '\0';
    if (strcmp(element, "Key") == 0) {
        memcpy(parsing->key, parsing->text, parsing->text_len + 1);
    } else if (strcmp(element, "Size") == 0) {
        parsing->object.size = strtoull(text, NULL, 10);
    } else if (strcmp(element, "LastModified") == 0 &&
               strptime(text, "%Y-%m-%dT%H:%M:%S", &parts) != NULL) {
        parsing->object.written_ms = (int64_t)timegm(&parts) * 1000;
    } else if (strcmp(element, "Contents") == 0 && parsing->visit != NULL && !parsing->has_failed) {
        parsing->has_failed = !parsing->visit(parsing->context, &parsing->object, parsing->error);
    } else if (strcmp(element, "IsTruncated") == 0) {
        document->is_truncated = strcmp(text, "true") == 0;
    } else if (strcmp(element, "NextContinuationToken") == 0) {
        copy(document->next_token, sizeof document->next_token, text);
    } else if (strcmp(element, "Code") == 0) {
        copy(document->code, sizeof document->code, text);
    } else if (strcmp(element, "Message") == 0) {
        copy(document->message, sizeof document->message, text);
    }
}

bool s3_xml_parse(struct bytes xml, struct s3_document *document, archive_visit_object visit,
                  void *context, struct error *error)
{
    struct parsing parsing = {
        .document = document, .visit = visit, .context = context, .error = error};
    XML_Parser parser = memory_require(XML_ParserCreate(NULL), 1);
    *document = (struct s3_document){0};
    XML_SetUserData(parser, &parsing);
    XML_SetElementHandler(parser, on_start, on_end);
    XML_SetCharacterDataHandler(parser, on_text);
    bool is_valid = XML_Parse(parser, (const char *)xml.data, (int)xml.len, 1) == XML_STATUS_OK;
    XML_ParserFree(parser);
    return !parsing.has_failed &&
           (is_valid || error_set(error, "the endpoint's response is not valid XML: check that "
                                         "AWS_ENDPOINT_URL names an S3 service"));
}
