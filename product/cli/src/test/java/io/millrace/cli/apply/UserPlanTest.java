package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.apply.plan.Change;
import io.millrace.cli.apply.plan.ClusterTraits.Logins;
import io.millrace.cli.apply.plan.Plan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserPlanTest {
    private final Path directory;
    private final ModelCluster cluster = new ModelCluster();

    UserPlanTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        Files.writeString(directory.resolve("line"), "s3cr3t ä\n");
        Files.writeString(directory.resolve("windows"), "s3cr3t ä\r\n", StandardCharsets.UTF_16);
        Files.writeString(directory.resolve("keys"), "a=s3cr3t ä\nb=other\n");
        Files.writeString(directory.resolve("empty"), "\n");
    }

    private String ann(String password) {
        return "users:\n  ann:\n    password: " + password.replace("DIR", directory.toString()) + '\n';
    }

    @ParameterizedTest
    @CsvSource({"${file:DIR/line}", "${file:DIR/windows}", "${file:DIR/keys:a}", "${dir:DIR:line}"})
    void readsAPasswordFromAFile(String reference) {
        assertThat(ModelCluster.file(ann(reference)).resources().users())
                .containsEntry("ann", Optional.of(new Password("s3cr3t ä")));
    }

    @Test
    void readsAPasswordFromAVariable() {
        assertThat(ModelCluster.file(ann("${env:PATH}")).resources().users())
                .containsEntry("ann", Optional.of(new Password(System.getenv("PATH"))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            s3cr3t                  | must be a reference
            s3cr3t${env:PATH}       | must be a reference
            [s3cr3t]                | must be text
            ${env:NO_SUCH_VARIABLE} | ${env:NO_SUCH_VARIABLE} is not set
            ${file:DIR/keys:c}      | is not set
            ${file:DIR/keys}        | has several lines
            ${file:DIR/empty}       | is empty
            ${file:DIR/none}        | does not exist
            """)
    void refusesOtherValuesWithoutShowingThem(String value, String message) {
        assertThatThrownBy(() -> ModelCluster.file(ann(value)))
                .hasMessageContainingAll("f.yaml:3: ", message)
                .hasMessageNotContaining("s3cr3t");
    }

    @Test
    void newUserGetsItsGroupsAndDenialsBeforeItsPassword() {
        Plan plan = cluster.plan(
                ann("${file:DIR/line}")
                        + "userGroups: {g: [ann]}\nacls: [{principal: Group:g, access: deny, topic: t, operations: read}]",
                false);

        assertThat(plan.changes()).hasSize(3).last().extracting(Change::text).isEqualTo("create user ann");
        assertThat(plan.toString()).doesNotContain("s3cr3t");
    }

    @Test
    void exportHasNoPasswordAndWarnsInAClusterWithoutTheUser() {
        String export = ModelCluster.of(ann("${file:DIR/line}")).export();

        assertThat(export).isEqualTo("users:\n  ann: {}\n");
        assertThat(cluster.plan(export, false).warnings())
                .singleElement()
                .asString()
                .contains("is not created");
    }

    @Test
    void keepsAPasswordThatItCannotCompareOrLogsInWith() {
        cluster.resources.users().put("ann", Optional.empty());

        cluster.logins = new Logins(Optional.empty(), "127.0.0.1", Set.of(), Optional.of("It is Kafka."));
        Plan uncompared = cluster.plan(ann("${file:DIR/line}"), false);
        assertThat(uncompared.changes()).isEmpty();
        assertThat(uncompared.warnings()).singleElement().asString().endsWith("It is Kafka.");

        cluster.logins = new Logins(Optional.of("ann"), "127.0.0.1", Set.of(), Optional.empty());
        assertThat(cluster.plan(ann("${file:DIR/line}"), false).problems())
                .singleElement()
                .asString()
                .contains("logs in as that user");
    }

    @Test
    void prunesNeitherItsOwnLoginNorASuperUserNorAMemberInTheFiles() {
        Stream.of("admin", "job", "old")
                .forEach(user -> cluster.resources.users().put(user, Optional.empty()));
        cluster.logins = new Logins(Optional.of("job"), "127.0.0.1", Set.of("User:admin"), Optional.empty());

        Plan plan = cluster.plan("{prefixes: '*', users: {}}", true);

        assertThat(plan.removals()).extracting(Change::text).containsExactly("delete user old");
        assertThat(plan.warnings()).hasSize(2);
        assertThat(cluster.plan("{prefixes: '*', topics: {}}", true).changes()).isEmpty();
        assertThat(cluster.plan("{prefixes: '*', users: {}, userGroups: {g: [old]}}", true)
                        .problems())
                .singleElement()
                .asString()
                .contains("in the group g");
    }

    @Test
    void keepsASuperUserThatAGroupNames() {
        cluster.resources.users().put("root", Optional.empty());
        cluster.resources.userGroups().put("platform", new HashSet<>(Set.of("root")));
        cluster.logins = new Logins(Optional.empty(), "127.0.0.1", Set.of("Group:platform"), Optional.empty());

        Plan plan = cluster.plan("{prefixes: '*', users: {}}", true);

        assertThat(plan.changes()).isEmpty();
        assertThat(plan.warnings()).singleElement().asString().contains("it is a super user");
    }

    @Test
    void doesNotEndItsOwnAccessAsASuperUser() {
        cluster.resources.userGroups().put("platform", new HashSet<>(Set.of("root")));
        cluster.logins =
                new Logins(Optional.of("root"), "127.0.0.1", Set.of("Group:platform", "Group:next"), Optional.empty());

        assertThat(cluster.plan("userGroups: {platform: [other]}", false).problems())
                .singleElement()
                .asString()
                .contains("would lose Alter on the cluster");
        assertThat(cluster.plan("userGroups: {platform: [other], next: [root]}", false)
                        .problems())
                .isEmpty();
    }

    @Test
    void keepsItsOwnPermissionToChangeAccess() {
        ModelCluster shared = ModelCluster.of("""
                userGroups: {platform: [ops], oncall: [ops]}
                acls:
                  - {principal: "Group:platform", cluster: true, operations: alter}
                  - {principal: "Group:oncall", topic: alerts, operations: read}
                """);
        shared.logins = new Logins(Optional.of("ops"), "127.0.0.1", Set.of(), Optional.empty());

        assertThat(shared.plan("userGroups: {platform: [web]}", false).problems())
                .hasSize(1);
        assertThat(shared.plan("{prefixes: '*', acls: []}", true).problems())
                .singleElement()
                .asString()
                .contains("would lose Alter");
        assertThat(shared.plan("userGroups: {oncall: [web]}", false).problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{prefixes: [pay.], acls: [], topics: {}}",
                "{prefixes: [pay.], userGroups: {pay: [other]}, topics: {}}",
                "acls: [{principal: 'Group:pay', cluster: true, operations: alter, access: deny}]",
                "{prefixes: '*', acls: [{principal: 'User:ops', cluster: true, operations: alter, host: 127.0.0.2}]}"
            })
    void refusesAPlanThatItsOwnLoginCouldNotFinish(String file) {
        ModelCluster shared = ModelCluster.of("""
                topics: {pay.old: {}}
                userGroups: {pay: [ops]}
                acls:
                  - {principal: "User:ops", cluster: true, operations: alter}
                  - {principal: "Group:pay", role: owner, prefix: pay.}
                """);
        shared.logins = new Logins(Optional.of("ops"), "127.0.0.1", Set.of(), Optional.empty());

        assertThat(shared.plan(file, file.contains("prefixes")).problems())
                .singleElement()
                .asString()
                .contains("could not finish");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        127.0.0.1 | {prefixes: '*', acls: []} | 1
        127.0.0.1 | {prefixes: '*', acls: [{principal: 'User:ops', cluster: true, operations: alter, host: 127.0.0.2}]} | 1
        *         | {prefixes: '*', acls: [{principal: 'User:ops', cluster: true, operations: alter, host: 127.0.0.1}]} | 0
        *         | acls: [{principal: 'User:*', cluster: true, operations: all, access: deny, host: 127.0.0.2}] | 0
        *         | acls: [{principal: 'User:*', cluster: true, operations: all, access: deny, host: 127.0.0.1}] | 1
        *         | acls: [{principal: 'User:*', cluster: true, operations: describe, access: deny}] | 1
        """)
    void judgesItsOwnAccessByItsAddress(String allowedHost, String file, int problems) {
        ModelCluster shared = ModelCluster.of("""
                acls:
                  - {principal: "User:ops", cluster: true, operations: alter, host: "%s"}
                  - {principal: "User:*", cluster: true, operations: all, access: deny, host: 127.0.0.9}
                """.formatted(allowedHost));
        shared.logins = new Logins(Optional.of("ops"), "127.0.0.1", Set.of(), Optional.empty());

        assertThat(shared.plan(file, file.contains("prefixes")).problems())
                .hasSize(problems)
                .allMatch(problem -> problem.contains("could not finish"));
    }

    @Test
    void knowsThatDeleteOnTheClusterAllowsDeletingTopics() {
        String ofCluster = "{principal: 'User:ops', cluster: true, operations: %s}";
        ModelCluster shared = ModelCluster.of("{topics: {old: {}}, acls: [" + ofCluster.formatted("all")
                + ", {principal: 'User:ops', topic: '*', operations: all}]}");
        shared.logins = new Logins(Optional.of("ops"), "127.0.0.1", Set.of(), Optional.empty());
        String file = "{prefixes: '*', topics: {}, acls: [" + ofCluster + "]}";

        assertThat(shared.plan(file.formatted("all"), true).problems()).isEmpty();
        assertThat(shared.plan(file.formatted("alter"), true).problems())
                .singleElement()
                .asString()
                .contains("delete this topic");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusesTheFirstAclOfTheClusterIfItEndsTheAccessOfEverybody(boolean mayReadSetting) {
        ModelCluster shared = ModelCluster.of("acls: [{principal: 'User:web', topic: orders, operations: read}]");
        shared.brokerConfig.compute("allow.everyone.if.no.acl.found", (_, _) -> mayReadSetting ? "true" : null);
        shared.logins = new Logins(Optional.of("ops"), "127.0.0.1", Set.of(), Optional.empty());
        String file = "acls: [{principal: 'User:%s', cluster: true, operations: alter}]";

        assertThat(shared.plan(file.formatted("ops"), false).problems()).isEmpty();
        assertThat(shared.plan(
                                file.formatted("ann")
                                        .replace("}]", "}, {principal: 'User:ops', cluster: true, operations: alter}]"),
                                false)
                        .problems())
                .isEmpty();
        assertThat(shared.plan(file.formatted("web"), false).problems())
                .anyMatch(problem -> problem.contains("would lose Alter"));
    }

    @Test
    void prunesAnOwnerWithItsAccessToDeadLetters() {
        ModelCluster owned = ModelCluster.of("""
                acls:
                  - {principal: "User:zed", role: owner, prefix: z.}
                  - {principal: "User:audit", topic: "dlq.z.*", operations: read}
                """);

        assertThat(owned.plan("{prefixes: [z.], acls: []}", true).changes())
                .hasSize(6)
                .allMatch(change -> change.text().contains("User:zed"));
    }
}
