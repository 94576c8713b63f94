package io.millrace.quorum.ratis.observer;

import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.ratis.peer.PeerNetwork;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.AppliedStateListener;
import io.millrace.quorum.ratis.state.QuorumEntry;
import io.millrace.quorum.ratis.state.QuorumLogState;
import io.millrace.quorum.ratis.state.QuorumView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches committed entries from a voter, writes them to the {@link ObserverLog}, and then applies them. Has one thread while it runs. One thread
 * at a time starts and stops it; the other methods are safe for any thread.
 */
public final class MetadataObserver {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataObserver.class);
    private static final long PAUSE_MS = 50;
    private static final long NO_SNAPSHOT = -1;

    private final ObserverLog log;
    private final PeerNetwork network;
    private final BiFunction<String, byte[], CompletableFuture<byte[]>> fetcher;
    private final AppliedStateListener listener;
    private final FetchSources sources;
    private final AtomicReference<@Nullable String> announced = new AtomicReference<>();

    private volatile AppliedState applied = AppliedState.NONE;
    private volatile QuorumView view = QuorumView.NONE;
    private volatile OptionalLong outsideGroupAt = OptionalLong.empty();
    private volatile @Nullable Thread thread;
    private volatile boolean stopping;
    private volatile String source = "";

    /** Completed to end the thread's wait for a response or a pause. */
    private volatile CompletableFuture<Void> wakeUp = new CompletableFuture<>();

    // the first parts of a snapshot; owned by the thread
    private long snapshotIndex = NO_SNAPSHOT;
    private ByteArrayOutputStream snapshot = new ByteArrayOutputStream();

    /** @param fetcher sends a fetch to a peer */
    public MetadataObserver(
            Path directory,
            String self,
            PeerNetwork network,
            BiFunction<String, byte[], CompletableFuture<byte[]>> fetcher,
            AppliedStateListener listener) {
        this.network = network;
        this.fetcher = fetcher;
        this.listener = listener;
        sources = new FetchSources(self, network);
        log = new ObserverLog(directory);
    }

    /** Reads the observer's files, if there are any, and passes their state to the listener. */
    public void load() throws IOException {
        applied = log.recover();
        listener.reached(applied);
    }

    /** The last entry on the observer's disk. */
    public PeerPosition position() {
        return applied.position();
    }

    /** The Raft group, as the last voter has described it. Has no leader while no voter with one responds. */
    public QuorumView view() {
        return view;
    }

    /** The {@link System#nanoTime} of the last fetch, if the leader has answered that this broker has no part in the Raft group. */
    public OptionalLong outsideGroupAtNanos() {
        return outsideGroupAt;
    }

    public boolean isRunning() {
        return thread != null;
    }

    /**
     * Handles the announcement of a leader. An observer that has metadata changes its source only if it has a connection to the leader, so that
     * a leader that it cannot reach does not keep it from the other voters. The leader repeats the announcement.
     */
    public void announced(String leader, long term) {
        QuorumView known = view;
        if (term < known.term()) {
            return;
        }
        if (known.leader().isPresent() && term > known.term()) {
            // the thread may be waiting for a disk, and the broker's heartbeats must reach the new controller
            view = new QuorumView(Optional.of(leader), term, known.members(), known.changing());
        }
        if (network.isConnected(leader) || applied.index() < 0) {
            announced.set(leader);
            if (!leader.equals(source)) {
                wakeUp.complete(null);
            }
        }
    }

    /** @param known the state that this broker has applied, which may be from Ratis */
    public void start(AppliedState known) {
        stopping = false;
        thread = Thread.ofPlatform().daemon().name("metadata-observer").start(() -> run(known));
    }

    /** Returns when the thread has ended. */
    public void stop() {
        @Nullable Thread running = thread;
        if (running == null) {
            return;
        }
        stopping = true;
        wakeUp.complete(null);
        try {
            running.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread = null;
        view = QuorumView.NONE;
        outsideGroupAt = OptionalLong.empty();
    }

    /** Deletes the files of a stopped observer. */
    public void deleteLog() throws IOException {
        log.delete();
        applied = AppliedState.NONE;
    }

    private void run(AppliedState known) {
        try {
            if (known.index() > applied.index()) {
                log.replace(known);
                applied = known;
            }
            for (wakeUp = new CompletableFuture<>(); !stopping; wakeUp = new CompletableFuture<>()) {
                if (!fetch()) {
                    source = "";
                    wakeUp.completeOnTimeout(null, PAUSE_MS, TimeUnit.MILLISECONDS)
                            .join();
                }
            }
        } catch (IOException | RuntimeException e) {
            listener.failed(e);
        }
    }

    /**
     * Returns false if the next fetch needs a pause.
     *
     * @throws IOException if the disk fails, or the voters have another history
     */
    private boolean fetch() throws IOException {
        Optional.ofNullable(announced.getAndSet(null)).ifPresent(sources::use);
        Optional<String> peer = sources.current(applied.image());
        if (peer.isEmpty()) {
            return false;
        }
        if (!peer.get().equals(source)) {
            discardSnapshot(); // the parts of two voters need not fit together
        }
        source = peer.get();
        long sentNanos = System.nanoTime();
        CompletableFuture<byte[]> response = fetcher.apply(
                peer.get(),
                new ObserverFetch(applied.position(), view.leader(), snapshotIndex, snapshot.size()).encode());
        CompletableFuture.anyOf(response, wakeUp)
                .handle((done, failure) -> true)
                .join();
        if (response.isCompletedExceptionally()) {
            LOG.debug("Cannot fetch metadata from peer {}", peer.get(), response.exceptionNow());
            view = view.withoutLeader();
            sources.leave(peer.get());
            return false;
        }
        return !response.isDone() || handle(peer.get(), ObserverFetchResponse.decode(response.resultNow()), sentNanos);
    }

    private boolean handle(String peer, ObserverFetchResponse response, long sentNanos) throws IOException {
        switch (response.content()) {
            case ObserverFetchResponse.NoVoter _ -> {
                view = view.withoutLeader();
                sources.heardFromObserver(peer, response.view());
                return false;
            }
            case ObserverFetchResponse.OtherHistory _ ->
                throw CorruptMetadataException.otherHistory(
                        "peer " + peer + " has not committed entry " + applied.index() + " of term " + applied.term());
            case ObserverFetchResponse.Entries entries -> append(entries.entries());
            case ObserverFetchResponse.SnapshotPart part -> {
                if (!receive(part)) {
                    return true; // without a leader this broker sends no commands, whose results a snapshot would lack
                }
            }
        }
        view = response.view();
        outsideGroupAt = response.needsRaft() ? OptionalLong.empty() : OptionalLong.of(sentNanos);
        sources.heardFromVoter(peer, response.view());
        return response.view().leader().isPresent();
    }

    private void append(List<CommittedEntry> entries) throws IOException {
        discardSnapshot();
        if (entries.isEmpty()) {
            return;
        }
        log.append(entries);
        entries.forEach(this::apply);
        if (log.isLong()) {
            log.replace(applied);
        }
    }

    private void apply(CommittedEntry committed) {
        AppliedState before = applied;
        Optional<QuorumEntry> entry = committed.decode();
        Optional<QuorumLogState.Step> step = entry.map(decoded -> before.state().apply(decoded, committed.term()));
        AppliedState after = new AppliedState(
                step.map(QuorumLogState.Step::after).orElse(before.state()), committed.term(), before.index() + 1);
        applied = after;
        if (entry.isPresent() && step.isPresent()) {
            listener.applied(after, entry.get(), step.get().outcome());
        } else {
            listener.reached(after);
        }
    }

    /** Returns whether the snapshot is complete. */
    private boolean receive(ObserverFetchResponse.SnapshotPart part) throws IOException {
        if (part.offset() == 0) {
            discardSnapshot();
        }
        snapshotIndex = part.position().index();
        snapshot.writeBytes(CommittedEntry.toArray(part.bytes()));
        if (snapshot.size() < part.size()) {
            return false;
        }
        AppliedState received = ObserverLog.snapshot(part.position(), snapshot.toByteArray());
        discardSnapshot();
        log.replace(received);
        applied = received;
        listener.reached(received);
        return true;
    }

    private void discardSnapshot() {
        snapshotIndex = NO_SNAPSHOT;
        snapshot = new ByteArrayOutputStream();
    }
}
