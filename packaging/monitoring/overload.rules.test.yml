# promtool test rules overload.rules.test.yml: the alerts on queue timeouts, unapplied entries and connections.
rule_files:
  - holdfast.rules.yml

evaluation_interval: 1m

tests:
  - name: only overloaded instances raise an alert
    interval: 1m
    input_series:
      - {series: 'holdfast_queue_timeouts_total{instance="flash-sale"}', values: "0x26 500x3"}
      - {series: 'holdfast_queue_timeouts_total{instance="short-pause"}', values: "0x26 5x3"}
      - {series: 'holdfast_queue_timeouts_total{instance="past-sale"}', values: "0x5 500x24"}
      - {series: 'holdfast_apply_backlog_entries{instance="slow"}', values: "0x20 400x9"}
      - {series: 'holdfast_apply_backlog_entries{instance="import"}', values: "0x27 400x2"}
      - {series: 'holdfast_connections{instance="few-files"}', values: "700x30"}
      - {series: 'holdfast_connections_limit{instance="few-files"}', values: "832x30"}
      - {series: 'holdfast_connections{instance="busy"}', values: "3200x30"}
      - {series: 'holdfast_connections_limit{instance="busy"}', values: "4096x30"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing", severity="warning"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="HoldfastQueueTimeouts", instance="flash-sale"}', value: 1}
          - {labels: '{alertname="HoldfastApplyBacklog", instance="slow"}', value: 1}
          - {labels: '{alertname="HoldfastManyConnections", instance="few-files"}', value: 1}
