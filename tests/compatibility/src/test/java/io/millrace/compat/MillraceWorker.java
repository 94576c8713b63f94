package io.millrace.compat;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** A process of {@code millrace connect}. Closing kills it. */
public final class MillraceWorker implements AutoCloseable {
    private final int port = FreePort.next();
    private final ForkedCommand.Running worker;
    private final Process process;

    /** Returns when the worker has joined its group. */
    public MillraceWorker(Path directory, StartedBroker broker) {
        worker = ForkedCommand.of(
                        Checkout.root().resolve("millrace").toString(),
                        "connect",
                        "--bootstrap",
                        broker.bootstrap(),
                        "--listen",
                        "127.0.0.1:" + port)
                .environment("XDG_DATA_HOME", directory.toString())
                .environment("MILLRACE_JAVA_OPTS", "-XX:TieredStopAtLevel=1")
                .start();
        process = worker.process();
        try {
            await().atMost(Duration.ofMinutes(3))
                    .failFast("The worker has ended", () -> !process.isAlive())
                    .until(() -> worker.outSoFar().contains("has joined"));
        } catch (RuntimeException e) {
            close();
            throw new AssertionError(worker.errSoFar(), e);
        }
    }

    /** Installs Apache Kafka's file connectors first. */
    public static MillraceWorker withFileConnectors(Path directory, StartedBroker broker) {
        String jar = Stream.of(Checkout.classpath("kafka-connect").split(File.pathSeparator, -1))
                .filter(entry -> entry.contains("connect-file-"))
                .findFirst()
                .orElseThrow();
        ForkedCommand.of(Checkout.root().resolve("millrace").toString(), "connect", "plugin", "add", jar)
                .environment("XDG_DATA_HOME", directory.toString())
                .timeout(Duration.ofMinutes(3))
                .run()
                .assertSucceeded();
        return new MillraceWorker(directory, broker);
    }

    /** The port of the REST API. */
    public int port() {
        return port;
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public String log() {
        return worker.errSoFar();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
