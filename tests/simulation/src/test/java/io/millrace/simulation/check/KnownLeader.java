package io.millrace.simulation.check;

/** The leader of a partition, as far as a client knows. */
public record KnownLeader(int id, int epoch) {
    public static final KnownLeader NONE = new KnownLeader(-1, -1);
}
