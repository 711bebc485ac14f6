/*
 * s3.c - the backend for an archive in an S3-compatible bucket. It uses PutObject, GetObject,
 * DeleteObject and ListObjectsV2. Every request is safe to retry. Redirects are not followed, so
 * credentials are used only with the configured endpoint.
 */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "backend.h"
#include "libcurl/library.h"
#include "s3_config.h"
#include "s3_headers.h"
#include "s3_xml.h"

#define CONNECT_SECONDS 10L
#define STALL_SECONDS   30L /* abort a transfer that stays below 1 KiB/s for this long */
#define ATTEMPTS        4
#define FIRST_PAUSE_MS  100L /* doubles with each attempt */
#define MAX_PAUSE_MS    5000L
/* The number of attempts with extended retries. The pauses between them total ten minutes. */
#define EXTENDED_ATTEMPTS 128
#define REPORT_EVERY      6 /* extended retries report one failure in this many */

enum {
    HTTP_UNAUTHORIZED = 401,
    HTTP_FORBIDDEN = 403,
    HTTP_NOT_FOUND = 404,
    HTTP_TIMEOUT = 408,
    HTTP_CONFLICT = 409,
    HTTP_PRECONDITION_FAILED = 412,
    HTTP_TOO_MANY_REQUESTS = 429,
    HTTP_SERVER_ERROR = 500,
    HTTP_NOT_IMPLEMENTED = 501,
    HTTP_INSUFFICIENT_STORAGE = 507,
};

struct s3 {
    const struct curl_library *curl;
    CURL *handle; /* reused, to keep the connection open */
    struct s3_config config;
    bool lacks_conditional_put;
    bool has_responded; /* a response has arrived, so the address is correct */
    bool has_succeeded; /* a request has succeeded, so the credentials were valid */
};

struct request {
    const char *method;
    const char *action; /* the verb for error messages, such as "read" */
    const char *name;
    const char *query; /* the query string of a listing; NULL for other requests */
    struct bytes body;
    bool is_conditional;

    struct buffer response;
    CURLcode code;
    long status;
    char failure[CURL_ERROR_SIZE];
    struct s3_document document; /* the parsed body of an error response */
};

/* ---- one request ---- */

static size_t on_data(char *data, size_t size, size_t count, void *context)
{
    struct buffer *response = context;
    /* Returning 0 makes libcurl fail the request with CURLE_WRITE_ERROR. */
    if (size * count > ARCHIVE_OBJECT_BYTES - response->len) {
        return 0;
    }
    buffer_append(response, data, size * count);
    return size * count;
}

static bool is_cancelled(const struct archive_store *store)
{
    return store->cancelled != NULL && atomic_load(store->cancelled);
}

/* libcurl aborts the transfer if this callback returns nonzero. */
static int on_progress(void *context, curl_off_t, curl_off_t, curl_off_t, curl_off_t)
{
    return is_cancelled(context);
}

static const char *as_c_string(struct buffer *buffer)
{
    buffer_append(buffer, "", 1);
    return (const char *)buffer->data;
}

static const char *make_url(const struct s3_config *config, const struct request *request,
                            struct buffer *url)
{
    if (request->query != NULL) {
        buffer_printf(url, "%s/?%s", config->bucket_url, request->query);
    } else {
        buffer_printf(url, "%s/%s%s", config->bucket_url, config->prefix, request->name);
    }
    return as_c_string(url);
}

static void configure(struct archive_store *store, struct request *request)
{
    const struct s3 *s3 = store->s3;
    const struct curl_library *curl = s3->curl;
    CURL *handle = s3->handle;
    curl->set(handle, CURLOPT_CUSTOMREQUEST, request->method);
    if (request->body.len > 0) {
        curl->set(handle, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)request->body.len);
        curl->set(handle, CURLOPT_POSTFIELDS, request->body.data);
    }
    if (s3->config.ca_bundle != NULL) {
        curl->set(handle, CURLOPT_CAINFO, s3->config.ca_bundle);
    }
    curl->set(handle, CURLOPT_USERAGENT, "holdfast/" HOLDFAST_VERSION);
    curl->set(handle, CURLOPT_NOSIGNAL, 1L);
    curl->set(handle, CURLOPT_CONNECTTIMEOUT, CONNECT_SECONDS);
    curl->set(handle, CURLOPT_LOW_SPEED_LIMIT, 1024L);
    curl->set(handle, CURLOPT_LOW_SPEED_TIME, STALL_SECONDS);
    curl->set(handle, CURLOPT_WRITEFUNCTION, on_data);
    curl->set(handle, CURLOPT_WRITEDATA, &request->response);
    curl->set(handle, CURLOPT_XFERINFOFUNCTION, on_progress);
    curl->set(handle, CURLOPT_XFERINFODATA, store);
    curl->set(handle, CURLOPT_NOPROGRESS, 0L);
    curl->set(handle, CURLOPT_ERRORBUFFER, request->failure);
}

static bool has_succeeded(const struct request *request)
{
    return request->code == CURLE_OK && request->status / 100 == 2;
}

/* Signs and sends the request. A signature is never reused, because it expires. */
static CURLcode send_request(struct archive_store *store, struct request *request)
{
    const struct s3 *s3 = store->s3;
    struct buffer url = {0};
    struct error error;
    const struct s3_message message = {.method = request->method,
                                       .url = make_url(&s3->config, request, &url),
                                       .body = request->body,
                                       .is_conditional = request->is_conditional};
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    struct curl_slist *headers =
        s3_headers_make(s3->curl, &s3->config, &message, now.tv_sec, &error);
    CURLcode code = CURLE_FAILED_INIT;
    if (headers == NULL) {
        snprintf(request->failure, sizeof request->failure, "%.200s", error.text);
    } else {
        configure(store, request);
        s3->curl->set(s3->handle, CURLOPT_URL, message.url);
        s3->curl->set(s3->handle, CURLOPT_HTTPHEADER, headers);
        code = s3->curl->perform(s3->handle);
    }
    if (code == CURLE_OK) {
        s3->curl->info(s3->handle, CURLINFO_RESPONSE_CODE, &request->status);
    }
    s3->curl->reset(s3->handle);
    s3->curl->list_free(headers);
    buffer_free(&url);
    return code;
}

static void attempt(struct archive_store *store, struct request *request)
{
    struct s3 *s3 = store->s3;
    struct error ignored; /* an error response need not be XML */
    buffer_clear(&request->response);
    request->failure[0] = '\0';
    request->status = 0;
    request->document = (struct s3_document){0};
    request->code = send_request(store, request);
    s3->has_responded |= request->code == CURLE_OK || request->code == CURLE_PARTIAL_FILE;
    s3->has_succeeded |= has_succeeded(request);
    if (request->code == CURLE_OK && !has_succeeded(request)) {
        (void)s3_xml_parse(buffer_bytes(&request->response), &request->document, NULL, NULL,
                           &ignored);
    }
}

/* ---- failures ---- */

static bool has_code(const struct request *request, const char *code)
{
    return strcmp(request->document.code, code) == 0;
}

/* Returns true if the object is in a storage class that cannot be read directly, such as Glacier.
 * The status is 403, although the credentials are valid. */
static bool is_in_cold_storage(const struct request *request)
{
    return has_code(request, "InvalidObjectState");
}

/* Returns true if the credentials were rejected. Amazon S3 reports ExpiredToken and InvalidToken
 * with status 400, so the error code is checked too. */
static bool is_denied(const struct request *request)
{
    return request->status == HTTP_UNAUTHORIZED ||
           (request->status == HTTP_FORBIDDEN && !is_in_cold_storage(request)) ||
           strstr(request->document.code, "Token") != NULL;
}

static bool is_transient(const struct request *request)
{
    long status = request->status;
    if (request->code != CURLE_OK) {
        return request->code != CURLE_WRITE_ERROR; /* a write error means an oversized response */
    }
    return status == HTTP_TIMEOUT || status == HTTP_CONFLICT || status == HTTP_TOO_MANY_REQUESTS ||
           has_code(request, "RequestTimeout") || has_code(request, "BadDigest") ||
           (status >= HTTP_SERVER_ERROR && status != HTTP_NOT_IMPLEMENTED &&
            status != HTTP_INSUFFICIENT_STORAGE);
}

static const char *advice(const struct request *request)
{
    const char *code = request->document.code;
    if (strcmp(code, "NoSuchBucket") == 0) {
        return "; create the bucket first";
    }
    if (request->status == HTTP_INSUFFICIENT_STORAGE || strstr(code, "Quota") != NULL) {
        return "; the destination is full: free some space, or lower --keep";
    }
    if (strcmp(code, "SecondLevelDomainForbidden") == 0 ||
        strcmp(code, "PathStyleDomainForbidden") == 0) {
        return "; set AWS_S3_ADDRESSING_STYLE=virtual";
    }
    if (is_in_cold_storage(request)) {
        return "; the object is in cold storage: move the archive back to a standard storage "
               "class, and remove the lifecycle rule";
    }
    if (is_denied(request)) {
        return "; check the credentials, their permissions and this machine's clock";
    }
    return request->status / 100 == 3 ? "; check AWS_REGION and AWS_ENDPOINT_URL" : "";
}

/* Returns true if the response has a 2xx status. Otherwise sets `error` and returns false. */
static bool check_response(const struct archive_store *store, const struct request *request,
                           struct error *error)
{
    if (request->code != CURLE_OK) {
        return error_set(error, "cannot reach %s: %s", store->name,
                         request->failure[0] != '\0' ? request->failure
                                                     : store->s3->curl->describe(request->code));
    }
    const struct s3_document *document = &request->document;
    return has_succeeded(request) ||
           error_set(error, "cannot %s %s/%s: HTTP %ld %s%s%s%s%s", request->action, store->name,
                     request->name, request->status, document->code,
                     document->message[0] != '\0' ? " (" : "", document->message,
                     document->message[0] != '\0' ? ")" : "", advice(request));
}

/* ---- retries ---- */

/* Returns true if the request gets extended retries (see archive_store_retry_reads). If the
 * endpoint has never responded, its address is probably wrong, so only a timeout qualifies. */
static bool uses_extended_retries(const struct archive_store *store, const struct request *request)
{
    return store->report_retry != NULL && strcmp(request->method, "GET") == 0 &&
           (store->s3->has_responded || request->code == CURLE_OPERATION_TIMEDOUT);
}

/* Returns true if the request may succeed once the credentials file is updated. Credentials can
 * expire shortly before their file is replaced. */
static bool awaits_credentials(const struct s3 *s3, const struct request *request)
{
    return s3->config.has_credentials_file && s3->has_succeeded && is_denied(request) &&
           !has_code(request, "AccessDenied");
}

static bool should_retry(const struct archive_store *store, const struct request *request,
                         unsigned attempts)
{
    const struct s3 *s3 = store->s3;
    if (uses_extended_retries(store, request)) {
        unsigned limit = s3->config.max_attempts != 0 ? s3->config.max_attempts : EXTENDED_ATTEMPTS;
        return attempts < limit && (is_transient(request) || awaits_credentials(s3, request));
    }
    /* Do not retry a timeout, because the caller has already waited a long time. */
    return attempts < ATTEMPTS && is_transient(request) &&
           request->code != CURLE_OPERATION_TIMEDOUT;
}

/* Sleeps in short steps, so that a cancellation ends the pause early. */
static void pause_for(const struct archive_store *store, long ms)
{
    const struct timespec step = {.tv_nsec = FIRST_PAUSE_MS * 1000000};
    for (; ms > 0 && !is_cancelled(store); ms -= FIRST_PAUSE_MS) {
        nanosleep(&step, NULL);
    }
}

static void attempt_with_current_credentials(struct archive_store *store, struct request *request)
{
    attempt(store, request);
    if (is_denied(request) && s3_config_reload_credentials(&store->s3->config)) {
        attempt(store, request);
    }
}

/* Sends the request, with retries. Returns true on a 2xx status. Otherwise sets `error` and returns
 * false. */
static bool perform(struct archive_store *store, struct request *request, struct error *error)
{
    long pause_ms = FIRST_PAUSE_MS;
    for (unsigned attempts = 1;; attempts++) {
        struct error failure;
        attempt_with_current_credentials(store, request);
        if (is_cancelled(store) || !should_retry(store, request, attempts)) {
            return check_response(store, request, error);
        }
        if (uses_extended_retries(store, request) && attempts % REPORT_EVERY == 1 &&
            !check_response(store, request, &failure)) {
            store->report_retry(store->retry_context, failure.text);
        }
        pause_for(store, pause_ms);
        pause_ms = 2 * pause_ms < MAX_PAUSE_MS ? 2 * pause_ms : MAX_PAUSE_MS;
    }
}

/* ---- objects ---- */

/* Returns true if the object does not exist. Status 404 alone is not enough, because it can also
 * mean a missing bucket or a server that is not S3. */
static bool is_absent(const struct request *request)
{
    return request->status == HTTP_NOT_FOUND && has_code(request, "NoSuchKey");
}

static enum backend_result put(struct archive_store *store, const char *name, struct bytes object,
                               struct error *error)
{
    struct request request = {.method = "PUT",
                              .action = "write",
                              .name = name,
                              .body = object,
                              .is_conditional = !store->s3->lacks_conditional_put};
    bool stored = perform(store, &request, error);
    /* Retry without If-None-Match if the service does not support it. That is safe, because objects
     * with the same name are interchangeable. */
    if (request.is_conditional &&
        (request.status == HTTP_NOT_IMPLEMENTED || has_code(&request, "NotImplemented"))) {
        store->s3->lacks_conditional_put = true;
        request.is_conditional = false;
        stored = perform(store, &request, error);
    }
    buffer_free(&request.response);
    if (request.status == HTTP_PRECONDITION_FAILED) {
        return BACKEND_EXISTS;
    }
    return stored ? BACKEND_OK : BACKEND_FAILED;
}

static enum backend_result get(struct archive_store *store, const char *name, struct buffer *object,
                               struct error *error)
{
    struct request request = {.method = "GET", .action = "read", .name = name, .response = *object};
    bool is_read = perform(store, &request, error);
    *object = request.response;
    if (is_absent(&request)) {
        return BACKEND_NOT_FOUND;
    }
    return is_read ? BACKEND_OK : BACKEND_FAILED;
}

static bool remove_object(struct archive_store *store, const char *name, struct error *error)
{
    struct request request = {.method = "DELETE", .action = "remove", .name = name};
    bool removed = perform(store, &request, error) || is_absent(&request);
    buffer_free(&request.response);
    return removed;
}

/* ---- listing ---- */

struct listing {
    const char *prefix;
    archive_visit_object visit;
    void *context;
};

static bool visit_key(void *context, const struct archive_object *key, struct error *error)
{
    const struct listing *listing = context;
    size_t prefix_len = strlen(listing->prefix);
    size_t len = strlen(key->name);
    /* Skip keys outside the prefix, and the empty objects that web consoles create as folders. */
    if (len <= prefix_len || strncmp(key->name, listing->prefix, prefix_len) != 0 ||
        key->name[len - 1] == '/') {
        return true;
    }
    struct archive_object object = *key;
    object.name += prefix_len;
    return listing->visit(listing->context, &object, error);
}

static void append_encoded(struct buffer *out, const char *text)
{
    static const char unreserved[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~";
    for (; *text != '\0'; text++) {
        if (strchr(unreserved, *text) != NULL) {
            buffer_append(out, text, 1);
        } else {
            buffer_printf(out, "%%%02X", (unsigned char)*text);
        }
    }
}

/* Builds the query string of a listing. The parameters are sorted and percent-encoded, as the
 * signature requires. */
static const char *make_query(struct buffer *query, const char *token, const char *prefix,
                              const char *folder)
{
    buffer_clear(query);
    if (token[0] != '\0') {
        buffer_printf(query, "continuation-token=");
        append_encoded(query, token);
        buffer_printf(query, "&");
    }
    buffer_printf(query, "list-type=2&prefix=");
    append_encoded(query, prefix);
    append_encoded(query, folder);
    return as_c_string(query);
}

static bool list(struct archive_store *store, const char *folder, archive_visit_object visit,
                 void *context, struct error *error)
{
    struct listing listing = {store->s3->config.prefix, visit, context};
    struct request request = {.method = "GET", .action = "list", .name = folder};
    struct s3_document page = {.is_truncated = true};
    struct buffer query = {0};
    bool listed = true;
    while (listed && page.is_truncated) {
        char token[sizeof page.next_token];
        memcpy(token, page.next_token, sizeof token);
        request.query = make_query(&query, token, listing.prefix, folder);
        listed = perform(store, &request, error) &&
                 s3_xml_parse(buffer_bytes(&request.response), &page, visit_key, &listing, error);
        /* A truncated page must have a new continuation token, or the listing would never end. */
        bool is_stuck = page.next_token[0] == '\0' || strcmp(token, page.next_token) == 0;
        if (listed && (!page.is_listing || (page.is_truncated && is_stuck))) {
            listed = error_set(error, "cannot list %s: the response is not a ListObjectsV2 result",
                               store->name);
        }
    }
    buffer_free(&query);
    buffer_free(&request.response);
    return listed;
}

/* ---- opening and closing ---- */

bool s3_open(struct archive_store *store, struct error *error)
{
    struct s3 *s3 = memory_zalloc(sizeof *s3);
    store->s3 = s3;
    if (!s3_config_load(store->name, &s3->config, error)) {
        return false;
    }
    s3->curl = curl_library_load(error);
    if (s3->curl == NULL) {
        return false;
    }
    s3->handle = s3->curl->init();
    return s3->handle != NULL || error_set(error, "cannot initialize libcurl");
}

static void close_store(struct archive_store *store)
{
    if (store->s3->handle != NULL) {
        store->s3->curl->cleanup(store->s3->handle);
    }
    s3_config_free(&store->s3->config);
    free(store->s3);
}

const struct backend_ops s3_backend = {
    .put = put,
    .get = get,
    .remove = remove_object,
    .list = list,
    .close = close_store,
};
