import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * Shows what a record at durability=disk waits for. It records every write and flush of a running broker with Flight Recorder, and prints their
 * times by thread and type of file. Then it prints the path of the slowest flushes: everything that other threads did on the disk at that time.
 *
 * <pre>java benchmarks/DiskWaits.java PID [SECONDS=5] [SLOWEST=3]</pre>
 *
 * <p>An acknowledgement takes the rest of the flush that is running, a write by the flusher or the appender, and one more flush.
 */
final class DiskWaits {
    private static final String SETTINGS = """
            <?xml version="1.0" encoding="UTF-8"?>
            <configuration version="2.0">
              <event name="jdk.FileWrite"><setting name="enabled">true</setting><setting name="threshold">0 ms</setting></event>
              <!-- JDK 25 records writes at a position only while this event is enabled. -->
              <event name="jdk.FileRead"><setting name="enabled">true</setting><setting name="threshold">1 d</setting></event>
              <event name="jdk.FileForce"><setting name="enabled">true</setting><setting name="threshold">0 ms</setting></event>
              <event name="jdk.GCPhasePause"><setting name="enabled">true</setting><setting name="threshold">0 ms</setting></event>
            </configuration>
            """;

    private record Step(Instant start, Instant end, String thread, String action) {
        double ms() {
            return Duration.between(start, end).toNanos() / 1e6;
        }

        boolean overlaps(Step other) {
            return start.isBefore(other.end) && end.isAfter(other.start);
        }
    }

    private DiskWaits() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length == 0) {
            System.err.println("usage: java benchmarks/DiskWaits.java PID [SECONDS=5] [SLOWEST=3]");
            System.exit(2);
        }
        int seconds = args.length > 1 ? Integer.parseInt(args[1]) : 5;
        int slowest = args.length > 2 ? Integer.parseInt(args[2]) : 3;
        Path directory = Files.createTempDirectory("disk-waits");
        Path settings = Files.writeString(directory.resolve("settings.jfc"), SETTINGS);
        Path recording = directory.resolve("recording.jfr");
        try {
            jcmd(args[0], "JFR.start", "name=disk-waits", "settings=" + settings);
            Thread.sleep(Duration.ofSeconds(seconds));
            jcmd(args[0], "JFR.stop", "name=disk-waits", "filename=" + recording);
            List<Step> steps = read(recording);
            printTotals(steps);
            printSlowest(steps, slowest);
        } finally {
            Files.deleteIfExists(recording);
            Files.deleteIfExists(settings);
            Files.deleteIfExists(directory);
        }
    }

    private static void jcmd(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes());
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " has failed: " + output);
        }
    }

    private static List<Step> read(Path recording) throws IOException {
        return RecordingFile.readAllEvents(recording).stream()
                .filter(event -> List.of("jdk.FileWrite", "jdk.FileForce", "jdk.GCPhasePause")
                        .contains(event.getEventType().getName()))
                .map(DiskWaits::step)
                .sorted(Comparator.comparing(Step::start))
                .toList();
    }

    private static Step step(RecordedEvent event) {
        String type = event.getEventType().getName();
        String thread = event.getThread() == null || event.getThread().getJavaName() == null
                ? "JVM"
                : event.getThread().getJavaName().replaceAll(" .*", "");
        String action = type.equals("jdk.GCPhasePause")
                ? "garbage collection"
                : (type.equals("jdk.FileForce") ? "flush " : "write ") + shortName(event.getString("path"));
        return new Step(event.getStartTime(), event.getEndTime(), thread, action);
    }

    /** Returns the last directory and the file, such as orders-3/00000000000000000000.log. */
    private static String shortName(String path) {
        Path file = Path.of(path == null ? "?" : path);
        return file.getNameCount() < 2
                ? file.toString()
                : file.subpath(file.getNameCount() - 2, file.getNameCount()).toString();
    }

    private static void printTotals(List<Step> steps) {
        Map<String, List<Double>> times = new TreeMap<>();
        for (Step step : steps) {
            String kind = step.action().replaceAll("^(\\w+) .*/.*\\.", "$1 *.").replaceAll("^(\\w+) .*/.*", "$1 other");
            times.computeIfAbsent(step.thread() + ": " + kind, _ -> new ArrayList<>())
                    .add(step.ms());
        }
        System.out.printf("%-44s %7s %9s %8s %8s %8s%n", "milliseconds", "calls", "total", "p50", "p99", "max");
        times.forEach((kind, each) -> {
            each.sort(null);
            int calls = each.size();
            double total = each.stream().mapToDouble(Double::doubleValue).sum();
            System.out.printf(
                    "%-44s %7d %9.1f %8.2f %8.2f %8.2f%n",
                    kind, calls, total, each.get(calls / 2), each.get(calls * 99 / 100), each.getLast());
        });
    }

    private static void printSlowest(List<Step> steps, int count) {
        List<Step> flushes = steps.stream()
                .filter(step -> step.thread().equals("log-flusher"))
                .sorted(Comparator.comparingDouble(Step::ms).reversed())
                .limit(count)
                .toList();
        for (Step slow : flushes) {
            System.out.printf("%n%.1f ms: %s. At the same time:%n", slow.ms(), slow.action());
            steps.stream()
                    .filter(step -> step.overlaps(slow) && step.ms() >= 0.5)
                    .forEach(step -> System.out.printf(
                            "  from %6.1f to %6.1f  %-18s %s%n",
                            Duration.between(slow.start(), step.start()).toNanos() / 1e6,
                            Duration.between(slow.start(), step.end()).toNanos() / 1e6,
                            step.thread(),
                            step.action()));
        }
    }
}
