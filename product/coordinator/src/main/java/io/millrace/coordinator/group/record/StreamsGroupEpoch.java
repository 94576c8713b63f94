package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The group epoch of a streams group, and what it was computed from. Kafka's StreamsGroupMetadataValue, without its
 * fields about topology descriptions.
 *
 * <pre>
 *   int32     epoch
 *   int64     metadata hash
 *   tagged 0  int32   validated topology epoch    default -1
 *   tagged 1  array   assignment configurations   compact: key, value
 * </pre>
 *
 * @param epoch increases whenever the group needs a new assignment
 * @param metadataHash hash of the topics that the topology uses
 * @param validatedTopologyEpoch epoch of the topology if all its topics are as required; otherwise {@link #NOT_VALID}
 * @param assignmentConfigs the configuration of the group that assignments depend on
 */
public record StreamsGroupEpoch(
        int epoch, long metadataHash, int validatedTopologyEpoch, Map<String, String> assignmentConfigs) {
    public static final int NOT_VALID = -1;
    /** The epoch of a group without records. As in Kafka, the first assignment has epoch 2. */
    public static final StreamsGroupEpoch NONE = new StreamsGroupEpoch(1, 0, NOT_VALID, Map.of());

    private static final int VALIDATED_TAG = 0;
    private static final int CONFIGS_TAG = 1;

    public StreamsGroupEpoch {
        assignmentConfigs = Collections.unmodifiableMap(new TreeMap<>(assignmentConfigs));
    }

    void write(RecordFieldWriter out) {
        out.int32(epoch).int64(metadataHash);
        boolean isValidated = validatedTopologyEpoch != NOT_VALID;
        out.unsignedVarint((isValidated ? 1 : 0) + (assignmentConfigs.isEmpty() ? 0 : 1));
        if (isValidated) {
            out.tagged(VALIDATED_TAG, new RecordFieldWriter().int32(validatedTopologyEpoch));
        }
        if (!assignmentConfigs.isEmpty()) {
            RecordFieldWriter configs = new RecordFieldWriter();
            StreamsTopology.writePairs(configs, assignmentConfigs);
            out.tagged(CONFIGS_TAG, configs);
        }
    }

    static StreamsGroupEpoch read(RecordFieldReader in) {
        int epoch = in.int32();
        long metadataHash = in.int64();
        List<Integer> validated = new ArrayList<>(List.of(NOT_VALID));
        Map<String, String> configs = new TreeMap<>();
        in.taggedFields(Map.of(
                VALIDATED_TAG, () -> validated.set(0, in.int32()),
                CONFIGS_TAG, () -> configs.putAll(StreamsTopology.readPairs(in))));
        return new StreamsGroupEpoch(epoch, metadataHash, validated.getFirst(), configs);
    }
}
