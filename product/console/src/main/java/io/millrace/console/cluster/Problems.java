package io.millrace.console.cluster;

import io.millrace.broker.activity.ActivityRows.DiskRow;
import io.millrace.broker.activity.DamageRow;
import io.millrace.broker.activity.PartitionStates;
import io.millrace.broker.activity.RepairRow;
import io.millrace.broker.tiering.StoreFinding;
import io.millrace.broker.tiering.StoreRow;
import io.millrace.console.view.JsonObject;
import io.millrace.console.view.ProblemNote;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Finds what is wrong in the cluster, and says in plain words what to do. */
final class Problems {
    private static final int NAMED_MAX = 3;
    private static final int DAMAGE_MAX = 10;
    private static final double FULL_SHARE = 0.9;
    private static final int PERCENT = 100;
    private static final long FULL_SOON_SECONDS = 86_400;
    private static final long TREND_SECONDS_MIN = 600;

    private final List<JsonObject> found = new ArrayList<>();

    private Problems() {}

    static List<JsonObject> find(
            List<BrokerRegistration> brokers,
            List<TopicImage> topics,
            List<DiskRow> directories,
            List<RepairRow> repairs,
            List<DamageRow> damage,
            List<StoreRow> stores) {
        Problems problems = new Problems();
        problems.checkBrokers(brokers);
        problems.checkPartitions(topics);
        directories.forEach(problems::check);
        problems.checkRecords(damage);
        StoreFinding.of(stores)
                .forEach(found -> problems.add(found.isError() ? "error" : "warning", found.text(), found.action()));
        repairs.stream()
                .filter(row -> !row.kind().equals(RepairRow.HINT))
                .forEach(row -> problems.add("warning", row.finding(), row.action()));
        return problems.found;
    }

    private void add(String level, String title, String action) {
        found.add(ProblemNote.of(level, title, action));
    }

    private void checkRecords(List<DamageRow> damage) {
        damage.stream()
                .sorted(Comparator.comparing(DamageRow::repairsItself))
                .limit(DAMAGE_MAX)
                .forEach(row -> add(
                        row.repairsItself() ? "warning" : "error",
                        row.finding().replaceFirst("\\.$", ""),
                        row.action()));
        if (damage.size() > DAMAGE_MAX) {
            add(
                    "warning",
                    (damage.size() - DAMAGE_MAX) + " more ranges are damaged",
                    "'millrace cluster verify' lists all.");
        }
    }

    private void checkBrokers(List<BrokerRegistration> brokers) {
        for (BrokerRegistration broker : brokers) {
            if (broker.fenced()) {
                add(
                        "error",
                        "Broker " + broker.id() + " is down",
                        "Start it again. If it is lost for good, remove it from the cluster.");
            }
        }
    }

    private void checkPartitions(List<TopicImage> topics) {
        List<TopicPartition> withoutLeader = new ArrayList<>();
        List<TopicPartition> underReplicated = new ArrayList<>();
        for (TopicImage topic : topics) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                PartitionImage partition = topic.partitions().get(index);
                if (!partition.hasLeader()) {
                    withoutLeader.add(new TopicPartition(topic.name(), index));
                } else if (PartitionStates.isUnderReplicated(partition)) {
                    underReplicated.add(new TopicPartition(topic.name(), index));
                }
            }
        }
        Set<String> internalTopics = topics.stream()
                .filter(InternalTopics::contains)
                .map(TopicImage::name)
                .collect(Collectors.toSet());
        if (!withoutLeader.isEmpty()) {
            add(
                    "error",
                    named(withoutLeader, internalTopics) + " cannot be read or written",
                    "None of their in-sync replicas is running. Start the brokers that are down, or replace their"
                            + " disks.");
        }
        if (!underReplicated.isEmpty()) {
            add(
                    "warning",
                    named(underReplicated, internalTopics) + " " + (underReplicated.size() == 1 ? "is" : "are")
                            + " under-replicated",
                    "A replica is not in sync. This is normal for some minutes after a broker was down. If it stays, look for a slow disk or"
                            + " network.");
        }
    }

    /** Counts the partitions of internal topics separately, as the figures of the overview do. */
    static String named(List<TopicPartition> partitions, Set<String> internalTopics) {
        if (partitions.size() == 1) {
            return "Partition " + partitions.getFirst();
        }
        Map<Boolean, List<TopicPartition>> internal =
                partitions.stream().collect(Collectors.partitioningBy(id -> internalTopics.contains(id.topic())));
        return Stream.of(false, true)
                .flatMap(kind -> counted(internal.getOrDefault(kind, List.of()), kind ? " internal" : "").stream())
                .collect(Collectors.joining(" and "));
    }

    private static Optional<String> counted(List<TopicPartition> partitions, String kind) {
        int count = partitions.size();
        String names = partitions.stream().limit(NAMED_MAX).map(String::valueOf).collect(Collectors.joining(", "));
        return count == 0
                ? Optional.empty()
                : Optional.of(count
                        + kind
                        + (count == 1 ? " partition (" : " partitions (")
                        + names
                        + (count > NAMED_MAX ? ", …)" : ")"));
    }

    private void check(DiskRow dir) {
        String place = dir.directory() + " of broker " + dir.broker();
        if (!dir.online()) {
            add(
                    "error",
                    "The disk with " + place + " has failed",
                    "The log of the broker names the cause. Replace or mount the disk, then restart the broker.");
        } else if (dir.full()) {
            add(
                    "error",
                    "The disk with " + place + " is full, so its replicas accept no records",
                    "Free space, add a log directory, or shorten the retention of large topics.");
        } else if (dir.observedSeconds() >= TREND_SECONDS_MIN
                && dir.fullInSeconds() >= 0
                && dir.fullInSeconds() < FULL_SOON_SECONDS) {
            add(
                    "warning",
                    "At its present rate, the disk with " + place + " is full within "
                            + (TimeUnit.SECONDS.toHours(dir.fullInSeconds()) + 1) + " h",
                    "Add space, or shorten the retention of the topics that grow fastest.");
        } else if (dir.totalBytes() > 0 && dir.usableBytes() < (1 - FULL_SHARE) * dir.totalBytes()) {
            long used = PERCENT - PERCENT * dir.usableBytes() / dir.totalBytes();
            add(
                    "warning",
                    "The disk with " + place + " is " + used + " % full",
                    "Add space, or shorten the retention of large topics.");
        }
    }
}
