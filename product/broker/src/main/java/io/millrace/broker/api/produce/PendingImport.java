package io.millrace.broker.api.produce;

import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ProduceBatches;
import io.millrace.protocol.RecordImport;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionAppend;
import io.millrace.replication.validation.ImportValidation;
import io.millrace.replication.validation.RejectedBatch;
import io.millrace.storage.LogAppend.Origin;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;

/** The batches of a {@link RecordImport}. Another log has accepted them, so they are appended as they are, with acks=all. */
final class PendingImport extends PendingWrite {
    PendingImport(RequestContext context, ProduceBatches request, Supplier<ClusterImage> image) {
        super(context, request, PartitionAppend.ACKS_ALL, image);
    }

    @Override
    void validateAndAppend(Partition partition, PartitionProduceResponse result, ByteBuffer batch, long electedNanos) {
        RejectedBatch rejected = ImportValidation.check(
                batch, image.get().remote().restorePoints().inheritedProducerIds());
        if (rejected != null) {
            reject(partition, result, rejected);
            return;
        }
        context.retainBody();
        partition.append(new Append(partition, result, batch, Origin.IMPORT, RecordImport.recordCount(batch)));
    }
}
