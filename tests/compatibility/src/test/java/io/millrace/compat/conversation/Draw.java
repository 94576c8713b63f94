package io.millrace.compat.conversation;

import java.util.List;
import java.util.Random;

/** Draws values from a seed. */
final class Draw {
    private final Random random;

    Draw(long seed) {
        // The first values of neighbouring seeds would be alike.
        random = new Random(seed * 0x9E3779B97F4A7C15L);
    }

    long seed() {
        return random.nextLong();
    }

    boolean percent(int chance) {
        return random.nextInt(100) < chance;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    /** Each order of magnitude is as likely as the others. */
    int between(int min, int max) {
        return (int) Math.round(min * StrictMath.pow((double) max / min, random.nextDouble()));
    }

    int oneOf(int... values) {
        return values[random.nextInt(values.length)];
    }

    <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** @param letters how many different bytes occur, which decides how well they compress */
    byte[] bytes(int count, int letters) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        for (int i = 0; i < count; i++) {
            bytes[i] = (byte) ('a' + Byte.toUnsignedInt(bytes[i]) % letters);
        }
        return bytes;
    }
}
