/*
 * id_table.h - assigns the numbers 0, 1, 2, ... to distinct ids, in order of first appearance. The
 * table keeps a NUL-terminated copy of each id. An id may contain any bytes.
 *
 * The numbers have 32 bits. Callers must keep the number of ids far below 2^32.
 */
#ifndef BASE_ID_TABLE_H
#define BASE_ID_TABLE_H

#include "base/bytes.h"

struct id_table {
    uint32_t count;
    /* private */
    struct buffer text;  /* the ids, concatenated */
    struct buffer where; /* one size_t per id: its offset in `text` */
    uint32_t *slots;     /* an open-addressing hash table: an id's number + 1, or 0 if empty */
    uint32_t slot_count; /* a power of two, at least twice `count` */
};

/* Returns the id's number, and adds the id first if it is new. A new id gets the value that
 * `count` had before the call. */
uint32_t id_table_add(struct id_table *table, struct bytes id);
bool id_table_find(const struct id_table *table, struct bytes id, uint32_t *number);
/* These return the id with this number. It is valid until the next id_table_add. */
struct bytes id_table_bytes(const struct id_table *table, uint32_t number);
const char *id_table_text(const struct id_table *table, uint32_t number);
void id_table_free(struct id_table *table);

#endif
