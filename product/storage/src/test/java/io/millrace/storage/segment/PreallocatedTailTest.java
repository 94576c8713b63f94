package io.millrace.storage.segment;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.LogConfig.Durability;
import io.millrace.storage.disk.Preallocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PreallocatedTailTest {
    private static final Path LOG = Path.of("0.log");

    private final PreallocatedTail tail = new PreallocatedTail();
    private final RecordingPreallocator preallocator = new RecordingPreallocator();

    /** Leaves the file as it is, so that its size shows which block was filled. */
    private static final class RecordingPreallocator implements Preallocator {
        private final List<String> allocated = new ArrayList<>();
        private boolean fails;

        @Override
        public int stepBytes() {
            return 1;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean isDiskCongested() {
            return false;
        }

        @Override
        public ByteBuffer zeroBlock() {
            return ByteBuffer.allocate(400);
        }

        @Override
        public void extend(Path file, long from, long to) throws IOException {
            if (fails) {
                throw new IOException("No space left on device");
            }
            allocated.add(from + "-" + to);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "DISK, 90, 110, 200",
        "DISK, 110, 130, 0",
        "DISK, 90, 200, 0",
        "DISK, 90, 290, 300",
        "DISK, 90, 291, 0",
        "DISK, 990, 1010, 0",
        "MEMORY, 90, 110, 0",
        "MEMORY, 390, 590, 800",
        "MEMORY, 390, 591, 0",
        "MEMORY, 790, 810, 0"
    })
    void fillsOnlyTheNewLastBlockOfASmallWrite(
            Durability durability, int from, int to, long filledEnd, @TempDir Path directory) throws IOException {
        tail.extend(preallocator, LOG, 0, 1050, durability);
        try (FileChannel file = FileChannel.open(directory.resolve(LOG), CREATE, WRITE)) {
            tail.prepareWrite(file, from, to);

            assertThat(file.size()).isEqualTo(filledEnd);
        }
    }

    @Test
    void allocatesNothingTwiceUnlessTheTailWasRemoved() {
        tail.extend(preallocator, LOG, 10, 100, Durability.DISK);
        tail.extend(preallocator, LOG, 50, 200, Durability.DISK);
        tail.removed();
        tail.extend(preallocator, LOG, 60, 300, Durability.DISK);

        assertThat(preallocator.allocated).containsExactly("10-100", "100-200", "60-300");
    }

    @Test
    void leavesNoHoleAfterAFailedAllocation() {
        preallocator.fails = true;
        tail.extend(preallocator, LOG, 10, 100, Durability.DISK);
        preallocator.fails = false;
        tail.extend(preallocator, LOG, 50, 200, Durability.DISK);

        assertThat(preallocator.allocated).containsExactly("50-200");
    }
}
