package io.millrace.coordinator.group.consumer;

import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** The error code and message for a rejected request. */
public record RequestRejection(Errors error, String message) {
    public ConsumerGroupHeartbeatResponseData toHeartbeatResponse() {
        return new ConsumerGroupHeartbeatResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    /**
     * The same message for a member whose group is gone, as in a copy of its cluster. It joins again after this error, and ends for good
     * after Kafka's GROUP_ID_NOT_FOUND.
     */
    public RequestRejection withRejoin() {
        return new RequestRejection(Errors.UNKNOWN_MEMBER_ID, message);
    }
}
