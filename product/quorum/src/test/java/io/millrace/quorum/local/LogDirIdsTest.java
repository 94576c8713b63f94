package io.millrace.quorum.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogDirIdsTest {
    private static final NodeIdentity BROKER = new NodeIdentity(0, new Uuid(1, 1), new Uuid(2, 2));

    @TempDir
    private Path root;

    private Path first = Path.of("");
    private Path second = Path.of("");

    @BeforeEach
    void createDirectories() throws IOException {
        first = root.resolve("one");
        second = root.resolve("two");
        Files.createDirectories(first.resolve("meta"));
        Files.createDirectories(first.resolve("topics"));
        Files.createDirectories(second.resolve("topics"));
    }

    /** Id of a directory without {@code meta.properties}, as of earlier versions. */
    private static Uuid legacyId(Path path) {
        return new Uuid(1, path.hashCode());
    }

    private LogDirIds find(Set<Uuid> registeredIds, Path... directories) throws IOException {
        return LogDirIds.find(first.resolve("meta"), List.of(directories), LogDirIdsTest::legacyId, registeredIds);
    }

    private LogDirIds findAndSave(Path... directories) throws IOException {
        LogDirIds ids = find(Set.of(), directories);
        ids.save(BROKER, Set.of(), true);
        return ids;
    }

    private void deleteContents(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve("meta.properties"));
        Files.delete(directory.resolve("topics"));
    }

    @Test
    void findsADiskByItsIdAtAnotherMountPoint() throws IOException {
        LogDirIds before = findAndSave(first, second);
        Path third = Files.move(second, root.resolve("three"));
        LogDirIds after = find(Set.of(), first, third);
        assertThat(after.ids().get(third)).isEqualTo(before.ids().get(second));
        assertThat(after.ids().get(first)).isEqualTo(before.ids().get(first));
        assertThat(after.missing()).isEmpty();
        assertThat(after.hasRemoved()).isFalse();
    }

    @Test
    void reportsADirectoryAsMissingWhenItIsUnexpectedlyEmpty() throws IOException {
        LogDirIds before = findAndSave(first, second);
        deleteContents(second);
        for (int run = 0; run < 2; run++) {
            LogDirIds after = findAndSave(first, second);
            assertThat(after.missing()).containsOnlyKeys(second);
            assertThat(after.ids()).as("ids registered with the cluster").isEqualTo(before.ids());
            assertThat(after.hasRemoved()).isFalse();
        }
    }

    @Test
    void givesANewIdToADiskThatTheOperatorConfirmsAsNew() throws IOException {
        LogDirIds before = findAndSave(first, second);
        deleteContents(second);
        Files.createFile(second.resolve("meta.properties"));
        LogDirIds after = find(Set.of(), first, second);
        assertThat(after.missing()).isEmpty();
        assertThat(after.ids().get(second)).isNotEqualTo(before.ids().get(second));
        assertThat(after.hasRemoved()).isTrue();
        after.save(BROKER, Set.of(), false);
        LogDirIds next = find(Set.of(), first, second);
        assertThat(next.ids()).isEqualTo(after.ids());
        assertThat(next.hasRemoved())
                .as("removal not reported to the cluster yet")
                .isTrue();
        next.save(BROKER, Set.of(), true);
        assertThat(find(Set.of(), first, second).hasRemoved()).isFalse();
    }

    @Test
    void reportsARemovedDirectoryOnlyIfItHasLogs() throws IOException {
        findAndSave(first, second);
        assertThat(find(Set.of(), first).hasRemoved()).isFalse();
        Files.createDirectory(second.resolve("topics").resolve("t-0"));
        assertThat(find(Set.of(), first).hasRemoved()).isTrue();
    }

    @Test
    void reportsADirectoryAsReturningUntilItWasWritable() throws IOException {
        assertThat(findAndSave(first, second).returning()).isEmpty();
        assertThat(findAndSave(first, second).returning()).isEmpty();
        Files.createDirectory(second.resolve("topics").resolve("t-0"));
        for (boolean forgetRemoved : List.of(true, false)) {
            find(Set.of(), first).save(BROKER, Set.of(), forgetRemoved);
            LogDirIds offline = find(Set.of(), first, second);
            assertThat(offline.returning()).containsExactly(second);
            offline.save(BROKER, Set.of(second), forgetRemoved);
            assertThat(findAndSave(first, second).returning())
                    .as("offline in the last run")
                    .containsExactly(second);
            assertThat(findAndSave(first, second).returning()).isEmpty();
        }
    }

    @Test
    void findsDirectoriesWithoutStoredIdsByTheirRegisteredIds() throws IOException {
        Set<Uuid> registeredIds = Set.of(legacyId(first), legacyId(second));
        LogDirIds upgraded = find(registeredIds, first, second);
        assertThat(upgraded.missing()).isEmpty();
        assertThat(upgraded.ids().values()).containsExactly(legacyId(first), legacyId(second));
        deleteContents(second);
        LogDirIds unmounted = find(registeredIds, first, second);
        assertThat(unmounted.missing()).containsOnlyKeys(second);
        unmounted.save(BROKER, Set.of(), true);
        assertThat(find(Set.of(), first, second).missing()).containsOnlyKeys(second);
        Files.createDirectory(second.resolve("topics"));
        assertThat(find(Set.of(), first, second).missing()).as("mounted again").isEmpty();
    }

    @Test
    void rejectsANewFirstDirectoryWhenAnotherHasLogs() throws IOException {
        Path meta = first.resolve("meta");
        List<Path> directories = List.of(first, second, root.resolve("absent"));
        Files.createDirectory(second.resolve("topics").resolve("t-1.0-delete"));
        LogDirIds.requireNoLogsWithoutMetadata(meta, directories);
        Files.createDirectory(second.resolve("topics").resolve("t-1"));
        assertThatThrownBy(() -> LogDirIds.requireNoLogsWithoutMetadata(meta, directories))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(first.toString(), "mounted", second.toString());
        NodeIdentity.readOrCreate(meta, OptionalInt.empty());
        LogDirIds.requireNoLogsWithoutMetadata(meta, directories);
    }

    @Test
    void rejectsLogsWhoseMetadataWasDeleted() throws IOException {
        Files.createDirectory(first.resolve("topics").resolve("t-0"));
        assertThatThrownBy(() -> LogDirIds.requireNoLogsWithoutMetadata(first.resolve("meta"), List.of(first)))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("millrace cluster recover", "empty broker");
    }

    @Test
    void rejectsLogsWhoseMetadataIsInAnotherDirectory() throws IOException {
        findAndSave(first, second);
        Files.delete(first.resolve("meta").resolve("directories"));
        assertThat(find(Set.of(), first, second).missing()).isEmpty();
        Files.createDirectory(second.resolve("topics").resolve("t-0"));
        assertThatThrownBy(() -> find(Set.of(), first, second)).hasMessageContaining("mounted");
    }

    @Test
    void storesNothingForASingleDirectory() throws IOException {
        findAndSave(first);
        assertThat(first.resolve("meta.properties")).doesNotExist();
        assertThat(first.resolve("meta")).isEmptyDirectory();
    }
}
