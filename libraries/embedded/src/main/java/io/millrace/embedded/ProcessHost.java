package io.millrace.embedded;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Runs brokers in one child process, which ends when this JVM does. Its lock allows one request at a time. */
final class ProcessHost implements BrokerHost {
    private static final String ENDED = "The child process with Millrace's brokers has ended. Its log is on stderr";

    private final Process process;

    /** @param findJdk the script that finds a suitable Java installation */
    ProcessHost(List<Path> jars, Path findJdk) throws IOException {
        process = new ProcessBuilder(
                        javaHome(findJdk).resolve("bin/java").toString(),
                        "-Xmx512m",
                        "-Xmn16m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-Dmillrace.log.level=" + System.getProperty("millrace.log.level", "WARN"),
                        "-cp",
                        jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
                        MAIN_CLASS)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static Path javaHome(Path findJdk) throws IOException {
        if (Runtime.version().feature() >= Installation.JAVA_VERSION) {
            return Path.of(System.getProperty("java.home"));
        }
        if (File.separatorChar == '\\') {
            return javaHomeOnWindows();
        }
        Process search = new ProcessBuilder("bash", findJdk.toString(), "--runtime").start();
        String home = search.inputReader().readLine();
        if (home == null) {
            throw new IllegalStateException(
                    "This JVM has version " + Runtime.version().feature()
                            + ", so the broker needs another one, which MILLRACE_JAVA_HOME can name. "
                            + search.errorReader().lines().collect(Collectors.joining(" ")));
        }
        return Path.of(home);
    }

    /** Windows has no bash for the search. */
    private static Path javaHomeOnWindows() {
        String home = System.getenv().getOrDefault("MILLRACE_JAVA_HOME", "");
        if (home.isEmpty() || !Files.exists(Path.of(home, "bin", "java.exe"))) {
            throw new IllegalStateException(
                    "This JVM has version " + Runtime.version().feature()
                            + ", so the broker needs another one. Set MILLRACE_JAVA_HOME to the directory of Java "
                            + Installation.JAVA_VERSION + " or newer. It is '" + home + "' now");
        }
        return Path.of(home);
    }

    boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public synchronized String exchange(String request) {
        try {
            process.outputWriter(StandardCharsets.UTF_8)
                    .append(request)
                    .append('\n')
                    .flush();
            BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith("ok ") || line.startsWith("failed ")) {
                    return line;
                }
                System.err.println(line); // the JVM prints its warnings to stdout
            }
            throw new IllegalStateException(ENDED);
        } catch (IOException e) {
            throw new IllegalStateException(ENDED, e);
        }
    }
}
