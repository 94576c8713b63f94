package io.millrace.quorum.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogDirOwnersTest {
    private static final Uuid CLUSTER = new Uuid(1, 1);

    @TempDir
    private Path root;

    private List<Path> newBroker(String name, Uuid cluster, int id) throws IOException {
        List<Path> directories = List.of(root.resolve(name + "-first"), root.resolve(name + "-second"));
        Files.createDirectories(directories.getLast());
        new NodeIdentity(id, cluster, Uuid.randomUuid()).write(meta(directories));
        start(directories);
        return directories;
    }

    private static Path meta(List<Path> directories) {
        return directories.getFirst().resolve("meta");
    }

    private static void start(List<Path> directories) throws IOException {
        Path meta = meta(directories);
        LogDirOwners.check(meta, directories);
        LogDirIds.find(meta, directories, _ -> Uuid.ZERO_UUID, Set.of())
                .save(NodeIdentity.readOrCreateUnassigned(meta), Set.of(), true);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 0", "1, 1, 1", "2, 0, 0", "2, 0, 1"})
    void refusesADirectoryOfAnotherBrokerOrCluster(long cluster, int id, int directory) throws IOException {
        List<Path> own = newBroker("own", CLUSTER, 0);
        Path foreign = newBroker("other", new Uuid(cluster, 1), id).get(directory);
        String before = Files.readString(foreign.resolve("meta.properties"));

        assertThatThrownBy(() -> start(List.of(own.getFirst(), foreign)))
                .hasMessageContainingAll(
                        foreign + " belongs to broker " + id, "this is broker 0 of cluster " + CLUSTER);
        assertThat(foreign.resolve("meta.properties")).hasContent(before);
    }

    @Test
    void refusesACopyBesideItsOriginal() throws IOException {
        List<Path> own = newBroker("own", CLUSTER, 0);
        Path copy = Files.createDirectory(root.resolve("copy"));
        Files.copy(own.getLast().resolve("meta.properties"), copy.resolve("meta.properties"));

        assertThatThrownBy(() -> start(List.of(own.getFirst(), own.getLast(), copy)))
                .hasMessageContaining("have the same id");
    }

    @Test
    void namesTheOwnerInADirectoryWithoutOneAndKeepsTheKeysOfKafka() throws IOException {
        List<Path> own = newBroker("own", CLUSTER, 3);
        MetaPropertiesFile file = MetaPropertiesFile.of(own.getLast());
        Uuid id = file.directoryId().orElseThrow();
        Files.writeString(file.path(), "version=1\nnode.id=7\ndirectory.id=" + id + "\n");

        start(own);

        assertThat(file.owner()).contains(new MetaPropertiesFile.Owner(CLUSTER, 3));
        assertThat(file.directoryId()).contains(id);
        assertThat(Files.readAllLines(file.path())).contains("node.id=7");
    }

    @Test
    void keepsTheDirectoriesOfABrokerThatJoinsACluster() throws IOException {
        List<Path> own = newBroker("own", CLUSTER, 0);
        NodeIdentity.readOrCreateUnassigned(meta(own)).assign(meta(own), 2, new Uuid(5, 5));

        start(own);

        assertThat(MetaPropertiesFile.of(own.getLast()).owner())
                .contains(new MetaPropertiesFile.Owner(new Uuid(5, 5), 2));
    }
}
