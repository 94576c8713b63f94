package io.millrace.metadata.ratis;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.UnsupportedFeatureLevelException;
import io.millrace.metadata.ratis.state.QuorumEntry;
import io.millrace.metadata.ratis.state.QuorumEntryCodec;
import io.millrace.metadata.ratis.state.QuorumLogState;
import io.millrace.metadata.ratis.state.QuorumLogState.Step;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/** Connects Ratis with {@link QuorumLogState}. One thread of Ratis applies the entries; other threads call the remaining methods. */
final class MetadataStateMachine extends BaseStateMachine {
    private final Listener listener;
    private final DurableFileNames names;
    private final Runnable onMembersChanged;
    private final SnapshotFiles snapshots = new SnapshotFiles();
    private volatile QuorumLogState state = QuorumLogState.of(ClusterImage.EMPTY);

    /** Follows the state, on the thread that applies entries. */
    interface Listener {
        void applied(QuorumEntry entry, Step step);

        /** A snapshot was loaded, at startup or because the leader sent it. */
        void loaded(QuorumLogState before, QuorumLogState after);

        /** The log cannot continue. Called on any thread. */
        void failed(Throwable cause);
    }

    MetadataStateMachine(Listener listener, DurableFileNames names, Runnable onMembersChanged) {
        this.listener = listener;
        this.names = names;
        this.onMembersChanged = onMembersChanged;
    }

    QuorumLogState state() {
        return state;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        getLifeCycle().startAndTransition(() -> {
            snapshots.init(storage);
            load();
        });
    }

    private void load() throws IOException {
        SingleFileSnapshotInfo snapshot = snapshots.refresh().orElse(null);
        if (snapshot == null) {
            return;
        }
        QuorumLogState before = state;
        QuorumLogState loaded = SnapshotFiles.read(snapshot.getFile().getPath());
        UnsupportedFeatureLevelException.check(loaded.image().featureLevel());
        state = loaded;
        setLastAppliedTermIndex(snapshot.getTermIndex());
        listener.loaded(before, loaded);
    }

    @Override
    public SnapshotFiles getStateMachineStorage() {
        return snapshots;
    }

    /** Called when a snapshot of the leader is complete, before it replaces the local one. */
    @Override
    public void pause() {
        try {
            snapshots.flushReceived();
        } catch (IOException e) {
            listener.failed(e);
            throw new IllegalStateException("Cannot flush a metadata snapshot of the leader", e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        names.flush();
        getLifeCycle().startAndTransition(this::load);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto logged = transaction.getLogEntry();
        try {
            QuorumEntry entry = QuorumEntryCodec.decode(
                    logged.getStateMachineLogEntry().getLogData().toByteArray());
            Step step = state.apply(entry, logged.getTerm());
            state = step.after();
            updateLastAppliedTermIndex(logged.getTerm(), logged.getIndex());
            listener.applied(entry, step);
        } catch (RuntimeException e) {
            listener.failed(e);
            throw e;
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        onMembersChanged.run();
    }

    @Override
    public long takeSnapshot() throws IOException {
        TermIndex position = getLastAppliedTermIndex();
        if (position.getIndex() < 0) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        snapshots.write(state, position);
        return position.getIndex();
    }

    /** Called before Ratis flushes the log, so the names of new segments are durable first. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        try {
            names.flush();
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        listener.failed(cause);
    }
}
