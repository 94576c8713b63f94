package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.disk.OpenFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexFileTest {
    private static final int ENTRIES = 20_000;
    private static final IndexFile.Key KEY = (entries, at) -> entries.getLong(at);

    @Test
    void findsEntriesWithUnevenlyGrowingKeys(@TempDir Path directory) throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            FileDisk disk = new FileDisk();
            try (OpenFiles files = new OpenFiles(disk, 10)) {
                IndexFile index = new IndexFile(files.file(directory.resolve("index" + seed)), Long.BYTES);
                index.startAt(0);
                long[] keys = fill(index, random, seed);
                index.writeTail(disk);
                for (int i = 0; i < 500; i++) {
                    long target = keys[random.nextInt(ENTRIES)] + random.nextInt(3) - 1;
                    int found = Arrays.binarySearch(keys, target);
                    int floor = found >= 0 ? found : -found - 2;
                    assertThat(index.floorIndex(target, KEY))
                            .as("seed %d, key %d", seed, target)
                            .isEqualTo(floor);
                }
            }
        }
    }

    /** Adds ascending keys with occasional large steps. The steps grow with the seed. */
    private static long[] fill(IndexFile index, Random random, int seed) throws IOException {
        long[] keys = new long[ENTRIES];
        long key = random.nextInt(100);
        for (int i = 0; i < ENTRIES; i++) {
            keys[i] = key;
            index.nextEntry().putLong(key);
            index.publishEntry();
            key += 1 + random.nextInt(10) + (random.nextInt(2_000) == 0 ? 1L << (2 * seed) : 0);
        }
        return keys;
    }
}
