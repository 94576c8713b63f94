package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.cluster.ControllerLoss.Voter;
import io.millrace.broker.usage.ProduceStages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ControllerLossTest implements ClientControl {
    private static final Voter SELF = new Voter(true, false);
    private static final Voter SILENT = new Voter(false, false);
    private static final Voter REFUSING = new Voter(false, true);

    private final ControllerLoss loss = new ControllerLoss(this, 8);
    private final List<Long> disconnects = new ArrayList<>();
    private final List<Long> redirects = new ArrayList<>();
    private Duration patience = Duration.ZERO;
    private long now;

    @Override
    public ProduceStages.Totals produceTotals() {
        return new ProduceStages.Totals(0, 0);
    }

    @Override
    public void refuseClients(boolean refuse) {
        throw new AssertionError("The others may be down");
    }

    @Override
    public void disconnectClients() {
        disconnects.add(now);
    }

    @Override
    public void sendClientsAway(Duration next) {
        patience = next;
    }

    @Override
    public void sendConsumersToSilentLeaders() {
        redirects.add(now);
    }

    private void beSilentUntil(long end, Voter... voters) {
        for (now = 0; now <= end; now++) {
            loss.tick(now, () -> List.of(voters));
        }
    }

    @Test
    void sendsClientsAwayFromAfterItsSessionUntilItHasAController() {
        beSilentUntil(9, SELF, SILENT, SILENT);
        assertThat(patience).isZero();

        beSilentUntil(50, SELF, SILENT, SILENT);
        assertThat(patience).isEqualTo(ControllerLoss.PATIENCE);
        assertThat(disconnects).containsExactly(10L, 12L, 14L, 16L, 18L, 20L, 24L, 32L, 48L);

        beSilentUntil(0, SELF, SILENT, SILENT);
        assertThat(patience).isZero();
        beSilentUntil(10, SELF, SILENT, SILENT);
        assertThat(disconnects).endsWith(48L, 10L);
        assertThat(redirects)
                .as("once in each silence, before its first disconnect")
                .containsExactly(8L, 8L, 8L);
    }

    @Test
    void delaysClientsOnlyBrieflyIfTheOthersSeemToHaveStopped() {
        beSilentUntil(10, SELF, SILENT, REFUSING);

        assertThat(patience).isEqualTo(ControllerLoss.SHORT_PATIENCE);
    }

    @Test
    void keepsClientsIfNoMajorityIsPossibleWithoutThisBroker() {
        beSilentUntil(50, SELF, SILENT);

        assertThat(patience).isZero();
        assertThat(disconnects).isEmpty();
    }
}
