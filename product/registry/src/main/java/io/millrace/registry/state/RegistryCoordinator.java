package io.millrace.registry.state;

import io.millrace.coordinator.CoordinatorShardFactory;
import io.millrace.coordinator.CoordinatorShardFactory.KeyValue;
import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.ShardRuntime;
import io.millrace.coordinator.ShardedCoordinator;
import io.millrace.coordinator.UndoLog;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.protocol.state.StateBudget;
import io.millrace.registry.state.RegistryShard.Command;
import io.millrace.registry.state.RegistryShard.Outcome;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Keeps the registry's state while this broker leads the only partition of its topic. Safe for any thread. */
public final class RegistryCoordinator extends ShardedCoordinator implements RegistryStore {
    private static final int SHARD = 0;
    private static final Counts NONE = new Counts(0, 0);

    /** Far beyond the ids that a cluster assigns after it has restored a backup of this one. */
    private static final int AVOIDED_IDS_MIN = 5_000;

    /** A tenth of the distance that a standby keeps to the ids of its primary. */
    private static final int AVOIDED_IDS_MAX = 10_000;

    private final String topic;
    private final StateBudget budget;
    private final Supplier<ClusterImage> image;
    private final ShardRuntime<Command, RegistryRecord> runtime;
    private volatile Counts counts = NONE;

    /** Both include soft-deleted ones. */
    public record Counts(int schemas, int subjects) {}

    public RegistryCoordinator(
            String topic, ShardEnvironment environment, ShardLimits limits, Supplier<ClusterImage> image) {
        this.image = image;
        this.topic = topic;
        this.budget = environment.budget();
        this.runtime = new ShardRuntime<>(1, new Factory(), environment, limits);
    }

    private final class Factory implements CoordinatorShardFactory<Command, RegistryRecord> {
        @Override
        public String name() {
            return topic;
        }

        @Override
        public RegistryShard create(int shard, UndoLog undo) {
            return new RegistryShard(
                    undo,
                    new TeamSubjects(image, budget),
                    state -> counts = new Counts(state.schemaCount(), state.subjectCount()));
        }

        /**
         * A cluster cannot tell whether it has started from older disks. Records and running producers may then have the id of a lost schema, so
         * that id must not get another meaning. The number is random, because the lost state may have skipped ids too.
         */
        @Override
        public Command loadedCommand() {
            return new RegistryShard.Loaded(
                    ThreadLocalRandom.current().nextInt(AVOIDED_IDS_MIN, AVOIDED_IDS_MAX),
                    StandbyMarks.hasHadStandby(image.get()));
        }

        @Override
        public Optional<KeyValue> encode(RegistryRecord change) {
            return Optional.of(RecordFormat.encode(change));
        }

        @Override
        public Optional<RegistryRecord> decode(ByteBuffer key, @Nullable ByteBuffer value) {
            return RecordFormat.decode(key, value);
        }
    }

    @Override
    public CompletableFuture<RegistryState> read() {
        return write(Changes::state).thenApply(Written::result);
    }

    @Override
    public <T> CompletableFuture<Written<T>> write(Function<Changes, T> write) {
        return runtime.<Outcome<T>>submit(
                        SHARD,
                        error -> Outcome.failed(failure(error)),
                        reply -> new RegistryShard.Execute<>(write, reply))
                .thenApply(Outcome::get);
    }

    private RegistryException failure(Errors error) {
        return switch (error) {
            case NOT_COORDINATOR ->
                new RegistryException(ErrorCode.NO_LEADER, "The registry's leader is changing. Try again.");
            case COORDINATOR_LOAD_IN_PROGRESS ->
                new RegistryException(ErrorCode.NO_LEADER, "The registry's leader is loading its schemas. Try again.");
            case COORDINATOR_NOT_AVAILABLE ->
                new RegistryException(
                        ErrorCode.STORE_UNAVAILABLE,
                        "The registry cannot write to " + topic
                                + ": too few replicas are in sync, or the broker is stopping. Try again.");
            case POLICY_VIOLATION -> new RegistryException(ErrorCode.NOT_PERMITTED, budget.fullMessage());
            default ->
                new RegistryException(
                        ErrorCode.STORE_ERROR,
                        "The registry cannot write to " + topic + ": " + error + ". See the log of its leader.");
        };
    }

    /** Returns the estimated heap of each subject. It may take long for a large registry, so the caller's thread computes it. */
    public Map<String, Long> sizes() {
        RegistryState state = read().join();
        return state.subjects("")
                .collect(Collectors.toMap(Subject::name, subject -> TeamSubjects.bytes(state, subject)));
    }

    /** The size of the registry; zeros unless this broker leads it. */
    public Counts counts() {
        return runtime.leads(SHARD) ? counts : NONE;
    }

    @Override
    protected ShardRuntime<?, ?> runtime() {
        return runtime;
    }
}
