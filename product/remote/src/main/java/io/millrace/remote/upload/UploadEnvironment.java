package io.millrace.remote.upload;

import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.remote.RemoteSettings;
import io.millrace.remote.store.ObjectStore;
import io.millrace.system.BrokerClock;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The services that uploads use. The simulation replaces threads, clocks and random numbers.
 *
 * @param quota shared with the uploads of restore points
 * @param blocking runs tasks that wait for the disk or the store. Its threads must not be interrupted, which would close segment files
 */
public record UploadEnvironment(
        int brokerId,
        MetadataLog metadata,
        EffectiveConfig config,
        ObjectStore store,
        Supplier<RemoteSettings> settings,
        CopyQuota quota,
        UploadLoop loop,
        Executor blocking,
        BrokerClock clock,
        LongSupplier nanoTime,
        LongSupplier random) {}
