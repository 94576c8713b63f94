package io.millrace.console.view;

import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;

/** Sets one configuration key, or returns it to its default if there is no value. */
public record ConfigEdit(ConfigResource resource, String key, Optional<String> value) {
    private static final short VERSION = 1;

    /** @param broker receives the request */
    public void apply(ConsoleView view, int broker) throws ConsoleException, IOException {
        send(view, broker, false);
    }

    void send(ConsoleView view, int broker, boolean onlyValidates) throws ConsoleException, IOException {
        var altered = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(resource.type().id())
                .setResourceName(resource.name());
        altered.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setConfigOperation((value.isPresent() ? OpType.SET : OpType.DELETE).id())
                        .setValue(value.orElse(null)));
        var request = new IncrementalAlterConfigsRequestData().setValidateOnly(onlyValidates);
        request.resources().add(altered);
        for (var result : view.send(broker, VERSION, request, new IncrementalAlterConfigsResponseData())
                .responses()) {
            ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        }
    }
}
