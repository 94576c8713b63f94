#!/bin/bash
# before-stop.sh SECONDS: the preStop hook of a broker's pod. Waits for at most this long until the broker can be stopped safely.
#
# Kubernetes stops the pod in any case, and shows the output of a hook that fails as an event.
set -eu
limit=$1

# The command does not wait for what cannot change, such as the only replica of a topic. The broker's JVM options do not fit it.
MILLRACE_JAVA_OPTS=-Xmx256m millrace cluster safe-to-stop "${HOSTNAME##*-}" --max-wait "$limit" &
check=$!

# When the release is deleted, the other brokers never return. The names of the pods then disappear with their service.
failures=0
while kill -0 "$check" 2>/dev/null; do
  if (: <>"/dev/tcp/${MILLRACE_BOOTSTRAP%:*}/${MILLRACE_BOOTSTRAP##*:}") 2>/dev/null; then failures=0; else failures=$((failures + 1)); fi
  if [ "$failures" -ge 3 ]; then
    kill "$check" 2>/dev/null || true
    exit 0
  fi
  if [ "$SECONDS" -ge $((limit + 15)) ]; then
    kill "$check" 2>/dev/null || true
    echo "The cluster did not say within $limit seconds whether this broker can be stopped safely."
    exit 1
  fi
  sleep 1
done
wait "$check"
