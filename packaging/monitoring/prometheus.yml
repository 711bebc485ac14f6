# Sample configuration for a cluster made by `holdfast cluster prepare`. The alerts depend on the job names.
#
# Enter your addresses, copy cluster/ca.crt next to this file, and create prometheus.token there:
#   holdfast user set prometheus read
#   holdfast user token add prometheus > prometheus.token
#
# For targets without TLS, remove `scheme` and `tls_config`. Without access control, remove `authorization`.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - holdfast.rules.yml

scrape_configs:
  - job_name: holdfast
    scheme: https
    tls_config: {ca_file: ca.crt}
    authorization: {credentials_file: prometheus.token}
    static_configs:
      - targets: ["10.0.0.1:7070", "10.0.0.2:7070", "10.0.0.3:7070"]
  - job_name: holdfast-gateway
    scheme: https
    tls_config: {ca_file: ca.crt}
    authorization: {credentials_file: prometheus.token}
    static_configs:
      - targets: [] # "10.0.0.1:7060", if there are gateways
  - job_name: holdfast-archive
    static_configs:
      - targets: [ ] # "10.0.0.9:7075", the archiver's --metrics-address
