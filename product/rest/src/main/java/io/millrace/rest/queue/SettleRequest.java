package io.millrace.rest.queue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.queues.SettleRecordsCall;
import io.millrace.broker.api.Futures;
import io.millrace.formats.schema.BoundedJsonFactory;
import io.millrace.http.HttpAnswer;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.queues.delivery.Acknowledgement;
import io.millrace.queues.delivery.FailureReasons;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Accepts, releases, rejects or extends the records of some receipts. The response is 200 only if that is durable for all of them. */
record SettleRequest(RestCall call, QueueMemberships memberships, byte type) {
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final ObjectReader JSON = new JsonMapper(new BoundedJsonFactory())
            .reader()
            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    /** @param reason for the dead letters of the records. May be empty */
    private record Decision(List<Receipt> receipts, String reason) {}

    static Set<String> parameters(byte type) {
        return takesReason(type) ? Set.of("receipt", "reason") : Set.of("receipt");
    }

    /** A release gives a record up if it ends its last attempt. */
    private static boolean takesReason(byte type) {
        return type == Acknowledgement.REJECT || type == Acknowledgement.RELEASE;
    }

    private String group() {
        return call.http().parameter("group");
    }

    CompletableFuture<HttpAnswer> start() {
        call.requests().require(AclOperation.READ, ResourceType.GROUP, group());
        return call.http().wholeBody(BODY_BYTES_MAX).thenApply(this::decision).thenCompose(decision -> {
            ClusterImage image = call.image();
            boolean knowsAll = decision.receipts().stream()
                    .allMatch(receipt -> topic(image, receipt).isPresent());
            return knowsAll
                    ? settle(image, decision)
                    : call.sources().metadata().latest().thenCompose(latest -> settle(latest, decision));
        });
    }

    private Decision decision(byte[] body) {
        Set<String> texts = new LinkedHashSet<>(call.query().all("receipt"));
        String reason = call.query().text("reason").orElse("");
        try {
            JsonNode json = JSON.readTree(body);
            JsonNode listed = json.path("receipts");
            boolean hasReason = takesReason(type) && json.path("reason").isTextual();
            boolean hasOtherContent =
                    json.isTextual() || json.size() > (listed.isArray() ? 1 : 0) + (hasReason ? 1 : 0);
            reason = hasReason ? json.path("reason").asText() : reason;
            listed.forEach(receipt -> texts.add(receipt.asText()));
            if (hasOtherContent || (texts.isEmpty() && !listed.isArray()) || texts.size() > ReceiveRequest.LIMIT_MAX) {
                throw usage();
            }
        } catch (IOException _) {
            throw usage();
        }
        List<Receipt> receipts = texts.stream()
                .map(text -> Receipt.parse(text)
                        .orElseThrow(() -> new RestException(
                                400,
                                "The receipt '" + text
                                        + "' is invalid. Pass the field receipt of a received record unchanged")))
                .toList();
        return new Decision(receipts, FailureReasons.shortened(reason));
    }

    private RestException usage() {
        return new RestException(
                400,
                "Name up to " + ReceiveRequest.LIMIT_MAX
                        + " receipts, as ?receipt=... or in the body as {\"receipts\":[\"...\"]} without other fields"
                        + (takesReason(type) ? " than the text \"reason\"" : ""));
    }

    private static Optional<TopicImage> topic(ClusterImage image, Receipt receipt) {
        return image.topic(receipt.topicId()).filter(topic -> topic.hasPartition(receipt.partition()));
    }

    private CompletableFuture<HttpAnswer> settle(ClusterImage image, Decision decision) {
        List<Receipt> receipts = decision.receipts();
        Map<Receipt, RestException> failures = new ConcurrentHashMap<>();
        Map<Integer, List<Receipt>> byLeader = new HashMap<>();
        for (Receipt receipt : receipts) {
            topic(image, receipt)
                    .ifPresentOrElse(
                            topic -> {
                                call.requests().require(AclOperation.READ, ResourceType.TOPIC, topic.name());
                                byLeader.computeIfAbsent(
                                                topic.partitions()
                                                        .get(receipt.partition())
                                                        .leader(),
                                                _ -> new ArrayList<>())
                                        .add(receipt);
                            },
                            () -> failures.put(
                                    receipt,
                                    new RestException(409, "The topic of the receipt does not exist any more")));
        }
        return Futures.allOf(byLeader.entrySet().stream()
                        .map(led -> settleAt(led.getKey(), led.getValue(), decision.reason(), failures))
                        .toList())
                .thenApply(_ -> {
                    if (type == Acknowledgement.RENEW) { // a worker with a long job stays a member
                        receipts.stream()
                                .filter(receipt -> !failures.containsKey(receipt))
                                .flatMap(receipt -> topic(image, receipt).stream())
                                .forEach(topic -> memberships.renew(new QueueTopic(call.requests(), group(), topic)));
                    }
                    return answer(receipts, failures);
                });
    }

    private CompletableFuture<Void> settleAt(
            int leader, List<Receipt> receipts, String reason, Map<Receipt, RestException> failures) {
        var request = new SettleRecordsCall.Request(
                leader,
                group(),
                receipts.stream().map(receipt -> receipt.settlement(type)).toList(),
                reason);
        CompletableFuture<SettleRecordsCall.Response> response = leader == PartitionImage.NO_LEADER
                ? CompletableFuture.failedFuture(Errors.LEADER_NOT_AVAILABLE.exception())
                : call.untilFenced(leader, call.requests().call(SettleRecordsCall.TYPE, request));
        return response.thenAccept(results -> {
                    for (int i = 0; i < receipts.size(); i++) {
                        if (results.errors().get(i) != Errors.NONE) {
                            failures.put(
                                    receipts.get(i), refusal(results.errors().get(i)));
                        }
                    }
                })
                .exceptionally(failure -> {
                    RestException forAll = RestException.of(failure);
                    receipts.forEach(receipt -> failures.put(receipt, forAll));
                    return null;
                });
    }

    private RestException refusal(Errors error) {
        return switch (error) {
            case INVALID_RECORD_STATE ->
                new RestException(
                        409,
                        "The receipt holds no lock in the queue " + group()
                                + ": it was used, its lock has expired, or the partition has a new leader. An unfinished record is delivered again");
            case INVALID_REQUEST ->
                new RestException(
                        400, "Locks cannot be extended, because the group has share.renew.acknowledge.enable=false");
            case POLICY_VIOLATION ->
                new RestException(409, "This cluster is no longer the primary. The new primary delivers the job again");
            case TOPIC_AUTHORIZATION_FAILED -> RestException.of(error.exception());
            default -> new RestException(503, "The leader of the partition answers " + error + ". Repeat the request");
        };
    }

    /** Has the highest status of its failures, so that one which can be repeated is not overlooked. */
    private static HttpAnswer answer(List<Receipt> receipts, Map<Receipt, RestException> failures) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("done", receipts.size() - failures.size());
        Optional<RestException> worst = failures.values().stream().max(Comparator.comparingInt(RestException::status));
        worst.ifPresent(failure -> json.put("error", failure.getMessage()));
        failures.forEach((receipt, failure) -> json.withArrayProperty("failed")
                .addObject()
                .put("receipt", receipt.text())
                .put("status", failure.status()));
        return HttpAnswer.json(worst.map(RestException::status).orElse(200), json.toString());
    }
}
