package io.millrace.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.remote.store.ObjectStore.Listed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The behaviour of every {@link ObjectStore}. */
abstract class ObjectStoreContract {
    static final int PAGE_ENTRIES = 3;

    /** Returns the store of the current test. It starts empty, and its listings have pages of {@link #PAGE_ENTRIES}. */
    abstract ObjectStore store();

    static byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    static byte[] read(ObjectStore store, String key, long position, long length) throws IOException {
        try (InputStream in = store.get(key, position, length)) {
            return in.readAllBytes();
        }
    }

    final List<String> keys(String prefix) throws IOException {
        List<String> keys = new ArrayList<>();
        List<Listed> page = store().list(prefix, "");
        while (!page.isEmpty()) {
            assertThat(page).hasSizeLessThanOrEqualTo(PAGE_ENTRIES);
            page.forEach(listed -> keys.add(listed.key()));
            page = store().list(prefix, keys.getLast());
        }
        return keys;
    }

    private void put(List<String> keys) throws IOException {
        for (String key : keys) {
            store().put(key, bytes(5));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 131_072, 9_000_001})
    void readsWhatWasWritten(int size) throws IOException {
        store().put("-c_/topics/a.log", bytes(size));

        assertThat(Arrays.equals(read(store(), "-c_/topics/a.log", 0, Long.MAX_VALUE), bytes(size)))
                .isTrue();
        assertThat(store().list("", "")).singleElement().satisfies(listed -> {
            assertThat(listed.key()).isEqualTo("-c_/topics/a.log");
            assertThat(listed.sizeInBytes()).isEqualTo(size);
            assertThat(listed.modifiedMs()).isBetween(1_600_000_000_000L, System.currentTimeMillis() + 60_000);
        });
    }

    @ParameterizedTest
    @CsvSource({"0,1,1", "10,20,20", "90,20,10", "99,9223372036854775807,1", "100,5,0", "200,5,0", "5,0,0"})
    void readsRangesUpToTheEndOfTheObject(int position, long length, int expected) throws IOException {
        store().put("c/a", bytes(100));

        int from = Math.min(position, 100);
        assertThat(read(store(), "c/a", position, length))
                .isEqualTo(Arrays.copyOfRange(bytes(100), from, from + expected));
    }

    @Test
    void reportsMissingObjects() throws IOException {
        store().put("c/a", bytes(1));

        for (String key : List.of("c/b", "d/e/f")) {
            assertThatThrownBy(() -> read(store(), key, 0, 1))
                    .isInstanceOf(MissingObjectException.class)
                    .hasMessageContainingAll(key, store().url());
        }
    }

    @Test
    void repeatsWrite() throws IOException {
        put(List.of("c/a", "c/a"));

        assertThat(keys("")).containsExactly("c/a");
    }

    @ParameterizedTest
    @CsvSource({"10,9", "10,11", "0,1", "2000000,1999999", "2000000,2000001"})
    void storesNothingIfTheContentHasAnotherSize(int announced, int actual) throws IOException {
        assertThatThrownBy(() -> store().put("c/a", announced, () -> new ByteArrayInputStream(bytes(actual))))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("c/a", Integer.toString(announced));

        assertThat(keys("")).isEmpty();
    }

    @Test
    void reportsFailureOfTheContent() throws IOException {
        assertThatThrownBy(() -> store().put("c/a", 5, () -> {
                    throw new IOException("disk broken");
                }))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("disk broken");

        assertThat(keys("")).isEmpty();
    }

    @Test
    void listsByPrefixInPagesAndInTheOrderOfKeys() throws IOException {
        List<String> all = List.of(
                "c/t/0/a", "c/t/0/b", "c/t/0/c", "c/t/0/d", "c/t/1/a", "c/t/10/a", "c/t/2/a", "c/t/x", "c/u", "d/a");
        put(all.reversed());

        assertThat(keys("")).isEqualTo(all);
        assertThat(keys("c/t/")).isEqualTo(all.subList(0, 8));
        assertThat(keys("c/t/1")).containsExactly("c/t/1/a", "c/t/10/a");
        assertThat(keys("c/none/")).isEmpty();
        assertThat(store().list("c/t/", "c/t/0/cc"))
                .first()
                .extracting(Listed::key)
                .isEqualTo("c/t/0/d");
    }

    /** The characters '-' and '.' sort before the slash. SeaweedFS sorts them after it. */
    @Test
    void listsKeysOnceWhoseFoldersArePrefixesOfOtherNames() throws IOException {
        List<String> all = List.of("c/a-b/1", "c/a-b/2", "c/a.x", "c/a/1", "c/a/2", "c/a0");
        put(all);

        assertThat(keys("c/")).containsExactlyInAnyOrderElementsOf(all);
    }

    @Test
    void listsFolders() throws IOException {
        put(List.of("c/a/1", "c/a/2", "c/b/x/1", "c/d/1", "c/e/1", "c/f/1", "c/file", "d/1"));

        assertThat(store().folders("")).containsExactly("c", "d");
        assertThat(store().folders("c/")).containsExactly("a", "b", "d", "e", "f");
        assertThat(store().folders("none/")).isEmpty();
    }

    @Test
    void deletesInBatchesAndIgnoresMissingObjects() throws IOException {
        put(List.of("c/a/1", "c/a/2", "c/a/3", "c/b/1", "c/b/2", "c/d/1"));

        store().delete(List.of());
        store().delete(List.of("c/a/1", "c/a/2", "c/none", "c/a/3", "c/b/1", "e/none", "c/d/1"));

        assertThat(keys("")).containsExactly("c/b/2");
        assertThat(store().folders("c/")).contains("b");
    }

    @Test
    void servesParallelWritesReadsAndDeletions() throws Exception {
        List<Callable<Boolean>> tasks = IntStream.range(0, 48)
                .<Callable<Boolean>>mapToObj(task -> () -> {
                    String key = "c/t/" + task % 2 + "/" + task;
                    store().put(key, bytes(1000 + task));
                    boolean isIntact = Arrays.equals(read(store(), key, 0, 2000), bytes(1000 + task));
                    store().delete(List.of(key));
                    return isIntact;
                })
                .toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
            for (Future<Boolean> result : threads.invokeAll(tasks)) {
                assertThat(result.get()).isTrue();
            }
        }

        assertThat(keys("")).isEmpty();
    }

    /** The checks of segments look keys up in this way. */
    @Test
    void listsByAndAfterPartsOfNames() throws IOException {
        for (String key : List.of("c/p/01-a.log", "c/p/02-b.index", "c/p/02-b.log", "c/p/03-c.index")) {
            store().put(key, bytes(1));
        }

        assertThat(store().list("c/p/", "c/p/02-b.inde").getFirst().key()).isEqualTo("c/p/02-b.index");
        assertThat(store().list("c/p/02", ""))
                .extracting(ObjectStore.Listed::key)
                .containsExactly("c/p/02-b.index", "c/p/02-b.log");
        assertThat(store().list("c/p/02", "c/p/02-b.log")).isEmpty();
    }
}
