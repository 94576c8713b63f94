package io.millrace.rest.produce;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.broker.api.transactions.ProducerIds;
import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpCall;
import io.millrace.http.RequestGuard;
import io.millrace.metadata.InternalTopics;
import io.millrace.network.user.ThrottledException;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.RestSources;
import io.millrace.rest.SizeLimits;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;

/** Serves a request with records: checks the permission, receives and decodes the body, and answers when all records are durable. Safe for any thread. */
public final class RecordIntake {
    private final Map<ScheduledExecutorService, SharedBatches> batches = new ConcurrentHashMap<>();
    private final ProducerIds producerIds;

    public RecordIntake(RestSources sources) {
        this.producerIds = new ProducerIds(sources.broker().id(), sources.metadata());
    }

    /** The format of one request and its response. */
    public interface BodyFormat {
        /** Whether {@link #decode} may run on the event loop. */
        boolean isQuick(int bodyBytes);

        /** Adds the records of the body. If it throws, nothing is stored. */
        void decode(Upload upload) throws IOException;

        HttpAnswer answer(List<OutgoingRecord> stored);
    }

    /** The content type in lower case, without parameters; empty if there is none. */
    public static String mediaType(HttpCall call) {
        return RequestGuard.mediaType(call.header("Content-Type"));
    }

    /** Throws unless the user may send records to a topic of this name. */
    public static void requireWritable(RestCall call, String topic) {
        Topic.validate(topic);
        call.requests().require(AclOperation.WRITE, ResourceType.TOPIC, topic);
        if (InternalTopics.contains(call.image(), topic)) {
            throw new RestException(400, "Only brokers write to " + topic + ". Choose another topic");
        }
    }

    /** To be called on the event loop. */
    public CompletableFuture<HttpAnswer> serve(RestCall call, String topic, BodyFormat format) {
        requireWritable(call, topic);
        boolean isGzip = isGzip(call.http());
        long declared = call.http().bodyBytes();
        int bytesMax = call.sources().settings().bodyBytesMax();
        if (declared > bytesMax) {
            throw Upload.tooLarge("body", bytesMax);
        }
        HttpCall http = call.http();
        return http.wholeBody(bytesMax)
                .thenCompose(body -> http.onEventLoop(decode(call, new Upload(body, http.memory()), isGzip, format)))
                .thenCompose(records -> write(call, topic, records).thenApply(_ -> format.answer(records)));
    }

    private static boolean isGzip(HttpCall call) {
        String encoding = Objects.requireNonNullElse(call.header("Content-Encoding"), "");
        return switch (encoding.toLowerCase(Locale.ROOT)) {
            case "", "identity" -> false;
            case "gzip", "x-gzip" -> true;
            default ->
                throw new RestException(
                        415, "The Content-Encoding " + encoding + " is not supported. Use gzip, or none");
        };
    }

    private static CompletableFuture<List<OutgoingRecord>> decode(
            RestCall call, Upload upload, boolean isGzip, BodyFormat format) {
        if (isGzip || !format.isQuick(upload.body().length)) {
            return call.blocking(() -> {
                if (isGzip) {
                    upload.decompress(call.sources().settings().bodyBytesMax());
                }
                upload.prepareParsing();
                format.decode(upload);
                return upload.records();
            });
        }
        long begun = call.requests().beginWork();
        try {
            format.decode(upload);
            return completedFuture(upload.records());
        } catch (IOException e) {
            return failedFuture(e);
        } finally {
            call.requests().endWork(begun);
        }
    }

    private CompletableFuture<Void> write(RestCall call, String name, List<OutgoingRecord> records) {
        if (records.isEmpty()) {
            return completedFuture(null);
        }
        SharedBatches shared = batches.computeIfAbsent(
                call.http().eventLoop(),
                loop -> new SharedBatches(loop, call.sources().metadata()::image, producerIds::next));
        return call.http().onEventLoop(new TargetTopic(call, name).find()).thenCompose(topic -> {
            TopicSettings settings = call.sources().topicSettings().apply(name);
            RecordTimestamps.requireKept(records, name, settings, System.currentTimeMillis());
            var write = new RequestWrite(
                    call.requests(),
                    topic,
                    records,
                    SizeLimits.of(settings),
                    call.http().abandoned()::isDone);
            try {
                for (RequestWrite.Part part : write.parts()) {
                    call.requests()
                            .requireByteQuota(
                                    ApiKeys.PRODUCE,
                                    topic.partitions().get(part.partition).leader());
                }
            } catch (ThrottledException e) {
                return failedFuture(e);
            }
            write.parts().forEach(shared::add);
            return write.done;
        });
    }
}
