/*
 * error.h - why something failed, in words for the person who has to mend it: what happened, where,
 * and what to do.
 *
 * Calls that can fail take a struct error * (never NULL), return false or a negative number, and
 * leave the text here. It is one line without a full stop, whatever it quotes; and for people:
 * where a program has to tell failures apart, they have a kind.
 */
#ifndef BASE_ERROR_H
#define BASE_ERROR_H

#include <stdbool.h>

enum error_kind {
    ERROR_OTHER = 0,    /* what it means, the call says that failed */
    ERROR_ARGUMENT,     /* what was asked for is wrong, and is wrong again if it is asked again */
    ERROR_PRECONDITION, /* it is right, and not possible as things stand now */
    ERROR_BROKEN,       /* it failed before, and takes no more */
    ERROR_NEWER,        /* a newer release has made it, and this one can't go by it */
    ERROR_WRONG_STATE,  /* of this node: it is not that of the others */
    ERROR_DAMAGED,      /* stored data is corrupt or missing, although the disk still works */
};

struct error {
    char text[512];
    enum error_kind kind;
};

/* What a person can do about damage on a disk, the same wherever it is found. Without its log or
 * manifest a node no longer knows what it promised, and another one must take its place. The state
 * can be made again from the log for as long as no snapshot has let the log be trimmed; a node
 * whose log was trimmed says so when it is started without its state. */
#define ADVICE_NODE_LOST                                                                           \
    "leave this node stopped, keep its directory, and replace it (holdfast cluster remove, then "  \
    "add); the other nodes keep serving (see DAMAGE in holdfastd(8))"
/* With the version, %u. */
#define ADVICE_UPGRADE                                                                             \
    "upgrade this node to a release that supports version %u (see holdfastd --version)"
#define ADVICE_STATE_LOST                                                                          \
    "stop the node, move that database's directory away and restart: the state is rebuilt if the " \
    "log still begins at entry 1; otherwise replace the node (see DAMAGE in holdfastd(8))"
#define ADVICE_DISK_FAILED                                                                         \
    "check the disk and the kernel log before restarting this node (see DAMAGE in holdfastd(8))"
#define ADVICE_DISK_FULL "free some disk space, then restart this node"

/* Sets the text; returns false, so that a failing call can end with `return error_set(...)`. */
bool error_set(struct error *error, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* The same, of a kind that programs can tell. */
bool error_refuse(struct error *error, enum error_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Puts "what: " in front of a text that an inner call left, and leaves its kind. Returns false. */
bool error_wrap(struct error *error, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* What a person can do about a call on a file that failed with this errno, as "; advice"; "" where
 * the words of the errno say it all. */
const char *error_disk_advice(int code);

#endif
