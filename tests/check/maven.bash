# shellcheck shell=bash
# Runs Maven, and summarises its output and the test reports. Part of ./check.

# Prints a line for each module and each failing test. Maven builds modules in parallel, so the thread in a line tells its module.
summarise_maven() {
  awk '
    { thread = line = $0; sub(/\].*/, "", thread); sub(/^\[[^]]*\] \[[A-Z]+\] +/, "", line) }
    line ~ /^Building [^ ]+ [^ ]/ && !/ (jar|zip|tar): / { sub(/^Building (Millrace )?/, "", line); sub(/ [0-9][^ ]*( +\[.*)?$/, "", line); module[thread] = line }
    line ~ /<<< (FAILURE|ERROR)!|COMPILATION ERROR|BUILD FAILURE/ { print "   " line; fflush() }
    line ~ /^Tests run: [1-9][0-9]*, Failures: [0-9]+, Errors: [0-9]+, Skipped: [0-9]+$/ {
      sub(/^Tests run: /, "", line); sub(/, /, " tests, ", line); print "   " module[thread] ": " tolower(line); fflush() }'
}

# Runs Maven. Takes its log file and its options. It ends tests that hang after 50 minutes, so that they fail with their stacks.
maven() {
  local log=$1 seconds=$((3000 + ${CHECK_CAMPAIGN-0}))
  shift
  bin/maven -B -fae -Dsurefire.timeout=$seconds -Dfailsafe.timeout=$seconds -Dsurefire.failIfNoSpecifiedTests=false \
    -Dorg.slf4j.simpleLogger.showThreadName=true "$@" 2>&1 </dev/null | tee "$log" | summarise_maven && return
  grep -q '<<< ' "$log" || maven_errors "$log"
  return 1
}

# Prints errors that are in no test report: those of the compiler, the linters or Maven itself.
maven_errors() {
  sed -n 's/^\[[^]]*\] \(\[ERROR\]\)/\1/p' "$1" | grep -vE 'Tests run:|\[Help|^\[ERROR\] *$|Re-run Maven|For more information|To see the full' | head -n 25 |
    grep . || tail -n 25 "$1"
}

delete_test_reports() {
  find . -type d \( -name surefire-reports -o -name failsafe-reports \) -path '*/target/*' -prune -exec rm -rf {} +
}

# Adds up an attribute of all test reports.
sum() {
  find . -path '*/target/*-reports/TEST-*.xml' -exec grep -h -m1 '<testsuite ' {} + |
    awk -v name="$1" 'match($0, " " name "=\"[0-9]+\"") { total += substr($0, RSTART + length(name) + 3) } END { print total + 0 }'
}

# Prints the slowest first.
seconds_by_test_class() {
  find . -path '*/target/*-reports/TEST-*.xml' -exec grep -h -m1 '<testsuite ' {} + |
    sed -E 's/.* name="[^"]*\.([^"]*)" time="([0-9]+).*/\2 \1/' | sort -rn
}

# A long assertion error says at its end what was expected.
first_and_last_lines() {
  awk -v n=60 '{ line[NR] = $0 } END { for (i = 1; i <= NR; i++) if (i <= n || i > NR - n) print line[i]; else if (i == n + 1) print "..." }'
}

# Takes the directory of the logs.
failing_tests_output() {
  local report class
  find . -path '*/target/*-reports/TEST-*.xml' | sort | while read -r report; do
    grep -qE '<(failure|error)[ >]' "$report" || continue
    report=${report/TEST-/}
    printf -- '-- %s\n' "${report%.xml}.txt"
    grep -vE '^\s+at (org\.junit|java\.base|org\.apache\.maven)' "${report%.xml}.txt" | first_and_last_lines
    class=${report%.xml} class=${class##*.}
    grep -ho "$class: -Dcompat.seed=.*" "$1"/*.log # to repeat a randomised test
  done
}

# Prints where the threads of a module were in our code when Maven ended its tests.
hung_tests_output() {
  find . -path '*/target/*-reports/*.dump' -exec grep -l 'Thread dump' {} + | while read -r dump; do
    printf -- '-- %s\n' "$dump"
    awk '/^"/ { thread = $0 } /at .*io\.millrace/ { if (thread) print thread; thread = ""; print }' "$dump" | head -n 80
  done
}
