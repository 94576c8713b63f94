package io.millrace.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The unpacked program and the temporary data directories. All brokers of a JVM share it, so only the first start loads classes. It is
 * deleted when the JVM ends. Its lock guards the creation of the hosts.
 */
final class Installation {
    /** The oldest Java version that can run a broker. */
    static final int JAVA_VERSION = 25;

    private static final String ARCHIVE = "millrace-program.zip";
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Set<Millrace> OPEN = ConcurrentHashMap.newKeySet();
    private static @Nullable Installation shared;

    private final Path home =
            Files.createTempDirectory("millrace-embedded").toAbsolutePath().normalize();
    private final List<Path> jars = new ArrayList<>();
    private final AtomicInteger dataDirectories = new AtomicInteger();
    private @Nullable ClassLoaderHost classLoaderHost;
    private @Nullable ProcessHost processHost;

    private Installation() throws IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::remove, "millrace-exit"));
        InputStream archive = Objects.requireNonNull(
                Installation.class.getResourceAsStream(ARCHIVE),
                ARCHIVE + " is missing. Build millrace-embedded with 'mvn package'");
        try (var zip = new ZipInputStream(archive)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Path file = home.resolve(Path.of(entry.getName()).getFileName());
                    Files.copy(zip, file);
                    if (entry.getName().endsWith(".jar")) {
                        jars.add(file);
                    }
                }
            }
        }
    }

    static synchronized Installation shared() {
        if (shared == null) {
            try {
                shared = new Installation();
            } catch (IOException e) {
                throw new IllegalStateException(
                        "Cannot unpack Millrace into " + System.getProperty("java.io.tmpdir")
                                + ". Set java.io.tmpdir to a writable directory",
                        e);
            }
        }
        return shared;
    }

    synchronized BrokerHost host(boolean childProcess) {
        try {
            if (childProcess) {
                if (processHost == null || !processHost.isAlive()) {
                    processHost = new ProcessHost(jars, home.resolve("find-jdk"));
                }
                return processHost;
            }
            if (classLoaderHost == null) {
                classLoaderHost = new ClassLoaderHost(jars);
            }
            return classLoaderHost;
        } catch (IOException e) {
            throw new IllegalStateException("Millrace cannot start: " + e.getMessage(), e);
        }
    }

    Path newDataDirectory() {
        return home.resolve("data-" + dataDirectories.incrementAndGet());
    }

    static void closeAtExit(Millrace brokers) {
        OPEN.add(brokers);
    }

    static void forget(Millrace brokers) {
        OPEN.remove(brokers);
    }

    /** Closes the brokers on another thread: a request that hangs must not keep the JVM from ending. */
    private void remove() {
        var closing = new Thread(() -> OPEN.forEach(Millrace::close), "millrace-close");
        closing.start();
        try {
            closing.join(EXIT_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        delete(home);
    }

    static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            System.getLogger(Millrace.class.getName())
                    .log(System.Logger.Level.WARNING, "Cannot delete " + directory, e);
        }
    }
}
