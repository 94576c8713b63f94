package io.millrace.remote.verify;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.ObjectNames;
import io.millrace.remote.log.ObjectRewrites;
import io.millrace.remote.log.RemoteLogWriter;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.store.ObjectStore;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SealedRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads a whole log again and commits a new pointer, after its manifest was lost together with further objects. Blocks. */
record LogReplacement(CheckEnvironment environment, ObjectRewrites rewrites, int leaderEpoch) {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplacement.class);

    /** Returns false unless this leader has all records of the pointer in sealed segments. */
    boolean replace(RemoteLog lost) throws IOException {
        PartitionLog local = rewrites.local();
        long stableOffset = ObjectRewrites.stableOffset(local);
        if (!rewrites.hasRecords(lost.startOffset(), lost.endOffset(), lost.lastLeaderEpoch())
                || !local.damage().isEmpty()
                || local.segmentsFrom(lost.endOffset() - 1).stream()
                        .noneMatch(segment -> segment.sealed() && segment.endOffset() <= stableOffset)
                || rewrites.hasLaterHistory(lost)) {
            return false;
        }
        TopicIdPartition id = local.partition();
        RemoteLog next = upload(lost, stableOffset);
        var change = new MetadataCommand.RemoteLogChange(
                id.topicId(), id.partition(), leaderEpoch, rewrites.version(), next);
        ClusterImage image = CheckEnvironment.await(environment
                        .metadata()
                        .submit(new MetadataCommand.CommitRemoteLogs(environment.brokerId(), List.of(change))))
                .image();
        boolean isCommitted = image.remote().log(id.topicId(), id.partition()).equals(Optional.of(next));
        if (isCommitted) {
            LOG.warn(
                    "The object {} and others are lost. All remote records of {} were uploaded again",
                    lost.manifest(),
                    id.topicPartition());
        }
        return isCommitted;
    }

    private RemoteLog upload(RemoteLog lost, long stableOffset) throws IOException {
        ObjectStore store = environment.store();
        var writer = new RemoteLogWriter(
                store,
                new ObjectNames(
                        rewrites.folder(),
                        rewrites.version(),
                        ThreadLocalRandom.current().nextLong()));
        try {
            List<RemoteSegment> segments = new ArrayList<>();
            for (long offset = lost.startOffset();
                    offset < lost.endOffset();
                    offset = segments.getLast().endOffset()) {
                segments.add(write(
                        writer,
                        rewrites.local()
                                .sealedRange(offset, stableOffset)
                                .orElseThrow(() -> new IOException("The log was truncated during its upload"))));
            }
            return writer.append(RemoteLog.NONE, segments, ManifestPages.of(store));
        } catch (IOException | KafkaException e) {
            store.delete(writer.unusedKeys());
            throw e;
        }
    }

    private RemoteSegment write(RemoteLogWriter writer, SealedRange range) throws IOException {
        try {
            return writer.write(
                    new RemoteLogWriter.NewSegment(
                            range.startOffset(),
                            range.endOffset(),
                            range.batches().sizeInBytes(),
                            () -> rewrites.throttle().apply(range.stream().open()),
                            range.aborted(),
                            range.snapshot()),
                    System.currentTimeMillis());
        } finally {
            range.batches().release();
        }
    }
}
