package io.millrace.api.restore;

import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Map;

/** Gives a reader the ends of its topics at a moment between two commits. It needs only Read on those topics. */
public final class FindReadEndsCall {
    public static final OperationType<Request, Response> TYPE =
            OperationType.json("FindReadEnds", Request.class, Response.class);

    public record Request(List<String> topicNames) {}

    /** @param ends the high watermarks, by topic and partition. Internal and unknown topics are left out */
    public record Response(Map<String, List<Long>> ends) {}

    private FindReadEndsCall() {}
}
