package io.millrace.broker.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FullDisks;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.command.CommandProcessor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class FullDiskReporterTest {
    private ClusterImage image = ClusterImage.EMPTY;
    private boolean isFull;
    private final FullDiskReporter reporter = new FullDiskReporter(
            7,
            () -> isFull,
            command -> {
                apply(command);
                return CompletableFuture.completedFuture(null);
            },
            0);

    private void apply(MetadataCommand command) {
        image = CommandProcessor.apply(image, command).image();
    }

    private boolean isMarkedAt(int second, boolean full) {
        isFull = full;
        reporter.tick(image, TimeUnit.SECONDS.toNanos(second));
        return FullDisks.isMarked(image, 7);
    }

    @Test
    void marksAtOnceAndRemovesTheMarkWhenTheSpaceHasLasted() {
        apply(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST));

        assertThat(isMarkedAt(0, false)).isFalse();
        for (int second = 1; second <= 99; second++) {
            assertThat(isMarkedAt(second, second % 2 == 1)).isTrue();
        }
        assertThat(isMarkedAt(113, false)).isTrue();
        assertThat(isMarkedAt(114, false)).isFalse();
    }
}
