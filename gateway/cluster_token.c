/* cluster_token.c - the gateway's own client of the cluster, and its access token. */
#include "cluster_token.h"

#include "client/private.h"
#include "daemon/log.h"

hf_client *cluster_client_open(const struct gateway_options *options, struct error *error)
{
    hf_options client;
    hf_options_init(&client);
    client.endpoints = options->endpoints;
    hf_tls tls = HF_TLS;
    tls.ca_file = options->tls_ca;
    tls.certificate_file = options->tls_cert;
    tls.key_file = options->tls_key;
    hf_client *opened = hf_client_open_tls(&client, options->tls_ca != NULL ? &tls : NULL);
    if (opened == NULL) {
        error_set(error, "cannot create a client for --endpoints %s: %s", options->endpoints,
                  hf_last_error());
        return NULL;
    }
    client_separate_reservations(opened);
    client_allow_long_attempts(opened);
    hf_client_set_leader_hints(opened, options->leader_hints);
    return opened;
}

const char *token_text(struct buffer *text)
{
    buffer_append(text, "", 1);
    struct bytes trimmed = bytes_trim(bytes_of(text->data, text->len - 1));
    /* Put a NUL directly after the trimmed token. */
    text->data[trimmed.data - text->data + (ptrdiff_t)trimmed.len] = '\0';
    return (const char *)trimmed.data;
}

static bool apply_token(struct cluster_token *token, struct buffer *text, struct error *error)
{
    return hf_client_set_token(token->client, token_text(text)) == HF_OK ||
           error_set(error, "%s: %s", token->file.path, hf_last_error());
}

bool cluster_token_open(struct cluster_token *token, hf_client *client, const char *path,
                        struct error *error)
{
    struct buffer text = {0};
    *token = (struct cluster_token){.file.path = path, .client = client};
    bool ok = path == NULL || (watched_file_read(&token->file, TOKEN_FILE_BYTES, &text, error) &&
                               apply_token(token, &text, error));
    buffer_free(&text);
    return ok;
}

void cluster_token_refresh(struct cluster_token *token, uint64_t now_ms)
{
    struct buffer text = {0};
    struct error why;
    enum watched_file_status file_status =
        watched_file_poll(&token->file, now_ms, TOKEN_FILE_BYTES, &text, &why);
    if (file_status == WATCHED_FILE_CHANGED && apply_token(token, &text, &why)) {
        log_info("token", LOG_TEXT("message", "loaded a new token"));
    } else if (file_status != WATCHED_FILE_UNCHANGED) {
        error_wrap(&why, "cannot load the new token; keeping the previous one");
        log_warning("token", LOG_TEXT("message", why.text));
    }
    buffer_free(&text);
}
