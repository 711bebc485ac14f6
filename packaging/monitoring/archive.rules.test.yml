# promtool test rules archive.rules.test.yml: the alerts for backups and the archive, which take days to fire.
rule_files:
  - holdfast.rules.yml

evaluation_interval: 5h

tests:
  - name: archivers
    interval: 5m
    input_series:
      - {series: 'up{job="holdfast-archive", instance="down"}', values: "0x3000"}
      - {series: 'holdfast_archive_lag_seconds{job="holdfast-archive", instance="good"}', values: "2x3000"}
      - {series: 'holdfast_archive_gaps_total{job="holdfast-archive", instance="good"}', values: "1x3000"}
      - {series: 'holdfast_archive_errors_total{job="holdfast-archive", instance="good", task="prune"}', values: "3x3000"}
      - {series: 'holdfast_archive_base_backup_timestamp_seconds{job="holdfast-archive", instance="good"}', values: "1+300x3000"}
      - {series: 'holdfast_archive_base_backup_interval_seconds{job="holdfast-archive", instance="good"}', values: "86400x3000"}
      - {series: 'holdfast_archive_check_timestamp_seconds{job="holdfast-archive", instance="good"}', values: "1+300x3000"}
      - {series: 'holdfast_archive_lag_seconds{job="holdfast-archive", instance="bad"}', values: "0+300x3000"}
      - {series: 'holdfast_archive_gaps_total{job="holdfast-archive", instance="bad"}', values: "0x2995 1x5"}
      - {series: 'holdfast_archive_errors_total{job="holdfast-archive", instance="bad", task="prune"}', values: "0+1x3000"}
      - {series: 'holdfast_archive_base_backup_timestamp_seconds{job="holdfast-archive", instance="bad"}', values: "1x3000"}
      - {series: 'holdfast_archive_base_backup_interval_seconds{job="holdfast-archive", instance="bad"}', values: "86400x3000"}
      - {series: 'holdfast_archive_check_timestamp_seconds{job="holdfast-archive", instance="bad"}', values: "0x3000"}
      - {series: 'holdfast_archive_damage_total{job="holdfast-archive", instance="good"}', values: "1x3000"}
      - {series: 'holdfast_archive_damage_total{job="holdfast-archive", instance="bad"}', values: "0x2995 1x5"}
      - {series: 'holdfast_archive_damage_total{job="holdfast-archive", instance="restarted"}', values: "_x2995 1x5"}
      - {series: 'holdfast_archive_diverged{job="holdfast-archive", instance="good"}', values: "0x3000"}
      - {series: 'holdfast_archive_diverged{job="holdfast-archive", instance="bad"}', values: "1x3000"}
      - {series: 'holdfast_archive_gaps_total{job="holdfast-archive", instance="restarted"}', values: "_x2995 1x5"}
      - {series: 'holdfast_backup_timestamp_seconds{job="holdfast", instance="a"}', values: "1x3000"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 250h
        exp_samples:
          - {labels: '{alertname="HoldfastArchiverDown", instance="down"}', value: 1}
          - {labels: '{alertname="HoldfastArchiveLags", instance="bad"}', value: 1}
          - {labels: '{alertname="HoldfastArchiveGap", instance="bad"}', value: 1}
          - {labels: '{alertname="HoldfastArchiveGap", instance="restarted"}', value: 1}
          - {labels: '{alertname="HoldfastArchiveDamaged", instance="bad"}', value: 1}
          - {labels: '{alertname="HoldfastArchiveDamaged", instance="restarted"}', value: 1}
          - {labels: '{alertname="HoldfastArchiveDiverged", instance="bad"}', value: 1}
          - {labels: '{alertname="HoldfastArchiveNotPruned", instance="bad"}', value: 1}
          - {labels: '{alertname="HoldfastBaseBackupOverdue", instance="bad"}', value: 1}
          - {labels: '{alertname="HoldfastArchiveCheckOverdue", instance="bad"}', value: 1}

  - name: backups and verification stop, and the node restarts
    interval: 5m
    input_series:
      - {series: 'holdfast_backup_timestamp_seconds{job="stopped", instance="a"}', values: "1x10 0x2990"}
      - {series: 'holdfast_backup_timestamp_seconds{job="regular", instance="a"}', values: "1+300x3000"}
      - {series: 'holdfast_backup_timestamp_seconds{job="never", instance="a"}', values: "0x3000"}
      - {series: 'holdfast_audit_timestamp_seconds{job="stopped", instance="a"}', values: "1x10 0x2990"}
      - {series: 'holdfast_audit_timestamp_seconds{job="regular", instance="a"}', values: "1+300x3000"}
      - {series: 'holdfast_audit_timestamp_seconds{job="never", instance="a"}', values: "0x3000"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 250h
        exp_samples:
          - {labels: '{alertname="HoldfastBackupOverdue"}', value: 1}
          - {labels: '{alertname="HoldfastVerifyOverdue"}', value: 1}
