# Functions for benchmarks that start Millrace on the loopback address. The brokers and their data are removed when the script ends.
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
JAVA_HOME=$("$root/bin/find-jdk")
export JAVA_HOME
port=${PORT:-19700} data=$(mktemp -d "$root/packages/distribution/target/benchmark.XXXXXX") pids=()

start_broker() { # NAME OPTION...: returns when the broker is ready, and adds it to pids
  "$root/millrace" start --data "$data/$1" --set console.listen=off "${@:2}" >"$data/$1.log" 2>&1 &
  pids+=($!)
  until grep -qs 'is ready' "$data/$1.log"; do
    kill -0 $! 2>/dev/null || { cat "$data/$1.log" >&2; exit 1; }
    sleep 0.1
  done
}

stop_brokers() {
  [ ${#pids[@]} -eq 0 ] || kill "${pids[@]}" || tail "$data"/*.log >&2
  wait
  pids=()
}

remove_brokers() {
  stop_brokers
  rm -rf "$data"
}
trap remove_brokers EXIT

measure() { # PROGRAM ARGUMENT...
  "$JAVA_HOME/bin/java" -Xms1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dlogback.configurationFile="$root/benchmarks/quiet-logback.xml" \
    -cp "$root/packages/distribution/target/millrace/lib/*" "$root/benchmarks/$1.java" "${@:2}"
}
