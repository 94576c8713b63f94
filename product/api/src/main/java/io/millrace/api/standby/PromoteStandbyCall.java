package io.millrace.api.standby;

import io.millrace.protocol.operation.OperationType;

/** Begins a promotion. The brokers refuse it for the reasons in {@link StandbyStatus#refusals}. */
public final class PromoteStandbyCall {
    public static final OperationType<Request, OperationType.Empty> TYPE =
            OperationType.json("PromoteStandby", Request.class, OperationType.Empty.class);

    /**
     * @param isForced whether it goes on without the primary
     * @param allowsPartialTransactions whether a forced promotion goes on although a topic lacks its part of transactions
     * @param detaches whether a forced promotion leaves the other cluster alone, so that both take records. On a cluster that is promoted
     *     already, it ends the attempts to reach the former primary
     */
    public record Request(boolean isForced, boolean allowsPartialTransactions, boolean detaches) {
        public Request(boolean isForced) {
            this(isForced, false, false);
        }
    }

    private PromoteStandbyCall() {}
}
