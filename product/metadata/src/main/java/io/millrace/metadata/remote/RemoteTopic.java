package io.millrace.metadata.remote;

import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * A topic with tiered storage. It exists before the first upload, so that no object is without an owner.
 *
 * @param folder start of the keys of its objects. It stays when a deleted topic is restored with another id
 * @param generation version of the image in which tiered storage was turned on. Turning it off and on again gives a new folder
 * @param partitions those with a pointer, by index
 */
public record RemoteTopic(String folder, long generation, PMap<Integer, RemotePartition> partitions) {
    public static RemoteTopic create(Uuid clusterId, Uuid topicId, long generation) {
        return new RemoteTopic(
                clusterId + "/topics/" + topicId + "/" + generation + "/", generation, HashTreePMap.empty());
    }

    /** Returns the start of the keys of a partition's objects. */
    public String folder(int partition) {
        return folder + partition + "/";
    }

    /** Returns the folder of the topic for the key of a partition's object. */
    public static String folderOf(String key) {
        return key.substring(0, key.lastIndexOf('/', key.lastIndexOf('/') - 1) + 1);
    }

    /** Returns the version that the next commit of a partition must name as its predecessor. */
    public long versionOf(int partition) {
        RemotePartition state = partitions.get(partition);
        return state == null ? generation : state.current().version();
    }

    public RemoteTopic with(int index, RemotePartition partition) {
        return new RemoteTopic(folder, generation, partitions.plus(index, partition));
    }
}
