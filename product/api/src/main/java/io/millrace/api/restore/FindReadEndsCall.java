package io.millrace.api.restore;

import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Map;

/** Gives a reader the ends of its partitions at a moment between two commits. It needs only Read on their topics. */
public final class FindReadEndsCall {
    public static final OperationType<Request, Response> TYPE =
            OperationType.json("FindReadEnds", Request.class, Response.class);

    /** @param partitions the numbers of the partitions, by topic */
    public record Request(Map<String, List<Integer>> partitions) {}

    /** @param ends the high watermarks by topic, in the order of the partitions' numbers. Internal topics and unknown partitions are left out */
    public record Response(Map<String, List<Long>> ends) {}

    private FindReadEndsCall() {}
}
