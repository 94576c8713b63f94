package io.millrace.restore;

import io.millrace.remote.catalogue.CatalogueInput;
import io.millrace.remote.catalogue.CatalogueOutput;
import io.millrace.remote.restore.PointFormatV1;
import io.millrace.remote.restore.SavedGroup;
import io.millrace.remote.restore.SavedPartition;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * The response to a {@link PointRequest}.
 *
 * @param done false while an upload goes on
 * @param problems the partitions, including those of coordinators, that cannot be part of a complete point, with the reasons
 * @param partitions like the groups, only after the upload
 */
record PointReport(
        boolean done,
        Map<TopicIdPartition, String> problems,
        List<SavedPartition> partitions,
        List<SavedGroup> groups) {
    static final PointReport RUNNING = new PointReport(false, Map.of(), List.of(), List.of());

    static PointReport of(Map<TopicIdPartition, String> problems) {
        return new PointReport(true, Map.copyOf(problems), List.of(), List.of());
    }

    /** Leaves out the problems of other partitions. A coordinator reports each missing commit marker, whichever topics a cut has. */
    PointReport about(Set<TopicIdPartition> selected) {
        Map<TopicIdPartition, String> own = new HashMap<>(problems);
        own.keySet().retainAll(selected);
        return new PointReport(done, own, partitions, groups);
    }

    byte[] encode() {
        CatalogueOutput out = new CatalogueOutput().bool(done);
        out.map(problems, out::partitionId, out::string);
        PointFormatV1.writePartitions(out, partitions);
        PointFormatV1.writeGroups(out, groups);
        return Utils.toArray(out.bytes());
    }

    static PointReport decode(ByteBuffer bytes) {
        CatalogueInput in = new CatalogueInput(bytes);
        return new PointReport(
                in.bool(), in.map(in::partitionId, in::string), PointFormatV1.partitions(in), PointFormatV1.groups(in));
    }
}
