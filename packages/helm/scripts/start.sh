#!/bin/bash
# start.sh PROTOCOL DOMAIN: runs the broker of this pod. Its id is the pod's number.
set -eu
bash "${0%/*}/client-config.sh"
exec millrace start --container --config "${0%/*}/millrace.properties" \
  --set "node.id=${HOSTNAME##*-}" --set "advertised.listeners=$1://$HOSTNAME.$2:9092"
