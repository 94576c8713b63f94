package io.millrace.api.connector;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.Map;

/** The connector classes that the leader of a group of workers has installed, in alphabetical order. */
public record ConnectorClasses(List<String> names) {
    public static final OperationType<Request, ConnectorClasses> TYPE =
            OperationType.json("ListConnectorClasses", Request.class, ConnectorClasses.class);

    /** @param workers the group of workers */
    public record Request(String workers) {}

    private record Listing(List<Map<String, Object>> plugins) {}

    /** Reads the response to {@code GET /connector-plugins}, which has an entry for each version of a class. */
    public static ConnectorClasses parse(String json) {
        return new ConnectorClasses(RecordJson.read(Listing.class, "{\"plugins\":" + json + '}').plugins().stream()
                .map(plugin -> String.valueOf(plugin.get("class")))
                .distinct()
                .sorted()
                .toList());
    }
}
