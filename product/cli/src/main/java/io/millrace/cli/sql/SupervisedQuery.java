package io.millrace.cli.sql;

import io.millrace.api.connector.SubmittedQuery;
import io.millrace.cli.command.ExitCode;
import io.millrace.protocol.operation.RecordJson;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The process of a submitted query. It takes its arguments from the first line of its input, and stops when the worker closes that. */
public final class SupervisedQuery {
    /** The argument of {@code millrace} that starts it. */
    public static final String COMMAND = "__query";

    private SupervisedQuery() {}

    /** Starts this program without the jars of the worker. */
    public static List<String> command() {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> !Path.of(jar).resolve("..").normalize().endsWith(Path.of("lib", "connect")))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms16m",
                "-Xmx384m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir")));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option ->
                        option.matches("-XX:TieredStopAtLevel=.*|-D(java\\.security|javax\\.net)\\.(?!.*Password).*"))
                .forEach(command::add);
        command.addAll(List.of("-cp", classPath, "io.millrace.cli.Main", COMMAND));
        return command;
    }

    /** Reads the arguments, and makes the JVM stop as after Ctrl-C when the input ends. */
    public static String[] awaitArguments() {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String line;
        try {
            line = Objects.requireNonNullElse(input.readLine(), "{}");
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the query from the worker", e);
        }
        Thread.ofPlatform().daemon().name("worker-watch").start(() -> exitAtEnd(input));
        return RecordJson.read(SubmittedQuery.Launch.class, line).arguments().toArray(String[]::new);
    }

    private static void exitAtEnd(Reader input) {
        try {
            input.transferTo(Writer.nullWriter());
        } catch (IOException e) {
            throw new UncheckedIOException("The pipe from the worker has failed", e);
        } finally {
            System.exit(ExitCode.DONE);
        }
    }
}
