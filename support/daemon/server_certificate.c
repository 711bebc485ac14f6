/*
 * server_certificate.c - certificate warnings, reloading and metrics. If new files are invalid, the
 * previous ones stay in use.
 */
#include "daemon/server_certificate.h"

#include <stdio.h>
#include <sys/stat.h>
#include <time.h>

#include "base/limits.h"
#include "daemon/log.h"

#define DAY_S INT64_C(86400)
/* A warning is logged once a day if the certificate expires within this many days. */
#define WARNING_DAYS 30

void certificate_warn_key_readable(const char *path)
{
    struct stat status;
    char message[600];
    if (stat(path, &status) == 0 && (status.st_mode & S_IROTH) != 0) {
        snprintf(message, sizeof message,
                 "%.400s is world-readable, so any local user can impersonate this server; run "
                 "chmod o-r on it",
                 path);
        log_warning("certificate", LOG_TEXT("message", message));
    }
}

void certificate_warn_wrong_host(const struct tls_context *context, const char *host,
                                 const char *who, const char *option)
{
    char message[LIMIT_HOST_BYTES + 200];
    if (!tls_context_is_for(context, host)) {
        snprintf(message, sizeof message,
                 "this server's certificate is not valid for %s, which %s connect to (%s); they "
                 "will reject it",
                 host, who, option);
        log_warning("certificate", LOG_TEXT("message", message));
    }
}

/* Warns if this server's certificate would also be accepted as that of a cluster node. */
void certificate_warn_if_node(const struct tls_context *context, const char *authorities)
{
    if (authorities != NULL && tls_context_passes_for_node(context, authorities)) {
        log_warning(
            "certificate",
            LOG_TEXT("message",
                     "this server uses a node certificate: if it is valid for a node's host, "
                     "anyone with its key can impersonate a node and act as any user. Use a "
                     "serverAuth-only certificate from `holdfast cert gateway HOST`"));
    }
}

static void warn_if_expiring(const struct tls_context *context, int64_t *warned_day)
{
    char message[200];
    char day[32];
    struct tm tm;
    int64_t now_s = time(NULL);
    struct tls_validity validity;
    /* This cannot fail, because a server always has a certificate. */
    (void)tls_context_validity(context, TLS_FILE_CERTIFICATE, &validity);
    int64_t end_s = validity.expiry_s;
    if (end_s - now_s > WARNING_DAYS * DAY_S || *warned_day == now_s / DAY_S) {
        return;
    }
    *warned_day = now_s / DAY_S;
    strftime(day, sizeof day, "%Y-%m-%d", gmtime_r(&(time_t){end_s}, &tm));
    snprintf(
        message, sizeof message,
        "this server's certificate %s on %s; replace the file, which is reloaded without a restart",
        end_s > now_s ? "expires" : "expired", day);
    log_warning("certificate", LOG_TEXT("message", message));
}

bool certificate_poll(struct tls_context *context, uint64_t now_ms, int64_t *warned_day)
{
    struct error why;
    enum tls_reload_result result = tls_context_poll(context, now_ms, &why);
    if (result == TLS_RELOADED) {
        log_info("certificate", LOG_TEXT("message", "reloaded the TLS files"));
    } else if (result == TLS_REFUSED) {
        error_wrap(&why, "invalid TLS files; keeping the previous ones");
        log_warning("certificate", LOG_TEXT("message", why.text));
    }
    warn_if_expiring(context, warned_day);
    return result == TLS_RELOADED;
}

static void write_times(const struct certificate_file *files, size_t count, bool is_expiry,
                        struct metrics_text *text)
{
    for (size_t i = 0; i < count; i++) {
        struct tls_validity validity;
        if (files[i].context != NULL &&
            tls_context_validity(files[i].context, files[i].file, &validity)) {
            metric_label(text, "certificate", files[i].option);
            metric_ms(text, 1000 * (is_expiry ? validity.expiry_s : validity.start_s));
        }
    }
}

void certificate_write_metrics(const struct certificate_file *files, size_t count,
                               struct metrics_text *text)
{
    metric_begin(
        text, METRIC_GAUGE, "holdfast_certificate_expiry_timestamp_seconds",
        "Earliest expiry time of the certificates loaded from this option's file, in Unix time.");
    write_times(files, count, true, text);
    metric_begin(text, METRIC_GAUGE, "holdfast_certificate_start_timestamp_seconds",
                 "Start of that certificate's validity period, in Unix time.");
    write_times(files, count, false, text);
}
