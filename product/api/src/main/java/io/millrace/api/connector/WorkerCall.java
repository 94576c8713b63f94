package io.millrace.api.connector;

import io.millrace.protocol.operation.RecordJson;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * A request for the REST API of one worker, as a record in {@link ConnectTopics#CALLS}. The record's key is the id of that worker. The key of the
 * {@link Reply} is the id of the call.
 *
 * @param path with its query, and encoded as in a URL
 */
public record WorkerCall(String id, String method, String path, Map<String, String> headers, String body) {
    /** @param body JSON, or empty */
    public record Reply(int status, String body) {
        private record Failure(String message) {}

        public boolean isFailure() {
            return status >= 400;
        }

        /** The message of a failure. */
        public String message() {
            return body.startsWith("{") ? RecordJson.read(Failure.class, body).message() : "HTTP status " + status;
        }

        public static Reply failed(int status, String message) {
            return new Reply(status, RecordJson.write(new Failure(message)));
        }
    }

    public static WorkerCall of(String method, String path, Map<String, String> headers, String body) {
        return new WorkerCall(Uuid.randomUuid().toString(), method, path, headers, body);
    }

    /** Leaves out the body, which can have passwords. */
    @Override
    public String toString() {
        return method + ' ' + path;
    }
}
