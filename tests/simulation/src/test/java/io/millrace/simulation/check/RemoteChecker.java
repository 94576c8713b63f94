package io.millrace.simulation.check;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.remote.RemotePartition;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.ObjectNames;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.MemoryObjectStore;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.check.SimulatedRecords.ReadRecord;
import io.millrace.simulation.cluster.Broker;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Checks the remote log of one partition, and the start offsets of its replicas, after each event. */
public final class RemoteChecker {
    private final Cluster cluster;
    private final MemoryObjectStore objects;
    private final String topic;
    private final Uuid topicId;
    private final int index;
    private final RecordChecker records;
    private final Violations violations;

    /** All records that were ever uploaded, by offset. */
    private final Map<Long, ReadRecord> uploaded = new HashMap<>();

    /** Objects that were written before their pointer was replaced. A former leader can write others after their sweep. */
    private final Set<String> writtenInTime = new HashSet<>();

    private long pointerVersion = -1;
    private long imageVersion;
    private RemoteLog checked = RemoteLog.NONE;

    /** @param records has the committed records, unless the topic allows unclean elections */
    public RemoteChecker(Cluster cluster, String topic, int index, RecordChecker records) {
        this.cluster = cluster;
        this.objects = cluster.bucket().orElseThrow().objects();
        this.topic = topic;
        this.topicId = WorkloadTopics.topicId(topic);
        this.index = index;
        this.records = records;
        this.violations = records.violations();
    }

    public void check() {
        ClusterImage image = cluster.quorum().latest();
        if (image.version() != imageVersion) {
            imageVersion = image.version();
            RemoteLog pointer = image.remote().log(topicId, index).orElse(RemoteLog.NONE);
            if (!pointer.equals(checked)) {
                checkRecords(pointer, checked.endOffset());
                checked = pointer;
                objects.keys().stream()
                        .filter(key -> ObjectNames.parse(key)
                                .filter(name -> name.baseVersion() >= pointerVersion)
                                .isPresent())
                        .forEach(writtenInTime::add);
                pointerVersion = image.remote()
                        .topic(topicId)
                        .map(remote -> remote.versionOf(index))
                        .orElse(-1L);
            }
        }
        for (SimulatedHost host : cluster.hosts()) {
            Broker broker = host.broker();
            if (broker != null && broker.process().wasActive()) {
                openLog(broker).ifPresent(log -> checkStarts(host.id(), log));
            }
        }
    }

    private Optional<PartitionLog> openLog(Broker broker) {
        return Optional.ofNullable(broker.replicas().partition(topic, index)).map(Partition::logIfOpen);
    }

    private void checkStarts(int broker, PartitionLog log) {
        long deleted = records.deletionRequested(index);
        if (log.logStartOffset() > deleted) {
            add(Invariant.LOG_START_RISES_ONLY_BY_DELETION, "broker " + broker + " starts at " + log.logStartOffset());
        }
        if (log.localStartOffset() > Math.max(deleted, checked.endOffset())) {
            add(Invariant.RECORDS_ARE_LOCAL_OR_REMOTE, "broker " + broker + " has evicted " + log.localStartOffset());
        }
    }

    /** Checks that all segments exist and follow each other, and reads those that end behind an offset. */
    private void checkRecords(RemoteLog pointer, long readFrom) {
        if (pointer.startOffset() > records.deletionRequested(index)) {
            add(Invariant.LOG_START_RISES_ONLY_BY_DELETION, "the remote log starts at " + pointer.startOffset());
        }
        try {
            long next = pointer.startOffset();
            for (RemoteSegment segment : segments(pointer)) {
                objects.get(segment.indexKey(), 0, 0).close();
                try (InputStream in = objects.get(segment.dataKey(), 0, segment.sizeInBytes())) {
                    next = segment.endOffset() > readFrom
                            ? checkBatches(ByteBuffer.wrap(in.readAllBytes()), next)
                            : segment.endOffset();
                }
            }
            if (next != pointer.endOffset()) {
                add(Invariant.RECORDS_ARE_LOCAL_OR_REMOTE, "the records of " + pointer + " end at " + next);
            }
        } catch (IOException e) {
            add(Invariant.RECORDS_ARE_LOCAL_OR_REMOTE, e.toString());
        }
    }

    private List<RemoteSegment> segments(RemoteLog pointer) throws IOException {
        List<RemoteSegment> segments = new ArrayList<>();
        var _ = reader(pointer).firstMatching(0, segment -> !segments.add(segment));
        return segments;
    }

    private RemoteLogReader reader(RemoteLog pointer) {
        return new RemoteLogReader(pointer, ManifestPages.of(objects));
    }

    private long checkBatches(ByteBuffer batches, long fromOffset) {
        List<ReadRecord> committed = records.committed(index);
        long next = fromOffset;
        for (ReadRecord record : SimulatedRecords.read(MemoryRecords.readableRecords(batches), next)) {
            ReadRecord known = next < committed.size() ? committed.get((int) next) : uploaded.get(next);
            if (record.offset() != next || (known != null && !known.equals(record))) {
                add(Invariant.COMMITTED_RECORDS_NEVER_CHANGE, record + " is uploaded at " + next + ", not " + known);
            }
            uploaded.put(next++, record);
        }
        return next;
    }

    public TopicIdPartition id() {
        return new TopicIdPartition(topicId, index, topic);
    }

    /** Reads the partition's entry in a restore point, which must have all committed records up to its end. */
    public void checkSaved(SavedPartition saved) {
        saved.remote().ifPresent(pointer -> checkRecords(pointer, 0));
        long next = saved.tailOffset();
        try {
            for (TailChunk chunk : saved.chunks()) {
                next = checkBatches(chunk.bytes().read(objects), next);
            }
        } catch (IOException e) {
            add(Invariant.RESTORE_POINTS_STAY_READABLE, e.toString());
        }
        if (next != saved.endOffset() || saved.startOffset() > records.deletionRequested(index)) {
            add(Invariant.RESTORE_POINTS_STAY_READABLE, saved + " lacks records. It can be read up to " + next);
        }
    }

    /** Whether all replicas have caught up with the remote log, and no sweep is due. */
    public boolean isSettled() {
        return state().map(state -> state.toSweep() == null).orElse(true)
                && cluster.hosts().stream()
                        .flatMap(host -> Optional.ofNullable(host.broker()).flatMap(this::openLog).stream())
                        .allMatch(log -> log.end().offset() >= checked.endOffset());
    }

    private Optional<RemotePartition> state() {
        return cluster.quorum().latest().remote().partition(topicId, index);
    }

    /** At the end of a run: replicas agree with the remote records, and only the next commit can make an object unused. */
    public void checkSettled() throws IOException {
        checkRecords(checked, 0);
        for (SimulatedHost host : cluster.hosts()) {
            Optional.ofNullable(host.broker()).flatMap(this::openLog).ifPresent(log -> checkReplica(host.id(), log));
        }
        var remote = cluster.quorum().latest().remote().topic(topicId).orElseThrow();
        RemoteLogReader reader = reader(checked);
        for (String key : objects.keys()) {
            ObjectNames.Parsed name = ObjectNames.parse(key).orElseThrow();
            if (key.startsWith(remote.folder(index))
                    && writtenInTime.contains(key)
                    && name.baseVersion() < remote.versionOf(index)
                    && !reader.refersTo(key, name.endOffset())
                    && !mayBeOnlyCopy(key, name)) {
                add(Invariant.NO_OBJECT_LEAKS, key + " is unused");
            }
        }
    }

    /** A sweep keeps a finished upload unless it can read the same records in the remote log. */
    private boolean mayBeOnlyCopy(String key, ObjectNames.Parsed name) throws IOException {
        String indexKey = key.substring(0, key.lastIndexOf('.')) + ".index";
        return name.endOffset() > checked.startOffset()
                && objects.keys().contains(indexKey)
                && !reader(checked).refersTo(indexKey, name.endOffset());
    }

    private void checkReplica(int broker, PartitionLog log) {
        ByteBuffer batches = LogChecker.read(log, 0, log.end());
        for (ReadRecord record :
                SimulatedRecords.read(MemoryRecords.readableRecords(batches), log.localStartOffset())) {
            ReadRecord remote = uploaded.getOrDefault(record.offset(), record);
            if (!remote.equals(record)) {
                add(
                        Invariant.COMMITTED_RECORDS_NEVER_CHANGE,
                        "broker " + broker + " has " + record + ", not " + remote);
            }
        }
    }

    private void add(Invariant invariant, String details) {
        violations.add(invariant, "%s-%d: %s", topic, index, details);
    }
}
