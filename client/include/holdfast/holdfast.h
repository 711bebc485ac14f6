/*
 * holdfast.h - libholdfast: reserve, deduct and release stock from C, on a Holdfast cluster.
 *
 *     hf_options options;
 *     hf_options_init(&options);
 *     options.endpoints = "10.0.0.1:7070,10.0.0.2:7070,10.0.0.3:7070";
 *     hf_client *client = hf_client_open(&options);
 *     hf_line lines[] = {{"SKU-1", 1, 2}, {"SKU-2", 1, 1}};
 *     hf_verdict verdict = hf_reserve(client, "order-17", lines, 2, 0, NULL);
 *     if (verdict == HF_OK) ...
 *
 * Purpose. One client holds connections to the cluster on one background thread, finds the leader,
 * and sends a command again under the same identity until it has an answer or its deadline passes.
 * What comes back is a verdict, and the verdict is the return value: positive numbers are answers
 * of the ledger, of which only HF_OK is a success; negative numbers say that there is no answer,
 * and whether the command may have been executed all the same. 0 is never returned.
 *
 * Exactly once. A command that is sent twice is executed once, because it has an identity: its
 * request id, which the library makes where none is given, and the order id (hf_reserve; deduct and
 * release of a whole order). The answer is final: no attempt that the network has held up changes
 * anything after a refusal. After HF_OUTCOME_UNKNOWN, give the same command with the same order
 * id, request id and requested_at_ms again to learn what became of it; hf_result has those that
 * were used. Under a new request id it is another request: a command on a stock is done twice, one
 * on an order is not, but the first one's attempts may still come.
 *
 * Strings are UTF-8 with a closing NUL. Ids (SKU, order, request) are 1 to 255 bytes, compared byte
 * for byte; actor, reason, remark and trace id at most 255. Quantities are 1 to 2^53-1. Warehouse 0
 * means 1. Times are milliseconds; points in time are counted from 1970-01-01 UTC; 0 means absent.
 *
 * Ownership. Everything passed in is copied before the call returns. Every object handed out (the
 * `**out` parameters, and what a callback is given) is one block with all its strings and arrays,
 * belongs to the receiver, is never changed by the library, outlives the client, and is freed by
 * hf_free, on any thread. Every `**out` parameter may be NULL; where it is not, it is always set,
 * with any verdict, so that `message` can be read.
 *
 * Threads. A client may be used by any number of threads at once. Callbacks run on the library's
 * own thread: they must not block, may call hf_submit, and may not make blocking calls (refused
 * with HF_INVALID_ARGUMENT) or close the client. No order is promised between calls in flight: two
 * calls are in order only if the second begins after the first has returned. A client does not
 * survive fork: open it in the child.
 *
 * Errors are verdicts; errno says nothing. Nothing from outside ends the process; memory that can't
 * be had does. Bounds: at most options.max_waiting calls, and 64 MiB of their requests, are under
 * way in a client; what is more is refused at once with HF_OVERLOADED.
 *
 * Compatibility. A program that was written and built for an earlier release goes on to build with
 * this header and to run with this library. So structs that a program makes stay as they are; what
 * is new comes in hf_request, which begins with its size: what an older program does not have reads
 * as zero, and what an older library does not know it refuses, unless it is zero. Objects that the
 * library hands out may grow at their end, but not the structs that stand in their arrays. New
 * numbers may be added to every enum. The shared library's soname names the layout.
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

    /* Answers of the ledger: the numbers are those of Verdict in ledger.proto, forever. A number
     * that is not listed here comes from a newer node, and is a refusal. */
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
    HF_BATCH_REFUSED = 24, /* hf_execute_atomic: another command was refused, so nothing was done */
    HF_USER_NOT_FOUND = 25,  /* or the user has no such token */
    HF_AWAITS_APPROVAL = 26, /* nothing has changed yet: another person must approve it, by the
                                number that hf_result_adjustment has */
    HF_NOT_APPROVED = 27,    /* it was rejected, or nobody has approved it in time; or who asked for
                                it wants to approve it */
    HF_ADJUSTMENT_NOT_FOUND = 28, /* none of this number waits, or not any more */

    /* No answer. All but HF_OUTCOME_UNKNOWN and HF_CLOSED mean: surely not executed. */

    /* The deadline passed and no node could be brought to take the command. A read that got no
     * answer is this too. */
    HF_UNREACHABLE = -1,
    /* The deadline passed, and an attempt may have been executed: give the command again, under the
     * same identity, to learn. */
    HF_OUTCOME_UNKNOWN = -2,
    /* The arguments break a rule of form: `message` names the argument. Giving the same again gives
     * the same again. */
    HF_INVALID_ARGUMENT = -3,
    /* The client was closed before an answer came; hf_result.may_have_executed tells. */
    HF_CLOSED = -4,
    /* Too many calls are under way here (refused at once), or the cluster refused for overload
     * until the deadline passed (or at once, with options.fail_when_overloaded). */
    HF_OVERLOADED = -5,
    /* The node asks for credentials or rights that this client does not have. */
    HF_DENIED = -6,
    /* The node does not know this call: it is older than this library, or no Holdfast node. */
    HF_UNSUPPORTED = -7,
    /* The cluster is not in a state for this change of its members or its leader, its ledger has
     * not been raised to the version that this command needs, or is read-only just now: `message`
     * has the node's words. */
    HF_REFUSED = -8,
    /* hf_watch_next: the stream can't go on from its position without a gap. `message` says why,
     * and where to begin instead. */
    HF_OUT_OF_RANGE = -9,
    /* Of a client for a guest (hf_client_for), and of hf_submit_identify: the cluster does not know
     * who this is. Elsewhere that is HF_DENIED, too. */
    HF_UNAUTHENTICATED = -10
} hf_verdict;

/* "INSUFFICIENT_STOCK", "OUTCOME_UNKNOWN"; a number that is not listed: "UNRECOGNISED". Static. */
HF_API const char *hf_verdict_name(hf_verdict verdict);
/* One line in words, for people. Static. */
HF_API const char *hf_verdict_text(hf_verdict verdict);

/* ---- the client ---- */

typedef struct hf_client hf_client;

typedef struct hf_options {
    /* "host:port,host:port", 1 to 16 of them; IPv6 as "[::1]:7070". Any nodes of the cluster: the
     * leader is found from them, and need not be among them. Default: "127.0.0.1:7070".
     * Or "srv:NAME", or "srv:NAME@SERVER[:PORT]" with a name server's IPv4 address: the nodes that
     * the SRV records of NAME list. hf_client_open asks for them, waits some seconds at most, and
     * fails if it finds none. */
    const char *endpoints;
    /* How long a call may take, retries included: 1 to 600,000. Default 10,000. */
    uint32_t timeout_ms;
    /* How long one attempt may take before the command is given, under the same identity, to
     * another node: a node that hangs must not eat the whole deadline. 0, the default: a quarter of
     * the call's timeout, at least 500. */
    uint32_t attempt_timeout_ms;
    /* The pause before the second attempt, and the longest pause; between them it doubles. Each
     * pause is drawn evenly between half and all of it. Defaults 10 and 500; 1 to 60,000, min <=
     * max. With both defaults the first ten pauses are 200 at most, unless the cluster has too much
     * to do: an election is over by then. */
    uint32_t backoff_min_ms;
    uint32_t backoff_max_ms;
    /* Calls that may be under way at once, 1 to 16,384, the default. */
    uint32_t max_waiting;
    /* The actor of commands that name none; NULL, the default: none. */
    const char *actor;
    /* By default a call that the cluster refuses for overload is given again after a pause, until
     * its deadline. True: such a call ends at once with HF_OVERLOADED. */
    bool fail_when_overloaded;
    /* By default a command that may have been executed is given again under the same identity,
     * until there is an answer. True: at most one attempt of a command, or of a change of the
     * cluster, is one that may have been executed: where it got no answer, the call ends at once
     * with HF_OUTCOME_UNKNOWN. An attempt that was surely not executed (no connection, refused,
     * sent on) is none, and is followed by others as always. For programs that decide for
     * themselves what to do about a doubt, and for tests that must know how often something was
     * sent. */
    bool no_resend;
} hf_options;

/* Sets every field to its default. */
HF_API void hf_options_init(hf_options *options);

/* Starts the background thread; does not wait for a connection, so it succeeds while the cluster is
 * down. NULL: an option is wrong or the system has no resources; hf_last_error tells. `options` may
 * be NULL: all defaults. */
HF_API HF_MUST_CHECK hf_client *hf_client_open(const hf_options *options);

/* Nodes that speak TLS. Make one with HF_TLS:
 *
 *     hf_tls tls = HF_TLS;
 *     tls.ca_file = "certs/ca.crt";
 *     hf_client *client = hf_client_open_tls(&options, &tls);
 *
 * The nodes must show a certificate that has the host of their address, as the endpoints have it
 * and as they tell it of each other. Files are in PEM. They are read again when they have changed:
 * a connection that is made after that has the new ones. */
typedef struct hf_tls {
    size_t size;                  /* of this struct, as the program knows it */
    const char *ca_file;          /* whose certificates nodes must have; NULL: of those that this
                                     system trusts */
    const char *certificate_file; /* who this client is, for nodes that ask; NULL: nobody */
    const char *key_file;         /* ... and its private key */
} hf_tls;

#define HF_TLS {sizeof(hf_tls), NULL, NULL, NULL}

/* As hf_client_open, and every connection is in TLS 1.2 or 1.3. NULL for `tls`: in plain. */
HF_API HF_MUST_CHECK hf_client *hf_client_open_tls(const hf_options *options, const hf_tls *tls);

/* Who this client is, for nodes that ask: every attempt from now on shows this token, as `holdfast
 * user token add` makes one, or a JWT. NULL: none any more. At any time, as tokens are renewed.
 * HF_OK; or HF_INVALID_ARGUMENT, and the one before stays: it is longer than 8,192 bytes, or has
 * other characters than tokens have. hf_last_error tells. */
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

/* Ends every call under way with HF_CLOSED (callbacks are called, blocking calls return), waits for
 * those, and frees the client. No call may begin once this one has. Not from a callback. NULL is
 * fine. */
HF_API void hf_client_close(hf_client *client);

/* Why the last hf_client_open or hf_submit* of this thread refused. Valid until this thread's next
 * call; "" if none did. */
HF_API const char *hf_last_error(void);

/* Frees any object that the library handed out; NULL is fine. */
HF_API void hf_free(void *object);

/* The version of the library, "0.1.0". */
HF_API const char *hf_version(void);

/* How fresh the answer to a read must be; the numbers are those of Consistency in ledger.proto. */
typedef enum hf_consistency {
    /* It holds everything that was acknowledged to anybody before the call. Goes to the leader,
     * where one is known, but every node answers. */
    HF_LINEARIZABLE = 0,
    /* What the node that answers has applied; `age_ms` tells the most that this can lag behind. Any
     * node will do, so the calls are spread, and are answered without a majority too. */
    HF_STALE = 1
} hf_consistency;

typedef struct hf_call_options {
    uint32_t timeout_ms;         /* 0: the client's */
    uint32_t attempt_timeout_ms; /* 0: the client's rule */
    /* Of reads; 0 elsewhere. */
    hf_consistency consistency;
    /* The answer must hold this index at least; the node waits for it. Give the log_index of a
     * result or of an earlier answer: with HF_STALE a program so reads its own writes, and never
     * sees time run back from one call to the next, or from one page of a list to the next. */
    uint64_t min_log_index;
} hf_call_options;
/* Wherever a `const hf_call_options *` is asked for, NULL means all defaults. */

/* ---- calls for others ---- */

/* Somebody whom a program serves, and for whom it calls the cluster. Make one with HF_GUEST. */
typedef struct hf_guest {
    size_t size;         /* of this struct, as the program knows it */
    const char *token;   /* what they have shown: a token of the cluster's, or a JWT; NULL: nothing,
                            and they may do what everybody may */
    const char *address; /* where they call from, for the nodes' audit log; NULL: it is not told */
} hf_guest;

#define HF_GUEST {sizeof(hf_guest), NULL, NULL}

/* A client for a guest of this one. It has the same connections, limits and options, and costs next
 * to nothing, but nodes judge its calls by who the guest is: neither the client's own token nor its
 * certificate counts for them, and the history names the guest. What is refused for that is told in
 * the node's own words.
 *
 * Close it with hf_client_close, before the client that it was made of; calls under way go on.
 * NULL: the guest is wrong, and hf_last_error tells. */
HF_API HF_MUST_CHECK hf_client *hf_client_for(hf_client *client, const hf_guest *guest);

typedef struct hf_identity {
    hf_verdict verdict; /* HF_OK: known, and may read something at least. HF_DENIED: known, and may
                           do nothing. HF_UNAUTHENTICATED: not known */
    const char *message;
    uint32_t attempts;
    const char *user; /* whom the cluster takes the client for; "": it asks nobody who calls, or has
                         not let this one in */
} hf_identity;

typedef void (*hf_identity_callback)(void *user, hf_identity *identity);

/* Who is this client to the cluster, and may it come in at all? Does not wait, as hf_submit. 0; or
 * negative, the refusal, and the callback is not called. */
HF_API HF_MUST_CHECK int hf_submit_identify(hf_client *client, const hf_call_options *options,
                                            hf_identity_callback callback, void *user);

/* ---- commands ---- */

typedef struct hf_line {
    const char *sku;
    uint32_t warehouse; /* 0: 1 */
    int64_t quantity;
} hf_line;

/* The numbers are those of Command in ledger.proto. */
typedef enum hf_command_kind {
    HF_SET_STOCK = 1,         /* create a SKU's stock in a warehouse, or set it */
    HF_ADJUST_STOCK = 2,      /* add to it or take from it, with a reason */
    HF_RESERVE = 3,           /* hold an order's lines, all or nothing */
    HF_DEDUCT = 4,            /* turn a hold into a sale, after payment */
    HF_RELEASE = 5,           /* give a hold back */
    HF_SET_POLICY = 6,        /* keep units of a stock back from sale; from how many on it is low */
    HF_RETIRE_SKU = 7,        /* a stock is not sold any more; HF_SET_STOCK brings it back */
    HF_DEDUCT_NOW = 8,        /* paid at once: sell an order's lines without a hold before */
    HF_CANCEL = 9,            /* an order is off, whatever has become of it */
    HF_EXTEND = 10,           /* hold an order for longer */
    HF_RETURN_ORDER = 11,     /* what was sold comes back */
    HF_TRANSFER = 13,         /* units go from one warehouse to another, all lines or none */
    HF_SHIP_TRANSFER = 14,    /* the same over some time; or a delivery is expected */
    HF_RECEIVE_TRANSFER = 15, /* what was on its way is there */
    HF_CANCEL_TRANSFER = 16,  /* what has not come is back where it was */
    HF_PUT_WAREHOUSE = 17,    /* what a warehouse is called, and whether it takes new holds */
    HF_OPEN_COUNT = 18,       /* a stocktaking begins; no stock changes before it is posted */
    HF_SUBMIT_COUNT = 19,     /* what somebody has counted */
    HF_POST_COUNT = 20,       /* the stocks get what was counted */
    HF_CANCEL_COUNT = 21,     /* ... and nothing more is counted */
    HF_CHANGE_SETTINGS = 23,  /* the numbers that the ledger goes by, on all nodes at once */
    HF_SET_USER = 24,         /* a user, and what the user may do */
    HF_REMOVE_USER = 25,      /* with all tokens */
    HF_ADD_TOKEN = 26,        /* whoever shows it is the user */
    HF_REMOVE_TOKEN = 27,     /* ... and no more */
    HF_APPROVE_ADJUSTMENT = 30, /* what awaits approval is done now */
    HF_REJECT_ADJUSTMENT = 31   /* ... or is not, and waits no more */
} hf_command_kind;

/* Instead of a requested_at_ms: nobody knows when the request was first made, for its id comes from
 * elsewhere, from a message in a queue say. It is never refused as too old; given again more than a
 * day after its answer, it counts as new. */
#define HF_UNDATED INT64_MIN

/* One struct for every kind; a field that the kind does not use must be zero (else
 * HF_INVALID_ARGUMENT: it would be lost silently). */
typedef struct hf_command {
    hf_command_kind kind;
    /* Those on orders; lines: transfers, too */
    const char *order_id;
    const hf_line *lines; /* Deduct, Release: none for everything that is open. ReturnOrder: none
                             for everything that was sold */
    size_t line_count;
    int64_t ttl_ms; /* Reserve, Extend: how long to hold from now on, at least; Reserve with 0: 30
                       minutes, or what the setting default_ttl says, and an order that is there
                       keeps its end */
    bool add_lines; /* Reserve: the order may have other lines already; new ones are added, equal
                       ones replay */
    bool final;     /* Deduct with lines: release the rest */
    bool reacquire; /* Deduct: where the hold has expired or was released, sell what its end gave
                       back, if it is still there */
    /* SetStock, AdjustStock, SetPolicy, RetireSku; PutWarehouse has the warehouse */
    const char *sku;
    uint32_t warehouse;
    int64_t quantity; /* SetStock: on hand, 0 and up. AdjustStock: the change, + or -, not 0 */
    bool has_expected_version; /* refuse with VERSION_MISMATCH unless the stock has this version */
    uint64_t expected_version; /* 0: it must not exist yet, else ALREADY_EXISTS */
    /* every kind; NULL: none */
    /* One request, one id: whoever gives it again, with the same fields and requested_at_ms, in a
     * later call too, gets the first answer again, a refusal as well. NULL: made by the library for
     * this call alone; then another call for the same order is a new request. */
    const char *request_id;
    int64_t requested_at_ms; /* when the command was first made; 0: now; HF_UNDATED. The ledger
                                refuses as REQUEST_EXPIRED what it can no longer tell from a
                                repetition: more than 23 hours old (the setting request_retention,
                                less one hour), or more than one ahead of its time */
    const char *actor;       /* NULL: the client's */
    const char *reason;      /* AdjustStock: needed, as RECEIVE, ADJUST, DAMAGE, RETURN */
    const char *remark;
    const char *trace_id; /* of your own; given a traceparent, nodes tell their part of it */
} hf_command;

/* One of the numbers that the ledger goes by, and what it is to be. hf_get_settings has the names
 * and the bounds. */
typedef struct hf_setting_value {
    const char *name;
    int64_t value; /* durations in milliseconds; a switch: 0 or 1 */
} hf_setting_value;

/* The numbers are those of Grant.Role in ledger.proto. */
typedef enum hf_grant_role {
    HF_GRANT_READ = 1,
    HF_GRANT_SELL = 2,  /* orders: reserve, deduct, release and what belongs to them */
    HF_GRANT_STOCK = 3, /* stocks, warehouses, transfers, counts */
    HF_GRANT_ADMIN = 4  /* everything; without sku_prefix and warehouse */
} hf_grant_role;

/* "SELL"; a number that is not listed: "UNRECOGNISED". Static. */
HF_API const char *hf_grant_role_name(hf_grant_role role);

/* What a user may do. */
typedef struct hf_grant {
    hf_grant_role role;
    const char *sku_prefix; /* with SKUs that begin so; NULL or "": with all */
    uint32_t warehouse;     /* 0: in all */
} hf_grant;

/* How much a user may ask of each node. */
typedef struct hf_call_limit {
    const char *method;  /* as "Reserve"; NULL or "": all together */
    uint32_t per_second; /* calls; 0: any */
    uint32_t burst;      /* so many may come at once after a pause; 0: as many as in a second */
    uint32_t at_once;    /* calls under way; 0: any */
} hf_call_limit;

/* What hf_command says, and what has come since. Make one with HF_REQUEST; what the kind does not
 * use must be zero here, too:
 *
 *     hf_request request = HF_REQUEST(HF_RETURN_ORDER);
 *     request.command.order_id = "order-17";
 *     request.hold_again = "order-17-second-try";
 *     hf_verdict verdict = hf_call_request(client, &request, NULL, NULL);
 */
typedef struct hf_request {
    size_t size; /* of this struct, as the program knows it */
    hf_command command;
    /* ReturnOrder: a shipment that failed. The same units are held at once, for a new order of this
     * id and for the ledger's default time. */
    const char *hold_again;
    /* Reserve: the order is edited. Afterwards it holds exactly these lines, or nothing has
     * changed; what was sold of it stays. Instead of add_lines. */
    bool set_lines;
    /* Reserve, DeductNow */
    const char *replaces;    /* another order, a cart, that ends in the same step: what it holds
                                counts as free for this one */
    const uint32_t *sources; /* lines that name no warehouse come from the first of these that has
                                all of them; at most 16. hf_placed_lines tells which */
    size_t source_count;
    bool split; /* where no source has all: each line from the first that has it */
    /* SetPolicy: what is not named stays as it is. */
    bool has_low_stock_threshold;
    int64_t low_stock_threshold; /* with so many available, or fewer, the stock is low */
    bool has_safety_stock;
    int64_t safety_stock; /* so many are not sold */
    /* PutWarehouse: what is NULL stays as it is, "" clears it. */
    const char *name;
    const char *address;
    const char *contact;
    const char *warehouse_kind; /* STORE, RETURNS, ...: a word of yours */
    bool has_enabled;
    bool enabled; /* it takes new holds; so does one that nobody has put */
    /* Transfer: where the lines go; each has the warehouse that it comes from. 0: 1 */
    uint32_t to_warehouse;
    /* ShipTransfer, ReceiveTransfer, CancelTransfer */
    const char *transfer_id;
    /* ShipTransfer, which has lines and to_warehouse, too */
    bool from_outside; /* a delivery: no stock of ours gets less; the lines name no warehouse */
    int64_t expected_at_ms; /* 0: not said */
    /* SetStock: even if orders hold more. hf_stock_details has `overcommitted` */
    bool force;
    /* OpenCount, SubmitCount, PostCount, CancelCount. Lines name no warehouse; those of OpenCount
     * and PostCount no quantity either, and none of them mean all. OpenCount has command.warehouse
     */
    const char *count_id;
    bool strict;           /* OpenCount: what has changed since it was counted is not posted */
    int64_t counted_at_ms; /* SubmitCount: when the shelves were looked at; 0: now */
    bool add;              /* SubmitCount: more of what was submitted before, from another shelf */
    /* ChangeSettings: what is not named stays as it is. */
    const hf_setting_value *settings;
    size_t setting_count;
    /* SetPolicy, as those above */
    bool has_backorder_limit;
    int64_t backorder_limit; /* so many units may be promised that are not there yet */
    /* Reserve: what is not there may be promised. hf_backordered_lines tells what was: it is the
     * order's as soon as it comes. The order may be held for up to 90 days then. */
    bool allow_backorder;
    /* ApproveAdjustment, RejectAdjustment: the number of what waits. They need an actor, and who
     * has asked for it can't approve it. */
    uint64_t adjustment;
    /* SetUser, RemoveUser, AddToken, RemoveToken: a name */
    const char *user;
    /* SetUser: in the place of those that the user had; none: the user may do nothing. The remark
     * of the command is kept with the user */
    const hf_grant *grants;
    size_t grant_count; /* at most 16 */
    /* AddToken: SHA-256 of the token, 64 hexadecimal digits in lower case; the token itself is for
     * nobody but the user. command.ttl_ms says how long it lasts, 0: until it is removed.
     * RemoveToken: the first 8 of the digits suffice */
    const char *token_hash;
    /* SetUser: in the place of those that the user had; none: those that nodes have for all */
    const hf_call_limit *limits;
    size_t limit_count; /* at most 8 */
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
    HF_STATE_NONE = 0, /* no order is meant */
    HF_STATE_ACTIVE = 1,
    HF_STATE_DEDUCTED = 2,
    HF_STATE_RELEASED = 3,
    HF_STATE_EXPIRED = 4,
    HF_STATE_RETURNED = 5
} hf_order_state;

/* "ACTIVE"; a number that is not listed: "UNRECOGNISED". Static. */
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
    int64_t available; /* on_hand - reserved - safety_stock - backordered, never below 0 */
    uint64_t version;  /* grows when on_hand changes, not for holds */
    int64_t low_stock_threshold;
    int64_t created_at_ms;
    int64_t updated_at_ms;
    uint64_t last_index; /* log index of the last change */
} hf_stock;

/* What else there is to say of a stock. It may grow at its end. */
typedef struct hf_stock_details {
    int64_t safety_stock;    /* units that are kept back from sale */
    bool retired;            /* nothing of it is sold any more */
    int64_t incoming;        /* units on their way to it */
    int64_t overcommitted;   /* units that orders hold, and that are not there */
    int64_t counted_at_ms;   /* when people last said how many there are; 0: never */
    int64_t backorder_limit; /* so many may be promised that are not there yet */
    int64_t backordered;     /* so many are; they are not among the reserved ones */
} hf_stock_details;

/* What became of one command. */
typedef struct hf_result {
    hf_verdict verdict;
    bool may_have_executed; /* with a negative verdict: an attempt may have been executed. Always
                               true with HF_OUTCOME_UNKNOWN, may be with HF_CLOSED, else false. A
                               positive verdict is final: no attempt changes anything after it */
    const char *message;    /* the verdict in words; with a negative one what went wrong, where, and
                               what to do. Never NULL */
    const char *request_id; /* what the command was sent under; NULL: it was not, as its form was
                               wrong */
    int64_t requested_at_ms; /* as sent */
    uint32_t attempts;       /* how often the command was sent, or tried to be */

    /* From here on: with positive verdicts only. */
    bool replayed; /* nothing new was done: an earlier command had done it, or was refused so */
    uint64_t log_index; /* (log_index, log_position) is the order of commands in the log */
    uint32_t log_position;
    hf_order_state order_state; /* commands on an order: what has become of it. With HF_OK,
                                   replayed, it may be closed by now */
    bool existed;               /* Release: the order was known */
    int64_t expires_at_ms; /* Reserve, Extend, ReturnOrder with hold_again: when the hold ends */
    /* In order of first appearance. Of a batch whose results would name more than 2 MiB of them,
     * the later results name one each. */
    const hf_failed_line *failed_lines;
    size_t failed_line_count;
    const hf_stock *
        stock; /* SetStock, AdjustStock, SetPolicy: as it is afterwards; NULL where none was sent */
} hf_result;

/* Of a command with `sources` that was granted: what the order has, and where. NULL, and *count is
 * 0, of any other. The result must be one that hf_call or hf_call_request gave. */
HF_API const hf_line *hf_placed_lines(const hf_result *result, size_t *count);
/* The same of a Reserve with allow_backorder: units that the order waits for. None: all are there.
 */
HF_API const hf_line *hf_backordered_lines(const hf_result *result, size_t *count);

/* Of result->stock; NULL where that is. It lives as long. */
HF_API const hf_stock_details *hf_result_details(const hf_result *result);

/* Records of a stocktaking. */
typedef struct hf_count_totals {
    uint32_t lines;   /* SKUs that it was opened for, and others that were counted */
    uint32_t counted; /* of these */
    uint32_t posted;  /* of these. PostCount without lines posts 10,000 at most: send another while
                         it is less than `counted` */
} hf_count_totals;

/* Of a command on a count that is there: how far it has come by now; else NULL. The result must be
 * one that hf_call_request gave. */
HF_API const hf_count_totals *hf_result_count(const hf_result *result);

/* Of a SetStock or AdjustStock that awaits approval, or did: its number; 0 of any other. The result
 * must be one that hf_call or hf_call_request gave. */
HF_API uint64_t hf_result_adjustment(const hf_result *result);

/* What became of a batch. */
typedef struct hf_results {
    hf_verdict verdict; /* HF_OK: every command is; else that of the first command that is not */
    size_t count;       /* as many as commands were given, and in their order */
    const hf_result *items;
} hf_results;

/* As hf_placed_lines, of one command in a batch. Beyond 2 MiB of results those with more than one
 * such line leave them out: the order has them (hf_get_order). */
HF_API const hf_line *hf_placed_lines_at(const hf_results *results, size_t at, size_t *count);
HF_API const hf_line *hf_backordered_lines_at(const hf_results *results, size_t at, size_t *count);

/* As hf_result_adjustment, of one command in a batch. */
HF_API uint64_t hf_result_adjustment_at(const hf_results *results, size_t at);

/* One command; waits for its verdict. */
HF_API HF_MUST_CHECK hf_verdict hf_call(hf_client *client, const hf_command *command,
                                        const hf_call_options *options, hf_result **out);

/* Many commands in one round trip, 1 to 10,000 with at most 10,000 lines together, and at most 4
 * MiB on the wire. Each is judged on its own, in order, one right after the other in the log; one
 * that is refused does not stop the next. Returns hf_results.verdict: HF_OK only if every command
 * is. */
HF_API HF_MUST_CHECK hf_verdict hf_execute(hf_client *client, const hf_command *commands,
                                           size_t count, const hf_call_options *options,
                                           hf_results **out);

/* As hf_call and hf_execute, of the struct that can say more. */
HF_API HF_MUST_CHECK hf_verdict hf_call_request(hf_client *client, const hf_request *request,
                                                const hf_call_options *options, hf_result **out);
HF_API HF_MUST_CHECK hf_verdict hf_execute_requests(hf_client *client, const hf_request *requests,
                                                    size_t count, const hf_call_options *options,
                                                    hf_results **out);

/* All of them or none: each is HF_OK, or nothing has changed. Then the one that was refused has its
 * verdict, which is returned, too, and the others have HF_BATCH_REFUSED. It is one request: the
 * commands have no request_id and no requested_at_ms of their own. request_id NULL: made by the
 * library; requested_at_ms 0: now. */
HF_API HF_MUST_CHECK hf_verdict hf_execute_atomic(hf_client *client, const hf_request *requests,
                                                  size_t count, const char *request_id,
                                                  int64_t requested_at_ms,
                                                  const hf_call_options *options, hf_results **out);

/* The common commands in one line each; everything else they could say has its default. */

/* Holds all lines of the order for ttl_ms (0: the ledger's default), or none. */
HF_API HF_MUST_CHECK hf_verdict hf_reserve(hf_client *client, const char *order_id,
                                           const hf_line *lines, size_t line_count, int64_t ttl_ms,
                                           hf_result **out);
/* Sells, or gives back, what the order still holds. */
HF_API HF_MUST_CHECK hf_verdict hf_deduct(hf_client *client, const char *order_id, hf_result **out);
HF_API HF_MUST_CHECK hf_verdict hf_release(hf_client *client, const char *order_id,
                                           hf_result **out);
/* request_id NULL: the library makes one; the result tells it. */
HF_API HF_MUST_CHECK hf_verdict hf_set_stock(hf_client *client, const char *sku, uint32_t warehouse,
                                             int64_t on_hand, const char *request_id,
                                             hf_result **out);
HF_API HF_MUST_CHECK hf_verdict hf_adjust_stock(hf_client *client, const char *sku,
                                                uint32_t warehouse, int64_t change,
                                                const char *reason, const char *request_id,
                                                hf_result **out);

/* Called exactly once for each accepted submission, on the library's thread. `results` belongs to
 * the callback: hf_free it, there or later. */
typedef void (*hf_results_callback)(void *user, hf_results *results);

/* As hf_execute, without waiting (one command goes out as a single call, not as a batch). 0:
 * accepted, and the callback will be called, perhaps before this returns. Negative: the hf_verdict
 * of the refusal (HF_INVALID_ARGUMENT, HF_OVERLOADED, HF_CLOSED), the callback will not be called,
 * and hf_last_error has the words. */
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
    uint64_t log_index; /* all items are as they were at this index */
    int64_t age_ms;     /* HF_STALE: everything acknowledged so long ago is in the answer; else 0 */
    size_t count;
    const hf_stock_item *items;
    const char *next_page_token; /* hf_list_stock: what the next page begins with; "": no more */
    const void *details;         /* private: hf_stock_list_details */
} hf_stock_list;

/* Of list->items[at].stock. It lives as long. */
HF_API const hf_stock_details *hf_stock_list_details(const hf_stock_list *list, size_t at);

/* items[0] is the stock. HF_OK or HF_SKU_NOT_FOUND. */
HF_API HF_MUST_CHECK hf_verdict hf_get_stock(hf_client *client, const char *sku, uint32_t warehouse,
                                             const hf_call_options *options, hf_stock_list **out);
/* 1 to 10,000 at one log index, one item for each key, in order. HF_OK: answered; each item has its
 * own verdict. */
HF_API HF_MUST_CHECK hf_verdict hf_get_stocks(hf_client *client, const hf_stock_key *keys,
                                              size_t count, const hf_call_options *options,
                                              hf_stock_list **out);
/* By SKU, then warehouse, without those that are retired. page_size 0: 100; at most 1,000; a page
 * may have fewer items, or none, and yet a next_page_token. page_token NULL or "": from the start;
 * else the next_page_token of the page before. */
HF_API HF_MUST_CHECK hf_verdict hf_list_stock(hf_client *client, uint32_t page_size,
                                              const char *page_token,
                                              const hf_call_options *options, hf_stock_list **out);

/* The same with those that are retired. */
HF_API HF_MUST_CHECK hf_verdict hf_list_all_stock(hf_client *client, uint32_t page_size,
                                                  const char *page_token,
                                                  const hf_call_options *options,
                                                  hf_stock_list **out);

/* The same of stocks that are low only: of which at most low_stock_threshold are available. */
HF_API HF_MUST_CHECK hf_verdict hf_list_low_stock(hf_client *client, uint32_t page_size,
                                                  const char *page_token,
                                                  const hf_call_options *options,
                                                  hf_stock_list **out);

/* The same of stocks of which orders hold more than is there, those that are retired too. */
HF_API HF_MUST_CHECK hf_verdict hf_list_overcommitted(hf_client *client, uint32_t page_size,
                                                      const char *page_token,
                                                      const hf_call_options *options,
                                                      hf_stock_list **out);

/* Make one with HF_STOCK_FILTER; what is 0 asks for nothing. */
typedef struct hf_stock_filter {
    size_t size;            /* of this struct, as the program knows it */
    const char *sku_prefix; /* SKUs that begin like this */
    uint32_t warehouse;
    bool low_only; /* the three as in the lists above */
    bool overcommitted_only;
    bool retired_too;
} hf_stock_filter;

#define HF_STOCK_FILTER {sizeof(hf_stock_filter), NULL, 0, false, false, false}

/* Stocks of which all of the filter is true, in pages as in hf_list_stock. filter NULL: the same as
 * that. */
HF_API HF_MUST_CHECK hf_verdict hf_find_stock(hf_client *client, const hf_stock_filter *filter,
                                              uint32_t page_size, const char *page_token,
                                              const hf_call_options *options, hf_stock_list **out);

typedef void (*hf_stock_callback)(void *user, hf_stock_list *list);
/* hf_get_stocks without waiting; the rules are hf_submit's. With one key, too, the list's verdict
 * is HF_OK even where that SKU is not found: look at the item. */
HF_API HF_MUST_CHECK int hf_submit_get_stocks(hf_client *client, const hf_stock_key *keys,
                                              size_t count, const hf_call_options *options,
                                              hf_stock_callback callback, void *user);

typedef struct hf_availability {
    hf_verdict verdict; /* HF_OK: all of it is available; else the first failed line's reason */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t failed_line_count;
    const hf_failed_line *failed_lines;
} hf_availability;

/* Are all these quantities available, at one log index? 1 to 10,000 lines; lines of one SKU and
 * warehouse are summed. Holds nothing. */
HF_API HF_MUST_CHECK hf_verdict hf_check_stock(hf_client *client, const hf_line *lines,
                                               size_t line_count, const hf_call_options *options,
                                               hf_availability **out);

/* An order that somebody thinks of. Make one with HF_ORDER_CHECK. */
typedef struct hf_order_check {
    size_t size;          /* of this struct, as the program knows it */
    const hf_line *lines; /* as hf_check_stock */
    size_t line_count;
    const char *replaces; /* what this order holds, a cart, counts as free; NULL: of none */
    bool allow_backorder; /* what may be promised counts as available, too */
} hf_order_check;

#define HF_ORDER_CHECK {sizeof(hf_order_check), NULL, 0, NULL, false}

/* hf_check_stock for a Reserve that says more than its lines: would it be granted? */
HF_API HF_MUST_CHECK hf_verdict hf_check_order(hf_client *client, const hf_order_check *check,
                                               const hf_call_options *options,
                                               hf_availability **out);

/* What transfers and deliveries together bring to a stock at one time. */
typedef struct hf_arrival {
    int64_t expected_at_ms; /* 0: nobody has said */
    int64_t quantity;
} hf_arrival;

/* A SKU in one warehouse. It may grow at its end, as hf_stock_sum. */
typedef struct hf_stock_place {
    const hf_stock *stock;
    const hf_stock_details *details;
    bool disabled; /* the warehouse takes no new holds: nothing here counts as available */
    /* With promise_by_ms, of what is incoming: */
    int64_t arriving; /* expected from now until then */
    int64_t overdue;  /* was expected before now */
    int64_t undated;  /* nobody has said when */
    int64_t promisable;
    size_t arrival_count;
    const hf_arrival *arrivals; /* the first three: those without a time, then by time */
} hf_stock_place;

/* A SKU in all warehouses together. */
typedef struct hf_stock_sum {
    hf_verdict verdict; /* HF_OK, or HF_SKU_NOT_FOUND: no warehouse has a stock of it */
    const char *sku;
    int64_t on_hand;
    int64_t reserved;
    int64_t available; /* what new orders can have */
    int64_t incoming;
    int64_t arriving;
    int64_t overdue;
    int64_t undated;
    int64_t promisable; /* what can be promised for promise_by_ms: available then, if all that is
                           `arriving` comes */
    size_t place_count;
    const hf_stock_place *const *places; /* by warehouse */
} hf_stock_sum;

typedef struct hf_stock_sums {
    hf_verdict verdict;
    const char *message; /* never NULL */
    uint32_t attempts;
    uint64_t log_index; /* all items are as they were at this index */
    int64_t age_ms;     /* as in hf_stock_list */
    size_t count;
    const hf_stock_sum *const *items; /* one for each SKU, in order */
} hf_stock_sums;

/* How much there is of 1 to 1,000 SKUs in all warehouses, and where. They may have 10,000 stocks
 * together; with a promise_by_ms each time at which more of one is expected counts, too. HF_OK:
 * answered; each item has its own verdict. */
HF_API HF_MUST_CHECK hf_verdict hf_sum_stock(hf_client *client, const char *const *skus,
                                             size_t count, int64_t promise_by_ms,
                                             const hf_call_options *options, hf_stock_sums **out);

typedef struct hf_warehouse {
    uint32_t warehouse;
    const char *name; /* these strings are "" where nothing was said */
    const char *address;
    const char *contact;
    const char *kind;
    bool enabled; /* it takes new holds */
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

/* items[0] is the warehouse. HF_OK, or HF_WAREHOUSE_NOT_FOUND: nobody has put it, and it takes
 * holds. */
HF_API HF_MUST_CHECK hf_verdict hf_get_warehouse(hf_client *client, uint32_t warehouse,
                                                 const hf_call_options *options,
                                                 hf_warehouse_list **out);
/* Those that somebody has put. Pages as in hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_warehouses(hf_client *client, uint32_t page_size,
                                                   const char *page_token,
                                                   const hf_call_options *options,
                                                   hf_warehouse_list **out);

/* A SetStock or AdjustStock that changes a stock by more than the setting largest_adjustment
 * allows, and waits until another person approves it. */
typedef struct hf_adjustment {
    uint64_t adjustment; /* its number */
    const char *sku;
    uint32_t warehouse;
    bool set;        /* a SetStock, and not an AdjustStock */
    int64_t change;  /* what it adds to the stock, or takes */
    int64_t on_hand; /* what was there when it was asked for */
    const char *actor;
    const char *reason;
    const char *remark;
    int64_t asked_at_ms;
    int64_t ends_at_ms; /* nobody can approve it after that */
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

/* All that waits. Pages as in hf_list_stock. */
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
    int64_t default_value; /* unless somebody has changed it */
    int64_t least;
    int64_t most;
    const char *zero;  /* what 0 says, which is allowed then, whatever the least; "": it is not */
    const char *about; /* what it is, in words */
} hf_setting;

typedef struct hf_settings {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_setting *items;
    int64_t changed_at_ms; /* 0: nobody has changed one */
    const char *actor;     /* who did last */
} hf_settings;

/* The numbers that the ledger goes by. */
HF_API HF_MUST_CHECK hf_verdict hf_get_settings(hf_client *client, const hf_call_options *options,
                                                hf_settings **out);

typedef struct hf_user_token {
    const char *id; /* the first 8 digits of its hash */
    int64_t added_at_ms;
    int64_t expires_at_ms; /* 0: it has no end */
} hf_user_token;

typedef struct hf_user {
    const char *name;
    size_t grant_count;
    const hf_grant *grants;
    size_t token_count;
    const hf_user_token *tokens;
    const char *remark; /* this one and the actor are "" where nothing was said */
    int64_t created_at_ms;
    int64_t updated_at_ms;
    const char *actor; /* who has changed the user last */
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

/* Who may do what. Pages as in hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_users(hf_client *client, uint32_t page_size,
                                              const char *page_token,
                                              const hf_call_options *options, hf_user_list **out);

/* What is on its way. */
typedef struct hf_transfer {
    const char *transfer_id;
    uint32_t to_warehouse;
    bool from_outside;
    int64_t created_at_ms;
    int64_t expected_at_ms; /* 0: nobody has said */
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

/* items[0] is the transfer. HF_OK, or HF_TRANSFER_STATE: nothing is on its way under this id. */
HF_API HF_MUST_CHECK hf_verdict hf_get_transfer(hf_client *client, const char *transfer_id,
                                                const hf_call_options *options,
                                                hf_transfer_list **out);
/* All that is on its way. Pages as in hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_transfers(hf_client *client, uint32_t page_size,
                                                  const char *page_token,
                                                  const hf_call_options *options,
                                                  hf_transfer_list **out);

/* The numbers are those of Count.State in ledger.proto. */
typedef enum hf_count_state {
    HF_COUNT_OPEN = 1,
    HF_COUNT_POSTED = 2,
    HF_COUNT_CANCELLED = 3
} hf_count_state;

/* "OPEN"; a number that is not listed: "UNRECOGNISED". Static. */
HF_API const char *hf_count_state_name(hf_count_state state);

/* A stocktaking. */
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

/* items[0] is the count. HF_OK, or HF_COUNT_CLOSED: there is none of this id, or not any more. */
HF_API HF_MUST_CHECK hf_verdict hf_get_count(hf_client *client, const char *count_id,
                                             const hf_call_options *options, hf_count_list **out);
/* Open or not, for 90 days after they were opened. Pages as in hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_counts(hf_client *client, uint32_t page_size,
                                               const char *page_token,
                                               const hf_call_options *options, hf_count_list **out);

/* What was expected, and what was counted. */
typedef struct hf_counted_line {
    const char *sku;
    int64_t expected; /* on hand when it was counted */
    int64_t counted;
    int64_t difference;    /* counted - expected: what posting adds to on_hand */
    int64_t counted_at_ms; /* 0: it is still to be counted */
    const char *actor;     /* who has counted */
    bool posted;
    bool stale;      /* it can't be posted, for the stock was changed since: to be counted again */
    int64_t on_hand; /* now, as `reserved` */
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

/* The numbers are those of ListCountLinesRequest.Which in ledger.proto. */
typedef enum hf_count_lines {
    HF_LINES_COUNTED = 0,
    HF_LINES_DIFFERENT = 1, /* counted, and not what was expected */
    HF_LINES_TO_COUNT = 2
} hf_count_lines;

/* Pages as in hf_list_stock. HF_OK, or HF_COUNT_CLOSED as hf_get_count. */
HF_API HF_MUST_CHECK hf_verdict hf_list_count_lines(hf_client *client, const char *count_id,
                                                    hf_count_lines which, uint32_t page_size,
                                                    const char *page_token,
                                                    const hf_call_options *options,
                                                    hf_counted_list **out);

typedef struct hf_order_line {
    const char *sku;
    uint32_t warehouse;
    int64_t reserved; /* what was ordered; only set_lines changes it */
    int64_t deducted;
    int64_t released;
    int64_t expired;
    int64_t returned; /* of the deducted units */
    int64_t open;     /* what is still held */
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
    const int64_t *backordered; /* of each line: open units that are promised, and not there yet */
} hf_order;

HF_API HF_MUST_CHECK hf_verdict hf_get_order(hf_client *client, const char *order_id,
                                             const hf_call_options *options, hf_order **out);

/* Make one with HF_ORDER_FILTER; what is 0 asks for nothing. */
typedef struct hf_order_filter {
    size_t size; /* of this struct, as the program knows it */
    hf_order_state
        state;          /* HF_STATE_ACTIVE: in the order of their ends; else in that of their ids */
    const char *sku;    /* orders that name it */
    uint32_t warehouse; /* ... in this warehouse */
    int64_t expires_before_ms; /* with HF_STATE_ACTIVE: their hold ends before */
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
    const char *next_page_token; /* "": no more. A page with few or no items need not be the last */
} hf_order_list;

/* Pages as in hf_list_stock. filter NULL: all orders. */
HF_API HF_MUST_CHECK hf_verdict hf_list_orders(hf_client *client, const hf_order_filter *filter,
                                               uint32_t page_size, const char *page_token,
                                               const hf_call_options *options, hf_order_list **out);

/* The numbers are those of HistoryRow.Op in ledger.proto. */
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
    HF_OP_LOW_STOCK = 20, /* alarms: rows that change nothing */
    HF_OP_RECOVERED = 21,
    HF_OP_OVERCOMMITTED = 22,  /* orders hold more than is there */
    HF_OP_MADE_GOOD = 23,      /* it is enough for them again */
    HF_OP_RESERVE_FAILED = 24, /* an order lacked stock: with the setting reserve_failed_events */
    HF_OP_REJECTED = 25,       /* a change that waited for another person was turned down */
    HF_OP_EXPIRING = 30 /* of events only: an order's hold ends soon */,
    HF_OP_BACKORDER = 11, /* units are promised that are not there yet */
    HF_OP_COVER = 12      /* they are there, and reserved */
} hf_history_op;

/* "RESERVE"; a number that is not listed: "UNRECOGNISED". Static. */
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
    const char *order_id;   /* these strings are "" where there is none */
    const char *request_id; /* of a command that only its request id tells from its repetition */
    int64_t time_ms;
    const char *actor;
    const char *reason;
    const char *remark;
    const char *trace_id;
} hf_history_row;

/* What else there is to say of a change. */
typedef struct hf_history_details {
    int64_t backordered_before; /* units that are promised and not there yet */
    int64_t backordered_after;
    int64_t low_stock_threshold; /* of alarms: as they were then */
    int64_t safety_stock;
    int64_t overcommitted;    /* HF_OP_OVERCOMMITTED: units that are missing */
    int64_t requested;        /* HF_OP_RESERVE_FAILED: units that the order asked for;
                                 HF_OP_REJECTED: the change that was, below 0 to take some */
    int64_t available;        /* ... and could have had; of alarms, what there was then */
    uint32_t other_warehouse; /* of an immediate transfer: where the units went, or came from */
    const char *approved_by;  /* of what has waited for another person: who it was; else "" */
    const char *asked_by;     /* HF_OP_REJECTED: who wanted it; else "" */
} hf_history_details;

typedef struct hf_history {
    hf_verdict verdict; /* HF_OK or HF_SKU_NOT_FOUND */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_history_row *rows; /* oldest first, unless hf_find_history was asked otherwise */
    const char *next_page_token;
    const hf_stock_key *stocks;  /* whose each row is */
    int64_t incomplete_until_ms; /* hf_find_history: the answer may lack changes up to this time
                                    that were asked for; 0: it has all */
    const hf_history_details *details; /* one for each row */
} hf_history;

/* The changes of one SKU in one warehouse. Pages as in hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_history(hf_client *client, const char *sku,
                                                uint32_t warehouse, uint32_t page_size,
                                                const char *page_token,
                                                const hf_call_options *options, hf_history **out);

/* ---- everything that happens, as it happens. A consumer that keeps the position of each event
 * together with what it has made of it, and begins there again, gets every event once, whatever
 * becomes of it, of its connections and of the nodes:
 *
 *     hf_watch_options options = HF_WATCH_OPTIONS;
 *     options.position = position_that_was_kept;
 *     hf_watch *watch = hf_watch_open(client, &options);
 *     hf_event *event;
 *     hf_verdict verdict;
 *     while ((verdict = hf_watch_next(watch, 0, &event)) == HF_OK || verdict == HF_UNREACHABLE) {
 *         ... if event->op is not 0: deal with it, and keep event->position
 *         hf_free(event);
 *     }
 * ---- */

typedef struct hf_watch hf_watch;

/* Make one with HF_WATCH_OPTIONS. Only what fits all that is named is shown; what is 0 or NULL lets
 * everything pass. */
typedef struct hf_watch_options {
    size_t size;          /* of this struct, as the program knows it */
    const char *position; /* of the last event that was dealt with; NULL or "": from now on */
    bool from_oldest;     /* without a position: from the oldest change that is kept */
    const char *const *skus;
    size_t sku_count;       /* at most 100 */
    const char *sku_prefix; /* these SKUs, too */
    const uint32_t *warehouses;
    size_t warehouse_count; /* at most 100 */
    const hf_history_op *ops;
    size_t op_count;
    const char *order_id;
    int64_t expiring_ahead_ms; /* HF_OP_EXPIRING so long before an order's hold ends; 0: never */
} hf_watch_options;

#define HF_WATCH_OPTIONS                                                                           \
    {sizeof(hf_watch_options), NULL, false, NULL, 0, NULL, NULL, 0, NULL, 0, NULL, 0}

typedef struct hf_event {
    hf_verdict verdict;
    const char *message; /* never NULL */
    /* Keep it once the event has been dealt with: text of at most 1,300 bytes. Also where there is
     * no event: the last one. */
    const char *position;
    /* with HF_OK */
    hf_history_op op; /* 0: nothing new that fits, up to this position */
    const char *sku;  /* "": of no stock */
    uint32_t warehouse;
    const hf_history_row *change; /* NULL: `op` is 0 or HF_OP_EXPIRING */
    const hf_order *expiring;     /* HF_OP_EXPIRING: the order, without its lines */
    hf_history_details details;   /* of `change` */
    /* where `op` is 0: everything that was acknowledged so long ago has been told. -1: there may be
     * more to come, however old */
    int64_t age_ms;
} hf_event;

/* Begins at once, at any node, and goes on at another one by itself whenever that is of use. NULL:
 * an option is wrong, or the client is closed; hf_last_error tells. `options` may be NULL. */
HF_API HF_MUST_CHECK hf_watch *hf_watch_open(hf_client *client, const hf_watch_options *options);

/* The next event; waits for it as long as timeout_ms says (0: the client's timeout). HF_OK with
 * `op` 0: there is none yet. HF_UNREACHABLE: no node serves the stream now. After both, call again:
 * it goes on. Any other verdict is the end of the stream. For one thread at a time. */
HF_API HF_MUST_CHECK hf_verdict hf_watch_next(hf_watch *watch, uint32_t timeout_ms, hf_event **out);

/* Before or after its client is closed. Not while hf_watch_next runs, nor from a callback. NULL is
 * fine. */
HF_API void hf_watch_close(hf_watch *watch);

/* ---- one node, for operators: asked of exactly this endpoint, "host:port", which need not be
 * among the client's. No other node answers for it, and it is asked once: a node that refuses
 * connections is HF_UNREACHABLE at once, not at the deadline. ---- */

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

/* "LEADER"; "VOTER". Static. */
HF_API const char *hf_server_state_name(hf_server_state state);
HF_API const char *hf_member_role_name(hf_member_role role);

typedef struct hf_member {
    uint64_t node_id;
    hf_member_role role;
    const char *peer_address;
    const char *client_address; /* "": not heard of yet */
    bool connected;             /* seen from the node that answers */
    uint64_t match_index;       /* on the leader: what this member is known to have */
    bool heard;                 /* on the leader: heard from since its process began */
    uint64_t last_contact_ms;   /* where `heard`: so long ago; the leader of itself: 0 */
    bool clock_is_known;        /* to the node that answers: */
    int64_t clock_offset_ms;    /* its wall clock is so far ahead of the answering node's */
} hf_member;

/* A state on its way to a node that is too far behind for the log. */
typedef struct hf_fetching {
    uint64_t from_node_id;
    uint64_t snapshot_index;
    uint64_t bytes_done;
    uint64_t bytes_total; /* 0: not known yet */
    bool installing;      /* it is all here, and about to replace the state */
} hf_fetching;

/* A damaged file in a node's data directory. */
typedef struct hf_damage {
    const char *kind; /* "state", "log" or "manifest" */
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
    uint64_t leader_id; /* 0: none known */
    const char *leader_client_address;
    uint64_t commit_index;
    uint64_t applied_index;
    uint64_t last_index;
    uint64_t transferring_to; /* a leader that hands over: to this node; else 0 */
    uint64_t removed_index;   /* it was removed, by this entry or one before; else 0 */
    const char *digest;       /* of the state at applied_index, 32 hexadecimal digits */
    int64_t ledger_time_ms;
    size_t member_count;
    const hf_member *members;
    uint64_t disk_free_bytes;
    uint64_t disk_reserve_bytes; /* with less free, it takes no commands as leader; 0: none */
    const char *refuses;      /* why it refuses commands, or would as leader; empty: it does not */
    uint64_t log_first_index; /* where its log's files begin */
    uint64_t log_bytes;       /* of these files */
    uint64_t snapshot_index;  /* the entry that its last snapshot ends with; 0: none */
    int64_t snapshot_time_ms; /* 0: none was taken or installed since its process began */
    const hf_fetching *fetching; /* NULL: it fetches no state */
    /* On the leader: the last log index at which the digests of the members' states were compared
     * (0: none yet, or it does not lead), whether they were equal, and what is to be said where
     * they differ and none has a majority ("": nothing). */
    uint64_t digest_compared_index;
    bool digests_agree;
    const char *digest_alarm;
    uint32_t ledger_version;       /* what commands mean, as far as this node has applied */
    uint32_t ledger_version_known; /* the newest that its program knows */
    const char *clock_warning;     /* what is wrong with its clock; "": nothing that it knows of */
    /* The newest ledger version that every member knows, as each has told this node lately; 0: one
     * has not. Above ledger_version: hf_raise_ledger_version would raise it. */
    uint32_t ledger_version_ready;
    /* Changes of stocks that are too old are kept until they are exported (the setting
     * history_awaits_export): the disk fills up meanwhile. */
    bool history_waits;
    /* The setting read_only is on, and commands are refused (HF_REFUSED): who has switched it on,
     * when, and how it ends. "": it is off. */
    const char *read_only;
    /* Damage in the node's data directory that is not repaired yet, and what the repair is doing or
     * what an operator can do ("" if there is nothing to report). */
    size_t damage_count;
    const hf_damage *damage;
    const char *repair;
    /* The cluster that this one was restored or forced from; "": none. */
    const char *predecessor_cluster_id;
} hf_status;

HF_API HF_MUST_CHECK hf_verdict hf_get_status(hf_client *client, const char *endpoint,
                                              const hf_call_options *options, hf_status **out);

typedef struct hf_verification {
    hf_verdict verdict; /* HF_OK: the node answered; look at `sound` */
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    bool sound; /* no violation, and the digests are equal */
    uint64_t applied_index;
    const char *digest;            /* as kept by apply */
    const char *recomputed_digest; /* from the records */
    uint64_t stocks;
    uint64_t orders;
    uint64_t history_rows;
    uint64_t violation_count;
    size_t violation_text_count;
    const char *const *violations; /* the first hundred, in words */
} hf_verification;

/* The node reads its whole state at one log index, recomputes the digest and checks every
 * invariant: give a timeout that fits the size of the ledger. One attempt takes as long as the call
 * may. */
HF_API HF_MUST_CHECK hf_verdict hf_verify(hf_client *client, const char *endpoint,
                                          const hf_call_options *options, hf_verification **out);
/* The same at exactly this log index, so that nodes can be compared: each waits until it has
 * applied it, for 30 s at most (HF_UNREACHABLE then), and where nothing else is written the leader
 * writes empty entries until it is there, if it lies no more than 1,024 ahead. HF_INVALID_ARGUMENT:
 * the node is beyond it. 0: as hf_verify. */
HF_API HF_MUST_CHECK hf_verdict hf_verify_at(hf_client *client, const char *endpoint,
                                             uint64_t at_index, const hf_call_options *options,
                                             hf_verification **out);

typedef struct hf_snapshot {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* with HF_OK */
    uint64_t node_id;
    uint64_t snapshot_index; /* the entry that it ends with */
} hf_snapshot;

/* The node takes a snapshot of all that it has applied, and trims its log up to there. It refuses
 * while another node fetches one from it. */
HF_API HF_MUST_CHECK hf_verdict hf_take_snapshot(hf_client *client, const char *endpoint,
                                                 const hf_call_options *options, hf_snapshot **out);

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
    uint64_t log_index; /* the last entry that is in it */
    int64_t taken_at_ms;
    size_t file_count;
    const hf_backup_file *files;
} hf_backup;

/* The node keeps a copy of the whole ledger, with all that was acknowledged before this call, to be
 * read part by part. It goes when nobody has asked for a part in a minute. HF_REFUSED: not possible
 * on this node now. `holdfast backup` does all of this, and checks the copy. */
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

/* Some bytes of a file of the backup (its place in `files`) from `offset` on; each file is read
 * from its beginning to its end. HF_REFUSED: the backup is gone. */
HF_API HF_MUST_CHECK hf_verdict hf_read_backup(hf_client *client, const char *endpoint,
                                               const char *backup_id, uint32_t file,
                                               uint64_t offset, const hf_call_options *options,
                                               hf_backup_part **out);
/* When all files were read: the description that is kept beside them. */
HF_API HF_MUST_CHECK hf_verdict hf_finish_backup(hf_client *client, const char *endpoint,
                                                 const char *backup_id,
                                                 const hf_call_options *options,
                                                 hf_backup_part **out);
/* Instead: nobody will read the rest, and the node need not keep it. */
HF_API hf_verdict hf_abandon_backup(hf_client *client, const char *endpoint, const char *backup_id,
                                    const hf_call_options *options);

/* ---- the cluster's members and leader, for operators. The leader is found as for commands.
 *
 * HF_OK: it is so now, for good. HF_REFUSED: it is not possible now, and nothing was done.
 * HF_OUTCOME_UNKNOWN: ask for the same again, or look at hf_get_status. What is so already is
 * HF_OK, with `unchanged`. ---- */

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
    /* What a new node must be started with, for the leader was: "--tls require --tls-ca FILE",
     * where FILE is one of its own; "": nothing */
    const char *shared_options;
} hf_membership;

/* A new member, that gets the log and has no vote. */
HF_API HF_MUST_CHECK hf_verdict hf_add_server(hf_client *client, uint64_t node_id,
                                              const char *peer_address,
                                              const hf_call_options *options, hf_membership **out);
/* Its vote, for a standby that has caught up. */
HF_API HF_MUST_CHECK hf_verdict hf_promote_server(hf_client *client, uint64_t node_id,
                                                  const hf_call_options *options,
                                                  hf_membership **out);
/* No member any more. Not the leader itself: hand over first. */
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
    const char *leader_client_address; /* "": not heard of yet */
} hf_leadership;

/* Has the leader hand over to this voter; 0: to the one that has most of the log. With 0 an attempt
 * that may have been executed is not repeated. */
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

/* Raises the ledger's version, for good: after it no release that does not know it can run. 0: to
 * the newest that every member knows. HF_REFUSED names those that are not ready. */
HF_API HF_MUST_CHECK hf_verdict hf_raise_ledger_version(hf_client *client, uint32_t to,
                                                        const hf_call_options *options,
                                                        hf_upgrade **out);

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
    size_t size;            /* of this struct, as the program knows it */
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

/* ---- the past ---- */

/* Make one with HF_HISTORY_FILTER; what is 0 or NULL asks for nothing. */
typedef struct hf_history_filter {
    size_t size;          /* of this struct, as the program knows it */
    const char *sku;      /* NULL: changes of all SKUs, in the order of the log */
    uint32_t warehouse;   /* with a SKU 0 is 1, else any */
    const char *order_id; /* what happened to this order, while hf_get_order knows it */
    const char *actor;
    int64_t since_ms; /* at this time or later */
    int64_t until_ms; /* ... and before this one */
    bool newest_first;
} hf_history_filter;

#define HF_HISTORY_FILTER {sizeof(hf_history_filter), NULL, 0, NULL, NULL, 0, 0, false}

/* Changes by SKU, order, time and actor; filter NULL: all. HF_OK, HF_SKU_NOT_FOUND or
 * HF_ORDER_NOT_FOUND. Pages as in hf_list_stock: one with few or no rows need not be the last. What
 * was done before the cluster was raised to ledger version 2 is found by SKU only for some minutes
 * after that: incomplete_until_ms tells. */
HF_API HF_MUST_CHECK hf_verdict hf_find_history(hf_client *client, const hf_history_filter *filter,
                                                uint32_t page_size, const char *page_token,
                                                const hf_call_options *options, hf_history **out);

/* The changes of one kind. Units count whichever way they moved, and of HF_OP_RESERVE_FAILED as
 * they were asked for; the two sums of changes have signs. */
typedef struct hf_kind_sum {
    hf_history_op op;
    uint64_t count;
    int64_t units;
    int64_t smallest; /* units of one change */
    int64_t largest;
    double mean;
    int64_t on_hand_change;
    int64_t reserved_change;
} hf_kind_sum;

typedef struct hf_stock_movements {
    const char *sku;
    uint32_t warehouse;
    size_t kind_count; /* those that there were */
    const hf_kind_sum *kinds;
} hf_stock_movements;

typedef struct hf_history_sums {
    hf_verdict verdict; /* HF_OK or HF_SKU_NOT_FOUND */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_stock_movements *items; /* by SKU, then warehouse; those that have changes */
    const char *next_page_token;
    int64_t incomplete_until_ms; /* as in hf_history */
} hf_history_sums;

/* How many changes of each kind there were, and what they moved: of one SKU, or of each. The filter
 * names no order, and no other order of rows. May take seconds: a node does a few at once, and
 * refuses more (HF_OVERLOADED after the last attempt). Pages as in hf_list_stock; with until_ms in
 * the past all of them are of the same changes. */
HF_API HF_MUST_CHECK hf_verdict hf_sum_history(hf_client *client, const hf_history_filter *filter,
                                               uint32_t page_size, const char *page_token,
                                               const hf_call_options *options,
                                               hf_history_sums **out);

typedef struct hf_past_stock {
    hf_verdict verdict; /* HF_OK, or HF_SKU_NOT_FOUND: there was none yet */
    const char *sku;
    uint32_t warehouse;
    int64_t on_hand;
    int64_t reserved;
    int64_t created_at_ms; /* when it was made, if that was later, too; 0: there is none */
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

/* Stocks as they were at a time, when everything that was done then is done: 1 to 1,000 keys, one
 * item for each, in order; or, with keys NULL, all that there were, by pages as in hf_list_stock.
 * HF_INVALID_ARGUMENT: the history of that time is no longer kept. */
HF_API HF_MUST_CHECK hf_verdict hf_list_past_stock(hf_client *client, int64_t at_ms,
                                                   const hf_stock_key *keys, size_t key_count,
                                                   uint32_t page_size, const char *page_token,
                                                   const hf_call_options *options,
                                                   hf_past_stock_list **out);

#ifdef __cplusplus
}
#endif

#endif
