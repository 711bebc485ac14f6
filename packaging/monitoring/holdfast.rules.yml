# Alerts of a cluster, for Prometheus. What to do for each: docs/operating/monitoring.md, Alerts.
# severity: critical is for whoever is on call, at any hour; warning for the next working day.
groups:
  - name: holdfast
    rules:
      # ---- nodes ----
      - alert: HoldfastNodeDown
        expr: up{job="holdfast"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The cluster serves as long as a majority of its voters does. The last line of the node's log says why it ended."

      - alert: HoldfastGatewayDown
        expr: up{job="holdfast-gateway"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the gateway {{ $labels.instance }} does not answer"
          description: "Callers go to the other gateways, if there are any."

      - alert: HoldfastNoLeader
        expr: sum by (job) (holdfast_raft_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "no node leads: nothing can be reserved or sold"
          description: "Without a majority of the voters nobody is elected. Look for nodes that are down, or can't reach each other."

      - alert: HoldfastNotServing
        expr: holdfast_serving == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs, and does not serve"
          description: "It finds no leader, or still applies its log."

      - alert: HoldfastElections
        expr: max by (job) (changes(holdfast_raft_term[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} elections in 15 minutes"
          description: >-
            Each stops writes for up to a second. The cause is a leader that is stopped again and again, or a network or machine that stalls for longer
            than the election timeout.

      - alert: HoldfastMemberLags
        expr: holdfast_member_lag_entries > 100000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "node {{ $labels.member }} is {{ $value }} entries behind"
          description: "Its disk or network is too slow, or it is down. Until it has caught up, it is no help when another node is lost."

      - alert: HoldfastEvenVoters
        # As the leader sees it. The delay leaves time to replace a node.
        expr: >-
          sum by (job) (holdfast_member_voter and on (job, instance) holdfast_raft_leader == 1) % 2 == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the cluster has an even number of voters"
          description: "Two voters tolerate no failure, and four only one. Promote a standby with holdfast cluster promote."

      # ---- disks ----
      - alert: HoldfastRefusesCommands
        expr: holdfast_refuses_commands == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses commands, or would if it led"
          description: "Its disk is nearly full, or no other node reaches it: holdfast cluster status says which."

      - alert: HoldfastDiskFillsUp
        # An hour must have been seen before it says anything of a day.
        expr: >-
          holdfast_disk_free_bytes < 2 * holdfast_disk_reserve_bytes
          or (predict_linear(holdfast_disk_free_bytes[6h], 86400) < holdfast_disk_reserve_bytes and holdfast_disk_free_bytes offset 1h > 0)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will have no room for commands soon"
          description: "{{ $value | humanize1024 }}B are free, or will be in a day. Below the reserve it refuses commands."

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

      - alert: HoldfastCertificateExpiring
        expr: >-
          holdfast_certificate_expiry_timestamp_seconds - time() < clamp_max(
          (holdfast_certificate_expiry_timestamp_seconds - holdfast_certificate_start_timestamp_seconds) / 10,
          7 * 86400)
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.certificate }} of {{ $labels.instance }} is about to expire, or has expired"
          description: "After its expiry, new connections fail while open ones keep working. Replace the file now."

      # ---- the state ----
      - alert: HoldfastClockWrong
        expr: holdfast_clock_wrong == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ $labels.instance }} is wrong"
          description: "One wrong clock of three does no harm, two do. Set it, and see that NTP runs."

      - alert: HoldfastDiskDamaged
        expr: holdfast_damage_info == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.file }} on {{ $labels.instance }} is damaged and not repaired yet"
          description: "{{ $labels.message }}. Run holdfast cluster status to see the state of the repair."

      - alert: HoldfastDamageRepaired
        expr: increase(holdfast_damage_repaired_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has repaired damage in its {{ $labels.kind }}"
          description: "The disk may be failing. The damage event in the node's log names the file."

      - alert: HoldfastScrubOverdue
        expr: time() - (holdfast_scrub_timestamp_seconds > 0) > 3 * (holdfast_scrub_interval_seconds > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the scrubber of {{ $labels.instance }} has not completed a pass for three intervals"
          description: "Damage may go unnoticed. Look for scrub warnings in the node's log, or raise scrub-rate."

      - alert: HoldfastStatesDiffer
        expr: holdfast_states_differ == 1
        labels: {severity: critical}
        annotations:
          summary: "the nodes' states differ, and no majority agrees"
          description: "Nobody knows which state is right. Run holdfast cluster verify."

      - alert: HoldfastAuditFailed
        expr: holdfast_audit_violations > 0
        labels: {severity: critical}
        annotations:
          summary: "the state of {{ $labels.instance }} breaks {{ $value }} rules of the ledger"
          description: "holdfast cluster verify has found it, and names them. The stock that the node tells may be wrong."

      - alert: HoldfastStockOvercommitted
        expr: max by (job) (increase(holdfast_stock_changes_total{kind="OVERCOMMITTED"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "orders hold more of a stock than there is"
          description: >-
            A stocktaking, or a SetStock with force, has found less than orders hold. holdfast stock list --overcommitted names the SKUs, holdfast order
            list --sku SKU the orders.

      - alert: HoldfastHistoryWaits
        expr: holdfast_history_waits == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "history that is too old is kept, for it was not exported"
          description: "The disk fills up with it. Run holdfast export history, or change the setting history_awaits_export."

      - alert: HoldfastReadOnly
        expr: max by (job) (holdfast_read_only) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the ledger has been read-only for an hour: nothing can be reserved or sold"
          description: "Somebody has wanted it so, and may have forgotten it. holdfast cluster status says who, and why."

      # ---- load ----
      - alert: HoldfastOverloaded
        expr: rate(holdfast_calls_overloaded_total[5m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses calls for want of room"
          description: "More comes than it can do, or its disk is nearly full. Clients try again, and wait."

      - alert: HoldfastSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, le) (rate(
          holdfast_call_duration_seconds_bucket{method=~"holdfast.v1.Ledger/(Reserve|DeductNow|Deduct|Release|Execute)", status="OK"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "one order in a hundred takes longer than {{ $value }} s"
          description: "A majority of the disks decides how fast writes are. Look at the panels Members and Loop."

      - alert: HoldfastLoopFull
        expr: rate(holdfast_loop_cpu_seconds_total[5m]) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has hardly any time left"
          description: >-
            All calls of a node are one thread's work. Reads can go to the other nodes; several commands in one Execute cost less than each by itself.

      # ---- gateways ----
      - alert: HoldfastGatewayCutOff
        expr: holdfast_gateway_cluster_answers == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the cluster does not answer the gateway {{ $labels.instance }}"
          description: "Do most of its nodes run, and does --endpoints name their client addresses?"

      - alert: HoldfastGatewayWithoutBroker
        expr: holdfast_gateway_broker_connected == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the gateway {{ $labels.instance }} has lost the message broker"
          description: "The shop's events wait there, and changes are published when it is back."

      - alert: HoldfastGatewayNotConsuming
        expr: holdfast_gateway_consuming == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the gateway {{ $labels.instance }} is not processing the shop's events"
          description: "Orders wait in the broker unless another gateway takes them. The gateway's log has the cause."

      - alert: HoldfastChangesNotPublished
        # One gateway publishes at a time. The others report 0.
        expr: max by (job) (holdfast_gateway_publishing) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "no gateway is publishing stock changes"
          description: "Consumers of the change feed have stale stock levels. The gateways' logs have the cause."

      - alert: HoldfastChangeFeedGap
        expr: holdfast_gateway_last_gap_timestamp_seconds > 0 and time() - holdfast_gateway_last_gap_timestamp_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: "the gateway {{ $labels.instance }} found a gap in the change feed"
          description: "It continued with the oldest change that the ledger keeps. Consumers should reload their stock levels."

      - alert: HoldfastUnreadableEvents
        expr: sum by (job) (increase(holdfast_gateway_unreadable_events_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "events of the shop can't be read"
          description: "They are in the queue holdfast.unreadable, each with the reason: a stock may not be as the shop believes."
