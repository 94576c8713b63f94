package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.disk.Preallocator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PreallocatedTailTest {
    private static final Path LOG = Path.of("0.log");

    private final PreallocatedTail tail = new PreallocatedTail();
    private final RecordingPreallocator preallocator = new RecordingPreallocator();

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
        public void extend(Path file, long from, long to) throws IOException {
            if (fails) {
                throw new IOException("No space left on device");
            }
            allocated.add(from + "-" + to);
        }
    }

    @Test
    void allocatesNothingTwiceUnlessTheTailWasRemoved() {
        tail.extend(preallocator, LOG, 10, 100);
        tail.extend(preallocator, LOG, 50, 200);
        tail.removed();
        tail.extend(preallocator, LOG, 60, 300);

        assertThat(preallocator.allocated).containsExactly("10-100", "100-200", "60-300");
    }

    @Test
    void leavesNoHoleAfterAFailedAllocation() {
        preallocator.fails = true;
        tail.extend(preallocator, LOG, 10, 100);
        preallocator.fails = false;
        tail.extend(preallocator, LOG, 50, 200);

        assertThat(preallocator.allocated).containsExactly("50-200");
    }
}
