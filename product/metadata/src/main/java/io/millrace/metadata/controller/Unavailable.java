package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.move.Outage;
import io.millrace.metadata.move.Outage.Cause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The replicas of one broker that are unavailable for one cause. */
record Unavailable(int brokerId, Cause cause) implements Comparable<Unavailable> {
    private static final Comparator<Unavailable> ORDER =
            Comparator.comparingInt(Unavailable::brokerId).thenComparing(Unavailable::cause);

    static Unavailable of(Outage outage) {
        return new Unavailable(outage.brokerId(), outage.cause());
    }

    /** Finds all in an image. */
    static SortedSet<Unavailable> in(ClusterImage image) {
        SortedSet<Unavailable> found = new TreeSet<>();
        for (TopicImage topic : image.topics().values()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.inSync().size() < partition.replicas().size()) {
                    partition.replicas().forEach(id -> found.addAll(ofReplica(image, partition, id)));
                }
            }
        }
        return found;
    }

    /** The causes for which one replica is unavailable. Empty if it is available, even if it is not in sync. */
    static List<Unavailable> ofReplica(ClusterImage image, PartitionImage partition, int brokerId) {
        BrokerRegistration broker = image.brokers().get(brokerId);
        List<Unavailable> causes = new ArrayList<>(0);
        if (broker == null || broker.fenced()) {
            causes.add(new Unavailable(brokerId, Cause.ABSENT_BROKER));
        }
        if (broker != null && !broker.hasOnlineDir(partition.directory(brokerId))) {
            causes.add(new Unavailable(brokerId, Cause.FAILED_DISK));
        }
        return causes;
    }

    /** A clause for the reason of a move. */
    String describe() {
        return cause == Cause.ABSENT_BROKER
                ? "broker " + brokerId + " is absent"
                : "a disk of broker " + brokerId + " has failed";
    }

    @Override
    public int compareTo(Unavailable other) {
        return ORDER.compare(this, other);
    }
}
