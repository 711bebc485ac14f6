# Three nodes, a gateway, Prometheus and Grafana on one machine, for evaluation and development. There is no TLS or
# access control, so the ports are published only on loopback.
#
#     docker compose up -d
#     docker compose exec node-1 holdfast cluster init    # once
name: holdfast

x-holdfast: &holdfast
  image: ${HOLDFAST_IMAGE:-holdfast:0.10.0}
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  stop_grace_period: 1m

x-node-environment: &node-environment
  HOLDFAST_PEER_ADDRESS: 0.0.0.0:7071
  HOLDFAST_JOIN: &nodes node-1:7070,node-2:7070,node-3:7070
  HOLDFAST_ACCESS: "off"
  HOLDFAST_TLS: "off"
  HOLDFAST_MEMORY: 512MiB
  HOLDFAST_ENDPOINTS: *nodes # for the holdfast command in `docker compose exec`

services:
  node-1:
    <<: *holdfast
    environment:
      <<: *node-environment
      HOLDFAST_ADVERTISE_CLIENT: node-1:7070
      HOLDFAST_ADVERTISE_PEER: node-1:7071
    ports: ["127.0.0.1:7070:7070"]
    volumes: ["node-1:/var/lib/holdfast"]

  node-2:
    <<: *holdfast
    environment:
      <<: *node-environment
      HOLDFAST_ADVERTISE_CLIENT: node-2:7070
      HOLDFAST_ADVERTISE_PEER: node-2:7071
    ports: ["127.0.0.1:7071:7070"]
    volumes: ["node-2:/var/lib/holdfast"]

  node-3:
    <<: *holdfast
    environment:
      <<: *node-environment
      HOLDFAST_ADVERTISE_CLIENT: node-3:7070
      HOLDFAST_ADVERTISE_PEER: node-3:7071
    ports: ["127.0.0.1:7072:7070"]
    volumes: ["node-3:/var/lib/holdfast"]

  gateway:
    <<: *holdfast
    command: [holdfast-gateway]
    environment:
      HOLDFAST_GATEWAY_ENDPOINTS: *nodes
      HOLDFAST_GATEWAY_ACCESS: "off"
      HOLDFAST_GATEWAY_HOST_NAMES: gateway
    ports: ["127.0.0.1:7060:7060"]

  prometheus:
    image: docker.io/prom/prometheus:v2.53.0
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/holdfast.rules.yml:/etc/prometheus/holdfast.rules.yml:ro
      - prometheus:/prometheus

  grafana:
    image: docker.io/grafana/grafana:11.1.0
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/holdfast.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana/datasource.yml:/etc/grafana/provisioning/datasources/holdfast.yml:ro
      - ./grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/holdfast.yml:ro
      - ../monitoring/dashboard.json:/etc/grafana/dashboards/holdfast.json:ro

volumes:
  node-1:
  node-2:
  node-3:
  prometheus:
