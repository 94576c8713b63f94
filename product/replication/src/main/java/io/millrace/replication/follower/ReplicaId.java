package io.millrace.replication.follower;

import org.apache.kafka.common.Uuid;

/** Identifies a partition in requests between brokers. */
public record ReplicaId(Uuid topicId, int partition) {}
