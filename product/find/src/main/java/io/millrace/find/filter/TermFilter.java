package io.millrace.find.filter;

/** A Bloom filter of terms. Guava's would hash them again and set its bits atomically, which takes longer than reading their records. Immutable. */
final class TermFilter {
    private static final int PROBES_MAX = 8;

    private final long[] words;
    private final int probes;

    TermFilter(long[] terms, int count, long bits) {
        this.words = new long[Math.clamp(bits / Long.SIZE, 1, Integer.MAX_VALUE / Long.SIZE)];
        this.probes =
                Math.clamp(Math.round(Math.log(2) * Long.SIZE * words.length / Math.max(1, count)), 1, PROBES_MAX);
        for (int i = 0; i < count; i++) {
            for (int probe = 0; probe < probes; probe++) {
                int bit = bit(terms[i], probe);
                words[bit / Long.SIZE] |= 1L << bit;
            }
        }
    }

    boolean mayContain(long term) {
        for (int probe = 0; probe < probes; probe++) {
            int bit = bit(term, probe);
            if ((words[bit / Long.SIZE] & (1L << bit)) == 0) {
                return false;
            }
        }
        return true;
    }

    private int bit(long term, int probe) {
        long hash = Integer.toUnsignedLong((int) (term >>> Integer.SIZE) + probe * (int) term);
        return (int) ((hash * words.length * Long.SIZE) >>> Integer.SIZE);
    }

    long sizeInBytes() {
        return (long) Long.BYTES * words.length;
    }
}
