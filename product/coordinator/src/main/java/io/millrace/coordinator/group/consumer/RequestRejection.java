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
}
