package io.millrace.standby.simulation;

import com.google.common.collect.Maps;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.machine.Descriptions;
import io.millrace.standby.machine.GroupProgress;
import io.millrace.standby.machine.SavedCut;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/** A cluster with real metadata, and with models of its logs and coordinators. */
final class ModelCluster {
    final String name;
    final String id;
    final SimulatedPair pair;
    final ModelDirector director = new ModelDirector(this);

    /** The groups that have members. */
    final Set<String> running = new TreeSet<>();

    /** The topics whose last copied record the primary lacks. */
    final Set<String> diverged = new TreeSet<>();

    ModelDisk disk = new ModelDisk();
    boolean isUp = true;

    ModelCluster(String name, SimulatedPair pair, int featureLevel) {
        Uuid clusterId = pair.newUuid();
        this.name = name;
        this.id = clusterId.toString();
        this.pair = pair;
        var broker = new BrokerRegistration(
                0, pair.newUuid(), 0, List.of(), null, FeatureLevelRange.KNOWN, List.of(), BrokerState.UNFENCED);
        for (MetadataCommand command : List.of(
                new MetadataCommand.CreateCluster(clusterId, featureLevel),
                new MetadataCommand.RegisterBroker(broker))) {
            disk.image = CommandProcessor.apply(disk.image, command).image();
        }
    }

    ModelCluster other() {
        return pair.east == this ? pair.west : pair.east;
    }

    ClusterImage image() {
        return disk.image;
    }

    PairRole role() {
        return StandbyMarks.role(image(), other().id);
    }

    Optional<StandbyLink> link() {
        return StandbyMarks.link(image());
    }

    CopyMark mark(String topic) {
        return StandbyMarks.of(image(), topic);
    }

    ModelLog log(TopicPartition partition) {
        return Objects.requireNonNull(disk.logs.get(partition), partition::toString);
    }

    boolean hasSetting(String topic, String key, String value) {
        return value.equals(image().configs(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .get(key));
    }

    /** Applies a command in the encoding of the cluster's feature level, and throws its refusal. */
    void apply(MetadataCommand command) {
        ClusterImage before = image();
        MetadataLog.Applied applied = CommandProcessor.apply(
                before, CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command, before.featureLevel()))));
        if (applied.result() instanceof CommandResult.Refused refused) {
            throw refused.error().exception(refused.message());
        }
        disk.image = applied.image();
        for (String topic : new TreeSet<>(applied.delta().topics())) {
            image().topic(topic).ifPresentOrElse(present -> update(before, present), () -> forget(topic));
        }
        director.imageChanged();
        if (command instanceof MetadataCommand.ChangeStandby) {
            pair.checks.roleChanged(this, before);
        }
    }

    private void update(ClusterImage before, TopicImage topic) {
        CopyMark mark = mark(topic.name());
        boolean rewinds =
                !mark.rewind().equals(StandbyMarks.of(before, topic.name()).rewind());
        disk.origins.putIfAbsent(topic.name(), topic.id().toString());
        if (rewinds && mark.isCopy()) {
            disk.origins.put(topic.name(), pair.originOf(mark.sourceId()));
            pair.noteCopy(topic.id().toString(), mark.sourceId());
            diverged.remove(topic.name());
        }
        for (int index = 0; index < topic.partitions().size(); index++) {
            var partition = new TopicPartition(topic.name(), index);
            ModelLog log = disk.logs.computeIfAbsent(partition, _ -> new ModelLog());
            if (rewinds) {
                long offset = mark.rewind().offsets().get(index);
                pair.checks.truncating(this, partition, offset);
                log.truncate(offset);
            }
        }
    }

    private void forget(String topic) {
        Predicate<TopicPartition> isGone = partition -> partition.topic().equals(topic);
        disk.logs.keySet().removeIf(isGone);
        disk.origins.remove(topic);
        diverged.remove(topic);
        disk.groups.values().forEach(positions -> positions.keySet().removeIf(isGone));
        disk.pendingOffsets.values().removeIf(offset -> isGone.test(offset.partition()));
        disk.transactions.replaceAll((_, each) -> new ModelDisk.Transaction(
                each.partitions().stream().filter(isGone.negate()).toList(), each.outcome()));
        keepSaved(isGone.negate());
    }

    void keepSaved(Predicate<TopicPartition> isKept) {
        Map<TopicPartition, SavedCut.Point> points = Map.copyOf(Maps.filterKeys(disk.saved.points(), isKept::test));
        disk.saved = points.isEmpty() ? SavedCut.NONE : new SavedCut(points, disk.saved.timeMs());
    }

    void createTopic(String topic, int partitions, Map<String, String> configs) {
        apply(newTopic(topic, partitions, configs));
    }

    MetadataCommand.CreateTopic newTopic(String topic, int partitions, Map<String, String> configs) {
        return new MetadataCommand.CreateTopic(
                topic, pair.newUuid(), Collections.nCopies(partitions, List.of(0)), configs);
    }

    void addPartitions(String topic, int count) {
        TopicImage present = image().topic(topic).orElseThrow();
        int first = present.partitions().size();
        apply(new MetadataCommand.CreatePartitions(
                present.id(), first, Collections.nCopies(count - first, List.of(0)), false));
    }

    void deleteTopic(String topic) {
        apply(new MetadataCommand.DeleteTopic(image().topic(topic).orElseThrow().id()));
    }

    void configure(String topic, Map<String, String> values) {
        apply(new MetadataCommand.ChangeConfigs(List.of(new MetadataCommand.ConfigChange(
                new ConfigResource(ConfigResource.Type.TOPIC, topic), values, List.of()))));
    }

    /** Returns false if the partition is read-only. An old producer has added it to its transaction nevertheless. */
    boolean write(TopicPartition partition, long transaction) {
        if (transaction != ModelLog.NO_TRANSACTION) {
            ModelDisk.Transaction before =
                    disk.transactions.getOrDefault(transaction, new ModelDisk.Transaction(List.of(), Optional.empty()));
            disk.transactions.put(
                    transaction,
                    new ModelDisk.Transaction(
                            Stream.concat(before.partitions().stream(), Stream.of(partition))
                                    .distinct()
                                    .toList(),
                            Optional.empty()));
        }
        if (mark(partition.topic()).isReadOnly()) {
            return false;
        }
        var entry = new ModelLog.Entry(pair.nextId(), ModelLog.Type.RECORD, transaction);
        log(partition).entries.add(entry);
        pair.checks.written(this, partition, entry);
        return true;
    }

    /** Returns false if the cluster refuses the offset. */
    boolean sendOffset(long transaction, ModelDisk.PendingOffset offset) {
        boolean isAccepted = ReadOnly.group(
                        image(), offset.group(), offset.partition().topic())
                .isEmpty();
        if (isAccepted) {
            disk.transactions.putIfAbsent(transaction, new ModelDisk.Transaction(List.of(), Optional.empty()));
            disk.pendingOffsets.put(transaction, offset);
        }
        return isAccepted;
    }

    boolean isOngoing(long transaction) {
        return Optional.ofNullable(disk.transactions.get(transaction))
                .filter(each -> each.outcome().isEmpty())
                .isPresent();
    }

    /** Decides a transaction, and returns false if the cluster refuses that. The markers follow later. */
    boolean end(long transaction, ModelLog.Type outcome) {
        if (!isOngoing(transaction)) {
            return false;
        }
        List<TopicPartition> partitions =
                Objects.requireNonNull(disk.transactions.get(transaction)).partitions();
        if (outcome == ModelLog.Type.COMMIT) {
            boolean hasRefusedOffset = Optional.ofNullable(disk.pendingOffsets.get(transaction))
                    .filter(offset -> pair.bug != PairBug.COMMIT_IGNORES_PENDING_OFFSETS
                            && ReadOnly.refusesCommits(
                                    image(), offset.group(), offset.partition().topic()))
                    .isPresent();
            if (pair.bug != PairBug.PRODUCERS_ARE_NOT_FENCED
                    && (hasRefusedOffset
                            || partitions.stream()
                                    .anyMatch(partition -> ReadOnly.refusesCommits(image(), partition.topic())))) {
                return false;
            }
            pair.checks.committed(this, transaction);
        }
        Optional.ofNullable(disk.pendingOffsets.remove(transaction))
                .filter(_ -> outcome == ModelLog.Type.COMMIT)
                .ifPresent(offset -> {
                    disk.groups
                            .computeIfAbsent(offset.group(), _ -> new HashMap<>())
                            .put(offset.partition(), offset.position());
                    pair.checks.offsetCommitted(this, offset.group(), offset.partition());
                });
        disk.transactions.put(transaction, new ModelDisk.Transaction(partitions, Optional.of(outcome)));
        return true;
    }

    /** Writes up to so many markers of each decided transaction. */
    void writeMarkers(int count) {
        for (var each : new TreeMap<>(disk.transactions).entrySet()) {
            List<TopicPartition> partitions = each.getValue().partitions();
            each.getValue().outcome().ifPresent(outcome -> {
                partitions.stream().limit(count).forEach(partition -> writeMarker(partition, each.getKey(), outcome));
                disk.transactions.compute(
                        each.getKey(),
                        (_, _) -> partitions.size() <= count
                                ? null
                                : new ModelDisk.Transaction(
                                        partitions.subList(count, partitions.size()), Optional.of(outcome)));
            });
        }
    }

    void writeMarker(TopicPartition partition, long transaction, ModelLog.Type outcome) {
        boolean isOpen = pair.bug == PairBug.HELD_LOG_TAKES_ALL_MARKERS
                || log(partition).open().containsKey(transaction);
        if (mark(partition.topic()).takesMarker(isOpen)) {
            log(partition).entries.add(new ModelLog.Entry(pair.nextId(), outcome, transaction));
        }
    }

    /** Fetches from the primary as a leader does, which first compares the counts and its last record. */
    void copyRecords(TopicPartition partition, int count) {
        CopyMark mark = mark(partition.topic());
        ModelLog source = other().disk.logs.get(partition);
        if (mark.role() != CopyMark.Role.COPY
                || link().filter(StandbyLink::copies).isEmpty()
                || !pair.reaches(this)
                || source == null
                || StandbyMarks.progress(image(), other().id).isAheadOf(Descriptions.count(other().image(), id))
                || image().state().has(StateParts.COPY_STOPS, partition)
                || !other().image()
                        .topic(partition.topic())
                        .orElseThrow()
                        .id()
                        .toString()
                        .equals(mark.sourceId())) {
            return;
        }
        ModelLog own = log(partition);
        int end = (int) own.end();
        if (source.end() < end || (end > 0 && !source.entries.get(end - 1).equals(own.entries.getLast()))) {
            diverged.add(partition.topic());
        } else if (source.end() > end) {
            own.entries.addAll(source.entries.subList(end, (int) Math.min(source.end(), (long) end + count)));
            director.recordsArrived();
        }
    }

    void copyAllRecords() {
        List.copyOf(disk.logs.keySet()).forEach(partition -> copyRecords(partition, Integer.MAX_VALUE));
    }

    /** Compacts or uploads a partition as far as it may. */
    void cleanUp(TopicPartition partition) {
        TopicImage topic = image().topic(partition.topic()).orElseThrow();
        List<Long> limits = StandbyMarks.cleanupLimits(image(), topic.name());
        int index = partition.partition();
        long limit = index < limits.size() ? limits.get(index) : 0;
        long end = Math.min(log(partition).stable(), mark(topic.name()).isCopy() ? limit : Long.MAX_VALUE);
        if (hasSetting(topic.name(), TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT)) {
            log(partition).compactedEnd = Math.max(log(partition).compactedEnd, end);
        }
        image().remote()
                .topic(topic.id())
                .filter(_ -> end > 0)
                .ifPresent(remote -> apply(new MetadataCommand.CommitRemoteLogs(
                        0,
                        List.of(new MetadataCommand.RemoteLogChange(
                                topic.id(),
                                index,
                                topic.partitions().get(index).leaderEpoch(),
                                remote.versionOf(index),
                                new RemoteLog("manifest", 0, end, 0, 1, 0, 1, 0, RemoteLog.NONE.oldest()))))));
    }

    /** Returns false if the cluster refuses the commit of a consumer. */
    boolean commit(String group, TopicPartition partition, GroupProgress.Position position) {
        boolean isAccepted = ((pair.bug == PairBug.FORMER_PRIMARY_TAKES_OFFSETS
                                && !mark(partition.topic()).isCopy())
                        || (pair.bug == PairBug.STANDBY_TAKES_OFFSETS
                                && mark(partition.topic()).isCopy())
                        || ReadOnly.group(image(), group, partition.topic()).isEmpty())
                && move(group, partition, position);
        if (isAccepted) {
            pair.checks.offsetCommitted(this, group, partition);
        }
        return isAccepted;
    }

    /** Moves a group as the reset of a queue does, or a commit below feature level 12. */
    boolean move(String group, TopicPartition partition, GroupProgress.Position position) {
        boolean isAccepted = !ReadOnly.refusesOffsets(image(), group, partition.topic());
        if (isAccepted) {
            disk.groups.computeIfAbsent(group, _ -> new HashMap<>()).put(partition, position);
        }
        return isAccepted;
    }

    /** Returns false if the cluster refuses a client's deletion of the group. */
    boolean deleteGroup(String group) {
        List<String> topics = disk.groups.getOrDefault(group, Map.of()).keySet().stream()
                .filter(_ -> pair.bug != PairBug.FORMER_PRIMARY_DELETES_GROUPS)
                .map(TopicPartition::topic)
                .toList();
        boolean isAccepted = ReadOnly.groupDeletion(image(), group, topics).isEmpty();
        if (isAccepted) {
            disk.groups.remove(group);
        }
        return isAccepted;
    }

    void deleteIfUnused(String group) {
        if (!running.contains(group)) {
            disk.groups.remove(group, Map.of());
        }
    }

    void crash() {
        isUp = false;
        running.clear();
        diverged.clear();
        director.stop();
    }

    void start() {
        isUp = true;
        director.imageChanged();
    }

    @Override
    public String toString() {
        return name;
    }
}
