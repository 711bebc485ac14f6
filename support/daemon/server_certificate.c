/*
 * server_certificate.c - see the header. What can fail: new files, and then the old ones hold on.
 */
#include "daemon/server_certificate.h"

#include <stdio.h>
#include <sys/stat.h>
#include <time.h>

#include "base/limits.h"
#include "daemon/log.h"

#define DAY_S INT64_C(86400)
/* Before it ends, the operator hears of it daily. */
#define WARNING_DAYS 30

void certificate_doubt_key(const char *path)
{
    struct stat status;
    char words[600];
    if (stat(path, &status) == 0 && (status.st_mode & S_IROTH) != 0) {
        snprintf(words, sizeof words,
                 "%.400s can be read by everybody on this machine, who can pass for this server "
                 "then: chmod o-r",
                 path);
        log_warning("certificate", LOG_TEXT("message", words));
    }
}

void certificate_doubt_host(const struct tls_context *context, const char *host, const char *who,
                            const char *option)
{
    char words[LIMIT_HOST_BYTES + 200];
    if (!tls_context_is_for(context, host)) {
        snprintf(words, sizeof words,
                 "this server's certificate is not for %s, where %s reach it (%s): they will "
                 "refuse it",
                 host, who, option);
        log_warning("certificate", LOG_TEXT("message", words));
    }
}

void certificate_doubt_node(const struct tls_context *context, const char *authorities)
{
    if (authorities != NULL && tls_context_passes_for_node(context, authorities)) {
        log_warning("certificate",
                    LOG_TEXT("message",
                             "this server shows a node's certificate: if it is valid for a node's "
                             "host, anyone with its key can pass for a node and act as any user. "
                             "Use one for serverAuth only, as `holdfast cert gateway HOST` makes"));
    }
}

static void look_at_end(const struct tls_context *context, int64_t *warned_day)
{
    char words[200];
    char day[32];
    struct tm tm;
    int64_t now_s = time(NULL);
    struct tls_validity validity;
    (void)tls_context_validity(context, TLS_FILE_CERTIFICATE, &validity); /* a server has one */
    int64_t end_s = validity.expiry_s;
    if (end_s - now_s > WARNING_DAYS * DAY_S || *warned_day == now_s / DAY_S) {
        return;
    }
    *warned_day = now_s / DAY_S;
    strftime(day, sizeof day, "%Y-%m-%d", gmtime_r(&(time_t){end_s}, &tm));
    snprintf(words, sizeof words,
             "this server's certificate %s on %s: put a new one in its place, which is taken "
             "without a restart",
             end_s > now_s ? "ends" : "ended", day);
    log_warning("certificate", LOG_TEXT("message", words));
}

bool certificate_look(struct tls_context *context, uint64_t now_ms, int64_t *warned_day)
{
    struct error why;
    enum tls_news news = tls_context_look(context, now_ms, &why);
    if (news == TLS_RENEWED) {
        log_info("certificate", LOG_TEXT("message", "new files are in use"));
    } else if (news == TLS_REFUSED) {
        error_wrap(&why, "new files are no good, and the old ones stay in use");
        log_warning("certificate", LOG_TEXT("message", why.text));
    }
    look_at_end(context, warned_day);
    return news == TLS_RENEWED;
}

static void tell_times(const struct certificate_file *files, size_t count, bool is_expiry,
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

void certificate_tell(const struct certificate_file *files, size_t count, struct metrics_text *text)
{
    metric_begin(text, METRIC_GAUGE, "holdfast_certificate_expiry_timestamp_seconds",
                 "When the first certificate in use from this option's file expires; Unix time.");
    tell_times(files, count, true, text);
    metric_begin(text, METRIC_GAUGE, "holdfast_certificate_start_timestamp_seconds",
                 "When that certificate became valid; Unix time.");
    tell_times(files, count, false, text);
}
