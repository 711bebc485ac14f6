/*
 * query_parts.h - the functions that implement the reads of proto/methods.toml. Private to query/.
 */
#ifndef NODE_QUERY_PARTS_H
#define NODE_QUERY_PARTS_H

#include "holdfast/v1/ledger.pb-c.h"
#include "method_list.h"
#include "query.h"

struct query_run {
    struct arena *arena; /* for the answer */
    struct ledger *ledger;
    uint64_t applied_index;
    int64_t now_ms;                     /* ledger time */
    Google__Protobuf__Duration *age;    /* to be told; NULL: nobody asks */
    const struct ledger_breaks *breaks; /* of a slow read; else NULL */
    struct buffer *response;
    struct error *error;
};

/* Answers a valid request. An ERROR_ARGUMENT still refuses it; any other error is the store's. */
#define X(Name, name, ...) bool query_run_##name(struct query_run *run, const void *decoded);
QUERIES(X)
#undef X

/* What the method table says about one field of a request. */
struct query_field {
    const char *name; /* NULL ends a list */
    bool required;
    unsigned since; /* the ledger version that it needs */
};

/* Validates the ids, times and page of any request. */
bool query_check_fields(const ProtobufCMessage *request, const struct query_field *rules,
                        struct error *error);
/* The ledger version that the fields of this request need. */
unsigned query_fields_since(const ProtobufCMessage *request, const struct query_field *rules);

/* Validates the rest: lists, and fields that depend on each other. */
#define X(name) bool query_check_##name(const void *decoded, struct error *error);
CHECKED_QUERIES(X)
#undef X

/* A time that query_check has validated; 0 if it is absent. */
int64_t query_time_ms(const Google__Protobuf__Timestamp *time);

#endif
