package io.millrace.metadata;

/** The feature levels that a broker supports, both ends included. */
public record FeatureLevelRange(int oldest, int latest) {
    /** The levels that this version supports. */
    public static final FeatureLevelRange KNOWN = new FeatureLevelRange(0, FeatureLevel.LATEST);

    public boolean contains(int level) {
        return level >= oldest && level <= latest;
    }
}
