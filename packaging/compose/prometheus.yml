# The alerts depend on the job names.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - holdfast.rules.yml

scrape_configs:
  - job_name: holdfast
    static_configs:
      - targets: ["node-1:7070", "node-2:7070", "node-3:7070"]
  - job_name: holdfast-gateway
    static_configs:
      - targets: ["gateway:7060"]
