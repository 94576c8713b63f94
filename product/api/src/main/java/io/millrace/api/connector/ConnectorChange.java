package io.millrace.api.connector;

import io.millrace.protocol.operation.OperationType;
import java.time.Duration;
import java.util.Map;

/**
 * A request to change a connector. The response has no fields.
 *
 * @param workers the group of workers
 * @param action one of the constants here
 * @param config for {@link #CREATE} and {@link #REPLACE}
 */
public record ConnectorChange(String workers, String name, String action, Map<String, String> config) {
    public static final OperationType<ConnectorChange, OperationType.Empty> TYPE =
            OperationType.json("ChangeConnector", ConnectorChange.class, OperationType.Empty.class);

    /** The time for which a broker waits for the workers. Their check of a configuration may connect to another system. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    public static final String CREATE = "create";

    /** Also creates a connector that does not exist. */
    public static final String REPLACE = "replace";

    public static final String PAUSE = "pause";
    public static final String STOP = "stop";
    public static final String RESUME = "resume";
    public static final String RESTART = "restart";
    public static final String DELETE = "delete";

    /** Deletes the offsets of a stopped connector. */
    public static final String RESET = "reset";

    /** Leaves out the configuration, which can have passwords. */
    @Override
    public String toString() {
        return action + " connector " + name + " of workers " + workers;
    }
}
