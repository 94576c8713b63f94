package io.millrace.migration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class OffsetRenewalTest {
    /** Has a partition for each offset that is not negative. */
    private static GroupPositions group(long... offsets) {
        return new GroupPositions(
                "g",
                false,
                IntStream.range(0, offsets.length)
                        .filter(index -> offsets[index] >= 0)
                        .boxed()
                        .collect(Collectors.toMap(
                                index -> new TopicPartition("t", index),
                                index -> new OffsetAndMetadata(offsets[index]))));
    }

    @Test
    void movesNoOffsetAndReturnsOnlyExpiredOnesThatWereCopied() {
        GroupPositions source = group(5, 5, 5, 5, 5, -1);
        GroupPositions copied = group(5, 5, 5, 5, -1, -1);
        GroupPositions target = group(5, 2, 9, -1, -1, 7);

        assertThat(OffsetRenewal.toRenew(source, copied.offsets(), target))
                .isEqualTo(group(5, 2, -1, 5).offsets());
    }
}
