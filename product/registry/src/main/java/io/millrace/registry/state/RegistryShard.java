package io.millrace.registry.state;

import io.millrace.coordinator.Admission;
import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.CoordinatorShard;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.UndoMap;
import io.millrace.protocol.state.StateBudget.Priority;
import io.millrace.registry.state.RegistryRecord.Counters;
import io.millrace.registry.state.RegistryStore.Written;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/** The state machine of the registry's only shard. Its state is one immutable value, so a read takes no time on the shard's thread. */
final class RegistryShard implements CoordinatorShard<RegistryShard.Command, RegistryRecord> {
    private static final Admission GROWTH =
            new Admission(Priority.ONGOING, Errors.POLICY_VIOLATION, "a change of the schema registry");
    private static final String KEY = "state";

    private final UndoMap<String, RegistryState> current;
    private final Consumer<RegistryState> onCommitted;
    private final TeamSubjects teams;

    /** Whether the load has found offsets without records after the last {@link Counters}. */
    private boolean mayHaveLostIds;

    private int lastAvoidedId;

    sealed interface Command {}

    /**
     * @param avoidedIds the number of ids that the next new schema skips. A new registry begins at 1
     * @param hasHadStandby whether a new registry skips them too, because a standby may have a record with its first id
     */
    record Loaded(int avoidedIds, boolean hasHadStandby) implements Command {}

    record Execute<T>(Function<Changes, T> function, ReplyHandle<Outcome<T>> reply) implements Command {}

    /** The reply to a command; it throws the {@link RegistryException} of one that has failed. */
    interface Outcome<T> {
        Written<T> get();

        static <T> Outcome<T> failed(RegistryException failure) {
            return () -> {
                throw failure;
            };
        }
    }

    /** @param onCommitted gets the state after the load and after each write */
    RegistryShard(UndoLog undo, TeamSubjects teams, Consumer<RegistryState> onCommitted) {
        this.teams = teams;
        this.current = new UndoMap<>(undo, (_, state) -> state.heapBytes());
        this.onCommitted = onCommitted;
    }

    private RegistryState state() {
        return Objects.requireNonNullElse(current.get(KEY), RegistryState.EMPTY);
    }

    @Override
    public CoordinatorResult<Command, RegistryRecord> decide(Command command, Timestamps now) {
        Changes changes = new Changes(state(), now.wallMs(), lastAvoidedId);
        return switch (command) {
            case Loaded(int avoidedIds, boolean hasHadStandby) -> {
                long last = (long) state().highestKnownId() + avoidedIds;
                boolean skips = hasHadStandby || state().highestKnownId() > 0;
                lastAvoidedId = skips && last < Integer.MAX_VALUE ? (int) last : 0;
                if (mayHaveLostIds) {
                    changes.skipId(); // writes the counters, before compaction hides the missing offsets
                }
                Deletions.removeLeftovers(changes);
                yield result(changes, List.of());
            }
            case Execute<?> execute -> execute(execute, changes);
        };
    }

    private <T> CoordinatorResult<Command, RegistryRecord> execute(Execute<T> command, Changes changes) {
        Written<T> written;
        try {
            written = new Written<>(command.function().apply(changes), !changes.isEmpty());
            teams.check(state(), changes);
        } catch (RegistryException e) {
            return CoordinatorResult.reply(new Reply<>(command.reply(), Outcome.failed(e)));
        }
        Reply<Outcome<T>> reply = new Reply<>(command.reply(), () -> written);
        return written.changed() ? result(changes, List.of(reply)) : CoordinatorResult.reply(reply);
    }

    private CoordinatorResult<Command, RegistryRecord> result(Changes changes, List<Reply<?>> replies) {
        List<Reply<?>> all = new ArrayList<>(replies);
        all.addFirst(Reply.notification(onCommitted, changes.state()));
        return new CoordinatorResult<>(changes.records(), all, List.of(), false);
    }

    @Override
    public void replay(RegistryRecord change) {
        current.put(KEY, state().apply(change));
        mayHaveLostIds &= !(change instanceof Counters);
    }

    /**
     * Each missing record may have been a write, and have assigned an id. Compaction keeps the last counters, so later ones replace this
     * estimate unless they are lost.
     */
    @Override
    public void skipped(long offsets) {
        RegistryState state = state();
        int highestId = Math.clamp(state.highestKnownId() + offsets, 0, Integer.MAX_VALUE);
        current.put(KEY, state.apply(new Counters(highestId, state.revision() + offsets)));
        mayHaveLostIds = true;
    }

    @Override
    public Optional<Admission> admission(Command command) {
        return command instanceof Loaded ? Optional.empty() : Optional.of(GROWTH);
    }

    @Override
    public List<Timer<Command>> timers(Timestamps now) {
        return List.of();
    }
}
