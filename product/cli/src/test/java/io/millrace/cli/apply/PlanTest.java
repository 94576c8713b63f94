package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.apply.plan.Change;
import io.millrace.cli.apply.plan.Plan;
import io.millrace.cli.apply.plan.Section;
import io.millrace.formats.schema.SchemaReference;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlanTest {
    private static List<String> texts(List<Change> changes) {
        return changes.stream().map(Change::text).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                              | {retention.ms: 6d}                      | true
            {}                              | {retention.ms: 7d}                      | false
            {}                              | {retention.ms: -1}                      | false
            {retention.ms: -1}              | {retention.ms: 9000d}                   | true
            {retention.ms: 8d}              | {}                                      | true
            {retention.ms: 1d}              | {}                                      | false
            {retention.bytes: 1G}           | {retention.bytes: 1M}                   | true
            {retention.bytes: 1G}           | {}                                      | true
            {}                              | {cleanup.policy: delete}                | false
            {cleanup.policy: compact}       | {}                                      | true
            {min.compaction.lag.ms: 1h}     | {min.compaction.lag.ms: 1m}             | true
            {remote.storage.enable: true}   | {}                                      | true
            {}                              | {remote.storage.enable: true}           | false
            {}                              | {unclean.leader.election.enable: true}  | true
            {}                              | {durability: memory}                    | true
            {durability: memory}            | {durability: disk}                      | false
            {min.insync.replicas: 2}        | {min.insync.replicas: 1}                | true
            {min.insync.replicas: 3}        | {min.insync.replicas: 2}                | false
            {segment.ms: 1h}                | {segment.ms: 1m}                        | false
            """)
    void marksSettingsThatLoseRecords(String before, String after, boolean removes) {
        Plan plan = ModelCluster.of("topics: {t: {config: " + before + "}}")
                .plan("topics: {t: {config: " + after + "}}", false);

        assertThat(plan.changes()).singleElement().extracting(Change::removes).isEqualTo(removes);
    }

    @Test
    void refusesFewerPartitionsAndMissingReplicasAtTheirLines() {
        ModelCluster cluster = ModelCluster.of("topics: {a: {partitions: 4}, b: {replicationFactor: 1}}");

        assertThat(cluster.plan("""
                topics:
                  a:
                    partitions: 2
                  b:
                    replicationFactor: 3
                  c:
                    replicationFactor: 4
                  d.e:
                  d_e:
                """, false).problems())
                .satisfiesExactly(
                        text -> assertThat(text).startsWith("f.yaml:3: topic a: It has 4 partitions"),
                        text -> assertThat(text)
                                .startsWith("f.yaml:5: topic b: replicationFactor is 3 in the file and 1"),
                        text -> assertThat(text)
                                .startsWith("f.yaml:7: topic c:")
                                .contains("running brokers is 3"),
                        text -> assertThat(text).startsWith("f.yaml:9: topic d_e: Its name collides with d.e"));
    }

    @Test
    void prunesOnlyWithinThePrefixesAndSectionsOfEachFile() {
        ModelCluster cluster = ModelCluster.of("""
                topics: {a.old: , a.app-store-changelog: , a.app-x-repartition: , b.old: }
                queues: {b.workers: {topic: []}}
                acls:
                  - {principal: User:ann, topic: [a.old, b.old, 'a*', '*'], cluster: true, operations: describe}
                  - {principal: User:ann, subject: b.s, operations: read}
                schemas: {a.s: {type: avro, schema: '"int"'}}
                """);
        String files = "prefixes: [a., dlq.]\ntopics: {}\nacls:\n---\nprefixes: b.*\nacls: []\n";

        assertThat(cluster.plan(files, false).changes()).isEmpty();
        assertThat(texts(cluster.plan(files, true).removals()))
                .containsExactly(
                        "delete ACL User:ann: allow read on subject b.s",
                        "delete ACL User:ann: allow describe on topic b.old",
                        "delete topic a.old");
        assertThat(cluster.plan("topics: {}", true).problems())
                .singleElement()
                .asString()
                .contains("only within prefixes");
    }

    @Test
    void refusesToPruneWithAnIncompleteExport() {
        ModelCluster cluster = ModelCluster.of("topics: {a: }");
        cluster.gaps.add("You may not see b.");
        String file = cluster.export() + "prefixes: '*'\n";
        assertThat(cluster.plan(file, false).problems()).containsExactly("You may not see b.");
        cluster.gaps.clear();

        assertThat(cluster.plan(file, false).problems()).isEmpty();
        assertThat(cluster.plan(file, true).problems())
                .singleElement()
                .asString()
                .startsWith("f.yaml:1: The file is an incomplete export");
    }

    @Test
    void deniesBeforeItAllowsAndAllowsBeforeItRemoves() {
        ModelCluster cluster = ModelCluster.of("""
                acls: [{principal: User:a, topic: t, operations: read, access: deny}, {principal: User:b, topic: t, operations: read}]
                userGroups: {g: [old]}
                """);

        Plan plan = cluster.plan("""
                prefixes: t
                acls: [{principal: User:c, topic: t, operations: read}, {principal: User:d, topic: t, operations: read, access: deny}]
                userGroups: {g: [new]}
                """, true);

        assertThat(plan.changes().stream().map(change -> change.text() + (change.removes() ? "!" : "")))
                .containsExactly(
                        "create ACL User:d: deny read on topic t!",
                        "alter user group g: add new",
                        "create ACL User:c: allow read on topic t",
                        "alter user group g: remove old!",
                        "delete ACL User:b: allow read on topic t!",
                        "delete ACL User:a: deny read on topic t!");
    }

    @Test
    void firstAclOfAnOpenClusterRemovesAccess() {
        var cluster = new ModelCluster();
        cluster.isOpen = true;

        assertThat(cluster.plan("acls: [{principal: User:a, topic: t, operations: read}]", false)
                        .removals())
                .hasSize(1);
    }

    @Test
    void firstAclOnAResourceRemovesAccessIfTheSettingsOfBrokersAreHidden() {
        ModelCluster cluster = ModelCluster.of("acls: [{principal: User:a, topic: old, operations: read}]");
        cluster.brokerConfig.clear();

        assertThat(texts(cluster.plan("acls: [{principal: User:b, topic: [old, new], operations: read}]", false)
                        .removals()))
                .containsExactly("create ACL User:b: allow read on topic new");
    }

    @Test
    void refusesMissingReplicasAlsoWhileABrokerIsDown() {
        ModelCluster cluster = ModelCluster.of("topics: {a: {replicationFactor: 1}, b: {replicationFactor: 2}}");
        cluster.brokers = 2;

        Plan plan = cluster.plan("topics: {a: {replicationFactor: 3}, b: {replicationFactor: 3}}", false);

        assertThat(plan.problems()).singleElement().asString().contains("topic a:");
        assertThat(plan.warnings()).singleElement().asString().contains("topic b:");
    }

    @Test
    void exportSaysThatTheClusterCannotListSchemas() {
        var cluster = new ModelCluster();
        cluster.unsupported.put(Section.SCHEMAS, "No registry.");
        cluster.unsupported.put(Section.USER_GROUPS, "No groups.");

        assertThat(cluster.export().lines().filter(line -> line.startsWith("#")))
                .containsExactly("# Without schemas. No registry.");
    }

    @Test
    void refusesToBreakTheDeadLetterTopicOfAQueue() {
        ModelCluster cluster = ModelCluster.of("topics: {t: {config: {retention.ms: 30d}}}\nqueues: {q: {topic: t}}");
        assertThat(Objects.requireNonNull(cluster.resources.topics().get("dlq.q"))
                        .config())
                .containsEntry("retention.ms", "2592000000");

        assertThat(cluster.plan("topics: {dlq.q: }\nqueues: {q: {topic: t}}", false)
                        .problems())
                .singleElement()
                .asString()
                .contains("Dead letters need");
        assertThat(cluster.plan("queues: {r: {topic: [], deadLetters: other}}", false)
                        .problems())
                .singleElement()
                .asString()
                .contains("starts with 'dlq.'");
        assertThat(cluster.plan("queues: {q: {deadLetters: dlq.other}}", false).removals())
                .hasSize(1);
    }

    @Test
    void checksSchemasAgainstThoseInTheClusterAndInTheFiles() {
        ModelCluster cluster = ModelCluster.of("schemas: {s: {type: avro, schema: '\"long\"'}}");

        assertThat(cluster.plan("""
                schemas:
                  s: {type: avro, schema: '"int"'}
                  t: {type: avro, schema: '"Id"', references: [{name: Id, subject: s, version: 7}]}
                """, false).problems())
                .satisfiesExactly(
                        text -> assertThat(text).startsWith("f.yaml:2: subject s: The new version 2 is incompatible"),
                        text -> assertThat(text).startsWith("f.yaml:3:").contains("version 7 of s"));
        assertThat(cluster.plan("schemas: {s: {compatibility: none, type: avro, schema: '\"int\"'}}", false)
                        .problems())
                .isEmpty();
    }

    @Test
    void translatesReferencesToTheNumbersOfTheCluster() {
        String file = """
                schemas:
                  a:
                    compatibility: none
                    versions:
                      - {version: 2, schema: '{"type": "fixed", "name": "A", "size": 2}'}
                      - {version: 4, schema: '{"type": "fixed", "name": "A", "size": 4}'}
                      - {version: 5, type: avro, schema: '["null", "B"]', references: [{name: B, subject: b, version: 3}]}
                  b:
                    versions:
                      - version: 3
                        schema: '{"type": "record", "name": "B", "fields": [{"name": "a", "type": "A"}]}'
                        references: [{name: A, subject: a, version: 2}]
                """;
        assertThat(new ModelCluster().plan(file, false).warnings())
                .hasSize(4)
                .anyMatch(text -> text.contains("subject a: Version 4 of the file becomes version 2"));

        ModelCluster cluster = ModelCluster.of(file);

        assertThat(cluster.resources.subjects().values().stream()
                        .flatMap(subject -> subject.versions().stream())
                        .flatMap(version -> version.source().references().stream()))
                .containsExactly(new SchemaReference("B", "b", 1), new SchemaReference("A", "a", 1));
        assertThat(cluster.plan(file, false)).isEqualTo(new Plan(List.of(), List.of(), List.of()));
        // The cluster has a version 1, but the file does not say that it means that one.
        assertThat(cluster.plan(file.replace("a, version: 2", "a, version: 1"), false)
                        .problems())
                .singleElement()
                .asString()
                .contains("subject b: It refers to version 1 of a, whose versions have other numbers");
        assertThatThrownBy(() -> ModelCluster.file(file.replace("version: 4", "version: 2")))
                .hasMessageContaining("f.yaml:6")
                .hasMessageContaining("'version: 2' twice");
    }

    @Test
    void saysHowToCopyAHistoryThatIsIncompatible() {
        String versions = "versions: [{type: avro, schema: '\"string\"'}, {type: avro, schema: '\"int\"'}]";
        String strict = "schemas: {s: {compatibility: full, " + versions + "}}";
        assertThat(new ModelCluster().plan(strict, false).problems())
                .singleElement()
                .asString()
                .endsWith("apply the subject once with 'compatibility: none'.");

        Plan second = ModelCluster.of(strict.replace("full", "none")).plan(strict, false);

        assertThat(second.problems()).isEmpty();
        assertThat(second.changes()).hasSize(1);
    }

    @Test
    void deletesSubjectsBeforeTopics() {
        ModelCluster cluster = ModelCluster.of("{topics: {t: }, schemas: {s: {type: avro, schema: '\"int\"'}}}");

        assertThat(texts(cluster.plan("{prefixes: '*', topics: {}, schemas: {}}", true)
                        .changes()))
                .containsExactly("delete subject s", "delete topic t");
    }

    @Test
    void keepsDeadLetterTopicsWhileQueuesAreHidden() {
        ModelCluster cluster =
                ModelCluster.of("topics: {dlq.plain: }\nqueues: {q: {topic: [], deadLetters: dlq.letters}}");
        cluster.resources.queues().clear();
        String file = "{prefixes: dlq., topics: {}}";
        assertThat(cluster.plan(file, true).changes()).hasSize(2);
        cluster.hidesQueues = true;

        Plan plan = cluster.plan(file, true);

        assertThat(texts(plan.changes())).containsExactly("delete topic dlq.plain");
        assertThat(plan.warnings()).singleElement().asString().startsWith("topic dlq.letters: It stays");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void exportOmitsTheUsualReplicationFactorIfTheDefaultIsHidden(int runningBrokers) {
        ModelCluster cluster = ModelCluster.of("topics: {a: , b: {replicationFactor: 2}}");
        cluster.brokerConfig.clear();
        cluster.brokers = runningBrokers;

        assertThat(cluster.export())
                .startsWith("# Without replicationFactor where it is 3.")
                .containsOnlyOnce("replicationFactor:")
                .contains("replicationFactor: 2");
    }

    @Test
    void refusesToRegisterAnOlderSchemaAfterANewerOne() {
        String older = "{type: avro, schema: '\"int\"'}";
        String newer = "{type: avro, schema: '\"long\"'}";
        String file = "schemas: {s: {compatibility: none, versions: [%s]}}";
        ModelCluster cluster = ModelCluster.of(file.formatted(newer));

        Plan plan = cluster.plan(file.formatted(older + ", " + newer), false);

        assertThat(plan.changes()).isEmpty();
        assertThat(plan.problems()).singleElement().asString().contains("lacks entry 1", "as version 1");
        assertThat(texts(cluster.plan(file.formatted(newer + ", " + older), false)
                        .changes()))
                .containsExactly("alter subject s: version 2 (Avro)");
    }

    @Test
    void refusesToPruneASubjectThatAnEarlierVersionRefersTo() {
        ModelCluster cluster = ModelCluster.of("""
                schemas:
                  id: {schema: '{"type": "fixed", "name": "Id", "size": 16}'}
                  s: {type: avro, schema: '["null", "Id"]', references: [{name: Id, subject: id, version: 1}]}
                """);
        String file = "{prefixes: '*', schemas: {s: {compatibility: none, type: avro, schema: '\"int\"'}}}";

        assertThat(cluster.plan(file, true).problems())
                .singleElement()
                .asString()
                .contains("subject s: It refers to id");
        assertThat(cluster.plan("{prefixes: '*', schemas: {}}", true).problems())
                .isEmpty();
    }

    @Test
    void hiddenPasswordFitsOnlyTheConnectorThatHasIt() {
        String file = "connectors: {c: {config: {connector.class: C, password: %s}}}";
        ModelCluster cluster = ModelCluster.of(file.formatted("s3cr3t"));

        assertThat(cluster.plan(file.formatted("[hidden]"), false))
                .isEqualTo(new Plan(List.of(), List.of(), List.of()));
        assertThat(cluster.plan(file.formatted("other"), false).warnings())
                .singleElement()
                .asString()
                .contains("hide password")
                .doesNotContain("other");
        assertThat(texts(cluster.plan(file.formatted("'${file:a:b}'"), false).changes()))
                .containsExactly("alter connector c: password");
        assertThat(new ModelCluster().plan(cluster.export(), false).problems())
                .singleElement()
                .asString()
                .startsWith("f.yaml:5: connector c: password contains [hidden]");
    }

    @Test
    void comparesLoginsThatAreMadeOfReferences() {
        String file = "connectors: {c: {config: {connector.class: C, sasl.jaas.config: '%s', password: '${env:A}x'}}}";
        String login = "M required username=\"ann\" password=\"${env:ONE}\";";
        ModelCluster cluster = ModelCluster.of(file.formatted(login));

        assertThat(cluster.plan(file.formatted(login), false).changes()).isEmpty();
        assertThat(cluster.plan(file.formatted("[hidden]"), false))
                .isEqualTo(cluster.plan(file.formatted(login), false));
        assertThat(texts(cluster.plan(file.formatted(login.replace("ann", "bob")), false)
                        .changes()))
                .containsExactly("alter connector c: sasl.jaas.config");
    }

    @Test
    void warnsOfAnUnchangedConnectorThatDoesNotWork() {
        String file = "connectors: {c: {config: {connector.class: %s}}}";
        ModelCluster cluster = ModelCluster.of(file.formatted("C"));
        cluster.connectors.problems().put("c", "(failed): No trust store.");

        assertThat(cluster.plan(file.formatted("C"), false).warnings())
                .containsExactly(
                        "f.yaml:1: connector c: It matches the file, but does not work (failed): No trust store.");
        assertThat(cluster.plan(file.formatted("D"), false).warnings()).isEmpty();
    }

    @Test
    void refusesOnlyTheSectionsThatTheClusterLacks() {
        var cluster = new ModelCluster();
        cluster.unsupported.put(Section.USER_GROUPS, "No groups.");

        assertThat(cluster.plan("topics: {t: }\nuserGroups: {}", false).problems())
                .isEmpty();
        assertThat(cluster.plan("userGroups: {g: [a, b]}", false).problems())
                .containsExactly("f.yaml:1: user group g: No groups.");
    }

    @Test
    void writesSecretsThatCannotBeCompared() {
        String file = "connectors: {c: {config: {connector.class: C, password: %s}}}";
        ModelCluster cluster = ModelCluster.of(file.formatted("old"));

        assertThat(texts(Plan.of(ModelCluster.file(file.formatted("new")), cluster.state(), false)
                        .changes()))
                .containsExactly("alter connector c: password");
    }

    @Test
    void morePartitionsAreARemovalOfTheirOwnKind() {
        Plan plan = ModelCluster.of("topics: {a: {partitions: 1}}").plan("topics: {a: {partitions: 2}}", false);

        assertThat(AllowedRemovals.parse(List.of("topics")).refusal(plan))
                .get()
                .asString()
                .contains("=partitions");
        assertThat(AllowedRemovals.parse(List.of("partitions")).refusal(plan)).isEmpty();
    }

    @Test
    void keepsTheTopicsThatANewSinkMatchesWithARegularExpression() {
        ModelCluster cluster = ModelCluster.of("topics: {a.in: , a.inner: }");
        String sink = "a.c: {config: {connector.class: C, topics.regex: 'a[.]i.'}}";

        assertThat(texts(cluster.plan("{prefixes: a., topics: {}, connectors: {" + sink + "}}", true)
                        .removals()))
                .containsExactly("delete topic a.inner");
    }

    @Test
    void prunesATopicOfAConnectorOnlyWithThatConnector() {
        ModelCluster cluster = ModelCluster.of(
                "{topics: {a.cdc: , a.sums: , a.old: }, connectors: {a.c: {config: {connector.class: C}}}}");
        cluster.connectors.topics().put("a.c", "a.cdc"::equals);
        String query = "sql-q: {config: {connector.class: Query, into: a.sums}}";

        assertThat(texts(cluster.plan("{prefixes: a., topics: {}}", true).changes()))
                .containsExactly("delete topic a.old", "delete topic a.sums");
        assertThat(texts(cluster.plan("{prefixes: a., topics: {}, connectors: {" + query + "}}", true)
                        .removals()))
                .containsExactly("delete connector a.c", "delete topic a.cdc", "delete topic a.old");
    }

    @Test
    void refusesNewNamesWithInvisibleCharacters() {
        String acl = "acls: [{principal: \"%s\", topic: \"%s\", operations: read}]";
        for (String file : List.of(
                acl.formatted("User:ann\\_", "t"),
                acl.formatted("User: ann", "t"),
                acl.formatted("User:ann", "t\\u200B"),
                "userGroups: {g: [\"a\\_b\"]}",
                "quotas: [{user: \"ann \", produce: 1M}]",
                "connectors: {\"\\uFEFFc\": {config: {connector.class: C}}}")) {
            assertThat(new ModelCluster().plan(file, false).problems())
                    .as(file)
                    .singleElement()
                    .asString()
                    .contains("has the invisible character U+");
        }
        assertThat(new ModelCluster()
                        .plan(acl.formatted("User:CN=Zoë Ann, O=Shop", "t"), false)
                        .problems())
                .isEmpty();
    }

    @Test
    void refusesANewDenialThatMatchesNobody() {
        String acl = "acls: [{principal: 'user:ann', topic: t, operations: read, access: deny}]";

        assertThat(new ModelCluster().plan(acl, false).problems())
                .singleElement()
                .asString()
                .contains("matches no client");
    }

    @Test
    void refusesOnlyNewDenialsWithAnAsteriskThatIsNoWildcard() {
        String acl = "acls: [{%s, operations: read, access: %s}]";
        for (String fields : List.of(
                "principal: 'User:ann', topic: '*.salaries'",
                "principal: 'User:ann', topic: 'hr.*', patternType: literal",
                "principal: 'User:temp-*', topic: t")) {
            assertThat(new ModelCluster()
                            .plan(acl.formatted(fields, "deny"), false)
                            .problems())
                    .as(fields)
                    .singleElement()
                    .asString()
                    .contains("would protect nothing");
            assertThat(new ModelCluster()
                            .plan(acl.formatted(fields, "allow"), false)
                            .problems())
                    .isEmpty();
        }
        assertThat(new ModelCluster()
                        .plan(acl.formatted("principal: 'User:*', topic: 'hr.*'", "deny"), false)
                        .problems())
                .isEmpty();
    }
}
