/*
 * stock_table.h - what a history tells of each stock at a glance: who has read its history, and
 * what orders alone don't tell of it.
 */
#ifndef JEPSEN_STOCK_TABLE_H
#define JEPSEN_STOCK_TABLE_H

#include "check.h"

struct stock_facts {
    /* The linearizable reading of its history that goes farthest; NAME_NONE: none. */
    uint32_t reading;
    /* An order may wait for units of it: what it holds depends on others. */
    bool promised;
    /* People count it: there may be less than orders hold. */
    bool counted;
};

/* One for each stock; the caller frees. */
struct stock_facts *stock_table(const struct history *history);

/* Do its orders' commands, and those on itself, tell all that happens to it? Of others
 * check_record.c has the replay. */
static inline bool stock_is_told_by_commands(const struct stock_facts *facts)
{
    return !facts->promised && !facts->counted;
}

#endif
