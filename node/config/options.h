/*
 * options.h - holdfastd's options, parsed, validated and completed with defaults.
 *
 * option_table.h lists the options, daemon/option_sources.h describes where they are read from, and
 * daemon/option_value.h describes the syntax of a value.
 *
 * Ownership: the options own their strings until options_free.
 * Errors: an unknown name, an invalid value or a missing required option results in
 * OPTIONS_REFUSED. The error names the option and where it was set.
 */
#ifndef NODE_OPTIONS_H
#define NODE_OPTIONS_H

#include "base/error.h"
#include "base/limits.h"
#include "daemon/log.h"
#include "daemon/option_sources.h"
#include "memory_plan.h"
#include "raft/replica.h"

/* The steps by which a cluster moves from plaintext to TLS, or back. Nodes on adjacent steps can
 * work together. */
enum tls_step {
    TLS_STEP_OFF,     /* all connections are plaintext */
    TLS_STEP_ACCEPT,  /* incoming connections may use plaintext or TLS */
    TLS_STEP_DIAL,    /* like ACCEPT, and this node uses TLS to both ports of other nodes */
    TLS_STEP_REQUIRE, /* like DIAL, and plaintext connections are refused */
};

struct node_options {
    uint64_t id; /* 0 if the id comes from the data directory (identity.h) */
    char *data;
    char *client_address; /* listen address for clients */
    /* Listen address for other nodes. Defaults to advertise_peer. If NULL, the address comes from
     * the member list on disk. */
    char *peer_address;
    char *advertise_client; /* defaults to client_address */
    char *host_names;       /* comma-separated host names that browsers may use */
    /* Defaults to this node's address in initial_cluster, or else to peer_address. If NULL, the
     * address comes from the member list on disk. */
    char *advertise_peer;
    char *initial_cluster; /* NULL if not set */
    uint64_t cluster_id;   /* 0 if not set */
    bool compact_history;
    /* The Raft term given in --accept-log-loss; 0 if not set. */
    uint64_t accepted_loss_term;
    char *force_new_cluster; /* if set, create this directory and exit (recovery.h) */
    /* The old cluster's id, given in --confirm-data-loss to confirm force_new_cluster. */
    uint64_t confirmed_cluster_id;
    /* Lets force_new_cluster use a damaged state or log. */
    bool accept_damage;
    char *restore;        /* if set, restore this backup into `data` and exit (restore.h) */
    uint64_t until_index; /* this and the next three are 0 if not set */
    int64_t until_ms;
    uint64_t timeline_id;
    uint64_t above_index;
    /* Revokes all tokens in the restored ledger. */
    bool drop_tokens;
    /* The recovered cluster replaces the old one, whose nodes must stop serving. */
    bool fence_predecessor;
    /* The restore creates a test copy, which stays read-only if is_read_only is set. */
    bool is_rehearsal;
    bool is_read_only;
    /* This node is a standby at another site. */
    bool remote;
    /* If set, the program only checks this backup (backup_copy.h), and the other options are not
     * parsed. */
    char *check_backup;
    enum tls_step tls;
    char *node_cert; /* this, node_key and tls_ca are NULL only if TLS is off */
    char *node_key;
    char *tls_ca;
    char *client_ca;   /* NULL means tls_ca */
    char *server_cert; /* for the client port; NULL means node_cert and node_key */
    char *server_key;
    char *server_ca;         /* trusted in addition to tls_ca; may be NULL */
    char *node_hosts;        /* in the format of tls/hosts.h; may be NULL */
    bool needs_client_certs; /* TLS clients must present a certificate */
    bool access;             /* access control is on */
    char *admin_token;       /* this and jwt_keys are file paths; NULL if not set */
    char *jwt_keys;
    char *jwt_issuer;   /* if NULL, tokens with `iss` are refused */
    char *jwt_audience; /* if NULL, tokens with `aud` require jwt_any_audience */
    bool jwt_any_audience;
    char *jwt_user_claim; /* this and jwt_role_claims are NULL for the defaults */
    char *jwt_role_claims;
    char *audit_log;    /* NULL means the main log */
    uint64_t call_rate; /* calls per second per client address; 0 means unlimited */
    uint64_t calls_at_once;
    uint32_t election_timeout_ms;
    uint32_t heartbeat_ms;
    uint64_t memory_bytes;
    struct memory_plan memory;
    uint64_t disk_reserve_bytes;
    enum log_level log_level;
    char *log_file;                /* NULL means stderr */
    uint64_t snapshot_log_entries; /* take a snapshot when the log has grown by this many entries */
    uint64_t snapshot_log_bytes;   /* take a snapshot when the log has grown by this many bytes */
    uint64_t held_log_bytes; /* maximum log size retained for a snapshot transfer or archiver */
    uint64_t log_segment_bytes;
    uint64_t snapshot_rate_bytes; /* per second; 0 means unlimited */
    uint64_t scrub_interval_ms;   /* 0 disables the scrubber */
    uint64_t scrub_rate_bytes;    /* per second */
    char *trace_to;               /* NULL disables tracing */
    double trace_sample;
    struct replica_member members[LIMIT_NODES]; /* parsed from initial_cluster; may be empty */
    size_t member_count;
    char *join;                              /* NULL if not set */
    const char *join_addresses[LIMIT_NODES]; /* pointers into `join` */
    size_t join_count;
    struct buffer join_hosts; /* their hosts as a comma-separated string; empty without `join` */
    struct option_warnings warnings;
    struct raw_options raw_options; /* the raw value and the source of each option */
};

enum options_outcome options_read(struct node_options *options, int argc, char **argv,
                                  struct error *error);
void options_free(struct node_options *options);
void options_print_help(void);
/* Returns the file that --config names, or else the one that the packaged service uses. */
const char *options_config_file(const struct node_options *options);

/* ---- access_options.c, for options.c ---- */

[[nodiscard]] bool options_parse_access(struct node_options *options,
                                        const struct raw_options *raw_options, struct error *error);
void options_free_access(struct node_options *options);
/* Reads an option whose value is off or on. */
[[nodiscard]] bool options_parse_switch(const struct raw_options *raw_options, int option,
                                        bool *is_on, struct error *error);

/* ---- recovery_options.c, for options.c ---- */

/* Reads the options that control a restore, such as --until. `restore` and `force_new_cluster` must
 * already be set. */
[[nodiscard]] bool options_parse_restore_point(struct node_options *options,
                                               const struct raw_options *raw_options,
                                               struct error *error);

#endif
