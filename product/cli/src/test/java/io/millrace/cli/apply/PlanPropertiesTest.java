package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.apply.plan.Change;
import io.millrace.cli.apply.plan.ChangeRequest;
import io.millrace.cli.apply.plan.Plan;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.apply.plan.Resources.ConnectorSpec;
import io.millrace.cli.apply.plan.Resources.QueueSpec;
import io.millrace.cli.apply.plan.Resources.SchemaVersion;
import io.millrace.cli.apply.plan.Resources.SubjectSpec;
import io.millrace.cli.apply.plan.Resources.TopicSpec;
import io.millrace.cli.group.QueueSetup;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaType;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.registry.state.CompatibilityLevel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** Checks the properties of plans with random clusters and files. {@code -Dseed=N} chooses others. */
class PlanPropertiesTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = 60;
    private static final String WHOLE_CLUSTER = "prefixes: '*'\n";
    private static final List<String> TOPICS =
            List.of("no", "1.10", "null", "010", "-", "1e3", "a.b", "2027-01-01", "7d");
    private static final List<String> TEXTS = List.of(
            "ann",
            "*",
            "a*",
            "**",
            "~",
            "<<",
            "yes",
            " a ",
            "a: b #c",
            "CN=a,O=b",
            "[x]",
            "it's",
            "ä\t\"\\",
            "a\nb",
            " a\n b \n\n",
            "a\r\n",
            "😀\u0085",
            "/subjects/",
            "/subjects/a");
    private static final Map<String, List<String>> SETTINGS = new TreeMap<>(Map.of(
            "retention.ms", List.of("604800000", "-1", "1500", "0"),
            "max.compaction.lag.ms", List.of("9223372036854775807", "3600000"),
            "segment.bytes", List.of("1073741824", "1048577"),
            "cleanup.policy", List.of("delete", "compact,delete", ""),
            "min.cleanable.dirty.ratio", List.of("0.5", "1.0E-4"),
            "of.another.product", List.of("1.10", "TRUE", "null")));

    @Test
    void applyingAnExportChangesNothing() {
        for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
            var random = new Random(seed);
            ModelCluster cluster = cluster(random);
            String file = WHOLE_CLUSTER + respelled(cluster.export(), random);
            // The cluster grows, or loses a broker and its replicas.
            cluster.brokers = random.nextBoolean() ? 5 : 2;
            cluster.resources
                    .topics()
                    .replaceAll((_, topic) -> new TopicSpec(
                            topic.partitions(),
                            cluster.brokers == 2 ? Math.min(2, topic.replicas()) : 3,
                            topic.config()));

            Plan plan = cluster.plan(file, true);

            assertThat(plan.problems()).as("seed %d:%n%s", seed, file).isEmpty();
            assertThat(plan.changes()).as("seed %d:%n%s", seed, file).isEmpty();
        }
    }

    @Test
    void secondApplyChangesNothingAlsoAfterAnInterruption() {
        Set<Class<?>> seen = new HashSet<>();
        for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
            var random = new Random(seed);
            ModelCluster cluster = cluster(random);
            ModelCluster wanted = cluster(random);
            wanted.resources.topics().replaceAll((name, topic) -> {
                TopicSpec old = cluster.resources.topics().getOrDefault(name, topic);
                return new TopicSpec(Math.max(old.partitions(), topic.partitions()), old.replicas(), topic.config());
            });
            String file = WHOLE_CLUSTER
                    + respelled(wanted.export(), random)
                            .replace("'[hidden]'", "secret")
                            .replaceAll("(user-\\d): \\{}", "$1: {password: '\\${env:PATH}'}");
            boolean prune = random.nextBoolean();
            String description = "seed " + seed + ":\n" + file;

            Plan first = cluster.plan(file, prune);
            // The odd names test the quoting, and are refused as new ones. The plan still lists their changes.
            assertThat(first.problems()).as(description).allMatch(PlanPropertiesTest::refusesOddName);
            first.changes().forEach(change -> seen.add(change.request().getClass()));
            assertThat(first.changes())
                    .as(description)
                    .filteredOn(change -> change.action() == Change.Action.DELETE)
                    .allMatch(change -> prune && change.removes());
            int done = random.nextInt(first.changes().size() + 1);
            first.changes().subList(0, done).forEach(cluster::make);
            Plan rest = cluster.plan(file, prune);
            assertThat(rest.problems()).as(description).allMatch(PlanPropertiesTest::refusesOddName);
            assertThat(rest.changes().stream().map(Change::request))
                    .as(description)
                    .containsExactlyInAnyOrderElementsOf(first.changes().stream()
                            .skip(done)
                            .map(Change::request)
                            .toList());
            rest.changes().forEach(cluster::make);

            assertThat(cluster.plan(file, prune).changes()).as(description).isEmpty();
            assertThat(cluster.resources.topics()).as(description).containsAllEntriesOf(wanted.resources.topics());
            assertThat(cluster.resources.acls()).as(description).containsAll(wanted.resources.acls());
        }
        assertThat(seen).containsExactlyInAnyOrder(ChangeRequest.class.getPermittedSubclasses());
    }

    private static String respelled(String file, Random random) {
        return random.nextBoolean()
                ? file
                : file.replace("ms: 7d", "ms: 604800000")
                        .replace("bytes: 1073741824", "bytes: 1G")
                        .replace(": compact,delete", ": [delete, compact]");
    }

    private static <T> T any(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static ModelCluster cluster(Random random) {
        var cluster = new ModelCluster();
        Resources all = cluster.resources;
        for (int i = random.nextInt(1, 6); i > 0; i--) {
            Map<String, String> config = new TreeMap<>();
            SETTINGS.forEach((key, values) -> config.put(key, any(random, values)));
            config.keySet().removeIf(_ -> random.nextBoolean());
            all.topics().put(any(random, TOPICS), new TopicSpec(random.nextInt(1, 4), random.nextInt(1, 4), config));
            all.acls().add(acl(random));
            all.userGroups()
                    .computeIfAbsent(any(random, TEXTS), _ -> new HashSet<>())
                    .add(any(random, TEXTS));
            Map<String, String> entity = new HashMap<>();
            entity.put(any(random, List.of("user", "client-id")), random.nextBoolean() ? null : any(random, TEXTS));
            all.quotas()
                    .put(
                            new ClientQuotaEntity(entity),
                            any(
                                    random,
                                    List.of(Map.of("producer_byte_rate", 1e18), Map.of("request_percentage", 0.25))));
            all.connectors()
                    .put(
                            any(random, TEXTS),
                            new ConnectorSpec(
                                    Optional.of("w"),
                                    Map.of(
                                            "connector.class",
                                            "C",
                                            "text",
                                            any(random, TEXTS),
                                            "password",
                                            any(random, List.of(Password.HIDDEN, "${file:a:b}")))));
            all.users().put("user-" + random.nextInt(3), Optional.empty());
            all.quotas()
                    .put(
                            TeamLimits.entity(any(random, TOPICS)),
                            any(
                                    random,
                                    List.of(
                                            Map.of("partitions", 0.0),
                                            Map.of("stored.bytes", 1e15, "max.retention.ms", 864e5))));
            addQueue(all, random);
            addSubject(all, random);
        }
        return cluster;
    }

    private static AclBinding acl(Random random) {
        ResourceType type = any(
                random,
                List.of(
                        ResourceType.TOPIC,
                        ResourceType.TOPIC,
                        ResourceType.GROUP,
                        ResourceType.CLUSTER,
                        ResourceType.USER));
        return new AclBinding(
                new ResourcePattern(
                        type,
                        type == ResourceType.CLUSTER ? "kafka-cluster" : any(random, TEXTS),
                        any(random, List.of(PatternType.LITERAL, PatternType.PREFIXED))),
                new AccessControlEntry(
                        any(random, List.of("User:", "Group:")) + any(random, TEXTS),
                        any(random, List.of("*", "10.0.0.1", "::1")),
                        any(random, List.of(AclOperation.READ, AclOperation.ALL, AclOperation.DESCRIBE_CONFIGS)),
                        any(random, List.of(AclPermissionType.ALLOW, AclPermissionType.DENY))));
    }

    private static void addQueue(Resources all, Random random) {
        String name = any(random, List.of("q", "no", "1.10"));
        Map<String, String> config = new TreeMap<>(QueueSetup.defaults(name));
        config.keySet().removeIf(_ -> random.nextInt(3) == 0);
        config.put(QueueSetup.LOCK, any(random, List.of("15001", "60000")));
        var queue = new QueueSpec(Optional.of(List.of()), config);
        all.queues().put(name, queue);
        queue.deadLetters()
                .ifPresent(topic -> all.topics().put(topic, new TopicSpec(1, 3, Map.of(QueueSetup.ENABLE, "true"))));
    }

    /** A subject can refer to one that comes later in the alphabet, and whose deleted versions have left gaps. */
    private static void addSubject(Resources all, Random random) {
        Optional<CompatibilityLevel> level =
                any(random, List.of(Optional.empty(), Optional.of(CompatibilityLevel.FULL_TRANSITIVE)));
        int step = random.nextInt(1, 3);
        List<SchemaVersion> versions = IntStream.rangeClosed(1, random.nextInt(1, 3))
                .mapToObj(number -> new SchemaVersion(
                        number * step,
                        new SchemaSource(
                                SchemaType.AVRO,
                                "{\"type\":\"fixed\",\"name\":\"Id\",\"size\":1,\n\"doc\":\"" + number + "\"}")))
                .toList();
        String name = any(random, List.of("x", "y"));
        all.subjects().put(name, new SubjectSpec(level, versions, versions.size() * step));
        var referring =
                new SchemaSource(SchemaType.AVRO, "[\"null\",\"Id\"]", List.of(new SchemaReference("Id", name, step)));
        all.subjects().put("of " + name, new SubjectSpec(level, List.of(new SchemaVersion(1, referring)), 1));
    }

    private static boolean refusesOddName(String problem) {
        return problem.contains("invisible character")
                || problem.contains("would protect nothing")
                || problem.contains("is no wildcard here");
    }
}
