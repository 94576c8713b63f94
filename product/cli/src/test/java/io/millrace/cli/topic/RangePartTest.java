package io.millrace.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.admin.GiveUpCall.Offsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RangePartTest {
    private static final Offsets RANGE = new Offsets(10, 19);

    @Test
    void namesThePartsThatALastAttemptHasRepaired() {
        assertThat(RangePart.split(RANGE, List.of(new Offsets(16, 18), new Offsets(12, 13))))
                .containsExactly(
                        new RangePart(10, 11, "copied_from_replica"),
                        new RangePart(12, 13, "given_up"),
                        new RangePart(14, 15, "copied_from_replica"),
                        new RangePart(16, 18, "given_up"),
                        new RangePart(19, 19, "copied_from_replica"));
    }

    @Test
    void countsWhatOtherReplicasHaveGivenUpOnceAndOnlyWithinTheRange() {
        assertThat(RangePart.split(
                        RANGE,
                        List.of(
                                new Offsets(2, 3),
                                new Offsets(8, 12),
                                new Offsets(11, 12),
                                new Offsets(18, 25),
                                new Offsets(30, 31))))
                .containsExactly(
                        new RangePart(10, 12, "given_up"),
                        new RangePart(13, 17, "copied_from_replica"),
                        new RangePart(18, 19, "given_up"));
    }

    @Test
    void keepsARangeWithOneResultWhole() {
        assertThat(RangePart.split(RANGE, List.of(RANGE))).containsExactly(new RangePart(10, 19, "given_up"));
        assertThat(RangePart.split(RANGE, List.of())).containsExactly(new RangePart(10, 19, "copied_from_replica"));
    }
}
