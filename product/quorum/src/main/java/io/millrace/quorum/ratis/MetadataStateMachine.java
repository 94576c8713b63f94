package io.millrace.quorum.ratis;

import io.millrace.metadata.UnsupportedFeatureLevelException;
import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.AppliedStateListener;
import io.millrace.quorum.ratis.state.QuorumEntry;
import io.millrace.quorum.ratis.state.QuorumEntryCodec;
import io.millrace.quorum.ratis.state.QuorumLogState;
import io.millrace.quorum.ratis.state.QuorumLogState.Step;
import io.millrace.quorum.witness.VoterWitness;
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
    private final AppliedStateListener listener;
    private final DurableFileNames names;
    private final VoterWitness witness;
    private final SnapshotFiles snapshots = new SnapshotFiles();
    private volatile AppliedState applied = AppliedState.NONE;
    private volatile PeerPosition loaded = PeerPosition.NONE;

    MetadataStateMachine(AppliedStateListener listener, DurableFileNames names, VoterWitness witness) {
        this.witness = witness;
        this.listener = listener;
        this.names = names;
    }

    AppliedState applied() {
        return applied;
    }

    /**
     * Fails the log if an entry of the current leader contradicts a committed one. That happens if it was elected with the vote of an
     * older copy of a broker. Ratis would continue with two different states.
     */
    void requireSameHistory(AppliedState committed, long term, long index) throws CorruptMetadataException {
        if (index <= committed.index() && term > committed.term()) {
            var failure = CorruptMetadataException.otherHistory("the controller has entry " + index + " of term " + term
                    + ", but entry " + committed.index() + " of term " + committed.term() + " was committed");
            listener.failed(failure);
            throw failure;
        }
    }

    /** Position of the last snapshot that was loaded. Entries of the log up to it may be leftovers of a deposed leader. */
    PeerPosition loaded() {
        return loaded;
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

        QuorumLogState state = SnapshotFiles.read(snapshot.getFile().getPath());
        UnsupportedFeatureLevelException.check(state.image().featureLevel());
        loaded = new PeerPosition(snapshot.getTerm(), snapshot.getIndex());
        applied = new AppliedState(state, snapshot.getTerm(), snapshot.getIndex());
        setLastAppliedTermIndex(snapshot.getTermIndex());
        listener.reached(applied);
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
            Step step = applied.state().apply(entry, logged.getTerm());
            applied = new AppliedState(step.after(), logged.getTerm(), logged.getIndex());
            updateLastAppliedTermIndex(logged.getTerm(), logged.getIndex());
            witness.confirm(logged.getTerm(), logged.getIndex());
            listener.applied(applied, entry, step.outcome());
        } catch (RuntimeException e) {
            listener.failed(e);
            throw e;
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        applied = new AppliedState(applied.state(), term, index);
        listener.reached(applied);
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        if (index > loaded.index()
                && index <= applied.index() + 1) { // from the log; that of a snapshot may not be durable yet
            witness.confirm(QuorumFileCheck.voters(index, configuration));
        }
    }

    @Override
    public long takeSnapshot() throws IOException {
        TermIndex position = getLastAppliedTermIndex();
        if (position.getIndex() < 0) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        snapshots.write(applied.state(), position);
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
