package io.millrace.broker.console;

import io.millrace.broker.lag.ConsumerLag;
import io.millrace.broker.lag.LeaderLogs;
import io.millrace.broker.network.NetworkServer;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.replication.Replicas;
import io.millrace.storage.LogStore;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * The parts of the broker that the pages read.
 *
 * @param controller finds the broker id of the active controller; it may wait
 */
public record ConsoleView(
        MetadataLog metadata,
        LogStore logs,
        Replicas replicas,
        NetworkServer network,
        BrokerRequests requests,
        LeaderLogs leaders,
        IntSupplier controller) {
    ClusterImage image() {
        return metadata.image();
    }

    int brokerId() {
        return replicas.brokerId();
    }

    ConsumerLag lag() {
        return new ConsumerLag(leaders);
    }

    /** Brokers that can answer requests, ordered by id. */
    List<Integer> runningBrokers() {
        return image().brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerRegistration::id)
                .sorted(Comparator.naturalOrder())
                .toList();
    }

    TopicImage topic(String name) throws ConsoleException {
        return image().topic(name).orElseThrow(() -> new ConsoleException("There is no topic " + name));
    }
}
