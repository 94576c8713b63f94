package io.millrace.compat.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.compat.ApacheKafkaAnswers;
import io.millrace.compat.oracle.MessageJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** Each request, by each user who has or lacks one permission, gets the error codes and the names that Apache Kafka answers. */
@TestInstance(Lifecycle.PER_CLASS)
final class AclsAgainstKafkaIT {
    /** What an answer says about permissions. The rest of it is compared elsewhere, with all permissions. */
    private static final Set<String> COMPARED = Set.of(
            "errorCode",
            "partitionErrorCode",
            "topicConfigErrorCode",
            "name",
            "topic",
            "topicName",
            "groupId",
            "transactionalId",
            "key",
            "resourceName",
            "clusterAuthorizedOperations",
            "topicAuthorizedOperations",
            "authorizedOperations");

    /** Names of configurations and listeners, which differ anyway. */
    private static final Set<String> NOT_COMPARED = Set.of("configs", "nodes");

    /** Clients send these before they have logged in, or for delegation tokens and metrics of their own, which need no permission. */
    private static final Set<ApiKeys> WITHOUT_PERMISSION = EnumSet.of(
            ApiKeys.API_VERSIONS,
            ApiKeys.SASL_HANDSHAKE,
            ApiKeys.SASL_AUTHENTICATE,
            ApiKeys.CREATE_DELEGATION_TOKEN,
            ApiKeys.RENEW_DELEGATION_TOKEN,
            ApiKeys.EXPIRE_DELEGATION_TOKEN,
            ApiKeys.DESCRIBE_DELEGATION_TOKEN,
            ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
            ApiKeys.PUSH_TELEMETRY);

    /** Brokers send these to each other. The unit tests of the access rules check that clients may not. */
    private static final Set<ApiKeys> SHARE_STATE = EnumSet.of(
            ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE,
            ApiKeys.WRITE_SHARE_GROUP_STATE,
            ApiKeys.DELETE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY);

    private static final List<Probe> PROBES = Stream.of(
                    RecordProbes.all(), GroupProbes.all(), ShareProbes.all(), StreamsProbes.all(), AdminProbes.all())
            .flatMap(List::stream)
            .toList();

    private static final Map<String, List<AclBinding>> USERS = AccessUsers.all();

    private final ExecutorService side = Executors.newSingleThreadExecutor();
    private final ApacheKafkaAnswers<AccessBroker> kafka;
    private final AccessBroker millrace;

    AclsAgainstKafkaIT() throws Exception {
        kafka = new ApacheKafkaAnswers<>("acls", () -> withContents(AccessBroker.apacheKafka(USERS.keySet())));
        millrace = withContents(AccessBroker.millrace(USERS.keySet()));
    }

    private static AccessBroker withContents(AccessBroker broker) throws Exception {
        broker.create(USERS.values().stream().flatMap(List::stream).toList(), List.of("a-1", "b-1"));
        SharedContents.create(broker);
        return broker;
    }

    @AfterAll
    void stopBoth() throws Exception {
        side.close();
        try (millrace) {
            kafka.finish();
        }
    }

    @Test
    void asksEachSupportedApiKey() {
        var asked = new TreeSet<>(PROBES.stream().map(Probe::key).toList());
        asked.addAll(WITHOUT_PERMISSION);
        asked.addAll(SHARE_STATE);
        assertThat(asked).containsAll(ApiKeys.brokerApis());
    }

    @Test
    void answersAsApacheKafkaWhateverPermissionIsMissing() throws Exception {
        var asked = side.submit(() -> kafka.answer("probes", AclsAgainstKafkaIT::answers));
        var found = answers(millrace);
        JsonNode expected = asked.get();
        var usersByDifference = new LinkedHashMap<String, List<String>>();
        found.forEach((request, byUser) -> byUser.forEach((user, answer) -> {
            String ofKafka = expected.path(request).path(user).asText("(not recorded)");
            if (!answer.equals(withRejoin(request, ofKafka)) && !isExplained(request, user)) {
                usersByDifference
                        .computeIfAbsent(request + ": " + ofKafka + " -> " + answer, _ -> new ArrayList<>())
                        .add(user);
            }
        }));
        assertThat(usersByDifference).as("Apache Kafka -> Millrace, by users").isEmpty();
    }

    /** A member whose group is gone gets UNKNOWN_MEMBER_ID instead of GROUP_ID_NOT_FOUND, so that it joins again. */
    private static String withRejoin(String request, String ofKafka) {
        boolean isMember = request.matches("(SHARE|STREAMS)_GROUP_HEARTBEAT .*");
        return isMember && ofKafka.equals("{\"errorCode\":69}") ? "{\"errorCode\":25}" : ofKafka;
    }

    /** Brokers of Millrace prove that they know the cluster key. The permission CLUSTER_ACTION does not make a client a broker. */
    private static boolean isExplained(String request, String user) {
        return request.startsWith("ADD_PARTITIONS_TO_TXN (of a broker)")
                && (user.equals("only-CLUSTER-CLUSTER_ACTION")
                        || (user.startsWith("without-") && !user.equals("without-CLUSTER-CLUSTER_ACTION")));
    }

    @Test
    void regularExpressionsMatchOnlyVisibleTopics() throws Exception {
        kafka.assertSameAnswer(millrace, "regular expression", broker -> {
            try (var connection = broker.connect("without-CLUSTER-CREATE")) {
                var assigned = SharedContents.assignedTopics(connection, "a-regex", "[ab]-1");
                assertThat(assigned).containsExactly(broker.id("a-1"));
                return assigned.size();
            }
        });
    }

    /** Each user has own topics, because some users delete them. */
    @Test
    void answersAsApacheKafkaWhenTopicsAreDeleted() throws Exception {
        var users = List.of(AccessUsers.NOBODY, "only-TOPIC-DELETE", "only-TOPIC-DESCRIBE", "only-CLUSTER-DELETE");
        kafka.assertSameAnswer(millrace, "deletions", broker -> {
            var found = new ArrayList<String>();
            for (var user : users) {
                var topics = List.of("a-" + user, "b-" + user);
                broker.create(List.of(), topics);
                try (var connection = broker.connect(user)) {
                    var answer =
                            connection.send(ApiKeys.DELETE_TOPICS, (short) 6, AdminProbes.deletion(topics, broker));
                    found.add(user + compared(MessageJson.of(answer, (short) 6)));
                }
            }
            return found;
        });
    }

    /** What each user is answered, by request. */
    private static Map<String, Map<String, String>> answers(AccessBroker broker) throws IOException {
        var answers = new TreeMap<String, Map<String, String>>();
        for (var user : USERS.keySet()) {
            try (var connection = broker.connect(user)) {
                for (var probe : PROBES) {
                    for (short version : probe.versions(user)) {
                        var answer = connection.send(
                                probe.key(), version, probe.request().apply(broker, version));
                        answers.computeIfAbsent(probe.at(version), _ -> new LinkedHashMap<>())
                                .put(
                                        user,
                                        compared(MessageJson.of(answer, version))
                                                .toString());
                    }
                }
            }
        }
        return answers;
    }

    private static JsonNode compared(JsonNode node) {
        if (node.isArray()) {
            var items = new ArrayList<JsonNode>();
            node.forEach(item -> items.add(compared(item)));
            items.removeIf(item -> item.isContainerNode() && item.isEmpty());
            items.sort(Comparator.comparing(JsonNode::toString));
            return JsonNodeFactory.instance.arrayNode().addAll((Collection<JsonNode>) items);
        }
        ObjectNode result = JsonNodeFactory.instance.objectNode();
        node.properties().forEach(field -> {
            JsonNode value = field.getValue();
            if (NOT_COMPARED.contains(field.getKey())) {
                return;
            }
            if (value.isContainerNode()) {
                JsonNode inner = compared(value);
                if (!inner.isEmpty()) {
                    result.set(field.getKey(), inner);
                }
            } else if (COMPARED.contains(field.getKey())) {
                result.set(field.getKey(), value);
            }
        });
        return result;
    }
}
