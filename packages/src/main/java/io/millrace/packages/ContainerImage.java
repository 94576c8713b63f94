package io.millrace.packages;

import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.FileEntriesLayer;
import com.google.cloud.tools.jib.api.buildplan.FilePermissions;
import com.google.cloud.tools.jib.api.buildplan.Platform;
import com.google.cloud.tools.jib.api.buildplan.Port;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Stream;

/** Writes the container image with Jib, as a tar file for {@code docker load} and {@code podman load}. */
final class ContainerImage {
    private static final String HOME = "/opt/millrace";
    private static final String DATA = "/var/lib/millrace";

    /** Configurations for Apache Kafka's image often name the second one. */
    private static final Set<String> DATA_DIRECTORIES = Set.of(DATA, "/var/lib/kafka/data");

    private ContainerImage() {}

    /** @param args base directory, program directory, version, architecture, time of all files, output file */
    public static void main(String[] args) throws Exception {
        Path base = Path.of(args[0]);
        String version = args[2];
        Instant time = Instant.parse(args[4]);
        Path cache = base.resolveSibling("jib-cache");
        Jib.fromScratch()
                .setPlatforms(Set.of(new Platform(args[3], "linux")))
                .setCreationTime(time)
                .addFileEntriesLayer(layer(base, "/", time))
                .addFileEntriesLayer(layer(Path.of(args[1]), HOME, time))
                .setUser("1000:1000")
                .setEntrypoint("/usr/bin/entrypoint")
                .addEnvironmentVariable("PATH", HOME + "/bin:" + HOME + "/runtime/bin:/usr/bin:/bin")
                .addExposedPort(Port.tcp(9092))
                .addVolume(AbsoluteUnixPath.get(DATA))
                .addLabel("org.opencontainers.image.title", "Millrace")
                .addLabel("org.opencontainers.image.version", version)
                .containerize(Containerizer.to(TarImage.at(Path.of(args[5])).named("millrace:" + version))
                        .withAdditionalTag("latest")
                        .setOfflineMode(true)
                        .setBaseImageLayersCache(cache)
                        .setApplicationLayersCache(cache));
    }

    private static FileEntriesLayer layer(Path source, String target, Instant time) throws IOException {
        var layer = FileEntriesLayer.builder();
        try (Stream<Path> files = Files.walk(source)) {
            files.skip(1).forEach(file -> {
                AbsoluteUnixPath path = AbsoluteUnixPath.get(target).resolve(source.relativize(file));
                // The group is root, because OpenShift runs containers with any user of that group.
                String owner = DATA_DIRECTORIES.contains(path.toString()) ? "1000:0" : "0:0";
                layer.addEntry(file, path, FilePermissions.fromOctalString(mode(file, path.toString())), time, owner);
            });
        }
        return layer.build();
    }

    private static String mode(Path file, String path) {
        if (path.equals("/tmp")) {
            return "777";
        }
        if (DATA_DIRECTORIES.contains(path)) {
            return "770";
        }
        return Files.isExecutable(file) ? "755" : "644";
    }
}
