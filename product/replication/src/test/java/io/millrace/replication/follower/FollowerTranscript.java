package io.millrace.replication.follower;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.TranscriptLog;
import io.millrace.replication.follower.FollowerEffect.AdvanceLogStart;
import io.millrace.replication.follower.FollowerEffect.Append;
import io.millrace.replication.follower.FollowerEffect.CheckAge;
import io.millrace.replication.follower.FollowerEffect.CheckAtLeader;
import io.millrace.replication.follower.FollowerEffect.FetchBeforeFlush;
import io.millrace.replication.follower.FollowerEffect.FetchNow;
import io.millrace.replication.follower.FollowerEffect.FollowHighWatermark;
import io.millrace.replication.follower.FollowerEffect.Keep;
import io.millrace.replication.follower.FollowerEffect.NoteCommitted;
import io.millrace.replication.follower.FollowerEffect.NoteContact;
import io.millrace.replication.follower.FollowerEffect.Operation;
import io.millrace.replication.follower.FollowerEffect.Pause;
import io.millrace.replication.follower.FollowerEffect.RenewSession;
import io.millrace.replication.follower.FollowerEffect.ReportPosition;
import io.millrace.replication.follower.FollowerEffect.Restart;
import io.millrace.replication.follower.FollowerEffect.RetryLater;
import io.millrace.replication.follower.FollowerEffect.RewindAndAppend;
import io.millrace.replication.follower.FollowerEffect.SkipRemote;
import io.millrace.replication.follower.FollowerEffect.StartCopy;
import io.millrace.replication.follower.FollowerEffect.Truncate;
import io.millrace.replication.follower.FollowerEffect.WaitForSpace;
import io.millrace.replication.follower.FollowerEvent.AgeChecked;
import io.millrace.replication.follower.FollowerEvent.AppendDurable;
import io.millrace.replication.follower.FollowerEvent.AppendFailed;
import io.millrace.replication.follower.FollowerEvent.AppendWritten;
import io.millrace.replication.follower.FollowerEvent.ContactChecked;
import io.millrace.replication.follower.FollowerEvent.Failed;
import io.millrace.replication.follower.FollowerEvent.Overtaken;
import io.millrace.replication.follower.FollowerEvent.Replica;
import io.millrace.replication.follower.FollowerEvent.Requested;
import io.millrace.replication.follower.FollowerEvent.Responded;
import io.millrace.replication.follower.FollowerEvent.Succeeded;
import io.millrace.replication.follower.FollowerEvent.ThrottlingEnded;
import io.millrace.replication.partition.RemoteHistory;
import io.millrace.replication.validation.TestBatches;
import io.millrace.storage.PartitionLog.EpochEnd;
import io.millrace.system.transcript.TranscriptLine;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Drives the followers of one partition with lines of text, and describes their effects. {@code README.txt} among the transcripts explains the lines. */
final class FollowerTranscript {
    private final Map<Integer, Broker> brokers = new HashMap<>();
    private final List<String> output = new ArrayList<>();
    private int leaderId;
    private int leaderEpoch;

    List<String> run(TranscriptLine line) {
        output.clear();
        switch (line.command()) {
            case "broker" -> brokers.put(line.number(), new Broker(TranscriptLog.of(line)));
            case "elect" -> {
                leaderId = line.number();
                leaderEpoch = line.number("epoch", leaderEpoch + 1L);
                brokers.values().forEach(Broker::follow);
            }
            case "produce" -> leader().append(line.number("records", 1), leaderEpoch);
            case "commit" -> leader().committed = line.number();
            case "delete-before" -> leader().startOffset = line.number();
            default -> broker(line.number()).run(line);
        }
        return List.copyOf(output);
    }

    private Broker broker(int id) {
        return brokers.computeIfAbsent(id, _ -> new Broker(new TranscriptLog()));
    }

    private TranscriptLog leader() {
        return broker(leaderId).log;
    }

    /** Responds as a leader does, unless the options of the line say otherwise. */
    private PartitionData respond(TranscriptLine line, long fetchOffset, int lastEpoch) {
        TranscriptLog leader = leader();
        var response = new PartitionData()
                .setLogStartOffset(line.number("log-start", leader.startOffset))
                .setHighWatermark(leader.committed)
                .setLastStableOffset(line.number("last-stable", leader.committed));
        Errors error = Errors.valueOf(line.text("error", "NONE"));
        if (error != Errors.NONE) {
            return response.setErrorCode(error.code());
        }
        EpochEnd end = leader.endOf(lastEpoch, leaderEpoch).orElse(new EpochEnd(0, 0));
        int claimedEpoch = line.number("last-epoch", lastEpoch);
        if (claimedEpoch >= 0 && (end.leaderEpoch() < claimedEpoch || end.endOffset() < fetchOffset)) {
            return response.setDivergingEpoch(new EpochEndOffset()
                    .setEpoch(Math.max(0, end.leaderEpoch()))
                    .setEndOffset(end.endOffset()));
        }
        if (fetchOffset < leader.localStartOffset()) {
            return response.setErrorCode((fetchOffset < leader.startOffset
                            ? Errors.OFFSET_OUT_OF_RANGE
                            : Errors.OFFSET_MOVED_TO_TIERED_STORAGE)
                    .code());
        }
        ByteBuffer batches = batches(line, fetchOffset);
        return response.setRecords(batches.hasRemaining() ? MemoryRecords.readableRecords(batches) : null);
    }

    /** Each record has a batch of its own. Only the first batch can begin before the fetch offset. */
    private ByteBuffer batches(TranscriptLine line, long fetchOffset) {
        ByteBuffer all = ByteBuffer.allocate(4096);
        long from = line.number("batch-from", fetchOffset);
        long end = Math.min(leader().end().offset(), fetchOffset + line.number("records", 10));
        int otherEpoch = line.number("batch-epoch", -1);
        boolean areMarkers = line.flag("markers", false);
        for (long offset = fetchOffset; offset < end; offset++) {
            long base = offset == fetchOffset ? from : offset;
            ByteBuffer batch = areMarkers
                    ? MemoryRecords.withEndTransactionMarker(
                                    1, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0))
                            .buffer()
                    : TestBatches.batch((int) (offset - base + 1), 1);
            leader().epochAt(offset).ifPresent(epoch -> {
                RecordBatchFormat.assign(batch, 0, base, otherEpoch >= 0 ? otherEpoch : epoch);
                all.put(batch);
            });
        }
        if (line.flag("corrupt", false)) {
            all.put(RecordBatchFormat.MAX_TIMESTAMP, (byte) 1);
        }
        return all.flip();
    }

    private final class Broker {
        private final TranscriptLog log;
        private final Deque<Append> unwritten = new ArrayDeque<>();
        private final Deque<Operation> running = new ArrayDeque<>();
        private FollowerStateMachine machine = new FollowerStateMachine(leaderEpoch);
        private boolean isContinuous = true;
        private boolean isOld;
        private boolean isFull;
        private boolean hasQuota;

        Broker(TranscriptLog log) {
            this.log = log;
        }

        void follow() {
            machine = new FollowerStateMachine(leaderEpoch);
            unwritten.clear();
            running.clear();
        }

        void run(TranscriptLine line) {
            String before = log.toString();
            switch (line.command()) {
                case "set" -> {
                    isContinuous = line.flag("continuous", isContinuous);
                    isOld = line.flag("old", isOld);
                    isFull = line.flag("full", isFull);
                    hasQuota = line.flag("quota", hasQuota);
                }
                case "fetch" -> fetch(line);
                case "overtaken" ->
                    step(new Overtaken(
                            respond(line, log.end().offset(), log.latestEpoch().orElse(-1))));
                case "check" -> {
                    var check = new ContactChecked(!line.flag("silent", false));
                    for (int left = line.number("times", 1); left > 0; left--) {
                        step(check);
                    }
                }
                case "write" -> write(unwritten.remove());
                case "flush" -> step(new AppendDurable());
                case "reject" -> {
                    step(new AppendWritten(
                            unwritten.remove().leaderHighWatermark(), log.end().offset()));
                    step(new AppendFailed("rejected"));
                }
                case "quota-ends" -> step(new ThrottlingEnded());
                case "done" -> complete(running.remove());
                case "fail" -> step(new Failed(running.remove(), "failed"));
                default -> throw line.unknownCommand();
            }
            if (!before.equals(log.toString())) {
                output.add("has " + log);
            }
            if (machine.isWriting()) {
                output.add("is writing");
            }
        }

        private void fetch(TranscriptLine line) {
            long offset = log.end().offset();
            output.add("fetch from " + offset + (machine.isAccepted() ? "" : ", with the summary of the log"));
            step(new Requested(offset, log.startOffset));
            PartitionData response = respond(line, offset, log.latestEpoch().orElse(-1));
            log.endAt(line.number("then-end", offset));
            log.startOffset = line.number("then-start", log.startOffset);
            step(new Responded(response, new Replica(log, log.committed, isContinuous, isFull)));
        }

        private void write(Append append) {
            for (var batch : MemoryRecords.readableRecords(append.batches()).batches()) {
                log.skipTo(batch.baseOffset());
                log.append((int) (batch.nextOffset() - batch.baseOffset()), batch.partitionLeaderEpoch());
            }
            step(new AppendWritten(append.leaderHighWatermark(), log.end().offset()));
        }

        private void complete(Operation operation) {
            switch (operation) {
                case CheckAtLeader _ -> {}
                case Truncate truncate -> log.endAt(truncate.offset());
                case Restart restart -> log.restartAt(restart.offset());
                case SkipRemote _ -> {
                    log.restartAt(RemoteHistory.range(log).endOffset());
                    log.startOffset = RemoteHistory.range(log).startOffset();
                }
                case AdvanceLogStart(long offset) -> log.startOffset = offset;
                case RewindAndAppend(Append append, boolean restarts) -> {
                    if (restarts) {
                        log.restartAt(append.offset());
                    }
                    log.endAt(append.offset());
                    unwritten.add(append);
                }
            }
            step(new Succeeded(operation));
        }

        private void step(FollowerEvent event) {
            for (FollowerEffect effect : machine.step(event)) {
                output.add(describe(effect));
                execute(effect);
            }
        }

        private void execute(FollowerEffect effect) {
            switch (effect) {
                case Operation operation -> running.add(operation);
                case CheckAge(Responded responded, ByteBuffer batches) ->
                    step(new AgeChecked(responded, batches, isOld));
                case FollowHighWatermark(long offset) ->
                    log.committed =
                            Math.max(log.committed, Math.min(offset, log.end().offset()));
                case Append append -> {
                    unwritten.add(append);
                    if (!hasQuota) {
                        step(new ThrottlingEnded());
                    }
                }
                default -> {}
            }
        }
    }

    private static String describe(FollowerEffect effect) {
        return switch (effect) {
            case ReportPosition _ -> "report the position";
            case FetchNow _ -> "fetch now";
            case FetchBeforeFlush _ -> "fetch before the flush";
            case RenewSession _ -> "renew the session";
            case NoteContact(boolean hasContact) -> hasContact ? "has contact" : "has lost contact";
            case Pause _ -> "pause";
            case RetryLater(String cause, int earlier) -> "retry later, failure " + (earlier + 1) + ": " + cause;
            case WaitForSpace _ -> "wait for space";
            case CheckAtLeader(long offset, Optional<String> corruption) ->
                "ask the leader to check from " + offset
                        + corruption.map(": "::concat).orElse("");
            case StartCopy _ -> "the copy starts";
            case NoteCommitted(long start, long end) -> "the leader has committed " + start + " to " + end;
            case FollowHighWatermark(long offset) -> "follow the high watermark " + offset;
            case CheckAge _ -> "check the age of the log";
            case Append append -> "append at " + append.offset();
            case RewindAndAppend(Append append, boolean restarts) ->
                (restarts ? "restart at " : "truncate to ") + append.offset() + ", and append there";
            case Truncate(long offset, Optional<Keep> keep) -> describe(keep) + "truncate to " + offset;
            case Restart(long offset, Optional<Keep> keep) -> describe(keep) + "restart at " + offset;
            case SkipRemote(Optional<Keep> keep) -> describe(keep) + "restart behind the remote records";
            case AdvanceLogStart(long offset) -> "delete before " + offset;
        };
    }

    private static String describe(Optional<Keep> records) {
        return records.map(keep -> "copy aside from " + keep.fromOffset() + " (" + keep.reason() + "), then ")
                .orElse("");
    }
}
