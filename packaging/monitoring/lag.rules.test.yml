# promtool test rules lag.rules.test.yml: HoldfastMemberLags with a backlog of few entries.
rule_files:
  - holdfast.rules.yml

evaluation_interval: 1m

tests:
  - name: only a member that keeps lacking old entries raises the alert
    interval: 1m
    input_series:
      # A feed of 100 entries in minute 10. Member 2 receives it at once, 3 in four minutes, and 4 never.
      - {series: 'holdfast_raft_last_index{instance="feed"}', values: "50x9 150x20"}
      - {series: 'holdfast_member_lag_entries{instance="feed", member="2"}', values: "0x30"}
      - {series: 'holdfast_member_lag_entries{instance="feed", member="3"}', values: "0x9 100-25x4 0x15"}
      - {series: 'holdfast_member_lag_entries{instance="feed", member="4"}', values: "0x9 100x20"}
      # Steady orders. Member 2 is always four minutes behind, and 3 six minutes.
      - {series: 'holdfast_raft_last_index{instance="busy"}', values: "9000+1000x30"}
      - {series: 'holdfast_member_lag_entries{instance="busy", member="2"}', values: "4000x30"}
      - {series: 'holdfast_member_lag_entries{instance="busy", member="3"}', values: "6000x30"}
      # A new member lacks the whole log for three minutes.
      - {series: 'holdfast_raft_last_index{instance="join"}', values: "9000x30"}
      - {series: 'holdfast_member_lag_entries{instance="join", member="4"}', values: "_x10 9000x3 0x16"}
    promql_expr_test:
      - expr: 'max by (instance, member) (max_over_time(ALERTS{alertstate="firing", alertname="HoldfastMemberLags"}[20m]))'
        eval_time: 20m
        exp_samples:
          - {labels: '{instance="feed", member="4"}', value: 1}
          - {labels: '{instance="busy", member="3"}', value: 1}
