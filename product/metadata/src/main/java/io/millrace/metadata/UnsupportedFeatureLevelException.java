package io.millrace.metadata;

/** The cluster has a feature level that this version does not support, so this broker might apply further commands wrongly. */
public final class UnsupportedFeatureLevelException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @throws UnsupportedFeatureLevelException if this version does not support the level */
    public static void check(int level) {
        if (level > FeatureLevel.LATEST) {
            throw new UnsupportedFeatureLevelException(level);
        }
    }

    private UnsupportedFeatureLevelException(int level) {
        super("The cluster is at feature level " + level + ", but this version of Millrace supports at most level "
                + FeatureLevel.LATEST + ". Start a newer version with this data directory");
    }
}
