package io.millrace.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseErrorsTest {
    @ParameterizedTest
    @CsvSource({
        "NONE, NONE, false",
        "INVALID_FETCH_SESSION_EPOCH, NONE, false",
        "FETCH_SESSION_ID_NOT_FOUND, NONE, false",
        "NONE, OFFSET_NOT_AVAILABLE, false",
        "NONE, NOT_LEADER_OR_FOLLOWER, true",
        "NONE, KAFKA_STORAGE_ERROR, true",
        "UNKNOWN_SERVER_ERROR, NONE, true"
    })
    void countsOnlyFailuresOfFetches(Errors ofResponse, Errors ofPartition, boolean counts) {
        var topic = new FetchResponseData.FetchableTopicResponse();
        topic.partitions().add(new FetchResponseData.PartitionData().setErrorCode(ofPartition.code()));
        var response = new FetchResponseData().setErrorCode(ofResponse.code()).setResponses(List.of(topic));

        assertThat(ResponseErrors.hasError(response)).isEqualTo(counts);
    }
}
