/*
 * holdfast.h - libholdfast, the C client for a Holdfast cluster.
 *
 *     hf_options options;
 *     hf_options_init(&options);
 *     options.endpoints = "10.0.0.1:7070,10.0.0.2:7070,10.0.0.3:7070";
 *     hf_client *client = hf_client_open(&options);
 *     hf_line lines[] = {{"SKU-1", 1, 2}, {"SKU-2", 1, 1}};
 *     hf_verdict verdict = hf_reserve(client, "order-17", lines, 2, 0, NULL);
 *     if (verdict == HF_OK) ...
 *
 * Overview. A client manages its connections on one background thread, finds the leader, and
 * retries each command until it gets a reply or the deadline passes. Calls return a verdict.
 * Positive values are the ledger's decisions, of which only HF_OK is a success. Negative values are
 * errors, and indicate whether the command may have been executed. 0 is never returned.
 *
 * Idempotency. A command that is sent twice is executed once. It is identified by its request id,
 * which the library generates if you give none, and by its order id (hf_reserve, and deducting or
 * releasing a whole order). A verdict is final: a delayed attempt cannot succeed after a refusal.
 * After HF_OUTCOME_UNKNOWN, retry with the same order id, request id and requested_at_ms; hf_result
 * has the values that were used. A new request id makes a new request: a stock command is then
 * executed twice. An order command is not, but delayed attempts of the first may still arrive.
 *
 * Values. Strings are NUL-terminated UTF-8. Ids (SKU, order, request) are 1 to 255 bytes, compared
 * byte for byte. Actor, reason, remark and trace id are at most 255 bytes. Quantities are 1 to
 * 2^53-1. Warehouse 0 means 1. Durations are in milliseconds, and timestamps in milliseconds since
 * 1970-01-01 UTC; 0 means absent.
 *
 * Ownership. Arguments are copied before a call returns. Each returned object (a `**out` parameter
 * or a callback argument) is a single allocation that includes its strings and arrays. The caller
 * owns it and frees it with hf_free, on any thread. The library never modifies it, and it may
 * outlive the client. Any `**out` parameter may be NULL. Otherwise it is set for every verdict, so
 * `message` is always available.
 *
 * Threads. A client is thread-safe. Callbacks run on the library's thread. They may call hf_submit,
 * but must not block, make blocking calls (refused with HF_INVALID_ARGUMENT) or close the client.
 * Concurrent calls are unordered: two calls are ordered only if the second begins after the first
 * returns. A client does not survive fork; open it in the child.
 *
 * Errors and limits. Errors are returned as verdicts; errno is not used. No input aborts the
 * process, but running out of memory does. A client has at most options.max_waiting calls and 64
 * MiB of requests in flight. Further calls fail immediately with HF_OVERLOADED.
 *
 * Compatibility. Programs written for an earlier release remain source and binary compatible.
 * Structs that the caller allocates do not change. New fields go into hf_request, which begins with
 * its size: fields that an older program lacks read as zero, and an older library refuses unknown
 * fields unless they are zero. Returned objects may grow at the end, but the elements of their
 * arrays do not. Any enum may gain values. The soname identifies the ABI.
 *
 * This header includes messages.h (new reads, and new fields of replies), iterators.h (pages),
 * explicit.h (guards against forgotten fields) and testing.h (a node for tests).
 */
#ifndef HOLDFAST_HOLDFAST_H
#define HOLDFAST_HOLDFAST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* clang-format off */
#if defined(__GNUC__)
#define HF_API __attribute__((visibility("default")))
#define HF_MUST_CHECK __attribute__((warn_unused_result))
#else
#define HF_API
#define HF_MUST_CHECK
#endif
/* clang-format on */

/* ---- verdicts ---- */

typedef enum hf_verdict {
    /* Never returned and never sent. */
    HF_VERDICT_UNSPECIFIED = 0,

    /* Ledger verdicts. The values match Verdict in ledger.proto and never change. Treat an unlisted
     * value, from a newer node, as a refusal. */
    HF_OK = 1,
    HF_SKU_NOT_FOUND = 2,
    HF_WAREHOUSE_NOT_FOUND = 3,
    HF_WAREHOUSE_DISABLED = 4,
    HF_ALREADY_EXISTS = 5,
    HF_INSUFFICIENT_STOCK = 6,
    HF_VERSION_MISMATCH = 7,
    HF_BELOW_RESERVED = 8,
    HF_OVERFLOW = 9,
    HF_ORDER_NOT_FOUND = 10,
    HF_ORDER_CONFLICT = 11,
    HF_ORDER_EXPIRED = 12,
    HF_ORDER_RELEASED = 13,
    HF_ORDER_DEDUCTED = 14,
    HF_ORDER_RETURNED = 15,
    HF_QUANTITY_EXCEEDS_OPEN = 16,
    HF_COUNT_STALE = 17,
    HF_COUNT_CLOSED = 18,
    HF_TRANSFER_STATE = 19,
    HF_LIMIT_EXCEEDED = 20,
    HF_IDEMPOTENCY_MISMATCH = 21,
    HF_REQUEST_EXPIRED = 22,
    HF_MALFORMED_COMMAND = 23,
    HF_BATCH_REFUSED = 24,   /* hf_execute_atomic: another command was refused; nothing changed */
    HF_USER_NOT_FOUND = 25,  /* or the user has no such token */
    HF_AWAITS_APPROVAL = 26, /* nothing changed yet; hf_result_adjustment returns the number of the
                                pending adjustment */
    HF_NOT_APPROVED = 27,    /* rejected, expired, or the approver is the requester */
    HF_ADJUSTMENT_NOT_FOUND = 28, /* no pending adjustment has this number */
    HF_TIME_OUT_OF_RANGE = 29,    /* as_of or occurred_at is in the future, or too far back */
    HF_IMPORT_UNDONE = 30,
    HF_IMPORT_NOT_FOUND = 31,

    /* Errors. Except after HF_OUTCOME_UNKNOWN and HF_CLOSED, the command was not executed. */

    /* No node accepted the command, or answered the read, before the deadline. */
    HF_UNREACHABLE = -1,
    /* The deadline passed, and an attempt may have been executed. Retry with the same request id to
     * get the result. */
    HF_OUTCOME_UNKNOWN = -2,
    /* An argument is invalid; `message` names it. Retrying does not help. */
    HF_INVALID_ARGUMENT = -3,
    /* The client was closed before a reply arrived. Check hf_result.may_have_executed. */
    HF_CLOSED = -4,
    /* This client has too many calls in flight, or the cluster was overloaded until the deadline
     * (or on the first attempt, with options.fail_when_overloaded). */
    HF_OVERLOADED = -5,
    /* The client lacks the required credentials or permissions. */
    HF_DENIED = -6,
    /* The server does not support this call: it is older than this library, or not a Holdfast
     * node. */
    HF_UNSUPPORTED = -7,
    /* The cluster's state does not allow this: the membership or leadership change is not possible,
     * the ledger version is too low, or the ledger is read-only. `message` has the reason. */
    HF_REFUSED = -8,
    /* hf_watch_next: the stream cannot resume without a gap. `message` explains why, and where to
     * restart. */
    HF_OUT_OF_RANGE = -9,
    /* Authentication failed. Returned only by delegated clients (hf_client_for) and
     * hf_submit_identify; other calls return HF_DENIED. */
    HF_UNAUTHENTICATED = -10
} hf_verdict;

/* Returns a static name such as "INSUFFICIENT_STOCK", or "UNRECOGNISED" for an unlisted value. */
HF_API const char *hf_verdict_name(hf_verdict verdict);
/* Returns a static one-line description. */
HF_API const char *hf_verdict_text(hf_verdict verdict);

/* ---- the client ---- */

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
    /* The initial and maximum retry delay: 1 to 60,000, min <= max. The delay doubles after each
     * attempt, with random jitter between 50% and 100%. Defaults: 10 and 500. With both defaults,
     * the first ten delays are capped at 200, for a fast failover, unless the cluster is
     * overloaded. */
    uint32_t backoff_min_ms;
    uint32_t backoff_max_ms;
    /* The maximum number of calls in flight: 1 to 16,384 (the default). */
    uint32_t max_waiting;
    /* The actor for commands that have none. Default: NULL. */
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
    const char *key_file;         /* its private key */
} hf_tls;

#define HF_TLS {sizeof(hf_tls), NULL, NULL, NULL}

/* Like hf_client_open, but connects with TLS 1.2 or 1.3. If `tls` is NULL, uses plaintext. */
HF_API HF_MUST_CHECK hf_client *hf_client_open_tls(const hf_options *options, const hf_tls *tls);

/* Sets the token for all later attempts: one from `holdfast user token add`, or a JWT. NULL clears
 * it. May be called at any time. Returns HF_OK, or HF_INVALID_ARGUMENT if the token exceeds 8,192
 * bytes or has invalid characters; the previous token is then kept. See hf_last_error. */
HF_API HF_MUST_CHECK hf_verdict hf_client_set_token(hf_client *client, const char *token);

/* Turns leader hints on (the default) or off, for all calls that begin afterwards.
 *
 * A follower forwards a command and reports the leader's address. With hints on, the client checks
 * in the background that this address is reachable and leads to that leader, and then calls it
 * directly. With hints off, it calls only its configured endpoints. Membership changes, leadership
 * transfers and ledger upgrades are not forwarded, so they then need the leader among the
 * endpoints.
 *
 * The setting is shared with the clients that hf_client_for has made from this one. */
HF_API void hf_client_set_leader_hints(hf_client *client, bool follow);

/* Ends all calls in flight with HF_CLOSED, waits for their callbacks and blocking calls to return,
 * and frees the client. Do not start calls afterwards, or call this from a callback. Accepts
 * NULL. */
HF_API void hf_client_close(hf_client *client);

/* Returns why this thread's last hf_client_open, hf_submit*, iterator or hf_test_node_start call
 * failed, or "". The string is valid until the thread's next call. */
HF_API const char *hf_last_error(void);

/* Frees any object returned by the library. Accepts NULL. */
HF_API void hf_free(void *object);

/* Returns the library version, such as "0.1.0". */
HF_API const char *hf_version(void);

/* The consistency of a read. The values match Consistency in ledger.proto. */
typedef enum hf_consistency {
    /* Includes every write acknowledged before the call. Sent to the leader if it is known. */
    HF_LINEARIZABLE = 0,
    /* Reads a node's local state; `age_ms` is the maximum staleness. These reads are spread across
     * the nodes and do not need a quorum. */
    HF_STALE = 1
} hf_consistency;

typedef struct hf_call_options {
    uint32_t timeout_ms;         /* 0: the client's setting */
    uint32_t attempt_timeout_ms; /* 0: the client's setting */
    /* For reads only; must be 0 for other calls. */
    hf_consistency consistency;
    /* The node waits until it has applied this index. With HF_STALE, pass the log_index of an
     * earlier reply to read your own writes and to keep reads and pages monotonic. */
    uint64_t min_log_index;
} hf_call_options;
/* Any `const hf_call_options *` argument may be NULL for the defaults. */

/* ---- delegated calls ---- */

/* A caller on whose behalf the program calls the cluster. Initialize with HF_GUEST. */
typedef struct hf_guest {
    size_t size;         /* sizeof this struct, set by the initializer */
    const char *token;   /* the caller's token or JWT; NULL: anonymous */
    const char *address; /* the caller's address, for the audit log; may be NULL */
} hf_guest;

#define HF_GUEST {sizeof(hf_guest), NULL, NULL}

/* Creates a lightweight delegated client that shares this client's connections, limits and options.
 * Nodes authorize its calls as the guest, ignoring the parent's token and certificate, and record
 * the guest in the history. Denials carry the node's message.
 *
 * Close it with hf_client_close before its parent; calls in flight continue. Returns NULL if
 * `guest` is invalid; see hf_last_error. */
HF_API HF_MUST_CHECK hf_client *hf_client_for(hf_client *client, const hf_guest *guest);

typedef struct hf_identity {
    hf_verdict verdict; /* HF_OK: has at least read access. HF_DENIED: authenticated, but has no
                           access. HF_UNAUTHENTICATED: authentication failed */
    const char *message;
    uint32_t attempts;
    const char *user; /* the user name; "" if access control is off or access was refused */
} hf_identity;

typedef void (*hf_identity_callback)(void *user, hf_identity *identity);

/* Asynchronously checks the client's identity and access. Returns 0, or a negative verdict, in
 * which case the callback is not called. */
HF_API HF_MUST_CHECK int hf_submit_identify(hf_client *client, const hf_call_options *options,
                                            hf_identity_callback callback, void *user);

/* ---- commands ---- */

typedef struct hf_line {
    const char *sku;
    uint32_t warehouse; /* 0: 1 */
    int64_t quantity;
} hf_line;

/* The values match Command in ledger.proto. */
typedef enum hf_command_kind {
    /* clang-format off */
    /* Generated by api/c_client.py: kinds */
    HF_SET_STOCK = 1, /* Creates a stock level or sets its on-hand quantity. */
    HF_ADJUST_STOCK = 2, /* Increases or decreases the on-hand quantity. */
    HF_RESERVE = 3, /* Places a hold on all lines of an order, or none. */
    HF_DEDUCT = 4, /* Turns a hold into a sale. */
    HF_RELEASE = 5, /* Releases a hold. */
    HF_SET_POLICY = 6, /* Sets the safety stock, low-stock threshold or backorder limit. */
    HF_RETIRE_SKU = 7, /* Retires a SKU in a warehouse. */
    HF_DEDUCT_NOW = 8, /* Sells all lines of a new order, or none, without a hold. */
    HF_CANCEL = 9, /* Cancels an order in any state. */
    HF_EXTEND = 10, /* Extends a hold. */
    HF_RETURN_ORDER = 11, /* Returns sold units to stock. */
    /* Marks an order as paid: its hold no longer expires, and Deduct records the shipment. */
    HF_CONFIRM = 12,
    HF_TRANSFER = 13, /* Moves units between warehouses atomically. */
    /* Ships a transfer to be received later, or announces an external delivery. */
    HF_SHIP_TRANSFER = 14,
    HF_RECEIVE_TRANSFER = 15, /* Receives all or part of a transfer. */
    HF_CANCEL_TRANSFER = 16, /* Cancels the part of a transfer that has not been received. */
    HF_PUT_WAREHOUSE = 17, /* Creates, updates, enables or disables a warehouse. */
    HF_OPEN_COUNT = 18, /* Opens a count of a warehouse or some of its SKUs. */
    HF_SUBMIT_COUNT = 19, /* Submits counted quantities to an open count. */
    HF_POST_COUNT = 20, /* Applies a count's differences to the stock levels. */
    HF_CANCEL_COUNT = 21, /* Closes a count without posting its remaining lines. */
    HF_CHANGE_SETTINGS = 23, /* Changes ledger settings on all nodes. */
    HF_SET_USER = 24, /* Creates a user, or replaces its grants and limits. */
    HF_REMOVE_USER = 25, /* Removes a user and its tokens. */
    HF_ADD_TOKEN = 26, /* Adds a token to a user. */
    HF_REMOVE_TOKEN = 27, /* Revokes a token. */
    HF_PUT_ITEM = 29, /* Sets the name or barcode of a SKU. */
    HF_APPROVE_ADJUSTMENT = 30, /* Approves and applies a pending adjustment. */
    HF_REJECT_ADJUSTMENT = 31, /* Rejects a pending adjustment. */
    /* Withdraws an import's observations and policies, for up to 1,000 stock levels. */
    HF_UNDO_IMPORT = 32,
    HF_MARK_STOCK = 40, /* Marks units as damaged, in inspection or sellable, or writes them off. */
    /* End of generated code */
    /* clang-format on */
} hf_command_kind;

/* A value for requested_at_ms if the time of the first attempt is unknown, as when the request id
 * comes from a queue message. The request is never refused as expired, but a retry more than a day
 * after its result is executed again. */
#define HF_UNDATED INT64_MIN

/* A command of any kind. Fields that the kind does not use must be zero, or the call fails with
 * HF_INVALID_ARGUMENT. */
typedef struct hf_command {
    hf_command_kind kind;
    /* Order commands. Transfers and counts also use `lines`. */
    const char *order_id;
    const hf_line *lines; /* Deduct, Release: omit for all open units. ReturnOrder: omit for all
                             sold units */
    size_t line_count;
    int64_t ttl_ms; /* Reserve, Extend: the minimum duration of the hold, from now. For Reserve, 0
                       means default_ttl (30 minutes), and an existing order keeps its expiry */
    bool add_lines; /* Reserve: add new lines to the order; identical lines are replayed */
    bool final;     /* Deduct with lines: release the rest */
    bool reacquire; /* Deduct: sell the units of an expired or released hold, if available */
    /* SetStock, AdjustStock, SetPolicy, RetireSku. PutWarehouse also uses `warehouse`. */
    const char *sku;
    uint32_t warehouse;
    int64_t quantity; /* SetStock: on hand, 0 or more. AdjustStock: a signed, nonzero change */
    bool has_expected_version; /* refuse with VERSION_MISMATCH unless the stock has this version */
    uint64_t expected_version; /* 0: it must not exist yet, else ALREADY_EXISTS */
    /* The remaining fields apply to every kind and may be NULL. */
    /* The idempotency key. A retry with the same id, fields and requested_at_ms returns the first
     * result, even a refusal. If NULL, the library generates an id for this call, so a later call
     * for the same order is a new request. */
    const char *request_id;
    int64_t requested_at_ms; /* the time of the first attempt, 0 for now, or HF_UNDATED. Refused
                                with REQUEST_EXPIRED if it is over 23 hours old (request_retention
                                minus one hour) or over one hour in the future */
    const char *actor;       /* NULL: the client's actor */
    const char *reason;      /* required for AdjustStock: RECEIVE, ADJUST, DAMAGE, RETURN, ... */
    const char *remark;
    const char *trace_id; /* your trace id; with a traceparent, nodes report their spans */
} hf_command;

/* A new value for a ledger setting. hf_get_settings returns the names and ranges. */
typedef struct hf_setting_value {
    const char *name;
    int64_t value; /* durations in milliseconds; a switch: 0 or 1 */
} hf_setting_value;

/* The values match Grant.Role in ledger.proto. */
typedef enum hf_grant_role {
    HF_GRANT_READ = 1,
    HF_GRANT_SELL = 2,  /* order commands */
    HF_GRANT_STOCK = 3, /* stock levels, warehouses, transfers, counts */
    HF_GRANT_ADMIN = 4, /* everything; cannot have sku_prefix or warehouse */
    HF_GRANT_BACKUP = 5 /* backups and archiving only; cannot have sku_prefix or warehouse */
} hf_grant_role;

/* Returns a static name such as "SELL", or "UNRECOGNISED" for an unlisted value. */
HF_API const char *hf_grant_role_name(hf_grant_role role);

/* A role, optionally limited to a SKU prefix and a warehouse. */
typedef struct hf_grant {
    hf_grant_role role;
    const char *sku_prefix; /* NULL or "": all SKUs */
    uint32_t warehouse;     /* 0: all warehouses */
} hf_grant;

/* A user's rate limit on each node. */
typedef struct hf_call_limit {
    const char *method;  /* such as "Reserve"; NULL or "": all methods combined */
    uint32_t per_second; /* 0: unlimited */
    uint32_t burst;      /* 0: same as per_second */
    uint32_t at_once;    /* concurrent calls; 0: unlimited */
} hf_call_limit;

/* clang-format off */
/* Generated by api/c_client.py: enums */
/* The condition of units that are on hand. Only sellable units can be held or sold. */
typedef enum hf_v1_condition {
    HF_V1_CONDITION_UNSPECIFIED = 0,
    HF_V1_CONDITION_SELLABLE = 1,
    HF_V1_CONDITION_DAMAGED = 2,
    HF_V1_CONDITION_INSPECTION = 3,
} hf_v1_condition;

typedef enum hf_v1_report_kind {
    HF_V1_REPORT_KIND_UNSPECIFIED = 0,
    HF_V1_REPORT_KIND_BEST_SELLERS = 1, /* SKUs that were sold or returned, by net_sold */
    HF_V1_REPORT_KIND_TURNOVER = 2, /* SKUs that were in stock or sold, by turnover */
    /* all SKUs that are on sale or were sold, by net_sold, with their classes */
    HF_V1_REPORT_KIND_ABC = 3,
    /* stock levels with a demand forecast; first those whose on_hand lasts shortest */
    HF_V1_REPORT_KIND_REORDER = 4,
    /* counts with posted lines, by the number of lines that differed */
    HF_V1_REPORT_KIND_ACCURACY = 5,
    /* SKUs that were sold out or had expired holds, by stock_out_rate */
    HF_V1_REPORT_KIND_RATES = 6,
    HF_V1_REPORT_KIND_OVERVIEW = 7, /* as BEST_SELLERS, and with low_stock */
} hf_v1_report_kind;

/* End of generated code */
/* clang-format on */

/* An hf_command with additional fields. Initialize with HF_REQUEST. Fields that the kind does not
 * use must be zero.
 *
 *     hf_request request = HF_REQUEST(HF_RETURN_ORDER);
 *     request.command.order_id = "order-17";
 *     request.hold_again = "order-17-second-try";
 *     hf_verdict verdict = hf_call_request(client, &request, NULL, NULL); */
typedef struct hf_request {
    size_t size; /* sizeof this struct, set by the initializer */
    hf_command command;
    /* ReturnOrder: hold the returned units under this new order id, with the default TTL. */
    const char *hold_again;
    /* Reserve: replace the held lines atomically; sold units are kept. Excludes add_lines. */
    bool set_lines;
    /* Reserve, DeductNow */
    const char *replaces;    /* an order, such as a cart, to release in the same step; its units
                                count as available */
    const uint32_t *sources; /* lines without a warehouse use the first of these that has them all;
                                at most 16. See hf_placed_lines */
    size_t source_count;
    bool split; /* if no source has them all, choose per line */
    /* SetPolicy: omitted values are unchanged. */
    bool has_low_stock_threshold;
    int64_t low_stock_threshold; /* stock is low at or below this available quantity */
    bool has_safety_stock;
    int64_t safety_stock; /* units withheld from sale */
    /* PutWarehouse: NULL leaves a field unchanged; "" clears it. */
    const char *name;
    const char *address;
    const char *contact;
    const char *warehouse_kind; /* free-form: STORE, RETURNS, ... */
    bool has_enabled;
    bool enabled; /* accepts new holds (the default) */
    /* Transfer: the destination (0 means 1). Each line names its source warehouse. */
    uint32_t to_warehouse;
    /* ShipTransfer, ReceiveTransfer, CancelTransfer */
    const char *transfer_id;
    /* ShipTransfer, which also uses lines and to_warehouse */
    bool from_outside;      /* an external delivery; the lines have no warehouse */
    int64_t expected_at_ms; /* 0: unknown */
    /* SetStock: allow on_hand below `reserved`. See hf_stock_details.overcommitted. */
    bool force;
    /* OpenCount, SubmitCount, PostCount, CancelCount. Lines have no warehouse. For OpenCount and
     * PostCount they have no quantity either, and omitting them means all. OpenCount also uses
     * command.warehouse. */
    const char *count_id;
    bool strict;           /* OpenCount: require a recount if stock changes after counting */
    int64_t counted_at_ms; /* SubmitCount: when the units were counted; 0: now */
    bool add;              /* SubmitCount: add to the earlier submission */
    /* ChangeSettings: omitted settings are unchanged. */
    const hf_setting_value *settings;
    size_t setting_count;
    /* SetPolicy */
    bool has_backorder_limit;
    int64_t backorder_limit; /* maximum backordered units */
    /* Reserve: backorder missing units; see hf_backordered_lines. They are reserved when they
     * arrive. The hold may then last up to 90 days. */
    bool allow_backorder;
    /* ApproveAdjustment, RejectAdjustment: the adjustment number. Both require an actor. The
     * requester cannot approve. */
    uint64_t adjustment;
    /* SetUser, RemoveUser, AddToken, RemoveToken: the user name */
    const char *user;
    /* SetUser: replaces all grants; none means no access. The command's remark is stored with the
     * user. */
    const hf_grant *grants;
    size_t grant_count; /* at most 16 */
    /* AddToken: SHA-256 of the token, as 64 lowercase hexadecimal digits. command.ttl_ms is its
     * lifetime; 0 never expires. RemoveToken: the first 8 digits are enough. */
    const char *token_hash;
    /* SetUser: replaces all limits; none means the nodes' defaults. */
    const hf_call_limit *limits;
    size_t limit_count; /* at most 8 */
    /* clang-format off */
    /* Generated by api/c_client.py: request */
    const char *barcode; /* PutItem: at most 255 bytes; several SKUs may share one */
    /* Reserve, ReturnOrder: confirm the order in the same step; see Confirm. Requires ledger
     * version 4. */
    bool confirm;
    /* Reserve, DeductNow: Like `split`, but a line that no source has in full is divided among
     * them, in their order. Requires ledger version 4. */
    bool split_lines;
    /* MarkStock: The units' current condition. Default: SELLABLE, but required with `discard`
     * and with the condition SELLABLE. */
    hf_v1_condition from_condition;
    hf_v1_condition condition; /* MarkStock, ReceiveTransfer, ReturnOrder: their new condition */
    /* MarkStock, ReceiveTransfer, ReturnOrder: write them off, which lowers on_hand; limited by
     * largest_adjustment */
    bool discard;
    bool has_destination; /* ReceiveTransfer, ReturnOrder */
    /* ReceiveTransfer, ReturnOrder: receive into this warehouse instead of the transfer's
     * to_warehouse */
    uint32_t destination;
    bool lost; /* CancelTransfer: write them off instead; requires ledger version 4 */
    /* SetStock: When on_hand was observed. Movements that occurred later are added to it,
     * whenever they are booked. It is recorded even if orders hold more, and refused with
     * COUNT_STALE if there is a newer observation. Default: now. This field and the next three
     * require ledger version 4. */
    int64_t as_of_ms;
    bool net_of_confirmed; /* SetStock: on_hand leaves out the units of confirmed orders */
    bool net_of_unsellable; /* SetStock: on_hand leaves out damaged and inspection units */
    /* SetStock, UndoImport, SetPolicy: Groups commands for UndoImport. Together with as_of it
     * makes this a feed row, which does not revive a retired SKU, and supersedes only older feed
     * rows if it makes no correction. Use a new id for each import. */
    const char *import_id;
    /* AdjustStock, MarkStock, Transfer, ShipTransfer, ReceiveTransfer, CancelTransfer, Deduct,
     * DeductNow, Cancel, ReturnOrder: When the units came or left. Default: now. If the newest
     * observation already includes the movement, it is booked with an offsetting CORRECTION, and
     * on_hand stays. Requires ledger version 4. */
    int64_t occurred_at_ms;
    /* End of generated code */
    /* clang-format on */
} hf_request;

#ifdef __cplusplus
static inline hf_request HF_REQUEST(hf_command_kind kind)
{
    hf_request request = {};
    request.size = sizeof(request);
    request.command.kind = kind;
    return request;
}
#else
#define HF_REQUEST(command_kind)                                                                   \
    {                                                                                              \
        .size = sizeof(hf_request), .command = {.kind = (command_kind) }                           \
    }
#endif

typedef enum hf_order_state {
    HF_STATE_NONE = 0, /* not applicable */
    HF_STATE_ACTIVE = 1,
    HF_STATE_DEDUCTED = 2,
    HF_STATE_RELEASED = 3,
    HF_STATE_EXPIRED = 4,
    HF_STATE_RETURNED = 5
} hf_order_state;

/* Returns a static name such as "ACTIVE", or "UNRECOGNISED" for an unlisted value. */
HF_API const char *hf_order_state_name(hf_order_state state);

typedef struct hf_failed_line {
    const char *sku;
    uint32_t warehouse;
    int64_t requested;
    int64_t available;
    hf_verdict reason;
} hf_failed_line;

typedef struct hf_stock {
    const char *sku;
    uint32_t warehouse;
    int64_t on_hand;
    int64_t reserved;
    int64_t available; /* what a new hold can take; 0 if retired or the warehouse is disabled */
    uint64_t version;  /* increases when on_hand changes */
    int64_t low_stock_threshold;
    int64_t created_at_ms;
    int64_t updated_at_ms;
    uint64_t last_index; /* log index of the last change */
} hf_stock;

/* Additional fields of a stock level. hf_v1_stock has all of them. */
typedef struct hf_stock_details {
    int64_t safety_stock;    /* units withheld from sale */
    bool retired;            /* no longer sold */
    int64_t incoming;        /* units in transit */
    int64_t overcommitted;   /* reserved units that are not on hand */
    int64_t counted_at_ms;   /* the last count, or SetStock that changed on_hand; 0: never */
    int64_t backorder_limit; /* maximum backordered units */
    int64_t backordered;     /* not included in `reserved` */
} hf_stock_details;

/* The result of one command. */
typedef struct hf_result {
    hf_verdict verdict;
    bool may_have_executed; /* always true with HF_OUTCOME_UNKNOWN, possibly true with HF_CLOSED,
                               otherwise false. A positive verdict is final */
    const char *message;    /* a human-readable explanation; never NULL */
    const char *request_id; /* the id that was sent; NULL if the command was invalid and not sent */
    int64_t requested_at_ms; /* as sent */
    uint32_t attempts;       /* the number of attempts */

    /* The remaining fields are set only with positive verdicts. */
    bool replayed;      /* this is an earlier command's result; nothing was executed */
    uint64_t log_index; /* (log_index, log_position) is the order of commands in the log */
    uint32_t log_position;
    hf_order_state order_state; /* the order's current state; after a replayed HF_OK it may be
                                   closed */
    bool existed;               /* Release: the order existed */
    int64_t expires_at_ms; /* Reserve, Extend, ReturnOrder with hold_again: the hold's expiry */
    /* In request order. After the first 2 MiB in a batch, each result lists one line. */
    const hf_failed_line *failed_lines;
    size_t failed_line_count;
    const hf_stock *stock; /* SetStock, AdjustStock, SetPolicy: the new level; may be NULL */
} hf_result;

/* Returns the lines and chosen warehouses of a successful command with `sources`. Otherwise returns
 * NULL and sets *count to 0. `result` must come from hf_call or hf_call_request. */
HF_API const hf_line *hf_placed_lines(const hf_result *result, size_t *count);
/* Like hf_placed_lines, but returns the backordered units of a Reserve with allow_backorder. */
HF_API const hf_line *hf_backordered_lines(const hf_result *result, size_t *count);

/* Returns the details of result->stock, or NULL if that is NULL. Valid as long as `result`. */
HF_API const hf_stock_details *hf_result_details(const hf_result *result);

/* The progress of a count. */
typedef struct hf_count_totals {
    uint32_t lines;   /* SKUs in the count, including unplanned ones */
    uint32_t counted; /* lines counted */
    uint32_t posted;  /* lines posted. PostCount without lines posts at most 10,000; repeat it while
                         this is less than `counted` */
} hf_count_totals;

/* Returns the progress after a command on an existing count, otherwise NULL. `result` must come
 * from hf_call_request. */
HF_API const hf_count_totals *hf_result_count(const hf_result *result);

/* Returns the adjustment number of a SetStock or AdjustStock that required approval, otherwise 0.
 * `result` must come from hf_call or hf_call_request. */
HF_API uint64_t hf_result_adjustment(const hf_result *result);

/* The results of a batch. */
typedef struct hf_results {
    hf_verdict verdict; /* HF_OK if all commands succeeded, otherwise the first other verdict */
    size_t count;       /* one result per command, in order */
    const hf_result *items;
} hf_results;

/* Like hf_placed_lines, for one command in a batch. After the first 2 MiB of results, lists with
 * several lines are omitted; use hf_get_order. */
HF_API const hf_line *hf_placed_lines_at(const hf_results *results, size_t at, size_t *count);
HF_API const hf_line *hf_backordered_lines_at(const hf_results *results, size_t at, size_t *count);

/* Like hf_result_adjustment, for one command in a batch. */
HF_API uint64_t hf_result_adjustment_at(const hf_results *results, size_t at);

/* Executes one command and waits for its verdict. */
HF_API HF_MUST_CHECK hf_verdict hf_call(hf_client *client, const hf_command *command,
                                        const hf_call_options *options, hf_result **out);

/* Executes 1 to 10,000 commands in one round trip, with at most 10,000 lines and 4 MiB in total.
 * The commands run in order and independently: a refusal does not stop the rest. Returns
 * hf_results.verdict, which is HF_OK only if all commands succeeded. */
HF_API HF_MUST_CHECK hf_verdict hf_execute(hf_client *client, const hf_command *commands,
                                           size_t count, const hf_call_options *options,
                                           hf_results **out);

/* Like hf_call and hf_execute, but with hf_request. */
HF_API HF_MUST_CHECK hf_verdict hf_call_request(hf_client *client, const hf_request *request,
                                                const hf_call_options *options, hf_result **out);
HF_API HF_MUST_CHECK hf_verdict hf_execute_requests(hf_client *client, const hf_request *requests,
                                                    size_t count, const hf_call_options *options,
                                                    hf_results **out);

/* Executes all commands or none. If one is refused, its verdict is returned and the others have
 * HF_BATCH_REFUSED. The commands must not set request_id or requested_at_ms. If request_id is NULL,
 * the library generates one. requested_at_ms 0 means now. */
HF_API HF_MUST_CHECK hf_verdict hf_execute_atomic(hf_client *client, const hf_request *requests,
                                                  size_t count, const char *request_id,
                                                  int64_t requested_at_ms,
                                                  const hf_call_options *options, hf_results **out);

/* Shortcuts for common commands. All other fields have their defaults. */

/* Holds all lines of the order for ttl_ms (0: the ledger's default), or none. */
HF_API HF_MUST_CHECK hf_verdict hf_reserve(hf_client *client, const char *order_id,
                                           const hf_line *lines, size_t line_count, int64_t ttl_ms,
                                           hf_result **out);
/* hf_deduct sells, and hf_release releases, all units that the order still holds. */
HF_API HF_MUST_CHECK hf_verdict hf_deduct(hf_client *client, const char *order_id, hf_result **out);
HF_API HF_MUST_CHECK hf_verdict hf_release(hf_client *client, const char *order_id,
                                           hf_result **out);
/* If request_id is NULL, the library generates one and returns it in the result. */
HF_API HF_MUST_CHECK hf_verdict hf_set_stock(hf_client *client, const char *sku, uint32_t warehouse,
                                             int64_t on_hand, const char *request_id,
                                             hf_result **out);
HF_API HF_MUST_CHECK hf_verdict hf_adjust_stock(hf_client *client, const char *sku,
                                                uint32_t warehouse, int64_t change,
                                                const char *reason, const char *request_id,
                                                hf_result **out);

/* Called exactly once for each accepted submission, on the library's thread. The callback owns
 * `results` and must free it with hf_free, immediately or later. */
typedef void (*hf_results_callback)(void *user, hf_results *results);

/* The asynchronous form of hf_execute. A single command is not sent as a batch. Returns 0 if
 * accepted; the callback may run before this returns. Otherwise returns HF_INVALID_ARGUMENT,
 * HF_OVERLOADED or HF_CLOSED and does not call the callback; see hf_last_error. */
HF_API HF_MUST_CHECK int hf_submit(hf_client *client, const hf_command *commands, size_t count,
                                   const hf_call_options *options, hf_results_callback callback,
                                   void *user);
HF_API HF_MUST_CHECK int hf_submit_requests(hf_client *client, const hf_request *requests,
                                            size_t count, const hf_call_options *options,
                                            hf_results_callback callback, void *user);

/* ---- reads: linearizable unless options->consistency says otherwise ---- */

typedef struct hf_stock_key {
    const char *sku;
    uint32_t warehouse;
} hf_stock_key;

typedef struct hf_stock_item {
    hf_verdict verdict; /* HF_OK or HF_SKU_NOT_FOUND */
    hf_stock stock;     /* sku and warehouse are always set; the rest with HF_OK */
} hf_stock_item;

typedef struct hf_stock_list {
    hf_verdict verdict;
    const char *message; /* never NULL */
    uint32_t attempts;
    uint64_t log_index; /* all items were read at this index */
    int64_t age_ms;     /* the maximum staleness with HF_STALE, otherwise 0 */
    size_t count;
    const hf_stock_item *items;
    const char *next_page_token; /* hf_list_stock: the token for the next page; "" on the last */
    const void *details;         /* private: hf_stock_list_details */
} hf_stock_list;

/* Returns the details of list->items[at].stock. Valid as long as `list`. */
HF_API const hf_stock_details *hf_stock_list_details(const hf_stock_list *list, size_t at);

/* Reads one stock level into items[0]. Returns HF_OK or HF_SKU_NOT_FOUND. */
HF_API HF_MUST_CHECK hf_verdict hf_get_stock(hf_client *client, const char *sku, uint32_t warehouse,
                                             const hf_call_options *options, hf_stock_list **out);
/* Reads 1 to 10,000 stock levels at one log index, one item per key, in order. HF_OK means that the
 * read succeeded; each item has its own verdict. */
HF_API HF_MUST_CHECK hf_verdict hf_get_stocks(hf_client *client, const hf_stock_key *keys,
                                              size_t count, const hf_call_options *options,
                                              hf_stock_list **out);
/* Lists stock levels by SKU, then warehouse, excluding retired ones. page_size is at most 1,000; 0
 * means 100. page_token is the previous next_page_token, or NULL or "" for the first page. A short
 * or empty page is not the last if it has a next_page_token. */
HF_API HF_MUST_CHECK hf_verdict hf_list_stock(hf_client *client, uint32_t page_size,
                                              const char *page_token,
                                              const hf_call_options *options, hf_stock_list **out);

/* Like hf_list_stock, including retired stock levels. */
HF_API HF_MUST_CHECK hf_verdict hf_list_all_stock(hf_client *client, uint32_t page_size,
                                                  const char *page_token,
                                                  const hf_call_options *options,
                                                  hf_stock_list **out);

/* Like hf_list_stock, but only stock levels at or below their low-stock threshold. */
HF_API HF_MUST_CHECK hf_verdict hf_list_low_stock(hf_client *client, uint32_t page_size,
                                                  const char *page_token,
                                                  const hf_call_options *options,
                                                  hf_stock_list **out);

/* Like hf_list_stock, but only overcommitted stock levels, including retired ones. */
HF_API HF_MUST_CHECK hf_verdict hf_list_overcommitted(hf_client *client, uint32_t page_size,
                                                      const char *page_token,
                                                      const hf_call_options *options,
                                                      hf_stock_list **out);

/* Initialize with HF_STOCK_FILTER. Zero fields do not filter. */
typedef struct hf_stock_filter {
    size_t size;            /* sizeof this struct, set by the initializer */
    const char *sku_prefix; /* only SKUs with this prefix */
    uint32_t warehouse;
    bool low_only; /* these three select as the functions above do */
    bool overcommitted_only;
    bool retired_too;
} hf_stock_filter;

#define HF_STOCK_FILTER {sizeof(hf_stock_filter), NULL, 0, false, false, false}

/* Like hf_list_stock, but only stock levels that match the whole filter, which may be NULL. */
HF_API HF_MUST_CHECK hf_verdict hf_find_stock(hf_client *client, const hf_stock_filter *filter,
                                              uint32_t page_size, const char *page_token,
                                              const hf_call_options *options, hf_stock_list **out);

typedef void (*hf_stock_callback)(void *user, hf_stock_list *list);
/* The asynchronous form of hf_get_stocks; see hf_submit. The list's verdict is HF_OK even if a SKU
 * is not found, so check each item. */
HF_API HF_MUST_CHECK int hf_submit_get_stocks(hf_client *client, const hf_stock_key *keys,
                                              size_t count, const hf_call_options *options,
                                              hf_stock_callback callback, void *user);

typedef struct hf_availability {
    hf_verdict verdict; /* HF_OK if all lines are available, otherwise the first failure's reason */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t failed_line_count;
    const hf_failed_line *failed_lines;
} hf_availability;

/* Checks whether 1 to 10,000 lines are available at one log index, without placing a hold.
 * Duplicate lines are summed. */
HF_API HF_MUST_CHECK hf_verdict hf_check_stock(hf_client *client, const hf_line *lines,
                                               size_t line_count, const hf_call_options *options,
                                               hf_availability **out);

/* A prospective order. Initialize with HF_ORDER_CHECK. */
typedef struct hf_order_check {
    size_t size;          /* sizeof this struct, set by the initializer */
    const hf_line *lines; /* as hf_check_stock */
    size_t line_count;
    const char *replaces; /* count this order's held units as available; may be NULL */
    bool allow_backorder; /* count units that can be backordered as available */
} hf_order_check;

#define HF_ORDER_CHECK {sizeof(hf_order_check), NULL, 0, NULL, false}

/* Like hf_check_stock, with the additional options of a Reserve. */
HF_API HF_MUST_CHECK hf_verdict hf_check_order(hf_client *client, const hf_order_check *check,
                                               const hf_call_options *options,
                                               hf_availability **out);

/* The units expected at one time. */
typedef struct hf_arrival {
    int64_t expected_at_ms; /* 0: unknown */
    int64_t quantity;
} hf_arrival;

/* A SKU in one warehouse. This struct and hf_stock_sum may grow at the end. */
typedef struct hf_stock_place {
    const hf_stock *stock;
    const hf_stock_details *details;
    bool disabled; /* the warehouse is disabled; nothing here is available */
    /* With promise_by_ms, the incoming units are divided into: */
    int64_t arriving; /* expected from now until then */
    int64_t overdue;  /* expected before now */
    int64_t undated;  /* no expected time */
    int64_t promisable;
    size_t arrival_count;
    const hf_arrival *arrivals; /* undated first, then by time */
} hf_stock_place;

/* A SKU's totals across all warehouses. */
typedef struct hf_stock_sum {
    hf_verdict verdict; /* HF_OK or HF_SKU_NOT_FOUND */
    const char *sku;
    int64_t on_hand;
    int64_t reserved;
    int64_t available; /* units that can be ordered */
    int64_t incoming;
    int64_t arriving;
    int64_t overdue;
    int64_t undated;
    int64_t promisable; /* available at promise_by_ms if all `arriving` units arrive */
    size_t place_count;
    const hf_stock_place *const *places; /* by warehouse */
} hf_stock_sum;

typedef struct hf_stock_sums {
    hf_verdict verdict;
    const char *message; /* never NULL */
    uint32_t attempts;
    uint64_t log_index; /* all items were read at this index */
    int64_t age_ms;     /* as in hf_stock_list */
    size_t count;
    const hf_stock_sum *const *items; /* one for each SKU, in order */
} hf_stock_sums;

/* Returns the totals of 1 to 1,000 SKUs across warehouses. They may have 10,000 stock levels in
 * total; with promise_by_ms, each arrival counts as one more. HF_OK means that the read succeeded;
 * each item has its own verdict. */
HF_API HF_MUST_CHECK hf_verdict hf_sum_stock(hf_client *client, const char *const *skus,
                                             size_t count, int64_t promise_by_ms,
                                             const hf_call_options *options, hf_stock_sums **out);

typedef struct hf_warehouse {
    uint32_t warehouse;
    const char *name; /* unset strings are "" */
    const char *address;
    const char *contact;
    const char *kind;
    bool enabled; /* accepts new holds */
    int64_t created_at_ms;
    int64_t updated_at_ms;
    uint64_t last_index; /* log index of the last change */
} hf_warehouse;

typedef struct hf_warehouse_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_warehouse *items;   /* by number */
    const char *next_page_token; /* as in hf_stock_list */
} hf_warehouse_list;

/* Reads a warehouse into items[0]. Returns HF_OK, or HF_WAREHOUSE_NOT_FOUND if it was never created
 * (it still accepts holds). */
HF_API HF_MUST_CHECK hf_verdict hf_get_warehouse(hf_client *client, uint32_t warehouse,
                                                 const hf_call_options *options,
                                                 hf_warehouse_list **out);
/* Lists the warehouses created with PutWarehouse. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_warehouses(hf_client *client, uint32_t page_size,
                                                   const char *page_token,
                                                   const hf_call_options *options,
                                                   hf_warehouse_list **out);

/* A SetStock or AdjustStock that exceeds the setting largest_adjustment and awaits approval. */
typedef struct hf_adjustment {
    uint64_t adjustment; /* the adjustment number */
    const char *sku;
    uint32_t warehouse;
    bool set;        /* true for SetStock, false for AdjustStock */
    int64_t change;  /* the change to on_hand */
    int64_t on_hand; /* at the time of the request */
    const char *actor;
    const char *reason;
    const char *remark;
    int64_t asked_at_ms;
    int64_t ends_at_ms; /* the deadline for approval */
    const char *request_id;
    bool force;
} hf_adjustment;

typedef struct hf_adjustment_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_adjustment *items;  /* by number: the oldest first */
    const char *next_page_token; /* as in hf_stock_list */
} hf_adjustment_list;

/* Lists pending adjustments. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_waiting_adjustments(hf_client *client, uint32_t page_size,
                                                            const char *page_token,
                                                            const hf_call_options *options,
                                                            hf_adjustment_list **out);

typedef enum hf_setting_kind {
    HF_SETTING_NUMBER = 0,
    HF_SETTING_DURATION = 1, /* in milliseconds */
    HF_SETTING_SWITCH = 2    /* 0 or 1 */
} hf_setting_kind;

typedef struct hf_setting {
    const char *name;
    hf_setting_kind kind;
    int64_t value;
    int64_t default_value; /* the value in a new cluster */
    int64_t least;
    int64_t most;
    const char *zero;  /* the meaning of 0 as a special value; "" if it has none */
    const char *about; /* a description */
} hf_setting;

typedef struct hf_settings {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_setting *items;
    int64_t changed_at_ms; /* 0: never changed */
    const char *actor;     /* who made the last change */
} hf_settings;

/* Returns the ledger settings. */
HF_API HF_MUST_CHECK hf_verdict hf_get_settings(hf_client *client, const hf_call_options *options,
                                                hf_settings **out);

typedef struct hf_user_token {
    const char *id; /* the first 8 digits of its hash */
    int64_t added_at_ms;
    int64_t expires_at_ms; /* 0: never expires */
} hf_user_token;

typedef struct hf_user {
    const char *name;
    size_t grant_count;
    const hf_grant *grants;
    size_t token_count;
    const hf_user_token *tokens;
    const char *remark; /* remark and actor are "" if unset */
    int64_t created_at_ms;
    int64_t updated_at_ms;
    const char *actor; /* who made the last change */
    size_t limit_count;
    const hf_call_limit *limits;
} hf_user;

typedef struct hf_user_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_user *items;        /* by name */
    const char *next_page_token; /* as in hf_stock_list */
} hf_user_list;

/* Lists users and their grants. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_users(hf_client *client, uint32_t page_size,
                                              const char *page_token,
                                              const hf_call_options *options, hf_user_list **out);

/* A transfer in transit. */
typedef struct hf_transfer {
    const char *transfer_id;
    uint32_t to_warehouse;
    bool from_outside;
    int64_t created_at_ms;
    int64_t expected_at_ms; /* 0: unknown */
    const char *actor;
    const char *reason;
    size_t line_count;
    const hf_line *lines; /* by SKU, then warehouse; hf_list_transfers: NULL */
} hf_transfer;

typedef struct hf_transfer_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_transfer *items;    /* by id */
    const char *next_page_token; /* as in hf_stock_list */
} hf_transfer_list;

/* Reads a transfer into items[0]. Returns HF_OK, or HF_TRANSFER_STATE if nothing is in transit
 * under this id. */
HF_API HF_MUST_CHECK hf_verdict hf_get_transfer(hf_client *client, const char *transfer_id,
                                                const hf_call_options *options,
                                                hf_transfer_list **out);
/* Lists transfers in transit. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_transfers(hf_client *client, uint32_t page_size,
                                                  const char *page_token,
                                                  const hf_call_options *options,
                                                  hf_transfer_list **out);

/* The values match Count.State in ledger.proto. */
typedef enum hf_count_state {
    HF_COUNT_OPEN = 1,
    HF_COUNT_POSTED = 2,
    HF_COUNT_CANCELLED = 3
} hf_count_state;

/* Returns a static name such as "OPEN", or "UNRECOGNISED" for an unlisted value. */
HF_API const char *hf_count_state_name(hf_count_state state);

/* A count (physical inventory). */
typedef struct hf_count {
    const char *count_id;
    uint32_t warehouse;
    hf_count_state state;
    bool strict;
    bool whole; /* opened for the whole warehouse */
    int64_t opened_at_ms;
    int64_t closed_at_ms; /* 0: it is open */
    const char *actor;
    const char *reason;
    hf_count_totals totals;
} hf_count;

typedef struct hf_count_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_count *items;       /* by id */
    const char *next_page_token; /* as in hf_stock_list */
} hf_count_list;

/* Reads a count into items[0]. Returns HF_OK, or HF_COUNT_CLOSED if it is unknown or was purged. */
HF_API HF_MUST_CHECK hf_verdict hf_get_count(hf_client *client, const char *count_id,
                                             const hf_call_options *options, hf_count_list **out);
/* Lists the counts opened in the last 90 days. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_counts(hf_client *client, uint32_t page_size,
                                               const char *page_token,
                                               const hf_call_options *options, hf_count_list **out);

/* The expected and counted quantities of a SKU. */
typedef struct hf_counted_line {
    const char *sku;
    int64_t expected; /* on hand when it was counted */
    int64_t counted;
    int64_t difference;    /* counted - expected: what posting adds to on_hand */
    int64_t counted_at_ms; /* 0: not counted yet */
    const char *actor;     /* who counted */
    bool posted;
    bool stale;      /* needs a recount, because the stock has changed since */
    int64_t on_hand; /* current, like `reserved` */
    int64_t reserved;
} hf_counted_line;

typedef struct hf_counted_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_counted_line *items; /* by SKU */
    const char *next_page_token;  /* as in hf_stock_list */
} hf_counted_list;

/* The values match ListCountLinesRequest.Which in ledger.proto. */
typedef enum hf_count_lines {
    HF_LINES_COUNTED = 0,
    HF_LINES_DIFFERENT = 1, /* counted, with a difference */
    HF_LINES_TO_COUNT = 2
} hf_count_lines;

/* Lists a count's lines. Paginated like hf_list_stock; returns the same verdicts as
 * hf_get_count. */
HF_API HF_MUST_CHECK hf_verdict hf_list_count_lines(hf_client *client, const char *count_id,
                                                    hf_count_lines which, uint32_t page_size,
                                                    const char *page_token,
                                                    const hf_call_options *options,
                                                    hf_counted_list **out);

typedef struct hf_order_line {
    const char *sku;
    uint32_t warehouse;
    int64_t reserved; /* the ordered quantity; only set_lines changes it */
    int64_t deducted;
    int64_t released;
    int64_t expired;
    int64_t returned; /* included in `deducted` */
    int64_t open;     /* units still held */
} hf_order_line;

typedef struct hf_order {
    hf_verdict verdict; /* HF_OK or HF_ORDER_NOT_FOUND */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    /* with HF_OK */
    const char *order_id;
    hf_order_state state;
    size_t line_count;
    const hf_order_line *lines; /* by SKU, then warehouse */
    int64_t created_at_ms;
    int64_t expires_at_ms;
    int64_t closed_at_ms;
    const char *actor;
    const char *reason;
    const int64_t *backordered; /* the backordered units of each line */
} hf_order;

HF_API HF_MUST_CHECK hf_verdict hf_get_order(hf_client *client, const char *order_id,
                                             const hf_call_options *options, hf_order **out);

/* The expiry of a confirmed order, which never expires: 2200-01-01. */
#define HF_NEVER_EXPIRES_MS INT64_C(7258118400000)

/* Initialize with HF_ORDER_FILTER. Zero fields do not filter. */
typedef struct hf_order_filter {
    size_t size;               /* sizeof this struct, set by the initializer */
    hf_order_state state;      /* active orders are sorted by expiry; other lists by id */
    const char *sku;           /* only orders with this SKU */
    uint32_t warehouse;        /* the SKU's warehouse */
    int64_t expires_before_ms; /* only with HF_STATE_ACTIVE */
} hf_order_filter;

#define HF_ORDER_FILTER {sizeof(hf_order_filter), HF_STATE_NONE, NULL, 0, 0}

typedef struct hf_order_list {
    hf_verdict verdict;
    const char *message; /* never NULL */
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_order *items;
    const char *next_page_token; /* "" on the last page; earlier pages may be short or empty */
} hf_order_list;

/* Lists orders; all of them if `filter` is NULL. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_orders(hf_client *client, const hf_order_filter *filter,
                                               uint32_t page_size, const char *page_token,
                                               const hf_call_options *options, hf_order_list **out);

/* The values match HistoryRow.Op in ledger.proto. */
typedef enum hf_history_op {
    HF_OP_SET = 1,
    HF_OP_ADJUST = 2,
    HF_OP_RESERVE = 3,
    HF_OP_DEDUCT = 4,
    HF_OP_RELEASE = 5,
    HF_OP_EXPIRE = 6,
    HF_OP_RETURN = 7,
    HF_OP_TRANSFER_OUT = 8,
    HF_OP_TRANSFER_IN = 9,
    HF_OP_COUNT = 10,
    HF_OP_LOW_STOCK = 20, /* alerts: rows that change nothing */
    HF_OP_RECOVERED = 21,
    HF_OP_OVERCOMMITTED = 22,  /* reserved exceeds on_hand */
    HF_OP_MADE_GOOD = 23,      /* no longer overcommitted */
    HF_OP_RESERVE_FAILED = 24, /* an order lacked stock: with the setting reserve_failed_events */
    HF_OP_REJECTED = 25,       /* a pending adjustment was rejected */
    HF_OP_EXPIRING = 30 /* events only: a hold expires soon */,
    HF_OP_CONFIRM = 15,   /* reserved units were confirmed */
    HF_OP_MARK = 17,      /* units became damaged, in inspection or sellable */
    HF_OP_WRITE_OFF = 18, /* units were discarded */
    HF_OP_POLICY = 26,
    HF_OP_RETIRE = 27,
    HF_OP_REVIVE = 28,
    HF_OP_CREATE = 29,        /* a shipment created the stock level at its destination */
    HF_OP_SOLD_OUT = 31,      /* events only: `available` fell to 0 */
    HF_OP_BACK_IN_STOCK = 32, /* events only */
    /* Only for hf_watch_options.ops. These events have `op` 0 and no `change`; see
     * hf_event_message(event)->warehouse_change. */
    HF_OP_WAREHOUSE_DISABLED = 33,
    HF_OP_WAREHOUSE_ENABLED = 34,
    HF_OP_LOST = 35,       /* units in transit were written off */
    HF_OP_CORRECTION = 13, /* offsets a late movement, or undoes an import */
    HF_OP_BACKORDER = 11,  /* units were backordered */
    HF_OP_COVER = 12       /* backordered units arrived and were reserved */
} hf_history_op;

/* Returns a static name such as "RESERVE", or "UNRECOGNISED" for an unlisted value. */
HF_API const char *hf_history_op_name(hf_history_op op);

typedef struct hf_history_row {
    uint64_t log_index;
    uint32_t sub; /* order within the log entry */
    hf_history_op op;
    int64_t on_hand_change;
    int64_t on_hand_before;
    int64_t on_hand_after;
    int64_t reserved_change;
    int64_t reserved_before;
    int64_t reserved_after;
    const char *order_id;   /* unset strings are "" */
    const char *request_id; /* for commands that require one */
    int64_t time_ms;
    const char *actor;
    const char *reason;
    const char *remark;
    const char *trace_id;
} hf_history_row;

/* Additional fields of a history row. */
typedef struct hf_history_details {
    int64_t backordered_before; /* backordered units */
    int64_t backordered_after;
    int64_t low_stock_threshold; /* alerts: the value at that time */
    int64_t safety_stock;
    int64_t overcommitted;    /* HF_OP_OVERCOMMITTED: units that are missing */
    int64_t requested;        /* HF_OP_RESERVE_FAILED: the quantity requested; HF_OP_REJECTED: the
                                 signed change */
    int64_t available;        /* alerts, HF_OP_RESERVE_FAILED: the quantity available then */
    uint32_t other_warehouse; /* immediate transfers: the source or destination */
    const char *approved_by;  /* the approver, or "" */
    const char *asked_by;     /* HF_OP_REJECTED: the requester; otherwise "" */
} hf_history_details;

typedef struct hf_history {
    hf_verdict verdict; /* HF_OK or HF_SKU_NOT_FOUND */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_history_row *rows; /* oldest first, unless newest_first was set */
    const char *next_page_token;
    const hf_stock_key *stocks;  /* the stock level of each row */
    int64_t incomplete_until_ms; /* hf_find_history: changes up to this time may be missing; 0:
                                    complete */
    const hf_history_details *details; /* one for each row */
} hf_history;

/* Lists the changes of one SKU in one warehouse. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_history(hf_client *client, const char *sku,
                                                uint32_t warehouse, uint32_t page_size,
                                                const char *page_token,
                                                const hf_call_options *options, hf_history **out);

/* ---- the change feed ----
 *
 * For exactly-once processing, store each event's position in the same transaction as your result,
 * and resume from that position:
 *
 *     hf_watch_options options = HF_WATCH_OPTIONS;
 *     options.position = stored_position;
 *     hf_watch *watch = hf_watch_open(client, &options);
 *     hf_event *event;
 *     hf_verdict verdict;
 *     while ((verdict = hf_watch_next(watch, 0, &event)) == HF_OK || verdict == HF_UNREACHABLE) {
 *         ... if event->op is not 0: process the event and store event->position
 *         hf_free(event);
 *     }
 */

typedef struct hf_watch hf_watch;

/* Initialize with HF_WATCH_OPTIONS. Events must match all filters that are not 0 or NULL. */
typedef struct hf_watch_options {
    size_t size;          /* sizeof this struct, set by the initializer */
    const char *position; /* of the last processed event; NULL or "": start now */
    bool from_oldest;     /* without a position: start at the oldest retained change */
    const char *const *skus;
    size_t sku_count;       /* at most 100 */
    const char *sku_prefix; /* matches in addition to `skus` */
    const uint32_t *warehouses;
    size_t warehouse_count; /* at most 100 */
    const hf_history_op *ops;
    size_t op_count;
    const char *order_id;
    int64_t expiring_ahead_ms; /* send HF_OP_EXPIRING this long before a hold expires; 0: never */
} hf_watch_options;

#define HF_WATCH_OPTIONS                                                                           \
    {sizeof(hf_watch_options), NULL, false, NULL, 0, NULL, NULL, 0, NULL, 0, NULL, 0}

typedef struct hf_event {
    hf_verdict verdict;
    const char *message; /* never NULL */
    /* Store this after processing the event. At most 1,300 bytes of text. If there is no event, it
     * is the last position. */
    const char *position;
    /* with HF_OK */
    hf_history_op op; /* 0: no matching event up to this position */
    const char *sku;  /* "" if the event has no SKU */
    uint32_t warehouse;
    const hf_history_row *change; /* NULL: `op` is 0 or HF_OP_EXPIRING */
    const hf_order *expiring;     /* HF_OP_EXPIRING: the order, without its lines */
    hf_history_details details;   /* of `change` */
    /* If `op` is 0: all changes older than this have been delivered; -1: unknown. */
    int64_t age_ms;
} hf_event;

/* Opens a stream on any node, and fails over to other nodes automatically. `options` may be NULL.
 * Returns NULL if an option is invalid or the client is closed; see hf_last_error. */
HF_API HF_MUST_CHECK hf_watch *hf_watch_open(hf_client *client, const hf_watch_options *options);

/* Waits up to timeout_ms (0: the client's timeout) for the next event. Returns HF_OK with `op` 0 if
 * there is none yet, and HF_UNREACHABLE if no node is serving the stream; call again in both cases.
 * Any other verdict but HF_OK ends the stream. Use a watch from one thread at a time. */
HF_API HF_MUST_CHECK hf_verdict hf_watch_next(hf_watch *watch, uint32_t timeout_ms, hf_event **out);

/* Closes a stream, before or after its client is closed. Do not call this during hf_watch_next or
 * from a callback. Accepts NULL. */
HF_API void hf_watch_close(hf_watch *watch);

/* ---- single-node calls, for operators ----
 *
 * Each call makes one attempt at the given "host:port", which need not be among the client's
 * endpoints. If the node refuses the connection, the call returns HF_UNREACHABLE immediately. */

typedef enum hf_server_state {
    HF_SERVER_UNSPECIFIED = 0,
    HF_SERVER_FOLLOWER = 1,
    HF_SERVER_CANDIDATE = 2,
    HF_SERVER_LEADER = 3
} hf_server_state;

typedef enum hf_member_role {
    HF_ROLE_UNSPECIFIED = 0,
    HF_ROLE_VOTER = 1,
    HF_ROLE_STANDBY = 2
} hf_member_role;

/* Return static names such as "LEADER" and "VOTER". */
HF_API const char *hf_server_state_name(hf_server_state state);
HF_API const char *hf_member_role_name(hf_member_role role);

typedef struct hf_member {
    uint64_t node_id;
    hf_member_role role;
    const char *peer_address;
    const char *client_address; /* "" if unknown */
    bool connected;             /* to the responding node */
    uint64_t match_index;       /* leader only: the last entry known to be replicated */
    bool heard;                 /* leader only: there has been contact since it started */
    uint64_t last_contact_ms;   /* if `heard`: time since the last contact; 0 for the leader */
    bool clock_is_known;        /* clock_offset_ms is valid */
    int64_t clock_offset_ms;    /* how far its clock is ahead of the responding node's */
} hf_member;

/* A snapshot that a node is receiving. */
typedef struct hf_fetching {
    uint64_t from_node_id;
    uint64_t snapshot_index;
    uint64_t bytes_done;
    uint64_t bytes_total; /* 0: not known yet */
    bool installing;      /* fully received, and about to replace the node's state */
} hf_fetching;

/* A damaged file in a node's data directory. */
typedef struct hf_damage {
    const char *kind; /* "state", "log", "log-tail" or "manifest" */
    const char *file;
    const char *message;
    int64_t found_time_ms;
} hf_damage;

typedef struct hf_status {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    const char *cluster_id;
    uint64_t node_id;
    const char *incarnation;
    const char *version;
    hf_server_state state;
    uint64_t term;
    uint64_t leader_id; /* 0 if unknown */
    const char *leader_client_address;
    uint64_t commit_index;
    uint64_t applied_index;
    uint64_t last_index;
    uint64_t transferring_to; /* the target of a leadership transfer in progress, or 0 */
    uint64_t removed_index;   /* the node was removed at or before this index, or 0 */
    const char *digest;       /* of the state at applied_index, 32 hexadecimal digits */
    int64_t ledger_time_ms;
    size_t member_count;
    const hf_member *members;
    uint64_t disk_free_bytes;
    uint64_t disk_reserve_bytes; /* a leader with less free space refuses commands; 0: none */
    const char *refuses;         /* why it refuses commands, or would as leader; otherwise "" */
    uint64_t log_first_index;    /* the first index in its log files */
    uint64_t log_bytes;          /* total size of the log files */
    uint64_t snapshot_index;     /* the last entry in its latest snapshot; 0: none */
    int64_t snapshot_time_ms;    /* 0: none taken or installed since the node started */
    const hf_fetching *fetching; /* NULL unless it is receiving a snapshot */
    /* Leader only: the last log index at which the members' digests were compared (0: none),
     * whether they were equal, and an alarm message if they differ and none has a majority
     * (otherwise ""). */
    uint64_t digest_compared_index;
    bool digests_agree;
    const char *digest_alarm;
    uint32_t ledger_version;       /* as applied by this node */
    uint32_t ledger_version_known; /* the highest that this node supports */
    const char *clock_warning;     /* describes a clock problem; "": none */
    /* The highest ledger version that all members support; 0 if one has not reported recently. If
     * it exceeds ledger_version, hf_raise_ledger_version can raise it. */
    uint32_t ledger_version_ready;
    /* Expired history is kept until it is exported (history_awaits_export), so disk usage grows. */
    bool history_waits;
    /* In read-only mode, where commands fail with HF_REFUSED: who enabled it, when, and how to end
     * it. Otherwise "". */
    const char *read_only;
    /* Damage in the node's data directory that is not repaired yet, and what the repair is doing or
     * what an operator can do ("" if there is nothing to report). */
    size_t damage_count;
    const hf_damage *damage;
    const char *repair;
    /* The cluster that this one was restored or forced from; "": none. */
    const char *predecessor_cluster_id;
    /* The last log index of the predecessor that the ledger contains, and the index after which
     * this cluster's own entries begin; both 0 if there is no predecessor or they are unknown. */
    uint64_t branch_index;
    uint64_t timeline_start_index;
    bool remote;             /* the node is a standby at another site */
    const char *split_brain; /* describes another running cluster with the same history; "": none */
    bool fenced;             /* a recovery has replaced the cluster; see hf_lift_fence */
} hf_status;

HF_API HF_MUST_CHECK hf_verdict hf_get_status(hf_client *client, const char *endpoint,
                                              const hf_call_options *options, hf_status **out);

typedef struct hf_verification {
    hf_verdict verdict; /* HF_OK: the node responded; check `sound` */
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    bool sound; /* no violation, and the digests are equal */
    uint64_t applied_index;
    const char *digest;            /* maintained incrementally */
    const char *recomputed_digest; /* from the records */
    uint64_t stocks;
    uint64_t orders;
    uint64_t history_rows;
    uint64_t violation_count;
    size_t violation_text_count;
    const char *const *violations; /* the first 100 */
} hf_verification;

/* Verifies a node's state at one log index: recomputes the digest and checks all invariants. Choose
 * a timeout that suits the size of the ledger; the single attempt may use all of it. */
HF_API HF_MUST_CHECK hf_verdict hf_verify(hf_client *client, const char *endpoint,
                                          const hf_call_options *options, hf_verification **out);
/* Like hf_verify, but at the given log index, so that nodes can be compared; 0 means the current
 * index. The node waits up to 30 s to apply it, then returns HF_UNREACHABLE. The leader writes up
 * to 1,024 empty entries to reach it. Returns HF_INVALID_ARGUMENT if the node is already past
 * it. */
HF_API HF_MUST_CHECK hf_verdict hf_verify_at(hf_client *client, const char *endpoint,
                                             uint64_t at_index, const hf_call_options *options,
                                             hf_verification **out);

typedef struct hf_snapshot {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    uint64_t node_id;
    uint64_t snapshot_index; /* the last entry in the snapshot */
} hf_snapshot;

/* Takes a snapshot on a node and trims its log. Refused while it is sending a snapshot. */
HF_API HF_MUST_CHECK hf_verdict hf_take_snapshot(hf_client *client, const char *endpoint,
                                                 const hf_call_options *options, hf_snapshot **out);

typedef struct hf_fence {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    uint64_t node_id;
    bool unchanged; /* the node was not fenced */
} hf_fence;

/* Lets a node serve again after a recovery has fenced it. Safe to retry. */
HF_API HF_MUST_CHECK hf_verdict hf_lift_fence(hf_client *client, const char *endpoint,
                                              const hf_call_options *options, hf_fence **out);

typedef struct hf_backup_file {
    const char *name;
    uint64_t size;
} hf_backup_file;

typedef struct hf_backup {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    const char *backup_id;
    uint64_t node_id;
    const char *cluster_id;
    uint64_t log_index; /* the last entry in the backup */
    int64_t taken_at_ms;
    size_t file_count;
    const hf_backup_file *files;
} hf_backup;

/* Begins a backup of everything acknowledged before this call. The backup expires after one idle
 * minute. Returns HF_REFUSED if the node cannot serve a backup now. `holdfast backup` performs all
 * the steps and verifies the copy. */
HF_API HF_MUST_CHECK hf_verdict hf_begin_backup(hf_client *client, const char *endpoint,
                                                const hf_call_options *options, hf_backup **out);

typedef struct hf_backup_part {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    const void *data;
    size_t size;
} hf_backup_part;

/* Reads a chunk at `offset`. `file` is an index into `files`. Read each file sequentially. Returns
 * HF_REFUSED if the backup has expired. */
HF_API HF_MUST_CHECK hf_verdict hf_read_backup(hf_client *client, const char *endpoint,
                                               const char *backup_id, uint32_t file,
                                               uint64_t offset, const hf_call_options *options,
                                               hf_backup_part **out);
/* Completes a backup after all files have been read. Returns the description to store with them. */
HF_API HF_MUST_CHECK hf_verdict hf_finish_backup(hf_client *client, const char *endpoint,
                                                 const char *backup_id,
                                                 const hf_call_options *options,
                                                 hf_backup_part **out);
/* Discards an unfinished backup. */
HF_API hf_verdict hf_abandon_backup(hf_client *client, const char *endpoint, const char *backup_id,
                                    const hf_call_options *options);

/* Equal for copies of the same immutable file. All zeros if the file can change. */
typedef struct hf_file_identity {
    uint8_t bytes[16];
} hf_file_identity;

typedef struct hf_incremental_backup {
    hf_backup backup;
    const hf_file_identity *identities; /* with HF_OK: one for each of backup.files */
} hf_incremental_backup;

typedef struct hf_skipped_file {
    uint32_t file;     /* an index into `files` */
    uint32_t checksum; /* CRC-32C of the earlier copy */
} hf_skipped_file;

/* Like hf_begin_backup. A file need not be read if an earlier backup has one with its identity. */
HF_API HF_MUST_CHECK hf_verdict hf_begin_incremental_backup(hf_client *client, const char *endpoint,
                                                            const hf_call_options *options,
                                                            hf_incremental_backup **out);
/* Like hf_finish_backup, after all files but `skipped` have been read. */
HF_API HF_MUST_CHECK hf_verdict hf_finish_incremental_backup(
    hf_client *client, const char *endpoint, const char *backup_id, const hf_skipped_file *skipped,
    size_t skipped_count, const hf_call_options *options, hf_backup_part **out);

typedef struct hf_log_entry {
    uint64_t term;
    uint32_t type;
    int64_t time_ms; /* 0 if the entry has no ledger time */
    const void *data;
    size_t size;
} hf_log_entry;

typedef struct hf_registration {
    uint64_t node_id;
    uint64_t incarnation;
} hf_registration;

typedef struct hf_ancestor {
    const char *cluster_id;
    uint64_t known_index;
    int64_t left_at_ms; /* 0 if it is not known */
} hf_ancestor;

/* The members are described in ReadLogResponse (cluster.proto). */
typedef struct hf_log {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    const char *cluster_id;
    const char *predecessor_cluster_id;
    uint64_t node_id;
    uint64_t first_index;
    uint64_t applied_index;
    const char *digest;
    int64_t ledger_time_ms;
    bool age_known;
    uint64_t age_ms;
    uint64_t previous_term;
    uint32_t previous_checksum;
    size_t entry_count;
    const hf_log_entry *entries;
    size_t registration_count;
    const hf_registration *registrations;
    size_t ancestor_count;
    const hf_ancestor *ancestors;
} hf_log;

/* Asks a node not to trim its log from this index on, as far as its limits allow. */
typedef struct hf_log_hold {
    uint64_t reader_id; /* any number but 0 */
    uint64_t from_index;
} hf_log_hold;

/* Reads committed log entries from a node, beginning at `from_index`; with 0, only the node's
 * position. `hold` may be NULL. `holdfast archive` is built on this call. */
HF_API HF_MUST_CHECK hf_verdict hf_read_log(hf_client *client, const char *endpoint,
                                            uint64_t from_index, const hf_log_hold *hold,
                                            const hf_call_options *options, hf_log **out);

/* ---- membership and leadership, for operators ----
 *
 * These calls find the leader as commands do. HF_OK: the change is committed, or was not needed
 * (`unchanged`). HF_REFUSED: nothing changed. HF_OUTCOME_UNKNOWN: retry, or check hf_get_status. */

typedef struct hf_membership {
    hf_verdict verdict;
    bool may_have_executed; /* as in hf_result */
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    bool unchanged;
    uint64_t log_index;
    const char *cluster_id;
    size_t member_count;
    const hf_member *members; /* after the change */
    /* The leader's options that a new node also needs, such as "--tls require --tls-ca FILE"; may
     * be "". */
    const char *shared_options;
} hf_membership;

/* Adds a standby. */
HF_API HF_MUST_CHECK hf_verdict hf_add_server(hf_client *client, uint64_t node_id,
                                              const char *peer_address,
                                              const hf_call_options *options, hf_membership **out);
/* Promotes a standby that has caught up to voter. */
HF_API HF_MUST_CHECK hf_verdict hf_promote_server(hf_client *client, uint64_t node_id,
                                                  const hf_call_options *options,
                                                  hf_membership **out);
/* Removes a member. To remove the leader, transfer leadership first. */
HF_API HF_MUST_CHECK hf_verdict hf_remove_server(hf_client *client, uint64_t node_id,
                                                 const hf_call_options *options,
                                                 hf_membership **out);

typedef struct hf_leadership {
    hf_verdict verdict;
    bool may_have_executed;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    bool unchanged;
    uint64_t leader_id;
    uint64_t term;
    const char *leader_client_address; /* "" if unknown */
} hf_leadership;

/* Transfers leadership to a voter. With node_id 0, chooses the most up-to-date voter, and does not
 * retry an attempt that may have been executed. */
HF_API HF_MUST_CHECK hf_verdict hf_transfer_leadership(hf_client *client, uint64_t node_id,
                                                       const hf_call_options *options,
                                                       hf_leadership **out);

typedef struct hf_upgrade {
    hf_verdict verdict;
    bool may_have_executed;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    uint32_t ledger_version;
    bool unchanged;
    uint64_t log_index;
} hf_upgrade;

/* Raises the ledger version permanently; releases that do not support it can no longer run. 0 means
 * the highest that all members support. With HF_REFUSED, `message` lists the members that are not
 * ready. */
HF_API HF_MUST_CHECK hf_verdict hf_raise_ledger_version(hf_client *client, uint32_t to,
                                                        const hf_call_options *options,
                                                        hf_upgrade **out);

typedef struct hf_time_confirmation {
    hf_verdict verdict;
    bool may_have_executed;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    int64_t previous_time_ms; /* ledger time before the call */
    int64_t ledger_time_ms;
    bool unchanged;
    uint64_t log_index;
} hf_time_confirmation;

/* Confirms that the voters' clocks are right, and sets ledger time to their time if it differs by
 * more than a minute. Unless expected_time_ms is 0, the clocks must be within a minute of that Unix
 * time. With HF_REFUSED, `message` has the reason. */
HF_API HF_MUST_CHECK hf_verdict hf_confirm_time(hf_client *client, int64_t expected_time_ms,
                                                const hf_call_options *options,
                                                hf_time_confirmation **out);

/* ---- enrollment ---- */

/* These calls give an empty node that runs with --join its identity. `holdfast cluster init` and
 * `holdfast cluster replace` make them in a safe order; see cluster.proto before you use them. Each
 * call goes to one node, once, and is safe to repeat. */

typedef enum hf_enrollment_state {
    HF_ENROLLMENT_UNSPECIFIED = 0,
    HF_ENROLLMENT_EMPTY = 1,
    HF_ENROLLMENT_PREPARED = 2,
    HF_ENROLLMENT_MEMBER = 3,
} hf_enrollment_state;

typedef struct hf_enrollment {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    hf_enrollment_state state;
    size_t join_count;
    const char *const *join; /* the node's --join list */
    const char *peer_address;
    const char *cluster_id;    /* "" if the node is empty */
    uint64_t node_id;          /* 0 if the node is empty */
    bool founder;              /* if prepared: the plan is for a new cluster */
    uint64_t replaces_node_id; /* if prepared: as in the plan */
    bool standby;              /* if prepared: as in the plan */
    uint64_t next_node_id;     /* of a member: an id above all that it knows to have been used */
} hf_enrollment;

/* Initialize one with HF_ENROLLMENT_PLAN. */
typedef struct hf_enrollment_plan {
    size_t size;            /* sizeof this struct, set by the initializer */
    const char *cluster_id; /* NULL, for founder 1 only: the node chooses the id */
    uint64_t node_id;
    size_t founder_count;        /* 0: the node joins an existing cluster */
    const char *const *founders; /* the peer addresses of nodes 1, 2, ... of a new cluster */
    uint64_t replaces_node_id;   /* stored, so that an interrupted replacement can be resumed */
    bool standby;                /* likewise: the replaced member was a standby */
} hf_enrollment_plan;

#define HF_ENROLLMENT_PLAN {sizeof(hf_enrollment_plan), NULL, 0, 0, NULL, 0, false}

/* Reports whether a node is empty, prepared or a member. */
HF_API HF_MUST_CHECK hf_verdict hf_get_enrollment(hf_client *client, const char *endpoint,
                                                  const hf_call_options *options,
                                                  hf_enrollment **out);
/* Stores a plan on an empty node. HF_REFUSED: the node is a member. */
HF_API HF_MUST_CHECK hf_verdict hf_prepare_enrollment(hf_client *client, const char *endpoint,
                                                      const hf_enrollment_plan *plan,
                                                      const hf_call_options *options,
                                                      hf_enrollment **out);
/* Starts a node under its stored plan. HF_REFUSED: it has another plan or identity. */
HF_API HF_MUST_CHECK hf_verdict hf_commit_enrollment(hf_client *client, const char *endpoint,
                                                     const char *cluster_id, uint64_t node_id,
                                                     const hf_call_options *options,
                                                     hf_enrollment **out);

/* ---- history ---- */

/* Initialize with HF_HISTORY_FILTER. Fields that are 0 or NULL do not filter. */
typedef struct hf_history_filter {
    size_t size;          /* sizeof this struct, set by the initializer */
    const char *sku;      /* NULL: all SKUs, in log order */
    uint32_t warehouse;   /* 0 means 1 with a SKU, otherwise all */
    const char *order_id; /* only this order's changes, until it is purged */
    const char *actor;
    int64_t since_ms; /* inclusive */
    int64_t until_ms; /* exclusive */
    bool newest_first;
} hf_history_filter;

#define HF_HISTORY_FILTER {sizeof(hf_history_filter), NULL, 0, NULL, NULL, 0, 0, false}

/* Lists changes by SKU, order, time and actor; all of them if `filter` is NULL. Returns HF_OK,
 * HF_SKU_NOT_FOUND or HF_ORDER_NOT_FOUND. Paginated like hf_list_stock. For a few minutes after the
 * upgrade to ledger version 2, queries without a SKU miss earlier changes; see
 * incomplete_until_ms. */
HF_API HF_MUST_CHECK hf_verdict hf_find_history(hf_client *client, const hf_history_filter *filter,
                                                uint32_t page_size, const char *page_token,
                                                const hf_call_options *options, hf_history **out);

/* Totals for one operation. `units` is unsigned, and counts requested units for
 * HF_OP_RESERVE_FAILED. The two `change` sums are signed. */
typedef struct hf_kind_sum {
    hf_history_op op;
    uint64_t count;
    int64_t units;
    int64_t smallest; /* units in one change */
    int64_t largest;
    double mean;
    int64_t on_hand_change;
    int64_t reserved_change;
} hf_kind_sum;

typedef struct hf_stock_movements {
    const char *sku;
    uint32_t warehouse;
    size_t kind_count; /* only operations that occurred */
    const hf_kind_sum *kinds;
} hf_stock_movements;

typedef struct hf_history_sums {
    hf_verdict verdict; /* HF_OK or HF_SKU_NOT_FOUND */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_stock_movements *items; /* by SKU, then warehouse; only those with changes */
    const char *next_page_token;
    int64_t incomplete_until_ms; /* as in hf_history */
} hf_history_sums;

/* Totals the changes by operation, for one SKU or each. The filter must not set order_id or
 * newest_first. May take seconds, and nodes limit how many run at once (HF_OVERLOADED). Paginated
 * like hf_list_stock; an until_ms in the past makes all pages consistent. */
HF_API HF_MUST_CHECK hf_verdict hf_sum_history(hf_client *client, const hf_history_filter *filter,
                                               uint32_t page_size, const char *page_token,
                                               const hf_call_options *options,
                                               hf_history_sums **out);

typedef struct hf_past_stock {
    hf_verdict verdict; /* HF_OK, or HF_SKU_NOT_FOUND if it did not exist yet */
    const char *sku;
    uint32_t warehouse;
    int64_t on_hand;
    int64_t reserved;
    int64_t created_at_ms; /* may be later than at_ms; 0: never created */
} hf_past_stock;

typedef struct hf_past_stock_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_past_stock *items;
    const char *next_page_token;
} hf_past_stock_list;

/* Returns stock levels as of at_ms (inclusive): one item for each of 1 to 1,000 keys, in order. If
 * `keys` is NULL, lists all that existed, paginated like hf_list_stock. Returns HF_INVALID_ARGUMENT
 * if the history of that time has been purged. */
HF_API HF_MUST_CHECK hf_verdict hf_list_past_stock(hf_client *client, int64_t at_ms,
                                                   const hf_stock_key *keys, size_t key_count,
                                                   uint32_t page_size, const char *page_token,
                                                   const hf_call_options *options,
                                                   hf_past_stock_list **out);

#ifdef __cplusplus
}
#endif

#include "messages.h"

#include "explicit.h"
#include "iterators.h"
#include "testing.h"

#endif
