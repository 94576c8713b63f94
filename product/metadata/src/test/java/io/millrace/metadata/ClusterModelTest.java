package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.ImageCodec;
import io.millrace.metadata.command.CommandProcessor;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests random histories of a cluster. A failure names the seed of its history; {@code -Dseed=N} repeats only this one. {@code -Dhistories=N} runs more of them. */
@Tag("system")
class ClusterModelTest {
    private static final int HISTORIES = 30;
    private static final int STEPS = 300;

    private final long firstSeed = Long.getLong("seed", 1);
    private final int histories = System.getProperty("seed") == null ? Integer.getInteger("histories", HISTORIES) : 1;

    @Test
    void invariantsHoldInRandomHistories() {
        Map<Errors, Integer> outcomes = new EnumMap<>(Errors.class);
        for (int i = 0; i < histories; i++) {
            RandomClusterHistory history = new RandomClusterHistory(firstSeed + i);
            history.run(STEPS);
            history.outcomes().forEach((error, count) -> outcomes.merge(error, count, Integer::sum));
        }
        if (histories >= HISTORIES) {
            assertThat(outcomes.keySet())
                    .as("errors that the histories must cover, first seed %d: %s", firstSeed, outcomes)
                    .contains(
                            Errors.NONE,
                            Errors.FENCED_LEADER_EPOCH,
                            Errors.INVALID_UPDATE_VERSION,
                            Errors.INELIGIBLE_REPLICA,
                            Errors.NEW_LEADER_ELECTED,
                            Errors.STALE_BROKER_EPOCH,
                            Errors.PREFERRED_LEADER_NOT_AVAILABLE,
                            Errors.NO_REASSIGNMENT_IN_PROGRESS,
                            Errors.INVALID_REPLICATION_FACTOR);
        }
    }

    @Test
    void partitionsRecoverCompletelyWhenAllBrokersReturn() {
        for (int i = 0; i < Math.ceilDiv(histories, 2); i++) {
            long seed = firstSeed + i;
            RandomClusterHistory history = new RandomClusterHistory(seed);
            history.run(STEPS / 2);
            history.recover();
            history.image()
                    .topics()
                    .values()
                    .forEach(topic -> assertThat(topic.partitions())
                            .as("seed %d %s", seed, topic.name())
                            .allSatisfy(partition -> {
                                assertThat(partition.hasLeader()).isTrue();
                                assertThat(partition.isReassigning()).isFalse();
                                assertThat(partition.inSync()).hasSameElementsAs(partition.replicas());
                                assertThat(partition.recovery()).isEqualTo(PartitionImage.Recovery.NONE);
                            }));
        }
    }

    @Test
    void encodedCommandsAndImagesGiveTheSameResult() {
        for (int i = 0; i < Math.ceilDiv(histories, 5); i++) {
            long seed = firstSeed + i;
            RandomClusterHistory history = new RandomClusterHistory(seed);
            history.run(STEPS);
            ClusterImage image = ClusterImage.EMPTY;
            for (MetadataCommand command : history.commands()) {
                MetadataCommand decoded = CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command)));
                assertThat(decoded).as("seed %d", seed).isEqualTo(command);
                image = CommandProcessor.apply(image, decoded).image();
                if (image.version() % 40 == 0) {
                    image = ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(image)));
                }
            }
            assertThat(image).as("seed %d", seed).isEqualTo(history.image());
        }
    }
}
