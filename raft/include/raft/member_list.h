/* member_list.h - decodes a stored member list, for code that runs without a replica. */
#ifndef RAFT_MEMBER_LIST_H
#define RAFT_MEMBER_LIST_H

#include "base/bytes.h"
#include "base/limits.h"

struct listed_member {
    uint64_t id;
    bool is_voter;
    char address[LIMIT_ADDRESS_BYTES + 1]; /* peer address */
};

struct member_list {
    struct listed_member items[LIMIT_NODES];
    size_t count;
};

/* Decodes the data of an ENTRY_CHANGE. The list is empty if the data is invalid. */
void member_list_decode(struct bytes configuration, struct member_list *list);
/* Returns the member with this id, or NULL. */
const struct listed_member *member_list_find(const struct member_list *list, uint64_t id);

#endif
