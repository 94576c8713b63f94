package io.millrace.coordinator.group.record;

/** The progress of a consumer group member towards its target assignment (KIP-848). */
public enum MemberState {
    /** The member owns exactly its target assignment. */
    STABLE(0),
    /** The member must revoke partitions before it can move to the next epoch. */
    UNREVOKED_PARTITIONS(1),
    /** The member waits for partitions that other members have not revoked yet. */
    UNRELEASED_PARTITIONS(2);

    private final byte code;

    MemberState(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    /** Maps an unknown code to {@link #UNRELEASED_PARTITIONS}, so that the next heartbeat computes the state again. */
    static MemberState of(byte code) {
        return code == STABLE.code
                ? STABLE
                : code == UNREVOKED_PARTITIONS.code ? UNREVOKED_PARTITIONS : UNRELEASED_PARTITIONS;
    }
}
