/*
 * client.h - opening, configuring and closing a client; call options; delegated clients. Include
 * holdfast.h instead; its rules for values, ownership and errors apply here too.
 */
#ifndef HF_CLIENT_H
#define HF_CLIENT_H

#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct hf_client hf_client;

typedef struct hf_options {
    /* 1 to 16 node addresses as "host:port,host:port"; IPv6 as "[::1]:7070". The list need not
     * include the leader. Default: "127.0.0.1:7070".
     * "srv:NAME" uses the SRV records of NAME, and "srv:NAME@SERVER[:PORT]" queries the name server
     * at that IPv4 address. hf_client_open then blocks for up to a few seconds, and fails if it
     * finds no records. */
    const char *endpoints;
    /* The timeout of a call, including retries: 1 to 600,000. Default: 10,000. */
    uint32_t timeout_ms;
    /* The timeout of one attempt, after which the call is retried on another node. Default (0): a
     * quarter of the call's timeout, but at least 500. */
    uint32_t attempt_timeout_ms;
    /* The initial and the maximum delay before a retry. Both must be 1 to 60,000, with min <= max.
     * Defaults: 10 and 500. The delay doubles after each attempt, and random jitter shortens it by
     * up to half.
     * If both fields have their defaults, the first ten delays are also capped at 200 ms, so that a
     * new leader is found quickly. This cap does not apply while the cluster is overloaded. */
    uint32_t backoff_min_ms;
    uint32_t backoff_max_ms;
    /* The maximum number of calls in flight: 1 to 16,384 (the default). */
    uint32_t max_waiting;
    /* The name that the history records as the author of a command, unless the command sets its own
     * actor. Default: NULL. */
    const char *actor;
    /* If true, a call that the cluster refuses for overload fails immediately with HF_OVERLOADED.
     * By default it is retried until its deadline. */
    bool fail_when_overloaded;
    /* If true, a command or cluster change is not retried after an attempt that may have been
     * executed: the call fails immediately with HF_OUTCOME_UNKNOWN. Attempts that were definitely
     * not executed (no connection, refused, redirected) are still retried. Use this to handle
     * unknown outcomes yourself, or in tests that count attempts. */
    bool no_resend;
} hf_options;

/* Sets every field to its default. */
HF_API void hf_options_init(hf_options *options);

/* Creates a client and starts its background thread. Does not wait for a connection, so it succeeds
 * while the cluster is down. `options` may be NULL for the defaults. Returns NULL if an option is
 * invalid or resources are exhausted; see hf_last_error. */
HF_API HF_MUST_CHECK hf_client *hf_client_open(const hf_options *options);

/* TLS settings. Initialize with HF_TLS:
 *
 *     hf_tls tls = HF_TLS;
 *     tls.ca_file = "certs/ca.crt";
 *     hf_client *client = hf_client_open_tls(&options, &tls);
 *
 * A node's certificate must match the host in its endpoint and in its advertised address. The files
 * are PEM. They are reloaded when they change, and apply to new connections. */
typedef struct hf_tls {
    size_t size;                  /* sizeof this struct, set by the initializer */
    const char *ca_file;          /* trusted CAs; NULL: the system's trust store */
    const char *certificate_file; /* the client certificate; NULL: none */
    const char *key_file;         /* the client certificate's private key */
} hf_tls;

#define HF_TLS {sizeof(hf_tls), NULL, NULL, NULL}

/* Like hf_client_open, but connects with TLS 1.2 or 1.3. If `tls` is NULL, uses plaintext. */
HF_API HF_MUST_CHECK hf_client *hf_client_open_tls(const hf_options *options, const hf_tls *tls);

/* Sets the token for all later attempts. The token comes from `holdfast user token add`, or is a
 * JWT. NULL clears the token. May be called at any time.
 *
 * Returns HF_OK on success, and HF_CLOSED if `client` is NULL. Returns HF_INVALID_ARGUMENT, and
 * keeps the previous token, if the new one exceeds 8,192 bytes or has invalid characters. See
 * hf_last_error. */
HF_API HF_MUST_CHECK hf_verdict hf_client_set_token(hf_client *client, const char *token);

/*
 * Turns leader hints on (the default) or off, for all calls that begin afterwards.
 *
 * A follower forwards a command to the leader, and includes the leader's address in its reply. That
 * address is a leader hint. With hints on, the client verifies in the background that the leader is
 * reachable there, and then calls the leader directly.
 *
 * With hints off, the client calls only its configured endpoints. Membership changes, leadership
 * transfers and ledger upgrades then work only if the leader is a configured endpoint, because
 * followers do not forward these calls.
 *
 * The setting is shared with the delegated clients that hf_client_for creates from this one.
 */
HF_API void hf_client_set_leader_hints(hf_client *client, bool follow);

/* Ends all calls in flight with HF_CLOSED, waits for their callbacks to return, and frees the
 * client. Blocking calls on other threads return HF_CLOSED. Do not start calls afterwards, and do
 * not call this function from a callback. Accepts NULL. */
HF_API void hf_client_close(hf_client *client);

/* Returns the error message of this thread's last call to hf_client_open, hf_submit*, an iterator
 * or hf_test_node_start, or "" if there is none. The message is also set when the library rejects a
 * blocking call without sending it. The string is valid until the thread's next call. */
HF_API const char *hf_last_error(void);

/* Frees any object returned by the library. Accepts NULL. */
HF_API void hf_free(void *object);

/* Returns the library version, such as "0.1.0". */
HF_API const char *hf_version(void);

/* The consistency of a read. The first two values match Consistency in ledger.proto. */
typedef enum hf_consistency {
    /* Includes every write acknowledged before the call. Sent to the leader if it is known. */
    HF_LINEARIZABLE = 0,
    /* Reads a node's local state. The reply's `age_ms` is an upper bound on its staleness. These
     * reads are spread across the nodes and do not need a quorum. */
    HF_STALE = 1,
    /* HF_BOUNDED + n is the result of hf_max_age(n). HF_BOUNDED itself is invalid. */
    HF_BOUNDED = 0x40000000
} hf_consistency;

/* Returns the consistency of a read that is like HF_STALE, but whose data is at most `ms` old. The
 * read fails with HF_INVALID_ARGUMENT unless `ms` is 1 to 86,400,000.
 *
 *     hf_call_options options = {.consistency = hf_max_age(2000)};
 */
HF_API hf_consistency hf_max_age(int64_t ms);

typedef struct hf_call_options {
    uint32_t timeout_ms;         /* 0: the client's setting */
    uint32_t attempt_timeout_ms; /* 0: the client's setting */
    /* For reads only; must be 0 for other calls. */
    hf_consistency consistency;
    /* The node answers only after it has applied this log index. With HF_STALE, pass the log_index
     * of an earlier reply. The read then sees your own writes, and never returns older data than an
     * earlier read or page did. */
    uint64_t min_log_index;
} hf_call_options;
/* Any `const hf_call_options *` argument may be NULL for the defaults. */

/* ---- delegated calls ---- */

/* A guest: a caller on whose behalf the program calls the cluster. Initialize with HF_GUEST. */
typedef struct hf_guest {
    size_t size;         /* sizeof this struct, set by the initializer */
    const char *token;   /* the caller's token or JWT; NULL: anonymous */
    const char *address; /* the caller's address, for the audit log; may be NULL */
} hf_guest;

#define HF_GUEST {sizeof(hf_guest), NULL, NULL}

/*
 * Creates a lightweight delegated client that shares this client's connections, limits and options.
 * Nodes authorize its calls with the guest's credentials, ignoring the parent's token and
 * certificate, and record the guest in the history. If a call is denied, `message` has the node's
 * reason.
 *
 * Close the delegated client with hf_client_close before you close its parent. Closing it does not
 * cancel its calls in flight. Returns NULL if `guest` is invalid; see hf_last_error.
 */
HF_API HF_MUST_CHECK hf_client *hf_client_for(hf_client *client, const hf_guest *guest);

typedef struct hf_identity {
    /* HF_OK if the caller may at least read availability, HF_DENIED if it is authenticated but has
     * no access, or HF_UNAUTHENTICATED if authentication failed. */
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    const char *user; /* the user name; "" if access control is off or access was refused */
} hf_identity;

/* Returns true if the caller has the role `availability`, and none that includes `read`. The
 * identity must come from hf_submit_identify. */
HF_API bool hf_identity_has_only_availability(const hf_identity *identity);

typedef void (*hf_identity_callback)(void *user, hf_identity *identity);

/* Asynchronously checks the client's identity and access. Returns 0, or a negative verdict, in
 * which case the callback is not called. */
HF_API HF_MUST_CHECK int hf_submit_identify(hf_client *client, const hf_call_options *options,
                                            hf_identity_callback callback, void *user);

/* ---- health ---- */

typedef struct hf_health {
    /* HF_OK if the check passes, HF_REFUSED if it fails, or another negative verdict if no node has
     * answered. */
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
} hf_health;

typedef void (*hf_health_callback)(void *user, hf_health *health);

/* Asynchronously runs the health check `commands` on the node to which the client would send a
 * command. Returns 0, or a negative verdict, in which case the callback is not called. */
HF_API HF_MUST_CHECK int hf_submit_check_commands(hf_client *client, const hf_call_options *options,
                                                  hf_health_callback callback, void *user);

#ifdef __cplusplus
}
#endif

#endif
