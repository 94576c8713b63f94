package io.millrace.admin.key;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.state.ClusterKeyRotation;
import io.millrace.metadata.state.ClusterKeyRotation.Phase;
import io.millrace.security.ClusterKey;
import io.millrace.security.ClusterSecrets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides the steps of a rotation. Pure. Any two brokers have a valid key in common after every step, because the old key is retired only
 * when each broker has reported the new one from its disk. Each new value replaces exactly the one that it was derived from, so a
 * former controller cannot commit an outdated step.
 */
final class RotationRules {
    private RotationRules() {}

    /** Says why no rotation can start. */
    static Optional<String> obstacle(int featureLevel, Collection<BrokerRegistration> brokers) {
        List<Integer> withoutTls = brokers.stream()
                .filter(broker -> !broker.requiresTls())
                .map(BrokerRegistration::id)
                .sorted()
                .toList();
        if (!withoutTls.isEmpty()) {
            return Optional.of(
                    "The first listener of broker " + withoutTls.getFirst() + " has no TLS, so the cluster key"
                            + " does not protect this cluster. First change the cluster to TLS, as the page Security of the manual shows");
        }
        if (featureLevel < FeatureLevel.TYPED_STATE) {
            return Optional.of(
                    "A rotation needs feature level " + FeatureLevel.TYPED_STATE + ", but the cluster is at level "
                            + featureLevel + ". Upgrade all brokers, and run 'millrace cluster upgrade'");
        }
        return Optional.empty();
    }

    /** Returns the rotation that is running, or else a new one. */
    static ClusterKeyRotation start(Optional<ClusterKeyRotation> last, Set<Integer> brokers, long nowMs) {
        return last.filter(rotation -> rotation.phase() != Phase.DONE)
                .orElseGet(() -> new ClusterKeyRotation(
                        last.map(ClusterKeyRotation::version).orElse(0L) + 1,
                        last.map(ClusterKeyRotation::number).orElse(0) + 1,
                        nowMs,
                        Phase.DISTRIBUTING,
                        "",
                        brokers.stream().sorted().toList()));
    }

    /** Returns the rotation's key, if a broker has it. */
    static Optional<ClusterKey> newKey(ClusterKeyRotation rotation, ClusterSecrets secrets) {
        return secrets.keys().stream()
                .filter(key -> key.fingerprint().equals(rotation.fingerprint()))
                .findFirst();
    }

    /** A controller cannot ask for the key of its predecessor, so it creates another. No broker depends on the first one yet. */
    static boolean needsKey(ClusterKeyRotation rotation, ClusterSecrets ofController) {
        return rotation.phase() == Phase.DISTRIBUTING
                && newKey(rotation, ofController).isEmpty();
    }

    static ClusterKeyRotation withKey(ClusterKeyRotation rotation, String fingerprint, Set<Integer> brokers) {
        return next(
                rotation,
                Phase.DISTRIBUTING,
                fingerprint,
                brokers.stream().sorted().toList());
    }

    /**
     * Returns the rotation after one round of answers. It is the same value if they change nothing.
     *
     * @param brokers all registered brokers, including fenced ones
     * @param answers the fingerprints of the valid keys of each broker that has answered
     */
    static ClusterKeyRotation after(
            ClusterKeyRotation rotation, Set<Integer> brokers, Map<Integer, List<String>> answers) {
        if (rotation.phase() == Phase.DONE) {
            return rotation;
        }
        String key = rotation.fingerprint();
        boolean isRetiring = rotation.phase() == Phase.RETIRING;
        List<Integer> all = brokers.stream().sorted().toList();
        List<Integer> waiting = all.stream()
                .filter(broker -> {
                    List<String> held = answers.getOrDefault(broker, List.of());
                    return isRetiring ? !held.equals(List.of(key)) : !held.contains(key);
                })
                .toList();
        if (waiting.isEmpty()) {
            return isRetiring ? next(rotation, Phase.DONE, key, List.of()) : next(rotation, Phase.RETIRING, key, all);
        }
        return waiting.equals(rotation.waitingFor()) ? rotation : next(rotation, rotation.phase(), key, waiting);
    }

    private static ClusterKeyRotation next(ClusterKeyRotation from, Phase phase, String key, List<Integer> waiting) {
        return new ClusterKeyRotation(from.version() + 1, from.number(), from.startMs(), phase, key, waiting);
    }

    /** Returns a broker's secrets after it has been sent a key. It ignores a key that the metadata does not name. */
    static ClusterSecrets offered(ClusterSecrets secrets, ClusterKeyRotation rotation, ClusterKey key) {
        return key.fingerprint().equals(rotation.fingerprint()) ? secrets.withNext(key) : secrets;
    }

    /** Returns a broker's secrets after it has seen the rotation. It never drops its key without having the new one. */
    static ClusterSecrets seen(ClusterSecrets secrets, ClusterKeyRotation rotation) {
        return rotation.phase() == Phase.DISTRIBUTING ? secrets : secrets.withOnly(rotation.fingerprint());
    }
}
