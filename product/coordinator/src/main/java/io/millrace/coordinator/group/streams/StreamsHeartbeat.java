package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.consumer.RequestRejection;
import io.millrace.coordinator.group.record.StreamsTopology.InternalTopic;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * The result of a StreamsGroupHeartbeat request.
 *
 * @param missingTopics internal topics of the application that have to be created, with their number of partitions
 */
public record StreamsHeartbeat(StreamsGroupHeartbeatResponseData response, List<InternalTopic> missingTopics) {
    public StreamsHeartbeat {
        missingTopics = List.copyOf(missingTopics);
    }

    public static StreamsHeartbeat failed(Errors error) {
        return new StreamsHeartbeat(new StreamsGroupHeartbeatResponseData().setErrorCode(error.code()), List.of());
    }

    public static StreamsHeartbeat rejected(RequestRejection rejection) {
        return new StreamsHeartbeat(
                new StreamsGroupHeartbeatResponseData()
                        .setErrorCode(rejection.error().code())
                        .setErrorMessage(rejection.message()),
                List.of());
    }

    public boolean isSuccess() {
        return response.errorCode() == Errors.NONE.code();
    }
}
