package io.millrace.insight.activity;

import io.millrace.api.report.DamageRow;
import io.millrace.api.report.VerifyCall;
import io.millrace.api.report.VerifyRow;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.CheckProgress;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Computes the rows about damaged records of this broker, and starts the checks that clients ask for. Safe for any thread. */
public record BrokerDamage(LogStore logs, Replicas replicas) {
    private static final Pattern PLACE = Pattern.compile("([^:]+):(\\d{1,9}):(\\d{1,18})");
    private static final long CHECK_WAIT_MS = 1_000;

    /** Returns the topic in the result of {@link DamageRow#place}. */
    static String topicOf(String place) {
        return parse(place).group(1);
    }

    private static Matcher parse(String place) {
        Matcher parts = PLACE.matcher(place);
        if (!parts.matches()) {
            throw new InvalidRequestException("A place needs a topic, a partition and an offset, with colons.");
        }
        return parts;
    }

    /** Returns the damage that is not repaired. */
    public Stream<DamageRow> rows() {
        return Stream.concat(
                logs.checks().damage().entrySet().stream().flatMap(log -> rows(log.getKey(), log.getValue())),
                replicas.partitions().flatMap(this::lostEnd));
    }

    private Stream<DamageRow> lostEnd(Partition partition) {
        return partition.awaitedOffsets().stream()
                .map(lost -> DamageFindings.ofLostEnd(
                        replicas.brokerId(), partition.id().topicPartition(), lost, partition.awaitedBrokers()));
    }

    private Stream<DamageRow> rows(TopicIdPartition log, List<LogDamage> ranges) {
        Partition partition = replicas.partition(log.topic(), log.partition());
        return partition == null
                ? Stream.empty()
                : ranges.stream()
                        .map(range -> DamageFindings.of(
                                replicas.brokerId(), log.topicPartition(), range, partition.repairState()));
    }

    /** Has a place checked, at the rate that the log store grants clients. Returns the damage of its partition. */
    Stream<DamageRow> suspect(String place) {
        Matcher parts = parse(place);
        Partition partition = replicas.partition(parts.group(1), Integer.parseInt(parts.group(2)));
        PartitionLog log = partition == null ? null : partition.logIfOpen();
        if (log == null) {
            return Stream.empty();
        }
        long offset = Long.parseLong(parts.group(3));
        log.suspect(offset, offset)
                .completeOnTimeout(null, CHECK_WAIT_MS, TimeUnit.MILLISECONDS)
                .join();
        return rows(log.partition(), log.damage());
    }

    /** Starts a check of the logs, or returns its progress. */
    VerifyRow verify(VerifyCall.Request request) {
        CheckProgress progress;
        try {
            progress = logs.checks()
                    .verify(
                            request.id(),
                            Optional.of(request.topic()).filter(topic -> !topic.isEmpty()),
                            request.bytesPerSecond());
        } catch (PolicyViolationException e) {
            return VerifyRow.unchecked(replicas.brokerId(), String.valueOf(e.getMessage()));
        }
        return new VerifyRow(
                replicas.brokerId(),
                progress.logs(),
                progress.finishedLogs(),
                progress.bytes(),
                progress.damagedRanges(),
                progress.rebuiltIndexes(),
                failure(progress),
                progress.unreadableRanges(),
                progress.unreadable());
    }

    private String failure(CheckProgress progress) {
        if (progress.failedLogs() > 0) {
            return "Logs that could not be checked: " + progress.failedLogs() + ". The first is "
                    + progress.firstFailure();
        }
        List<Path> offline = progress.isFinished()
                ? logs.directories().stream()
                        .filter(directory -> !directory.online())
                        .map(LogStore.Directory::path)
                        .toList()
                : List.of();
        return offline.isEmpty() ? "" : "The log directory " + offline.getFirst() + " is offline";
    }
}
