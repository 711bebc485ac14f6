/*
 * playground_access.c - see playground_access.h.
 */
#include "playground_access.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/shell.h"
#include "files/output_file.h"
#include "playground_process.h"
#include "tls/token.h"

#define OWNER_ONLY_UMASK 0077

static bool create_token(const char *path, struct error *error)
{
    char line[TOKEN_TEXT_BYTES];
    token_make(line);
    line[sizeof line - 1] = '\n'; /* replaces the terminating NUL */
    return output_file_write(path, bytes_of(line, sizeof line), OWNER_ONLY_UMASK, error);
}

static bool read_token(struct playground_access *admin, struct error *error)
{
    FILE *file = fopen(admin->token_file, "re");
    if (file == NULL) {
        return error_set(error, "cannot read %s: %s", admin->token_file, strerror(errno));
    }
    if (fgets(admin->token, sizeof admin->token, file) == NULL) {
        admin->token[0] = '\0';
    }
    fclose(file);
    admin->token[strcspn(admin->token, " \t\r\n")] = '\0';
    return admin->token[0] != '\0' ||
           error_set(error, "%s contains no token; remove the file to get a new one",
                     admin->token_file);
}

bool playground_access_prepare(struct playground_access *admin, const char *directory,
                               struct error *error)
{
    if (snprintf(admin->token_file, PATH_MAX, "%s/" PLAYGROUND_TOKEN_FILE, directory) >= PATH_MAX) {
        return error_set(error, "the directory path is too long");
    }
    return (access(admin->token_file, F_OK) == 0 || create_token(admin->token_file, error)) &&
           read_token(admin, error);
}

void playground_access_append_node(const struct playground_access *admin, struct buffer *options)
{
    buffer_printf(options, " --access on --admin-token ");
    shell_append_quoted(options, admin->token_file);
}

void playground_access_append_gateway(const struct playground_access *admin, struct buffer *options)
{
    buffer_printf(options, " --access on --token-file ");
    shell_append_quoted(options, admin->token_file);
}
