package io.millrace.quorum.local;

import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/** The file {@code meta.properties} of a log directory: the directory's id (KIP-858) in Kafka's format, and the broker that owns it. */
record MetaPropertiesFile(Path path) {
    private static final String DIRECTORY_ID = "directory.id";

    // Not Kafka's keys: a directory that Kafka has used before keeps those, so that Kafka can return to it.
    private static final String CLUSTER_ID = "millrace.cluster.id";
    private static final String BROKER_ID = "millrace.node.id";

    record Owner(Uuid clusterId, int brokerId) {
        static Owner of(NodeIdentity identity) {
            return new Owner(identity.clusterId(), identity.brokerId());
        }

        @Override
        public String toString() {
            return "broker " + brokerId + " of cluster " + clusterId;
        }
    }

    static MetaPropertiesFile of(Path logDirectory) {
        return new MetaPropertiesFile(logDirectory.resolve("meta.properties"));
    }

    boolean exists() {
        return Files.exists(path);
    }

    /** Empty if there is no file, or one without an id. */
    Optional<Uuid> directoryId() throws IOException {
        return read(
                values -> Optional.ofNullable(values.getProperty(DIRECTORY_ID)).map(Uuid::fromString));
    }

    /** Empty if there is no file, or one without an owner. */
    Optional<Owner> owner() throws IOException {
        return read(values -> Optional.ofNullable(values.getProperty(CLUSTER_ID))
                .map(cluster ->
                        new Owner(Uuid.fromString(cluster), Integer.parseInt(values.getProperty(BROKER_ID, "")))));
    }

    private <T> T read(Function<Properties, T> parser) throws IOException {
        Properties properties = new Properties();
        try {
            if (exists()) {
                try (Reader text = Files.newBufferedReader(path)) {
                    properties.load(text);
                }
            }
            return parser.apply(properties);
        } catch (IllegalArgumentException e) {
            throw new IOException(path + " is damaged: " + e.getMessage(), e);
        }
    }

    /** Keeps all other keys. */
    void write(Uuid directoryId, Owner owner) throws IOException {
        Properties properties = read(Function.identity());
        properties.putIfAbsent("version", "1");
        properties.setProperty(DIRECTORY_ID, directoryId.toString());
        properties.setProperty(CLUSTER_ID, owner.clusterId().toString());
        properties.setProperty(BROKER_ID, Integer.toString(owner.brokerId()));
        StringWriter text = new StringWriter();
        properties.store(text, null);
        DurableFiles.write(path, ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8)));
    }
}
