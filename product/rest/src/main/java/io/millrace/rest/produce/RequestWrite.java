package io.millrace.rest.produce;

import io.millrace.metadata.TopicImage;
import io.millrace.network.user.UserRequests;
import io.millrace.protocol.ForwardedUser;
import io.millrace.rest.RestException;
import io.millrace.rest.SizeLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Divides the records of one request among the partitions, and collects the results. Owned by the event loop. */
final class RequestWrite {
    /** Less than {@code replica.socket.timeout.ms}, and than the time after which proxies give up. */
    static final int TIMEOUT_MS = 25_000;

    /** The most that the deltas of offset and timestamp add to a record within a batch. */
    private static final int DELTA_BYTES_MAX = 14;

    /** Requests without keys choose the same partition for 2^21 ns, so that they share batches. */
    private static final int STICKY_NANOS_BITS = 21;

    /** Completes when no part is in progress any more. */
    final CompletableFuture<Void> done = new CompletableFuture<>();

    final UserRequests requests;
    final ForwardedUser user;
    final TopicImage topic;

    /** The room for records in a batch. */
    final int batchBytesMax;

    private final long startNanos = System.nanoTime();
    private final List<OutgoingRecord> all;
    private final BooleanSupplier isAbandoned;
    private final Map<Integer, Part> parts = new HashMap<>();
    private int endedParts;
    private int storedRecords;
    private boolean mayHaveStoredMore;
    private @Nullable RestException failure;

    /** @throws RestException if a record is too large, or names a partition that does not exist */
    RequestWrite(
            UserRequests requests,
            TopicImage topic,
            List<OutgoingRecord> records,
            SizeLimits limits,
            BooleanSupplier isAbandoned) {
        this.requests = requests;
        this.user = requests.identity();
        this.topic = topic;
        this.all = records;
        this.isAbandoned = isAbandoned;
        this.batchBytesMax = limits.roomBytes();
        int count = topic.partitions().size();
        int withoutKey = stickyPartition();
        for (OutgoingRecord entry : records) {
            Optional<String> problem = limits.problem(entry.bytes, topic.name());
            if (problem.isPresent()) {
                throw new RestException(413, name(entry) + ' ' + problem.get() + ". Nothing is stored");
            }
            if (entry.partition == OutgoingRecord.ANY_PARTITION) {
                ByteBuffer key = entry.content.key();
                entry.partition =
                        key == null ? withoutKey : Utils.toPositive(Utils.murmur2(Utils.toArray(key))) % count;
            } else if (entry.partition >= count) {
                throw RestException.unknownPartition(entry.partition, count);
            }
            parts.computeIfAbsent(entry.partition, Part::new).records.add(entry);
        }
    }

    private int stickyPartition() {
        int count = topic.partitions().size();
        int chosen = new SplittableRandom(startNanos >> STICKY_NANOS_BITS).nextInt(count);
        for (int i = 0; i < count && topic.partitions().get(chosen).leader() < 0; i++) {
            chosen = (chosen + 1) % count;
        }
        return chosen;
    }

    Collection<Part> parts() {
        return parts.values();
    }

    boolean isExpired() {
        return System.nanoTime() - startNanos > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    }

    boolean mayRetry() {
        return failure == null && !isExpired() && !isAbandoned.getAsBoolean();
    }

    String name(OutgoingRecord entry) {
        return all.size() == 1 ? "The record" : "Record " + (all.indexOf(entry) + 1);
    }

    private void partEnded() {
        if (++endedParts < parts.size()) {
            return;
        }
        if (failure == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(outcome(failure, storedRecords, mayHaveStoredMore, all.size()));
        }
    }

    /** Notes that a leader may have stored a batch without acknowledging it. */
    void doubt() {
        mayHaveStoredMore = true;
    }

    /** Clients rely on it that nothing is stored after a status of 4xx other than 422. A leader can refuse a later batch with any error. */
    static RestException outcome(RestException failure, int stored, boolean mayHaveStoredMore, int count) {
        boolean isRefusal = failure.status() < 500;
        if (stored == 0 && !(mayHaveStoredMore && isRefusal)) {
            return failure;
        }
        return new RestException(
                isRefusal ? 422 : failure.status(),
                failure.getMessage() + " (" + stored + " of the " + count + " records are stored"
                        + (mayHaveStoredMore ? ", and others may be)" : ")"));
    }

    /** The records for one partition. They are sent one batch at a time, so that retries keep their order. */
    final class Part {
        final int partition;

        /** Parts share a batch only if they have the same number here. */
        long cohort;

        /** At least the size of {@link #next} in a batch. */
        int nextBytes;

        List<OutgoingRecord> next = List.of();

        private final List<OutgoingRecord> records = new ArrayList<>();
        private int stored;

        private Part(int partition) {
            this.partition = partition;
        }

        RequestWrite request() {
            return RequestWrite.this;
        }

        /** Chooses the records for the next batch. */
        void prepare() {
            int end = stored;
            nextBytes = 0;
            do {
                nextBytes += records.get(end++).bytes + DELTA_BYTES_MAX;
            } while (end < records.size() && nextBytes + records.get(end).bytes + DELTA_BYTES_MAX <= batchBytesMax);
            next = records.subList(stored, end);
        }

        /** Returns whether more records are to be sent. */
        boolean acknowledge(long firstOffset, long logAppendTimeMs) {
            long offset = firstOffset;
            for (OutgoingRecord entry : next) {
                entry.offset = offset++;
                entry.timestampMs = logAppendTimeMs < 0 ? entry.timestampMs : logAppendTimeMs;
            }
            stored += next.size();
            storedRecords += next.size();
            if (stored < records.size() && failure == null) {
                return true;
            }
            partEnded();
            return false;
        }

        void fail(RestException cause) {
            failure = Objects.requireNonNullElse(failure, cause);
            partEnded();
        }
    }
}
