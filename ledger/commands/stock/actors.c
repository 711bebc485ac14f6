/*
 * actors.c - decides whether two actors are the same person, for the rule that nobody approves
 * their own change.
 */
#include "commands/stock/adjustments.h"

/* Reads the next character of a UTF-8 name, and returns it in lowercase if it is Latin, Greek or
 * Cyrillic. Characters longer than two bytes are read byte by byte. Locales are not used, because
 * all nodes must agree. */
static unsigned read_lowercase(struct reader *name)
{
    unsigned c = read_u8(name);
    if ((c & 0xe0) != 0xc0) {
        /* ASCII, or one byte of a longer character. Such a byte is shifted, so that it cannot equal
         * the code point of a two-byte character. */
        return c >= 'A' && c <= 'Z' ? c + 0x20 : c < 0x80 ? c : c << 16;
    }
    c = (c & 0x1f) << 6 | (read_u8(name) & 0x3fu);
    /* Latin-1, Greek and basic Cyrillic: the lowercase letter is 0x20 higher. */
    if ((c >= 0xc0 && c <= 0xde) || (c >= 0x391 && c <= 0x3ab) || (c >= 0x410 && c <= 0x42f)) {
        return c + 0x20;
    }
    /* Latin Extended-A has pairs of letters. In these two ranges, the capital is the odd one. */
    if ((c >= 0x139 && c <= 0x148) || (c >= 0x179 && c <= 0x17e)) {
        return c + (c & 1);
    }
    /* In the rest of Latin Extended-A (0x100 to 0x177), the capital is the even one. The Cyrillic
     * capitals from 0x400 to 0x40f are 0x50 below their lowercase letters. */
    return c >= 0x100 && c <= 0x177 ? c | 1 : c >= 0x400 && c <= 0x40f ? c + 0x50 : c;
}

static struct reader trim_spaces(struct bytes name)
{
    struct reader in = reader_of(name);
    while (in.next != in.end && in.next[0] == ' ') {
        in.next++;
    }
    while (in.next != in.end && in.end[-1] == ' ') {
        in.end--;
    }
    return in;
}

bool ledger_is_same_person(const struct ledger *ledger, const struct ledger_command *command,
                           struct bytes actor)
{
    if (command->authenticated || !ledger_has(ledger, FEATURE_NORMALIZED_ACTORS)) {
        return bytes_equal(command->actor, actor);
    }
    struct reader a = trim_spaces(command->actor);
    struct reader b = trim_spaces(actor);
    while (reader_left(&a) > 0 && reader_left(&b) > 0) {
        if (read_lowercase(&a) != read_lowercase(&b)) {
            return false;
        }
    }
    return reader_left(&a) == reader_left(&b);
}
