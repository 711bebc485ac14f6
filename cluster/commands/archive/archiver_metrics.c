/*
 * archiver_metrics.c - a minimal HTTP server for the archiver's /metrics and /healthz. Its only
 * clients are a metrics scraper and a health probe, so it serves one request at a time and parses
 * only the request line.
 */
#include "archiver_metrics.h"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/metrics_text.h"

#define REQUEST_BYTES      8192
#define REQUEST_TIMEOUT_MS 2000

static void write_metrics(struct archiver *archiver, struct buffer *out)
{
    static const char *const tasks[TASKS] = {"log", "base_backup", "prune"};
    struct archiver_state state;
    struct metrics_text text = metrics_text_begin(out);
    archiver_copy_state(archiver, &state);
    metric_gauge_ms(&text, "holdfast_archive_lag_seconds",
                    "Everything that was committed this long ago can be restored.",
                    archiver_now_ms() - state.durable_complete_ms);
    metric_gauge(&text, "holdfast_archive_durable_index",
                 "A restore would include every entry up to this log index; 0 if none is known.",
                 state.durable_index);
    metric_gauge(&text, "holdfast_archive_cluster_index",
                 "The highest log index that a node has reported to the archiver.",
                 state.cluster_index);
    metric_gauge_ms(&text, "holdfast_archive_base_backup_timestamp_seconds",
                    "Unix time of the latest complete base backup; 0 if there is none.",
                    state.base.taken_ms);
    metric_gauge_ms(&text, "holdfast_archive_base_backup_interval_seconds",
                    "The value of --base-every.", archiver->base_every_ms);
    metric_gauge_ms(&text, "holdfast_archive_check_timestamp_seconds",
                    "Unix time of the last successful `holdfast archive check`; 0 if never.",
                    state.checked_ms);
    metric_counter(&text, "holdfast_archive_log_bytes_total", "Bytes of log segments uploaded.",
                   state.log_bytes);
    metric_counter(&text, "holdfast_archive_base_backup_bytes_total",
                   "Bytes of base backups uploaded.", state.base_bytes);
    metric_counter(&text, "holdfast_archive_gaps_total",
                   "Times that the nodes had trimmed entries before they were archived.",
                   state.gaps);
    metric_counter(
        &text, "holdfast_archive_damage_total",
        "Times that the archiver found data missing or damaged, in the archive or on a node.",
        state.damage_count);
    metric_gauge(
        &text, "holdfast_archive_diverged",
        "1 if timelines have diverged, or a restore would use another timeline by default.",
        state.has_diverged);
    metric_begin(&text, METRIC_COUNTER, "holdfast_archive_errors_total",
                 "Failed attempts, by task.");
    for (enum task task = 0; task < TASKS; task++) {
        metric_label(&text, "task", tasks[task]);
        metric_number(&text, state.errors[task]);
    }
    metrics_text_end(&text);
}

static bool wait_for(int fd, short event, int64_t until_ms)
{
    int64_t left_ms = until_ms - archiver_now_ms();
    return left_ms > 0 && poll(&(struct pollfd){.fd = fd, .events = event}, 1, (int)left_ms) == 1;
}

/* Reads the request line and all headers, because closing a socket with unread data would reset the
 * connection. Returns false on a timeout, an error or an oversized request. */
static bool read_request(int fd, char request[REQUEST_BYTES], int64_t until_ms)
{
    size_t len = 0;
    while (strstr(request, "\r\n\r\n") == NULL) {
        if (!wait_for(fd, POLLIN, until_ms)) {
            return false;
        }
        ssize_t got = read(fd, request + len, REQUEST_BYTES - 1 - len);
        if (got <= 0) {
            return false;
        }
        len += (size_t)got;
        request[len] = '\0';
    }
    return true;
}

/* Returns true if the request line begins with this method and path, such as "GET /metrics". A
 * query string may follow the path. */
static bool request_matches(const char *request, const char *start)
{
    size_t len = strlen(start);
    return strncmp(request, start, len) == 0 && (request[len] == ' ' || request[len] == '?');
}

static void respond(struct archiver *archiver, const char *request, struct buffer *response)
{
    struct buffer body = {0};
    const char *status = "200 OK";
    if (request_matches(request, "GET /metrics")) {
        write_metrics(archiver, &body);
    } else if (request_matches(request, "GET /healthz")) {
        buffer_printf(&body, "ok\n");
    } else {
        status = "404 Not Found";
        buffer_printf(&body, "not found; use GET /metrics or GET /healthz\n");
    }
    buffer_printf(response,
                  "HTTP/1.1 %s\r\nContent-Type: " METRICS_CONTENT_TYPE
                  "\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n",
                  status, body.len);
    buffer_append_bytes(response, buffer_bytes(&body));
    buffer_free(&body);
}

void archiver_metrics_serve(struct archiver *archiver, int listener)
{
    char request[REQUEST_BYTES] = "";
    struct buffer response = {0};
    int64_t until_ms = archiver_now_ms() + REQUEST_TIMEOUT_MS;
    int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0) {
        return;
    }
    if (read_request(fd, request, until_ms)) {
        respond(archiver, request, &response);
    }
    for (size_t sent = 0; sent < response.len && wait_for(fd, POLLOUT, until_ms);) {
        ssize_t count = send(fd, response.data + sent, response.len - sent, MSG_NOSIGNAL);
        if (count <= 0) {
            break;
        }
        sent += (size_t)count;
    }
    buffer_free(&response);
    close(fd);
}
