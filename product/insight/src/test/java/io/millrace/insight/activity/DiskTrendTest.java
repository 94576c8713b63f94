package io.millrace.insight.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.report.ActivityRows;
import org.junit.jupiter.api.Test;

class DiskTrendTest {
    private final DiskTrend trend = new DiskTrend();

    @Test
    void forecastsFromTheLastHourOnly() {
        trend.add(0, 5);
        for (int seconds = 4_000; seconds <= 4_600; seconds += 30) {
            trend.add(seconds, 10_000_000 - 1_000L * seconds);
        }

        assertThat(trend.observedSeconds()).isEqualTo(600);
        assertThat(trend.fullInSeconds(5_400_000)).isEqualTo(5_400);
    }

    @Test
    void hasNoForecastWithTooFewSamplesOrGrowingFreeSpace() {
        trend.add(0, 1_000);
        trend.add(30, 900);
        assertThat(trend.fullInSeconds(900)).isEqualTo(ActivityRows.NONE);

        trend.add(60, 2_000);
        assertThat(trend.fullInSeconds(2_000)).isEqualTo(ActivityRows.NONE);
    }
}
