package io.millrace.metadata.state;

import java.util.List;

/**
 * The latest rotation of the cluster key. It has no key, because anyone with the old key can read the metadata.
 *
 * @param version counts the changes of this value from 1, across all rotations
 * @param number counts the rotations from 1
 * @param fingerprint names the new key; empty until the controller has created it
 * @param waitingFor the brokers that have not confirmed the present phase, by id
 */
public record ClusterKeyRotation(
        long version, int number, long startMs, Phase phase, String fingerprint, List<Integer> waitingFor)
        implements Successor {
    public enum Phase {
        /** The brokers get the new key. Both keys are valid. */
        DISTRIBUTING,
        /** All brokers have stored the new key. They drop the old one, and close its connections. */
        RETIRING,
        /** No broker accepts the old key. */
        DONE
    }

    public ClusterKeyRotation {
        waitingFor = List.copyOf(waitingFor);
    }

    @Override
    public String id() {
        return Long.toString(version);
    }

    @Override
    public String replaces() {
        return version == 1 ? "" : Long.toString(version - 1);
    }
}
