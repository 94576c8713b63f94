package io.millrace.protocol;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/** Maps exceptions of kafka-clients and of the JDK to Kafka's error codes. */
public final class ErrorMapping {
    private ErrorMapping() {}

    /** Returns UNKNOWN_SERVER_ERROR for exceptions without a code. They are bugs, which the caller should log. */
    public static Errors error(Throwable failure) {
        Throwable cause = cause(failure);
        if (cause instanceof IOException || cause instanceof UncheckedIOException) {
            return Errors.KAFKA_STORAGE_ERROR;
        }
        return Errors.forException(cause);
    }

    /** Whether work on a log has failed because its topic was deleted, or its replica moved away. That needs no warning. */
    public static boolean isLogDeleted(Throwable failure) {
        return cause(failure) instanceof UnknownTopicOrPartitionException;
    }

    /** Removes the wrappers that futures add to an exception. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        Throwable inner = failure.getCause();
        while (inner != null && (cause instanceof CompletionException || cause instanceof ExecutionException)) {
            cause = inner;
            inner = cause.getCause();
        }
        return cause;
    }

    /**
     * Builds the response that reports a failure of the whole request, with the error code in every place that the
     * protocol has for it. Null if the request has no response (Produce with acks=0). Slow: encodes the request again,
     * for kafka-clients to build the response.
     *
     * @throws InvalidRequestException if kafka-clients rejects the request itself. Apache Kafka closes the connection then
     */
    public static @Nullable ApiMessage response(ApiKeys key, short version, ApiMessage request, Throwable failure) {
        AbstractResponse response = parsed(key, version, forErrorResponse(request))
                .getErrorResponse(0, error(failure).exception(cause(failure).getMessage()));
        return response == null ? null : response.data();
    }

    /** Encoding fails for some requests that decoding accepts, for example if their tagged fields are out of order. */
    private static AbstractRequest parsed(ApiKeys key, short version, ApiMessage body) {
        try {
            ObjectSerializationCache cache = new ObjectSerializationCache();
            ByteBufferAccessor encoded = new ByteBufferAccessor(ByteBuffer.allocate(body.size(cache, version)));
            body.write(encoded, cache, version);
            encoded.flip();
            return AbstractRequest.parseRequest(key, version, encoded).request;
        } catch (RuntimeException invalid) {
            throw new InvalidRequestException("invalid " + key + " request: " + invalid.getMessage(), invalid);
        }
    }

    /** Removes the records, since their frame may have been released, and a null that kafka-clients does not expect. */
    private static ApiMessage forErrorResponse(ApiMessage request) {
        if (request instanceof DescribeUserScramCredentialsRequestData describe && describe.users() == null) {
            return new DescribeUserScramCredentialsRequestData();
        }
        if (request instanceof ProduceBatches batches) {
            ProduceRequestData produce = batches.toGenerated();
            produce.topicData()
                    .forEach(topic -> topic.partitionData().forEach(data -> data.setRecords(MemoryRecords.EMPTY)));
            return produce;
        }
        return request;
    }
}
