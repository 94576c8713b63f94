package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterUserGroups;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateAcls;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.DeleteAcls;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.ImageCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class UserGroupCommandsTest {
    private static ClusterImage apply(ClusterImage image, MetadataCommand... commands) {
        ClusterImage next = image;
        for (MetadataCommand command : commands) {
            var applied =
                    CommandProcessor.apply(next, CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))));
            assertThat(applied.result()).isNotInstanceOf(CommandResult.Refused.class);
            next = applied.image();
        }
        return next;
    }

    private static ClusterImage cluster(int level) {
        var broker = new BrokerRegistration(0, Uuid.ONE_UUID, 0, List.of(), null, false);
        return apply(ClusterImage.EMPTY, new CreateCluster(Uuid.ONE_UUID, level), new RegisterBroker(broker));
    }

    private static AclBinding acl(String group) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                new AccessControlEntry("Group:" + group, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static AlterUserGroups join(String user, List<String> groups) {
        return new AlterUserGroups(Map.of(user, groups), Map.of(), List.of(), List.of());
    }

    @Test
    void groupsFromBeforeTheUpgradeStayInactiveUntilActivatedOrDeleted() {
        var superUsers = new ConfigChange(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                Map.of("super.users", "User:a; Group:ops"),
                List.of());
        ClusterImage old = apply(
                cluster(9), new CreateAcls(List.of(acl("red"), acl("blue"))), new ChangeConfigs(List.of(superUsers)));
        assertThat(old.access().groups()).isEqualTo(UserGroups.EMPTY);
        assertThat(CommandProcessor.apply(old, join("ann", List.of("red"))).result())
                .isInstanceOf(CommandResult.Refused.class);

        ClusterImage upgraded = apply(old, new RaiseFeatureLevel(10), new CreateAcls(List.of(acl("new"), acl("red"))));
        assertThat(upgraded.access().groups().inactive()).containsExactlyInAnyOrder("red", "blue", "ops");

        ClusterImage reviewed = apply(
                upgraded,
                new AlterUserGroups(Map.of(), Map.of(), List.of("red"), List.of()),
                new DeleteAcls(List.of(acl("blue").toFilter())));
        assertThat(reviewed.access().groups().inactive()).containsExactly("ops");
    }

    private static ClusterImage started(ClusterImage image, String... groupsInFile) {
        Set<KafkaPrincipal> file =
                Stream.of(groupsInFile).map(UserGroups::principal).collect(Collectors.toSet());
        return SuperGroupsInFiles.announce(image, 0, file)
                .map(command -> apply(image, command))
                .orElse(image);
    }

    @Test
    void groupInTheFileOfABrokerAtTheUpgradeStaysInactiveAlsoWithoutItsLastAcl() {
        ClusterImage upgraded = apply(cluster(9), new CreateAcls(List.of(acl("ops"))), new RaiseFeatureLevel(10));

        ClusterImage later = apply(
                started(upgraded, "ops", "added"),
                new DeleteAcls(List.of(acl("ops").toFilter())));

        assertThat(later.access().groups().inactive()).containsExactly("ops");
        assertThat(SuperGroupsInFiles.in(later)).containsExactly("ops");
        assertThat(SuperGroupsInFiles.in(started(later))).isEmpty();
    }

    @Test
    void snapshotKeepsMembersAndInactiveGroups() {
        ClusterImage image = apply(
                cluster(10),
                new AlterUserGroups(Map.of("CN=app", List.of("a", "b")), Map.of(), List.of(), List.of("old")));

        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(image)))
                        .access()
                        .groups())
                .isEqualTo(UserGroups.of(Map.of("CN=app", List.of("a", "b")), List.of("old")));
    }

    @Test
    void refusesInvalidNamesTooManyGroupsAndTheDeactivationOfAGroupInUse() {
        ClusterImage image = apply(cluster(10), new CreateAcls(List.of(acl("red"))));
        List<String> many = IntStream.rangeClosed(0, UserGroupCommands.GROUPS_PER_USER_MAX)
                .mapToObj(Integer::toString)
                .toList();

        assertThat(List.of(
                        join("ann", List.of("*")),
                        join("", List.of("a")),
                        join("ann", many),
                        new AlterUserGroups(Map.of(), Map.of(), List.of(), List.of("red"))))
                .allMatch(command -> CommandProcessor.apply(image, command).result() instanceof CommandResult.Refused);
    }
}
