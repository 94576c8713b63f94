package io.millrace.remote.verify;

import io.millrace.metadata.MetadataLog;
import io.millrace.remote.history.UnknownHistory;
import io.millrace.remote.store.ObjectStore;
import io.millrace.remote.upload.CopyQuota;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The services that the checks of the object store use.
 *
 * @param logs opens the log of a replica on this broker
 * @param quota that of all uploads
 * @param damagedPacks receives the packs whose contents the next restore point has to upload again
 */
public record CheckEnvironment(
        int brokerId,
        MetadataLog metadata,
        ObjectStore store,
        Function<TopicIdPartition, CompletableFuture<PartitionLog>> logs,
        Supplier<CheckSettings> settings,
        CopyQuota quota,
        Consumer<String> damagedPacks,
        LongSupplier nanoTime) {
    private static final long WAIT_SECONDS = 60;

    boolean hasUnknownHistory() throws IOException {
        Optional<UnknownHistory> suspected = UnknownHistory.suspect(store, metadata.image());
        return suspected.isPresent() && suspected.get().isUnknownTo(await(metadata.latest()));
    }

    static <T> T await(CompletableFuture<T> result) throws IOException {
        try {
            return result.get(WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("The controller or a disk has not answered for " + WAIT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The check was interrupted");
        }
    }
}
