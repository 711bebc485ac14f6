/*
 * options.h - what holdfastd is told, checked and complete. option_table.h has the options,
 * daemon/option_sources.h the places where they stand, daemon/option_value.h what a value means.
 *
 * Ownership: options own their strings until options_free.
 * Errors: an unknown name, a value that does not parse, or something needed that is missing:
 * OPTIONS_REFUSED, with the name and where it stood.
 */
#ifndef NODE_OPTIONS_H
#define NODE_OPTIONS_H

#include "base/error.h"
#include "base/limits.h"
#include "daemon/log.h"
#include "daemon/option_sources.h"
#include "memory_plan.h"
#include "raft/replica.h"

/* The steps by which a cluster moves from plain connections to TLS, and back. Each works with the
 * one before and the one after on other nodes. */
enum tls_step {
    TLS_STEP_OFF,     /* clients and other nodes connect in plain */
    TLS_STEP_ACCEPT,  /* or in TLS */
    TLS_STEP_DIAL,    /* ... and so does this node to others, at both of their ports */
    TLS_STEP_REQUIRE, /* ... and nobody in plain */
};

struct node_options {
    uint64_t id; /* 0: as the data directory says (identity.h) */
    char *data;
    char *client_address;   /* where clients connect */
    char *peer_address;     /* where other nodes connect; default: advertise_peer. NULL: as the
                               members' list on disk says */
    char *advertise_client; /* what others are told; default: client_address */
    char *host_names;       /* under which browsers may reach it, with commas between */
    char *advertise_peer;   /* default: as in the initial cluster, else peer_address. NULL: as on
                               disk */
    char *initial_cluster;  /* NULL: not given */
    uint64_t cluster_id;    /* 0: not given */
    uint64_t accepted_loss_term; /* 0: not given */
    char *force_new_cluster; /* a directory to make, instead of running (recovery.h); NULL: run */
    uint64_t confirmed_cluster_id;
    bool accept_damage;
    char *restore;        /* a backup to make `data` from, instead of running (restore.h) */
    uint64_t until_index; /* 0: not given, as the next three */
    int64_t until_ms;
    uint64_t timeline_id;
    uint64_t above_index;
    bool drop_tokens;
    bool fence_predecessor;
    bool is_rehearsal;
    bool is_read_only;
    bool remote;
    char *check_backup; /* one to check (backup_copy.h): then nothing else is set */
    enum tls_step tls;
    char *node_cert; /* NULL only if TLS is off, as the next two */
    char *node_key;
    char *tls_ca;
    char *client_ca;   /* NULL: tls_ca */
    char *server_cert; /* of the client port; NULL, as the next: the node's */
    char *server_key;
    char *server_ca;         /* NULL: tls_ca alone */
    char *node_hosts;        /* as in tls/hosts.h; NULL: none */
    bool needs_client_certs; /* of clients in TLS */
    bool access;             /* callers are asked who they are */
    char *admin_token;       /* files; NULL: there is none, as the next */
    char *jwt_keys;
    char *jwt_issuer;   /* NULL: any */
    char *jwt_audience; /* NULL: tokens must name none, unless: */
    bool jwt_any_audience;
    char *jwt_user_claim; /* NULL: the default, as the next */
    char *jwt_role_claims;
    char *audit_log;    /* NULL: the log */
    uint64_t call_rate; /* of each client address, a second; 0: any */
    uint64_t calls_at_once;
    uint32_t election_timeout_ms;
    uint32_t heartbeat_ms;
    uint64_t memory_bytes;
    struct memory_plan memory;
    uint64_t disk_reserve_bytes;
    enum log_level log_level;
    char *log_file;                /* NULL: stderr */
    uint64_t snapshot_log_entries; /* a snapshot when the log has grown by this, */
    uint64_t snapshot_log_bytes;   /* or by this */
    uint64_t held_log_bytes;       /* while another node fetches a state: not before this */
    uint64_t log_segment_bytes;
    uint64_t snapshot_rate_bytes; /* per second; 0: no limit */
    uint64_t scrub_interval_ms;   /* 0: the scrubber is off */
    uint64_t scrub_rate_bytes;    /* per second */
    char *trace_to;               /* NULL: no traces */
    double trace_sample;
    struct replica_member members[LIMIT_NODES]; /* parsed from initial_cluster: may be none */
    size_t member_count;
    char *join;                              /* NULL: not given */
    const char *join_addresses[LIMIT_NODES]; /* views into `join` */
    size_t join_count;
    struct buffer join_hosts; /* a string: their hosts, with commas between; no data without join */
    struct option_doubts doubts;
    struct told told; /* the texts, and where each comes from */
};

enum options_outcome options_read(struct node_options *options, int argc, char **argv,
                                  struct error *error);
void options_free(struct node_options *options);
void options_print_help(void);

/* ---- access_options.c, for options.c ---- */

bool options_take_access(struct node_options *options, const struct told *told,
                         struct error *error);
void options_free_access(struct node_options *options);
/* Reads an option whose value is off or on. */
bool options_take_switch(const struct told *told, int option, bool *is_on, struct error *error);

/* ---- recovery_options.c, for options.c ---- */

/* Call it after `restore` and `force_new_cluster` are set. */
bool options_take_restore_point(struct node_options *options, const struct told *told,
                                struct error *error);

#endif
