package io.millrace.api.report;

import io.millrace.protocol.operation.OperationType;

/** Starts a check of records on all brokers. */
public final class VerifyCall {
    public enum Target {
        LOGS("VerifyLogs"),
        /** The object store. The logs of a row are steps, its ranges bad objects, and its indexes rewritten ones. */
        READ_OBJECTS("VerifyObjects"),
        /** As {@link #READ_OBJECTS}, without downloading records. */
        FIND_OBJECTS("FindObjects");

        private final String operation;

        Target(String operation) {
            this.operation = operation;
        }

        public OperationType<Request, ActivityReport<VerifyRow>> type() {
            return OperationType.json(operation, Request.class, bytes -> ActivityReport.decode(VerifyRow.class, bytes));
        }
    }

    /**
     * @param id chosen by the client
     * @param topic empty for all topics
     */
    public record Request(long id, long bytesPerSecond, String topic) {
        public Request {
            if (id < 0 || bytesPerSecond < 1) {
                throw new IllegalArgumentException("A check needs an id from 0 on, and a positive rate.");
            }
        }
    }

    private VerifyCall() {}
}
