package io.millrace.broker.api.records;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.fetch.CopyHandler;
import io.millrace.broker.api.fetch.FetchHandler;
import io.millrace.broker.api.fetch.FetchSessions;
import io.millrace.broker.api.produce.ProduceHandler;
import io.millrace.broker.api.produce.StorageLimit;
import io.millrace.broker.verification.TransactionVerifier;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.validation.SchemaValidator;
import java.util.List;
import java.util.function.Supplier;

/** Creates the handlers that write, read and delete records. */
public final class RecordApis {
    private RecordApis() {}

    /**
     * @param verifier verifies transactional batches
     * @param responseBytesMax fetch.max.bytes
     */
    public static List<ApiHandler<?>> handlers(
            MetadataLog metadata,
            Replication replication,
            TransactionVerifier verifier,
            SchemaValidator schemas,
            StorageLimit storage,
            int responseBytesMax,
            FetchSessions sessions) {
        Supplier<ClusterImage> image = metadata::image;
        Replicas replicas = replication.replicas();
        return List.of(
                new ProduceHandler(replicas, image, verifier, schemas, storage),
                new CopyHandler(
                        new FetchHandler(replication, sessions, image, responseBytesMax), replication.repairs()),
                new ListOffsetsHandler(replicas),
                new OffsetForLeaderEpochHandler(replicas),
                new DeleteRecordsHandler(replicas),
                new DescribeProducersHandler(replicas));
    }
}
