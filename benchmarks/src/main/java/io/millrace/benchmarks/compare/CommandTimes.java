package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Measures produce and consume beside kcat, jq and {@link BareClient}, with lines of JSON. All use the same broker, and their output is checked. */
final class CommandTimes {
    private static final String MILLRACE = "Millrace";
    private static final String PEER = "kcat, jq";
    private static final String BARE = "Bare Java client";
    private static final int LINES_PER_ERROR = 100;

    /** Lines for bash, which has the variables PROGRAM, BROKER and TOPIC. */
    private record Step(String row, String millrace, String peer, String expectedOutput, boolean hasBareLoop) {}

    private static final List<Step> STEPS = List.of(
            new Step(
                    "produce",
                    "\"$PROGRAM\" produce $TOPIC -b $BROKER --timeout 60 --file all",
                    "kcat -P -b $BROKER -t $TOPIC -X enable.idempotence=true -l all",
                    "none",
                    true),
            new Step(
                    "consume",
                    "\"$PROGRAM\" consume $TOPIC -b $BROKER --timeout 60 --until-end",
                    "kcat -C -b $BROKER -t $TOPIC -e",
                    "all",
                    true),
            new Step(
                    "consume with a filter",
                    "\"$PROGRAM\" consume $TOPIC -b $BROKER --timeout 60 --until-end --where 'value.level == \"ERROR\"'",
                    "kcat -C -b $BROKER -t $TOPIC -e | jq -c 'select(.level == \"ERROR\")'",
                    "errors",
                    false));

    private final Path directory = Options.path("data");
    private final Map<String, String> programs = new LinkedHashMap<>();
    private final ResultTable results;

    CommandTimes() {
        programs.put(PEER, "");
        String launcher = Options.path("clone").resolve("millrace").toString();
        programs.put(BARE, launcher);
        programs.put(MILLRACE, launcher);
        if (Options.isGiven("program")) {
            programs.put("Baseline", Options.path("program").toString());
        }
        results = new ResultTable(
                List.copyOf(programs.keySet()),
                programs.keySet().stream()
                        .filter(name -> !name.equals(MILLRACE))
                        .map(name -> new ResultTable.Ratio(MILLRACE, name))
                        .toList());
    }

    ResultTable run() throws Exception {
        writeInput();
        try (var cluster = new MeasuredCluster(BrokerProgram.millrace(false), Options.number("port"), 1)) {
            cluster.start();
            // The first program would otherwise meet a broker that is still compiling.
            time(STEPS.getFirst(), PEER, cluster, cluster.createTopic(1, true));
            for (int round = 0; round < Options.number("rounds"); round++) {
                for (String column : programs.keySet()) {
                    LoadTopic topic = cluster.createTopic(1, true);
                    for (Step step : STEPS) {
                        if (column.equals(BARE) && !step.hasBareLoop()) {
                            continue;
                        }
                        double[] seconds = time(step, column, cluster, topic);
                        results.add(step.row() + ": s", column, seconds[0]);
                        results.add(step.row() + ": CPU-s", column, seconds[1] + seconds[2]);
                    }
                    cluster.deleteTopic(topic);
                }
            }
        }
        return results;
    }

    private void writeInput() throws IOException {
        int lines = Options.number("lines");
        Files.createFile(directory.resolve("none"));
        try (var all = Files.newBufferedWriter(directory.resolve("all"));
                var errors = Files.newBufferedWriter(directory.resolve("errors"))) {
            for (long i = 0; i < lines; i++) {
                boolean isError = i % LINES_PER_ERROR == 0;
                String line = "{\"id\":" + i + ",\"level\":\"" + (isError ? "ERROR" : "INFO")
                        + "\",\"service\":\"checkout\",\"ms\":" + i % 977 + ",\"message\":\"request " + i * 7919
                        + " done\"}\n";
                all.write(line);
                errors.write(isError ? line : "");
            }
        }
    }

    /**
     * Returns JVM options that make the launcher start {@link BareClient} in place of the command. Both then have the same compiler,
     * collector and AOT cache. The cache requires the jars in the launcher's order.
     */
    private String bareClientOptions(Step step) throws IOException {
        Path clone = Options.path("clone").toRealPath();
        try (var files = Files.list(clone.resolve("packages/distribution/target/millrace/lib"))) {
            String jars = files.map(Path::toString)
                    .filter(name -> name.endsWith(".jar"))
                    .sorted()
                    .collect(Collectors.joining(":"));
            Files.writeString(
                    directory.resolve("classpath"),
                    "-cp \"" + jars + ':' + clone.resolve("benchmarks/target/classes") + '"');
        }
        int lines = Options.number("lines");
        long valueBytes = Files.size(directory.resolve("all")) / lines - 1;
        return "@classpath " + BareClient.class.getName() + ' ' + step.row() + " $BROKER $TOPIC " + lines + ' '
                + valueBytes;
    }

    /** Returns the elapsed, user and system seconds. */
    private double[] time(Step step, String column, MeasuredCluster cluster, LoadTopic topic)
            throws IOException, InterruptedException {
        String command = switch (column) {
            case PEER -> step.peer();
            case BARE ->
                "MILLRACE_JAVA_OPTS=\"$MILLRACE_JAVA_OPTS " + bareClientOptions(step) + "\" " + step.millrace();
            default -> step.millrace();
        };
        String printed = ServerProcesses.run(
                "env",
                "--chdir=" + directory,
                "LC_ALL=C.UTF-8",
                "TIMEFORMAT=%R %U %S",
                "PROGRAM=" + programs.get(column),
                "BROKER=" + cluster.bootstrapServers(),
                "TOPIC=" + topic.name(),
                "bash",
                "-o",
                "pipefail",
                "-c",
                "time " + command + " >output");
        Path output = directory.resolve("output");
        if (Files.mismatch(output, directory.resolve(column.equals(BARE) ? "none" : step.expectedOutput())) >= 0) {
            throw new IOException(column + " has printed other records than expected: " + command);
        }
        Files.delete(output);
        return Arrays.stream(printed.lines().toList().getLast().split(" "))
                .mapToDouble(Double::parseDouble)
                .toArray();
    }
}
