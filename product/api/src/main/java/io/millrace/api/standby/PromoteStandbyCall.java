package io.millrace.api.standby;

import io.millrace.protocol.operation.OperationType;
import java.util.Map;

/** Begins a promotion. The brokers refuse it for the reasons in {@link StandbyStatus#refusals}. */
public final class PromoteStandbyCall {
    public static final OperationType<Request, OperationType.Empty> TYPE =
            OperationType.json("PromoteStandby", Request.class, OperationType.Empty.class);

    /**
     * @param isForced whether it goes on without the primary
     * @param allowsPartialTransactions whether a forced promotion goes on although a topic lacks its part of transactions
     * @param detaches whether a forced promotion leaves the other cluster alone, so that both take records. On a cluster that is promoted
     *     already, it ends the attempts to reach the former primary
     * @param ownLogin settings of a client for this cluster, which replace those of the link in a forced promotion. Empty to keep those
     */
    public record Request(
            boolean isForced, boolean allowsPartialTransactions, boolean detaches, Map<String, String> ownLogin) {
        public Request(boolean isForced, boolean allowsPartialTransactions, boolean detaches) {
            this(isForced, allowsPartialTransactions, detaches, Map.of());
        }

        public Request(boolean isForced) {
            this(isForced, false, false);
        }

        /** Leaves out the login. */
        @Override
        public String toString() {
            return (isForced ? "forced promotion" : "planned promotion") + (detaches ? " out of the pair" : "");
        }
    }

    private PromoteStandbyCall() {}
}
