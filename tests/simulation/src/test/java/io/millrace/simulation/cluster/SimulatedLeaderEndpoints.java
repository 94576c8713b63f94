package io.millrace.simulation.cluster;

import io.millrace.replication.follower.FetchedRecords;
import io.millrace.replication.follower.LeaderEndpoints;
import io.millrace.simulation.runtime.SimulatedProcess;
import io.millrace.simulation.runtime.Timeline;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Sends the fetches of a follower to the partition leaders. */
final class SimulatedLeaderEndpoints implements LeaderEndpoints {
    private static final long TIMEOUT_NANOS = 2 * Timeline.SECONDS;

    private final PlantedBug bug;
    private final ConnectionPool connections;

    /** The number of fetches to each leader. */
    private final Map<Integer, Integer> fetches = new HashMap<>();

    SimulatedLeaderEndpoints(Cluster cluster, int host, SimulatedProcess process) {
        bug = cluster.bug();
        connections = new ConnectionPool(cluster, process, "broker", host);
    }

    @Override
    public CompletableFuture<FetchedRecords> fetch(int leaderId, FetchRequestData request) {
        bug.alter(request);
        int number = fetches.merge(leaderId, 1, Integer::sum);
        CompletableFuture<FetchedRecords> records = new CompletableFuture<>();
        var _ = connections
                .send(leaderId, ApiKeys.FETCH, FETCH_VERSION, request, TIMEOUT_NANOS)
                .whenComplete((received, failure) -> {
                    if (received instanceof FetchResponseData response) {
                        if (bug == PlantedBug.DROPS_OVERTAKEN_RESPONSES
                                && number != fetches.getOrDefault(leaderId, 0)) {
                            response.responses().clear();
                        }
                        records.complete(new Fetched(response));
                    } else {
                        records.completeExceptionally(new IOException(failure));
                    }
                });
        return records;
    }

    private record Fetched(FetchResponseData response) implements FetchedRecords {
        @Override
        public void release() {
            // The buffers are on the heap.
        }
    }
}
