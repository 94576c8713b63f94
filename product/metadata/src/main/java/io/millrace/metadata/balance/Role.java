package io.millrace.metadata.balance;

/** The part that a broker has in a partition. */
enum Role {
    NONE(0),
    FOLLOWER(1),
    /** The preferred leader. */
    LEADER(2);

    private final int rank;

    Role(int rank) {
        this.rank = rank;
    }

    /** From 0; grows with the broker's work. */
    int rank() {
        return rank;
    }
}
