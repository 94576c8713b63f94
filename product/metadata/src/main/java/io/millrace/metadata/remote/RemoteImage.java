package io.millrace.metadata.remote;

import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The state of tiered storage. Immutable.
 *
 * @param topics the topics with tiered storage by id, including deleted ones that can be restored
 * @param discarded folders whose objects are to be deleted, each with the version of the first image that does not use it
 */
public record RemoteImage(PMap<Uuid, RemoteTopic> topics, PMap<String, Long> discarded, RestorePoints restorePoints) {
    public static final RemoteImage EMPTY =
            new RemoteImage(HashTreePMap.empty(), HashTreePMap.empty(), RestorePoints.NONE);

    public Optional<RemoteTopic> topic(Uuid id) {
        return Optional.ofNullable(topics.get(id));
    }

    public Optional<RemotePartition> partition(Uuid topicId, int index) {
        return topic(topicId).map(topic -> topic.partitions().get(index));
    }

    /** Returns the pointer of a partition. Empty before its first upload. */
    public Optional<RemoteLog> log(Uuid topicId, int index) {
        return partition(topicId, index).map(partition -> partition.current().log());
    }

    /** Returns true if the cluster has a tiered topic or a restore point. */
    public boolean refersToObjects() {
        return !topics.isEmpty() || !restorePoints.kept().isEmpty();
    }

    public RemoteImage with(Uuid id, RemoteTopic topic) {
        return new RemoteImage(topics.plus(id, topic), discarded, restorePoints);
    }

    /** Gives the objects of a topic to another id. */
    public RemoteImage moved(Uuid from, Uuid to) {
        return topic(from)
                .map(topic -> new RemoteImage(topics.minus(from).plus(to, topic), discarded, restorePoints))
                .orElse(this);
    }

    /** Removes a topic, and has its objects deleted. */
    public RemoteImage discarding(Uuid id, long version) {
        return topic(id)
                .map(topic -> new RemoteImage(topics.minus(id), discarded.plus(topic.folder(), version), restorePoints))
                .orElse(this);
    }

    public RemoteImage withoutFolder(String folder) {
        return new RemoteImage(topics, discarded.minus(folder), restorePoints);
    }

    public RemoteImage with(RestorePoints points) {
        return new RemoteImage(topics, discarded, points);
    }
}
