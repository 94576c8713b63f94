package io.millrace.quorum.ratis.observer;

import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import io.millrace.quorum.ratis.state.SnapshotFormatV1;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the fetches of observers on a voter. A fetch without new entries waits for some. One thread, which exists only while it has work, answers
 * all of them. Thread-safe.
 */
public final class MetadataFeed {
    /** A response ends with the entry that exceeds this. */
    private static final int RESPONSE_BYTES = 1 << 20;

    private static final int RESPONSE_ENTRIES = 1_000;

    /** How long an encoded snapshot is kept after a part of it was sent. */
    private static final long SNAPSHOT_KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<Optional<Source>> voter;
    private final Supplier<QuorumView> observerView;
    private final long waitNanos;
    private final Executor thread = new BlockingPool("metadata-feed", 1);
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** At most one for each broker of the cluster, as are the last fetches. */
    private final Map<String, Waiting> waiting = new ConcurrentHashMap<>();

    private final Map<String, LastFetch> lastFetches = new ConcurrentHashMap<>();
    private volatile @Nullable EncodedSnapshot snapshot;

    /** The log of a voter. */
    public interface Source {
        AppliedState applied();

        /** An entry up to the applied one. Empty if a snapshot has replaced it. May block. */
        Optional<CommittedEntry> entry(long index) throws IOException;

        /** The term of an entry up to the applied one. Empty if it is no longer known. May block. */
        OptionalLong term(long index) throws IOException;

        QuorumView view();

        /** False if this voter is the leader, and neither counts the peer as a member of the group nor is making it one. */
        boolean needsRaftOn(String peer);
    }

    /**
     * The last fetch of an observer.
     *
     * @param end the last entry on its disk
     * @param nanos the time of its arrival
     */
    public record LastFetch(PeerPosition end, long nanos) {}

    private record Waiting(ObserverFetch fetch, long deadlineNanos, CompletableFuture<byte[]> response) {
        boolean isDue(Optional<String> leader, long nowNanos) {
            return nowNanos - deadlineNanos >= 0 || leader.isEmpty() || !leader.equals(fetch.leader());
        }
    }

    private record EncodedSnapshot(PeerPosition position, ByteBuffer bytes, long usedNanos) {}

    /**
     * @param voter empty while this broker is no voter
     * @param observerView what this broker knows of the group otherwise
     * @param wait the longest time that a fetch waits for entries
     */
    public MetadataFeed(Supplier<Optional<Source>> voter, Supplier<QuorumView> observerView, Duration wait) {
        this.voter = voter;
        this.observerView = observerView;
        waitNanos = wait.toNanos();
    }

    /** Handles a fetch without blocking. */
    public CompletableFuture<byte[]> fetch(String peer, byte[] request) throws IOException {
        ObserverFetch fetch = ObserverFetch.decode(request);
        Optional<Source> source = voter.get();
        if (source.isEmpty()) {
            return CompletableFuture.completedFuture(noVoter());
        }
        requireBroker(peer, source.get().applied());
        long now = System.nanoTime();
        lastFetches.put(peer, new LastFetch(fetch.end(), now));
        Waiting next = new Waiting(fetch, now + waitNanos, new CompletableFuture<>());
        @Nullable Waiting abandoned = waiting.put(peer, next);
        if (abandoned != null) {
            abandoned.response.completeExceptionally(new IOException("A later fetch has replaced this one"));
        }
        respondSoon();
        return next.response;
    }

    /** A broker that was removed from the cluster must not catch up: it would take itself for a member. */
    private static void requireBroker(String peer, AppliedState applied) throws IOException {
        if (!QuorumMember.addresses(applied.image()).containsKey(peer)) {
            throw new IOException("Peer " + peer + " is not a broker of the cluster at metadata version "
                    + applied.image().version());
        }
    }

    private byte[] noVoter() throws IOException {
        return new ObserverFetchResponse(observerView.get(), true, new ObserverFetchResponse.NoVoter()).encode();
    }

    public Optional<LastFetch> lastFetch(String peer) {
        return Optional.ofNullable(lastFetches.get(peer));
    }

    /** Answers the waiting fetches for which there is something new. Does not block. */
    public void respondSoon() {
        if (!waiting.isEmpty() && scheduled.compareAndSet(false, true)) {
            thread.execute(() -> {
                scheduled.set(false);
                waiting.forEach(this::respondIfReady);
            });
        }
    }

    /**
     * Ends the fetches that have waited long enough, or whose leader has changed.
     *
     * @param brokers peer ids of all brokers of the cluster
     */
    public void tick(Set<String> brokers, Optional<String> leader, long nowNanos) {
        lastFetches.keySet().retainAll(brokers);
        @Nullable EncodedSnapshot kept = snapshot;
        if (kept != null && nowNanos - kept.usedNanos > SNAPSHOT_KEPT_NANOS) {
            snapshot = null;
        }
        if (waiting.values().stream().anyMatch(each -> each.isDue(leader, nowNanos))) {
            respondSoon();
        }
    }

    public boolean hasWaitingFetches() {
        return !waiting.isEmpty();
    }

    private void respondIfReady(String peer, Waiting fetch) {
        try {
            Optional<Source> source = voter.get();
            if (source.isEmpty() || isReady(fetch, source.get())) {
                waiting.remove(peer, fetch);
                fetch.response.complete(source.isEmpty() ? noVoter() : response(peer, fetch.fetch, source.get()));
            }
        } catch (IOException | RuntimeException e) {
            waiting.remove(peer, fetch);
            fetch.response.completeExceptionally(e);
        }
    }

    private static boolean isReady(Waiting fetch, Source source) {
        return source.applied().index() > fetch.fetch.end().index()
                || fetch.isDue(source.view().leader(), System.nanoTime());
    }

    private byte[] response(String peer, ObserverFetch fetch, Source source) throws IOException {
        AppliedState applied = source.applied();
        requireBroker(peer, applied);
        QuorumView view = source.view();
        // Without a leader, this voter may be the one whose history the cluster has given up.
        ObserverFetchResponse.Content content =
                view.leader().isEmpty() && fetch.end().term() > applied.term()
                        ? new ObserverFetchResponse.Entries(List.of())
                        : content(fetch, applied, source);
        return new ObserverFetchResponse(view, source.needsRaftOn(peer), content).encode();
    }

    /** The observer can have another history if the voters have continued from an older copy of a data directory. */
    private ObserverFetchResponse.Content content(ObserverFetch fetch, AppliedState applied, Source source)
            throws IOException {
        PeerPosition end = fetch.end();
        if (end.index() >= applied.index()) {
            return applied.term() > end.term()
                    ? new ObserverFetchResponse.OtherHistory()
                    : new ObserverFetchResponse.Entries(List.of());
        }
        // a snapshot is faster for a new broker
        OptionalLong term = end.index() < 0 ? OptionalLong.empty() : source.term(end.index());
        if (term.isPresent() && term.getAsLong() != end.term()) {
            return new ObserverFetchResponse.OtherHistory();
        }
        List<CommittedEntry> entries = term.isEmpty() ? List.of() : entries(source, end.index() + 1, applied.index());
        return entries.isEmpty() ? snapshotPart(fetch, applied) : new ObserverFetchResponse.Entries(entries);
    }

    private static List<CommittedEntry> entries(Source source, long first, long last) throws IOException {
        List<CommittedEntry> entries = new ArrayList<>();
        int bytes = 0;
        for (long index = first;
                index <= last && bytes < RESPONSE_BYTES && entries.size() < RESPONSE_ENTRIES;
                index++) {
            Optional<CommittedEntry> entry = source.entry(index);
            if (entry.isEmpty()) {
                break;
            }
            entries.add(entry.get());
            bytes += entry.get().bytes().remaining();
        }
        return entries;
    }

    /** Observers share a snapshot while one of them is receiving it. Otherwise each would make the others start again. */
    private ObserverFetchResponse.SnapshotPart snapshotPart(ObserverFetch fetch, AppliedState applied) {
        @Nullable EncodedSnapshot kept = snapshot;
        boolean isUsable =
                kept != null && kept.position.index() > fetch.end().index() && kept.position.index() <= applied.index();
        PeerPosition position = kept != null && isUsable ? kept.position : applied.position();
        ByteBuffer bytes =
                kept != null && isUsable ? kept.bytes : ByteBuffer.wrap(SnapshotFormatV1.encode(applied.state()));
        if (bytes.limit() > RESPONSE_BYTES) {
            snapshot = new EncodedSnapshot(position, bytes, System.nanoTime());
        }
        int offset =
                fetch.snapshotIndex() == position.index() ? Math.clamp(fetch.snapshotBytes(), 0, bytes.limit()) : 0;
        return new ObserverFetchResponse.SnapshotPart(
                position, bytes.limit(), offset, bytes.slice(offset, Math.min(RESPONSE_BYTES, bytes.limit() - offset)));
    }
}
