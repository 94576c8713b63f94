package io.millrace.monitoring.api;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiError;

/** An action that travels as an IncrementalAlterConfigs request for one key of one broker, so that a client sends it to that broker. */
record BrokerAction(int brokerId, String key) {
    /** Returns the value of the key. Empty if the request is not this action. */
    Optional<String> valueIn(ApiMessage request) {
        var alter = (IncrementalAlterConfigsRequestData) request;
        return alter.resources().stream()
                .filter(resource -> !alter.validateOnly()
                        && alter.resources().size() == 1
                        && resource.resourceType() == ConfigResource.Type.BROKER.id()
                        && resource.resourceName().equals(Integer.toString(brokerId))
                        && resource.configs().size() == 1)
                .flatMap(resource -> resource.configs().stream())
                .filter(config -> config.name().equals(key))
                .map(config -> String.valueOf(config.value()))
                .findFirst();
    }

    IncrementalAlterConfigsResponseData response(ApiError error) {
        return new IncrementalAlterConfigsResponseData()
                .setResponses(List.of(new AlterConfigsResourceResponse()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName(Integer.toString(brokerId))
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message())));
    }
}
