package io.millrace.broker.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.cluster.join.VersionProbe.OlderBroker;
import io.millrace.broker.cluster.join.VersionProbe.ServedCluster;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class OlderClusterCheckTest {
    private static final Uuid CLUSTER = new Uuid(7, 7);
    private static final List<String> ADDRESSES = List.of("a:1", "b:1", "c:1");
    private static final OlderBroker STARTING = new OlderBroker("b:1", Optional.empty());

    private static OlderBroker serving(Uuid cluster, int level) {
        return new OlderBroker("a:1", Optional.of(new ServedCluster(cluster.toString(), level)));
    }

    private static OlderClusterCheck beside(OlderBroker... running) {
        return new OlderClusterCheck(address -> Stream.of(running)
                .filter(broker -> broker.address().equals(address))
                .findAny());
    }

    @Test
    void refusesBesideAClusterBelowTheOldestLevelAndNamesTheSteps() {
        OlderClusterCheck check = beside(serving(CLUSTER, 10));

        assertThatThrownBy(() -> check.requireNoneInCluster(CLUSTER, ADDRESSES))
                .hasMessageContainingAll("at feature level 10 (at a:1)", "stop all brokers", "1.2.0");
        assertThatThrownBy(() -> check.requireNoneToJoin(ADDRESSES)).hasMessageContaining("a:1");
    }

    @Test
    void refusesAMemberBesideAnOlderBrokerThatServesNoClients() {
        assertThatThrownBy(() -> beside(STARTING).requireNoneInCluster(CLUSTER, ADDRESSES))
                .hasMessageContaining("below feature level 11 (at b:1)");
    }

    @Test
    void acceptsBrokersThatAreDownOrUpgraded() {
        assertThatCode(() -> beside().requireNoneInCluster(CLUSTER, ADDRESSES)).doesNotThrowAnyException();
    }

    @Test
    void acceptsAClusterWhoseLevelWasRaisedWhileThisBrokerWasDown() {
        OlderClusterCheck check = beside(serving(CLUSTER, 11), STARTING);

        assertThatCode(() -> check.requireNoneInCluster(CLUSTER, ADDRESSES)).doesNotThrowAnyException();
        assertThatCode(() -> check.requireNoneToJoin(ADDRESSES)).doesNotThrowAnyException();
    }

    @Test
    void ignoresAnotherClusterAtTheFormerAddressOfAMember() {
        assertThatCode(() -> beside(serving(new Uuid(8, 8), 6)).requireNoneInCluster(CLUSTER, ADDRESSES))
                .doesNotThrowAnyException();
    }
}
