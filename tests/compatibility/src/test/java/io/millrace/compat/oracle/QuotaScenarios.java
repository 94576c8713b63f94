package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CLIENT_QUOTAS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLIENT_QUOTAS;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.jspecify.annotations.Nullable;

/** Client quotas: what can be set, for whom, and how it is shown. The values are too high to slow the scenarios down. */
final class QuotaScenarios {
    private static final String PRODUCE = "producer_byte_rate";
    private static final String REQUEST = "request_percentage";
    private static final String CONNECTIONS = "connection_creation_rate";
    private static final double HIGH = 1e12;

    private static final int EXACT = 0;
    private static final int DEFAULT = 1;
    private static final int SPECIFIED = 2;

    private QuotaScenarios() {}

    static List<Scenario> all() {
        return Stream.of(changes(), invalidChanges(), mixedChanges(), descriptions())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Scenario> changes() {
        return List.of(
                Scenario.of(ALTER_CLIENT_QUOTAS, "set, change and remove", e -> {
                    String user = e.name("ann");
                    e.send(alter(entry(List.of(part("user", user)), set(PRODUCE, HIGH), set(REQUEST, 9000.5))));
                    e.send(alter(entry(List.of(part("user", user)), set(PRODUCE, HIGH + 1))));
                    showWhen(e, user, 2);
                    e.send(alter(
                            entry(List.of(part("user", user)), remove(PRODUCE), remove("controller_mutation_rate"))));
                    showWhen(e, user, 1);
                    e.send(alter(entry(List.of(part("user", user)), remove(REQUEST))));
                    showWhen(e, user, 0);
                }),
                Scenario.of(ALTER_CLIENT_QUOTAS, "several entities at once", e -> {
                    String user = e.name("ann");
                    e.send(alter(
                            entry(List.of(part("user", user)), set(PRODUCE, HIGH)),
                            entry(List.of(part("user", user), part("client-id", null)), set(PRODUCE, HIGH)),
                            entry(List.of(part("user", user), part("client-id", "c")), set("no_quota", HIGH)),
                            entry(List.of(part("ip", "10.1.0." + e.version())), set(CONNECTIONS, 1_000_000))));
                    showWhen(e, user, 1);
                    e.send(DESCRIBE_CLIENT_QUOTAS, describe(false, match("user", EXACT, user)));
                    e.send(DESCRIBE_CLIENT_QUOTAS, describe(false, match("ip", EXACT, "10.1.0." + e.version())));
                }));
    }

    private static List<Scenario> invalidChanges() {
        return List.of(
                Scenario.of(ALTER_CLIENT_QUOTAS, "invalid entities", e -> {
                    String user = e.name("ann");
                    for (var entity : List.of(
                            List.<EntityData>of(),
                            List.of(part("planet", "earth")),
                            List.of(part("", "earth")),
                            List.of(part("user", "")),
                            List.of(part("client-id", "")),
                            List.of(part("user", user), part("ip", "10.1.1.1")),
                            List.of(part("ip", "")),
                            List.of(part("ip", "::zz")))) {
                        e.send(alter(entry(entity, set(PRODUCE, HIGH))));
                        e.send(alter(entry(entity)));
                    }
                    e.send(alter(entry(List.of(part("user", "x"), part("user", user)), set(PRODUCE, HIGH))));
                    showWhen(e, user, 1);
                }),
                Scenario.of(ALTER_CLIENT_QUOTAS, "invalid quotas", e -> {
                    String user = e.name("ann");
                    for (var quota : List.of(
                            set("no_quota", 1),
                            set("", 1),
                            set(CONNECTIONS, 1),
                            set("SCRAM-SHA-256", 1),
                            set(PRODUCE, 0),
                            set(PRODUCE, -1),
                            set(PRODUCE, 1e12 + 0.5),
                            set(PRODUCE, 1e12 + 0.0000001),
                            set(PRODUCE, 1e30),
                            set(PRODUCE, Double.NaN),
                            set(PRODUCE, Double.POSITIVE_INFINITY),
                            set(REQUEST, 0),
                            set(REQUEST, Double.NaN),
                            set(REQUEST, Double.POSITIVE_INFINITY),
                            remove("no_quota"))) {
                        e.send(alter(entry(List.of(part("user", user)), quota)));
                    }
                }),
                Scenario.of(ALTER_CLIENT_QUOTAS, "invalid quotas of an address", e -> {
                    String address = "10.1.2." + e.version();
                    for (double rate : new double[] {0, 1.5, 3e9}) {
                        e.send(alter(entry(List.of(part("ip", address)), set(CONNECTIONS, rate))));
                    }
                    e.send(alter(entry(List.of(part("ip", address)), set(PRODUCE, 1))));
                }));
    }

    private static List<Scenario> mixedChanges() {
        return List.of(
                Scenario.of(ALTER_CLIENT_QUOTAS, "valid and invalid quotas of one user", e -> {
                    String user = e.name("ann");
                    e.send(alter(entry(List.of(part("user", user)), set(PRODUCE, HIGH), set(REQUEST, -1))));
                    e.send(alter(entry(List.of(part("user", user)), set(REQUEST, -1), set(PRODUCE, HIGH))));
                    e.send(alter(entry(List.of(part("user", e.name("bob"))), set(PRODUCE, HIGH))));
                    showWhen(e, e.name("bob"), 1);
                    e.send(DESCRIBE_CLIENT_QUOTAS, describe(false, match("user", EXACT, user)));
                }),
                // Apache Kafka sets one of the duplicates although it reports an error. Millrace sets none.
                Scenario.of(ALTER_CLIENT_QUOTAS, "duplicates", e -> {
                    String user = e.name("ann");
                    e.send(alter(entry(List.of(part("user", user)), set(PRODUCE, HIGH), set(PRODUCE, HIGH))));
                    e.send(alter(
                            entry(List.of(part("user", user)), set(PRODUCE, HIGH)),
                            entry(List.of(part("user", user)), set(REQUEST, 9000))));
                }),
                Scenario.of(ALTER_CLIENT_QUOTAS, "validate only", e -> {
                    String user = e.name("ann");
                    e.send(alter(entry(List.of(part("user", user)), set(PRODUCE, HIGH)))
                            .setValidateOnly(true));
                    e.send(alter(entry(List.of(part("user", user)), set(PRODUCE, -1)))
                            .setValidateOnly(true));
                    e.send(alter());
                    e.send(alter(entry(List.of(part("user", e.name("bob"))), set(PRODUCE, HIGH))));
                    showWhen(e, e.name("bob"), 1);
                    e.send(DESCRIBE_CLIENT_QUOTAS, describe(false, match("user", EXACT, user)));
                }));
    }

    private static List<Scenario> descriptions() {
        return List.of(
                Scenario.of(DESCRIBE_CLIENT_QUOTAS, "filters", e -> {
                    String user = e.name("ann");
                    String client = e.name("app");
                    e.sendUnrecorded(
                            ALTER_CLIENT_QUOTAS,
                            alter(
                                    entry(List.of(part("client-id", client)), set(PRODUCE, HIGH)),
                                    entry(List.of(part("user", user), part("client-id", client)), set(PRODUCE, HIGH)),
                                    entry(List.of(part("user", user), part("client-id", null)), set(PRODUCE, HIGH)),
                                    entry(List.of(part("user", user)), set(PRODUCE, HIGH))));
                    showWhen(e, user, 1);
                    for (boolean strict : new boolean[] {false, true}) {
                        e.send(describe(strict, match("user", EXACT, user)));
                        e.send(describe(strict, match("client-id", EXACT, client)));
                        e.send(describe(strict, match("user", EXACT, user), match("client-id", SPECIFIED, null)));
                        e.send(describe(strict, match("user", EXACT, user), match("client-id", DEFAULT, null)));
                        e.send(describe(strict, match("user", EXACT, user), match("client-id", EXACT, client)));
                    }
                }),
                Scenario.of(DESCRIBE_CLIENT_QUOTAS, "invalid filters", e -> {
                    e.send(describe(false, match("user", EXACT, null)));
                    e.send(describe(false, match("user", DEFAULT, "x")));
                    e.send(describe(false, match("user", SPECIFIED, "x")));
                    e.send(describe(false, match("user", EXACT, "")));
                }));
    }

    /** Apache Kafka's brokers learn of a change after its answer. */
    private static void showWhen(Exchange e, String user, int quotas) throws IOException {
        e.awaitMetadata();
        var request = describe(true, match("user", EXACT, user));
        e.sendUntil(
                DESCRIBE_CLIENT_QUOTAS,
                request,
                DescribeClientQuotasResponseData.class,
                answer -> answer.entries().stream()
                                .mapToInt(entry -> entry.values().size())
                                .sum()
                        == quotas);
        e.send(DESCRIBE_CLIENT_QUOTAS, request);
    }

    private static AlterClientQuotasRequestData alter(EntryData... entries) {
        return new AlterClientQuotasRequestData().setEntries(Arrays.asList(entries));
    }

    private static EntryData entry(List<EntityData> entity, OpData... operations) {
        return new EntryData().setEntity(entity).setOps(Arrays.asList(operations));
    }

    private static EntityData part(String type, @Nullable String name) {
        return new EntityData().setEntityType(type).setEntityName(name);
    }

    private static OpData set(String key, double value) {
        return new OpData().setKey(key).setValue(value);
    }

    private static OpData remove(String key) {
        return new OpData().setKey(key).setRemove(true);
    }

    private static DescribeClientQuotasRequestData describe(boolean strict, ComponentData... components) {
        return new DescribeClientQuotasRequestData().setStrict(strict).setComponents(Arrays.asList(components));
    }

    private static ComponentData match(String type, int matchType, @Nullable String name) {
        return new ComponentData()
                .setEntityType(type)
                .setMatchType((byte) matchType)
                .setMatch(name);
    }
}
