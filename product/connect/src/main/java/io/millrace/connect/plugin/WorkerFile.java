package io.millrace.connect.plugin;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * Offers settings of the worker where plug-ins look for them on Kafka's worker. Connect has no API for that, so Apache Iceberg's sink and
 * its relatives take the name of the worker's file from the command line of the JVM.
 *
 * <p>The settings can contain a password. On Linux the file has no name in any directory, so a killed worker leaves nothing behind. Elsewhere
 * only the worker's user can read the file.
 */
public final class WorkerFile implements AutoCloseable {
    private static final String COMMAND = "sun.java.command";
    private static final String KAFKA_WORKER = "org.apache.kafka.connect.cli.ConnectDistributed";
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    private final String realCommand = System.getProperty(COMMAND, "");
    private final Path file;
    private final FileChannel channel;

    public WorkerFile(Map<String, String> settings) throws IOException {
        file = Files.createTempFile("millrace-worker-", ".properties").toRealPath();
        channel = FileChannel.open(file, StandardOpenOption.WRITE);
        try {
            Optional<Path> descriptor = descriptor(file);
            if (descriptor.isPresent()) {
                Files.delete(file);
            }
            var properties = new Properties();
            properties.putAll(settings);
            properties.store(Channels.newOutputStream(channel), null);
            System.setProperty(COMMAND, KAFKA_WORKER + ' ' + descriptor.orElse(file));
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private static Optional<Path> descriptor(Path open) throws IOException {
        if (!Files.isDirectory(DESCRIPTORS)) {
            return Optional.empty();
        }
        List<Path> descriptors;
        try (Stream<Path> listed = Files.list(DESCRIPTORS)) {
            descriptors = listed.toList();
        }
        for (Path descriptor : descriptors) {
            if (leadsTo(descriptor, open)) {
                return Optional.of(descriptor);
            }
        }
        return Optional.empty();
    }

    private static boolean leadsTo(Path descriptor, Path open) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor).equals(open);
        } catch (NoSuchFileException closed) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        System.setProperty(COMMAND, realCommand);
        channel.close();
        Files.deleteIfExists(file);
    }
}
