package io.millrace.insight.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DescribedMinInSyncTest {
    @ParameterizedTest
    @CsvSource({"2, true, 3, 0, 2", "2, true, 3, 2, 1", "2, false, 3, 2, 2", "3, false, 2, 0, 2", "1, true, 3, 0, 1"})
    void requiresAsManyReplicasAsTheLeader(int value, boolean isDefault, int replicas, int adding, int expected) {
        assertThat(new DescribedMinInSync(value, isDefault).required(replicas, adding))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, true, 3, true", "1, false, 3, false", "1, true, 2, false", "2, true, 3, false"})
    void recognisesTheDefaultOfOlderClusters(int value, boolean isDefault, int replicas, boolean expected) {
        assertThat(new DescribedMinInSync(value, isDefault).isOlderDefault(replicas))
                .isEqualTo(expected);
    }
}
