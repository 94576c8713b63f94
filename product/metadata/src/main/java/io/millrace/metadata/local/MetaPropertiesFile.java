package io.millrace.metadata.local;

import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.Uuid;

/** The file {@code meta.properties} of a log directory, which contains the directory's id (KIP-858) in Kafka's format. */
record MetaPropertiesFile(Path path) {
    private static final String DIRECTORY_ID = "directory.id";

    static MetaPropertiesFile of(Path logDirectory) {
        return new MetaPropertiesFile(logDirectory.resolve("meta.properties"));
    }

    boolean exists() {
        return Files.exists(path);
    }

    /** Empty if there is no file, or one without an id. */
    Optional<Uuid> directoryId() throws IOException {
        if (!exists()) {
            return Optional.empty();
        }
        Properties properties = new Properties();
        try (Reader text = Files.newBufferedReader(path)) {
            properties.load(text);
            return Optional.ofNullable(properties.getProperty(DIRECTORY_ID)).map(Uuid::fromString);
        } catch (IllegalArgumentException e) {
            throw new IOException(path + " is damaged: " + e.getMessage(), e);
        }
    }

    void write(Uuid directoryId) throws IOException {
        String text = "version=1\n" + DIRECTORY_ID + "=" + directoryId + "\n";
        DurableFiles.write(path, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }
}
