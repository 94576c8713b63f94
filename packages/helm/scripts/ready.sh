#!/bin/bash
# ready.sh DOMAIN: the readiness probe of a broker's pod.
#
# A rolling update goes from the last pod to the first, and waits only for the pods that it has replaced. So a new pod becomes ready only
# when the brokers before it are ready too. Otherwise the update would stop one of them while another is down.
set -eu
passed=${TMPDIR:-/tmp}/earlier-brokers-were-ready

require_ready() {
  local status=
  { printf 'GET /health/ready HTTP/1.0\r\n\r\n' >&3 && read -r _ status _ <&3; } 3<>"/dev/tcp/$1/9464" || true
  [ "$status" = 200 ] || { echo "The broker at $1 is not ready. See its log, and /health/ready on its port 9464."; exit 1; }
}

require_ready 127.0.0.1
if [ ! -e "$passed" ]; then
  for ((id = 0; id < ${HOSTNAME##*-}; id++)); do
    require_ready "${HOSTNAME%-*}-$id.$1"
  done
  : >"$passed"
fi
