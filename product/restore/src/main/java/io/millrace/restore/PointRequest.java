package io.millrace.restore;

import io.millrace.remote.catalogue.CatalogueInput;
import io.millrace.remote.catalogue.CatalogueOutput;
import io.millrace.remote.restore.PointFormatV1;
import io.millrace.remote.restore.SavedPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * A step of a restore point for one broker. The directing broker waits for all brokers before it requests the next step.
 *
 * @param leaderEpochs the partitions that the broker is to lead, including those of the coordinators. Like the next two, only for
 *     {@link Step#PREPARE}
 * @param previous the partitions with records among them, as the previous point has them
 * @param sparsePacks see {@link io.millrace.remote.restore.TailPlan#sparsePacks}
 */
record PointRequest(
        Step step,
        long number,
        Map<TopicIdPartition, Integer> leaderEpochs,
        List<SavedPartition> previous,
        Set<String> sparsePacks) {

    /** The steps, in their order. Their names are part of the request. */
    enum Step {
        /** Does the slow work that needs no hold: opens logs and reads share groups. */
        PREPARE,
        /** Delays new commits, and waits for the markers of earlier ones. */
        HOLD,
        READ_GROUPS,
        READ_ENDS,
        /** Lets commits proceed. */
        RELEASE,
        /** Uploads the tails. It is repeated until the report is final. */
        UPLOAD
    }

    static PointRequest of(Step step, long number) {
        return new PointRequest(step, number, Map.of(), List.of(), Set.of());
    }

    byte[] encode() {
        CatalogueOutput out = new CatalogueOutput().string(step.name()).int64(number);
        out.map(leaderEpochs, out::partitionId, out::int32);
        PointFormatV1.writePartitions(out, previous);
        out.list(sparsePacks, out::string);
        return Utils.toArray(out.bytes());
    }

    static PointRequest decode(ByteBuffer bytes) {
        CatalogueInput in = new CatalogueInput(bytes);
        return new PointRequest(
                Step.valueOf(in.string()),
                in.int64(),
                in.map(in::partitionId, in::int32),
                PointFormatV1.partitions(in),
                Set.copyOf(in.list(in::string)));
    }
}
