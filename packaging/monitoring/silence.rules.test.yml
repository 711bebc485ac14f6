# promtool test rules silence.rules.test.yml: the alerts on failures that leave no target down.
rule_files:
  - holdfast.rules.yml

evaluation_interval: 1m

tests:
  - name: a job is absent only if it had targets and has lost all of them
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="a"}', values: "1x9 stale"}
      - {series: 'up{job="holdfast-gateway", instance="old"}', values: "1x9 stale"}
      - {series: 'up{job="holdfast-gateway", instance="new"}', values: "_x11 1x30"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="HoldfastJobAbsent", job="holdfast"}', value: 1}

  - name: voter 2 has fallen silent, voter 3 has never contacted this leader, and 5 is a standby
    interval: 1m
    input_series:
      - {series: 'holdfast_raft_leader{job="j", instance="a"}', values: "1x10"}
      - {series: 'holdfast_raft_leader{job="j", instance="b"}', values: "0x10"}
      - {series: 'holdfast_member_voter{job="j", instance="a", member="2"}', values: "1x10"}
      - {series: 'holdfast_member_voter{job="j", instance="a", member="3"}', values: "1x10"}
      - {series: 'holdfast_member_voter{job="j", instance="a", member="4"}', values: "1x10"}
      - {series: 'holdfast_member_voter{job="j", instance="a", member="5"}', values: "0x10"}
      - {series: 'holdfast_member_voter{job="j", instance="b", member="4"}', values: "1x10"}
      - {series: 'holdfast_member_silence_seconds{job="j", instance="a", member="2"}', values: "0+60x10"}
      - {series: 'holdfast_member_silence_seconds{job="j", instance="a", member="4"}', values: "0x10"}
    promql_expr_test:
      - expr: 'count by (alertname, member) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="HoldfastVoterSilent", member="2"}', value: 1}
          - {labels: '{alertname="HoldfastVoterSilent", member="3"}', value: 1}

  - name: stalled and slow disks, and a node that runs twice
    interval: 1m
    input_series:
      - {series: 'holdfast_disk_stalled_seconds{instance="frozen"}', values: "0+60x10"}
      - {series: 'holdfast_disk_stalled_seconds{instance="brief"}', values: "0x4 4 0x4"}
      - {series: 'holdfast_disk_resignations_total{instance="slow"}', values: "0 0 1x8"}
      - {series: 'holdfast_duplicate_node{instance="witness"}', values: "0 0 1x8"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="HoldfastDiskStalled", instance="frozen"}', value: 1}
          - {labels: '{alertname="HoldfastDiskSlow", instance="slow"}', value: 1}
          - {labels: '{alertname="HoldfastNodeRunsTwice", instance="witness"}', value: 1}

  - name: a possible loss outlasts the node's restart by an hour
    interval: 1m
    input_series:
      - {series: 'holdfast_possible_loss{instance="running"}', values: "0 1x100"}
      - {series: 'holdfast_possible_loss{instance="restarted"}', values: "0 1 0x100"}
      - {series: 'holdfast_possible_loss{instance="sound"}', values: "0x100"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="HoldfastOrdersMayBeLost", instance="running"}', value: 1}
          - {labels: '{alertname="HoldfastOrdersMayBeLost", instance="restarted"}', value: 1}
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="HoldfastOrdersMayBeLost", instance="running"}', value: 1}

  - name: a leader that executes no commands, and a client port that cannot be reached
    interval: 1m
    input_series:
      - {series: 'holdfast_raft_leader{job="a", instance="stuck"}', values: "1x10"}
      - {series: 'holdfast_accepts_commands{job="a", instance="stuck"}', values: "0x10"}
      - {series: 'holdfast_raft_leader{job="a", instance="follower"}', values: "0x10"}
      - {series: 'holdfast_accepts_commands{job="a", instance="follower"}', values: "0x10"}
      - {series: 'holdfast_unreachable_client_ports{job="a", instance="follower"}', values: "1x10"}
      - {series: 'holdfast_raft_leader{job="b", instance="read-only"}', values: "1x10"}
      - {series: 'holdfast_accepts_commands{job="b", instance="read-only"}', values: "0x10"}
      - {series: 'holdfast_read_only{job="b", instance="read-only"}', values: "1x10"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing", alertname=~"HoldfastC(ommands|lient).*"})'
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="HoldfastCommandsFail", instance="stuck"}', value: 1}
          - {labels: '{alertname="HoldfastClientPortUnreachable", instance="follower"}', value: 1}

  - name: the last backup must pass verification
    interval: 1m
    input_series:
      - {series: 'holdfast_backup_timestamp_seconds{job="invalid"}', values: "60x200"}
      - {series: 'holdfast_backup_verified_timestamp_seconds{job="invalid"}', values: "0x200"}
      - {series: 'holdfast_backup_timestamp_seconds{job="second-node", instance="a"}', values: "60x200"}
      - {series: 'holdfast_backup_timestamp_seconds{job="second-node", instance="b"}', values: "90x200"}
      - {series: 'holdfast_backup_verified_timestamp_seconds{job="second-node", instance="b"}', values: "0x30 90x170"}
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 190m
        exp_samples:
          - {labels: '{alertname="HoldfastBackupNotValid", job="invalid"}', value: 1}
