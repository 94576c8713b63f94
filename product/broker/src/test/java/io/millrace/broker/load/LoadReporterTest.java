package io.millrace.broker.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.millrace.broker.load.TrafficAverages.Traffic;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.load.LoadReport.PartitionId;
import io.millrace.metadata.load.LoadReport.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoadReporterTest {
    private static final long SECOND = 1_000_000_000;
    private static final byte[] ACCEPTED = new byte[Integer.BYTES];
    private static final PartitionId PARTITION = new PartitionId(new Uuid(1, 1), 0);

    private final List<CompletableFuture<byte[]>> requests = new ArrayList<>();
    private LoadReport report = new LoadReport(0, 0, 0, List.of(), Map.of());
    private final LoadReporter reporter = new LoadReporter(
            _ -> report,
            _ -> {
                requests.add(new CompletableFuture<>());
                return requests.getLast();
            },
            Runnable::run);

    private int tick(long seconds, String controller) {
        ClusterImage image = CommandProcessor.apply(
                        ClusterImage.EMPTY, new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST))
                .image();
        reporter.tick(image, seconds * SECOND, Optional.of(controller));
        return requests.size();
    }

    @Test
    void reportsOneAtATimeAndSoonerAfterAFailureOrToANewController() {
        assertThat(tick(0, "a")).isEqualTo(1);
        assertThat(tick(20, "a")).isEqualTo(1);
        requests.getLast().complete(ACCEPTED);
        assertThat(tick(20, "a")).isEqualTo(2);
        requests.getLast().completeExceptionally(new IOException("refused"));
        assertThat(tick(21, "a")).isEqualTo(3);
        requests.getLast().complete(ACCEPTED);
        assertThat(tick(30, "a")).isEqualTo(3);
        assertThat(tick(30, "b")).isEqualTo(4);
    }

    @Test
    void reportsThousandsOfReplicasMoreRarelyUnlessSpaceIsScarce() {
        assertThat(reportsInTwoMinutes(0, 100, 90)).isEqualTo(12);
        assertThat(reportsInTwoMinutes(120, 4_000, 90)).isEqualTo(6);
        assertThat(reportsInTwoMinutes(240, 20_000, 90)).isEqualTo(4);
        assertThat(reportsInTwoMinutes(360, 20_000, 30)).isEqualTo(12);
    }

    private int reportsInTwoMinutes(long fromSeconds, int replicas, int freePercent) {
        Map<PartitionId, Replica> loads = new HashMap<>();
        for (int index = 0; index < replicas; index++) {
            loads.put(new PartitionId(PARTITION.topicId(), index), new Replica(0, 1, 0, 0));
        }
        report = new LoadReport(
                0, 0, 0, List.of(new LoadReport.Directory(Uuid.ONE_UUID, 100, freePercent, false)), loads);
        int before = requests.size();
        for (long seconds = fromSeconds; seconds < fromSeconds + 120; seconds++) {
            tick(seconds, "a");
            requests.getLast().complete(ACCEPTED);
        }
        return requests.size() - before;
    }

    @Test
    void ratesOfOldAndNewLeaderAddUpAfterAReplicaHasMoved() {
        TrafficAverages old = new TrafficAverages(0);
        TrafficAverages next = new TrafficAverages(0);
        for (long seconds = 10; seconds <= 3_000; seconds += 10) {
            old.update(Map.of(PARTITION, new Traffic(1_000 * seconds, 0)), seconds * SECOND);
            next.update(Map.of(), seconds * SECOND);
        }
        Traffic fading = old.update(Map.of(), 3_200 * SECOND).getOrDefault(PARTITION, Traffic.NONE);
        Traffic rising = next.update(Map.of(PARTITION, new Traffic(200_000, 0)), 3_200 * SECOND)
                .getOrDefault(PARTITION, Traffic.NONE);

        assertThat(fading.in()).isBetween(400L, 600L);
        assertThat(fading.in() + rising.in()).isCloseTo(1_000, within(2L));
        assertThat(old.update(Map.of(), 9_000 * SECOND)).isEmpty();
    }

    @Test
    void longReportKeepsTheReplicasWithMostBytesOrTraffic() {
        PartitionId large = new PartitionId(PARTITION.topicId(), 1);
        PartitionId busy = new PartitionId(PARTITION.topicId(), 2);
        Map<PartitionId, Replica> loads = Map.of(
                PARTITION, new Replica(0, 10, 0, 0), large, new Replica(0, 99, 0, 0), busy, new Replica(0, 1, 5, 0));

        assertThat(ReplicaLoadMeter.largest(loads, 2)).containsOnlyKeys(large, busy);
    }

    @Test
    void directoriesOnOneFileSystemHaveTheSameId(@TempDir Path directory) throws IOException {
        assertThat(FileSystemIds.of(Files.createDirectory(directory.resolve("a"))))
                .isEqualTo(FileSystemIds.of(Files.createDirectory(directory.resolve("b"))));
    }
}
