package io.millrace.broker.console.view;

import io.millrace.broker.activity.ClusterActivity;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.lag.LeaderLogs;
import io.millrace.broker.network.NetworkServer;
import io.millrace.metadata.MetadataLog;
import java.util.function.IntSupplier;

/**
 * The parts of the broker that the pages read.
 *
 * @param controller finds the broker id of the active controller; it may wait
 */
public record ConsoleSources(
        int brokerId,
        MetadataLog metadata,
        NetworkServer network,
        RequestDispatcher dispatcher,
        LeaderLogs leaders,
        ClusterActivity activity,
        IntSupplier controller) {}
