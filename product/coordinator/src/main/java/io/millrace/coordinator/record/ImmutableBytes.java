package io.millrace.coordinator.record;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Bytes that coordinators store without interpreting them, compared by content. */
public final class ImmutableBytes {
    public static final ImmutableBytes EMPTY = new ImmutableBytes(new byte[0]);

    private final byte[] bytes;

    private ImmutableBytes(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Wraps the array without a copy. The caller must not change it afterwards. */
    public static ImmutableBytes of(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new ImmutableBytes(bytes);
    }

    /** The wrapped array, not a copy. Callers must not change it. */
    public byte[] bytes() {
        return bytes;
    }

    public int size() {
        return bytes.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ImmutableBytes that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return bytes.length + " bytes";
    }
}
