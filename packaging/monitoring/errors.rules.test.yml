# promtool test rules errors.rules.test.yml: the alerts on failed or denied calls, failed expiry checks and shortfalls.
rule_files:
  - holdfast.rules.yml

evaluation_interval: 1m

tests:
  - name: only a lasting share of server errors counts
    interval: 1m
    input_series:
      - {series: 'holdfast_call_duration_seconds_count{job="six-percent", status="OK"}', values: "0+940x30"}
      - {series: 'holdfast_call_duration_seconds_count{job="six-percent", status="UNAVAILABLE"}', values: "0+60x30"}
      - {series: 'holdfast_call_duration_seconds_count{job="four-percent", status="OK"}', values: "0+960x30"}
      - {series: 'holdfast_call_duration_seconds_count{job="four-percent", status="UNKNOWN"}', values: "0+40x30"}
      - {series: 'holdfast_call_duration_seconds_count{job="client-errors", status="OK"}', values: "0+100x30"}
      - {series: 'holdfast_call_duration_seconds_count{job="client-errors", status="NOT_FOUND"}', values: "0+900x30"}
      - {series: 'holdfast_call_duration_seconds_count{job="nearly-idle", status="OK"}', values: "0+1x30"}
      - {series: 'holdfast_call_duration_seconds_count{job="nearly-idle", status="UNAVAILABLE"}', values: "0+1x30"}
      - {series: 'holdfast_call_duration_seconds_count{job="failover", status="OK"}', values: "0+100x30"}
      - {series: 'holdfast_call_duration_seconds_count{job="failover", status="UNAVAILABLE"}', values: "0x26 5000x3"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="HoldfastErrorRate", job="six-percent"}', value: 1}

  - name: denied calls count if they last
    interval: 1m
    input_series:
      - {series: 'holdfast_calls_denied_total{job="checkout", kind="command", status="UNAUTHENTICATED"}', values: "0+1x30"}
      - {series: 'holdfast_calls_denied_total{job="storefront", kind="read", status="UNAUTHENTICATED"}', values: "0+60x30"}
      - {series: 'holdfast_calls_denied_total{job="lost-role", kind="command", status="PERMISSION_DENIED"}', values: "0+60x30"}
      - {series: 'holdfast_calls_denied_total{job="healthy", kind="command", status="UNAUTHENTICATED"}', values: "3x30"}
      - {series: 'holdfast_calls_denied_total{job="burst", kind="command", status="UNAUTHENTICATED"}', values: "0x26 500x3"}
      - {series: 'holdfast_calls_denied_total{job="consoles", kind="read", status="PERMISSION_DENIED"}', values: "0+60x30"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="HoldfastCallsDenied", job="checkout"}', value: 1}
          - {labels: '{alertname="HoldfastCallsDenied", job="storefront"}', value: 1}
          - {labels: '{alertname="HoldfastCallsDenied", job="lost-role"}', value: 1}

  - name: expiry checks fail if answers keep missing, or if no gateway can list the holds
    interval: 1m
    input_series:
      - {series: 'holdfast_gateway_expiry_checks_total{job="silent", outcome="auto_extended"}', values: "0+2x30"}
      - {series: 'holdfast_gateway_expiry_checks_total{job="answers", outcome="released"}', values: "0+50x30"}
      - {series: 'holdfast_gateway_expiry_checks_total{job="once", outcome="auto_extended"}', values: "0x26 1x3"}
      - {series: 'holdfast_gateway_expiry_scan_failing{job="one-scans", instance="a"}', values: "1x30"}
      - {series: 'holdfast_gateway_expiry_scan_failing{job="one-scans", instance="b"}', values: "0x30"}
      - {series: 'holdfast_gateway_expiry_scan_failing{job="none-scans", instance="a"}', values: "1x30"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="HoldfastExpiryChecksFail", job="silent"}', value: 1}
          - {labels: '{alertname="HoldfastExpiryChecksFail", job="none-scans"}', value: 1}

  - name: a shortfall counts unless it is repaid within an hour
    interval: 1m
    input_series:
      - {series: 'holdfast_stock_shortfall_levels{job="lasting", instance="a"}', values: "2x90"}
      - {series: 'holdfast_stock_shortfall_levels{job="lasting", instance="b"}', values: "2x90"}
      - {series: 'holdfast_stock_shortfall_levels{job="repaid", instance="a"}', values: "1x40 0x5 1x43"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="HoldfastShortfall", job="lasting"}', value: 1}
