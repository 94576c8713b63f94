package io.millrace.metadata.controller;

import java.util.List;
import java.util.Set;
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

    /** Their broker ids. */
    public List<Integer> voters() {
        return members.stream()
                .filter(Member::votes)
                .map(Member::brokerId)
                .distinct()
                .toList();
    }

    /**
     * Returns the voters that answer the leader, but whose own requests do not arrive, if they are a majority. The leader is then the one
     * that cannot be reached. Otherwise returns none.
     *
     * @param overdue the brokers whose heartbeats are missing
     * @param answeredWithinMs a voter that was silent for longer may be down
     */
    public List<Member> majorityThatCannotReachLeader(Set<Integer> overdue, long answeredWithinMs) {
        List<Member> voters = members.stream().filter(Member::votes).toList();
        List<Member> cutOff = voters.stream()
                .filter(voter -> voter.brokerId() != leaderId && overdue.contains(voter.brokerId()))
                .filter(voter -> voter.silentMs() >= 0 && voter.silentMs() <= answeredWithinMs)
                .toList();
        return 2 * cutOff.size() > voters.size() ? cutOff : List.of();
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
