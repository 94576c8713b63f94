package io.millrace.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KeySampleTest {
    private static KeySample sample(int partitionCount, KeyPartitioner partitioner, int... countsWhenWritten) {
        Set<KeySample.Key> keys = new HashSet<>();
        for (int i = 0; i < 40; i++) {
            byte[] key = ("customer-" + i).getBytes(UTF_8);
            keys.add(KeySample.Key.of(
                    (int) (partitioner.hash(key) % countsWhenWritten[i % countsWhenWritten.length]), key));
        }
        return new KeySample(partitionCount, keys);
    }

    @ParameterizedTest
    @EnumSource
    void findsThePartitionerAlsoAfterPartitionsWereAdded(KeyPartitioner partitioner) {
        assertThat(sample(6, partitioner, 6).partitioner()).contains(partitioner);
        assertThat(sample(7, partitioner, 3, 7).partitioner()).contains(partitioner);
    }

    @Test
    void choosesMurmur2WithoutEvidence() {
        assertThat(new KeySample(3, Set.of()).partitioner()).contains(KeyPartitioner.MURMUR2);
        assertThat(sample(3, KeyPartitioner.CRC32, 1).partitioner()).contains(KeyPartitioner.MURMUR2);
    }

    @Test
    void keepsAKeyOfASmallSampleInItsPartition() {
        for (KeyPartitioner writer : KeyPartitioner.values()) {
            for (int i = 0; i < 100; i++) {
                byte[] key = ("customer-" + i).getBytes(UTF_8);
                int written = writer.partition(key, 3);
                var byKey = new KeySample(3, Set.of(KeySample.Key.of(written, key)))
                        .partitionerByKey()
                        .orElseThrow();

                assertThat(byKey.apply(key).partition(key, 3))
                        .as("%s of customer-%d", writer, i)
                        .isEqualTo(written);
            }
        }
    }
}
