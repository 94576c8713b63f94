#!/bin/bash
# standby.sh REPLICAS OPTION_OF_STANDBY_CREATE...: makes a cluster without topics a standby, or updates the link of a standby.
set -eu
bash "${0%/*}/await-brokers.sh" "$1"
shift

# The job runs again at each upgrade. A promoted cluster must not follow its former primary.
status=$(millrace standby status --json --timeout 60) || [ -n "$status" ] # 1 also means that the link has stopped
topics=$(millrace topic list --json --timeout 60)
if [[ $status = *'"state":"none"'* && -n $topics ]]; then
  echo "This cluster has topics and is no standby, so it stays as it is. Remove standby.from from the values, or run 'millrace standby create' yourself."
  exit
fi
if [[ $status = *'"state":"promoting"'* ]]; then
  echo "This cluster is being promoted, so it stays as it is. Remove standby.from from the values."
  exit
fi
millrace standby create "$@" --timeout 60
