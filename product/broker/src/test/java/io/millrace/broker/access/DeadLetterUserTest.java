package io.millrace.broker.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateAcls;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.MigrateCluster;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.codec.ImageCodec;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.protocol.TokenPrincipal;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeadLetterUserTest {
    private static final ConfigResource GROUP = new ConfigResource(ConfigResource.Type.GROUP, "g");
    private static final Map<String, String> DIRECTS = Map.of(GroupConfigs.DEAD_LETTER_TOPIC, "dlq");

    private final Authorizer authorizer = new Authorizer();
    private ClusterImage image = CommandProcessor.apply(
                    ClusterImage.EMPTY, new CreateCluster(Uuid.ONE_UUID, FeatureLevel.LATEST))
            .image();

    /** @param rules a principal and the name of a topic, or g for the group */
    private void allow(String... rules) {
        authorizer.configure(new Authorizer.Settings(Set.of(new KafkaPrincipal("User", "admin")), false, false));
        authorizer.update(
                Stream.of(rules)
                        .map(rule -> rule.split(" ", 2))
                        .map(rule -> new AclBinding(
                                new ResourcePattern(
                                        rule[1].equals("g") ? ResourceType.GROUP : ResourceType.TOPIC,
                                        rule[1],
                                        PatternType.LITERAL),
                                new AccessControlEntry(rule[0], "*", AclOperation.ALL, AclPermissionType.ALLOW)))
                        .toList(),
                UserGroups.EMPTY,
                true);
    }

    private void set(Map<String, String> values, String user, String... groups) {
        var client = new ClientAccess(authorizer, new TokenPrincipal(user, "", List.of(groups)), "127.0.0.1");
        ChangeConfigs change = DeadLetterUser.recorded(image, new ConfigChange(GROUP, values, List.of()), client);
        image = CommandProcessor.apply(image, change).image();
    }

    private boolean copies(String source) {
        return DeadLetterUser.of(image, "g", authorizer)
                .flatMap(user -> user.refusal("g", source, "dlq", false))
                .isEmpty();
    }

    @Test
    void lettersFollowThePresentPermissionsOfTheirUser() {
        allow("User:ann g", "User:ann jobs", "User:ann dlq");
        set(DIRECTS, "ann");
        assertThat(copies("jobs")).isTrue();
        assertThat(copies("secret")).isFalse();

        allow("User:ann g", "User:ann jobs");
        assertThat(copies("jobs")).isFalse();

        set(DIRECTS, "admin");
        assertThat(copies("secret")).isTrue();
    }

    @Test
    void userThatOnlyRepeatsOrTunesTheSettingsDoesNotTakeThemOver() {
        allow("User:ann g", "User:ann jobs", "User:ann dlq");
        set(DIRECTS, "ann");

        set(DIRECTS, "tuner");
        set(Map.of("share.delivery.count.limit", "3"), "admin");

        assertThat(copies("jobs")).isTrue();
        assertThat(copies("secret")).isFalse();
    }

    @Test
    void groupsOfATokenCarryNoRecordsIntoAPersonalTopic() {
        allow("Group:red g", "Group:red jobs", "Group:red dlq");
        set(DIRECTS, "ann", "red");
        assertThat(copies("jobs")).isTrue();

        allow("Group:red g", "Group:red jobs", "User:ann dlq");
        assertThat(copies("jobs")).isFalse();
    }

    private void migrateFrom(int level, boolean hasAcls) {
        var acl = new AclBinding(
                new ResourcePattern(ResourceType.GROUP, "g", PatternType.LITERAL),
                new AccessControlEntry("User:ann", "*", AclOperation.ALL, AclPermissionType.ALLOW));
        image = CommandProcessor.apply(ClusterImage.EMPTY, new CreateCluster(Uuid.ONE_UUID, level))
                .image();
        if (hasAcls) {
            image = CommandProcessor.apply(image, new CreateAcls(List.of(acl))).image();
        }
        image = CommandProcessor.apply(image, new ChangeConfigs(List.of(new ConfigChange(GROUP, DIRECTS, List.of()))))
                .image();
        image = CommandProcessor.apply(image, new MigrateCluster(FeatureLevel.OLDEST))
                .image();
        image = ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(image)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "admin"})
    void lettersOfAnUnknownUserWaitAfterTheMigrationUntilTheTopicIsSetAgain(String confirming) {
        allow("User:ann g", "User:ann jobs", "User:ann dlq");
        migrateFrom(9, true);
        assertThat(DeadLetterUser.of(image, "g", authorizer).orElseThrow().refusal("g", "jobs", "dlq", false))
                .get(STRING)
                .endsWith("millrace config set --group g errors.deadletterqueue.topic.name=dlq");

        set(DIRECTS, "tuner");
        assertThat(copies("jobs")).isFalse();

        set(DIRECTS, confirming);
        assertThat(copies("jobs")).isTrue();
        assertThat(copies("secret")).isEqualTo(confirming.equals("admin"));
    }

    @ParameterizedTest
    @CsvSource({"9, false", "10, true"})
    void migrationLeavesLettersAloneThatAnUnrestrictedUserHasDirected(int level, boolean hasAcls) {
        allow("User:ann g");
        migrateFrom(level, hasAcls);

        assertThat(copies("jobs")).isTrue();
    }
}
