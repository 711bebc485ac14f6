/*
 * edn.h - a parser for the subset of EDN (github.com/edn-format/edn) that histories use.
 *
 * It supports nil, true, false, integers, floats, strings, keywords, symbols, lists, vectors, maps
 * and sets. It skips tags, comments and #_ discards.
 *
 * The parsed values are stored as nodes in one array, and a node is identified by its index.
 *
 * Ownership: the document (struct edn) owns the nodes and their text until the next edn_parse or
 * edn_free. edn_raw points into the input, so the input must stay valid while edn_raw is used.
 *
 * Errors: edn_parse terminates on any input. If the input is invalid, it returns false and reports
 * the byte offset of the problem.
 */
#ifndef JEPSEN_EDN_H
#define JEPSEN_EDN_H

#include "base/bytes.h"
#include "base/error.h"

#define EDN_DEPTH 32         /* maximum nesting depth */
#define EDN_NODES 16777216   /* maximum number of nodes in a document */
#define EDN_NONE  UINT32_MAX /* no node */

enum edn_kind {
    EDN_NIL,
    EDN_BOOL,
    EDN_INTEGER,
    EDN_FLOAT,
    EDN_STRING,
    EDN_KEYWORD, /* its text excludes the colon */
    EDN_SYMBOL,
    EDN_LIST,
    EDN_VECTOR,
    EDN_MAP, /* children: key, value, key, value, ... */
    EDN_SET
};

struct edn_node {
    enum edn_kind kind;
    uint32_t first; /* first child, or EDN_NONE */
    uint32_t next;  /* next sibling, or EDN_NONE */
    uint32_t count; /* number of children */
    int64_t number; /* value of an integer or bool, or the integer part of a float */
    size_t text;    /* offset in edn.texts of a string, keyword or symbol */
    size_t text_len;
    size_t begin; /* offset of the value in the input */
    size_t end;
};

struct edn {
    struct bytes input;
    struct edn_node *nodes;
    uint32_t count;
    uint32_t capacity;
    struct buffer texts;
};

/* Parses an input that contains exactly one value. That value becomes node 0. */
[[nodiscard]] bool edn_parse(struct edn *edn, struct bytes input, struct error *error);
void edn_free(struct edn *edn);

static inline const struct edn_node *edn_at(const struct edn *edn, uint32_t node)
{
    return &edn->nodes[node];
}
static inline struct bytes edn_text(const struct edn *edn, uint32_t node)
{
    return bytes_of(edn->texts.data + edn->nodes[node].text, edn->nodes[node].text_len);
}
/* Looks up `keyword` in `map`. Returns EDN_NONE if the key is missing or `map` is not a map. */
uint32_t edn_get(const struct edn *edn, uint32_t map, const char *keyword);
/* Returns whether the node is the given keyword. */
bool edn_is_keyword(const struct edn *edn, uint32_t node, const char *keyword);
/* Returns the node's source text, which points into the input. */
struct bytes edn_raw(const struct edn *edn, uint32_t node);

#endif
