package io.millrace.replication;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LocalSegment;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SealedRange;
import io.millrace.storage.verification.LogProducer;
import io.millrace.storage.verification.Verifications;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Base class of test logs. Implements what replication does not use, as a log without timestamps, transactions and
 * producers.
 */
public abstract class TestPartitionLog implements PartitionLog {
    @Override
    public boolean isRecent(long offset) {
        return true;
    }

    @Override
    public void expectRead(int reader, long offset) {}

    @Override
    public long lostEndOffset() {
        return -1;
    }

    @Override
    public CompletableFuture<Void> forgetLostEnd() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> requestCompaction() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> raiseLostEnd(long offset) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<LogPosition> skipLostEnd() {
        return CompletableFuture.completedFuture(end());
    }

    @Override
    public boolean hasUnknownTransactions() {
        return false;
    }

    @Override
    public List<LogDamage> damage() {
        return List.of();
    }

    @Override
    public CompletableFuture<Void> suspect(long fromOffset, long toOffset) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Optional<TimestampedOffset> firstAtOrAfter(long timestampMs, long limitOffset) {
        return Optional.empty();
    }

    @Override
    public Optional<TimestampedOffset> maxTimestamp(long limitOffset) {
        return Optional.empty();
    }

    @Override
    public Optional<Integer> epochAt(long offset) {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<Long> advanceStart(long offset) {
        return CompletableFuture.completedFuture(offset);
    }

    @Override
    public OptionalLong firstUnstableOffset() {
        return OptionalLong.empty();
    }

    @Override
    public List<AbortedRecords> abortedTransactions(long fromOffset, long toOffset) {
        return List.of();
    }

    @Override
    public Verifications verifications() {
        return new Verifications();
    }

    @Override
    public CompletableFuture<List<LogProducer>> producers() {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public long localStartOffset() {
        return logStartOffset();
    }

    @Override
    public CompletableFuture<LogPosition> restart(LogSnapshot snapshot) {
        return restart(snapshot.offset());
    }

    @Override
    public List<LocalSegment> segmentsFrom(long offset) {
        return List.of();
    }

    @Override
    public Optional<SealedRange> sealedRange(long offset, long limitOffset) {
        return Optional.empty();
    }

    @Override
    public Object history() {
        return this;
    }

    @Override
    public long compactedTo() {
        return 0;
    }

    @Override
    public long deletedOffset() {
        return logStartOffset();
    }
}
