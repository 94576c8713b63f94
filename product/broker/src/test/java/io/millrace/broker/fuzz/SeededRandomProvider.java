package io.millrace.broker.fuzz;

import java.security.Provider;
import java.security.SecureRandomSpi;
import java.util.Arrays;
import java.util.Random;

/** Makes keys and nonces repeatable in the JVM of the fuzzer, so that they cannot change the coverage of an input. */
final class SeededRandomProvider extends Provider {
    private static final long serialVersionUID = 1;

    SeededRandomProvider() {
        super("Seeded", "1", "Repeatable bytes for fuzz tests");
        putService(new Service(this, "SecureRandom", "Seeded", SeededBytes.class.getName(), null, null) {
            @Override
            public Object newInstance(Object parameter) {
                return new SeededBytes();
            }
        });
    }

    private static final class SeededBytes extends SecureRandomSpi {
        private static final long serialVersionUID = 1;
        private final Random random = new Random(1);

        @Override
        protected void engineSetSeed(byte[] seed) {
            random.setSeed(Arrays.hashCode(seed));
        }

        @Override
        protected void engineNextBytes(byte[] bytes) {
            random.nextBytes(bytes);
        }

        @Override
        protected byte[] engineGenerateSeed(int size) {
            byte[] seed = new byte[size];
            random.nextBytes(seed);
            return seed;
        }
    }
}
