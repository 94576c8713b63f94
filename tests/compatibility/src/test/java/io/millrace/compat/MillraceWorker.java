package io.millrace.compat;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;

/** A process of {@code millrace connect}, without plug-ins. Closing kills it. */
public final class MillraceWorker implements AutoCloseable {
    private final Process process;

    /** Returns when the worker has joined its group. */
    public MillraceWorker(Path directory, StartedBroker broker) {
        ForkedCommand.Running worker = ForkedCommand.of(
                        Checkout.root().resolve("millrace").toString(),
                        "connect",
                        "--bootstrap",
                        broker.bootstrap(),
                        "--listen",
                        "127.0.0.1:0")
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

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
