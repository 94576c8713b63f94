package io.millrace.api.standby;

import io.millrace.protocol.operation.OperationType;

/** Makes each broker apply all changes of the metadata, so that none still reports on an earlier link in the status. */
public final class AwaitLinkCall {
    public static final OperationType<OperationType.Empty, OperationType.Empty> TYPE =
            OperationType.json("AwaitLink", OperationType.Empty.class, OperationType.Empty.class);

    private AwaitLinkCall() {}
}
