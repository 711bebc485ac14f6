/*
 * watch_position.c - parses and formats positions in the change feed. Parsing is strict, so each
 * position has exactly one string form.
 */
#include "watch_position.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/json_text.h"
#include "query/page_token.h"

#define CLUSTER_DIGITS 16

/* Parses a decimal number without leading zeros, and advances *text past it. */
static bool read_number(const char **text, uint64_t max, uint64_t *number)
{
    const char *at = *text;
    uint64_t value = 0;
    bool has_leading_zero = at[0] == '0' && at[1] >= '0' && at[1] <= '9';
    if (*at < '0' || *at > '9' || has_leading_zero) {
        return false;
    }
    for (; *at >= '0' && *at <= '9'; at++) {
        uint64_t digit = (uint64_t)(*at - '0');
        /* Fail if value * 10 + digit would exceed `max`. This form of the test cannot overflow. */
        if (value > (max - digit) / 10) {
            return false;
        }
        value = value * 10 + digit;
    }
    *number = value;
    *text = at;
    return true;
}

/* Parses CLUSTER.INDEX.SUB[+][.CURSOR], as described in watch_position.h. */
static bool read_parts(const char *text, struct watch_position *position)
{
    char cluster[CLUSTER_DIGITS + 1] = "";
    uint64_t sub;
    if (strspn(text, "0123456789abcdef") != CLUSTER_DIGITS || text[CLUSTER_DIGITS] != '.') {
        return false;
    }
    memcpy(cluster, text, CLUSTER_DIGITS);
    position->cluster_id = strtoull(cluster, NULL, 16);
    text += CLUSTER_DIGITS + 1;
    if (!read_number(&text, LIMIT_RAFT_NUMBER, &position->next.index) || *text != '.') {
        return false;
    }
    text++;
    if (!read_number(&text, UINT32_MAX, &sub)) {
        return false;
    }
    position->next.sub = (uint32_t)sub;
    position->change_sent = *text == '+';
    if (position->change_sent) {
        text++;
    }
    /* The optional CURSOR records how far the watch has scanned the holds that expire soon. If it
     * is absent, `expiring` is the empty string. A dot must be followed by a non-empty cursor. */
    position->expiring = *text == '.' ? text + 1 : text;
    struct error ignored;
    return *text == '\0' || (*text == '.' && position->expiring[0] != '\0' &&
                             page_token_check(position->expiring, &ignored));
}

bool watch_position_read(const char *text, struct watch_position *position, struct error *error)
{
    return read_parts(text, position) ||
           error_set(error, "\"%.60s\" is not a valid position. Use the position of an event",
                     text);
}

void watch_position_write(struct buffer *out, const struct watch_position *position)
{
    char *id = (char *)buffer_reserve(out, 16);
    for (int i = 0; i < 16; i++) { /* every event has a position, and printf is slow */
        id[i] = "0123456789abcdef"[position->cluster_id >> (60 - 4 * i) & 15];
    }
    out->len += 16;
    buffer_append(out, ".", 1);
    json_append_uint(out, position->next.index);
    buffer_append(out, ".", 1);
    json_append_uint(out, position->next.sub);
    buffer_append(out, "+", position->change_sent);
    buffer_append(out, ".", position->expiring[0] != '\0');
    buffer_append_bytes(out, bytes_of_string(position->expiring));
    /* Terminate the string, but do not count the NUL. */
    buffer_append(out, "", 1);
    out->len--;
}

void watch_position_write_advice(struct buffer *out, uint64_t cluster_id,
                                 const struct ledger *ledger)
{
    const struct watch_position oldest = {cluster_id, ledger_oldest_change(ledger), "", false};
    /* "Unplaced" changes date from ledger version 1, and are still being added to the change feed.
     * While there are any, `oldest` is not the oldest retained change, and a request with
     * from_oldest is refused. */
    bool is_indexing = ledger_has_unplaced_changes(ledger);
    buffer_printf(out, "Resume from %sposition ",
                  is_indexing ? "" : "the oldest retained change, ");
    watch_position_write(out, &oldest);
    buffer_printf(
        out, ", or from now, and reload your stock levels%s",
        is_indexing
            ? ". Older changes are still being indexed, and will be available in a few minutes"
            : "");
}
