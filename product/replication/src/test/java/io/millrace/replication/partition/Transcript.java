package io.millrace.replication.partition;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.PartitionImage;
import io.millrace.replication.TranscriptLog;
import io.millrace.replication.comparison.FollowerLog;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.comparison.Verdict;
import io.millrace.replication.partition.PartitionEffect.Acknowledge;
import io.millrace.replication.partition.PartitionEffect.AnnounceChange;
import io.millrace.replication.partition.PartitionEffect.AnnounceLogEnd;
import io.millrace.replication.partition.PartitionEffect.ApplyVerdict;
import io.millrace.replication.partition.PartitionEffect.CatchUpWithRemote;
import io.millrace.replication.partition.PartitionEffect.Commit;
import io.millrace.replication.partition.PartitionEffect.CompleteDeletion;
import io.millrace.replication.partition.PartitionEffect.ConfirmQueueWritten;
import io.millrace.replication.partition.PartitionEffect.EndWaits;
import io.millrace.replication.partition.PartitionEffect.Fail;
import io.millrace.replication.partition.PartitionEffect.FailDeletion;
import io.millrace.replication.partition.PartitionEffect.Fence;
import io.millrace.replication.partition.PartitionEffect.ForgetLostEnd;
import io.millrace.replication.partition.PartitionEffect.OpenLog;
import io.millrace.replication.partition.PartitionEffect.ProposeInSync;
import io.millrace.replication.partition.PartitionEffect.Refuse;
import io.millrace.replication.partition.PartitionEffect.Reject;
import io.millrace.replication.partition.PartitionEffect.StartComparison;
import io.millrace.replication.partition.PartitionEffect.WarnOfLostRecords;
import io.millrace.replication.partition.PartitionEffect.Write;
import io.millrace.replication.partition.PartitionEvent.AppendRequested;
import io.millrace.replication.partition.PartitionEvent.AppendWritten;
import io.millrace.replication.partition.PartitionEvent.AppendsPaused;
import io.millrace.replication.partition.PartitionEvent.AppendsResumed;
import io.millrace.replication.partition.PartitionEvent.ComparisonChecked;
import io.millrace.replication.partition.PartitionEvent.ComparisonForced;
import io.millrace.replication.partition.PartitionEvent.ContactNoted;
import io.millrace.replication.partition.PartitionEvent.CopyStarted;
import io.millrace.replication.partition.PartitionEvent.FollowerFetched;
import io.millrace.replication.partition.PartitionEvent.FollowerReported;
import io.millrace.replication.partition.PartitionEvent.FoundOnDisk;
import io.millrace.replication.partition.PartitionEvent.ImageChanged;
import io.millrace.replication.partition.PartitionEvent.InSyncChecked;
import io.millrace.replication.partition.PartitionEvent.InSyncRejected;
import io.millrace.replication.partition.PartitionEvent.LeaderCommitted;
import io.millrace.replication.partition.PartitionEvent.LeaderHighWatermark;
import io.millrace.replication.partition.PartitionEvent.LogDurable;
import io.millrace.replication.partition.PartitionEvent.LogGrew;
import io.millrace.replication.partition.PartitionEvent.LogOpenFailed;
import io.millrace.replication.partition.PartitionEvent.LogOpened;
import io.millrace.replication.partition.PartitionEvent.LogStartAdvanced;
import io.millrace.replication.partition.PartitionEvent.LogStartAdvancing;
import io.millrace.replication.partition.PartitionEvent.LogTruncated;
import io.millrace.replication.partition.PartitionEvent.MissedMarkersAttempted;
import io.millrace.replication.partition.PartitionEvent.QueueWritten;
import io.millrace.replication.partition.PartitionEvent.RecordsDeleted;
import io.millrace.replication.partition.PartitionEvent.StopRequested;
import io.millrace.replication.partition.PartitionEvent.TimeoutsChecked;
import io.millrace.replication.partition.PartitionEvent.TruncationEnded;
import io.millrace.replication.partition.PartitionEvent.TruncationRequested;
import io.millrace.replication.partition.PartitionEvent.UrgentAppendRequested;
import io.millrace.replication.partition.PartitionEvent.VerdictApplied;
import io.millrace.replication.partition.PartitionRole.DelayedDeletion;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogPosition;
import io.millrace.system.transcript.TranscriptLine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Drives the state machine of broker 1 with lines of text, and describes its effects. {@code README.txt} among the transcripts
 * explains the lines.
 */
final class Transcript {
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0, "t");
    private static final int BROKER = 1;
    private static final long BROKER_EPOCH = 1;
    private static final long LAG_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Map<Integer, BrokerRegistration> brokers =
            IntStream.rangeClosed(1, 3).boxed().collect(Collectors.toMap(id -> id, id -> broker(id, false)));
    private final Set<Integer> demoted = new HashSet<>();
    private final List<Append> unwritten = new ArrayList<>();
    private final List<Deletion> deletions = new ArrayList<>();
    private final List<String> output = new ArrayList<>();

    private @Nullable PartitionStateMachine machine;
    private PartitionImage image = new PartitionImage(List.of(1, 2, 3), List.of(1, 2, 3), BROKER, 0, 0);
    private int minInSync;
    private boolean uncleanElections;
    private boolean showsAll;
    private TranscriptLog log = new TranscriptLog();
    private long nowNanos;
    private long lastRoundNanos;
    private String describedRole = "";
    private @Nullable ApplyVerdict verdict;

    /** The rejection of the last proposal or handover. */
    private @Nullable InSyncRejected rejection;

    private static final class Append extends PartitionAppend {
        private final String name;
        private final int records;
        private final int baseOffset;
        private final long deadlineNanos;

        Append(TranscriptLine line, Origin origin, short acks, int leaderEpoch, long nowNanos) {
            super(ByteBuffer.allocate(0), origin, acks, leaderEpoch);
            this.name = line.argument();
            this.records = line.number("records", 1);
            this.baseOffset = line.number(origin == Origin.REPLICATION ? "offset" : "retry-of", -1);
            this.deadlineNanos = nowNanos + TIMEOUT_NANOS;
        }

        boolean isRetry() {
            return origin() == Origin.CLIENT && baseOffset >= 0;
        }

        @Override
        protected boolean fits(long logEndOffset) {
            return baseOffset <= logEndOffset;
        }

        @Override
        protected boolean isLate(long nowNanos) {
            return nowNanos >= deadlineNanos;
        }

        @Override
        protected void bufferFree() {}

        @Override
        protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
            throw new AssertionError("the state machine must leave the completion to its effects");
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static final class Deletion implements DelayedDeletion {
        private final long offset;
        private boolean abandoned;

        Deletion(long offset) {
            this.offset = offset;
        }

        @Override
        public long offset() {
            return offset;
        }

        @Override
        public boolean isAbandoned() {
            return abandoned;
        }

        @Override
        public void complete(long lowWatermark) {
            throw new AssertionError("the state machine must leave the completion to its effects");
        }

        @Override
        public void fail(Errors error) {
            complete(-1);
        }
    }

    /** Returns the effects of a line. */
    List<String> run(TranscriptLine line) {
        output.clear();
        apply(line);
        return List.copyOf(output);
    }

    private void apply(TranscriptLine line) {
        int epoch = image.leaderEpoch();
        switch (line.command()) {
            case "start" -> start(line, false);
            case "restart" -> start(line, true);
            case "image" -> step(new ImageChanged(nextImage(line), minInSync));
            case "configure" -> configure(line);
            case "unregister" -> brokers.remove(line.number());
            case "fence" -> brokers.put(line.number(), broker(line.number(), true));
            case "unfence" -> brokers.put(line.number(), broker(line.number(), false));
            case "demote" -> demoted.add(line.number());
            case "promote" -> demoted.remove(line.number());
            case "rack" -> {
                int id = line.number();
                String rack = line.text("name", "");
                brokers.put(id, new BrokerRegistration(id, Uuid.ONE_UUID, BROKER_EPOCH, List.of(), rack, false));
            }
            case "stop" -> step(new StopRequested(Errors.valueOf(line.argument())));
            case "open" -> open(line);
            case "open-fails" -> step(new LogOpenFailed(Errors.KAFKA_STORAGE_ERROR));
            case "produce" -> step(new AppendRequested(produced(line)));
            case "urgent" -> step(new UrgentAppendRequested(produced(line)));
            case "replicate" -> step(new AppendRequested(replicated(line)));
            case "pause" -> step(new AppendsPaused());
            case "markers-written" -> step(new MissedMarkersAttempted(true));
            case "markers-failed" -> step(new MissedMarkersAttempted(false));
            case "resume" -> step(new AppendsResumed());
            case "write" -> write();
            case "flush" -> step(new LogDurable(log.end()));
            case "queue-written" -> step(new QueueWritten());
            case "fetch" -> fetch(line);
            case "leader" -> leaderResponds(line);
            case "contact" -> step(new ContactNoted(line.number("epoch", epoch), !line.flag("lost", false)));
            case "wait" -> waitSeconds(line.number());
            case "idle" -> idleSeconds(line.number());
            case "controller-rejects" -> controllerRejects(line);
            case "truncate" -> step(new TruncationRequested(line.number("epoch", epoch)));
            case "truncated" -> truncated(line);
            case "reopened" -> endLogAt(line.number());
            case "lose-end" -> log.lostEnd = line.number();
            case "copy-started" -> step(new CopyStarted());
            case "delete-before" -> deleteBefore(line.number());
            case "abandon-deletions" -> deletions.forEach(deletion -> deletion.abandoned = true);
            case "follow-start" -> advanceStart(line.number());
            case "move-start" -> moveStart(line.number());
            case "flush-start" -> step(new LogStartAdvanced());
            case "report" -> report(line);
            case "force" -> step(new ComparisonForced());
            case "applied" -> applied(line.flag("succeeded", true));
            case "show-all" -> showsAll = true;
            default -> output.add(query(line).toString());
        }
    }

    private Object query(TranscriptLine line) {
        return switch (line.command()) {
            case "consume" -> consume(line.number("epoch", -1));
            case "awaits" ->
                machine()
                        .isAwaiting(line.number(), line.number("epoch", image.leaderEpoch()), line.number("offset", 0));
            case "has-fetched" -> machine().hasFetched(line.number());
            case "followers-with" -> machine().followersWith(line.number());
            case "needs-checks" -> machine().needsChecks();
            case "durable-start" -> machine().durableLogStart();
            case "continuous" -> machine().isLogContinuous();
            case "promised-end" -> machine().logSummary().promisedEnd();
            case "status" -> describeStatus(machine().status());
            default -> throw line.unknownCommand();
        };
    }

    private static BrokerRegistration broker(int id, boolean fenced) {
        return new BrokerRegistration(id, Uuid.ONE_UUID, BROKER_EPOCH, List.of(), null, fenced);
    }

    private PartitionImage nextImage(TranscriptLine line) {
        image = new PartitionImage(
                line.ids("replicas", image.replicas()),
                line.ids("isr", image.inSync()),
                line.number("leader", image.leader()),
                line.number("epoch", image.leaderEpoch()),
                image.partitionEpoch() + 1,
                new PartitionImage.Recovery(line.ids("eligible", List.of()), List.of(), line.flag("recovering", false)),
                PartitionImage.Reassignment.NONE,
                List.of());
        return image;
    }

    private void start(TranscriptLine line, boolean foundOnDisk) {
        minInSync = line.number("min-isr", 2);
        machine = new PartitionStateMachine(ID, new LeaderAndEpoch(BROKER, nextImage(line)), minInSync);
        unwritten.clear();
        uncleanElections = false;
        describedRole = "";
        if (foundOnDisk) {
            step(new FoundOnDisk());
        }
        describeRole();
    }

    private void configure(TranscriptLine line) {
        minInSync = line.number("min-isr", minInSync);
        uncleanElections = line.flag("unclean", uncleanElections);
        step(new ImageChanged(image, minInSync));
    }

    private void open(TranscriptLine line) {
        log = TranscriptLog.of(line);
        step(new LogDurable(log.end()));
        step(new LogOpened(log));
    }

    private Append produced(TranscriptLine line) {
        return new Append(line, Origin.CLIENT, (short) line.number("acks", -1), -1, nowNanos);
    }

    private Append replicated(TranscriptLine line) {
        int epoch = line.number("epoch", image.leaderEpoch());
        return new Append(line, Origin.REPLICATION, PartitionAppend.ACKS_LEADER, epoch, nowNanos);
    }

    private void write() {
        List<Append> appends = List.copyOf(unwritten);
        unwritten.clear();
        for (Append append : appends) {
            if (append.isRetry()) {
                long base = append.baseOffset;
                append.onOutcome(new AppendOutcome.Duplicate(base, -1, base + append.records));
                continue;
            }
            long base = log.end().offset();
            log.append(append.records, append.leaderEpoch());
            step(new LogGrew(log.end()));
            append.onOutcome(new AppendOutcome.Appended(base, -1, log.end()));
        }
    }

    private void fetch(TranscriptLine line) {
        int offset = line.number("offset", 0);
        var position = new FollowerPosition(
                line.number("epoch", image.leaderEpoch()),
                line.number("start", 0),
                offset,
                line.number("durable", offset));
        boolean mayJoin =
                Objects.requireNonNull(brokers.get(line.number())).active() && !demoted.contains(line.number());
        step(new FollowerFetched(new FollowerFetch(line.number(), BROKER_EPOCH, position, mayJoin), nowNanos));
        if (line.flag("check", true)) {
            checkInSync();
        }
    }

    private void checkInSync() {
        step(new InSyncChecked(nowNanos, lastRoundNanos, _ -> LAG_MAX_NANOS, brokers, demoted));
    }

    private void controllerRejects(TranscriptLine line) {
        InSyncRejected last = Objects.requireNonNull(rejection);
        step(new InSyncRejected(
                line.number("epoch", last.leaderEpoch()), line.number("partition-epoch", last.partitionEpoch())));
    }

    private void leaderResponds(TranscriptLine line) {
        int epoch = line.number("epoch", image.leaderEpoch());
        int highWatermark = line.number("high-watermark", 0);
        step(new LeaderCommitted(epoch, new PartitionRole.CommittedRange(line.number("start", 0), highWatermark)));
        step(new LeaderHighWatermark(epoch, highWatermark));
    }

    private void waitSeconds(int seconds) {
        lastRoundNanos = nowNanos;
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        step(new TimeoutsChecked(nowNanos));
        checkInSync();
        checkComparison();
    }

    private void idleSeconds(int seconds) {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        lastRoundNanos = nowNanos;
    }

    private void truncated(TranscriptLine line) {
        if (line.flag("empty", false)) {
            log.restartAt(line.number());
        }
        endLogAt(line.number());
        step(new TruncationEnded());
    }

    private void endLogAt(long offset) {
        log.endAt(offset);
        step(new LogTruncated(log.end()));
    }

    private void moveStart(long offset) {
        step(new LogStartAdvancing());
        log.startOffset = offset;
    }

    private void advanceStart(long offset) {
        moveStart(offset);
        step(new LogStartAdvanced());
    }

    private void deleteBefore(long offset) {
        advanceStart(offset);
        var deletion = new Deletion(offset);
        deletions.add(deletion);
        step(new RecordsDeleted(offset, deletion));
    }

    private void report(TranscriptLine line) {
        var follower = new FollowerLog(line.number(), BROKER_EPOCH, LogSummary.of(TranscriptLog.of(line), -1));
        step(new FollowerReported(line.number("epoch", image.leaderEpoch()), follower, brokers, uncleanElections));
        checkComparison();
    }

    private void checkComparison() {
        step(new ComparisonChecked(nowNanos, TIMEOUT_NANOS, brokers, uncleanElections));
        if (!machine().awaitedBrokers().isEmpty()) {
            output.add("awaits the brokers " + machine().awaitedBrokers());
        }
    }

    private void applied(boolean succeeded) {
        ApplyVerdict last = Objects.requireNonNull(verdict);
        int epoch = last.image().leaderEpoch();
        if (succeeded && last.verdict() instanceof Verdict.SkipLostEnd) {
            step(new TruncationRequested(epoch));
            log.endAt(Math.max(log.lostEnd, log.end().offset()));
            step(new LogGrew(log.end()));
            step(new LogDurable(log.end()));
            step(new TruncationEnded());
        }
        if (succeeded) {
            log.lostEnd = -1;
        }
        step(new VerdictApplied(epoch, last.verdict(), succeeded));
    }

    private String consume(int leaderEpoch) {
        Errors error = machine().status().checkReplica(leaderEpoch);
        return error == Errors.NONE ? "reads up to " + machine().highWatermark().offset() : error.name();
    }

    private static String describeStatus(PartitionStatus status) {
        var text = new StringJoiner(", ");
        text.add("epoch " + status.leaderAndEpoch().leaderEpoch()
                + (status.logOpen() && status.epochStartOffset() >= 0
                        ? " from offset " + status.epochStartOffset()
                        : ""));
        text.add(status.logOpen() ? "log open" : "log not open");
        text.add(status.logConfirmed() ? "confirmed" : "not confirmed");
        if (status.appendsPaused()) {
            text.add("appends paused");
        }
        return text.toString();
    }

    private PartitionStateMachine machine() {
        return Objects.requireNonNull(machine, "a transcript begins with 'start' or 'restart'");
    }

    private void step(PartitionEvent event) {
        List<PartitionEffect> effects = machine().step(event);
        describeRole();
        for (PartitionEffect effect : effects) {
            execute(effect);
            if (showsAll || !isRoutine(effect)) {
                output.add(describe(effect));
            }
        }
    }

    private void describeRole() {
        String role = machine().status().role().getClass().getSimpleName();
        if (!role.equals(describedRole)) {
            describedRole = role;
            output.add("role " + role);
        }
    }

    private void execute(PartitionEffect effect) {
        switch (effect) {
            case Write(Append append, int leaderEpoch) -> {
                append.started(written -> step(new AppendWritten(written)), leaderEpoch);
                unwritten.add(append);
            }
            case Commit(LogPosition highWatermark) -> log.committed = highWatermark.offset();
            case ForgetLostEnd _ -> log.lostEnd = -1;
            case ProposeInSync(InSyncChange change) ->
                rejection = new InSyncRejected(change.leaderEpoch(), change.partitionEpoch());
            case ApplyVerdict next -> {
                verdict = next;
                rejection = new InSyncRejected(image.leaderEpoch(), image.partitionEpoch());
            }
            default -> {}
        }
    }

    /** Whether an effect comes with every write, image or change of role, and would hide the others. */
    private static boolean isRoutine(PartitionEffect effect) {
        return effect instanceof AnnounceLogEnd
                || effect instanceof AnnounceChange
                || effect instanceof Fence
                || effect instanceof EndWaits;
    }

    private String describePosition(LogPosition position) {
        if (!showsAll) {
            return "";
        }
        return position.position() < 0 ? ", file position unknown" : ", file position " + position.position();
    }

    private String describe(PartitionEffect effect) {
        return switch (effect) {
            case AnnounceLogEnd(LogPosition end) -> "announce the log end " + end.offset();
            case AnnounceChange(boolean endsWaits) ->
                "announce a change" + (endsWaits ? ", and complete the delayed fetches" : "");
            case Fence(int leaderEpoch) -> "fence the epochs before " + leaderEpoch;
            case EndWaits _ -> "end the waits";
            case Commit(LogPosition highWatermark) ->
                "high watermark " + highWatermark.offset() + describePosition(highWatermark);
            case WarnOfLostRecords(long end, long committed) -> "warn: truncated to " + end + ", below " + committed;
            case Refuse(Errors error) -> "refuse " + error;
            case Reject(PartitionAppend append, Errors error) -> "reject " + append + " " + error;
            case Acknowledge(PartitionAppend append) -> "acknowledge " + append;
            case Fail(PartitionAppend append, Errors error) -> "fail " + append + " " + error;
            case CompleteDeletion(DelayedDeletion request, long low) ->
                "complete the deletion before " + request.offset() + ", low watermark " + low;
            case FailDeletion(DelayedDeletion request, Errors error) ->
                "fail the deletion before " + request.offset() + " " + error;
            case OpenLog _ -> "open the log";
            case Write(PartitionAppend append, int leaderEpoch) -> "write " + append + " in epoch " + leaderEpoch;
            case ConfirmQueueWritten _ -> "confirm that the queue is written";
            case ForgetLostEnd _ -> "forget the lost end";
            case ProposeInSync(InSyncChange change) ->
                "propose isr "
                        + change.inSync().stream().map(InSyncReplica::brokerId).toList();
            case StartComparison _ -> "start the comparison";
            case ApplyVerdict(Verdict.HandOver(FollowerLog successor), PartitionImage _) ->
                "hand over to " + successor.brokerId();
            case ApplyVerdict(Verdict other, PartitionImage _) ->
                "verdict " + other.getClass().getSimpleName();
            case CatchUpWithRemote _ -> "restart the log behind the remote records";
        };
    }
}
