/*
 * option_members.c - parses lists of nodes. Each entry is validated, and then compared with the
 * earlier entries to find duplicates.
 */
#include "option_members.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "daemon/option_value.h"

/* Parses ID=HOST:PORT. Spaces around the id and the address are ignored. */
static bool parse_member(char *item, const char *where, struct replica_member *member,
                         struct error *error)
{
    /* strtoull would accept a sign or leading space, so the first character is tested
     * separately. */
    char *end;
    errno = 0;
    unsigned long long id = strtoull(item, &end, 10);
    char *equals = end + strspn(end, " \t");
    if (!isdigit((unsigned char)item[0]) || *equals != '=' || errno != 0 || id == 0) {
        error_set(error, "%s: '%s' is not ID=HOST:PORT with an id of 1 or more", where, item);
        return false;
    }
    *member = (struct replica_member){
        .id = id, .role = REPLICA_VOTER, .address = option_trim(equals + 1)};
    char error_prefix[320];
    snprintf(error_prefix, sizeof error_prefix, "%s: node %llu", where, id);
    struct address address;
    return address_parse(member->address, ADDRESS_TO_ADVERTISE, &address, error) ||
           error_wrap(error, "%s", error_prefix);
}

bool option_members_parse(struct node_options *options, const char *where, struct error *error)
{
    char *rest = options->initial_cluster;
    for (char *item = strsep(&rest, ","); item != NULL; item = strsep(&rest, ",")) {
        struct replica_member member;
        item = option_trim(item);
        if (!parse_member(item, where, &member, error)) {
            return false;
        }
        if (options->member_count == LIMIT_NODES) {
            return error_set(error, "%s: more than %d nodes", where, LIMIT_NODES);
        }
        for (size_t i = 0; i < options->member_count; i++) {
            const struct replica_member *other = &options->members[i];
            if (other->id == member.id || strcmp(other->address, member.address) == 0) {
                return error_set(error, "%s: '%s' has a duplicate id or address", where, item);
            }
        }
        options->members[options->member_count++] = member;
    }
    return true;
}

bool option_join_parse(struct node_options *options, const char *where, struct error *error)
{
    char *rest = options->join;
    for (char *item = strsep(&rest, ","); item != NULL; item = strsep(&rest, ",")) {
        struct address address;
        item = option_trim(item);
        if (!address_parse(item, ADDRESS_TO_ADVERTISE, &address, error)) {
            return error_wrap(error, "%s", where);
        }
        if (options->join_count == LIMIT_NODES) {
            return error_set(error, "%s: more than %d nodes", where, LIMIT_NODES);
        }
        for (size_t i = 0; i < options->join_count; i++) {
            if (strcmp(options->join_addresses[i], item) == 0) {
                return error_set(error, "%s: '%s' is listed twice", where, item);
            }
        }
        buffer_printf(&options->join_hosts, "%s%s", options->join_count > 0 ? "," : "",
                      address.host);
        options->join_addresses[options->join_count++] = item;
    }
    buffer_append(&options->join_hosts, "", 1);
    return true;
}
