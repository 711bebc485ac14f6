/* progress.c - see progress.h. If a ticker's thread cannot be started, no progress is shown. */
#include "progress.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "cli/cli.h"
#include "readable.h"

#define TICK_MS          200
#define INITIAL_DELAY_MS 1000
#define MIN_COLUMNS      20
#define DEFAULT_COLUMNS  80

bool progress_is_visible(void)
{
    return isatty(STDERR_FILENO) == 1;
}

/* Returns the width of the terminal minus 1, because writing to the last column may wrap the
 * line. */
static int columns(void)
{
    struct winsize size;
    bool known = ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col >= MIN_COLUMNS;
    return (known ? size.ws_col : DEFAULT_COLUMNS) - 1;
}

/* The current progress line. It needs no lock, because only one thread at a time shows progress
 * (see progress.h). */
static char shown[512];

void progress_line(const char *format, ...)
{
    char text[sizeof shown];
    va_list arguments;
    if (!progress_is_visible()) {
        return;
    }
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (strcmp(text, shown) != 0) {
        snprintf(shown, sizeof shown, "%s", text);
        /* "\r" returns to the start of the line, and "\033[K" erases the rest of the old text. */
        fprintf(stderr, "\r%.*s\033[K", columns(), text);
        fflush(stderr);
    }
}

void progress_show(uint64_t done, uint64_t total, const char *what)
{
    char done_text[READABLE_BYTES];
    char total_text[READABLE_BYTES];
    progress_line("%s of %s %s", readable_number((int64_t)done, done_text),
                  readable_number((int64_t)total, total_text), what);
}

void progress_clear(void)
{
    if (shown[0] != '\0') {
        shown[0] = '\0';
        fputs("\r\033[K", stderr);
        fflush(stderr);
    }
}

static void show_tick(const struct ticker *ticker, uint64_t seconds)
{
    char count[48] = "";
    if (ticker->total > 0) {
        snprintf(count, sizeof count, "%" PRIu64 " of %" PRIu64 " ", ticker->done, ticker->total);
    }
    bool has_target = ticker->target != NULL;
    progress_line("%" PRIu64 " s: %s%s%s%s", seconds, count, ticker->what, has_target ? " " : "",
                  has_target ? ticker->target : "");
}

static void *tick(void *argument)
{
    struct ticker *ticker = argument;
    uint64_t start_ns = clock_now_ns();
    bool is_past_delay = false; /* true once INITIAL_DELAY_MS has passed */
    pthread_mutex_lock(&ticker->completion.lock);
    while (!completion_wait_ms(&ticker->completion, TICK_MS)) {
        uint64_t waited_ms = (clock_now_ns() - start_ns) / 1000000;
        if (waited_ms >= INITIAL_DELAY_MS && !is_past_delay && ticker->on_delay != NULL) {
            ticker->on_delay(ticker->user);
        }
        is_past_delay = waited_ms >= INITIAL_DELAY_MS;
        if (is_past_delay) {
            show_tick(ticker, waited_ms / 1000);
        }
        if (ticker->on_tick != NULL && progress_is_visible()) {
            ticker->on_tick(ticker->user);
        }
    }
    pthread_mutex_unlock(&ticker->completion.lock);
    progress_clear();
    return NULL;
}

void ticker_begin(struct ticker *ticker)
{
    ticker->has_thread = false;
    if (progress_is_visible() || ticker->on_delay != NULL) {
        completion_init(&ticker->completion, 1);
        ticker->has_thread = pthread_create(&ticker->thread, NULL, tick, ticker) == 0;
    }
}

void ticker_end(struct ticker *ticker)
{
    if (!ticker->has_thread) {
        return;
    }
    pthread_mutex_lock(&ticker->completion.lock);
    completion_leave(&ticker->completion);
    pthread_mutex_unlock(&ticker->completion.lock);
    int rc = pthread_join(ticker->thread, NULL);
    assert(rc == 0); /* the thread was created here, and is joined only once */
    (void)rc;
    completion_destroy(&ticker->completion);
    ticker->has_thread = false;
}
