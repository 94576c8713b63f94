package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.ProduceBatches.PartitionBatch;
import io.millrace.protocol.ProduceBatches.TopicBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ErrorMappingTest {
    @Test
    void mapsKafkaExceptionToItsCode() {
        assertThat(ErrorMapping.error(new NotLeaderOrFollowerException("x"))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void unwrapsExceptionsOfFutures() {
        Throwable wrapped = new CompletionException(new ExecutionException(new NotLeaderOrFollowerException("inside")));

        assertThat(ErrorMapping.error(wrapped)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(ErrorMapping.cause(wrapped)).hasMessage("inside");
    }

    @Test
    void mapsIoExceptionToStorageError() {
        assertThat(ErrorMapping.error(new IOException("disk"))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(ErrorMapping.error(new UncheckedIOException(new IOException("disk"))))
                .isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void mapsOtherExceptionsToUnknownServerError() {
        assertThat(ErrorMapping.error(new IllegalStateException("bug"))).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
    }

    @Test
    void errorResponseHasErrorForEachRequestedItem() {
        DeleteTopicsRequestData request = new DeleteTopicsRequestData().setTopicNames(List.of("a", "b"));

        ApiMessage response =
                ErrorMapping.response(ApiKeys.DELETE_TOPICS, (short) 5, request, new NotLeaderOrFollowerException("x"));

        assertThat(((DeleteTopicsResponseData) Objects.requireNonNull(response)).responses())
                .extracting(DeleteTopicsResponseData.DeletableTopicResult::name)
                .containsExactly("a", "b");
        assertThat(((DeleteTopicsResponseData) Objects.requireNonNull(response)).responses())
                .allSatisfy(result ->
                        assertThat(Errors.forCode(result.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER));
    }

    @Test
    void buildsErrorResponseForProduceWithoutReadingRecords() {
        var topic = new TopicBatches("t", Uuid.ZERO_UUID, List.of(new PartitionBatch(4, null)));
        var request = new ProduceBatches(null, (short) 1, 0, List.of(topic));

        ApiMessage response = ErrorMapping.response(ApiKeys.PRODUCE, (short) 9, request, new IOException("disk"));

        var topicResponse = ((ProduceResponseData) Objects.requireNonNull(response))
                .responses()
                .iterator()
                .next();
        assertThat(topicResponse.partitionResponses().getFirst().index()).isEqualTo(4);
        assertThat(topicResponse.partitionResponses().getFirst().errorCode())
                .isEqualTo(Errors.KAFKA_STORAGE_ERROR.code());
    }

    @Test
    void rejectsRequestThatKafkaCannotRead() {
        DescribeAclsRequestData unknownType = new DescribeAclsRequestData().setResourceTypeFilter((byte) 99);
        assertThatThrownBy(() -> ErrorMapping.response(
                        ApiKeys.DESCRIBE_ACLS, (short) 2, unknownType, new IllegalStateException("bug")))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageStartingWith("invalid DESCRIBE_ACLS request: ");
    }

    @Test
    void rejectsRequestWithTaggedFieldsOutOfOrder() {
        DeleteTopicsRequestData request = new DeleteTopicsRequestData();
        request.unknownTaggedFields().add(new RawTaggedField(48, new byte[0]));
        request.unknownTaggedFields().add(new RawTaggedField(2, new byte[0]));

        assertThatThrownBy(
                        () -> ErrorMapping.response(ApiKeys.DELETE_TOPICS, (short) 5, request, new IOException("disk")))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("tag 2 comes after tag 48");
    }

    @ParameterizedTest
    @MethodSource("brokerApis")
    void encodesErrorResponseOfEveryVersion(ApiKeys key) {
        RandomRequests requests = new RandomRequests(new Random(7), true);
        for (short version : key.allVersions()) {
            RequestDecoder decoder =
                    new RequestDecoder(new ApiRegistry(List.of(ApiRegistry.VersionRange.of(key, version, version))));
            int encoded = 0;
            for (Errors error : Errors.values()) {
                if (error != Errors.NONE && encodesErrorResponse(decoder.decode(requests.frame(key, version)), error)) {
                    encoded++;
                }
            }
            assertThat(encoded).as("responses of version %s", version).isPositive();
        }
    }

    static Stream<ApiKeys> brokerApis() {
        return ApiKeys.brokerApis().stream();
    }

    /** Returns false if the request has no response, or is so invalid that Apache Kafka closes the connection. */
    private static boolean encodesErrorResponse(ApiRequest request, Errors error) {
        RequestHeader header = request.header();
        ApiMessage response;
        try {
            response =
                    ErrorMapping.response(header.key(), header.apiVersion(), request.body(), error.exception("cause"));
        } catch (InvalidRequestException invalid) {
            return false;
        }
        if (response == null) {
            return false;
        }
        ResponseFrame frame = new ResponseFrame(header, response);
        ByteBuffer bytes = ByteBuffer.allocate(frame.totalSize());
        frame.writeTo(new ByteBufferAccessor(bytes));
        assertThat(bytes.remaining()).isZero();
        return true;
    }
}
