package io.millrace.compat.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/**
 * Compares the transcripts of two brokers, except for values that may differ.
 *
 * <p>Generated ids are replaced with placeholders, numbered in the order of their first appearance, so that the
 * comparison still notices when an id occurs in the wrong place. Texts that no tool reads are replaced with a marker
 * that there is a text. Arrays of objects are sorted, because their order has no meaning in these responses.
 */
final class PermittedDifferences {
    /** Ids that a broker generates. */
    private static final Set<String> GENERATED_IDS =
            Set.of("topicId", "memberId", "leader", "producerId", "sessionId", "directoryId", "clientInstanceId");

    /** Values that depend on the process: its addresses, directories and disk, and the ids of clients. */
    private static final Set<String> PROCESS_FIELDS =
            Set.of("port", "clusterId", "logDir", "totalBytes", "usableBytes", "subscriptionId");

    /**
     * Texts for people. If tools read them, Millrace's text has to contain that of Apache Kafka. Otherwise both brokers
     * only have to return a text.
     */
    private static final Set<String> TEXTS =
            Set.of("errorMessage", "batchIndexErrorMessage", "documentation", "statusDetail");

    /** Statuses of a streams group whose text becomes the exception that ends the application. */
    private static final Set<Integer> FATAL_STATUSES =
            Set.of((int) Status.MISSING_SOURCE_TOPICS.code(), (int) Status.INCORRECTLY_PARTITIONED_TOPICS.code());

    /** Depends on the broker's load. */
    private static final String THROTTLE = "throttleTimeMs";

    /** An internal error of Apache Kafka does not show how the request should be answered, so it is not compared. */
    private static final int UNKNOWN_SERVER_ERROR = -1;

    /** Configuration keys that only Millrace has or describes, or whose default differs. */
    private static final Set<String> MILLRACE_CONFIGS = Set.of(
            "allow.everyone.if.no.acl.found",
            "audit.log.data.access",
            "audit.log.file",
            "audit.log.max.bytes",
            "audit.log.retention.days",
            "auto.balance.enable",
            "auto.move.max.bytes.per.second",
            "slow.broker.wait.ms",
            "auto.repair.delay.ms",
            "auto.repair.enable",
            "auto.replication.enable",
            "cluster.name",
            "confluent.key.schema.validation",
            "confluent.key.subject.name.strategy",
            "confluent.value.schema.validation",
            "confluent.value.subject.name.strategy",
            "console.listen",
            "console.public.url",
            "console.schema.registry.basic.auth.user.info",
            "console.schema.registry.bearer.auth.token",
            "console.schema.registry.ssl.truststore.location",
            "console.schema.registry.ssl.truststore.password",
            "console.schema.registry.ssl.truststore.type",
            "console.schema.registry.url",
            "clock.jump.wait.ms",
            "deleted.topic.retention.ms",
            "default.replication.factor",
            "durability",
            "key.schema.payload.validation",
            "log.dir.reserve.bytes",
            "log.direct.io.enable",
            "log.preallocate.busy.enable",
            "log.verify.bytes.per.second",
            "log.verify.interval.ms",
            "lost.replica.replace.after.ms",
            "metrics.listen",
            "metrics.otlp.endpoint",
            "metrics.otlp.headers",
            "metrics.otlp.interval.ms",
            "metrics.partitions.max",
            "share.delivery.delay.ms",
            "share.delivery.order",
            "share.partition.max.waiting.records",
            "share.retry.backoff.max.ms",
            "share.retry.backoff.ms",
            "remote.storage.cache.bytes",
            "remote.storage.delete.delay.ms",
            "remote.storage.restore.point.interval.ms",
            "remote.storage.restore.point.retention.ms",
            "remote.storage.discard.history",
            "remote.storage.verify.downloads",
            "remote.storage.s3.endpoint",
            "remote.storage.s3.path.style",
            "remote.storage.s3.region",
            "remote.storage.url",
            "restore.point.enable",
            "replication.transport",
            "preferred.leader.rack",
            "schema.registry.listen",
            "http.listen",
            "http.allowed.origins",
            "http.request.max.bytes",
            "sasl.oauthbearer.groups.claim.name",
            "ssl.principal.alternative.name",
            "streams.acceptable.recovery.lag",
            "streams.num.warmup.replicas",
            "streams.task.offset.interval.ms",
            "super.users",
            "value.schema.payload.validation");

    /**
     * Not compared for min.insync.replicas: a new Apache Kafka cluster sets it dynamically to its default value
     * (KIP-966).
     */
    private static final Set<String> CONFIG_SOURCE_FIELDS = Set.of("configSource", "synonyms");

    private static final Set<String> EMPTY_IDS = Set.of("", "-1", "0", "AAAAAAAAAAAAAAAAAAAAAA");

    private final Map<String, String> placeholders = new HashMap<>();
    /** Replaces the values of a transcript that may differ. */
    static JsonNode normalize(ArrayNode transcript) {
        var rules = new PermittedDifferences();
        var result = JsonNodeFactory.instance.arrayNode();
        for (var answer : transcript) {
            result.add(rules.withPlaceholders("", sorted(answer)));
        }
        return result;
    }

    /** Sorts arrays of objects by their contents, without generated ids, which have no placeholders yet. */
    private static JsonNode sorted(JsonNode node) {
        if (node.isObject()) {
            var result = JsonNodeFactory.instance.objectNode();
            node.properties().forEach(e -> result.set(e.getKey(), sorted(e.getValue())));
            return result;
        }
        if (!node.isArray()) {
            return node;
        }
        List<JsonNode> items = new ArrayList<>();
        node.forEach(item -> {
            if (!MILLRACE_CONFIGS.contains(item.path("name").asText())) {
                items.add(sorted(item));
            }
        });
        if (items.stream().allMatch(JsonNode::isObject)) {
            items.sort(Comparator.comparing(item ->
                    new PermittedDifferences().withoutGeneratedValues(item).toString()));
        }
        var result = JsonNodeFactory.instance.arrayNode();
        items.forEach(result::add);
        return result;
    }

    private JsonNode withoutGeneratedValues(JsonNode node) {
        var copy = node.deepCopy();
        copy.findParents("topicId").forEach(p -> ((ObjectNode) p).remove("topicId"));
        copy.findParents("memberId").forEach(p -> ((ObjectNode) p).remove("memberId"));
        TEXTS.forEach(text -> copy.findParents(text).forEach(p -> ((ObjectNode) p).remove(text)));
        return withPlaceholders("", copy);
    }

    private JsonNode withPlaceholders(String field, JsonNode node) {
        if (node.isObject()) {
            var result = JsonNodeFactory.instance.objectNode();
            node.properties().stream()
                    .filter(e -> !e.getKey().equals(THROTTLE))
                    .forEach(e -> result.set(e.getKey(), withPlaceholders(e.getKey(), e.getValue())));
            if (FATAL_STATUSES.contains(node.path("statusCode").asInt(-1))) {
                result.set("errorMessage", node.path("statusDetail"));
            }
            return result;
        }
        if (node.isArray()) {
            var result = JsonNodeFactory.instance.arrayNode();
            node.forEach(item -> result.add(withPlaceholders(field, item)));
            return result;
        }
        return leaf(field, node);
    }

    private JsonNode leaf(String field, JsonNode value) {
        if (value.isNull()) {
            return value;
        }
        if (GENERATED_IDS.contains(field) && !EMPTY_IDS.contains(value.asText())) {
            var placeholder = placeholders.computeIfAbsent(
                    value.asText(), v -> "<" + field + " " + (placeholders.size() + 1) + ">");
            return TextNode.valueOf(placeholder);
        }
        boolean isIgnoredText = TEXTS.contains(field) && !value.asText().isEmpty() && !field.equals("errorMessage");
        if (isIgnoredText || PROCESS_FIELDS.contains(field)) {
            return TextNode.valueOf("<" + field + ">");
        }
        return value;
    }

    /** Returns the differences between two normalized transcripts as {@code path: expected -> actual}. */
    static List<String> between(JsonNode expected, JsonNode actual) {
        var differences = new ArrayList<String>();
        compare("", withNumberedProducers(expected), withNumberedProducers(actual), differences);
        return differences;
    }

    /** Replaces the producer ids of fetched batches, which {@link LogContents} writes as {@code id/epoch/sequence}. */
    private static JsonNode withNumberedProducers(JsonNode transcript) {
        JsonNode copy = transcript.deepCopy();
        var numbers = new HashMap<String, Integer>(Map.of("-1", 0));
        for (JsonNode batch : copy.findParents("producer")) {
            String producer = batch.path("producer").asText();
            int end = producer.indexOf('/');
            if (end > 0) {
                int number = numbers.computeIfAbsent(producer.substring(0, end), _ -> numbers.size());
                ((ObjectNode) batch).put("producer", "<producer " + number + ">" + producer.substring(end));
            }
        }
        return copy;
    }

    private static void compare(String path, JsonNode expected, JsonNode actual, List<String> out) {
        if (expected.isObject() && actual.isObject()) {
            if (expected.path("errorCode").asInt() == UNKNOWN_SERVER_ERROR) {
                return;
            }
            var names = new TreeSet<String>();
            expected.fieldNames().forEachRemaining(names::add);
            actual.fieldNames().forEachRemaining(names::add);
            names.stream()
                    .filter(n -> !isPermitted(n, expected, actual))
                    .forEach(n -> compare(path + "." + n, expected.path(n), actual.path(n), out));
        } else if (expected.isArray() && actual.isArray()) {
            for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
                compare(path + "[" + i + "]", expected.path(i), actual.path(i), out);
            }
        } else if (!isSame(path, expected, actual)) {
            out.add(path + ": " + text(expected) + " -> " + text(actual));
        }
    }

    /** Texts around a message that show the inside of Apache Kafka, and numbers that depend on earlier rebalances or ids. */
    private static final Pattern ACCIDENTAL = Pattern.compile("requirement failed: "
            + "|Invalid value org\\.apache\\S+ | for configuration Invalid dynamic configuration|\\(\\d+\\)"
            + "|cluster id \".*| \\(Endpoints.*");

    private static boolean isSame(String path, JsonNode expected, JsonNode actual) {
        return Objects.equals(expected, actual)
                || (path.endsWith(".errorMessage")
                        && expected.isTextual()
                        && withoutAccidental(actual).contains(withoutAccidental(expected)));
    }

    private static String withoutAccidental(JsonNode message) {
        return ACCIDENTAL.matcher(message.asText()).replaceAll("").toLowerCase(Locale.ROOT);
    }

    /**
     * Returns whether a field may differ. These differences are permitted: a message where Apache Kafka has none or only
     * the general text of the error code; the message for invalid records, of which Millrace names the first; no log
     * start offset for a rejected batch; no append time for a duplicate in a topic with create times, for which Apache
     * Kafka returns the latest create time of the batch; a shorter heartbeat interval, for members that wait for
     * something; an error at which a member whose group is gone joins again; an error at which Kafka Streams recovers from a commit after
     * the transaction's timeout.
     */
    private static boolean isPermitted(String field, JsonNode expected, JsonNode actual) {
        if (expected.path("name").asText().equals("min.insync.replicas") && CONFIG_SOURCE_FIELDS.contains(field)) {
            return true;
        }
        boolean isUnset = actual.path(field).asLong() == -1;
        return switch (field) {
            case "errorMessage" ->
                expected.path(field).isNull() || isUninformative(expected) || actual.has("recordErrors");
            case "errorCode" -> isRecoverableInstead(expected, actual);
            case "logAppendTimeMs" -> isUnset;
            case "heartbeatIntervalMs" ->
                actual.path(field).asInt() < expected.path(field).asInt();
            case "logStartOffset" -> isUnset && expected.path("errorCode").asInt() != 0;
            default -> TEXTS.contains(field) && expected.path(field).isNull();
        };
    }

    private static boolean isRecoverableInstead(JsonNode expected, JsonNode actual) {
        Errors kafka = Errors.forCode((short) expected.path("errorCode").asInt());
        Errors millrace = Errors.forCode((short) actual.path("errorCode").asInt());
        boolean isHeartbeat = expected.has("heartbeatIntervalMs");
        boolean isEndTxnWithEpoch = expected.has("producerEpoch");
        return (isHeartbeat && kafka == Errors.GROUP_ID_NOT_FOUND && millrace == Errors.UNKNOWN_MEMBER_ID)
                || (isEndTxnWithEpoch && kafka == Errors.INVALID_TXN_STATE && millrace == Errors.PRODUCER_FENCED);
    }

    /** Whether a message only repeats the general text of its error code, or is that of an internal failure. */
    private static boolean isUninformative(JsonNode expected) {
        String message = expected.path("errorMessage").asText();
        return message.equals("/ by zero")
                || message.equals(
                        Errors.forCode((short) expected.path("errorCode").asInt())
                                .message());
    }

    private static String text(JsonNode node) {
        return node.isMissingNode() ? "(nothing)" : node.toString();
    }
}
