package io.millrace.metadata.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.load.ClusterLoad.PartitionLoad;
import io.millrace.metadata.load.LoadReport.Directory;
import io.millrace.metadata.load.LoadReport.PartitionId;
import io.millrace.metadata.load.LoadReport.Replica;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class LoadReportsTest {
    private static final Uuid TOPIC = new Uuid(2, 2);
    private static final PartitionId FIRST = new PartitionId(TOPIC, 0);

    private final LoadReports reports = new LoadReports();
    private ClusterImage image = ClusterImage.EMPTY;

    LoadReportsTest() {
        apply(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST));
        apply(new RegisterBroker(RandomCommands.broker(0, "a", false)));
        apply(new RegisterBroker(RandomCommands.broker(1, "a", false)));
        apply(new CreateTopic("t", TOPIC, List.of(List.of(0)), Map.of()));
    }

    private void apply(MetadataCommand command) {
        image = CommandProcessor.apply(image, command).image();
    }

    private long epoch(int brokerId) {
        return Objects.requireNonNull(image.brokers().get(brokerId)).epoch();
    }

    private LoadReport report(int brokerId, Map<PartitionId, Replica> replicas) {
        return new LoadReport(brokerId, epoch(brokerId), 0, List.of(directory(brokerId, 500, false)), replicas);
    }

    private static Directory directory(int fileSystem, long usableBytes, boolean cordoned) {
        return new Directory(new Uuid(9, fileSystem), 1000, usableBytes, cordoned);
    }

    @Test
    void isCompleteOnlyWithARecentReportOfEachActiveBroker() {
        reports.add(report(0, Map.of()), image, 0);
        assertThat(reports.complete(image, 0)).isEmpty();
        reports.add(report(1, Map.of()), image, 0);
        assertThat(reports.complete(image, LoadReports.INTERVAL_NANOS)).isPresent();

        long later = 10 * LoadReports.INTERVAL_NANOS;
        reports.add(report(0, Map.of()), image, later);
        assertThat(reports.complete(image, later)).isEmpty();
        apply(new ChangeBrokerState(1, epoch(1), BrokerState.FENCED));
        assertThat(reports.complete(image, later)).isPresent();
    }

    @Test
    void ignoresReportsOfAnEarlierRun() {
        LoadReport old = report(1, Map.of());
        reports.add(report(0, Map.of()), image, 0);
        reports.add(old, image, 0);
        apply(new RegisterBroker(RandomCommands.broker(1, "a", false)));

        assertThat(reports.add(old, image, 0)).isEqualTo(Errors.STALE_BROKER_EPOCH);
        assertThat(reports.complete(image, 0)).isEmpty();
    }

    @Test
    void addsUpTrafficAndTakesTheLargestReplica() {
        ClusterLoad load = new ClusterLoad(List.of(
                report(0, Map.of(FIRST, new Replica(0, 300, 10, 20))),
                report(1, Map.of(FIRST, new Replica(0, 100, 1, 2)))));

        assertThat(load.partition(TOPIC, 0)).isEqualTo(new PartitionLoad(300, 11, 22));
    }

    @Test
    void reservesSpaceForWhatAReassignmentStillHasToCopy() {
        apply(new AlterReassignments(List.of(new ReplicaTarget("t", 0, List.of(1))), false));
        DiskSpace space = new ClusterLoad(List.of(
                        report(0, Map.of(FIRST, new Replica(0, 300, 0, 0))),
                        report(1, Map.of(FIRST, new Replica(0, 100, 0, 0)))))
                .space(image);

        assertThat(space.fits(1, 250)).isTrue();
        assertThat(space.fits(1, 251)).isFalse();
        assertThat(space.fits(0, 450)).isTrue();
    }

    @Test
    void brokersOnOneFileSystemShareItsSpace() {
        DiskSpace space =
                new DiskSpace(Map.of(0, List.of(directory(7, 500, false)), 1, List.of(directory(7, 500, false))));
        space.add(0, 400);

        assertThat(space.fits(1, 100)).isFalse();
    }

    @Test
    void replicaMustFitIntoEachDirectoryThatIsNotCordoned() {
        DiskSpace space = new DiskSpace(Map.of(
                0, List.of(directory(1, 900, false), directory(2, 100, false)),
                1, List.of(directory(3, 900, false), directory(4, 100, true))));

        assertThat(space.fits(0, 100)).isFalse();
        assertThat(space.fits(1, 100)).isTrue();
    }
}
