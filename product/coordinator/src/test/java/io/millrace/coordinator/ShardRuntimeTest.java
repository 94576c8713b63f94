package io.millrace.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.RegisterShard.Command;
import io.millrace.coordinator.RegisterShard.Put;
import io.millrace.coordinator.SimulatedLog.Behaviour;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class ShardRuntimeTest {
    private static final int MAX_BATCH = 4096;
    private static final int MAX_PENDING = 50;

    private final SimulatedWorld world = new SimulatedWorld();
    private final SimulatedLog log = world.log();
    private final AtomicInteger maxBatchBytes = new AtomicInteger(MAX_BATCH);
    private final ShardRuntime<Command, Put> runtime = new ShardRuntime<>(
            2, new RegisterShard.Factory(), world.environment(), new ShardLimits(MAX_PENDING, maxBatchBytes::get));

    /** Replies that the test does not check. */
    private final List<CompletableFuture<String>> unchecked = new ArrayList<>();

    private CompletableFuture<String> set(String key, String value) {
        return runtime.submit(0, RegisterShard::error, handle -> new Command.Set(key, value, handle));
    }

    private CompletableFuture<String> get(String key) {
        return runtime.submit(0, RegisterShard::error, handle -> new Command.Get(key, handle));
    }

    private CompletableFuture<String> setMany(int count, String value, boolean atomic) {
        return runtime.submit(0, RegisterShard::error, handle -> new Command.SetMany(count, value, atomic, handle));
    }

    private CompletableFuture<String> setLater(String key, long delayMs) {
        return runtime.submit(0, RegisterShard::error, handle -> new Command.SetLater(key, delayMs, handle));
    }

    private void lead() {
        runtime.elect(0, 1);
        world.settle();
    }

    @Test
    void failsCommandsWithNotCoordinatorBeforeAnElection() {
        CompletableFuture<String> reply = get("a");
        world.settle();

        assertThat(reply).isCompletedWithValue("NOT_COORDINATOR");
    }

    @Test
    void doesNotReloadAfterTheThreadsHaveStopped() {
        List<Runnable> loads = new ArrayList<>();
        ShardEnvironment running = world.environment();
        var stopping = new ShardEnvironment(log, running.clock(), running.timer(), running.workers(), load -> {
            loads.add(load);
            throw new RejectedExecutionException();
        });
        try (var late = new ShardRuntime<>(
                1, new RegisterShard.Factory(), stopping, new ShardLimits(MAX_PENDING, () -> MAX_BATCH))) {
            late.elect(0, 1);
            world.settle();
            world.advance(10_000);
        }
        assertThat(loads).hasSize(1);
    }

    @Test
    void failsCommandsWithLoadInProgressDuringALoad() {
        runtime.elect(0, 1);
        CompletableFuture<String> reply = get("a");
        world.settle();

        assertThat(reply).isCompletedWithValue("COORDINATOR_LOAD_IN_PROGRESS");
        assertThat(world.log().loads()).isOne();
    }

    @Test
    void repliesToAReadOnlyWhenTheWriteBeforeItIsCommitted() {
        lead();
        log.behave(Behaviour.HOLD);

        CompletableFuture<String> write = set("a", "1");
        CompletableFuture<String> read = get("a");
        world.settle();
        assertThat(write).isNotDone();
        assertThat(read).isNotDone();

        log.release(Behaviour.COMMIT);
        world.settle();
        assertThat(write).isCompletedWithValue("set 1");
        assertThat(read).isCompletedWithValue("1");
    }

    @Test
    void collectsRecordsInOneBatchDuringAnAppend() {
        lead();
        log.behave(Behaviour.HOLD);
        unchecked.add(set("a", "1"));
        world.settle();
        IntStream.range(0, 20).forEach(i -> unchecked.add(set("k" + i, "v")));
        world.settle();
        assertThat(log.held()).isOne();

        log.release(Behaviour.COMMIT);
        world.settle();
        log.release(Behaviour.COMMIT);
        world.settle();

        assertThat(log.batches(0)).isEqualTo(2);
        assertThat(log.records(0)).hasSize(21);
    }

    @Test
    void limitsTheSizeOfBatches() {
        lead();
        log.behave(Behaviour.HOLD);
        List<CompletableFuture<String>> replies = new ArrayList<>();
        String value = "x".repeat(400);
        IntStream.range(0, 40).forEach(i -> replies.add(set("k" + i, value)));
        for (int i = 0; i < 20; i++) {
            world.settle();
            log.release(Behaviour.COMMIT);
        }
        world.settle();

        assertThat(replies).allSatisfy(reply -> assertThat(reply).isCompletedWithValue("set " + value));
        assertThat(log.sizes(0))
                .hasSizeBetween(4, 10)
                .allSatisfy(size -> assertThat(size).isLessThanOrEqualTo(MAX_BATCH));
    }

    @Test
    void rejectsAnAtomicResultThatIsLargerThanABatch() {
        lead();

        CompletableFuture<String> tooLarge = setMany(10, "x".repeat(500), true);
        CompletableFuture<String> read = get("k0");
        world.settle();

        assertThat(tooLarge).isCompletedWithValue("UNKNOWN_SERVER_ERROR");
        assertThat(read).isCompletedWithValue("null");
        assertThat(log.batches(0)).isZero();
    }

    @Test
    void splitsALargeResultThatIsNotAtomic() {
        lead();

        CompletableFuture<String> large = setMany(30, "x".repeat(500), false);
        world.settle();

        assertThat(large).isCompletedWithValue("set 30");
        assertThat(log.records(0)).hasSize(30);
        assertThat(log.batches(0)).isGreaterThan(3);
    }

    @Test
    void keepsAResultThatFitsABatchTogetherEvenIfItIsNotAtomic() {
        lead();
        log.behave(Behaviour.HOLD);
        unchecked.add(set("a", "1"));
        world.settle();
        unchecked.add(set("b", "x".repeat(MAX_BATCH - 300)));
        unchecked.add(setMany(5, "x".repeat(100), false));
        world.settle();
        log.behave(Behaviour.COMMIT);
        log.release(Behaviour.COMMIT);
        world.settle();

        assertThat(MemoryRecords.readableRecords(log.contents(0).getLast()).records())
                .hasSize(5);
    }

    @Test
    void undoesAllLaterChangesWhenAnAppendIsRejected() {
        lead();
        unchecked.add(set("a", "before"));
        world.settle();
        log.behave(Behaviour.HOLD);
        CompletableFuture<String> first = set("a", "1");
        world.settle();
        CompletableFuture<String> second = set("a", "2");
        CompletableFuture<String> read = get("a");
        world.settle();

        log.release(Behaviour.REFUSE);
        log.behave(Behaviour.COMMIT);
        world.settle();

        assertThat(List.of(first, second, read))
                .allSatisfy(reply -> assertThat(reply).isCompletedWithValue("COORDINATOR_NOT_AVAILABLE"));
        CompletableFuture<String> after = get("a");
        world.settle();
        assertThat(after).isCompletedWithValue("before");
        assertThat(log.loads()).isOne();
    }

    @Test
    void reloadsTheShardAfterAnAppendOfUnknownOutcome() {
        lead();
        log.behave(Behaviour.LOSE_ANSWER);
        CompletableFuture<String> write = set("a", "1");
        world.settle();
        log.behave(Behaviour.COMMIT);
        CompletableFuture<String> read = get("a");
        world.settle();

        assertThat(write).isCompletedWithValue("COORDINATOR_NOT_AVAILABLE");
        assertThat(read).isCompletedWithValue("1");
        assertThat(log.loads()).isEqualTo(2);
    }

    @Test
    void pausesBeforeItReloadsAgainFromAFailingLog() {
        lead();
        log.behave(Behaviour.LOSE_BATCH);
        for (int i = 0; i < 5; i++) {
            unchecked.add(set("a", "1"));
            world.settle();
        }
        assertThat(log.loads()).isEqualTo(2);

        log.behave(Behaviour.COMMIT);
        world.advance(1_000);
        CompletableFuture<String> reply = set("a", "2");
        world.settle();
        assertThat(log.loads()).isEqualTo(3);
        assertThat(reply).isCompletedWithValue("set 2");
    }

    @Test
    void failsWaitingCommandsWhenAnotherBrokerTakesOver() {
        lead();
        log.behave(Behaviour.HOLD);
        CompletableFuture<String> write = set("a", "1");
        world.settle();
        runtime.resign(0);
        world.settle();
        assertThat(write).isCompletedWithValue("NOT_COORDINATOR");

        log.release(Behaviour.COMMIT);
        world.settle();
        runtime.elect(0, 2);
        world.settle();
        CompletableFuture<String> read = get("a");
        world.settle();
        assertThat(read).isCompletedWithValue("1");
    }

    @Test
    void keepsItsStateWhenReelectedInTheNextEpoch() {
        lead();
        log.behave(Behaviour.HOLD);
        CompletableFuture<String> write = set("a", "1");
        world.settle();
        runtime.elect(0, 2);
        log.release(Behaviour.COMMIT);
        world.settle();
        assertThat(write).isCompletedWithValue("set 1");
        assertThat(log.loads()).isOne();

        runtime.elect(0, 4);
        world.settle();
        assertThat(log.loads())
                .as("another broker may have led the shard in epoch 3")
                .isEqualTo(2);
    }

    @Test
    void servesShardsThatWereAddedByAResize() {
        runtime.resize(4);
        runtime.elect(3, 1);
        world.settle();
        CompletableFuture<String> write =
                runtime.submit(3, RegisterShard::error, handle -> new Command.Set("a", "1", handle));
        world.settle();
        assertThat(write).isCompletedWithValue("set 1");
    }

    @Test
    void ignoresElectionsOfEarlierEpochs() {
        runtime.elect(0, 5);
        runtime.elect(0, 4);
        world.settle();

        assertThat(log.loads()).isOne();
    }

    @Test
    void limitsPendingCommands() {
        lead();
        log.behave(Behaviour.HOLD);
        unchecked.add(set("a", "1"));
        world.settle();

        List<CompletableFuture<String>> replies = new ArrayList<>();
        IntStream.range(0, 3 * MAX_PENDING).forEach(i -> replies.add(get("a")));
        world.settle();
        IntStream.range(0, 3 * MAX_PENDING).forEach(i -> replies.add(get("a")));
        world.settle();
        long rejected = replies.stream().filter(CompletableFuture::isDone).count();
        log.release(Behaviour.COMMIT);
        world.settle();

        assertThat(rejected).isBetween(4L * MAX_PENDING, 5L * MAX_PENDING);
        assertThat(replies.stream().map(CompletableFuture::join).distinct())
                .containsExactlyInAnyOrder("1", "COORDINATOR_LOAD_IN_PROGRESS");
    }

    @Test
    void continuesAfterAnExceptionInACommand() {
        lead();
        CompletableFuture<String> failed = runtime.submit(0, RegisterShard::error, Command.Fail::new);
        CompletableFuture<String> write = set("a", "1");
        world.settle();

        assertThat(failed).isCompletedWithValue("UNKNOWN_SERVER_ERROR");
        assertThat(write).isCompletedWithValue("set 1");
    }

    @Test
    void reloadsTheShardAfterAnExceptionInAReplay() {
        lead();
        unchecked.add(set("a", "1"));
        world.settle();

        CompletableFuture<String> failed = set("@deadline", "not a number");
        world.settle();
        world.advance(1_000);
        CompletableFuture<String> read = get("a");
        world.settle();

        assertThat(failed).isCompletedWithValue("NOT_COORDINATOR");
        assertThat(log.loads()).isEqualTo(2);
        assertThat(read).isCompletedWithValue("1");
    }

    @Test
    void firesTimersWhenTheyAreDue() {
        lead();
        unchecked.add(setLater("a", 1000));
        world.advance(999);
        CompletableFuture<String> early = get("a");
        world.advance(1);
        CompletableFuture<String> late = get("a");
        world.settle();

        assertThat(early).isCompletedWithValue("null");
        assertThat(late).isCompletedWithValue("fired");
    }

    @Test
    void appendsChangesOfATimerThatFiresAtTheEndOfATurn() {
        lead();
        unchecked.add(setLater("a", 1000));
        world.settle();
        log.behave(Behaviour.COMMIT_AT_ONCE);

        // The reply is sent after the turn's append, and the timer becomes due just then.
        CompletableFuture<Void> due = set("b", "1").thenRun(() -> world.advance(1000));
        world.settle();

        assertThat(due).isCompleted();
        assertThat(log.batches(0)).isEqualTo(2);
    }

    @Test
    void firesATimerAgainWhoseRecordsDidNotFitABatch() {
        lead();
        String key = "k".repeat(500);
        unchecked.add(setLater(key, 1000));
        world.settle();
        maxBatchBytes.set(200);
        world.advance(1000);
        CompletableFuture<String> tooLarge = get(key);
        world.settle();

        maxBatchBytes.set(MAX_BATCH);
        world.advance(10_000);
        CompletableFuture<String> raised = get(key);
        world.settle();

        assertThat(tooLarge).isCompletedWithValue("null");
        assertThat(raised).isCompletedWithValue("fired");
    }

    @Test
    void firesAtTheNewDeadlineAfterItHasMoved() {
        lead();
        unchecked.add(setLater("a", 1000));
        world.advance(500);
        unchecked.add(setLater("a", 1000));
        world.advance(999);
        CompletableFuture<String> early = get("a");
        world.advance(1);
        CompletableFuture<String> late = get("a");
        world.settle();

        assertThat(early).isCompletedWithValue("null");
        assertThat(late).isCompletedWithValue("fired");
    }

    @Test
    void firesATimerAgainWhenItsAppendIsRejected() {
        lead();
        unchecked.add(setLater("a", 1000));
        world.settle();
        log.behave(Behaviour.REFUSE);
        world.advance(1200);
        log.behave(Behaviour.COMMIT);
        CompletableFuture<String> before = get("a");
        world.advance(1000);
        CompletableFuture<String> after = get("a");
        world.settle();

        assertThat(before).isCompletedWithValue("null");
        assertThat(after).isCompletedWithValue("fired");
    }

    @Test
    void skipsUnknownRecordTypesButDoesNotLoadMalformedRecords() {
        log.put(0, records("?unknown type", "x"));
        log.put(0, records("a", "1"));
        lead();
        CompletableFuture<String> read = get("a");
        world.settle();
        assertThat(read).isCompletedWithValue("1");

        log.put(0, records("!malformed", "x"));
        runtime.elect(0, 3);
        world.settle();
        CompletableFuture<String> rejected = get("a");
        world.settle();
        assertThat(rejected).isCompletedWithValue("COORDINATOR_LOAD_IN_PROGRESS");
        int loads = log.loads();
        world.advance(3_000);
        assertThat(log.loads()).as("retries after 1 and 2 more seconds").isEqualTo(loads + 2);
    }

    @Test
    void executesCommandsForAllShardsAfterTheirLoad() {
        runtime.elect(0, 1);
        runtime.executeOnAll(new Command.Set("a", "executed", new ReplyHandle<>(RegisterShard::error)));
        world.settle();
        CompletableFuture<String> read = get("a");
        world.settle();

        assertThat(read).isCompletedWithValue("executed");
    }

    @Test
    void failsCommandsWithNotAvailableAfterClose() {
        lead();
        runtime.close();
        CompletableFuture<String> read = get("a");
        world.settle();

        assertThat(read).isCompletedWithValue("COORDINATOR_NOT_AVAILABLE");
    }

    private static MemoryRecords records(String key, String value) {
        return MemoryRecords.withRecords(
                Compression.NONE,
                new SimpleRecord(0L, RegisterShard.Factory.bytes(key), RegisterShard.Factory.bytes(value)));
    }
}
