package io.millrace.api.restore;

import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Reads the ends of partitions and the offsets of groups while no transaction commits, as a restore point does. */
public final class TakeCutCall {
    public static final OperationType<Request, Cut> TYPE = OperationType.json("TakeCut", Request.class, Cut.class);

    /**
     * @param topicIds unknown ones are left out
     * @param keepsOffsets whether the offset of a group stays as it is if it lies behind its partition's end. Otherwise it is that end
     */
    public record Request(List<String> topicIds, boolean keepsOffsets) {}

    /** @param ends the high watermarks, by topic and partition */
    public record Cut(Map<String, List<Long>> ends, List<Group> groups) {}

    public record Group(String name, boolean isShareGroup, List<Position> positions) {}

    public record Position(TopicPartition partition, long offset, String metadata) {}

    private TakeCutCall() {}
}
