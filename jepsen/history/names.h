/*
 * names.h - interned strings, such as SKUs, order ids, request ids and error messages.
 *
 * Each distinct string is stored once and numbered from 0, in order of first use. Its bytes stay at
 * the same address until names_free.
 */
#ifndef JEPSEN_NAMES_H
#define JEPSEN_NAMES_H

#include "base/bytes.h"

#define NAME_NONE UINT32_MAX

struct names {
    struct bytes *items;
    uint32_t count;
    uint32_t capacity;
    /* Open-addressing hash table. A slot holds a string's number + 1, or 0 if it is empty. */
    uint32_t *table;
    uint32_t table_size;
    uint8_t **blocks; /* storage for the strings */
    uint32_t block_count;
    size_t block_used;
};

/* Returns the number of the string, and adds the string first if it is new. */
uint32_t names_add(struct names *names, struct bytes text);
/* Returns the number of the string, or NAME_NONE if it was never added. */
uint32_t names_find(const struct names *names, struct bytes text);
void names_free(struct names *names);

static inline struct bytes names_text(const struct names *names, uint32_t name)
{
    return names->items[name];
}

#endif
