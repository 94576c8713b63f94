package io.millrace.remote.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.net.InetAddresses;
import io.millrace.metadata.BrokerRegistration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.TimeUnit;

/**
 * Identifies where a broker runs, by properties that a restart keeps and a copy of its data directory changes. A copy of the files gets
 * another inode and creation time. A snapshot of the disk keeps those, but has another path or machine.
 *
 * @param lockFile a file in the data directory that the broker never writes or replaces
 * @param hostName empty if it is unknown
 */
public record BrokerPlace(Path lockFile, String hostName, boolean isContainer) {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    public static BrokerPlace ofThisMachine(Path lockFile) throws IOException {
        return new BrokerPlace(
                lockFile,
                Files.isReadable(HOST_NAME) ? Files.readString(HOST_NAME).strip() : "",
                System.getenv("KUBERNETES_SERVICE_HOST") != null
                        || Files.exists(Path.of("/.dockerenv"))
                        || Files.exists(Path.of("/run/.containerenv")));
    }

    /** Returns a hash of the place. */
    public String id(BrokerRegistration broker) throws IOException {
        return id(broker.endpoints().stream()
                .findFirst()
                .map(endpoint -> endpoint.host())
                .orElse(""));
    }

    String id(String advertisedHost) throws IOException {
        Path file = lockFile.toRealPath();
        boolean hasInodes = file.getFileSystem().supportedFileAttributeViews().contains("unix");
        String place = String.join(
                "\n",
                machine(advertisedHost),
                file.toString(),
                hasInodes ? Files.getAttribute(file, "unix:ino").toString() : "",
                Long.toString(Files.readAttributes(file, BasicFileAttributes.class)
                        .creationTime()
                        .to(TimeUnit.SECONDS)));
        return Hashing.farmHashFingerprint64().hashString(place, UTF_8).toString();
    }

    /** A new container can get another host name and IP address. Only a name that was chosen for its clients lasts. */
    private String machine(String advertisedHost) {
        if (!isContainer) {
            return hostName;
        }
        return advertisedHost.equals(hostName) || InetAddresses.isInetAddress(advertisedHost) ? "" : advertisedHost;
    }
}
