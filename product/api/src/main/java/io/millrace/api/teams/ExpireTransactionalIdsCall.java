package io.millrace.api.teams;

import io.millrace.protocol.operation.OperationType;

/** Removes idle transactional ids from the coordinator of one broker, before they expire by themselves. */
public final class ExpireTransactionalIdsCall {
    public static final OperationType<Request, Response> TYPE =
            OperationType.json("ExpireTransactionalIds", Request.class, Response.class);

    /** Selects the ids with a prefix that have been idle for this long. */
    public record Request(int broker, String prefix, long idleMs, boolean onlyCounts) {}

    public record Response(int ids) {}

    private ExpireTransactionalIdsCall() {}
}
