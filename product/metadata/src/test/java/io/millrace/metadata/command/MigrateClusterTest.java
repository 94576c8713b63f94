package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateAcls;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.MigrateCluster;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MinInSyncDefault;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MigrateClusterTest {
    private static final MigrateCluster MIGRATE = new MigrateCluster(11);

    private static ClusterImage apply(ClusterImage image, MetadataCommand command) {
        var applied = CommandProcessor.apply(image, command);
        assertThat(applied.result()).isNotInstanceOf(CommandResult.Refused.class);
        return applied.image();
    }

    /** Its broker supports no higher level. */
    private static ClusterImage cluster(int level) {
        var broker = new BrokerRegistration(
                0, new Uuid(1, 1), 0, List.of(), null, new FeatureLevelRange(0, level), List.of(), BrokerState.FENCED);
        return apply(apply(ClusterImage.EMPTY, new CreateCluster(new Uuid(7, 7), level)), new RegisterBroker(broker));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void raisesTheLevelWithoutWaitingForOldBrokersAndRequiresTwoReplicas(int level) {
        ClusterImage old = cluster(level);

        ClusterImage migrated = apply(old, MIGRATE);

        assertThat(migrated.featureLevel()).isEqualTo(11);
        assertThat(MinInSyncDefault.isUsedBy(migrated)).isTrue();
        assertThat(migrated.brokers()).isEqualTo(old.brokers());
        assertThat(migrated.access().enforced()).isFalse();
        assertThat(migrated.moves().onByDefault()).isEqualTo(old.moves().onByDefault());
    }

    @Test
    void changesNothingWhenAnotherBrokerRepeatsIt() {
        ClusterImage migrated = apply(cluster(6), MIGRATE);

        assertThat(apply(migrated, MIGRATE)).isSameAs(migrated);
    }

    @Test
    void keepsAclsForGroupsInactive() {
        var acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("Group:ops", "*", AclOperation.READ, AclPermissionType.ALLOW));

        ClusterImage migrated = apply(apply(cluster(6), new CreateAcls(List.of(acl))), MIGRATE);

        assertThat(migrated.access().groups().inactive()).containsExactly("ops");
        assertThat(migrated.access().acls()).containsExactly(acl);
    }
}
