package io.millrace.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryObjectStoreTest extends ObjectStoreContract {
    private final Path root;
    private final ObjectStore store;

    DirectoryObjectStoreTest(@TempDir Path directory) {
        root = directory.resolve("new archive");
        store = new DirectoryObjectStore(root, PAGE_ENTRIES);
    }

    @Override
    ObjectStore store() {
        return store;
    }

    @Test
    void opensFromItsUrl() throws IOException {
        store.put("c/a", bytes(3));

        ObjectStore opened = new StoreLocation(store.url(), Optional.empty(), Optional.empty(), false).open();

        assertThat(read(opened, "c/a", 0, 3)).isEqualTo(bytes(3));
    }

    @Test
    void deletesAbandonedFilesButNotThoseOfRunningWrites() throws IOException {
        Path incoming = Files.createDirectories(root.resolve("c/.incoming"));
        Files.setLastModifiedTime(Files.createFile(incoming.resolve("abandoned")), FileTime.fromMillis(0));
        Path running = Files.createFile(incoming.resolve("running"));

        store.put("c/a", bytes(3));

        try (var files = Files.list(incoming)) {
            assertThat(files).containsExactly(running);
        }
        assertThat(keys("")).containsExactly("c/a");
    }

    @Test
    void leavesNoEmptyDirectoriesOrFilesOfFailedWrites() throws IOException {
        store.put("c/t/0/a", bytes(3));
        assertThatThrownBy(() -> store.put("c/t/1/a", 1, InputStream::nullInputStream))
                .isInstanceOf(IOException.class);

        store.delete(List.of("c/t/0/a"));

        try (var files = Files.walk(root)) {
            assertThat(files).containsExactly(root, root.resolve("c"), root.resolve("c/.incoming"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"../a", "/a", "c//a", "c/..", "c/.incoming/a", "c/", ""})
    void rejectsKeysThatAreNoPathsBelowTheDirectory(String key) {
        assertThatThrownBy(() -> store.put(key, bytes(1))).hasMessageContaining("Invalid key");
        assertThatThrownBy(() -> store.get(key, 0, 1)).hasMessageContaining("Invalid key");
        assertThatThrownBy(() -> store.delete(List.of(key))).hasMessageContaining("Invalid key");
    }

    @Test
    void namesTheFileThatIsInTheWay() throws IOException {
        Files.createFile(root);

        assertThatThrownBy(() -> store.put("c/a", bytes(1)))
                .hasMessageContainingAll(store.url(), root + " is not a directory");
    }

    @Test
    void keepsObjectsFromOtherUsersAlsoInFoldersOfEarlierReleases() throws IOException {
        store.put("c/a", bytes(3));
        Path older = Files.createDirectory(root.resolve("older"));
        Files.setPosixFilePermissions(older, PosixFilePermissions.fromString("rwxrwxr-x"));
        store.put("older/a", bytes(3));

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root)))
                .endsWith("---");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(older)))
                .isEqualTo("rwxrwx---");
    }
}
