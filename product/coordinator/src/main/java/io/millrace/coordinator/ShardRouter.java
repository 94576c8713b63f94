package io.millrace.coordinator;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;

/**
 * Routes requests to the shards of one coordinator: to the shard that holds a group or transactional ID, or to all
 * shards, whose replies it combines. Safe for any thread.
 */
public record ShardRouter<C, R>(ShardRuntime<C, R> runtime) {

    /**
     * The entries of one shard, or of all shards.
     *
     * @param error NONE, or the reason why there are no entries
     */
    public record ShardList<E>(Errors error, List<E> entries) {
        public ShardList {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Submits a command to the shard that holds this group or transactional ID, as {@link ShardRuntime#submit} does.
     */
    public <T> CompletableFuture<T> submit(
            String id, Function<Errors, T> onError, Function<ReplyHandle<T>, C> command) {
        return runtime.submit(runtime.shardOf(id), onError, command);
    }

    /** Sends one request for each ID and completes with all replies, in the order of the IDs. */
    public static <T> CompletableFuture<List<T>> submitEach(
            List<String> ids, Function<String, CompletableFuture<T>> request) {
        return gather(ids.stream().map(request).toList());
    }

    /**
     * Lists the entries of all shards that this broker leads. The leaders of the other shards list theirs. Any other
     * error, such as COORDINATOR_LOAD_IN_PROGRESS, fails the whole list, which would be incomplete without that shard.
     */
    public <E> CompletableFuture<ShardList<E>> list(Function<ReplyHandle<ShardList<E>>, C> command) {
        List<CompletableFuture<ShardList<E>>> replies = IntStream.range(0, runtime.shards())
                .mapToObj(shard ->
                        runtime.<ShardList<E>>submit(shard, error -> new ShardList<>(error, List.of()), command))
                .toList();
        return gather(replies).thenApply(ShardRouter::merge);
    }

    private static <E> ShardList<E> merge(List<ShardList<E>> lists) {
        List<E> entries = new ArrayList<>();
        for (ShardList<E> list : lists) {
            if (list.error() != Errors.NONE && list.error() != Errors.NOT_COORDINATOR) {
                return list;
            }
            entries.addAll(list.entries());
        }
        return new ShardList<>(Errors.NONE, entries);
    }

    private static <T> CompletableFuture<List<T>> gather(List<CompletableFuture<T>> replies) {
        return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
                .thenApply(done -> replies.stream().map(CompletableFuture::join).toList());
    }
}
