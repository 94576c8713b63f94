package io.millrace.broker.cluster.logdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.load.LoadReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class DiskProbeTest {
    private static final Path GOOD = Path.of("good");
    private static final Path BAD = Path.of("bad");

    private final Semaphore written = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);

    private record TwoDisks(Set<Path> failed) implements LogDirStatus {
        @Override
        public List<Path> directories() {
            return List.of(GOOD, BAD);
        }

        @Override
        public Uuid id(Path directory) {
            return Uuid.ZERO_UUID;
        }

        @Override
        public boolean isOffline(String topic, int partition) {
            return false;
        }

        @Override
        public LoadReport load(ClusterImage image) {
            return new LoadReport(0, -1, 0, List.of(), Map.of());
        }

        @Override
        public Set<TopicIdPartition> stored() {
            return Set.of();
        }
    }

    private void write(Path file) throws IOException {
        written.release();
        if (file.startsWith(BAD)) {
            released.acquireUninterruptibly();
            throw new IOException("full");
        }
    }

    @Test
    void reportsStallWhileWriteDoesNotReturn() throws Exception {
        try (DiskProbe probe = new DiskProbe(new TwoDisks(Set.of()), this::write, 1_000_000)) {
            Awaitility.await().until(probe::isStalled);
            released.release(Integer.MAX_VALUE);
            Awaitility.await().until(() -> !probe.isStalled());
        }
    }

    @Test
    void reportsNoStallForSlowOrFailedDisk() throws Exception {
        try (DiskProbe slow = new DiskProbe(new TwoDisks(Set.of()), this::write, Long.MAX_VALUE);
                DiskProbe failed = new DiskProbe(new TwoDisks(Set.of(BAD)), this::write, 0)) {
            written.acquire(4);
            assertThat(slow.isStalled()).isFalse();
            Awaitility.await().until(() -> !failed.isStalled());
        } finally {
            released.release(Integer.MAX_VALUE);
        }
    }
}
