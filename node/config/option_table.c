/* option_table.c - the name, type, range, default and help text of each option of holdfastd. */
#include "option_table.h"

#include "base/limits.h"
#include "daemon/log_options.h"
#include "daemon/trace_options.h"
#include "jwt.h"
#include "ledger/user.h"

/* The range of the options that give a size of the Raft log. */
#define MIN_LOG_BYTES (UINT64_C(64) << 10)
#define MAX_LOG_BYTES (UINT64_C(1) << 40)

const struct option_row option_table[OPTION_COUNT] = {
    [OPTION_ID] = {.name = "id",
                   .value = "N",
                   .kind = OPTION_NUMBER,
                   .low = 1,
                   .high = UINT32_MAX,
                   .help = "unique, permanent id of this node"},
    [OPTION_DATA] = {.name = "data",
                     .value = "DIR",
                     .kind = OPTION_PATH,
                     .help = "data directory for the Raft log and the state"},
    [OPTION_CLIENT_ADDRESS] = {.name = "client-address",
                               .value = "HOST:PORT",
                               .default_text = DEFAULT_CLIENT_ADDRESS,
                               .help = "listen address for clients"},
    [OPTION_PEER_ADDRESS] = {.name = "peer-address",
                             .value = "HOST:PORT",
                             .default_text = "--advertise-peer, or the address in the member list",
                             .help = "listen address for other nodes"},
    [OPTION_ADVERTISE_CLIENT] = {.name = "advertise-client",
                                 .value = "HOST:PORT",
                                 .default_text = "--client-address",
                                 .help = "client address advertised to clients and other nodes"},
    [OPTION_ADVERTISE_PEER] = {.name = "advertise-peer",
                               .value = "HOST:PORT",
                               .default_text =
                                   "the address in --initial-cluster, or --peer-address",
                               .help = "peer address advertised to other nodes"},
    [OPTION_HOST_NAMES] =
        {.name = "host-names",
         .value = "NAME,...",
         .default_text = "the hosts of the client addresses",
         .help = "host names accepted in HTTP requests, in addition to localhost and IP addresses",
         .reloads = true},
    [OPTION_TLS] = {.name = "tls",
                    .value = "MODE",
                    .default_text = "off on loopback",
                    .help = "TLS mode: off; accept (TLS is optional); dial (also use TLS to "
                            "connect to peers); require (reject plaintext connections)"},
    [OPTION_NODE_CERT] = {.name = "node-cert",
                          .value = "FILE",
                          .kind = OPTION_PATH,
                          .help = "certificate of this node; create one with `holdfast cert node`"},
    [OPTION_NODE_KEY] = {.name = "node-key",
                         .value = "FILE",
                         .kind = OPTION_PATH,
                         .help = "private key of --node-cert"},
    [OPTION_TLS_CA] = {.name = "tls-ca",
                       .value = "FILE",
                       .kind = OPTION_PATH,
                       .help = "root or intermediate CA for node certificates, and for client "
                               "certificates unless --client-ca is set"},
    [OPTION_NODE_HOSTS] = {.name = "node-hosts",
                           .value = "HOST,...",
                           .help = "accept node certificates for these hosts, in addition to the "
                                   "members' hosts; *.DOMAIN matches one label",
                           .reloads = true},
    [OPTION_SERVER_CERT] = {.name = "server-cert",
                            .value = "FILE",
                            .kind = OPTION_PATH,
                            .default_text = "--node-cert",
                            .help =
                                "certificate for the client port; needs only the serverAuth usage"},
    [OPTION_SERVER_KEY] = {.name = "server-key",
                           .value = "FILE",
                           .kind = OPTION_PATH,
                           .help = "private key of --server-cert"},
    [OPTION_SERVER_CA] = {.name = "server-ca",
                          .value = "FILE",
                          .kind = OPTION_PATH,
                          .help = "CA of the nodes' --server-cert, if it is not --tls-ca; trusted "
                                  "only for forwarding calls to the leader"},
    [OPTION_CLIENT_CA] = {.name = "client-ca",
                          .value = "FILE",
                          .kind = OPTION_PATH,
                          .default_text = "--tls-ca",
                          .help = "CA for client certificates; not trusted for node certificates"},
    [OPTION_CLIENT_CERTS] =
        {.name = "client-certs",
         .value = "none|require",
         .default_text = "none",
         .help = "require: TLS clients must present a certificate issued by --client-ca"},
    [OPTION_ACCESS] =
        {.name = "access",
         .value = "off|on",
         .default_text = "off on loopback",
         .help =
             "on: authenticate callers and enforce their roles; manage users with `holdfast user`"},
    [OPTION_ADMIN_TOKEN] = {.name = "admin-token",
                            .value = "FILE",
                            .kind = OPTION_PATH,
                            .help = "with --access on: file containing a token with full access, "
                                    "used to create the first users"},
    [OPTION_JWT_KEYS] = {.name = "jwt-keys",
                         .value = "FILE",
                         .kind = OPTION_PATH,
                         .help = "with --access on: JWK set used to verify JSON Web Tokens (JWT)"},
    [OPTION_JWT_ISSUER] = {.name = "jwt-issuer",
                           .value = "TEXT",
                           .help = "accept only tokens from this issuer (iss); if it is not set, "
                                   "tokens that name an issuer are refused"},
    [OPTION_JWT_AUDIENCE] = {.name = "jwt-audience",
                             .value = "TEXT",
                             .help =
                                 "accept only tokens for this audience (aud); if it is not set, "
                                 "tokens that name an audience are refused"},
    [OPTION_JWT_ANY_AUDIENCE] = {.name = "jwt-any-audience",
                                 .value = "off|on",
                                 .default_text = "off",
                                 .help = "on: accept tokens for any audience, including those "
                                         "issued for other applications"},
    [OPTION_JWT_USER_CLAIM] = {.name = "jwt-user-claim",
                               .value = "CLAIM",
                               .default_text = JWT_DEFAULT_USER_CLAIM,
                               .help = "JWT claim that contains the user name"},
    [OPTION_JWT_ROLE_CLAIMS] =
        {.name = "jwt-role-claims",
         .value = "CLAIM,...",
         .default_text = JWT_DEFAULT_ROLE_CLAIMS,
         .help =
             "JWT claims that list roles; each role adds the grants of the user with that name"},
    [OPTION_AUDIT_LOG] = {.name = "audit-log",
                          .value = "FILE",
                          .kind = OPTION_PATH,
                          .default_text = "the log",
                          .help =
                              "with --access on: file that records denied calls and admin actions"},
    [OPTION_CALL_RATE] = {.name = "call-rate",
                          .value = "N",
                          .kind = OPTION_NUMBER,
                          .high = LIMIT_CALL_RATE,
                          .default_text = "unlimited",
                          .help = "maximum ledger calls per second from one client address, unless "
                                  "the user has its own limits"},
    [OPTION_CALLS_AT_ONCE] = {.name = "calls-at-once",
                              .value = "N",
                              .kind = OPTION_NUMBER,
                              .high = LIMIT_CALL_RATE,
                              .default_text = "unlimited",
                              .help = "maximum concurrent ledger calls from one client address, "
                                      "unless the user has its own limits"},
    [OPTION_JOIN] = {.name = "join",
                     .value = "HOST:PORT,...",
                     .help = "client addresses of the cluster's nodes, the same on each node; an "
                             "empty node waits for `holdfast cluster init` or `cluster replace`"},
    [OPTION_INITIAL_CLUSTER] = {.name = "initial-cluster",
                                .value = "ID=HOST:PORT,...",
                                .help = "for a new data directory: ids and peer addresses of the "
                                        "initial members, the same on each node"},
    [OPTION_CLUSTER_ID] =
        {.name = "cluster-id",
         .value = "HEX",
         .help =
             "for a new data directory: id of the cluster to join after `holdfast cluster add`"},
    [OPTION_REMOTE] = {.name = "remote",
                       .value = "off|on",
                       .default_text = "off",
                       .help = "on: this standby is at another site; it serves no backups, and "
                               "records the time up to which it has received all writes"},
    [OPTION_COMPACT_HISTORY] =
        {.name = "compact-history",
         .value = "off|on",
         .default_text = "off",
         .help = "on: free the disk space of purged history before starting; this "
                 "rewrites the remaining history"},
    [OPTION_ACCEPT_LOG_LOSS] =
        {.name = "accept-log-loss",
         .value = "TERM",
         .kind = OPTION_NUMBER,
         .high = LIMIT_QUANTITY,
         .default_text = "none",
         .help = "disaster recovery: vote although acknowledged log entries are lost; "
                 "`holdfast cluster status` shows TERM"},
    [OPTION_FORCE_NEW_CLUSTER] =
        {.name = "force-new-cluster",
         .value = "NEWDIR",
         .kind = OPTION_PATH,
         .help = "disaster recovery: create a single-node cluster in NEWDIR from --data, then "
                 "exit; without --confirm-data-loss, only report what may be lost"},
    [OPTION_CONFIRM_DATA_LOSS] =
        {.name = "confirm-data-loss",
         .value = "HEX",
         .help = "confirm --force-new-cluster; HEX is the id of the old cluster"},
    [OPTION_ACCEPT_DAMAGE] = {.name = "accept-damage",
                              .value = "off|on",
                              .default_text = "off",
                              .help = "on: let --force-new-cluster use a state or a log that fails "
                                      "verification, as a last resort"},
    [OPTION_RESTORE] =
        {.name = "restore",
         .value = "SOURCE",
         .kind = OPTION_PATH,
         .help =
             "restore a backup or an archive (a directory or s3://BUCKET/PREFIX) into --data as "
             "the first node of a new cluster, then exit"},
    [OPTION_UNTIL] = {.name = "until",
                      .value = "TIME|INDEX",
                      .default_text = "the end of the archive",
                      .help = "restore an archive up to and including this log index or time, such "
                              "as 2026-11-20T07:35:00Z; a time without a zone is local"},
    [OPTION_TIMELINE] = {.name = "timeline",
                         .value = "HEX",
                         .default_text = "the latest that contains --until",
                         .help = "the archive's timeline to restore; see `holdfast archive list`"},
    [OPTION_DROP_TOKENS] = {.name = "drop-tokens",
                            .value = "off|on",
                            .default_text = "off; required if the discarded log revokes access",
                            .help = "on: revoke the tokens of all users in the restored ledger"},
    [OPTION_REHEARSAL] = {.name = "rehearsal",
                          .value = "off|on",
                          .default_text = "off",
                          .help = "on: restore a test copy; the archive and clients do not treat "
                                  "it as the successor of the live cluster"},
    [OPTION_READ_ONLY] = {.name = "read-only",
                          .value = "off|on",
                          .default_text = "off",
                          .help = "on: restore a rehearsal that stays read-only, and in which "
                                  "nothing expires or is purged"},
    [OPTION_ABOVE_INDEX] = {.name = "above-index",
                            .value = "INDEX",
                            .kind = OPTION_NUMBER,
                            .high = LIMIT_ABOVE_INDEX,
                            .default_text = "the highest index in the source",
                            .help =
                                "for --restore and --force-new-cluster: the highest log index "
                                "that any earlier cluster reached; new indexes begin far above it"},
    [OPTION_FENCE_PREDECESSOR] =
        {.name = "fence-predecessor",
         .value = "off|on",
         .default_text = "on, if the old cluster is down",
         .help = "for --restore and --force-new-cluster; on: the new cluster replaces the old one; "
                 "an old node stops serving when it finds the new cluster at a member's address"},
    [OPTION_CHECK_BACKUP] = {.name = "check-backup",
                             .value = "BACKUP",
                             .kind = OPTION_PATH,
                             .help = "verify a backup and print a summary, then exit"},
    [OPTION_ELECTION_TIMEOUT] =
        {.name = "election-timeout-ms",
         .value = "MS",
         .kind = OPTION_MS,
         .low = 50,
         .high = 60000,
         .initial = DEFAULT_ELECTION_TIMEOUT_MS,
         .help = "start an election after this long without a message from the leader"},
    [OPTION_HEARTBEAT] = {.name = "heartbeat-ms",
                          .value = "MS",
                          .kind = OPTION_MS,
                          .low = 10,
                          .high = 10000,
                          .default_text = "a quarter of the election timeout, up to 10000",
                          .help = "interval between the leader's heartbeats"},
    [OPTION_MEMORY] =
        {.name = "memory",
         .value = "BYTES",
         .kind = OPTION_BYTES,
         .low = MIN_MEMORY_BYTES,
         .high = MAX_MEMORY_BYTES,
         .default_text =
             "a quarter of the machine's memory or half of the cgroup's limit, whichever is less",
         .help = "memory budget of the node, which sizes all caches and buffers"},
    [OPTION_DISK_RESERVE] =
        {.name = "disk-reserve",
         .value = "BYTES",
         .kind = OPTION_BYTES,
         .high = LIMIT_DISK_RESERVE_BYTES,
         .initial = DISK_RESERVE_BYTES,
         .help = "reject commands if less disk space is free; 0 disables the reserve",
         .reloads = true},
    [OPTION_LOG_LEVEL] = LOG_LEVEL_OPTION_ROW,
    [OPTION_LOG_FILE] = LOG_FILE_OPTION_ROW,
    [OPTION_TRACE_TO] = TRACE_TO_OPTION_ROW,
    [OPTION_TRACE_SAMPLE] = TRACE_SAMPLE_OPTION_ROW,
    [OPTION_SNAPSHOT_LOG_ENTRIES] =
        {.name = "snapshot-log-entries",
         .value = "N",
         .kind = OPTION_NUMBER,
         .low = 1,
         .high = LIMIT_HELD_LOG_ENTRIES,
         .initial = SNAPSHOT_LOG_ENTRIES,
         .help = "take a snapshot when the log has grown by this many entries",
         .reloads = true},
    [OPTION_SNAPSHOT_LOG_BYTES] = {.name = "snapshot-log-bytes",
                                   .value = "BYTES",
                                   .kind = OPTION_BYTES,
                                   .low = MIN_LOG_BYTES,
                                   .high = MAX_LOG_BYTES,
                                   .initial = SNAPSHOT_LOG_BYTES,
                                   .help =
                                       "take a snapshot when the log has grown by this many bytes",
                                   .reloads = true},
    [OPTION_HELD_LOG_BYTES] =
        {.name = "held-log-bytes",
         .value = "BYTES",
         .kind = OPTION_BYTES,
         .low = MIN_LOG_BYTES,
         .high = MAX_LOG_BYTES,
         .initial = HELD_LOG_BYTES,
         .help =
             "maximum log size to retain for an archiver or a node that is receiving a snapshot",
         .reloads = true},
    [OPTION_LOG_SEGMENT_BYTES] =
        {.name = "log-segment-bytes",
         .value = "BYTES",
         .kind = OPTION_BYTES,
         .low = MIN_LOG_BYTES,
         .high = LIMIT_LOG_SEGMENT_BYTES,
         .initial = LOG_SEGMENT_BYTES,
         .help = "size of a log segment file; the log is trimmed in whole segments"},
    [OPTION_SNAPSHOT_RATE] =
        {.name = "snapshot-rate",
         .value = "BYTES",
         .kind = OPTION_BYTES,
         .or_zero = true,
         .low = MIN_SNAPSHOT_RATE_BYTES,
         .high = MAX_LOG_BYTES,
         .initial = SNAPSHOT_RATE_BYTES,
         .help = "maximum bytes per second for sending snapshots; 0 means unlimited",
         .reloads = true},
    [OPTION_SCRUB_INTERVAL] = {.name = "scrub-interval",
                               .value = "TIME",
                               .kind = OPTION_MS,
                               .or_zero = true,
                               .low = 100,
                               .high = UINT64_C(1) << 40,
                               .initial = UINT64_C(24) * 3600 * 1000,
                               .default_text = "24h",
                               .help = "interval between checks of all data files and records; a "
                                       "plain number means milliseconds; 0 disables the scrubber",
                               .reloads = true},
    [OPTION_SCRUB_RATE] = {.name = "scrub-rate",
                           .value = "BYTES",
                           .kind = OPTION_BYTES,
                           .low = UINT64_C(64) << 10,
                           .high = UINT64_C(1) << 40,
                           .initial = UINT64_C(8) << 20,
                           .help = "maximum bytes per second that the scrubber reads",
                           .reloads = true},
    [OPTION_CONFIG] = CONFIG_OPTION_ROW,
};

static_assert(OPTION_COUNT <= MAX_OPTION_ROWS, "OPTION_COUNT must not exceed MAX_OPTION_ROWS");

const struct option_list node_option_list = {
    .program = "holdfastd",
    .environment = "HOLDFAST_",
    .rows = option_table,
    .count = OPTION_COUNT,
    .config = OPTION_CONFIG,
};
