/* reload.c - logs the outcome of a configuration reload. */
#include "daemon/reload.h"

#include "daemon/log.h"
#include "daemon/log_file.h"
#include "daemon/option_holds.h"

void reload_refuse(const char *log_file, const struct error *why)
{
    struct error error = *why;
    struct error ignored; /* if reopening fails, logging continues to the old file */
    (void)log_file_open(log_file, &ignored);
    error_wrap(&error, "invalid configuration; keeping the previous one");
    log_error("reload", LOG_TEXT("message", error.text));
}

void reload_tell(struct told *running, struct told *fresh, const struct option_doubts *doubts)
{
    struct option_news news;
    told_renew(running, fresh, &news);
    const char *changed = (const char *)news.changed.data;
    const char *waiting = (const char *)news.waiting.data;
    for (size_t i = 0; i < doubts->count; i++) {
        log_warning("options", LOG_TEXT("message", doubts->items[i].text));
    }
    log_answer("reload", LOG_TEXT("changed", changed[0] != '\0' ? changed : "nothing"),
               LOG_TEXT("needs_restart", waiting[0] != '\0' ? waiting : "nothing"));
    option_news_free(&news);
}
