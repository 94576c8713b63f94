# Adds a worker for connectors and submitted queries:
#   docker compose -f one-broker.yaml -f connect.yaml up
#   BROKER=broker-1 docker compose -f three-brokers.yaml -f connect.yaml up --scale connect=2
# It publishes no port: 'millrace connector' needs only a broker.
services:
  connect:
    image: millrace
    pull_policy: never
    command: [connect]
    read_only: true
    # It also ends while no broker is ready.
    restart: unless-stopped
    stop_grace_period: 70s
    tmpfs: ['/tmp:exec']
    # Not the broker's volume, which has the cluster key.
    volumes: ['connect:/var/lib/millrace']
    environment:
      MILLRACE_BOOTSTRAP: ${BROKER:-millrace}:19092
      XDG_DATA_HOME: /var/lib
volumes:
  connect:
