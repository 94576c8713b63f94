package io.millrace.api.connector;

import io.millrace.protocol.operation.OperationType;

/**
 * The committed offsets of a connector.
 *
 * @param json as in the REST API of Kafka Connect, because each source has its own fields
 */
public record ConnectorOffsets(String json) {
    public static final OperationType<Request, ConnectorOffsets> TYPE =
            OperationType.json("DescribeConnectorOffsets", Request.class, ConnectorOffsets.class);

    /** @param workers the group of workers */
    public record Request(String workers, String name) {}
}
