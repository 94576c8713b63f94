package io.millrace.metadata.controller;

import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * State of the metadata quorum.
 *
 * @param leaderId broker id of the leader, {@link #NO_LEADER} if unknown
 * @param term of the leader, 0 on a stand-alone broker
 * @param committed index of the last committed entry
 */
public record QuorumState(int leaderId, long term, long committed, List<Member> members) {
    public static final int NO_LEADER = -1;

    public QuorumState {
        members = List.copyOf(members);
    }

    /**
     * A voter or observer.
     *
     * @param directory id of its metadata directory
     * @param votes whether it is a voter
     * @param end index of its last known entry, -1 if unknown
     * @param silentMs time since its last response, -1 if unknown
     */
    public record Member(int brokerId, Uuid directory, boolean votes, long end, long silentMs) {}
}
