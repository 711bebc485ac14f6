/*
 * cli_token.c - reads the access token from a file or the environment. See cli_token.h.
 */
#include "cli_token.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/limits.h"
#include "base/shown_path.h"
#include "tls/token.h"

/* Room for a token, a newline and a NUL. */
#define LINE_BYTES (LIMIT_TOKEN_BYTES + 2)

/* Reads the token, which is the first word of the file. */
static bool read_token(const char *path, char token[LINE_BYTES], struct error *error)
{
    FILE *file = fopen(path, "re");
    bool is_read = file != NULL && fgets(token, LINE_BYTES, file) != NULL;
    if (is_read) {
        token[strcspn(token, " \t\r\n")] = '\0';
    } else {
        const char *why = file == NULL || ferror(file) ? strerror(errno) : "the file is empty";
        error_set(error, "--token-file %s: %s", shown_path(path), why);
    }
    if (file != NULL) {
        fclose(file);
    }
    return is_read;
}

/* Sets the token on the client. An empty token is ignored. */
static bool use_token(const struct cli *cli, const char *token, struct error *error)
{
    return *token == '\0' || hf_client_set_token(cli->client, token) == HF_OK ||
           error_set(error, "%s: %s", cli_token_source(cli), hf_last_error());
}

const char *cli_token_source(const struct cli *cli)
{
    const char *token = getenv("HOLDFAST_TOKEN");
    /* The order of precedence is --token-file, HOLDFAST_TOKEN, HOLDFAST_TOKEN_FILE. If
     * `token_given` is true, `token_file` is the path from --token-file. Otherwise it is the path
     * from HOLDFAST_TOKEN_FILE, or NULL. */
    if (cli->token_file != NULL && (token == NULL || cli->token_given)) {
        return cli->token_file;
    }
    return token != NULL && *token != '\0' ? "HOLDFAST_TOKEN" : NULL;
}

static bool is_from_file(const struct cli *cli)
{
    return cli->token_file != NULL && cli_token_source(cli) == cli->token_file;
}

void cli_note_possible_scope(const struct cli *cli)
{
    if (cli_token_source(cli) != NULL || cli->tls.certificate_file != NULL) {
        cli_note(cli, "if your roles are limited to some warehouses or SKUs, all other stock "
                      "levels are left out");
    }
}

bool cli_load_token(struct cli *cli)
{
    char line[LINE_BYTES];
    struct error error;
    bool uses_file = is_from_file(cli);
    const char *token = uses_file ? line : getenv("HOLDFAST_TOKEN");
    if (token == NULL) {
        return true;
    }
    if ((uses_file && !read_token(cli->token_file, line, &error)) ||
        !use_token(cli, token, &error)) {
        return cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
    }
    cli->token_is_malformed = cli_token_source(cli) != NULL && !token_is_well_formed(token);
    return true;
}

void cli_reload_token(struct cli *cli)
{
    static bool has_warned;
    char token[LINE_BYTES];
    struct error error;
    struct stat status;
    /* Only a regular file is reread. A pipe, for example, can be read only once. */
    if (!is_from_file(cli) || (stat(cli->token_file, &status) == 0 && !S_ISREG(status.st_mode))) {
        return;
    }
    bool is_loaded = read_token(cli->token_file, token, &error) && use_token(cli, token, &error);
    if (!is_loaded && !has_warned) {
        cli_note(cli, "warning: cannot load a new token: %s", error.text);
    }
    /* Warn once for each series of failures. */
    has_warned = !is_loaded;
}
