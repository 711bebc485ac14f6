# promtool test rules holdfast.rules.test.yml: what raises each alert, and what does not.
rule_files:
  - holdfast.rules.yml

evaluation_interval: 1m

tests:
  - name: certificates expire; the time is 0
    interval: 1m
    input_series:
      - {series: 'holdfast_certificate_start_timestamp_seconds{instance="31-days"}', values: "-155520000+0x1"}
      - {series: 'holdfast_certificate_expiry_timestamp_seconds{instance="31-days"}', values: "2678400+0x1"}
      - {series: 'holdfast_certificate_start_timestamp_seconds{instance="29-days"}', values: "-155520000+0x1"}
      - {series: 'holdfast_certificate_expiry_timestamp_seconds{instance="29-days"}', values: "2505600+0x1"}
      - {series: 'holdfast_certificate_start_timestamp_seconds{instance="6-days"}', values: "-155520000+0x1"}
      - {series: 'holdfast_certificate_expiry_timestamp_seconds{instance="6-days"}', values: "518400+0x1"}
      - {series: 'holdfast_certificate_start_timestamp_seconds{instance="expired"}', values: "-155520000+0x1"}
      - {series: 'holdfast_certificate_expiry_timestamp_seconds{instance="expired"}', values: "-86400+0x1"}
      - {series: 'holdfast_certificate_start_timestamp_seconds{instance="renewal-due"}', values: "-172800+0x1"}
      - {series: 'holdfast_certificate_expiry_timestamp_seconds{instance="renewal-due"}', values: "86400+0x1"}
      - {series: 'holdfast_certificate_start_timestamp_seconds{instance="renewal-missed"}', values: "-259200+0x1"}
      - {series: 'holdfast_certificate_expiry_timestamp_seconds{instance="renewal-missed"}', values: "43200+0x1"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing", alertname=~"HoldfastCertificate.*"})'
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="HoldfastCertificateExpiresSoon", instance="29-days"}', value: 1}
          - {labels: '{alertname="HoldfastCertificateExpiresSoon", instance="6-days"}', value: 1}
          - {labels: '{alertname="HoldfastCertificateExpiresSoon", instance="expired"}', value: 1}
          - {labels: '{alertname="HoldfastCertificateExpiresSoon", instance="renewal-missed"}', value: 1}
          - {labels: '{alertname="HoldfastCertificateExpiring", instance="6-days"}', value: 1}
          - {labels: '{alertname="HoldfastCertificateExpiring", instance="expired"}', value: 1}

  - name: all is well
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="a"}', values: "1x360"}
      - {series: 'holdfast_raft_leader{job="holdfast", instance="a"}', values: "1x360"}
      - {series: 'holdfast_raft_leader{job="holdfast", instance="b"}', values: "0x360"}
      - {series: 'holdfast_serving{job="holdfast", instance="a"}', values: "1x360"}
      - {series: 'holdfast_raft_term{job="holdfast", instance="a"}', values: "7x180 8x180"}
      - {series: 'holdfast_member_lag_entries{job="holdfast", instance="a", member="2"}', values: "200x360"}
      - {series: 'holdfast_refuses_commands{job="holdfast", instance="a"}', values: "0x360"}
      - {series: 'holdfast_disk_free_bytes{job="holdfast", instance="a"}', values: "100000000000-1000x360"}
      - {series: 'holdfast_disk_reserve_bytes{job="holdfast", instance="a"}', values: "536870912x360"}
      - {series: 'holdfast_clock_wrong{job="holdfast", instance="a"}', values: "0x360"}
      - {series: 'holdfast_ledger_time_offset_seconds{job="holdfast", instance="a"}', values: "59x360"}
      - {series: 'holdfast_states_differ{job="holdfast", instance="a"}', values: "0x360"}
      - {series: 'holdfast_damage_repaired_total{job="holdfast", instance="a", kind="state"}', values: "1x360"}
      - {series: 'holdfast_scrub_timestamp_seconds{job="holdfast", instance="a"}', values: "1x360"}
      - {series: 'holdfast_scrub_interval_seconds{job="holdfast", instance="a"}', values: "86400x360"}
      - {series: 'holdfast_digest_audit_timestamp_seconds{job="holdfast", instance="a"}', values: "1x360"}
      - {series: 'holdfast_digest_mismatch{job="holdfast", instance="a"}', values: "0x360"}
      - {series: 'holdfast_digest_mismatches_total{job="holdfast", instance="a"}', values: "1x360"}
      - {series: 'holdfast_audit_violations{job="holdfast", instance="a"}', values: "0x360"}
      - {series: 'holdfast_stock_changes_total{job="holdfast", instance="a", kind="OVERCOMMITTED"}', values: "3x360"}
      - {series: 'holdfast_stock_changes_total{job="holdfast", instance="a", kind="UNUSUAL"}', values: "3x360"}
      - {series: 'holdfast_stock_changes_total{job="holdfast", instance="a", kind="BLOCKED_SALE"}', values: "3x360"}
      - {series: 'holdfast_stock_changes_total{job="holdfast", instance="a", kind="RESERVE"}', values: "0+100x360"}
      - {series: 'holdfast_history_waits{job="holdfast", instance="a"}', values: "0x360"}
      - {series: 'holdfast_read_only{job="holdfast", instance="a"}', values: "0x100 1x59 0x200"}
      # A caller is at its own rate limit.
      - {series: 'holdfast_calls_refused_total{job="holdfast", instance="a"}', values: "0+100x360"}
      - {series: 'holdfast_call_duration_seconds_count{job="holdfast", instance="a", method="holdfast.v1.Ledger/Execute", status="RESOURCE_EXHAUSTED"}', values: "0+100x360"}
      - {series: 'holdfast_calls_overloaded_total{job="holdfast", instance="a"}', values: "5x360"}
      - {series: 'holdfast_member_voter{job="holdfast", instance="a", member="1"}', values: "1x360"}
      - {series: 'holdfast_member_silence_seconds{job="holdfast", instance="a", member="1"}', values: "0x360"}
      - {series: 'holdfast_member_voter{job="holdfast", instance="a", member="2"}', values: "1x360"}
      - {series: 'holdfast_member_silence_seconds{job="holdfast", instance="a", member="2"}', values: "0x360"}
      - {series: 'holdfast_member_voter{job="holdfast", instance="a", member="3"}', values: "1x360"}
      - {series: 'holdfast_member_silence_seconds{job="holdfast", instance="a", member="3"}', values: "0x360"}
      - {series: 'holdfast_member_voter{job="holdfast", instance="a", member="4"}', values: "0x360"}
      - {series: 'holdfast_call_duration_seconds_count{job="holdfast", instance="a", method="holdfast.v1.Ledger/Reserve", status="OK", verdict="OK"}', values: "0+100x360"}
      - {series: 'holdfast_call_duration_seconds_bucket{job="holdfast", instance="a", method="holdfast.v1.Ledger/Reserve", status="OK", verdict="OK", le="0.5"}', values: "0+100x360"}
      - {series: 'holdfast_call_duration_seconds_bucket{job="holdfast", instance="a", method="holdfast.v1.Ledger/Reserve", status="OK", verdict="OK", le="+Inf"}', values: "0+100x360"}
      - {series: 'holdfast_loop_cpu_seconds_total{job="holdfast", instance="a"}', values: "0+28x360"}
      - {series: 'holdfast_gateway_cluster_answers{job="holdfast-gateway", instance="g"}', values: "1x360"}
      - {series: 'holdfast_gateway_broker_connected{job="holdfast-gateway", instance="g"}', values: "1x360"}
      - {series: 'holdfast_gateway_consuming{job="holdfast-gateway", instance="g"}', values: "1x360"}
      - {series: 'holdfast_gateway_publishing{job="holdfast-gateway", instance="g"}', values: "1x360"}
      - {series: 'holdfast_gateway_publishing{job="holdfast-gateway", instance="standby"}', values: "0x360"}
      - {series: 'holdfast_gateway_last_gap_timestamp_seconds{job="holdfast-gateway", instance="g"}', values: "60x360"}
      - {series: 'holdfast_gateway_deleted_events_total{job="holdfast-gateway", instance="g"}', values: "30x360"}
      - {series: 'holdfast_gateway_last_gap_timestamp_seconds{job="holdfast-gateway", instance="standby"}', values: "0x360"}
      - {series: 'holdfast_gateway_unreadable_events_total{job="holdfast-gateway", instance="g"}', values: "3x360"}
      - {series: 'holdfast_gateway_lost_orders_total{job="holdfast-gateway", instance="g"}', values: "2x360"}
      - {series: 'holdfast_gateway_expiry_abandoned_late_checks_total{job="holdfast-gateway", instance="g"}', values: "2x360"}
      - {series: 'holdfast_gateway_mismatched_events_total{job="holdfast-gateway", instance="g"}', values: "2x360"}
      - {series: 'holdfast_gateway_sold_cancelled_orders_total{job="holdfast-gateway", instance="g"}', values: "2x360"}
      - {series: 'holdfast_gateway_paid_released_orders_total{job="holdfast-gateway", instance="g"}', values: "2x360"}
    promql_expr_test:
      - expr: 'count(ALERTS) or vector(0)'
        eval_time: 6h
        exp_samples: [{labels: "{}", value: 0}]

  - name: several clusters, but not an election or two jobs
    interval: 15s
    input_series:
      - {series: 'holdfast_split_brain{job="split", instance="a"}', values: "1x20"}
      - {series: 'holdfast_split_brain{job="split", instance="b"}', values: "0x20"}
      - {series: 'holdfast_build_info{job="ids", instance="a", cluster="1"}', values: "1x20"}
      - {series: 'holdfast_build_info{job="ids", instance="b", cluster="2"}', values: "1x20"}
      - {series: 'holdfast_raft_leader{job="leaders", instance="a"}', values: "1x20"}
      - {series: 'holdfast_raft_leader{job="leaders", instance="b"}', values: "1x20"}
      - {series: 'holdfast_build_info{job="election", instance="a", cluster="3", version="1"}', values: "1x20"}
      - {series: 'holdfast_build_info{job="election", instance="b", cluster="3", version="2"}', values: "1x20"}
      - {series: 'holdfast_raft_leader{job="election", instance="a"}', values: "1x20"}
      - {series: 'holdfast_raft_leader{job="election", instance="b"}', values: "0x14 1x5"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="HoldfastSplitBrain", job="split"}', value: 1}
          - {labels: '{alertname="HoldfastSeveralClusters", job="ids"}', value: 1}
          - {labels: '{alertname="HoldfastSeveralClusters", job="leaders"}', value: 1}

  - name: a node that is down
    interval: 15s
    input_series:
      - {series: 'up{job="holdfast", instance="a"}', values: "1x3 0x20"}
      - {series: 'up{job="another", instance="b"}', values: "0x20"}
    alert_rule_test:
      - {alertname: HoldfastNodeDown, eval_time: 1m45s}
      - alertname: HoldfastNodeDown
        eval_time: 2m15s
        exp_alerts:
          - exp_labels: {job: holdfast, instance: a, severity: critical}
            exp_annotations:
              summary: a is down
              description: The cluster stays available while a majority of its voters is up. Check the last line of the node's log for the cause. If the machine is lost, replace the node.
              runbook: docs/operating/troubleshooting.md#a-node-does-not-start

  - name: of a disk that was seen for some minutes nothing is foretold
    interval: 1m
    input_series:
      - {series: 'holdfast_disk_free_bytes{job="holdfast", instance="a"}', values: "100000-100x100"}
      - {series: 'holdfast_disk_reserve_bytes{job="holdfast", instance="a"}', values: "1000x100"}
    promql_expr_test:
      - {expr: "count(ALERTS) or vector(0)", eval_time: 55m, exp_samples: [{labels: "{}", value: 0}]}
      - {expr: "count(ALERTS) or vector(0)", eval_time: 65m, exp_samples: [{labels: "{}", value: 1}]}

  - name: a standby that was never promoted
    interval: 1m
    input_series:
      - {series: 'holdfast_raft_leader{job="holdfast", instance="a"}', values: "1x40"}
      - {series: 'holdfast_member_voter{job="holdfast", instance="a", member="1"}', values: "1x40"}
      - {series: 'holdfast_member_silence_seconds{job="holdfast", instance="a", member="1"}', values: "0x40"}
      - {series: 'holdfast_member_voter{job="holdfast", instance="a", member="2"}', values: "1x40"}
      - {series: 'holdfast_member_silence_seconds{job="holdfast", instance="a", member="2"}', values: "0x40"}
      - {series: 'holdfast_member_voter{job="holdfast", instance="a", member="4"}', values: "0x40"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 25m, exp_samples: [{labels: "{}", value: 0}]}
      - {expr: 'count(ALERTS{alertstate="firing", alertname="HoldfastEvenVoters"})', eval_time: 35m, exp_samples: [{labels: "{}", value: 1}]}

  - name: stock runs out and holds expire; a normal shop and a tiny one stay quiet
    interval: 1m
    input_series:
      - {series: 'holdfast_stock_levels{job="bad", instance="a", state="in_stock"}', values: "40x90"}
      - {series: 'holdfast_stock_levels{job="bad", instance="a", state="low"}', values: "35x90"}
      - {series: 'holdfast_stock_levels{job="bad", instance="a", state="sold_out"}', values: "25x90"}
      - {series: 'holdfast_stock_units_total{job="bad", instance="a", kind="RESERVE"}', values: "0+10x90"}
      - {series: 'holdfast_stock_units_total{job="bad", instance="a", kind="EXPIRE"}', values: "0+6x90"}
      - {series: 'holdfast_stock_levels{job="normal", instance="a", state="in_stock"}', values: "70x90"}
      - {series: 'holdfast_stock_levels{job="normal", instance="a", state="low"}', values: "20x90"}
      - {series: 'holdfast_stock_levels{job="normal", instance="a", state="sold_out"}', values: "10x90"}
      - {series: 'holdfast_stock_units_total{job="normal", instance="a", kind="RESERVE"}', values: "0+10x90"}
      - {series: 'holdfast_stock_units_total{job="normal", instance="a", kind="EXPIRE"}', values: "0+4x90"}
      - {series: 'holdfast_stock_levels{job="tiny", instance="a", state="in_stock"}', values: "1x90"}
      - {series: 'holdfast_stock_levels{job="tiny", instance="a", state="low"}', values: "4x90"}
      - {series: 'holdfast_stock_levels{job="tiny", instance="a", state="sold_out"}', values: "4x90"}
      - {series: 'holdfast_stock_units_total{job="tiny", instance="a", kind="RESERVE"}', values: "0+1x90"}
      - {series: 'holdfast_stock_units_total{job="tiny", instance="a", kind="EXPIRE"}', values: "0+1x90"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing", alertname=~"HoldfastMany.*|HoldfastHolds.*"})'
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="HoldfastManySoldOut", job="bad"}', value: 1}
          - {labels: '{alertname="HoldfastManyLow", job="bad"}', value: 1}
          - {labels: '{alertname="HoldfastHoldsExpire", job="bad"}', value: 1}

  - name: everything else
    interval: 1m
    input_series:
      - {series: 'holdfast_raft_leader{job="holdfast", instance="a"}', values: "0x120"}
      - {series: 'holdfast_raft_leader{job="holdfast", instance="b"}', values: "0x120"}
      - {series: 'holdfast_serving{job="holdfast", instance="a"}', values: "0x120"}
      - {series: 'holdfast_raft_term{job="holdfast", instance="a"}', values: "0+1x120"}
      - {series: 'holdfast_member_lag_entries{job="holdfast", instance="a", member="2"}', values: "100001x120"}
      - {series: 'holdfast_refuses_commands{job="holdfast", instance="a"}', values: "1x120"}
      - {series: 'holdfast_disk_free_bytes{job="holdfast", instance="a"}', values: "1000x120"}
      - {series: 'holdfast_disk_reserve_bytes{job="holdfast", instance="a"}', values: "501x120"}
      - {series: 'holdfast_disk_free_bytes{job="holdfast", instance="b"}', values: "1000000-400x120"}
      - {series: 'holdfast_disk_reserve_bytes{job="holdfast", instance="b"}', values: "400000x120"}
      - {series: 'holdfast_clock_wrong{job="holdfast", instance="a"}', values: "1x120"}
      - {series: 'holdfast_ledger_time_offset_seconds{job="holdfast", instance="a"}', values: "-61x120"}
      - {series: 'holdfast_states_differ{job="holdfast", instance="a"}', values: "1x120"}
      - {series: 'holdfast_damage_info{job="holdfast", instance="a", kind="state", file="7.sst", message="bad"}', values: "1x120"}
      - {series: 'holdfast_damage_repaired_total{job="holdfast", instance="a", kind="log"}', values: "0x60 1x59"}
      - {series: 'holdfast_scrub_timestamp_seconds{job="holdfast", instance="a"}', values: "1x120"}
      - {series: 'holdfast_scrub_interval_seconds{job="holdfast", instance="a"}', values: "1x120"}
      - {series: 'holdfast_scrub_interval_seconds{job="holdfast", instance="b"}', values: "1x120"}
      - {series: 'holdfast_digest_audit_timestamp_seconds{job="holdfast", instance="b"}', values: "1x120"}
      - {series: 'holdfast_digest_mismatch{job="holdfast", instance="a"}', values: "1x120"}
      - {series: 'holdfast_digest_mismatch{job="holdfast", instance="b"}', values: "0x120"}
      - {series: 'holdfast_digest_mismatches_total{job="holdfast", instance="b"}', values: "0x100 1x20"}
      - {series: 'holdfast_audit_violations{job="holdfast", instance="a"}', values: "2x120"}
      - {series: 'holdfast_stock_changes_total{job="holdfast", instance="a", kind="OVERCOMMITTED"}', values: "0x110 1x10"}
      - {series: 'holdfast_stock_changes_total{job="holdfast", instance="b", kind="OVERCOMMITTED"}', values: "0x110 1x10"}
      - {series: 'holdfast_stock_changes_total{job="holdfast", instance="a", kind="UNUSUAL"}', values: "0x110 1x10"}
      - {series: 'holdfast_stock_changes_total{job="holdfast", instance="a", kind="BLOCKED_SALE"}', values: "0x110 1x10"}
      - {series: 'holdfast_stock_changes_total{job="holdfast", instance="b", kind="UNUSUAL"}', values: "0x110 1x10"}
      - {series: 'holdfast_stock_changes_total{job="holdfast", instance="b", kind="BLOCKED_SALE"}', values: "0x110 1x10"}
      - {series: 'holdfast_history_waits{job="holdfast", instance="a"}', values: "1x120"}
      - {series: 'holdfast_read_only{job="holdfast", instance="a"}', values: "1x120"}
      - {series: 'holdfast_read_only{job="holdfast", instance="b"}', values: "1x120"}
      - {series: 'holdfast_calls_overloaded_total{job="holdfast", instance="a"}', values: "0+1x120"}
      - {series: 'holdfast_calls_overloaded_total{job="holdfast", instance="b"}', values: "0+1x120"}
      - {series: 'holdfast_call_duration_seconds_bucket{job="holdfast", instance="a", method="holdfast.v1.Ledger/Reserve", status="OK", verdict="OK", le="0.5"}', values: "0+97x120"}
      - {series: 'holdfast_call_duration_seconds_bucket{job="holdfast", instance="a", method="holdfast.v1.Ledger/Reserve", status="OK", verdict="OK", le="1"}', values: "0+100x120"}
      - {series: 'holdfast_call_duration_seconds_bucket{job="holdfast", instance="a", method="holdfast.v1.Ledger/Reserve", status="OK", verdict="OK", le="+Inf"}', values: "0+100x120"}
      - {series: 'holdfast_loop_cpu_seconds_total{job="holdfast", instance="a"}', values: "0+56x120"}
      - {series: 'up{job="holdfast-gateway", instance="g"}', values: "0x120"}
      - {series: 'holdfast_gateway_cluster_answers{job="holdfast-gateway", instance="g"}', values: "0x120"}
      - {series: 'holdfast_gateway_broker_connected{job="holdfast-gateway", instance="g"}', values: "0x120"}
      - {series: 'holdfast_gateway_consuming{job="holdfast-gateway", instance="g"}', values: "0x120"}
      - {series: 'holdfast_gateway_publishing{job="holdfast-gateway", instance="g"}', values: "0x120"}
      - {series: 'holdfast_gateway_last_gap_timestamp_seconds{job="holdfast-gateway", instance="g"}', values: "0x100 6000x20"}
      - {series: 'holdfast_gateway_deleted_events_total{job="holdfast-gateway", instance="g"}', values: "0x100 30x20"}
      - {series: 'holdfast_gateway_deleted_events_total{job="holdfast-gateway", instance="new"}', values: "_x100 30x20"}
      - {series: 'process_start_time_seconds{job="holdfast-gateway", instance="new"}', values: "_x100 6000x20"}
      - {series: 'holdfast_gateway_unreadable_events_total{job="holdfast-gateway", instance="g"}', values: "0+1x120"}
      - {series: 'holdfast_gateway_lost_orders_total{job="holdfast-gateway", instance="g"}', values: "0x100 2x20"}
      - {series: 'holdfast_gateway_expiry_abandoned_late_checks_total{job="holdfast-gateway", instance="g"}', values: "0x100 2x20"}
      - {series: 'holdfast_gateway_mismatched_events_total{job="holdfast-gateway", instance="g"}', values: "0x100 2x20"}
      - {series: 'holdfast_gateway_sold_cancelled_orders_total{job="holdfast-gateway", instance="g"}', values: "0x100 2x20"}
      - {series: 'holdfast_gateway_paid_released_orders_total{job="holdfast-gateway", instance="g"}', values: "0x100 2x20"}
      - {series: 'holdfast_gateway_lost_orders_total{job="holdfast-gateway", instance="new"}', values: "_x100 2x20"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="HoldfastNoLeader"}', value: 1}
          - {labels: '{alertname="HoldfastNotServing", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastElections"}', value: 1}
          - {labels: '{alertname="HoldfastMemberLags", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastRefusesCommands", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastDiskFillsUp", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastDiskFillsUp", instance="b"}', value: 1}
          - {labels: '{alertname="HoldfastClockWrong", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastLedgerTimeWrong"}', value: 1}
          - {labels: '{alertname="HoldfastDiskDamaged", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastDamageRepaired", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastScrubOverdue", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastScrubOverdue", instance="b"}', value: 1}
          - {labels: '{alertname="HoldfastWrongRecords", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastWrongRecords", instance="b"}', value: 1}
          - {labels: '{alertname="HoldfastStatesDiffer", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastAuditFailed", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastStockOvercommitted"}', value: 1}
          - {labels: '{alertname="HoldfastUnusualMovement"}', value: 1}
          - {labels: '{alertname="HoldfastBlockedLotSold"}', value: 1}
          - {labels: '{alertname="HoldfastHistoryWaits", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastReadOnly"}', value: 1}
          - {labels: '{alertname="HoldfastOverloaded", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastOverloaded", instance="b"}', value: 1}
          - {labels: '{alertname="HoldfastSlow"}', value: 1}
          - {labels: '{alertname="HoldfastLoopFull", instance="a"}', value: 1}
          - {labels: '{alertname="HoldfastGatewayDown", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastGatewayCutOff", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastGatewayWithoutBroker", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastGatewayNotConsuming", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastChangesNotPublished"}', value: 1}
          - {labels: '{alertname="HoldfastChangeFeedGap", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastEventsDeleted", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastEventsDeleted", instance="new"}', value: 1}
          - {labels: '{alertname="HoldfastPaidOrderLost", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastPaidOrderLost", instance="new"}', value: 1}
          - {labels: '{alertname="HoldfastLateChecksAbandoned", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastEventLinesDiffer", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastCancelledOrderSold", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastReleasedOrderPaid", instance="g"}', value: 1}
          - {labels: '{alertname="HoldfastUnreadableEvents"}', value: 1}
