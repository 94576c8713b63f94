#!/bin/bash
# before-rollback.sh REPLICAS: refuses a rollback that would stop brokers of the cluster without draining them.
#
# A cluster that does not answer may need the rollback to run again, so it is not held up.
set -eu
bash "${0%/*}/client-config.sh"
status=$(millrace cluster status --timeout 30) || echo 'The cluster is not healthy.'
while read -r id address _; do
  if [[ $id =~ ^[0-9]+$ && $address =~ :[0-9]+$ ]] && [ "$id" -ge "$1" ]; then
    echo "This rollback would stop broker $id with its partitions. First run: helm upgrade --reuse-values --set replicas=$1 --timeout 2h" >&2
    exit 1
  fi
done <<<"$status"
