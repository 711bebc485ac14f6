/* reload.c - logs the outcome of a configuration reload. */
#include "daemon/reload.h"

#include "daemon/log.h"
#include "daemon/log_file.h"
#include "daemon/option_report.h"

void reload_refuse(const char *log_file, const struct error *why)
{
    struct error error = *why;
    struct error ignored; /* if reopening fails, logging continues to the old file */
    (void)log_file_open(log_file, &ignored);
    error_wrap(&error, "invalid configuration; keeping the previous one");
    log_error("reload", LOG_TEXT("message", error.text));
}

void reload_report(struct raw_options *running, struct raw_options *fresh,
                   const struct option_warnings *warnings)
{
    struct option_changes changes;
    raw_options_reload(running, fresh, &changes);
    const char *changed = (const char *)changes.changed.data;
    const char *waiting = (const char *)changes.waiting.data;
    for (size_t i = 0; i < warnings->count; i++) {
        log_warning("options", LOG_TEXT("message", warnings->items[i].text));
    }
    log_always("reload", LOG_TEXT("changed", changed[0] != '\0' ? changed : "nothing"),
               LOG_TEXT("needs_restart", waiting[0] != '\0' ? waiting : "nothing"));
    option_changes_free(&changes);
}
