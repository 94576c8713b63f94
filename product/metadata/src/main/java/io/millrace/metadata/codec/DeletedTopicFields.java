package io.millrace.metadata.codec;

import static io.millrace.metadata.codec.CommandFormatV1.UUID_BYTES;

import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.DeletedTopics.Kept;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.Deletion.TransactionOutcome;
import io.millrace.metadata.MetadataCommand.FreeDeletedReplicas;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.metadata.MetadataCommand.RecordTransactionOutcome;
import io.millrace.metadata.MetadataCommand.RecordUnknownTopics;
import io.millrace.metadata.MetadataCommand.RestoreTopic;
import io.millrace.metadata.MetadataCommand.UnknownTopic;
import io.millrace.metadata.legacy.ImageFormatV1;
import io.millrace.metadata.legacy.ImageFormatV5;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;

/** Reads and writes deleted topics and their commands, in the formats of {@link ImageFormatV5} and {@link CommandFormatV1}. */
final class DeletedTopicFields {
    private static final int MIN_KEPT_BYTES = ImageFormatV1.MIN_TOPIC_BYTES + 4 + 8;
    private static final int MIN_HISTORY_BYTES = UUID_BYTES + 4;
    private static final int MIN_DELETION_BYTES = UUID_BYTES + 4 + 8 + 4 + 4;
    private static final int OUTCOME_BYTES = 8 + 4 + 1 + 4 + 4;

    private DeletedTopicFields() {}

    static void write(MetadataWriter out, DeletedTopics deleted) {
        out.map(deleted.deletions(), (id, deletions) -> out.uuid(id).list(deletions, deletion -> write(out, deletion)))
                .list(new TreeMap<>(deleted.kept()).values(), kept -> {
                    ImageCodec.write(out, kept.topic());
                    out.strings(kept.configs()).int64(kept.deletedMs());
                });
    }

    static DeletedTopics read(MetadataReader in) {
        DeletedTopics deleted = DeletedTopics.EMPTY;
        for (Map.Entry<Uuid, List<Deletion>> topic : in.list(
                MIN_HISTORY_BYTES, () -> Map.entry(in.uuid(), in.list(MIN_DELETION_BYTES, () -> deletion(in))))) {
            deleted = deleted.with(topic.getKey(), topic.getValue());
        }
        for (Kept kept : in.list(
                MIN_KEPT_BYTES,
                () -> new Kept(ImageCodec.topic(in, false), HashTreePMap.from(in.strings()), in.int64()))) {
            deleted = deleted.with(kept);
        }
        return deleted;
    }

    private static void write(MetadataWriter out, Deletion deletion) {
        out.uuid(deletion.topicId())
                .string(deletion.name())
                .int64(deletion.timeMs())
                .int32(deletion.lastLeaderEpoch())
                .list(new TreeMap<>(deletion.transactions()).values(), outcome -> write(out, outcome));
    }

    private static Deletion deletion(MetadataReader in) {
        Deletion deletion = new Deletion(in.uuid(), in.string(), in.int64(), in.int32(), HashTreePMap.empty());
        for (TransactionOutcome outcome : in.list(OUTCOME_BYTES, () -> outcome(in))) {
            deletion = deletion.with(outcome);
        }
        return deletion;
    }

    private static void write(MetadataWriter out, TransactionOutcome outcome) {
        out.int64(outcome.producerId())
                .int32(outcome.producerEpoch())
                .bool(outcome.commit())
                .int32(outcome.coordinatorEpoch())
                .int32(outcome.version());
    }

    private static TransactionOutcome outcome(MetadataReader in) {
        return new TransactionOutcome(in.int64(), (short) in.int32(), in.bool(), in.int32(), (short) in.int32());
    }

    static void write(MetadataWriter out, KeepDeletedTopic keep) {
        out.uuid(keep.id()).int64(keep.timeMs()).int64(keep.maxHeapBytes());
    }

    static KeepDeletedTopic keep(MetadataReader in) {
        return new KeepDeletedTopic(in.uuid(), in.int64(), in.int64());
    }

    static void write(MetadataWriter out, RestoreTopic restore) {
        out.uuid(restore.id()).string(restore.name()).uuid(restore.idIfRenamed());
    }

    static RestoreTopic restore(MetadataReader in) {
        return new RestoreTopic(in.uuid(), in.string(), in.uuid());
    }

    static void write(MetadataWriter out, FreeDeletedReplicas free) {
        out.int32(free.brokerId()).uuid(free.topicId()).ints(free.partitions());
    }

    static FreeDeletedReplicas free(MetadataReader in) {
        return new FreeDeletedReplicas(in.int32(), in.uuid(), in.ints());
    }

    static void write(MetadataWriter out, RecordUnknownTopics command) {
        out.list(command.topics(), topic -> out.uuid(topic.id()).string(topic.name()))
                .int64(command.timeMs());
    }

    static RecordUnknownTopics recordUnknown(MetadataReader in) {
        return new RecordUnknownTopics(
                in.list(CommandFormatV1.UUID_BYTES + Integer.BYTES, () -> new UnknownTopic(in.uuid(), in.string())),
                in.int64());
    }

    static void write(MetadataWriter out, RecordTransactionOutcome command) {
        write(out.uuid(command.topicId()).int64(command.deletedMs()), command.outcome());
    }

    static RecordTransactionOutcome recordOutcome(MetadataReader in) {
        return new RecordTransactionOutcome(in.uuid(), in.int64(), outcome(in));
    }
}
