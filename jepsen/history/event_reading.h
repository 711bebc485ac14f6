/*
 * event_reading.h - internal interface of the event parser.
 *
 * event_values.c parses single values, event_read.c parses requests, and event_read_answer.c parses
 * responses.
 *
 * Every function returns false and sets the error on failure. If a key is missing, the function
 * succeeds and leaves its output unchanged.
 *
 * Parameters of type uint32_t named `map`, `node` or `value` are indexes of nodes in the parsed EDN
 * document (edn.h).
 */
#ifndef JEPSEN_EVENT_READING_H
#define JEPSEN_EVENT_READING_H

#include "event.h"

struct reading {
    struct event_reader *reader;
    const struct edn *edn;
    struct event *event;
    struct error *error;
};

/* Sets the error ":KEY is not WANTED", and returns false. */
bool reading_fail(struct reading *reading, const char *key, const char *wanted);
bool reading_integer(struct reading *reading, uint32_t map, const char *key, int64_t minimum,
                     int64_t *value);
bool reading_u64(struct reading *reading, uint32_t map, const char *key, uint64_t *value);
bool reading_u32(struct reading *reading, uint32_t map, const char *key, uint32_t *value);
bool reading_flag(struct reading *reading, uint32_t map, const char *key, bool *flag);
bool reading_text(struct reading *reading, uint32_t map, const char *key, struct bytes *text);
/* Parses a keyword as an enum value. `names` returns the keyword of each value below `count`. */
bool reading_keyword(struct reading *reading, uint32_t node, const char *key, int count,
                     const char *(*names)(int), int *number);
/* Parses a stock level's name: "SKU" for warehouse 1, or ["SKU" warehouse]. */
bool reading_stock_name(struct reading *reading, uint32_t node, struct bytes *sku,
                        uint32_t *warehouse);
/* Checks that `node` is a collection of the given kind with at most `max_count` children, and
 * stores its first child in `first`. */
bool reading_collection(struct reading *reading, uint32_t node, const char *key, enum edn_kind kind,
                        uint32_t max_count, uint32_t *first);
/* Parses a list of warehouse numbers, each at least 1. The list is valid until the next event is
 * parsed. Call this at most once per event, because all lists share one buffer. */
bool reading_warehouses(struct reading *reading, uint32_t value, const char *key,
                        uint32_t max_count, const uint32_t **warehouses, uint32_t *count);

/* Parses the response fields of a completion, which is the event that ends an operation. */
bool reading_answer(struct reading *reading, uint32_t value);

#endif
