package io.millrace.console.view;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.metadata.MetadataLog;
import io.millrace.monitoring.activity.ClusterActivity;
import io.millrace.monitoring.lag.LeaderLogs;
import io.millrace.network.NetworkServer;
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
