/*
 * limits.h - all limits of the project, each with its reason. Define the bound of any new queue,
 * buffer, message or table here. Static assertions check the relations between the limits.
 */
#ifndef BASE_LIMITS_H
#define BASE_LIMITS_H

#include <stdint.h>

/* ---- ledger rules (documented in proto/holdfast/v1/ledger.proto) ---- */

/* Maximum length of a SKU, order id or request id, in bytes of UTF-8. It fits in one length byte,
 * and in a VARCHAR(255) column of the systems that Holdfast replaces. */
#define LIMIT_ID_BYTES 255
/* Maximum length of an actor, reason, remark or trace id. */
#define LIMIT_TEXT_BYTES 255
/* Maximum quantity. A double represents it exactly, so it is safe in JSON, jq and JavaScript. */
#define LIMIT_QUANTITY ((INT64_C(1) << 53) - 1)
/* Maximum lines in an order, or in all commands of an Execute. Applying this many takes 70 ms on
 * every node. */
#define LIMIT_LINES 10000
/* Maximum source warehouses in a command. Each line may be looked up in each source, so the number
 * of lines times the number of sources is also limited, to LIMIT_LINES. */
#define LIMIT_SOURCES 16
/* Maximum warehouses in a pool, and maximum lookups for an order that uses a pool. The number of
 * lookups is the number of warehouses times the number of lines. These limits keep the order's work
 * within LIMIT_ENTRY_LINES, even if the warehouses are sorted by distance. */
#define LIMIT_POOL_WAREHOUSES 256
#define LIMIT_POOL_LOOKUPS    3072
/* Maximum quotas of one stock level, and maximum length of a sales channel's name. */
#define LIMIT_QUOTAS        8
#define LIMIT_CHANNEL_BYTES 64
/* Maximum stock levels in which one log entry starts or ends quotas. */
#define LIMIT_SWEPT_QUOTA_LEVELS 200
/* A purchase limit caps the units that one buyer may order. These are the maximum number of
 * purchase limits for one order and for one SKU of an order, the maximum length of a limit's key,
 * and the maximum time until a limit expires. */
#define LIMIT_PURCHASE_LIMITS         64
#define LIMIT_PURCHASE_LIMITS_PER_SKU 2
#define LIMIT_PURCHASE_KEY_BYTES      128
#define LIMIT_PURCHASE_LIMIT_YEARS    10
/* Maximum length of a lot's id, and maximum lots in one stock level. A lot counts if it has units,
 * or if an order's held units are pinned to it (selected by lot id or by expiry date). */
#define LIMIT_LOT_BYTES  64
#define LIMIT_LEVEL_LOTS 128
/* Maximum lots in one history row or line. This is twice LIMIT_LEVEL_LOTS, because a SetStock or a
 * stocktake may replace all lots of a stock level with other lots. */
#define LIMIT_LISTED_LOTS 256
/* Maximum lots that one command names. */
#define LIMIT_COMMAND_LOTS 1000
/* Maximum lots that one command or Execute loads, in all its stock levels and count lines. This
 * bounds its memory. Ending a hold is exempt, and loads only the lots of the lines that have pins,
 * so an order has a limited number of those. */
#define LIMIT_LOADED_LOTS  40000
#define LIMIT_PINNED_LINES 1000
/* Maximum encoded size of the lots in one order or transfer, and of the lots in a command's
 * result. */
#define LIMIT_DOCUMENT_LOT_BYTES (320u << 10)
#define LIMIT_RESULT_LOT_BYTES   (256u << 10)
/* Maximum work that one log entry spends on updating stock levels after their lots have reached a
 * date limit or were recalled. Work is measured in lines (see LIMIT_LIGHT_LINES). */
#define LIMIT_LOT_SWEEP_LINES 600
/* Maximum value of the lot policies min_shelf_life and shipping_window. */
#define LIMIT_SHELF_LIFE_DAYS 3660
#define LIMIT_SHELF_LIFE_MS   (LIMIT_SHELF_LIFE_DAYS * INT64_C(86400000))
/* Maximum number of users, and of grants and tokens per user. With four tokens, two kinds of
 * machine can each have an old and a new token during a rotation. With names and prefixes of full
 * length, a user takes 5 kB. */
#define LIMIT_USERS       10000
#define LIMIT_GRANTS      16
#define LIMIT_USER_TOKENS 4
/* Maximum number of per-method rate limits for one user, and the highest rate that a limit may
 * specify. */
#define LIMIT_CALL_LIMITS 8
#define LIMIT_CALL_RATE   1000000
/* Maximum TTL of a token that expires. A larger value is probably in the wrong unit. */
#define LIMIT_TOKEN_DAYS 3660
/* Defaults for two settings (ledger/settings.h): the TTL of a hold that specifies none, and the
 * longest TTL that a hold may request. LIMIT_TTL_DAYS is the upper bound for those settings. */
#define DEFAULT_TTL_MINUTES      30
#define DEFAULT_LONGEST_TTL_DAYS 7
#define LIMIT_TTL_DAYS           366
/* Default for the longest total duration of a hold, including all extensions. It is a quarter of a
 * year, the same as the retention of closed orders. */
#define DEFAULT_LONGEST_HOLD_DAYS 90
/* The work of a log entry is measured in lines. The count includes the lines of the entry's
 * commands, the lines of the orders that those commands read, and one extra line for each command.
 * A line takes about 8 us, half of that in the database. An entry with up to this many lines is
 * applied on the event loop. A larger one is applied in the thread pool while the loop keeps
 * running (node/core/applier.h). */
#define LIMIT_LIGHT_LINES 1000
/* Once an entry has touched this many lines, its remaining commands are deferred to the next entry.
 * This allows at least a thousand orders of up to three lines. A single command may have more
 * lines, up to LIMIT_LINES. */
#define LIMIT_ENTRY_LINES 4000
/* An atomic Execute cannot be split across entries, so it may touch LIMIT_BATCH_ENTRIES times
 * LIMIT_ENTRY_LINES lines. Once it has touched that many, its next command is refused. The limit
 * allows 10,000 commands with one order line each. Without the limit, a few hundred kB of
 * commands for one large order could exhaust every node's memory, and do so again after each
 * restart. */
#define LIMIT_BATCH_ENTRIES 10
/* Once an event-loop iteration has taken this long, the remaining entries wait for the next
 * iteration. */
#define LOOP_APPLY_BUDGET_MS 10
/* Until an Execute's reply reaches this size, each result lists all of its failed lines and all of
 * its placed lines (lines with their assigned warehouses). Later results are shortened, to keep the
 * reply within the size that clients accept. A shortened result lists only its first failed line.
 * It lists its placed line if it has exactly one, and no placed lines otherwise. */
#define LIMIT_BATCH_REPLY_LINES_BYTES (2u << 20)
/* Maximum failed lines in all results of one entry. Beyond that, each command lists only one. */
#define LIMIT_ENTRY_FAILED_LINES 20000
/* Maximum commands in an Execute. */
#define LIMIT_BATCH_COMMANDS 10000
/* Maximum SKUs in a BatchGetStock or CheckStock, and the maximum and default rows in a page. */
#define LIMIT_QUERY_ITEMS 10000
#define LIMIT_PAGE_ROWS   1000
#define DEFAULT_PAGE_ROWS 100
/* A page of users ends as soon as it has reached this size. Without the limit, a page of a thousand
 * users could take 5 MB. */
#define LIMIT_USERS_PAGE_BYTES (1u << 20)
/* Maximum SKUs in a SumStock. Each takes two searches in the state. The stock levels and expected
 * deliveries that are found count against LIMIT_PAGE_RECORDS. */
#define LIMIT_SUMMED_SKUS 1000
/* Maximum SKUs in a GetAvailability, and maximum SKUs times warehouses. Rate limits count one call
 * for each LIMIT_LOOKUPS_PER_CALL lookups. Lots are read only while their sweep is behind. */
#define LIMIT_AVAILABILITY_SKUS    1000
#define LIMIT_AVAILABILITY_LOOKUPS 12288
#define LIMIT_AVAILABILITY_LOTS    65536
#define LIMIT_LOOKUPS_PER_CALL     256
/* Maximum lines examined for one page of ListOrders, including those of orders that do not match.
 * Each order counts as one more line. This takes about 10 ms. */
#define LIMIT_LISTED_LINES 4000
/* Maximum records examined for one page of a filtered list. This takes about 10 ms. */
#define LIMIT_PAGE_RECORDS 10000
/* Maximum transfers in a page of history. Each needs a lookup of the other warehouse, which takes
 * about 20 us. */
#define LIMIT_PAGE_TRANSFERS 400
/* Maximum failed lines in the result that is stored for retries. The reply to the original request
 * lists all failed lines. If the refused command itself lists no lines, only one failed line is
 * stored. */
#define LIMIT_STORED_FAILED_LINES 100
/* A CHANGES record, the unit of the change feed, refers to several history rows. These are the
 * maximum and minimum number of rows. The maximum keeps a record within 67 kB, because the feed
 * reads one record at a time. At the end of an entry, a CHANGES record is written only if the
 * minimum has been reached. Until then, the rows' keys are kept in the ledger's clock record.
 * That is cheaper, because the clock record is rewritten anyway. */
#define LIMIT_CHANGES_PER_RECORD 256
#define MIN_CHANGES_PER_RECORD   16
/* Maximum lines of a stocktake that one entry trims (purges). A stocktake can have 100,000 lines,
 * and the entry must stay within LIMIT_LIGHT_LINES. Each line counts as COUNT_LINE_BYTES toward the
 * bytes that an entry may trim. */
#define LIMIT_TRIMMED_COUNT_LINES 500
#define COUNT_LINE_BYTES          400
/* Maximum pending adjustments. The number is small enough for a person to review each one. */
#define LIMIT_WAITING_ADJUSTMENTS 1000
/* Maximum encoded size of a command that waits for approval. */
#define LIMIT_WAITING_COMMAND_BYTES (64u << 10)
/* Maximum people who add to one line of a stocktake. None of them may approve that line. */
#define LIMIT_COUNT_CONTRIBUTORS 16
/* A complete feed is an import that lists all stock levels of a warehouse, or of a SKU prefix in
 * it. Any SKU that the feed omits is set to 0. For each complete feed, the ledger stores a
 * record called a cutoff (ledger/commands/stock/cutoffs.h). These are the maximum cutoffs for a
 * warehouse, and for one SKU prefix in a warehouse. */
#define LIMIT_CUTOFFS            256
#define LIMIT_CUTOFFS_PER_PREFIX 4
/* Some movements have two steps, such as the shipment and the receipt of a transfer. If only one of
 * the steps changes the recorded stock, units are created or destroyed. Those units are called
 * unmatched (docs/guides/adjustments.md). Each stock level has an allowance for unmatched units.
 * While approvals are turned off, the allowance is at least this large. */
#define LIMIT_SMALLEST_ALLOWANCE 100
/* If a command's as_of or occurred_at time is at most this far ahead of ledger time, it is treated
 * as the current time. */
#define LIMIT_TIME_AHEAD_MS 10000
/* Maximum history rows of one stock level, such as backdated movements and corrections, that the
 * ledger examines to evaluate a stocktake or another report about a past time. */
#define LIMIT_DATED_ROWS 10000
/* The result of a stocktake is compared with the quantity that the ledger expects for the time of
 * counting. This is the maximum absolute value of that expected quantity. */
#define LIMIT_EXPECTED (INT64_C(1) << 60)
/* Maximum records that a node reads to check that one call stays within the caller's scope (the
 * SKUs and warehouses that the caller may access). The limit bounds the size of an import that a
 * user with a restricted scope can undo. */
#define LIMIT_SCOPE_RECORDS 50000
/* Maximum stock levels that one UndoImport handles, and maximum stock levels of an import that one
 * entry purges. Each counts as IMPORTED_LEVEL_BYTES toward the bytes that an entry may trim. */
#define LIMIT_UNDONE_LEVELS        1000
#define LIMIT_PURGED_IMPORT_LEVELS 1000
#define IMPORTED_LEVEL_BYTES       400
/* Maximum consecutive imports that set a policy to the same value and can still be undone. */
#define LIMIT_POLICY_IMPORTS 8
/* Maximum concurrent reads of a frozen view of the state, of each enum view_kind. They share the
 * thread pool with large entries and snapshots. */
#define LIMIT_VIEW_READS 2
/* Once a page of sums has covered this many history rows, it finishes the current stock level
 * and ends. This takes some seconds in the thread pool. */
#define LIMIT_SUMMED_ROWS 1000000
/* Maximum rows in a page of a report. */
#define LIMIT_REPORT_ROWS 5000
/* Maximum period of a report, and maximum lead time in the reorder report. */
#define LIMIT_REPORT_DAYS    3660
#define LIMIT_LEAD_TIME_DAYS 366
/* A report request can accept a cached result by setting max_age. These are the maximum rows of
 * such a request, and the maximum value of max_age. */
#define LIMIT_SUMMARY_ROWS   100
#define LIMIT_SUMMARY_AGE_MS 86400000
/* An order's record stores the times at which the order changed, so that its history rows can be
 * found. This is the maximum number of those times (800 bytes), not counting creation and closing.
 * Any later changes to the order's lines are found by scanning all changes. */
#define LIMIT_ORDER_TIMES 100
/* Latest valid time, in Unix milliseconds: the end of the year 9999, as for protobuf's Timestamp.
 * The sum of two such times cannot overflow an int64_t. */
#define LIMIT_TIME_MS INT64_C(253402300799999)
/* Latest expiry time, which is a time plus a lifetime. */
#define LIMIT_DUE_MS (2 * LIMIT_TIME_MS)
/* Maximum expiry and trimming work at the start of one log entry. Each limit is raised by the
 * amount of future work that the entry's own commands can create (ledger/commands/orders/due.c).
 * Otherwise the backlog could grow without bound when entries carry thousands of commands. */
#define LIMIT_EXPIRED_ORDERS_PER_ENTRY  200
#define LIMIT_EXPIRED_LINES_PER_ENTRY   10000
#define LIMIT_TRIMMED_RECORDS_PER_ENTRY 200
#define LIMIT_TRIMMED_BYTES_PER_ENTRY   (4u << 20)
/* Maximum history rows that one entry trims. The entry may exceed this by the rows of one CHANGES
 * record, and still stays within LIMIT_LIGHT_LINES. */
#define LIMIT_TRIMMED_ROWS_PER_ENTRY 500
/* History rows from ledger version 1 are added to the change feed in steps, at about 25 us per row.
 * These are the rows per step and the pause between steps. The migration uses at most a tenth of a
 * core, so that orders have priority, and handles a few million rows in 15 minutes. */
#define LIMIT_OLD_CHANGES_PER_STEP 100
#define OLD_CHANGES_PAUSE_MS       25

/* Maximum length of a page token in hexadecimal. It holds a kind, two ids and two numbers at
 * most. */
#define LIMIT_PAGE_TOKEN_BYTES 1200

/* ---- wire ---- */

/* Maximum size of a gRPC message in either direction. This is gRPC's own default. */
#define LIMIT_MESSAGE_BYTES (4u << 20)
/* Maximum reply size that our own client accepts. A refusal repeats the request's lines, so it can
 * be larger than the request. */
#define LIMIT_REPLY_BYTES (16u << 20)
/* Maximum number and total size of a call's request headers. */
#define LIMIT_HEADERS      64
#define LIMIT_HEADER_BYTES (16u << 10)
/* Maximum client connections of a node, concurrent calls per connection and in total, and total
 * bytes of buffered requests and replies. */
#define LIMIT_CONNECTIONS            4096
#define LIMIT_STREAMS_PER_CONNECTION 1024
#define LIMIT_CALLS                  16384
#define LIMIT_CALL_BYTES             (128u << 20)
/* Maximum open streams on a node, in both directions, and the size of the buffer that each
 * stream has for a slow reader. The buffers take 64 MiB if all readers are slow. A history row
 * has at most about 2 KiB. If a message exceeds the buffer, the excess counts against
 * LIMIT_CALL_BYTES. */
#define LIMIT_STREAMS      1024
#define LIMIT_STREAM_BYTES (64u << 10)
/* The largest message that fits in the buffer, after the 5 bytes of its gRPC prefix. */
#define LIMIT_STREAM_MESSAGE_BYTES (LIMIT_STREAM_BYTES - 5)
/* During shutdown, a stream is dropped if its reader makes no progress for this long. The reader
 * should resume on another node rather than delay the shutdown. */
#define STREAM_SHUTDOWN_GRACE_MS 1000
/* We stop reading from a client while this many bytes are waiting to be written to it. */
#define LIMIT_SEND_BYTES_PER_CONNECTION (8u << 20)
/* HTTP/2 flow-control windows: the bytes that a client may send before we have consumed them. */
#define LIMIT_WINDOW_BYTES_PER_STREAM     (1u << 20)
#define LIMIT_WINDOW_BYTES_PER_CONNECTION (16u << 20)
/* Maximum and default deadline of a call in our own clients. A node accepts any deadline. A call
 * without one has no time limit, as gRPC's PROTOCOL-HTTP2.md specifies. */
#define LIMIT_DEADLINE_MS   600000
#define DEFAULT_DEADLINE_MS 10000
/* Maximum size of an authentication token. A JWT has a few hundred bytes, or a few thousand with
 * many roles. */
#define LIMIT_TOKEN_BYTES 8192
/* Maximum size of an error status message before percent-encoding. It is sent as one header. */
#define LIMIT_STATUS_MESSAGE_BYTES 1024
/* Maximum size of the machine-readable status details. They are also sent as a header, and clients
 * accept only a few kilobytes of headers. */
#define LIMIT_STATUS_DETAILS_BYTES 6000
/* Maximum size of a message written as JSON, which includes numeric fields that are 0. Ten thousand
 * rows with fully escaped ids of 255 bytes take half of this. */
#define LIMIT_JSON_BYTES (64u << 20)
/* Maximum nesting depth, as in protobuf's own parsers, and maximum fields in a message type. Each
 * field needs a slot on the stack. */
#define LIMIT_JSON_DEPTH     100
#define LIMIT_MESSAGE_FIELDS 128
/* Messages up to LIMIT_LOOP_JSON_BYTES are converted to or from JSON on the event loop, which takes
 * some milliseconds. Larger ones are converted in the thread pool, LIMIT_POOL_JOBS at a time. */
#define LIMIT_LOOP_JSON_BYTES (64u << 10)
#define LIMIT_POOL_JOBS       2
/* Maximum headers that a handler adds to a reply, and maximum services in the health check. */
#define LIMIT_REPLY_HEADERS   16
#define LIMIT_HEALTH_SERVICES 32
/* Maximum bytes collected for one write to a connection. */
#define LIMIT_WRITE_BYTES (256u << 10)
/* A new connection must send its first bytes within LIMIT_PREFACE_MS. LIMIT_STALL_MS is the longest
 * that a client may stall while it has output to read or a request to finish sending. */
#define LIMIT_PREFACE_MS 10000
#define LIMIT_STALL_MS   30000
/* A client that is waiting for a reply is pinged after this much silence, and has the same time
 * again to respond. This keeps a call without a deadline from outliving its caller. */
#define CLIENT_SILENCE_MS 20000
/* An idle HTTP/1.1 connection is closed after this time. Browsers, libraries and load balancers
 * usually close theirs after 60 to 90 s, so our close does not race with a new request. */
#define LIMIT_IDLE_MS 120000
/* Maximum bytes that an HTTP/1.1 client may pipeline during a response before we stop reading. */
#define LIMIT_PIPELINED_BYTES (16u << 10)
/* Rate limit for stream resets by a client. The burst allows all calls on a node to expire at once.
 * A sustained higher rate indicates the rapid-reset attack (CVE-2023-44487). */
#define LIMIT_STREAM_RESETS_BURST      16384
#define LIMIT_STREAM_RESETS_PER_SECOND 4096
/* Maximum number and total size of a client's queued and in-flight calls. */
#define LIMIT_CLIENT_CALLS      16384
#define LIMIT_CLIENT_CALL_BYTES (64u << 20)
/* Maximum calls that all followers together have open on the leader, which keeps the other half of
 * LIMIT_CALLS for its own clients. Further calls wait in the followers. */
#define LIMIT_FORWARDED_CALLS 8192
/* Maximum connections on which a follower sends those calls. Other clients use one. */
#define LIMIT_CLIENT_CONNECTIONS 8

/* Maximum length of a host name (RFC 1035: 255 on the wire, 253 as text), and of host:port. An IPv6
 * address is shorter, even with its brackets. */
#define LIMIT_HOST_BYTES    253
#define LIMIT_ADDRESS_BYTES (LIMIT_HOST_BYTES + 6)
/* Maximum addresses that a listening host name may resolve to. localhost has two. */
#define LIMIT_LISTEN_ADDRESSES 8

/* Time budget per event-loop iteration for reading from clients. A flood of requests must not delay
 * heartbeats and messages from other nodes. */
#define LOOP_READ_BUDGET_MS 10
/* Time budget per iteration for TLS handshakes. When a leader fails, thousands of clients reconnect
 * at once, and each handshake takes some tenths of a millisecond or more. */
#define LOOP_HANDSHAKE_BUDGET_MS 5
/* Time budget per iteration for answering reads, and for feeding streams whose readers have caught
 * up. This work must not delay heartbeats either. */
#define LOOP_ANSWER_BUDGET_MS 10
/* File descriptors that a node needs for its peers, log and database, in addition to its
 * clients. */
#define NODE_OWN_DESCRIPTORS 1024

/* ---- admission ---- */

/* Maximum nested messages in a request, and maximum memory for decoding it. */
#define LIMIT_MESSAGE_PARTS 65536
#define LIMIT_DECODE_BYTES  (32u << 20)
/* Size limit of the arena in which a reply is built before it is encoded. The largest reply is far
 * smaller: 10,000 rows of about 600 bytes, with ids of maximum length. */
#define LIMIT_REPLY_ARENA_BYTES (32u << 20)

/* Maximum number and total size of commands waiting to enter the log, and of unanswered reads.
 * While a limit is reached, new requests of that kind fail with RESOURCE_EXHAUSTED before they are
 * decoded. One request can carry many commands, so the last admitted request may take the total
 * above LIMIT_WAITING_COMMANDS. */
#define LIMIT_WAITING_COMMANDS   16384
#define LIMIT_WAITING_BYTES      (32u << 20)
#define LIMIT_WAITING_READS      16384
#define LIMIT_WAITING_READ_BYTES (32u << 20)

/* A follower answers linearizable reads itself only if it has at most this many unapplied
 * entries. Otherwise it forwards reads to the leader, as when it is catching up after a restart.
 * The number is more than a leader has in flight, and about one iteration's work
 * (LIMIT_APPLY_ITERATION_ENTRIES). */
#define LIMIT_READ_LAG 256

/* Limits for Watch:
 * - LIMIT_WATCHED: maximum items of each kind in a request's filter.
 * - LOOP_WATCH_BUDGET_US: time budget per event-loop iteration for all watchers. Orders wait
 *   during that time.
 * - WATCH_QUIET_MS: time without an event after which a watcher is sent its current position.
 * - WATCH_PATIENCE_TIMEOUTS: election timeouts for which a node may be unsure that its state is
 *   current, before it sends its watchers to other nodes.
 * - WATCH_EXPIRY_CHECK_MS: interval between checks for holds that expire soon. */
#define LIMIT_WATCHED           100
#define LOOP_WATCH_BUDGET_US    1000
#define WATCH_QUIET_MS          2000
#define WATCH_PATIENCE_TIMEOUTS 10
#define WATCH_EXPIRY_CHECK_MS   1000

/* ---- replication ---- */

#define LIMIT_NODES 9
/* Maximum nodes in a state's lineage, the list of nodes that the state was copied from (lineage.h).
 * It equals LIMIT_NODES, because a state is unlikely to be copied more than LIMIT_NODES times
 * before it is verified. */
#define LIMIT_LINEAGE 9
/* Maximum peers that a replica tracks: the members, plus some former and future ones. */
#define LIMIT_PEERS_KNOWN 18
/* Maximum size of the encoded membership (addresses, ids and roles) in a log entry or snapshot. */
#define LIMIT_CONFIGURATION_BYTES 2560u
/* Maximum entries that a standby may be behind when it is promoted to voter. The number is small,
 * because the quorum may then have to wait for that node. */
#define LIMIT_PROMOTION_LAG 1000
/* Maximum entries that the target of a leadership transfer may be behind. The leader submits no
 * entries until the target has caught up. */
#define LIMIT_TRANSFER_LAG 1000
/* A follower starts an election after this time without a message from the leader. The timeout must
 * span several heartbeats, because a leader may delay a heartbeat to align the followers' timers,
 * and further heartbeats may be late (docs/internals/replication.md, rule 14). */
#define DEFAULT_ELECTION_TIMEOUT_MS     300
#define HEARTBEATS_PER_ELECTION_TIMEOUT 4
/* Maximum size of an entry, enough for a full Execute and its framing. Group commit stops adding
 * commands when the entry reaches TARGET_ENTRY_BYTES or TARGET_ENTRY_LINES. A single command may
 * exceed those targets. */
#define LIMIT_ENTRY_BYTES  (6u << 20)
#define TARGET_ENTRY_BYTES (512u << 10)
#define TARGET_ENTRY_LINES 1000
/* Maximum entries and bytes that the leader has submitted but not yet applied. */
#define LIMIT_INFLIGHT_ENTRIES 64
#define LIMIT_INFLIGHT_BYTES   (32u << 20)
/* Entries that the proposer keeps in flight. The number is small so that commands that arrive
 * meanwhile share the next entry (group commit). */
#define TARGET_INFLIGHT_ENTRIES 4
/* Maximum entries in libraft's own pipeline to one follower. */
#define LIMIT_RAFT_INFLIGHT_ENTRIES 2048
/* Size of the log's tail that is kept in memory for followers. Older entries are read from disk. */
#define LIMIT_LOG_TAIL_BYTES   (64u << 20)
#define LIMIT_LOG_TAIL_ENTRIES 16384
/* Maximum size of one read of the log for a follower. It has at least one entry, however large. */
#define LIMIT_APPEND_BYTES   (1u << 20)
#define LIMIT_APPEND_ENTRIES 1024
/* Maximum bytes sent to a follower, in several frames, for one AppendEntries from libraft. The
 * remaining entries are treated as lost and are sent again later. This bounds the work that a
 * lagging follower can cause in one iteration. */
#define LIMIT_APPEND_ITERATION_BYTES (4u << 20)
/* Maximum size and number of the entries that a follower has received but not yet synced. Beyond
 * this, it accepts only heartbeats, so that a slow disk cannot exhaust its memory. */
#define LIMIT_UNSYNCED_BYTES   (32u << 20)
#define LIMIT_UNSYNCED_ENTRIES 8192
/* Maximum entries and bytes applied in one event-loop iteration, unless LOOP_APPLY_BUDGET_MS ends
 * the work sooner. At least one entry is always applied. */
#define LIMIT_APPLY_ITERATION_ENTRIES 256
#define LIMIT_APPLY_ITERATION_BYTES   (64u << 10)
/* Larger terms and indexes are invalid, because arithmetic on them could overflow. */
#define LIMIT_RAFT_NUMBER (UINT64_C(1) << 62)
/* Maximum size of a frame between nodes, and of the send queue for one peer. Frames that do not fit
 * are dropped, and Raft resends them. */
#define LIMIT_PEER_FRAME_BYTES (8u << 20)
#define LIMIT_PEER_SEND_BYTES  (32u << 20)
#define LIMIT_PEER_SEND_FRAMES 4096
/* Maximum connections on the peer port that have not sent their hello yet. */
#define LIMIT_UNIDENTIFIED_PEERS 32
/* Maximum size of a frame's header, which is everything except the entries' data. It must hold up
 * to 32 bytes for each of LIMIT_APPEND_ENTRIES entries, plus a few fields. */
#define LIMIT_PEER_HEADER_BYTES (64u << 10)
/* Maximum size of a hello, the only frame that an unidentified peer may send. */
#define LIMIT_PEER_HELLO_BYTES 4096u
/* Maximum length of the message with which a node rejects a peer. */
#define LIMIT_PEER_REASON_BYTES 511
/* Maximum size of one write to a peer, which always includes at least one frame. The size is large
 * enough to amortize the system call, and small enough that frames are freed promptly. writev
 * accepts at most 1024 buffers. */
#define LIMIT_PEER_WRITE_BYTES (1u << 20)
#define LIMIT_PEER_WRITE_PARTS 1024
/* Initial size of the receive buffer of a member's connection, and the size that it may keep
 * between frames, which is enough for a full AppendEntries. */
#define PEER_RECEIVE_BYTES            (64u << 10)
#define LIMIT_PEER_RECEIVE_KEPT_BYTES (2u << 20)
/* Maximum bytes that a peer may send during the TLS handshake, mostly certificates. */
#define LIMIT_PEER_HANDSHAKE_BYTES (64u << 10)
/* Extra receive buffer space with TLS, for data beyond the current frame and for one TLS record. */
#define PEER_TLS_EXTRA_BYTES (PEER_RECEIVE_BYTES + (32u << 10))
/* Maximum addresses of a host name that are tried before it is resolved again. */
#define LIMIT_PEER_CANDIDATES 8
/* Timeouts for connecting, and for a hello or its reply. They allow several round trips on any
 * network that is fast enough for an election timeout of 300 ms. */
#define PEER_CONNECT_TIMEOUT_MS 1000
#define PEER_HELLO_TIMEOUT_MS   1000
/* The hello timeout with TLS. The handshake doubles the round trips, and may be queued behind other
 * handshakes. */
#define PEER_TLS_HELLO_TIMEOUT_MS 2500
/* The delay between attempts to connect to a peer doubles from the first value to the last, minus
 * random jitter of up to half. It is reset after a connection has lasted PEER_STABLE_MS. */
#define PEER_BACKOFF_FIRST_MS 100
#define PEER_BACKOFF_LAST_MS  1000
#define PEER_STABLE_MS        1000
/* A connection is dropped if the peer's machine acknowledges neither data nor keepalive probes for
 * this long. The timeout is short because TCP retransmissions back off. After a partition heals, an
 * old connection stays silent for about as long as the partition lasted, whereas a new one works
 * immediately. */
#define PEER_SILENCE_MS 2000
/* Idle timeout of the connection that transfers a checkpoint, and the maximum number of parts of a
 * snapshot or backup in flight. Their 4 MiB reach the default rate at a round trip of 60 ms. */
#define PEER_BULK_IDLE_MS       5000
#define LIMIT_CHECKPOINT_WINDOW 16
/* Rate limit for log messages about rejected peer connections, so that an unauthenticated client
 * cannot flood the log. These are the messages per window, the window's length, and the minimum
 * interval between identical messages. */
#define LIMIT_PEER_REPORTS    20
#define PEER_REPORT_WINDOW_MS 10000
#define PEER_REPORT_REPEAT_MS 60000
/* Recent messages remembered for detecting repeats. Several nodes may fail alternately, each for a
 * different reason. */
#define PEER_REPORTS_KEPT 8
/* Maximum writes queued for the log writer thread. */
#define LIMIT_LOG_WRITES 1024

/* ---- clocks ---- */

/* A node polls its peers' wall clocks every CLOCK_ASK_MS, or every CLOCK_ASK_SOON_MS if it has no
 * current sample. A reply is ignored if its round trip exceeds LIMIT_CLOCK_ROUND_MS. A sample is
 * valid for LIMIT_CLOCK_AGE_MS, during which clocks drift by less than a millisecond. */
#define CLOCK_ASK_MS         1000
#define CLOCK_ASK_SOON_MS    100
#define LIMIT_CLOCK_ROUND_MS 2000
#define LIMIT_CLOCK_AGE_MS   10000
/* A node's wall clock is trusted if it is within this distance of the time that a majority of the
 * voters agrees on. NTP keeps machines within a tenth of that. */
#define LIMIT_CLOCK_SKEW_MS 1000
/* If ledger time differs from the majority's time by more than LIMIT_CLOCK_STEP_MS, the
 * difference counts as a clock step. Ledger time follows a step only after waiting for
 * CLOCK_STEP_WAIT_MS. A smaller difference is corrected gradually, within ten minutes. */
#define LIMIT_CLOCK_STEP_MS 60000
#define CLOCK_STEP_WAIT_MS  900000
/* The leader of a new cluster waits at most this long for the other initial members to report their
 * supported ledger version. It then starts serving anyway. */
#define BOOTSTRAP_WAIT_MS 3000
/* Minimum interval between warnings about one node's clock. */
#define CLOCK_WARN_GAP_MS 60000
/* While holds exist, an idle leader writes a timestamped entry at this interval. After a restart of
 * all nodes, the time since the last entry counts as an outage. */
#define LEDGER_IDLE_STAMP_MS 10000

/* ---- log files ---- */

#define LOG_SEGMENT_BYTES (64u << 20)
/* Maximum size of a segment that can be read. Recovery loads a whole segment into memory. */
#define LIMIT_LOG_SEGMENT_BYTES (256u << 20)
/* Maximum size of a batch, which takes one write and one sync. */
#define LIMIT_LOG_BATCH_BYTES (16u << 20)
/* Maximum batches that one read of the log examines, however many entries it requests. */
#define LIMIT_LOG_READ_BATCHES 256

/* ---- memory ---- */

/* The range of --memory, and the memory at which buffers and queues reach the sizes in this file.
 * With less memory, the buffers and queues shrink in proportion (node/config/memory_plan.h). */
#define MIN_MEMORY_BYTES          (UINT64_C(256) << 20)
#define MAX_MEMORY_BYTES          (UINT64_C(1) << 40)
#define FULL_BUFFERS_MEMORY_BYTES (UINT64_C(1) << 30)

/* ---- state database ---- */

/* Default size and maximum number of write buffers (memtables), and default sizes of the stock
 * level cache and of RocksDB's block cache. One write buffer is being filled while the others are
 * flushed. A running node derives the sizes from --memory. */
#define STATE_WRITE_BUFFER_BYTES (32u << 20)
#define STATE_WRITE_BUFFERS      3
#define STATE_STOCK_CACHE_BYTES  (24u << 20)
#define STATE_BLOCK_CACHE_BYTES  (32u << 20)
/* Maximum stock levels prefetched for one entry, and maximum threads that read them. */
#define LIMIT_PREFETCH_KEYS  10000
#define LIMIT_PREFETCH_PARTS 4
/* Default memory limit of the id filter, a Bloom filter of order ids and request ids. At ten bits
 * per id, it holds 25 million ids. The filter starts with a capacity of ID_FILTER_FIRST_KEYS. */
#define LIMIT_ID_FILTER_BYTES (32u << 20)
#define ID_FILTER_FIRST_KEYS  (1u << 22)
/* Maximum open table files. Each uses a file descriptor, and keeps its index and filter in
 * memory. */
#define STATE_OPEN_FILES 256
/* Range of the target size of compaction's output files, which grows with the state. */
#define STATE_MIN_FILE_BYTES (UINT64_C(8) << 20)
#define STATE_MAX_FILE_BYTES (UINT64_C(64) << 20)
/* RocksDB's background threads: one for flushes and one for compaction. */
#define STATE_BACKGROUND_JOBS 2
/* Table files are synced in pieces of this size. One large sync at the end would delay the log's
 * syncs. */
#define STATE_SYNC_BYTES (1u << 20)
/* Memory for uncommitted changes that is kept for reuse after a commit. The changes themselves are
 * bounded by the work of one entry. */
#define STATE_OVERLAY_KEPT_BYTES (8u << 20)

/* ---- snapshots ---- */

/* Entries kept in the log after a snapshot, so that a follower whose acknowledgements are in flight
 * does not need the snapshot. This is twice the length of libraft's pipeline. */
#define SNAPSHOT_TRAILING_ENTRIES 4096

/* Maximum number of files in a checkpoint, their total size, and the length of a file name. A large
 * state has files of 16 to 64 MiB, and real names are far shorter than the limit. */
#define LIMIT_CHECKPOINT_FILES      16384
#define LIMIT_CHECKPOINT_BYTES      (UINT64_C(1) << 40)
#define LIMIT_CHECKPOINT_NAME_BYTES 64
/* Bytes of a received file between two syncs. Small syncs do not hold up other writers for long. */
#define CHECKPOINT_SYNC_BYTES (4u << 20)
/* Size of each read when a file's checksum is computed. */
#define CHECKPOINT_READ_BYTES (1u << 20)
/* Maximum bytes of a file in one message, and maximum number of peers whose reads are served
 * concurrently. A message is small enough that checksumming and copying it does not stall the event
 * loop. */
#define LIMIT_CHECKPOINT_PART_BYTES (256u << 10)
#define LIMIT_CHECKPOINT_READERS    4
/* Default and minimum rate for sending snapshots, in bytes per second for all receivers together.
 * The default is half of a gigabit network, which leaves the other half for Raft. The minimum
 * ensures that each requested part of a file arrives before its receiver times out. */
#define SNAPSHOT_RATE_BYTES     (UINT64_C(64) << 20)
#define MIN_SNAPSHOT_RATE_BYTES (UINT64_C(1) << 20)
/* An unanswered request for a part is repeated every CHECKPOINT_ASK_MS, up to LIMIT_CHECKPOINT_ASKS
 * times. The transfer is then abandoned until the leader's next offer. The files received so far
 * are kept for STAGING_KEPT_MS. */
#define CHECKPOINT_ASK_MS     1000
#define LIMIT_CHECKPOINT_ASKS 10
#define STAGING_KEPT_MS       600000
/* The log of a restored cluster begins this many entries after the backup's index. At 100,000
 * entries per second, the old cluster's log cannot get that far within three months. */
#define RESTORED_LOG_GAP UINT64_C(1000000000000)
/* A gateway's id of a history row is an int64: the log index times this factor, plus the row's
 * position in its entry. No entry has that many rows. */
#define HISTORY_IDS_PER_LOG_ENTRY 100000
/* The highest index above which a recovery may start its log. It leaves room for RESTORED_LOG_GAP,
 * and for as many entries again, before those ids overflow. */
#define LIMIT_ABOVE_INDEX UINT64_C(90000000000000)
static_assert(LIMIT_ABOVE_INDEX + 2 * RESTORED_LOG_GAP < INT64_MAX / HISTORY_IDS_PER_LOG_ENTRY,
              "history ids fit in an int64");
/* A checkpoint is removed if it has not been requested for this long. */
#define CHECKPOINT_KEPT_MS 60000
/* A snapshot is taken when the log has grown by either amount since the last snapshot. The byte
 * limit bounds the data that a restart must read, which takes about a second. At 100,000 orders per
 * second, that limit is reached in half a minute, and a snapshot costs little more than one flush.
 * The entry limit bounds the memory needed at startup, about 150 bytes per entry. */
#define SNAPSHOT_LOG_ENTRIES 200000
#define SNAPSHOT_LOG_BYTES   (UINT64_C(256) << 20)
/* No snapshot is taken while another node is fetching a checkpoint, because that node needs the log
 * entries after the checkpoint. Snapshots resume when the log reaches either of these sizes. At
 * 100,000 orders per second, that takes a minute and a half, which is enough to send 6 GiB of
 * state. */
#define HELD_LOG_BYTES         (UINT64_C(1) << 30)
#define LIMIT_HELD_LOG_ENTRIES 1000000
/* Maximum archivers for which a node retains log entries at once, within the two limits above. */
#define LIMIT_LOG_HOLDS 8
/* A ReadLog reply ends as soon as it has reached either of these limits. */
#define LIMIT_READ_LOG_BYTES   (2u << 20)
#define LIMIT_READ_LOG_ENTRIES 8192
/* Maximum calls waiting for a snapshot. */
#define LIMIT_SNAPSHOT_CALLS 16

/* ---- the disk ---- */

/* Default and maximum disk reserve. The leader refuses commands while less space is free. The
 * default covers a preallocated log segment, all write buffers, one compaction, and the data that
 * arrives between two checks. */
#define DISK_RESERVE_BYTES       (UINT64_C(512) << 20)
#define LIMIT_DISK_RESERVE_BYTES (UINT64_C(1) << 60)
/* Interval between checks of the free space, and between rounds of leadership transfer attempts by
 * a leader that is low on space. */
#define DISK_CHECK_MS    500
#define DISK_HANDOVER_MS 60000

/* ---- diagnostic log ---- */

/* Maximum bytes queued for the log file, a few thousand lines. Further lines are dropped while the
 * disk is stalled. */
#define LIMIT_LOG_WAITING_BYTES (1u << 20)

/* ---- traces ---- */

/* Spans are exported when they reach the target size, a few hundred spans. While an export is in
 * flight, new spans are queued up to the limit. */
#define TARGET_TRACE_BYTES        (64u << 10)
#define LIMIT_TRACE_WAITING_BYTES (2u << 20)
/* Maximum calls and commands of an Execute that are traced at once. Each takes about 1 kB. */
#define LIMIT_TRACED_CALLS 4096
/* Maximum length of an order command's description in a span. */
#define LIMIT_STATEMENT_BYTES 512

/* ---- digests ---- */

/* Nodes compare the digests of their states at this interval of log indexes. Under load, that is a
 * few small messages per second. Each node keeps its last DIGEST_NOTES digests, so that nodes that
 * are slightly apart still have an index in common. */
#define DIGEST_INTERVAL_ENTRIES 1000
#define DIGEST_NOTES            16
/* After the first digest for an index arrives, the other nodes' digests are awaited for
 * DIGEST_UPKEEPS maintenance ticks (about a second in total). A node whose digest differs is
 * notified again at the same interval, up to DIGEST_REPEATS times. */
#define DIGEST_UPKEEPS 20
#define DIGEST_REPEATS 10
/* An audit at an index that has not been applied yet waits this many maintenance ticks (30 s). A
 * leader writes at most LIMIT_AUDIT_ENTRIES empty entries to reach that index. */
#define AUDIT_WAIT_UPKEEPS  600
#define LIMIT_AUDIT_ENTRIES 1024

/* ---- the holdfast command ---- */

/* Maximum size of a CSV file of orders, of one record, and maximum number of rows. They bound the
 * cost of passing the wrong file. The rows are held in memory, at 32 bytes each. */
#define LIMIT_CSV_BYTES        (UINT64_C(1) << 30)
#define LIMIT_CSV_RECORD_BYTES (64u << 10)
#define LIMIT_CSV_ROWS         (1u << 24)
/* Limits for `replay` and `bench`: concurrent callers (equal to LIMIT_CLIENT_CALLS), commands in
 * flight across all callers (250 bytes each), and SKUs in a benchmark. */
#define LIMIT_LOAD_CALLERS  16384
#define LIMIT_LOAD_COMMANDS (1 << 20)
#define LIMIT_LOAD_SKUS     100000000
#define LIMIT_LOAD_RATE     10000000 /* commands per second */

/* ---- client library ---- */

/* The default address on which a node listens for clients, and to which clients connect. */
#define DEFAULT_CLIENT_ADDRESS "127.0.0.1:7070"
/* Maximum endpoints that a program may configure, and maximum endpoints with a connection. The
 * second limit is higher because a client also connects to leaders that nodes redirect it to,
 * and to nodes whose status it requests. */
#define LIMIT_CLIENT_GIVEN_ENDPOINTS 16
#define LIMIT_CLIENT_ENDPOINTS       32
/* Maximum watches of one client. They share a connection with its calls. */
#define LIMIT_CLIENT_WATCHES    256
#define LIMIT_CLIENT_BACKOFF_MS 60000
#define DEFAULT_BACKOFF_MIN_MS  10
#define DEFAULT_BACKOFF_MAX_MS  500
/* A failed endpoint is avoided for this long if another is available. The time doubles with each
 * further failure, up to the maximum. */
#define CLIENT_SUSPECT_MIN_MS 100
#define CLIENT_SUSPECT_MAX_MS 10000

static_assert(LIMIT_NODES < LIMIT_PEERS_KNOWN, "the peer table must hold every member");
static_assert(LIMIT_CLIENT_GIVEN_ENDPOINTS < LIMIT_CLIENT_ENDPOINTS,
              "the endpoint table must have spare slots for leader hints");
static_assert(LIMIT_MESSAGE_BYTES < LIMIT_ENTRY_BYTES, "an Execute must fit an entry");
static_assert(TARGET_ENTRY_BYTES < LIMIT_ENTRY_BYTES, "the target lies below the limit");
static_assert(LIMIT_PEER_FRAME_BYTES < LIMIT_PEER_SEND_BYTES, "a frame must fit the queue");
static_assert(LIMIT_APPEND_ENTRIES * 32u < LIMIT_PEER_HEADER_BYTES, "entries must fit a header");
static_assert(LIMIT_APPEND_BYTES + LIMIT_ENTRY_BYTES + LIMIT_PEER_HEADER_BYTES <
                  LIMIT_PEER_FRAME_BYTES,
              "entries and their header must fit a frame");
static_assert(LIMIT_ADDRESS_BYTES + LIMIT_PEER_REASON_BYTES + 256u < LIMIT_PEER_HELLO_BYTES,
              "a hello and a refusal must fit a handshake frame");
static_assert(PEER_BACKOFF_LAST_MS <= PEER_STABLE_MS,
              "a connection must outlast the longest backoff to count as stable");
static_assert(LIMIT_NODES * (LIMIT_ADDRESS_BYTES + 16) + 32 <= LIMIT_CONFIGURATION_BYTES,
              "a full configuration must fit");
static_assert(LIMIT_CHECKPOINT_FILES * (LIMIT_CHECKPOINT_NAME_BYTES + 32u) < LIMIT_PEER_FRAME_BYTES,
              "a checkpoint's list must fit a frame");
static_assert(LIMIT_CHECKPOINT_PART_BYTES + LIMIT_PEER_HEADER_BYTES < LIMIT_PEER_FRAME_BYTES,
              "a part of a checkpoint must fit a frame");
static_assert(UINT64_C(1000) * LIMIT_CHECKPOINT_PART_BYTES * LIMIT_CHECKPOINT_READERS <
                  MIN_SNAPSHOT_RATE_BYTES * CHECKPOINT_ASK_MS * LIMIT_CHECKPOINT_ASKS / 2,
              "each reader's part must be sent before its request times out");
static_assert(CHECKPOINT_ASK_MS < PEER_BULK_IDLE_MS, "a fetch keeps its connection");
static_assert(LIMIT_ENTRY_BYTES < LIMIT_LOG_BATCH_BYTES, "an entry must fit a batch");
static_assert(LIMIT_LOG_BATCH_BYTES < LOG_SEGMENT_BYTES, "a batch must fit a segment");
static_assert(LOG_SEGMENT_BYTES <= LIMIT_LOG_SEGMENT_BYTES, "our own segments must be readable");
static_assert(LIMIT_MESSAGE_BYTES < LIMIT_WAITING_BYTES, "a command must fit the queue");
static_assert(LIMIT_MESSAGE_BYTES < LIMIT_WAITING_READ_BYTES, "a read must fit the queue");
static_assert(LIMIT_REPLY_BYTES < LIMIT_CALL_BYTES, "a reply must fit what is held");
static_assert(LIMIT_MESSAGE_BYTES < LIMIT_CLIENT_CALL_BYTES, "a request must fit what is held");
static_assert(LIMIT_FORWARDED_CALLS <= LIMIT_CALLS / 2, "followers must not fill the leader");
static_assert(LIMIT_CALLS <= LIMIT_STREAM_RESETS_BURST, "all calls may expire at once");
static_assert(TARGET_INFLIGHT_ENTRIES < LIMIT_INFLIGHT_ENTRIES, "room for the barrier");
static_assert(LIMIT_INFLIGHT_ENTRIES < LIMIT_RAFT_INFLIGHT_ENTRIES, "we stop before libraft does");
static_assert(LIMIT_APPEND_BYTES <= LIMIT_APPEND_ITERATION_BYTES &&
                  LIMIT_APPEND_ITERATION_BYTES + LIMIT_ENTRY_BYTES < LIMIT_PEER_SEND_BYTES,
              "the frames of one event-loop iteration must fit the queue");
static_assert(2 * LIMIT_RAFT_INFLIGHT_ENTRIES <= SNAPSHOT_TRAILING_ENTRIES,
              "a follower that lags slightly must not need a snapshot (Raft rule 12)");
static_assert(LIMIT_PROMOTION_LAG <= SNAPSHOT_TRAILING_ENTRIES &&
                  LIMIT_TRANSFER_LAG <= SNAPSHOT_TRAILING_ENTRIES,
              "a node within these lags must be able to catch up from the log");
static_assert(UINT64_C(2) * LOG_SEGMENT_BYTES <= SNAPSHOT_LOG_BYTES,
              "a snapshot must free whole segments");
static_assert(SNAPSHOT_LOG_ENTRIES < LIMIT_HELD_LOG_ENTRIES && SNAPSHOT_LOG_BYTES < HELD_LOG_BYTES,
              "a held log must be able to grow beyond the snapshot threshold");
static_assert(CHECKPOINT_ASK_MS * LIMIT_CHECKPOINT_ASKS < CHECKPOINT_KEPT_MS &&
                  CHECKPOINT_KEPT_MS < STAGING_KEPT_MS,
              "a checkpoint must outlive the requests for it, and staged files the checkpoint");
static_assert(DISK_RESERVE_BYTES >=
                  LOG_SEGMENT_BYTES + STATE_WRITE_BUFFERS * STATE_WRITE_BUFFER_BYTES,
              "the reserve must hold a log segment and the write buffers");
static_assert(CLOCK_ASK_SOON_MS < CLOCK_ASK_MS &&
                  CLOCK_ASK_MS + LIMIT_CLOCK_ROUND_MS < LIMIT_CLOCK_AGE_MS,
              "a clock reading must stay valid until the next one can arrive");
static_assert(LIMIT_CLOCK_SKEW_MS < LIMIT_CLOCK_STEP_MS,
              "tolerated clock skew must not count as a step");
static_assert(LIMIT_UNSYNCED_BYTES + LIMIT_PEER_FRAME_BYTES <= LIMIT_LOG_TAIL_BYTES &&
                  LIMIT_INFLIGHT_BYTES + LIMIT_ENTRY_BYTES <= LIMIT_LOG_TAIL_BYTES,
              "unsynced entries must fit the in-memory tail, which is their only copy");
static_assert(LIMIT_UNSYNCED_ENTRIES + LIMIT_APPEND_ENTRIES <= LIMIT_LOG_TAIL_ENTRIES,
              "unsynced entries must fit the in-memory tail, which is their only copy");
static_assert(LIMIT_INFLIGHT_ENTRIES < LIMIT_LOG_WRITES, "a leader's writes must fit the queue");

/* ---- gateway ---- */

#define DEFAULT_GATEWAY_ADDRESS "127.0.0.1:7060"
/* Maximum duration of a call, because no shop waits longer. A caller may set a shorter deadline. */
#define GATEWAY_CALL_TIMEOUT_MS 10000
/* Interval and timeout of the probe that checks whether the cluster responds. */
#define GATEWAY_PROBE_MS 1000
/* Time that calls in progress may take to finish during shutdown. */
#define GATEWAY_DRAIN_MS 10000
/* Maximum calls that are queued for, or running in, the thread pool, and the size of that pool. */
#define LIMIT_GATEWAY_POOL_CALLS 1024
#define GATEWAY_THREADS          "64"
#define GATEWAY_OWN_DESCRIPTORS  64
#define LIMIT_METHOD_PATH_BYTES  96
/* A requested page of history must lie within this many of the most recent changes. */
#define LIMIT_SHOP_HISTORY_ROWS 100000
/* Maximum stock levels that are counted for a paginated list. */
#define LIMIT_SHOP_LIST_ROWS 100000
/* When a shop asks to clean up expired holds, the gateway returns the number of holds that expired
 * within the last SHOP_EXPIRED_LATELY_MS. To count them, it examines at most SHOP_EXPIRED_PARTS
 * pages of recent changes, each with LIMIT_PAGE_ROWS rows. */
#define SHOP_EXPIRED_LATELY_MS 3600000
#define SHOP_EXPIRED_PARTS     20

/* Default name of the gateway's exchange. With Kafka, it is the prefix of the topics. */
#define DEFAULT_EXCHANGE "holdfast"
/* Maximum rows in the file that defines a shop's events. */
#define LIMIT_EVENT_ROWS 200
/* Maximum messages combined into one request. No more are added once they reach
 * EVENT_BATCH_BYTES. */
#define EVENT_BATCH       1000
#define EVENT_BATCH_BYTES (1u << 20)
/* Timeout of one attempt to execute a batch. Heartbeats go to the broker between attempts. */
#define EVENT_CALL_TIMEOUT_MS 5000
/* Maximum changes published between two saved positions. */
#define FEED_BATCH 1000
/* Interval at which a thread that waits for the broker checks whether it should stop. */
#define BROKER_POLL_MS 200
/* Timeout for a response from the broker. */
#define BROKER_TIMEOUT_MS 10000
/* Heartbeat interval. Each side considers the other dead after two intervals of silence. */
#define BROKER_HEARTBEAT_S 20
/* Range of the delay between attempts to connect to the broker. */
#define BROKER_PAUSE_MIN_MS 100
#define BROKER_PAUSE_MAX_MS 5000

static_assert(EVENT_CALL_TIMEOUT_MS < 1000 * BROKER_HEARTBEAT_S,
              "a call to the cluster must end before the broker's heartbeat times out");

#endif
