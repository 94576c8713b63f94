package io.millrace.metadata.ratis.state;

import io.millrace.metadata.ratis.RatisSettings;

/**
 * A member of the metadata quorum.
 *
 * @param peer see {@link RatisSettings#peerId}
 * @param address HOST:PORT
 */
public record QuorumMember(String peer, String address, Role role) {
    /** Voters elect the leader and acknowledge entries. Listeners (observers in Kafka) only receive the log. */
    public enum Role {
        VOTER,
        LISTENER
    }

    public boolean isVoter() {
        return role == Role.VOTER;
    }

    public QuorumMember withRole(Role newRole) {
        return new QuorumMember(peer, address, newRole);
    }
}
