/* shared_options.c - the list of options that should be the same on all nodes of a cluster. */
#include "shared_options.h"

#include <string.h>

#include "option_table.h"

static const struct {
    enum option_name option;
    bool is_file; /* the value is a path, which may differ between nodes */
} shared[] = {
    {OPTION_TLS, false},
    {OPTION_TLS_CA, true},
    {OPTION_NODE_CERT, true},
    {OPTION_NODE_KEY, true},
    {OPTION_SERVER_CERT, true},
    {OPTION_SERVER_KEY, true},
    {OPTION_SERVER_CA, true},
    {OPTION_CLIENT_CA, true},
    {OPTION_CLIENT_CERTS, false},
    {OPTION_ACCESS, false},
    {OPTION_ADMIN_TOKEN, true},
    {OPTION_JWT_KEYS, true},
    {OPTION_JWT_ISSUER, false},
    {OPTION_JWT_AUDIENCE, false},
    {OPTION_JWT_ANY_AUDIENCE, false},
    {OPTION_JWT_USER_CLAIM, false},
    {OPTION_JWT_ROLE_CLAIMS, false},
    {OPTION_CALL_RATE, false},
    {OPTION_CALLS_AT_ONCE, false},
    {OPTION_ELECTION_TIMEOUT, false},
};

void shared_options_print(const struct raw_options *raw_options, struct buffer *out)
{
    for (size_t i = 0; i < sizeof shared / sizeof shared[0]; i++) {
        enum option_name option = shared[i].option;
        const char *value = raw_options->value[option];
        if (value != NULL && *value != '\0' && strcmp(raw_options->where[option], "default") != 0) {
            buffer_printf(out, "%s--%s %s", out->len > 0 ? " " : "", option_table[option].name,
                          shared[i].is_file ? "FILE" : value);
        }
    }
}
