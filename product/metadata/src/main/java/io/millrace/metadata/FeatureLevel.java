package io.millrace.metadata;

import org.apache.kafka.common.protocol.Errors;

/**
 * The feature levels of a cluster that serves clients. Every broker must apply a command with the same result, so new behaviour is only used
 * after all brokers support it and the level of the cluster has been raised. The lower levels of stored metadata are in the package
 * {@code legacy}.
 */
public final class FeatureLevel {
    /** The level of the previous release, and the lowest at which a cluster serves clients. */
    public static final int OLDEST = 11;

    /** Internal state is stored in the typed parts of {@link StateParts}, and no longer under hidden configuration keys. */
    public static final int TYPED_STATE = 12;

    /**
     * The highest level that this version supports. {@code -Dmillrace.feature.level=N} lowers it, so that the previous release can join a
     * new cluster.
     */
    public static final int LATEST =
            Math.clamp(Integer.getInteger("millrace.feature.level", TYPED_STATE), OLDEST, TYPED_STATE);

    private FeatureLevel() {}

    /** @throws RefusedCommandException if the cluster is below this level */
    public static void require(ClusterImage image, int level) {
        if (image.featureLevel() < level) {
            throw new RefusedCommandException(
                    Errors.UNSUPPORTED_VERSION,
                    "The request needs feature level " + level + ", but the cluster is at level " + image.featureLevel()
                            + ". 'millrace cluster upgrade' shows how to raise it");
        }
    }
}
