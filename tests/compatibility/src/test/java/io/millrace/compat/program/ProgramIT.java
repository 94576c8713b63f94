package io.millrace.compat.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.Prerequisite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the command of the source tree and that of the package. */
class ProgramIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String LINE = "hello\n";

    /** The server socket stands for a broker that accepts connections but never answers. */
    @Test
    void produceReportsUnwrittenLinesWhenStoppedBeforeTheBrokerAnswers() throws IOException {
        try (var unresponsive = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            unresponsive.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
            var producing = ForkedCommand.of(
                            Checkout.root().resolve("millrace").toString(),
                            "produce",
                            "greetings",
                            "--bootstrap",
                            "127.0.0.1:" + unresponsive.getLocalPort())
                    .input(LINE)
                    .start();
            try (var connection = unresponsive.accept()) {
                assertThat(connection.isConnected()).isTrue();
                await().atMost(TIMEOUT)
                        .until(() -> stdinPosition(producing.process().pid()) == LINE.length());
                assertThat(producing.process().toHandle().destroy()).isTrue();
                var result = producing.result(TIMEOUT);
                assertThat(result.exitCode()).isEqualTo(1);
                assertThat(result.err()).contains("0 records").contains("Line 1 was not written");
            }
        }
    }

    @Test
    void archiveRunsFromAnyDirectory(@TempDir Path directory) {
        Path archive = archive();
        Prerequisite.file(archive, "the package (build it with: mvn package -DskipTests)");
        ForkedCommand.of("tar", "-xzf", archive.toString(), "-C", directory.toString())
                .run()
                .assertSucceeded();
        String millrace = onlyFolder(directory).resolve("bin/millrace").toString();
        assertThat(withoutAotCache(millrace, "--version")
                        .run()
                        .assertSucceeded()
                        .out())
                .matches("Millrace \\d+\\.\\d+\\.\\d+\\S*( \\(\\p{XDigit}{8,}(-dirty)?\\))?\n");
        String address = "127.0.0.1:" + FreePort.next();
        var broker = withoutAotCache(
                        millrace,
                        "start",
                        "--listen",
                        address,
                        "--data",
                        directory.resolve("data").toString())
                .start();
        try {
            await().atMost(TIMEOUT)
                    .until(() ->
                            !broker.process().isAlive() || broker.outSoFar().contains(address));
            withoutAotCache(millrace, "produce", "greetings", "--bootstrap", address)
                    .input("hello\n")
                    .run()
                    .assertSucceeded();
            var consumed = withoutAotCache(millrace, "consume", "greetings", "--count", "1", "--bootstrap", address)
                    .run()
                    .assertSucceeded();
            assertThat(consumed.lines()).isEqualTo(List.of("hello"));
            assertThat(broker.process().toHandle().destroy()).isTrue();
            broker.result(TIMEOUT).assertSucceeded();
        } finally {
            broker.process().destroyForcibly();
        }
    }

    /** Such a directory fails as one does that is mounted with {@code noexec}. */
    @Test
    void compressesAndValidatesWithoutATemporaryDirectory(@TempDir Path directory) {
        String millrace = Checkout.root().resolve("millrace").toString();
        String options = "-Djava.io.tmpdir=" + directory.resolve("missing");
        String address = "127.0.0.1:" + FreePort.next();
        var broker = ForkedCommand.of(millrace, "start", "--listen", address, "--data", directory + "/data")
                .environment("MILLRACE_JAVA_OPTS", options)
                .start();
        try {
            await().atMost(TIMEOUT)
                    .until(() ->
                            !broker.process().isAlive() || broker.outSoFar().contains(address));
            for (String codec : List.of("zstd", "snappy", "lz4")) {
                ForkedCommand.of(millrace, "produce", "events", "--compression", codec, "--bootstrap", address)
                        .environment("MILLRACE_JAVA_OPTS", options)
                        .input(codec + "\n")
                        .run()
                        .assertSucceeded();
            }
            assertThat(Path.of("/proc/" + broker.process().pid() + "/maps"))
                    .content()
                    .contains("libzstd-jni", "libsnappyjava");
        } finally {
            broker.process().destroyForcibly().onExit().join();
        }
    }

    /** Creating the cache costs ten times as much as this test. All other tests run with a cache that the same script has created. */
    private static ForkedCommand withoutAotCache(String... command) {
        return ForkedCommand.of(command).environment("MILLRACE_AOT", "never");
    }

    /** Returns the position of a process in its standard input, which is a file. */
    private static long stdinPosition(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid + "/fdinfo/0")).stream()
                .filter(line -> line.startsWith("pos:"))
                .mapToLong(line -> Long.parseLong(line.substring(4).strip()))
                .sum();
    }

    private static Path archive() {
        return list(Checkout.root().resolve("packages/distribution/target")).stream()
                .filter(file -> file.toString().endsWith(".tar.gz"))
                .findFirst()
                .orElse(Path.of("packages/distribution/target/millrace.tar.gz"));
    }

    private static Path onlyFolder(Path directory) {
        return list(directory).getFirst();
    }

    private static List<Path> list(Path directory) {
        try (var files = Files.list(directory)) {
            return files.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
