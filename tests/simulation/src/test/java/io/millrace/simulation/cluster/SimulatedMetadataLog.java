package io.millrace.simulation.cluster;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImagePublisher;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.simulation.cluster.MetadataQuorum.Entry;
import io.millrace.simulation.cluster.MetadataQuorum.Submission;
import io.millrace.simulation.runtime.SimulatedNetwork;
import io.millrace.simulation.runtime.SimulatedProcess;
import io.millrace.simulation.runtime.Timeline;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * A broker's view of the {@link MetadataQuorum}. It applies the entries in order, but late, and sends its commands again until they are in
 * the log.
 */
final class SimulatedMetadataLog implements MetadataLog {
    private static final long TIMEOUT_NANOS = 30 * Timeline.SECONDS;

    private final MetadataQuorum quorum;
    private final SimulatedNetwork network;
    private final SimulatedProcess process;
    private final int host;
    private final LongConsumer controllerListener;
    private final ImagePublisher publisher;
    private final Map<Submission, CompletableFuture<Applied>> pending = new HashMap<>();
    private int applied;
    private boolean catchingUp;
    private long controllerTerm = MetadataQuorum.ANY_TERM;

    /**
     * @param persistedEntries entries that are already on the host's disk
     * @param controllerListener receives the term in which this broker is the controller, after it has applied all earlier entries;
     *     ANY_TERM when it no longer is
     */
    SimulatedMetadataLog(
            MetadataQuorum quorum,
            SimulatedNetwork network,
            SimulatedProcess process,
            int host,
            int persistedEntries,
            LongConsumer controllerListener) {
        this.quorum = quorum;
        this.network = network;
        this.process = process;
        this.host = host;
        this.applied = persistedEntries;
        this.controllerListener = controllerListener;
        this.publisher = new ImagePublisher(
                persistedEntries == 0
                        ? ClusterImage.EMPTY
                        : quorum.entries().get(persistedEntries - 1).applied().image());
        quorum.join(this);
        onNewEntries();
    }

    int host() {
        return host;
    }

    boolean isPaused() {
        return process.isPaused();
    }

    /** Number of applied entries. */
    int applied() {
        return applied;
    }

    @Override
    public ClusterImage image() {
        return publisher.image();
    }

    @Override
    public CompletableFuture<ClusterImage> latest() {
        CompletableFuture<ClusterImage> result = new CompletableFuture<>();
        completeWhenApplied(quorum.entries().size(), result);
        return result;
    }

    private void completeWhenApplied(int entries, CompletableFuture<ClusterImage> result) {
        if (applied >= entries) {
            result.complete(image());
        } else {
            process.after(20 * Timeline.MILLIS, () -> completeWhenApplied(entries, result));
        }
    }

    @Override
    public CompletableFuture<Applied> submit(MetadataCommand command) {
        return submit(command, MetadataQuorum.ANY_TERM);
    }

    @Override
    public CompletableFuture<Applied> submit(MetadataCommand command, long term) {
        Submission submission = new Submission(command, term);
        CompletableFuture<Applied> result = new CompletableFuture<>();
        pending.put(submission, result);
        send(submission, process.timeline().nowNanos() + TIMEOUT_NANOS);
        return result;
    }

    private void send(Submission submission, long deadlineNanos) {
        CompletableFuture<Applied> result = pending.get(submission);
        if (result == null || process.hasEnded()) {
            return;
        }
        if (process.timeline().nowNanos() >= deadlineNanos) {
            pending.remove(submission);
            result.completeExceptionally(new TimeoutException("the metadata quorum has no leader"));
            return;
        }
        int leader = quorum.leader();
        network.send(host, leader, () -> quorum.receive(leader, submission));
        long pause = process.timeline().between(20 * Timeline.MILLIS, 320 * Timeline.MILLIS);
        process.after(pause, () -> send(submission, deadlineNanos));
    }

    /** The quorum has entries that this broker has not applied. */
    void onNewEntries() {
        if (!catchingUp) {
            catchingUp = true;
            process.after(network.delay(), this::catchUp);
        }
    }

    private void catchUp() {
        if (applied == quorum.entries().size()) {
            catchingUp = false;
            return;
        }
        boolean isReachable = quorum.leader() >= 0 && network.reaches(quorum.leader(), host);
        if (isReachable || isController()) {
            apply(quorum.entries().get(applied++));
        }
        process.after(isReachable ? network.delay() : 200 * Timeline.MILLIS, this::catchUp);
    }

    private void apply(Entry entry) {
        Applied result = entry.applied();
        if (result.image().version() != publisher.image().version()) {
            publisher.publish(result.image(), result.delta());
        }
        CompletableFuture<Applied> future = pending.remove(entry.submission());
        if (future != null) {
            future.complete(result);
        }
    }

    private boolean isController() {
        return controllerTerm != MetadataQuorum.ANY_TERM;
    }

    /** This broker is the controller in this term or, with ANY_TERM, has learnt that it no longer is. */
    void onElection(long term) {
        process.run(() -> {
            while (term != MetadataQuorum.ANY_TERM && applied < quorum.entries().size()) {
                apply(quorum.entries().get(applied++));
            }
            if (controllerTerm != term) {
                controllerTerm = term;
                controllerListener.accept(term);
            }
        });
    }

    @Override
    public void subscribe(ImageListener listener) {
        publisher.subscribe(listener);
    }

    @Override
    public CompletableFuture<Throwable> failure() {
        return new CompletableFuture<>();
    }

    @Override
    public void close() {
        quorum.leave(this);
    }
}
