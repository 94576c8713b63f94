package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.BeginRestorePoint;
import io.millrace.metadata.MetadataCommand.KeepRestorePoints;
import io.millrace.metadata.MetadataCommand.RecordOrigin;
import io.millrace.metadata.SinglePartitionCluster;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.ImageCodec;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.metadata.remote.RestorePoints;
import io.millrace.metadata.remote.RestorePoints.KeptPoint;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class RestorePointCommandsTest {
    private static final RecordOrigin ORIGIN =
            new RecordOrigin(new RestoreOrigin(new Uuid(5, 5), 7, 1_000, 5_000, false, true));

    private final SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(1);

    private RestorePoints points() {
        return cluster.image().remote().restorePoints();
    }

    private long take(long timeMs, boolean complete) {
        cluster.apply(new BeginRestorePoint());
        long number = points().begun();
        cluster.apply(new KeepRestorePoints(number, points().keptAfter(new KeptPoint(number, timeMs, complete), 0)));
        return number;
    }

    @Test
    void sparesObjectsFromTheBeginOfTheOldestPointOn() {
        assertThat(points().keptFromVersion()).isEqualTo(Long.MAX_VALUE);
        cluster.apply(new BeginRestorePoint());
        assertThat(points().keptFromVersion()).isEqualTo(cluster.image().version());

        take(1, true);
        long second = take(2, true);
        take(3, true);
        take(4, true);

        assertThat(points().keptFromVersion()).isEqualTo(second);
    }

    @Test
    void keepsTheLastCompletePointForADay() {
        long complete = take(0, true);
        for (int time = 1; time < 6; time++) {
            take(time, false);
        }
        assertThat(points().kept()).hasSize(4);
        assertThat(points().keptFromVersion()).isEqualTo(complete);

        take(86_400_000, false);

        assertThat(points().kept()).hasSize(3).noneMatch(KeptPoint::complete);
    }

    @Test
    void refusesTheEndOfAPointAfterAnotherHasBegun() {
        cluster.apply(new BeginRestorePoint());
        long first = points().begun();
        cluster.apply(new BeginRestorePoint());

        cluster.assertRefused(new KeepRestorePoints(first, List.of()), Errors.INVALID_REQUEST);
    }

    @Test
    void neverAssignsInheritedProducerIds() {
        cluster.apply(ORIGIN);
        cluster.apply(new AllocateProducerIds(0, 10));
        cluster.apply(ORIGIN);

        assertThat(cluster.image().nextProducerId()).isEqualTo(5_010);
        cluster.assertRefused(
                new RecordOrigin(new RestoreOrigin(new Uuid(6, 6), 7, 1_000, 5_001, false, true)),
                Errors.INVALID_REQUEST);
    }

    @Test
    void refusesARestoreAfterProducersHaveGotIds() {
        cluster.apply(new AllocateProducerIds(0, 10));

        cluster.assertRefused(ORIGIN, Errors.INVALID_REQUEST);
    }

    @Test
    void stateAndCommandsSurviveEncoding() {
        cluster.apply(ORIGIN);
        take(1, false);
        cluster.apply(new BeginRestorePoint());

        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image())))
                        .remote()
                        .restorePoints())
                .isEqualTo(points());
        for (MetadataCommand command :
                List.of(ORIGIN, new BeginRestorePoint(), new KeepRestorePoints(3, points().kept()))) {
            assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                    .isEqualTo(command);
        }
    }

    @Test
    void keepsAllPointsWhileTheClockIsInDoubt() {
        List<KeptPoint> kept =
                List.of(new KeptPoint(1, 0, true), new KeptPoint(2, 1_000, true), new KeptPoint(3, 2_000, true));
        var points = new RestorePoints(kept, 0, Optional.empty());
        var added = new KeptPoint(4, 1_000_000_000, true);

        assertThat(points.keptAfter(added, 24_000, 3_000)).hasSize(4);
        assertThat(points.keptAfter(added, 24_000, added.timeMs())).hasSize(3);
    }
}
