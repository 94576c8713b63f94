package io.millrace.insight.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.report.OutageRow;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.controller.AutomationSettings;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.move.Outage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class OutageFindingsTest {
    private static final long DELAY_NANOS = TimeUnit.MINUTES.toNanos(15);

    private static ClusterImage created() {
        return CommandProcessor.apply(ClusterImage.EMPTY, new CreateCluster(Uuid.ONE_UUID, FeatureLevel.LATEST))
                .image();
    }

    @Test
    void suggestsWhatAnExistingClusterHasNotTurnedOn() {
        ClusterImage raised = created().withMoves(MoveImage.EMPTY);
        assertThat(OutageFindings.of(raised, AutomationSettings.OFF))
                .extracting(OutageRow::action)
                .singleElement()
                .asString()
                .contains("config set auto.repair.enable=true auto.balance.enable=true");

        assertThat(OutageFindings.of(raised, new AutomationSettings(true, DELAY_NANOS, false))
                        .getFirst()
                        .action())
                .endsWith("run 'millrace config set auto.balance.enable=true'.");
        assertThat(OutageFindings.of(raised, new AutomationSettings(true, DELAY_NANOS, true)))
                .isEmpty();
        assertThat(OutageFindings.of(created(), AutomationSettings.OFF))
                .as("turned off in a new cluster")
                .isEmpty();
    }

    @Test
    void tellsWhyRepairsWait() {
        List<Outage> outages = List.of(
                new Outage(3, Outage.Cause.ABSENT_BROKER, 200_000, Outage.State.DELAY),
                new Outage(4, Outage.Cause.FAILED_DISK, 900_000, Outage.State.NO_SPACE));
        ClusterImage image = created().withMoves(MoveImage.OF_NEW_CLUSTER.withOutages(outages));
        assertThat(OutageFindings.of(image, new AutomationSettings(true, DELAY_NANOS, true)))
                .extracting(OutageRow::finding)
                .containsExactly(
                        "The replicas of the absent broker 3 will be rebuilt within 12 min, unless they return or no other broker can take them",
                        "The replicas on the failed disk of broker 4 cannot be rebuilt, because no other broker has the space");
    }
}
