/*
 * story.h - a random story, and the properties that every story must have.
 *
 * A story is a list of episodes, such as a sale and its return. Each episode draws from a random
 * generator of its own. A story therefore stays physically possible when episodes are left out,
 * which is how main.c shrinks one that violates a property.
 */
#ifndef TESTS_SHELF_STORY_H
#define TESTS_SHELF_STORY_H

#include <stdint.h>

#include "base/bytes.h"
#include "ledger/command.h"

enum { MAX_EPISODES = 64 };

#define STORY_COUNTERS(X)                                                                          \
    X(stories)                                                                                     \
    X(actions) /* steps of episodes; a story that is played again counts once */                   \
    X(commands)                                                                                    \
    X(duplicates)                                                                                  \
    X(approvals)                                                                                   \
    X(limit_refusals)                                                                              \
    X(partial_grants)                                                                              \
    X(borrowings)                                                                                  \
    X(denials)                                                                                     \
    X(compared) /* stock levels, or SKUs for the property `limits` */                              \
    X(recounted)                                                                                   \
    X(not_compared)

/* The movement report's closings in the property `reports`: all of them, those that it marks as
 * estimated, and those of the marked ones that differ from a shelf whose total is unknown. */
#define CLOSING_COUNTERS(X) X(closings) X(estimated_closings) X(inexact_closings)

struct totals {
#define X(name) uint64_t name;
    STORY_COUNTERS(X)
    CLOSING_COUNTERS(X)
#undef X
    /* The commands that the ledger has accepted, and their fields. */
    bool has_command[LEDGER_FIRST_INTERNAL_KIND];
    ledger_field_set fields[LEDGER_FIRST_INTERNAL_KIND];
};

struct story {
    uint64_t seed;
    uint16_t ledger_version;
    bool is_punctual;           /* no report is late */
    uint64_t omitted_episodes;  /* a bit for each episode */
    uint64_t punctual_episodes; /* a bit for each episode */
    struct buffer *script;      /* receives the commands and the physical events; may be NULL */
    struct totals *totals;
    char violation[400]; /* the first one; empty if there is none */
};

void story_fail(struct story *story, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Appends a comment to the script. */
void story_note(const struct story *story, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Each function plays the story, and calls story_fail if the property does not hold. */
void check_truth(struct story *story);
void check_order(struct story *story);
void check_undo(struct story *story);
void check_limits(struct story *story);
void check_scope(struct story *story);
void check_reports(struct story *story);
void check_allocation(struct story *story);
void check_blocks(struct story *story);
void check_window(struct story *story);
void check_lots(struct story *story);
void check_picking(struct story *story);
void check_recount(struct story *story);
void check_unblocking(struct story *story);
void check_unverified(struct story *story);

/* Prints each command and field of the API that the ledger never accepted and that has no excuse,
 * and each excuse that is not needed. Returns true if there is none (coverage.c). */
bool covers_api(const struct totals *totals);

#endif
