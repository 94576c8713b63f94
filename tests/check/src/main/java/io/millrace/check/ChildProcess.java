package io.millrace.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A process whose output goes to a log file. Safe for any thread. */
record ChildProcess(Process process, Path log) {
    private static final int TAIL_LINES = 40;
    private static final Duration DUMP_TIMEOUT = Duration.ofMinutes(1);

    static ChildProcess start(ProcessBuilder builder, Path log) throws IOException {
        return new ChildProcess(
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
    }

    static String jdkProgram(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /** Returns the lines of the log from a position in bytes. */
    List<String> lines(long from) throws IOException {
        try (var in = Files.newInputStream(log)) {
            in.skipNBytes(from);
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }

    String lastLines() throws IOException {
        List<String> lines = lines(0);
        return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    }

    /** Writes the threads of this JVM to a file beside the log, and returns where they are in Millrace's code. */
    String stacks() throws IOException, InterruptedException {
        var jcmd = start(
                new ProcessBuilder(jdkProgram("jcmd"), Long.toString(process.pid()), "Thread.print"),
                log.resolveSibling(log.getFileName() + ".threads"));
        if (!jcmd.process.waitFor(DUMP_TIMEOUT)) {
            jcmd.kill();
        }
        var stacks = new ArrayList<>(List.of("All threads are in " + jcmd.log));
        String thread = "";
        for (String line : jcmd.lines(0)) {
            if (line.startsWith("\"")) {
                thread = line + "\n";
            } else if (line.contains("at io.millrace.")) {
                stacks.add(thread + line);
                thread = "";
            }
        }
        return String.join("\n", stacks);
    }

    /** Kills the process, and those that it has started. */
    void kill() throws InterruptedException {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.waitFor();
    }
}
