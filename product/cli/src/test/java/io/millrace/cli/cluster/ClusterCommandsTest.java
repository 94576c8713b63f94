package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.cluster.ClusterDescription.Broker;
import io.millrace.cli.cluster.ClusterDescription.QuorumRole;
import io.millrace.server.ProgramVersion;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterCommandsTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 1);
    private static final Broker LEADER =
            new Broker(new Node(0, "a", 9092, "r1", false), QuorumRole.LEADER, List.of(PARTITION), 1, 5000);
    private static final Broker RUNNING = new Broker(new Node(1, "::1", 9092), QuorumRole.VOTER, List.of(), 0, 5000);
    private static final Broker STOPPED =
            new Broker(new Node(2, "c", 9092, null, true), QuorumRole.OBSERVER, List.of(), 0, 0);
    private static final Broker PENDING =
            new Broker(new Node(3, "d", 9092, null, true), QuorumRole.NONE, List.of(), 0, 5000);

    private static ClusterDescription cluster(List<TopicPartition> offline) {
        return new ClusterDescription("id", List.of(LEADER, RUNNING, STOPPED, PENDING), 4, offline, List.of());
    }

    @Test
    void statusAcceptsAnApacheKafkaWithoutAuthorizer() {
        var kafka =
                (Admin) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Admin.class}, (_, _, _) -> {
                    throw new SecurityDisabledException("No Authorizer is configured on the broker");
                });

        assertThat(ClusterStatusCommand.access(kafka)).isEmpty();
    }

    @Test
    void statusShowsBrokersAndOfflinePartitions() {
        FeatureLevels levels = new FeatureLevels(2, Map.of(0, 3, 1, 2));

        assertThat(ClusterStatusCommand.text(
                        cluster(List.of(PARTITION)),
                        levels,
                        Map.of(0, new ProgramVersion("1.2.3", "0123abcd")),
                        Set.of(1)))
                .isEqualTo("""
                    BROKER  ADDRESS     RACK  STATE                               LEVEL  LEADERS  REPLICAS  METADATA  VERSION
                         0  a:9092      r1    running                                 3        1         1  leader    1.2.3 (0123abcd)
                         1  [::1]:9092  -     cordoned                                2        0         0  voter     -
                         2  c:9092      -     fenced                                  -        0         0  observer  -
                         3  d:9092      -     pending since 1970-01-01T00:00:05Z      -        0         0  -         -

                    Without a leader: 1 partition (orders-1).
                    Feature level 3 needs the new program on broker 1. Finish the upgrade, and then run: millrace cluster upgrade --yes
                    """);
    }

    @Test
    void statusSuggestsUpgradeIfAllBrokersSupportHigherLevel() {
        FeatureLevels levels = new FeatureLevels(2, Map.of(0, 3, 1, 3));

        assertThat(ClusterStatusCommand.text(cluster(List.of()), levels, Map.of(), Set.of()))
                .contains("All partitions have a leader", "feature level 3", "millrace cluster upgrade --yes");
    }

    @Test
    void claimsSupportOfAllBrokersOnlyIfAllRespond() {
        FeatureLevels levels = new FeatureLevels(2, Map.of(0, 3, 1, 3));

        assertThat(levels.support(List.of(LEADER.node(), RUNNING.node())))
                .isEqualTo("All brokers support feature level 3.");
        assertThat(levels.support(List.of(LEADER.node(), RUNNING.node(), STOPPED.node())))
                .contains("last start of broker 2")
                .doesNotContain("All brokers");
    }

    @Test
    void upgradeIsUnfinishedOnlyWhileOlderBrokersHoldTheLevelBack() {
        assertThat(new FeatureLevels(2, Map.of(0, 2, 1, 3, 2, 2))
                        .unfinishedUpgrade()
                        .orElseThrow())
                .contains("brokers 0, 2");
        assertThat(new FeatureLevels(2, Map.of(0, 2, 1, 2)).unfinishedUpgrade()).isEmpty();
        assertThat(new FeatureLevels(2, Map.of(0, 3, 1, 3)).unfinishedUpgrade()).isEmpty();
        assertThat(new FeatureLevels(3, Map.of(0, 3, 1, 3)).unfinishedUpgrade()).isEmpty();
        assertThat(new FeatureLevels(2, Map.of(0, 3, 1, 4)).unfinishedUpgrade()).isEmpty();
    }

    @Test
    void statusClaimsNoHealthWhileAnUnfencedBrokerDoesNotRespond() {
        FeatureLevels levels = new FeatureLevels(2, Map.of(0, 2));

        assertThat(ClusterStatusCommand.text(cluster(List.of()), levels, Map.of(), Set.of()))
                .contains("No response from broker 1.")
                .doesNotContain("All partitions have a leader");
    }

    @Test
    void removalNamesThePartitionsThatStayWithoutALeader() {
        assertThat(ClusterRemoveCommand.result(cluster(List.of(PARTITION)), 0))
                .contains("orders-1", "node.id=0", "unclean.leader.election.enable=true");
        assertThat(ClusterRemoveCommand.result(cluster(List.of(PARTITION)), 2))
                .isEqualTo("Removed broker 2 from the cluster.");
    }

    @Test
    void addPrintsStartCommandForLoopbackRemoteAndTlsClusters() {
        List<Node> remote = List.of(new Node(0, "10.0.0.1", 9092), new Node(1, "fd00::1", 9092));

        assertThat(ClusterAddCommand.startCommand(List.of(new Node(0, "127.0.0.1", 9092)), false))
                .isEqualTo("millrace start --join 127.0.0.1:9092");
        assertThat(ClusterAddCommand.startCommand(remote, false))
                .isEqualTo("millrace start --join 10.0.0.1:9092,[fd00::1]:9092 --insecure");
        assertThat(ClusterAddCommand.instructions(
                        ClusterAddCommand.startCommand(remote, true),
                        remote,
                        true,
                        new NewListeners(List.of("SASL_SSL"), "")))
                .contains("--join-key-file join.key --data DIR --listen SASL_SSL://HOST:PORT");
    }

    @Test
    void addRepeatsTheCertificateAndLoginSettingsOfABrokerAndNamesItsSecrets() {
        SecuritySettings settings = SecuritySettings.of(new Config(List.of(
                entry("ssl.keystore.location", "/etc/my tls/broker.p12", ConfigSource.STATIC_BROKER_CONFIG),
                entry("ssl.keystore.password", null, ConfigSource.STATIC_BROKER_CONFIG),
                entry("listener.name.ssl.ssl.client.auth", "required", ConfigSource.STATIC_BROKER_CONFIG),
                entry("ssl.protocol", "TLSv1.3", ConfigSource.DEFAULT_CONFIG),
                entry("super.users", "User:admin", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG),
                entry("node.id", "0", ConfigSource.STATIC_BROKER_CONFIG))));

        assertThat(settings.options())
                .isEqualTo(
                        " --set listener.name.ssl.ssl.client.auth=required --set ssl.keystore.location='/etc/my tls/broker.p12'");
        assertThat(settings.notes()).contains("from the same authority", "--config FILE", ": ssl.keystore.password.");
        assertThat(SecuritySettings.of(new Config(List.of()))).isEqualTo(new SecuritySettings("", ""));
    }

    private static ConfigEntry entry(String key, @Nullable String value, ConfigSource source) {
        return new ConfigEntry(key, value, source, value == null, true, List.of(), ConfigEntry.ConfigType.STRING, "");
    }

    @Test
    void removesOnlyStoppedBrokersWithoutReplicas() {
        ClusterDescription cluster = cluster(List.of());

        assertThatCode(() -> ClusterRemoveCommand.requireRemovable(
                        cluster, STOPPED.node().id()))
                .doesNotThrowAnyException();
        assertThatCode(() -> ClusterRemoveCommand.requireRemovable(
                        cluster, PENDING.node().id()))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> ClusterRemoveCommand.requireRemovable(
                        cluster, LEADER.node().id()))
                .hasMessageContainingAll("orders-1", "cluster drain 0");
        assertThatThrownBy(() -> ClusterRemoveCommand.requireRemovable(
                        cluster, RUNNING.node().id()))
                .hasMessageContaining("Stop it first");
        assertThatThrownBy(() -> ClusterRemoveCommand.requireRemovable(cluster, 4))
                .hasMessageContaining("Broker 4 does not exist");
    }
}
