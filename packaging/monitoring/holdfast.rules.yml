# Prometheus alerting rules for a Holdfast cluster.
# Each description says what to do, and `runbook` names the section of the manual that has the procedure.
# severity: critical pages the on-call engineer; warning can wait until the next working day.
groups:
  - name: holdfast
    rules:
      # ---- nodes ----
      - alert: HoldfastNodeDown
        expr: up{job="holdfast"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is down"
          description: >-
            The cluster stays available while a majority of its voters is up. Check the last line of the node's log for
            the cause. If the machine is lost, replace the node.
          runbook: docs/operating/troubleshooting.md#a-node-does-not-start

      - alert: HoldfastGatewayDown
        expr: up{job="holdfast-gateway"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "gateway {{ $labels.instance }} is down"
          description: >-
            Clients fail over to the other gateways, if there are any. Start the gateway.

      - alert: HoldfastJobAbsent
        # With service discovery, a pod that is gone has no `up` series. Silent for a job that never had a target.
        expr: group by (job) (last_over_time(up{job=~"holdfast(-gateway|-archive)?"}[7d])) unless on (job) up
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "all targets of {{ $labels.job }} have disappeared"
          description: >-
            No other alert can fire for this job. Look for pods that are pending or were deleted. If you retired the
            job, silence the alert for a week.

      - alert: HoldfastVoterSilent
        # A voter that has never contacted the leader has no silence series.
        expr: >-
          group by (job, member) (
          (holdfast_member_voter == 1 and on (job, instance) holdfast_raft_leader == 1)
          unless holdfast_member_silence_seconds < 10)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "voter {{ $labels.member }} does not answer the leader"
          description: >-
            The cluster tolerates one failure less. Start the voter, fix its network, or replace it.
          runbook: docs/operating/membership.md#replacing-a-node

      - alert: HoldfastNodeRunsTwice
        expr: holdfast_duplicate_node == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has seen two processes with one node id"
          description: "holdfast cluster status shows both addresses. Stop the copy, and keep it from restarting."
          runbook: docs/operating/membership.md#node-ids

      - alert: HoldfastNoLeader
        expr: sum by (job) (holdfast_raft_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "the cluster has no leader and cannot accept writes"
          description: >-
            An election needs a majority of the voters. Look for nodes that are down or cannot reach each other.
          runbook: docs/operating/troubleshooting.md#the-cluster-has-no-leader

      - alert: HoldfastSplitBrain
        expr: holdfast_split_brain == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is in contact with another running cluster of the same history"
          description: >-
            Both clusters can sell the same units. `holdfast cluster status` names the other one. Stop one of them.
          runbook: docs/operating/disaster-recovery.md#fencing-the-old-cluster

      - alert: HoldfastSeveralClusters
        expr: >-
          count by (job) (count by (job, cluster) (holdfast_build_info)) > 1
          or sum by (job) (holdfast_raft_leader) > 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "the nodes of {{ $labels.job }} form more than one cluster"
          description: >-
            Each cluster can sell the same units. This happens if a backup is restored on several nodes, or if an old
            cluster comes back after a recovery. Keep one cluster, and stop the others. Then add their nodes to it with
            empty directories.
          runbook: docs/operating/disaster-recovery.md#fencing-the-old-cluster

      - alert: HoldfastNotServing
        expr: holdfast_serving == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running but not serving"
          description: >-
            The node has no leader, or is still applying its log. Run holdfast cluster status to see which.

      - alert: HoldfastCommandsFail
        # Read-only mode and low disk space have their own alerts.
        expr: >-
          holdfast_raft_leader == 1 and holdfast_accepts_commands == 0
          unless (holdfast_read_only == 1 or holdfast_refuses_commands == 1)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is the leader, but executes no commands"
          description: "Orders fail or wait. Run holdfast cluster status for the reason."
          runbook: docs/operating/troubleshooting.md#there-is-a-leader-but-orders-fail

      - alert: HoldfastClientPortUnreachable
        expr: holdfast_unreachable_client_ports > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the client port of another voter"
          description: >-
            It cannot forward commands while that voter leads. Run holdfast cluster status, and check the firewall,
            advertise-client and server-cert.

      - alert: HoldfastElections
        expr: max by (job) (changes(holdfast_raft_term[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} elections in 15 minutes"
          description: >-
            Each election stops writes for up to a second. Look for a leader that keeps restarting, or for network or
            host stalls longer than the election timeout.
          runbook: docs/operating/troubleshooting.md#the-leader-changes-often

      - alert: HoldfastMemberLags
        # A member that lacks more entries than were written in five minutes lacks one that is older than that.
        expr: >-
          holdfast_member_lag_entries > 100000
          or holdfast_member_lag_entries > ignoring (member) group_left ()
          clamp_min(holdfast_raft_last_index - holdfast_raft_last_index offset 5m, 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "node {{ $labels.member }} is {{ $value }} entries behind"
          description: >-
            The node is down, or its disk or network is too slow. Fault tolerance is reduced until it catches up. Check
            its disk and bandwidth.
          runbook: docs/operating/disks.md#slow-disks

      - alert: HoldfastEvenVoters
        # As the leader sees it. The delay leaves time to replace a node.
        expr: >-
          sum by (job) (holdfast_member_voter and on (job, instance) holdfast_raft_leader == 1) % 2 == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the cluster has an even number of voters"
          description: >-
            Two voters tolerate no failure, and four only one. Promote a standby with holdfast cluster promote, or add a
            node.
          runbook: docs/operating/membership.md

      # ---- disks ----
      - alert: HoldfastDiskStalled
        expr: holdfast_disk_stalled_seconds > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "the log or the state of {{ $labels.instance }} has been stalled for {{ $value | humanizeDuration }}"
          description: >-
            The node cannot lead, and with a stalled log it does not count toward the quorum. Check its volume and the
            kernel log. Restart no other voter meanwhile.
          runbook: docs/operating/disks.md#slow-disks

      - alert: HoldfastDiskSlow
        expr: increase(holdfast_disk_resignations_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gave up leadership because its disk was slow or its machine paused"
          description: >-
            Check the node's volume and its machine. The alert clears after an hour.
          runbook: docs/operating/disks.md#slow-disks

      - alert: HoldfastRefusesCommands
        expr: holdfast_refuses_commands == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} rejects commands, or would as leader"
          description: >-
            Its disk is nearly full, or the other nodes cannot reach it. Run holdfast cluster status for the reason.
            Then free disk space, or correct its address.
          runbook: docs/operating/disks.md#low-disk-space

      - alert: HoldfastDiskFillsUp
        # The one-day prediction needs at least an hour of data.
        expr: >-
          holdfast_disk_free_bytes < 2 * holdfast_disk_reserve_bytes
          or (predict_linear(holdfast_disk_free_bytes[6h], 86400) < holdfast_disk_reserve_bytes and holdfast_disk_free_bytes offset 1h > 0)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of disk space"
          description: >-
            Free space is {{ $value | humanize1024 }}B now, or is predicted to be within a day. Below the disk reserve,
            the node rejects commands. Add disk space, or set a history retention.
          runbook: docs/operating/settings.md#history-retention

      # ---- certificates ----
      # The share of the lifetime keeps short-lived certificates quiet while they are renewed on schedule.
      - alert: HoldfastCertificateExpiresSoon
        expr: >-
          holdfast_certificate_expiry_timestamp_seconds - time() < clamp_max(
          (holdfast_certificate_expiry_timestamp_seconds - holdfast_certificate_start_timestamp_seconds) / 5,
          30 * 86400)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.certificate }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Replace the file. The new certificate is used without a restart."
          runbook: docs/operating/security.md#renewing-certificates

      - alert: HoldfastCertificateExpiring
        expr: >-
          holdfast_certificate_expiry_timestamp_seconds - time() < clamp_max(
          (holdfast_certificate_expiry_timestamp_seconds - holdfast_certificate_start_timestamp_seconds) / 10,
          7 * 86400)
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.certificate }} of {{ $labels.instance }} is about to expire, or has expired"
          description: "After its expiry, new connections fail while open ones keep working. Replace the file now."
          runbook: docs/operating/security.md#renewing-certificates

      # ---- the state ----
      - alert: HoldfastClockWrong
        expr: holdfast_clock_wrong == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ $labels.instance }} is wrong"
          description: >-
            A three-node cluster tolerates one wrong clock, but not two. Correct the clock and check that NTP is
            running. No restart is needed.
          runbook: docs/operating/monitoring.md#clocks

      - alert: HoldfastLedgerTimeWrong
        expr: max by (job) (abs(holdfast_ledger_time_offset_seconds)) > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "ledger time differs from the voters' clocks by {{ $value | humanizeDuration }}"
          description: >-
            If the clocks are wrong, correct them now: ledger time follows a forward step after 15 minutes. If they are
            right, run `holdfast cluster confirm-time`.
          runbook: docs/operating/monitoring.md#clocks

      - alert: HoldfastDiskDamaged
        expr: holdfast_damage_info == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.file }} on {{ $labels.instance }} is damaged and not repaired yet"
          description: "{{ $labels.message }}. Run holdfast cluster status to see the state of the repair."
          runbook: docs/operating/repair.md#detecting-damage

      - alert: HoldfastWrongRecords
        expr: holdfast_digest_mismatch == 1 or increase(holdfast_digest_mismatches_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found that its records do not match their digest"
          description: >-
            The node repairs itself if another member is sound. If it was ever the leader, it may have sold units
            twice. Run holdfast cluster verify, and reconcile your orders.
          runbook: docs/operating/repair.md#wrong-records

      - alert: HoldfastDamageRepaired
        expr: increase(holdfast_damage_repaired_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} no longer reports damage in its {{ $labels.kind }}"
          description: >-
            The disk may be failing, so check the kernel log and the disk's health. The damage event in the node's log
            names the file. For log-tail, the node has caught up with the leader. Writes may still be lost if another
            node has run with --accept-log-loss or on an older copy of its directory.

      # A restart resets the gauge, and must not hide the alert at once.
      - alert: HoldfastOrdersMayBeLost
        expr: max_over_time(holdfast_possible_loss[1h]) == 1
        labels: {severity: critical}
        annotations:
          summary: "acknowledged orders may be lost: {{ $labels.instance }} has voted on an older copy of its directory"
          description: >-
            Look for them in the archive, and keep the directory of any node that exits with a log conflict. When this
            node has caught up with the leader, restart it. The alert clears an hour later.
          runbook: docs/operating/disks.md#listing-lost-orders

      - alert: HoldfastScrubOverdue
        expr: >-
          time() - (holdfast_scrub_timestamp_seconds > 0) > 3 * (holdfast_scrub_interval_seconds > 0)
          or time() - (holdfast_digest_audit_timestamp_seconds > 0) > 3 * (holdfast_scrub_interval_seconds > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the scrubber of {{ $labels.instance }} has not completed a pass or an audit for three intervals"
          description: "Damage may go unnoticed. Look for scrub warnings in the node's log, or raise scrub-rate."
          runbook: docs/operating/repair.md#detecting-damage

      - alert: HoldfastStatesDiffer
        expr: holdfast_states_differ == 1
        labels: {severity: critical}
        annotations:
          summary: "the nodes' states differ, and no majority agrees"
          description: "The cluster cannot determine which state is correct. Run holdfast cluster verify."
          runbook: docs/operating/repair.md#diverged-state

      - alert: HoldfastAuditFailed
        expr: holdfast_audit_violations > 0
        labels: {severity: critical}
        annotations:
          summary: "the state of {{ $labels.instance }} has {{ $value }} invariant violations"
          description: "The node may report wrong stock levels. Run holdfast cluster verify to list the violations."
          runbook: docs/operating/repair.md#diverged-state

      - alert: HoldfastStockOvercommitted
        expr: max by (job) (increase(holdfast_stock_changes_total{kind="OVERCOMMITTED"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "more units are reserved than are sellable"
          description: >-
            Causes include a count, a feed, damage, a forced sale, and a lot that expired or was recalled. List the SKUs
            with holdfast stock list --overcommitted, and their orders with holdfast order list --sku SKU. Then restock
            or cancel. The alert clears after an hour.

      - alert: HoldfastUnusualMovement
        expr: max by (job) (increase(holdfast_stock_changes_total{kind="UNUSUAL"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "a loss or correction of stock was unusually large"
          description: >-
            It exceeded the settings unusual_units and unusual_percent, and was applied. Its history row is followed by
            an UNUSUAL row, which names the SKU and the actor. Check it with the actor. The alert clears after an hour.
          runbook: docs/guides/adjustments.md#watch-for-unusual-changes
      - alert: HoldfastBlockedLotSold
        expr: max by (job) (increase(holdfast_stock_changes_total{kind="BLOCKED_SALE"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "a forced sale took units of a recalled or expired lot"
          description: >-
            The goods may have reached a customer. The sale's history row is followed by a BLOCKED_SALE row, which names
            the order and the lots. Contact the customer, and take the lot off the shelf. The alert clears after an
            hour.
      # A delivery that is booked after its first sales causes a short one.
      - alert: HoldfastShortfall
        expr: max by (job) (holdfast_stock_shortfall_levels) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} stock levels have a shortfall"
          description: >-
            More units have left than were on the books. Book the missing deliveries, or count the stock. Find the stock
            levels by `shortfall` in holdfast stock list -o json.
          runbook: docs/concepts/observations.md

      # What is normal differs between shops: adjust the shares in the next three alerts.
      - alert: HoldfastManySoldOut
        expr: >-
          max by (job) (holdfast_stock_levels{state="sold_out"} >= 10)
          / max by (job) (sum without (state) (holdfast_stock_levels)) > 0.2
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the stock levels are sold out"
          description: >-
            List them with holdfast stock list --low. Check that deliveries and feeds are being booked. Retire SKUs that
            you no longer sell.

      - alert: HoldfastManyLow
        expr: >-
          max by (job) (holdfast_stock_levels{state="low"} >= 10)
          / max by (job) (sum without (state) (holdfast_stock_levels)) > 0.3
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the stock levels are low"
          description: "holdfast report reorder suggests what to order."
          runbook: docs/guides/reports.md#reorder

      - alert: HoldfastHoldsExpire
        expr: >-
          max by (job) (increase(holdfast_stock_units_total{kind="EXPIRE"}[1h]) >= 100)
          / max by (job) (increase(holdfast_stock_units_total{kind="RESERVE"}[1h])) > 0.5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "most reserved units expire instead of being sold or released"
          description: "Payments may be failing, or holds may be too short. holdfast report rates lists the SKUs."

      - alert: HoldfastHistoryWaits
        expr: holdfast_history_waits == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "expired history cannot be purged because it has not been exported"
          description: >-
            Disk usage keeps growing. Run holdfast export history, or change the setting history_awaits_export.
          runbook: docs/operating/settings.md#history-retention

      - alert: HoldfastReadOnly
        expr: max by (job) (holdfast_read_only) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the ledger has been read-only for an hour"
          description: >-
            The read_only setting may have been left on by mistake. Run holdfast cluster status to see who set it and
            why. End it with holdfast settings read_only=no.
          runbook: docs/operating/settings.md#read-only-mode

      # ---- load ----
      - alert: HoldfastOverloaded
        expr: rate(holdfast_calls_overloaded_total[5m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is rejecting calls because it is overloaded"
          description: >-
            The load exceeds the node's capacity, or its disk is nearly full. Clients back off and retry. Check the disk
            space, then reduce the load. A caller's own rate limit does not raise this alert.
          runbook: docs/operating/troubleshooting.md#requests-are-slow-or-rejected

      - alert: HoldfastQueueTimeouts
        expr: increase(holdfast_queue_timeouts_total[10m]) > 20
        labels: {severity: warning}
        annotations:
          summary: "calls time out in the command queue of {{ $labels.instance }}"
          description: >-
            Commands arrive faster than the leader executes them. Limit the callers' calls in flight. A pause of the
            leader can cause this too. The alert clears after ten minutes.
          runbook: docs/guides/flash-sale.md#beyond-capacity

      - alert: HoldfastApplyBacklog
        expr: holdfast_apply_backlog_entries > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a backlog of {{ $value }} unapplied entries"
          description: >-
            If it becomes the leader, orders wait until it has applied them. Compare its processor and disk with those
            of the other nodes.
          runbook: docs/operating/disks.md#slow-disks

      - alert: HoldfastManyConnections
        expr: holdfast_connections / holdfast_connections_limit >= 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its client connections"
          description: >-
            At the limit, it refuses new callers and health checks. Look for a client that leaks connections, and check
            the limit on open files. If holdfast_connections_limit is below 4,096, raise that limit (ulimit -Hn).

      # Only statuses that a server causes. Refused commands, invalid requests and overload do not count.
      - alert: HoldfastErrorRate
        expr: >-
          (sum by (job) (rate(holdfast_call_duration_seconds_count{
          status=~"UNAVAILABLE|UNKNOWN|INTERNAL|DEADLINE_EXCEEDED|DATA_LOSS"}[5m])) > 0.05)
          / sum by (job) (rate(holdfast_call_duration_seconds_count[5m])) > 0.05
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls to {{ $labels.job }} fail"
          description: "The dashboard shows the statuses and instances. Run holdfast cluster status, and read the logs."

      # Not a share of all calls, because a storefront's reads would hide a checkout whose token has expired.
      # Reads without permission are normal: the console tries them to find out what a user may see.
      - alert: HoldfastCallsDenied
        expr: >-
          sum by (job, status) (rate(holdfast_calls_denied_total{status="UNAUTHENTICATED"}[5m])
          or rate(holdfast_calls_denied_total{kind="command"}[5m])) > 0.01
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "calls to {{ $labels.job }} keep failing with {{ $labels.status }}"
          description: >-
            A client's token may have expired, or its user may lack a role. The audit log has the client's address and
            the reason, and holdfast user list shows when tokens expire. Give the client a new token or the missing
            role.
          runbook: docs/operating/security.md#audit-log

      - alert: HoldfastSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, le) (rate(
          holdfast_call_duration_seconds_bucket{method=~"holdfast.v1.Ledger/(Reserve|DeductNow|Deduct|Release|Execute)", status="OK"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "p99 order latency is {{ $value }} s"
          description: >-
            Write latency depends on the disks of a majority of the voters. Check the Raft log write latency and Event
            loop panels.
          runbook: docs/operating/troubleshooting.md#requests-are-slow-or-rejected

      - alert: HoldfastLoopFull
        expr: rate(holdfast_loop_cpu_seconds_total[5m]) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the event loop of {{ $labels.instance }} is nearly saturated"
          description: >-
            One thread handles all calls on a node. Send reads to the other nodes, or batch commands with Execute.
            Otherwise, use a faster processor.

      # ---- gateways ----
      - alert: HoldfastGatewayCutOff
        expr: holdfast_gateway_cluster_answers == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "gateway {{ $labels.instance }} cannot reach the cluster"
          description: >-
            Check that a majority of the nodes is running and that --endpoints lists their client addresses.

      - alert: HoldfastGatewayWithoutBroker
        expr: holdfast_gateway_broker_connected == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "gateway {{ $labels.instance }} is disconnected from the message broker"
          description: >-
            Incoming events wait in the broker. Stock changes are published after the gateway reconnects. The gateway's
            log has the cause.
          runbook: docs/guides/brokers.md

      - alert: HoldfastGatewayNotConsuming
        expr: holdfast_gateway_consuming == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "gateway {{ $labels.instance }} is not consuming events"
          description: "Orders wait in the broker unless another gateway takes them. The gateway's log has the cause."
          runbook: docs/guides/brokers.md#monitoring

      - alert: HoldfastChangesNotPublished
        # One gateway publishes at a time. The others report 0.
        expr: max by (job) (holdfast_gateway_publishing) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "no gateway is publishing stock changes"
          description: >-
            Consumers of the change feed have stale stock levels. The gateways' logs have the cause. The feed catches up
            afterwards.

      - alert: HoldfastChangeFeedGap
        expr: holdfast_gateway_last_gap_timestamp_seconds > 0 and time() - holdfast_gateway_last_gap_timestamp_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: "gateway {{ $labels.instance }} found a gap in the change feed"
          description: >-
            It continued with the oldest change that the ledger keeps. Consumers should reload their stock levels. The
            alert clears after an hour.
          runbook: docs/guides/brokers.md#gaps

      # A gateway usually finds the loss before its first scrape, where increase() cannot see it.
      - alert: HoldfastEventsDeleted
        expr: >-
          increase(holdfast_gateway_deleted_events_total[1h]) > 0
          or (holdfast_gateway_deleted_events_total > 0 and time() - process_start_time_seconds < 3600)
        labels: {severity: critical}
        annotations:
          summary: "the broker deleted events before gateway {{ $labels.instance }} read them"
          description: >-
            Their orders are missing from the ledger. The gateway's log has the topic and the number. Send the events
            again, and raise the broker's retention.

      - alert: HoldfastUnreadableEvents
        expr: sum by (job) (increase(holdfast_gateway_unreadable_events_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "the gateway received events that it cannot parse"
          description: >-
            The events were not applied, so stock levels may differ from what their sender expects. They are in the
            queue holdfast.unreadable, each with the reason.
          runbook: docs/guides/brokers.md

      - alert: HoldfastExpiryChecksFail
        expr: >-
          sum by (job) (rate(holdfast_gateway_expiry_checks_total{outcome=~"auto_extended|given_up|missed"}[5m])) > 0
          or min by (job) (holdfast_gateway_expiry_scan_failing) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "holds are about to expire without an answer from the order service"
          description: "Paid orders may lose their stock. The log events expiry_check and expiry_scan have the cause."
          runbook: docs/guides/gateway.md#ask-the-order-service-before-a-hold-expires

      # A gateway usually finds these at its start, before its first scrape.
      - alert: HoldfastPaidOrderLost
        expr: >-
          increase(holdfast_gateway_lost_orders_total[1h]) > 0
          or (holdfast_gateway_lost_orders_total > 0 and time() - process_start_time_seconds < 3600)
        labels: {severity: critical}
        annotations:
          summary: "gateway {{ $labels.instance }} found a paid order whose hold has expired, and which has no units"
          description: >-
            The log event `paid order lost` or `paid order left expired` has the order. Check first whether the shop has
            refunded or served it. To deliver it, restock if necessary, and run holdfast order confirm ORDER
            --reacquire. To refund it, first make your order service answer its expiry check with `release`, or the
            gateway may still confirm it.

      - alert: HoldfastReleasedOrderPaid
        expr: >-
          increase(holdfast_gateway_paid_released_orders_total[1h]) > 0
          or (holdfast_gateway_paid_released_orders_total > 0 and time() - process_start_time_seconds < 3600)
        labels: {severity: warning}
        annotations:
          summary: "gateway {{ $labels.instance }} received a payment for an order that had been released as unpaid"
          description: >-
            A timeout may have overtaken the payment. The log event `released order paid` has the order. Unless the shop
            has cancelled it, run holdfast order confirm ORDER --reacquire, or refund it. Send timeouts only for unpaid
            orders.
          runbook: docs/guides/brokers.md#incoming-events

      - alert: HoldfastCancelledOrderSold
        expr: >-
          increase(holdfast_gateway_sold_cancelled_orders_total[1h]) > 0
          or (holdfast_gateway_sold_cancelled_orders_total > 0 and time() - process_start_time_seconds < 3600)
        labels: {severity: warning}
        annotations:
          summary: "gateway {{ $labels.instance }} found a cancelled order that is sold after a late check"
          description: "Return the units that have not shipped. The log event `cancelled order sold` has the order."

      - alert: HoldfastLateChecksAbandoned
        expr: increase(holdfast_gateway_expiry_abandoned_late_checks_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "gateway {{ $labels.instance }} could not find out whether expired holds were paid"
          description: >-
            The log event late_check has the orders and the cause. Check whether those orders were paid.

      - alert: HoldfastEventLinesDiffer
        expr: >-
          increase(holdfast_gateway_mismatched_events_total[1h]) > 0
          or (holdfast_gateway_mismatched_events_total > 0 and time() - process_start_time_seconds < 3600)
        labels: {severity: warning}
        annotations:
          summary: "gateway {{ $labels.instance }} received a cancellation or payment whose lines differ from its order"
          description: >-
            The log event `lines differ` has the order. Correct that order.
          runbook: docs/reference/brokers.md#lines-of-cancellations-and-payments

      # ---- backups and the archive ----
      - alert: HoldfastArchiverDown
        expr: up{job="holdfast-archive"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the archiver {{ $labels.instance }} is down"
          description: >-
            New writes are not archived. The nodes retain the log for it only up to held-log-bytes. Start the archiver
            before they trim it.
          runbook: docs/operating/archive.md

      - alert: HoldfastArchiveLags
        expr: holdfast_archive_lag_seconds > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the archive is {{ $value | humanizeDuration }} behind"
          description: >-
            A disaster now would lose that much. The log of {{ $labels.instance }} has the cause: the destination or the
            cluster is unavailable, or a base backup is in progress after a gap.

      - alert: HoldfastArchiveGap
        # An archiver that was down usually finds the gap before its first scrape.
        expr: >-
          increase(holdfast_archive_gaps_total[1h]) > 0
          or (holdfast_archive_gaps_total > 0 unless holdfast_archive_gaps_total offset 1h)
        labels: {severity: warning}
        annotations:
          summary: "the archive of {{ $labels.instance }} has a new gap"
          description: >-
            Times within the gap cannot be restored; holdfast archive list shows them. Later ones can. Raise
            held-log-bytes. The alert clears after an hour.
          runbook: docs/operating/archive.md#failures

      - alert: HoldfastArchiveDamaged
        # An archiver may find the damage before its first scrape.
        expr: >-
          increase(holdfast_archive_damage_total[1h]) > 0
          or (holdfast_archive_damage_total > 0 unless holdfast_archive_damage_total offset 1h)
        labels: {severity: critical}
        annotations:
          summary: "the archiver {{ $labels.instance }} has found missing or damaged data"
          description: >-
            Its log says whether the damage is in the archive or on a node. Run holdfast archive check for the archive,
            or holdfast cluster verify for a node.
          runbook: docs/operating/archive.md#checking-an-archive

      - alert: HoldfastArchiveDiverged
        expr: holdfast_archive_diverged == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "a restore would not use the timeline that {{ $labels.instance }} archives"
          description: >-
            Find the timeline that is out of service with holdfast archive list, and run holdfast archive abandon. Then
            stop that timeline's cluster.
          runbook: docs/operating/archive.md#diverged-timelines

      - alert: HoldfastArchiveNotPruned
        expr: increase(holdfast_archive_errors_total{task="prune"}[30m]) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot prune its archive"
          description: "The archive keeps growing. It may be damaged, or --scratch may lack space. Read the archiver's log, and run holdfast archive check."
          runbook: docs/operating/archive.md#checking-an-archive

      - alert: HoldfastBaseBackupOverdue
        expr: >-
          time() - (holdfast_archive_base_backup_timestamp_seconds > 0)
          > 2 * holdfast_archive_base_backup_interval_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the archive's latest base backup is {{ $value | humanizeDuration }} old"
          description: "A restore has more log to replay. The log of {{ $labels.instance }} has the cause."

      - alert: HoldfastArchiveCheckOverdue
        expr: time() - holdfast_archive_check_timestamp_seconds > 7 * 86400
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "the archive of {{ $labels.instance }} has not passed a check for over a week"
          description: "Run holdfast archive check, and schedule it weekly."
          runbook: docs/operating/archive.md#checking-an-archive

      - alert: HoldfastBackupOverdue
        # A node forgets the time when it restarts. Silent until the first backup, and if there is an archive.
        expr: >-
          time() - (max by (job) (max_over_time(holdfast_backup_timestamp_seconds[30d])) > 0) > 2 * 86400
          unless on () holdfast_archive_lag_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the last backup is {{ $value | humanizeDuration }} old"
          description: "Check the job that runs holdfast backup."
          runbook: docs/operating/backup.md

      - alert: HoldfastBackupNotValid
        # An archiver does not report its verification.
        expr: >-
          max by (job) (max_over_time(holdfast_backup_timestamp_seconds[30d]))
          > max by (job) (max_over_time(holdfast_backup_verified_timestamp_seconds[30d]))
          unless on () holdfast_archive_lag_seconds
        for: 3h
        labels: {severity: warning}
        annotations:
          summary: "the last backup was copied, but has not passed verification"
          description: "Read the output of holdfast backup. Its machine may need an upgrade to the nodes' release."
          runbook: docs/operating/backup.md

      - alert: HoldfastVerifyOverdue
        # Silent until the first verification.
        expr: time() - (max by (job) (max_over_time(holdfast_audit_timestamp_seconds[30d])) > 0) > 8 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the state was last verified {{ $value | humanizeDuration }} ago"
          description: "Run holdfast cluster verify, and schedule it weekly."
