package io.millrace.api.queues;

import io.millrace.api.queues.ListDeadLettersCall.Letter;
import io.millrace.api.queues.ListDeadLettersCall.Source;
import io.millrace.protocol.operation.OperationType;
import java.util.List;

/** Makes the records that dead letters name available to their share group again. */
public final class RedriveCall {
    public static final OperationType<Request, RedriveCounts> TYPE =
            OperationType.json("RedriveDeadLetters", Request.class, RedriveCounts.class);

    /** @param letters from one partition of the dead-letter topic, in its order. A letter before one of an earlier call is skipped */
    public record Request(
            String group,
            Source source,
            String letterTopicId,
            int letterPartition,
            List<Letter> letters,
            boolean dryRun) {}

    private RedriveCall() {}
}
