package io.millrace.insight.tiering;

import io.millrace.remote.RemoteSettings;
import io.millrace.remote.cluster.CountingStore;
import io.millrace.remote.cluster.StoreCheck;
import io.millrace.remote.restore.RestorePointStatus;
import io.millrace.remote.upload.UploadStatus;
import io.millrace.remote.verify.ObjectChecks;
import io.millrace.replication.transport.BucketTransport;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The parts of a broker with an object store that report their state.
 *
 * @param restorePoints empty until the broker serves requests
 */
public record TieringSources(
        CountingStore store,
        StoreCheck check,
        ObjectChecks objects,
        BucketTransport transport,
        Supplier<RemoteSettings> settings,
        Supplier<UploadStatus> uploads,
        Supplier<Optional<RestorePointStatus>> restorePoints) {}
