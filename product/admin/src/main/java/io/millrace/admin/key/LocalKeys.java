package io.millrace.admin.key;

import io.millrace.api.admin.KeyRotationCalls.Status;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.ClusterKeyRotation;
import io.millrace.security.ClusterKey;
import io.millrace.security.ClusterSecrets;
import io.millrace.security.tls.ClusterKeyRing;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * Applies the rotation in this broker's metadata to its own keys. Blocks on the disk. Safe for any thread.
 *
 * @param ring empty if this broker has no listener with TLS
 */
public record LocalKeys(MetadataLog metadata, Optional<ClusterKeyRing> ring) {
    Optional<ClusterKeyRotation> rotation() {
        return metadata.image().state().get(StateParts.KEY_ROTATION);
    }

    ClusterSecrets secrets() {
        return requireRing().secrets();
    }

    private ClusterKeyRing requireRing() {
        return ring.orElseThrow(() ->
                new InvalidRequestException("This broker has no cluster key, because it has no listener with TLS"));
    }

    /** Stores the key, if it is that of the rotation. */
    void offer(ClusterKey key) throws IOException {
        apply((secrets, rotation) -> RotationRules.offered(secrets, rotation, key));
    }

    /** Drops the old key if the rotation has retired it. Returns the fingerprints of the valid keys. */
    List<String> follow() throws IOException {
        apply(RotationRules::seen);
        return secrets().keys().stream().map(ClusterKey::fingerprint).toList();
    }

    /** Reads the metadata under the ring's lock, so that the key of an older value never replaces that of a newer one. */
    private void apply(BiFunction<ClusterSecrets, ClusterKeyRotation, ClusterSecrets> rule) throws IOException {
        requireRing()
                .change(secrets -> rotation()
                        .map(rotation -> rule.apply(secrets, rotation))
                        .orElse(secrets));
    }

    Status status() {
        ClusterImage image = metadata.image();
        return new Status(
                rotation(),
                RotationRules.obstacle(image.featureLevel(), image.brokers().values()),
                ring.filter(keys -> !keys.secrets().authority().isEmpty()).isPresent());
    }
}
