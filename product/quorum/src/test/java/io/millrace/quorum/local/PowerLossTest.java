package io.millrace.quorum.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.RandomCommands;
import io.millrace.quorum.disk.PageCache;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker is killed, restarts, and then the power fails. All that it found at the restart must still be there. */
class PowerLossTest {
    @TempDir
    private Path directory;

    private Path disk = Path.of("");
    private Path afterPowerLoss = Path.of("");

    @BeforeEach
    void createDisk() throws IOException {
        disk = Files.createDirectory(directory.resolve("disk"));
        afterPowerLoss = directory.resolve("after");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsTheMetadataOfAStandAloneBroker(boolean withSnapshot) throws Exception {
        Path beforeKill = disk.resolve("data/meta");
        NodeIdentity identity = NodeIdentity.readOrCreate(beforeKill, OptionalInt.empty());
        ClusterImage found = write(beforeKill, withSnapshot ? 1 : 1_000);
        PageCache cache = new PageCache(disk);
        Path meta = cache.path().resolve("data/meta");
        assertThat(NodeIdentity.readOrCreate(meta, OptionalInt.empty())).isEqualTo(identity);
        try (LocalMetadataLog log = LocalMetadataLog.open(meta)) {
            assertThat(log.image()).isEqualTo(found);
            cache.losePower(afterPowerLoss);
        }
        Path after = afterPowerLoss.resolve("data/meta");
        assertThat(after.resolve("identity")).exists();
        assertThat(NodeIdentity.readOrCreate(after, OptionalInt.empty())).isEqualTo(identity);
        try (LocalMetadataLog log = LocalMetadataLog.open(after)) {
            assertThat(log.image()).isEqualTo(found);
        }
    }

    private static ClusterImage write(Path meta, int closeCommands) throws Exception {
        LogLimits limits = new LogLimits(1 << 20, 1_000, closeCommands, 64 << 20, 4 << 20);
        try (LocalMetadataLog log =
                LocalMetadataLog.open(meta, Thread.ofPlatform().factory(), limits, CommandFile::open, 0)) {
            for (MetadataCommand command : RandomCommands.newCluster()) {
                log.submit(command).get(30, TimeUnit.SECONDS);
            }
            return log.image();
        }
    }

    @Test
    void keepsTheClusterFile() throws Exception {
        Path beforeKill = disk.resolve("data/meta");
        Uuid cluster =
                NodeIdentity.readOrCreate(beforeKill, OptionalInt.empty()).clusterId();
        ClusterFile.create(beforeKill, cluster, 5);
        PageCache cache = new PageCache(disk);
        NodeIdentity.readOrCreate(cache.path().resolve("data/meta"), OptionalInt.empty());
        cache.losePower(afterPowerLoss);
        ClusterFile.requireCluster(afterPowerLoss.resolve("data/meta"), cluster);
    }

    @Test
    void keepsTheIdsOfAllListedLogDirectories() throws Exception {
        List<Path> directories =
                List.of(Files.createDirectory(disk.resolve("first")), Files.createDirectory(disk.resolve("second")));
        Path list = disk.resolve("first/meta/directories");
        Files.createDirectory(list.getParent());
        saveIds(directories);
        Files.delete(list); // the broker was killed before it wrote the list
        PageCache cache = new PageCache(disk);
        DurableFiles.flush(cache.path()); // the names of the two directories, which the operator created
        saveIds(List.of(cache.path().resolve("first"), cache.path().resolve("second")));
        cache.losePower(afterPowerLoss);
        assertThat(afterPowerLoss.resolve("second/meta.properties"))
                .hasSameBinaryContentAs(disk.resolve("second/meta.properties"));
    }

    private static void saveIds(List<Path> directories) throws IOException {
        LogDirIds.find(directories.getFirst().resolve("meta"), directories, path -> Uuid.ZERO_UUID, Set.of())
                .save(new NodeIdentity(0, new Uuid(1, 1), new Uuid(2, 2)), Set.of(), true);
    }
}
