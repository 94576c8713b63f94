# Builds and runs a program of io.millrace.benchmarks.compare. Sourced with its class name and the caller's arguments.
set -euo pipefail
if [ $# -gt 2 ] || [[ ${2-} = -* ]]; then
  sed -n '2,$s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
JAVA_HOME=$("$root/bin/find-jdk")
export JAVA_HOME
"$root/millrace" --version >&2 # builds the program and its AOT cache
if [ "${MILLRACE_BUILD-}" != never ]; then
  (cd "$root" && mvn -q -B -Pfast -pl benchmarks,tests/compatibility/classpaths/apache-kafka -am compile) >&2
fi
data=$(mktemp -d "${2:-$root/benchmarks/target}/measured.XXXXXX")
trap 'rm -rf "$data"' EXIT
"$JAVA_HOME/bin/java" -Xms512m -Xmx512m -XX:MaxDirectMemorySize=4g -XX:+UseSerialGC -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8 \
  -cp "$root/benchmarks/target/classes:$(<"$root/benchmarks/target/classpath")" "io.millrace.benchmarks.compare.$1" "$root" "$data"
