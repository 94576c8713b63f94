package io.millrace.broker.load;

import io.millrace.system.BootId;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Identifies file systems across brokers, by machine and device number. Containers on one machine get the same ids. May block. */
final class FileSystemIds {
    private static final Logger LOG = LoggerFactory.getLogger(FileSystemIds.class);

    private FileSystemIds() {}

    /** Returns an id that no other directory has if the operating system does not name the device. */
    static Uuid of(Path directory) {
        try {
            UUID boot = BootId.read().orElse(null);
            // The previous release includes the line break, and all brokers must compute the same id.
            String machine =
                    boot != null ? boot + "\n" : InetAddress.getLocalHost().getHostName();
            String name = machine + ':' + Files.getAttribute(directory, "unix:dev");
            UUID id = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
            return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
        } catch (IOException | UnsupportedOperationException e) {
            LOG.info("Cannot identify the file system of {}, so it counts as not shared: {}", directory, e.toString());
            return Uuid.randomUuid();
        }
    }
}
