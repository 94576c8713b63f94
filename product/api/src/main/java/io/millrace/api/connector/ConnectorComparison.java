package io.millrace.api.connector;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The keys of a request that have another value in a connector. Only workers can compare the values that they hide. */
public record ConnectorComparison(List<String> differing) {
    public static final OperationType<Request, ConnectorComparison> TYPE =
            OperationType.json("CompareConnector", Request.class, ConnectorComparison.class);

    /** The path of the {@link WorkerCall}. The REST API does not have it. */
    public static final String PATH = "millrace/compare";

    /** @param workers the group of workers */
    public record Request(String workers, String name, Map<String, String> config) {
        /** Leaves out the configuration, which can have passwords. */
        @Override
        public String toString() {
            return "compare connector " + name + " of workers " + workers;
        }
    }

    public static WorkerCall.Reply answer(WorkerCall call, Function<Request, ConnectorComparison> compare) {
        return new WorkerCall.Reply(200, RecordJson.write(compare.apply(RecordJson.read(Request.class, call.body()))));
    }
}
