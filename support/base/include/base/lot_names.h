/*
 * lot_names.h - the differences between lot names that do not hide a recall: the case of ASCII
 * letters, separators and leading zeros. The ledger's rules use these functions, so they must not
 * change.
 */
#ifndef BASE_LOT_NAMES_H
#define BASE_LOT_NAMES_H

#include "base/bytes.h"
#include "base/limits.h"

#define LOT_NAME_SEPARATORS " -_./"

struct lot_name {
    char text[LIMIT_LOT_BYTES];
    size_t len;
};

/* Returns the name in lower case and without separators. The result points into `plain`. */
static inline struct bytes lot_name_plain(struct bytes name, struct lot_name *plain)
{
    plain->len = 0;
    for (size_t i = 0; i < name.len && i < sizeof plain->text; i++) {
        int byte = name.data[i];
        if (strchr(LOT_NAME_SEPARATORS, byte) == nullptr) {
            plain->text[plain->len++] =
                (char)(byte >= 'A' && byte <= 'Z' ? byte - 'A' + 'a' : byte);
        }
    }
    return bytes_of(plain->text, plain->len);
}

/* Returns the name without its leading zeros and spaces. */
static inline struct bytes lot_name_stem(struct bytes name)
{
    while (name.len != 0 && (name.data[0] == '0' || name.data[0] == ' ')) {
        name = bytes_of(name.data + 1, name.len - 1);
    }
    return name;
}

/* Returns true if the names differ at most in case and separators. */
static inline bool lot_names_match(struct bytes a, struct bytes b)
{
    struct lot_name plain[2];
    return bytes_equal(lot_name_plain(a, &plain[0]), lot_name_plain(b, &plain[1]));
}

/* Returns true if the names differ at most in case, separators and leading zeros. */
static inline bool lot_names_resemble(struct bytes a, struct bytes b)
{
    struct lot_name plain[2];
    return bytes_equal(lot_name_stem(lot_name_plain(a, &plain[0])),
                       lot_name_stem(lot_name_plain(b, &plain[1])));
}

#endif
