package io.millrace.coordinator;

import io.millrace.protocol.state.StateBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes commands on a loaded shard. Each command is decided against the current state. Its changes are replayed at once, its records are
 * added to a batch, and its replies are held back until that batch is committed. Owned by the shard's thread; no I/O.
 *
 * <p>Invariant: a reply is sent only after every change that led to the state it was decided on is committed. Undoing the changes of a
 * failed append therefore never contradicts what a client was told.
 *
 * <p>The state counts for a budget that all shards of the coordinator share. If a command makes it grow without room, its
 * changes are undone before they reach a batch. Loaded state is never refused.
 */
final class ActiveShard<C, R> {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveShard.class);

    /** Delay before timers fire again whose changes were undone by a failed append. */
    private static final long RETRY_MS = 500;

    /** Delay before a timer fires again whose changes did not fit the budget or a batch. */
    private static final long POSTPONED_MS = 10_000;

    /** Commands can name thousands of topics. */
    private static final int MAX_LOGGED_CHARS = 200;

    /** Obsolete timers are looked for when this much state, and half of the remaining size, has been removed. */
    private static final int TIMER_CLEANUP_BYTES = 64 << 10;

    private final String name;
    private final CoordinatorShardFactory<C, R> factory;
    private final CoordinatorShard<C, R> shard;
    private final UndoLog undo;
    private final ShardLimits limits;
    private final StateBudget budget;
    private final OwnerLimits owners;
    private final Timers<C> timers = new Timers<>();

    /** Batches that are not committed, oldest first. While {@link #appending}, the first takes no more records. */
    private final ArrayDeque<CoordinatorBatch> batches = new ArrayDeque<>();

    /** Requests without a reply, oldest first. */
    private final Set<ReplyHandle<?>> unanswered = new LinkedHashSet<>();

    private boolean appending;

    /** The part of the budget's usage that belongs to this shard. */
    private long countedBytes;

    private long bytesRemovedSinceTimerCleanup;

    ActiveShard(
            String name,
            CoordinatorShardFactory<C, R> factory,
            CoordinatorShard<C, R> shard,
            UndoLog undo,
            ShardLimits limits,
            StateBudget budget,
            OwnerLimits owners) {
        this.name = name;
        this.factory = factory;
        this.shard = shard;
        this.undo = undo;
        this.limits = limits;
        this.budget = budget;
        this.owners = owners;
        owners.add(undo.owners());
        countState();
    }

    /** Executes a client's command. The handle gets a reply in every case, now or later. */
    void execute(C command, ReplyHandle<?> replyHandle, Timestamps now) {
        unanswered.add(replyHandle);
        Errors error = tryExecute(command, List.of(replyHandle), now);
        if (error != Errors.NONE) {
            unanswered.remove(replyHandle);
            replyHandle.fail(AppendErrors.toClient(error));
            if (error == Errors.RECORD_LIST_TOO_LARGE) {
                shard.afterTooLarge(command).ifPresent(next -> execute(next, now));
            }
        }
    }

    /** Executes a command of the broker's own, which gets no reply. */
    void execute(C command, Timestamps now) {
        logFailure(command, tryExecute(command, List.of(), now));
    }

    /** Nothing else repeats the command of a timer, so it waits for a higher {@code max.message.bytes} if it needs one. */
    private void executeTimer(C command, Timestamps now) {
        Errors error = tryExecute(command, List.of(), now);
        logFailure(command, error);
        if (error == Errors.RECORD_LIST_TOO_LARGE) {
            tryLater(command, now);
        }
    }

    private void logFailure(C command, Errors error) {
        if (error != Errors.NONE) {
            LOG.error("{}: Cannot execute {}: {}", name, abbreviate(command.toString()), error);
        }
    }

    private static String abbreviate(String text) {
        return text.length() <= MAX_LOGGED_CHARS ? text : text.substring(0, MAX_LOGGED_CHARS) + "...";
    }

    private Errors tryExecute(C command, List<ReplyHandle<?>> replyHandles, Timestamps now) {
        CoordinatorResult<C, R> result;
        List<Optional<EncodedRecord>> records;
        try {
            result = shard.decide(command, now);
            records = encode(result.changes());
        } catch (RuntimeException bug) {
            String type = command.getClass().getSimpleName();
            LOG.error("{}: Unexpected error in a {} command. The shard's state is unchanged.", name, type, bug);
            return Errors.UNKNOWN_SERVER_ERROR;
        }
        long bytes = maxBytes(records);
        int maxBatchBytes = limits.maxBatchBytes().getAsInt();
        boolean fitsOneBatch = CoordinatorBatch.fits(bytes, maxBatchBytes);
        if (!fitsOneBatch && (result.atomic() || !fitsSeveralBatches(records, maxBatchBytes))) {
            LOG.warn(
                    "{}: Records of {} bytes do not fit a batch. Increase max.message.bytes of the topic, which is {}.",
                    name,
                    bytes,
                    maxBatchBytes);
            return Errors.RECORD_LIST_TOO_LARGE;
        }
        Optional<Admission> admission = result.changes().isEmpty() ? Optional.empty() : shard.admission(command);
        int ownersBefore = admission.isEmpty() ? 0 : undo.owners().names();
        long[] undoMarks = replay(result.changes());
        Errors overLimit =
                admission.isEmpty() || replyHandles.isEmpty() ? Errors.NONE : admitOwner(admission.get(), ownersBefore);
        if (overLimit != Errors.NONE) {
            undo.undoTo(undoMarks[0]);
            return overLimit;
        }
        if (admission.isPresent() && !admission.get().fits(budget, undo.heapBytes() - countedBytes)) {
            undo.undoTo(undoMarks[0]);
            return replyHandles.isEmpty() ? postpone(command, admission.get(), now) : refuse(admission.get());
        }
        countState();
        EncodedRecord first = first(records);
        // Records that fit one batch share it even if the result is not atomic: undoing one of two batches would leave
        // a state
        // that no command has decided.
        if (first != null && fitsOneBatch) {
            openBatch(first, bytes, undoMarks[0]);
        }
        addToBatches(records, undoMarks, now.wallMs());
        deliverWhenCommitted(result.replies(), replyHandles);
        result.timers().forEach(timers::add);
        removeObsoleteTimers();
        return Errors.NONE;
    }

    /** A client's command changes the state of one group or transactional id. */
    private Errors admitOwner(Admission admission, int ownersBefore) {
        return undo.lastOwner()
                .filter(_ -> undo.heapBytes() > countedBytes)
                .map(owner -> owners.admit(owner, undo.owners().names() > ownersBefore, admission))
                .orElse(Errors.NONE);
    }

    private Errors refuse(Admission admission) {
        budget.limited("Refused " + admission.subject() + " with " + admission.error());
        return admission.error();
    }

    private Errors postpone(C command, Admission admission, Timestamps now) {
        budget.limited("Postponed " + admission.subject());
        tryLater(command, now);
        return Errors.NONE;
    }

    private void tryLater(C command, Timestamps now) {
        timers.add(new Timer<>(now.steadyMs() + POSTPONED_MS, shard.postponed(command)));
    }

    /** Returns the undo mark before each change. */
    private long[] replay(List<R> changes) {
        long[] undoMarks = new long[changes.size()];
        for (int i = 0; i < undoMarks.length; i++) {
            undoMarks[i] = undo.mark();
            shard.replay(changes.get(i));
        }
        return undoMarks;
    }

    private void countState() {
        long growth = undo.heapBytes() - countedBytes;
        budget.add(growth);
        countedBytes += growth;
        bytesRemovedSinceTimerCleanup += Math.max(0, -growth);
    }

    /** Timers outlive their members, for as long as the client chose. Members that come and go would fill the heap with them. */
    private void removeObsoleteTimers() {
        if (bytesRemovedSinceTimerCleanup > Math.max(TIMER_CLEANUP_BYTES, countedBytes / 2)) {
            bytesRemovedSinceTimerCleanup = 0;
            timers.removeIf(shard::isObsolete);
        }
    }

    private List<Optional<EncodedRecord>> encode(List<R> changes) {
        List<Optional<EncodedRecord>> records = new ArrayList<>(changes.size());
        for (R change : changes) {
            records.add(factory.encode(change).map(record -> record));
        }
        return records;
    }

    private static boolean fitsSeveralBatches(List<Optional<EncodedRecord>> records, int maxBatchBytes) {
        return records.stream().allMatch(record -> CoordinatorBatch.fits(maxBytes(List.of(record)), maxBatchBytes));
    }

    private static long maxBytes(List<Optional<EncodedRecord>> records) {
        long bytes = 0;
        for (Optional<EncodedRecord> record : records) {
            bytes += record.isPresent() ? CoordinatorBatch.maxBytes(record.get()) : 0;
        }
        return bytes;
    }

    private void addToBatches(List<Optional<EncodedRecord>> records, long[] undoMarks, long timestampMs) {
        for (int i = 0; i < records.size(); i++) {
            EncodedRecord record = records.get(i).orElse(null);
            if (record != null) {
                openBatch(record, CoordinatorBatch.maxBytes(record), undoMarks[i])
                        .add(timestampMs, record);
            }
        }
    }

    private static @Nullable EncodedRecord first(List<Optional<EncodedRecord>> records) {
        for (Optional<EncodedRecord> record : records) {
            if (record.isPresent()) {
                return record.get();
            }
        }
        return null;
    }

    /**
     * The batch that takes records of this size, of which this is the first. A new batch remembers the state before them, to which a
     * failed append returns.
     */
    private CoordinatorBatch openBatch(EncodedRecord first, long recordBytes, long undoMark) {
        CoordinatorBatch last = batches.peekLast();
        boolean isOpen = last != null && !(appending && batches.size() == 1);
        if (last == null
                || !isOpen
                || !last.accepts(first)
                || !last.hasRoom(recordBytes, limits.maxBatchBytes().getAsInt())) {
            last = new CoordinatorBatch(undoMark, first);
            batches.addLast(last);
        }
        return last;
    }

    private void deliverWhenCommitted(List<Reply<?>> replies, List<ReplyHandle<?>> replyHandles) {
        CoordinatorBatch last = batches.peekLast();
        if (last == null) {
            undo.discardBefore(undo.mark());
            replies.forEach(this::deliver);
        } else {
            last.attach(replies, replyHandles);
        }
    }

    private void deliver(Reply<?> reply) {
        unanswered.remove(reply.handle());
        reply.deliver();
    }

    /** Whether so much waits for the current append that no more commands may be executed before it has ended. */
    boolean isFull() {
        long bytes = 0;
        int replies = 0;
        for (CoordinatorBatch batch : batches) {
            bytes += batch.bytes();
            replies += batch.replies().size();
        }
        return bytes >= 2L * limits.maxBatchBytes().getAsInt() || replies >= limits.maxPendingCommands();
    }

    /** The next batch to append; null if there is none, or if an append is in progress. */
    @Nullable
    CoordinatorBatch startAppend() {
        if (appending || batches.isEmpty()) {
            return null;
        }
        appending = true;
        return batches.getFirst();
    }

    /** Sends the replies that waited for the current append, whose records are now committed. */
    void appendCommitted() {
        appending = false;
        CoordinatorBatch committed = batches.removeFirst();
        CoordinatorBatch next = batches.peekFirst();
        undo.discardBefore(next == null ? undo.mark() : next.undoMark());
        committed.replies().forEach(this::deliver);
    }

    /**
     * Undoes the changes of the current append, which the log has rejected, and of all later batches. Commands of later batches fail with a
     * retriable error, whatever was wrong with the first one.
     */
    void appendRejected(Errors error, Timestamps now) {
        appending = false;
        undo.undoTo(batches.getFirst().undoMark());
        countState();
        List<CoordinatorBatch> undone = new ArrayList<>(batches);
        batches.clear();
        undone.removeFirst().fail(error);
        Errors laterError = error.exception() instanceof RetriableException ? error : Errors.COORDINATOR_NOT_AVAILABLE;
        undone.forEach(batch -> batch.fail(laterError));
        unanswered.removeIf(ReplyHandle::isDone);
        timers.clear();
        long earliestMs = now.steadyMs() + RETRY_MS;
        shard.timers(now).forEach(timer -> timers.add(timer.notBefore(earliestMs)));
    }

    /** Executes the commands of all timers that are due. */
    void fireTimers(Timestamps now) {
        while (!isFull()) {
            Optional<C> command = timers.pollDue(now.steadyMs());
            if (command.isEmpty()) {
                return;
            }
            executeTimer(command.get(), now);
        }
    }

    /** Steady time at which the next timer is due. */
    OptionalLong nextTimerMs() {
        return timers.nextMs();
    }

    /** Fails all requests that have no reply yet, and gives the shard's part of the budget back. */
    void close(Errors error) {
        budget.add(-countedBytes);
        owners.remove(undo.owners());
        countedBytes = 0;
        List<ReplyHandle<?>> remaining = new ArrayList<>(unanswered);
        unanswered.clear();
        remaining.forEach(replyHandle -> replyHandle.fail(error));
    }
}
