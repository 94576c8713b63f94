package io.millrace.broker.cluster.upgrade;

import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.cluster.join.VersionProbe.OlderBroker;
import io.millrace.metadata.FeatureLevel;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/**
 * Refuses to start a broker beside the running brokers of a cluster below {@link FeatureLevel#OLDEST}. Brokers that are down do not count.
 *
 * @param probe finds the broker of an older release at an address. May block
 */
record OlderClusterCheck(Function<String, Optional<OlderBroker>> probe) {
    private static final int PROBES_MAX = 32;

    /** For a member whose own metadata is below that level. Only a broker that serves a higher level shows that the metadata is outdated. */
    void requireNoneInCluster(Uuid cluster, Collection<String> addresses) throws IOException {
        List<OlderBroker> older = find(addresses).stream()
                .filter(broker -> broker.cluster()
                        .map(served -> served.id().equals(cluster.toString()))
                        .orElse(true))
                .toList();
        if (older.stream().allMatch(broker -> broker.cluster().isEmpty() || servesOldLevel(broker))) {
            refuse(older);
        }
    }

    /** For a broker that knows nothing of its cluster. An older broker that does not serve clients yet refuses the admission later. */
    void requireNoneToJoin(Collection<String> addresses) throws IOException {
        refuse(find(addresses).stream()
                .filter(OlderClusterCheck::servesOldLevel)
                .toList());
    }

    private static boolean servesOldLevel(OlderBroker broker) {
        return broker.cluster()
                .filter(served -> served.featureLevel() < FeatureLevel.OLDEST)
                .isPresent();
    }

    private List<OlderBroker> find(Collection<String> addresses) throws IOException {
        BlockingPool pool = new BlockingPool("version-probe", PROBES_MAX);
        try {
            var answers = addresses.stream()
                    .distinct()
                    .map(address -> CompletableFuture.supplyAsync(() -> probe.apply(address), pool))
                    .toList();
            List<OlderBroker> found = new ArrayList<>();
            for (var answer : answers) {
                StartupWait.await(answer).ifPresent(found::add);
            }
            return found;
        } finally {
            pool.shutdown();
        }
    }

    private static void refuse(List<OlderBroker> older) throws IOException {
        if (older.isEmpty()) {
            return;
        }
        String level = older.stream()
                .flatMap(broker -> broker.cluster().stream())
                .map(served -> "at feature level " + served.featureLevel())
                .findFirst()
                .orElse("below feature level " + FeatureLevel.OLDEST);
        throw new IOException("An older version of Millrace runs this cluster " + level + " (at "
                + String.join(", ", older.stream().map(OlderBroker::address).toList())
                + "). The former version can still start with this data directory. To upgrade, either stop all brokers, and then start"
                + " them with this version: the cluster migrates by itself. Or, without downtime: (1) upgrade the brokers to 1.2.0,"
                + " one at a time; (2) run 'millrace cluster upgrade --yes' with 1.2.0; (3) upgrade them to this version, one at a"
                + " time. See docs/upgrades.md");
    }
}
