package io.millrace.storage.inspect;

import io.millrace.storage.check.BatchOrder;
import io.millrace.storage.check.OpenTransactions;
import io.millrace.storage.check.ProblemReport;
import io.millrace.storage.check.SegmentCheck;
import io.millrace.storage.check.SegmentCheck.SegmentRules;
import io.millrace.storage.check.SegmentFiles;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.inspect.LogInspection.CheckOptions;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.LeaderEpochs;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.recovery.SegmentSwap;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Verifies all files of one log, to which a running broker may be writing. Used once, by one thread. */
final class LogCheck {
    private final Disk disk;
    private final Path log;
    private final LogPaths.@Nullable Known known;
    private final CheckOptions options;
    private final ProblemReport report;
    private int segments;
    private long batches;
    private long bytes;

    LogCheck(Disk disk, Path log, LogPaths.@Nullable Known known, CheckOptions options, ProblemReport report) {
        this.disk = disk;
        this.log = log;
        this.known = known;
        this.options = options;
        this.report = report;
    }

    LogInspection.Extent extent() {
        return new LogInspection.Extent(1, segments, batches, bytes, 0);
    }

    void run() throws IOException {
        List<String> names = disk.list(log);
        NavigableSet<Long> bases = SegmentName.offsetsOf(names, SegmentName.LOG);
        BatchOrder order = new BatchOrder(gapsUpTo(), this::knownEpoch);
        long indexedUpTo = known == null ? -1 : known.point().recoveryPoint().offset();
        OpenTransactions open = new OpenTransactions(gapsUpTo(), indexedUpTo);
        List<Long> replaced = SegmentSwap.inProgress(disk, log);
        for (long base : bases) {
            if (replaced.contains(base)) {
                open.skipUnknown();
            } else {
                checkSegment(base, bases, order, open);
            }
        }
        checkEnds(bases, order);
        if (!bases.isEmpty()) {
            checkTopicId();
        }
        for (String name : names) {
            if (SegmentName.offsetOf(name, SegmentName.SNAPSHOT).isPresent()) {
                checkSnapshot(log.resolve(name));
            } else if (name.equals(LeaderEpochs.FILE)) {
                checkEpochs(log.resolve(name));
            }
        }
    }

    private long gapsUpTo() {
        long compactedTo = known == null ? 0 : known.compactedTo();
        return options.compacted() ? Long.MAX_VALUE : compactedTo;
    }

    private OptionalInt knownEpoch(long offset) {
        return known == null || offset >= known.point().recoveryPoint().offset()
                ? OptionalInt.empty()
                : known.point().epochs().epochAt(offset).map(OptionalInt::of).orElseGet(OptionalInt::empty);
    }

    private void checkSegment(long base, NavigableSet<Long> bases, BatchOrder order, OpenTransactions open)
            throws IOException {
        SegmentFiles files = new SegmentFiles(log, base);
        SegmentRules rules = new SegmentRules(base != bases.last(), options.records());
        SegmentCheck check = new SegmentCheck(disk, files, rules, report);
        try {
            bytes += check.run(order, open);
            batches += check.batches();
            segments++;
        } catch (NoSuchFileException e) {
            // the segment was deleted meanwhile
        }
    }

    private void checkEnds(NavigableSet<Long> bases, BatchOrder order) {
        if (known == null) {
            return;
        }
        Checkpoint.Point point = known.point();
        if (!bases.isEmpty() && bases.first() > point.start().localOffset()) {
            report.problem(
                    log,
                    -1,
                    "the first segment starts at offset " + bases.first() + ", but the log starts at "
                            + point.start().localOffset());
        }
        long end = bases.isEmpty() ? point.start().localOffset() : order.nextOffset();
        if (end >= 0 && end < point.recoveryPoint().offset()) {
            report.problem(
                    log,
                    -1,
                    "the log ends at offset " + end + ", but was on disk up to "
                            + point.recoveryPoint().offset() + ": records are lost");
        }
    }

    private void checkTopicId() throws IOException {
        Path file = log.resolve(PartitionMetadata.NAME);
        if (!disk.exists(file)) {
            report.problem(file, -1, "the file is missing: the broker cannot know which topic the log belongs to");
        } else if (!PartitionMetadata.isValid(disk, log)) {
            report.problem(file, -1, "the file is invalid: it must have two lines, for version and topic id");
        } else if (known != null
                && !PartitionMetadata.read(disk, log)
                        .equals(Optional.of(known.log().topicId()))) {
            report.problem(
                    file,
                    -1,
                    "the topic id differs from that in the checkpoint, "
                            + known.log().topicId());
        }
    }

    private void checkSnapshot(Path file) throws IOException {
        try {
            if (ProducerSnapshot.entries(CheckedFile.readAll(disk, file)).isEmpty()) {
                report.problem(file, -1, "the snapshot is damaged: recovery uses an older one, or reads the batches");
            }
        } catch (NoSuchFileException e) {
            // the snapshot was deleted meanwhile
        }
    }

    private void checkEpochs(Path file) throws IOException {
        String text = Utils.utf8(CheckedFile.readAll(disk, file));
        LeaderEpochs written = LeaderEpochs.ofText(text).orElse(null);
        if (written == null || !written.asText().equals(text)) {
            report.problem(file, -1, "the file is invalid (only Kafka's tools use it)");
        } else if (known != null && !agrees(written.starts(), known.point())) {
            report.problem(
                    file,
                    -1,
                    "the file has the epochs " + written.starts() + ", but the checkpoint has "
                            + known.point().epochs().starts());
        }
    }

    /** Whether the file has the epochs of the checkpoint, and others only behind its recovery point. */
    private static boolean agrees(List<LeaderEpochs.Start> written, Checkpoint.Point point) {
        List<LeaderEpochs.Start> checkpointed = point.epochs().starts();
        return written.size() >= checkpointed.size()
                && written.subList(0, checkpointed.size()).equals(checkpointed)
                && written.subList(checkpointed.size(), written.size()).stream()
                        .allMatch(
                                start -> start.offset() >= point.recoveryPoint().offset());
    }
}
