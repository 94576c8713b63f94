package io.millrace.metadata;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A broker that has joined the cluster and was not unregistered since, whether it runs or not. The metadata quorum is built from the
 * members.
 *
 * @param directory id of the data directory with the broker's metadata: an empty directory makes the broker another member of the
 *     quorum
 * @param address HOST:PORT where other brokers reach it
 * @param mayVote whether it can be a voter of the metadata quorum; otherwise it is always an observer
 */
public record ClusterMember(
        int id, Uuid directory, String address, @Nullable String rack, boolean mayVote) {}
