package io.millrace.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.config.TopicOrigin;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.migration.cluster.ClusterIdentity;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.TopicDefinition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Test;

class SourceRulesTest {
    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);
    private static final ClusterIdentity SOURCE = new ClusterIdentity("east", Map.of("orders", FIRST, "audit", SECOND));

    @Test
    void stopsWhenTheSourceWasFormattedWithItsOldClusterId() {
        for (Map<String, Uuid> topics : List.of(Map.<String, Uuid>of(), Map.of("orders", new Uuid(3, 3)))) {
            assertThatThrownBy(() -> SourceRules.requireSameSource(SOURCE, new ClusterIdentity("east", topics)))
                    .hasMessageContaining("none of its earlier topics");
        }
        assertThatCode(() ->
                        SourceRules.requireSameSource(SOURCE, new ClusterIdentity("east", Map.of("audit", SECOND))))
                .doesNotThrowAnyException();
    }

    @Test
    void stopsWhenASourceWithoutTopicsLosesAllPolicies() {
        ClusterPolicies none = ClusterPolicies.NONE;
        var quotas = Map.of(new ClientQuotaEntity(Map.of("user", "ann")), Map.of("producer_byte_rate", 1.0));
        var some = new ClusterPolicies(Set.of(), quotas, Map.of(), Map.of(), none.userGroups());

        assertThatThrownBy(() -> SourceRules.requireSomePolicies(false, some, none))
                .hasMessageContaining("no ACLs, quotas or users");
        assertThatCode(() -> SourceRules.requireSomePolicies(true, some, none)).doesNotThrowAnyException();
    }

    @Test
    void acceptsASourceThatWasRestoredFromTheEarlierOne() {
        var origins = Map.of("orders", new TopicOrigin(List.of(FIRST.toString()), "east"));
        var west = new ClusterIdentity("west", Map.of("orders", SECOND));
        var restored =
                new TopicDefinition("orders", SECOND, 1, Map.of(TopicConfigs.COPIED_FROM, FIRST + "@"), Map.of());
        var unrelated = new TopicDefinition("orders", SECOND, 1, Map.of(), Map.of());

        assertThat(SourceRules.checkEarlierCopies(west, List.of(restored), origins))
                .isEmpty();
        assertThatThrownBy(() -> SourceRules.checkEarlierCopies(west, List.of(unrelated), origins))
                .hasMessageContaining("from the cluster east");
        assertThat(SourceRules.checkEarlierCopies(west, List.of(), origins).orElseThrow())
                .contains("stay as they are");
    }
}
