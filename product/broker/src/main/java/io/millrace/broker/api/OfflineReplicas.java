package io.millrace.broker.api;

/** Reports partitions that this broker leads according to the cluster image, but whose log directory has failed. */
@FunctionalInterface
public interface OfflineReplicas {
    OfflineReplicas NONE = (topic, partition) -> false;

    boolean isOffline(String topic, int partition);
}
