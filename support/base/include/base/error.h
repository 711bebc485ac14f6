/*
 * error.h - error messages for operators, which state what failed, where, and how to fix it.
 *
 * A function that can fail takes a struct error *, which must not be NULL. On failure, it fills in
 * the error and returns false or a negative number. The text is always a single line without a
 * final period, even if it quotes arbitrary input. The text is meant for people. Code that must
 * distinguish failures uses `kind`.
 */
#ifndef BASE_ERROR_H
#define BASE_ERROR_H

enum error_kind {
    ERROR_OTHER = 0,    /* unclassified; see the failed function's description */
    ERROR_ARGUMENT,     /* the request is invalid, and a retry would fail too */
    ERROR_PRECONDITION, /* the request is valid, but not possible in the current state */
    ERROR_BROKEN,       /* the component is unusable after an earlier failure */
    ERROR_NEWER,        /* the data comes from a newer release and is not supported */
    ERROR_WRONG_STATE,  /* this node's state has diverged from that of the others */
    ERROR_DAMAGED,      /* stored data is corrupt or missing, although the disk still works */
};

struct error {
    char text[512];
    enum error_kind kind;
};

/* Standard advice for damaged data:
 * - ADVICE_NODE_LOST is for a lost log or manifest. The node no longer knows what it has
 *   acknowledged or voted for, so it must be replaced.
 * - ADVICE_STATE_LOST is for a lost state database, which can be rebuilt from the log. If the log
 *   has ever been trimmed, rebuilding is impossible, and the node reports that at startup. */
#define ADVICE_NODE_LOST                                                                           \
    "leave this node stopped, keep its directory, and replace it (holdfast cluster remove, then "  \
    "add); the other nodes keep serving (see DAMAGE in holdfastd(8))"
/* A format string that takes the required version. */
#define ADVICE_UPGRADE                                                                             \
    "upgrade this node to a release that supports version %u (see holdfastd --version)"
#define ADVICE_STATE_LOST                                                                          \
    "stop the node, move that database's directory away and restart: the state is rebuilt if the " \
    "log still begins at entry 1; otherwise replace the node (see DAMAGE in holdfastd(8))"
#define ADVICE_DISK_FAILED                                                                         \
    "check the disk and the kernel log before restarting this node (see DAMAGE in holdfastd(8))"
#define ADVICE_DISK_FULL "free some disk space, then restart this node"

/* Sets the text, with the kind ERROR_OTHER. Always returns false, so that a failing function can
 * end with `return error_set(...)`. */
bool error_set(struct error *error, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Like error_set, but with a specific kind. */
bool error_refuse(struct error *error, enum error_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Prepends the formatted text and ": " to the existing message, and keeps the kind. Returns
 * false. */
bool error_wrap(struct error *error, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Returns advice for a file operation that failed with this errno, in the form "; advice". Returns
 * "" if the errno message is sufficient. */
const char *error_disk_advice(int code);

#endif
