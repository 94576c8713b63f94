package io.millrace.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CopyPlacementTest {
    private static byte[] key(int number) {
        return ("customer-" + number).getBytes(UTF_8);
    }

    private static KeySample topic(int partitionCount, KeyPartitioner writer, int keyCount) {
        return new KeySample(
                partitionCount,
                IntStream.range(0, keyCount)
                        .mapToObj(i -> KeySample.Key.of(writer.partition(key(i), partitionCount), key(i)))
                        .collect(Collectors.toSet()));
    }

    private static void assertPlaces(KeySample source, KeySample target, KeyPartitioner writer) {
        var copies = new CopyPlacement(target, () -> Optional.of(source));
        assertThat(copies.placesAllOriginals()).isTrue();
        for (int i = 0; i < source.keys().size(); i++) {
            assertThat(copies.partition(key(i), writer.partition(key(i), source.partitionCount())))
                    .hasValue(writer.partition(key(i), target.partitionCount()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void followsTheTargetBeforeTheOriginals(KeyPartitioner writer) {
        assertPlaces(topic(3, KeyPartitioner.MURMUR2, 60), topic(5, writer, 40), writer);
    }

    @ParameterizedTest
    @EnumSource
    void followsTheOriginalsIfTheTargetHasFewKeys(KeyPartitioner writer) {
        for (int keys = 0; keys < 8; keys++) {
            assertPlaces(topic(3, writer, 40), topic(5, writer, keys), writer);
        }
    }

    @ParameterizedTest
    @EnumSource
    void placesAFewKeysBetweenTopicsOfOneSizeAndBesideTheirEarlierRecords(KeyPartitioner writer) {
        for (int keys = 1; keys < 8; keys++) {
            assertPlaces(topic(3, writer, keys), topic(3, writer, 0), writer);
            assertPlaces(topic(1, writer, keys), topic(3, writer, keys), writer);
            assertPlaces(topic(3, writer, keys), topic(1, writer, 0), writer);
        }
    }

    @Test
    void refusesIfNoKeysShowThePartitioner() {
        KeySample empty = topic(5, KeyPartitioner.CRC32, 0);

        assertThat(new CopyPlacement(empty, Optional::empty).placesAllOriginals())
                .isFalse();
        assertThat(new CopyPlacement(empty, () -> Optional.of(topic(1, KeyPartitioner.CRC32, 40))).placesAllOriginals())
                .isFalse();
    }
}
