package io.millrace.coordinator;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Runs the shards of one coordinator. Safe for any thread; no method blocks. Futures complete on a coordinator thread, or on the
 * caller's before the method returns.
 */
public final class ShardRuntime<C, R> implements AutoCloseable {
    private final IntFunction<ShardRunner<C, R>> newShard;
    private final OwnerLimits owners;
    private final Set<Integer> ledShards = ConcurrentHashMap.newKeySet();
    private volatile List<ShardRunner<C, R>> shards = List.of();

    /** @param shards number of partitions that the internal topic has or will be created with */
    public ShardRuntime(
            int shards, CoordinatorShardFactory<C, R> factory, ShardEnvironment environment, ShardLimits limits) {
        owners = environment.owners();
        newShard = id -> new ShardRunner<>(id, factory, environment, limits);
        resize(shards);
    }

    /**
     * Sets the number of the topic's partitions, which another broker may have created with another configuration. Called by one thread at
     * a time, and before one of the new shards is elected.
     */
    public void resize(int count) {
        List<ShardRunner<C, R>> before = shards;
        shards = IntStream.range(0, count)
                .mapToObj(id -> id < before.size() ? before.get(id) : newShard.apply(id))
                .toList();
        before.stream().skip(count).forEach(shard -> shard.resign(Errors.NOT_COORDINATOR));
        ledShards.removeIf(shard -> shard >= count);
    }

    public OwnerLimits owners() {
        return owners;
    }

    public int shards() {
        return shards.size();
    }

    /** The shard of a group id or transactional id; Kafka's coordinators use the same one. */
    public int shardOf(String id) {
        return shardOf(id, shards.size());
    }

    /** The partition of an id in an internal topic with this many partitions. */
    public static int shardOf(String id, int partitions) {
        return Utils.abs(id.hashCode()) % partitions;
    }

    /** This broker now leads the shard, and loads it in the background. Ignored unless the epoch is new. */
    public void elect(int shard, int leaderEpoch) {
        shards.get(shard).elect(leaderEpoch);
        ledShards.add(shard);
    }

    /** This broker no longer leads the shard. Waiting commands fail with NOT_COORDINATOR. */
    public void resign(int shard) {
        ledShards.remove(shard);
        shards.get(shard).resign(Errors.NOT_COORDINATOR);
    }

    /** Whether this broker leads the shard, loaded or not. */
    public boolean leads(int shard) {
        return ledShards.contains(shard);
    }

    /**
     * Queues a command for a shard and returns its reply.
     *
     * @param onError creates the reply for an error of the runtime (NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS,
     *     COORDINATOR_NOT_AVAILABLE, UNKNOWN_SERVER_ERROR) or of the log
     * @param command creates the command, given the handle for its reply
     */
    public <T> CompletableFuture<T> submit(
            int shard, Function<Errors, T> onError, Function<ReplyHandle<T>, C> command) {
        ReplyHandle<T> replyHandle = new ReplyHandle<>(onError);
        shards.get(shard).submit(command.apply(replyHandle), replyHandle);
        return replyHandle.future();
    }

    /**
     * As {@link #submit}, but executes the command on the calling thread if the shard is idle. That saves waking a worker, and a reply that
     * waits for no record is complete at once. Only for short commands that reply to nobody else, and for callers that hold no lock.
     */
    public <T> CompletableFuture<T> executeOrSubmit(
            int shard, Function<Errors, T> onError, Function<ReplyHandle<T>, C> command) {
        ReplyHandle<T> replyHandle = new ReplyHandle<>(onError);
        shards.get(shard).executeOrSubmit(command.apply(replyHandle), replyHandle);
        return replyHandle.future();
    }

    /**
     * Queues a command of the broker's own, which gets no reply and is not subject to the limit of pending commands. It waits for the end
     * of a load, and is dropped if this broker does not lead the shard.
     */
    public void execute(int shard, C command) {
        shards.get(shard).execute(command);
    }

    /** Calls {@link #execute} for all shards. */
    public void executeOnAll(C command) {
        shards.forEach(shard -> shard.execute(command));
    }

    /** Drops all shards. Waiting and later commands fail with COORDINATOR_NOT_AVAILABLE. */
    @Override
    public void close() {
        shards.forEach(shard -> shard.resign(Errors.COORDINATOR_NOT_AVAILABLE));
    }
}
