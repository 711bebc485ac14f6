/*
 * slots.h - records that were loaded to be changed. A slot keeps the hash with which its record
 * counts in the digest, and owns the memory that the record views.
 */
#ifndef LEDGER_SLOTS_H
#define LEDGER_SLOTS_H

#include "ledger/record.h"
#include "ledger/user.h"
#include "records/key.h"

/* A stock as it was read, and the hash it stands with in the digest. */
struct stock_slot {
    bool found;
    bool is_low;           /* as its last alarm says, and */
    bool is_overcommitted; /* the last one of that kind */
    bool in_stock;         /* some was available when the last command ended */
    bool to_cover;         /* there is a row that says so (cover.c) */
    bool knows_first;      /* somebody waits for it since record.waits_index, and not only later */
    struct hash128 hash;   /* if found */
    struct stock_record record;
};

struct stock_slots {
    struct stock_slot *items;
    uint32_t capacity;
};

/* An order being worked on. record.lines is lines.items; ids and texts view `bytes` (what was
 * stored) or the entry. */
struct order_slot {
    struct bytes id;
    bool found;
    uint32_t sub;        /* the next row's place when it was read */
    struct hash128 hash; /* if found */
    struct order_record record;
    struct order_lines lines;
    struct buffer bytes;
    struct buffer changed; /* what record.changed views, once a time has been noted */
};

/* A transfer that is on its way, being worked on: as struct order_slot. */
struct transfer_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct transfer_record record;
    struct transfer_lines lines;
    struct buffer bytes;
};

/* A stocktaking being worked on: as struct order_slot. */
struct count_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct count_record record;
    struct buffer bytes;
    struct buffer line; /* the line that was loaded last */
    struct buffer skus; /* of lines that were found by themselves */
};

/* A user being worked on: as struct order_slot. */
struct user_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct user_record record;
    struct ledger_key key;
    struct buffer bytes;
};

struct count_line_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct count_line record;
};

/* An adjustment that waits for a second person: as struct order_slot. */
struct adjustment_slot {
    bool found;
    uint64_t number;
    struct hash128 hash; /* if found */
    struct adjustment_record record;
    struct buffer bytes;
};

#endif
