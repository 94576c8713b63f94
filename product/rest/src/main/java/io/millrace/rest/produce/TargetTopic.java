package io.millrace.rest.produce;

import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.TopicImage;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Finds the topic of a request, or has it created under the same conditions as for a Kafka producer. */
record TargetTopic(RestCall call, String name) {
    private static final int CONTROLLER_SECONDS_MAX = 20;
    private static final int POLL_MS = 20;
    private static final int POLLS_MAX = 1_000;

    /** Another broker may have created the topic a moment ago. Without the controller that is unknown, and senders drop records after a 404. */
    CompletableFuture<TopicImage> find() {
        return knownOr(() -> call.sources()
                .metadata()
                .latest()
                .copy()
                .orTimeout(CONTROLLER_SECONDS_MAX, TimeUnit.SECONDS)
                .exceptionallyCompose(_ -> CompletableFuture.failedFuture(new RestException(
                        503,
                        "This broker does not know the topic " + name
                                + ", and cannot reach the controller. Try again in a moment")))
                .thenCompose(_ -> knownOr(this::create)));
    }

    private CompletableFuture<TopicImage> knownOr(Supplier<CompletableFuture<TopicImage>> otherwise) {
        return call.image().topic(name).map(CompletableFuture::completedFuture).orElseGet(otherwise);
    }

    private CompletableFuture<TopicImage> create() {
        if (!call.sources().createsTopics().getAsBoolean()
                || ReadOnly.topicOfClient(call.image(), name).isPresent()) {
            throw RestCall.unknownTopic(name);
        }
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(true)
                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(name)));
        return call.requests()
                .sendLatest(call.sources().broker().id(), request, new MetadataResponseData())
                .thenCompose(response -> {
                    Errors error = Errors.forCode(response.topics().find(name).errorCode());
                    if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
                        throw RestCall.unknownTopic(name);
                    }
                    if (error == Errors.POLICY_VIOLATION) {
                        throw RestException.limited("A limit of its prefix forbids the new topic " + name
                                + ". To see the limit and its use, run: millrace topic create " + name);
                    }
                    var created = new CompletableFuture<TopicImage>();
                    poll(created, POLLS_MAX);
                    return created;
                });
    }

    private void poll(CompletableFuture<TopicImage> created, int pollsLeft) {
        Optional<TopicImage> topic = call.image().topic(name);
        if (topic.isPresent()) {
            created.complete(topic.get());
        } else if (pollsLeft == 0) {
            created.completeExceptionally(new RestException(
                    503,
                    "The topic " + name + " cannot be created now. To see why, run: millrace topic create " + name));
        } else {
            var _ = call.http()
                    .eventLoop()
                    .schedule(() -> poll(created, pollsLeft - 1), POLL_MS, TimeUnit.MILLISECONDS);
        }
    }
}
