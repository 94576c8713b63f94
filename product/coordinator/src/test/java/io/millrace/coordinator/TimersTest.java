package io.millrace.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class TimersTest {
    private final Timers<String> timers = new Timers<>();

    @Test
    void returnsDueCommandsInOrderOfTime() {
        timers.add(new Timer<>(30, "c"));
        timers.add(new Timer<>(10, "a"));
        timers.add(new Timer<>(20, "b"));

        assertThat(timers.nextMs()).isEqualTo(OptionalLong.of(10));
        assertThat(timers.pollDue(9)).isEmpty();
        assertThat(timers.pollDue(20)).contains("a");
        assertThat(timers.pollDue(20)).contains("b");
        assertThat(timers.pollDue(20)).isEmpty();
        assertThat(timers.pollDue(30)).contains("c");
    }

    @Test
    void removesObsoleteTimersAndKeepsTheOthers() {
        timers.add(new Timer<>(10, "gone"));
        timers.add(new Timer<>(30, "kept"));
        timers.add(new Timer<>(20, "kept"));

        timers.removeIf("gone"::equals);

        assertThat(timers.nextMs()).hasValue(20);
        assertThat(timers.pollDue(20)).contains("kept");
        assertThat(timers.nextMs()).isEmpty();
    }

    @Test
    void keepsOnlyTheEarliestTimerOfACommand() {
        timers.add(new Timer<>(20, "a"));
        timers.add(new Timer<>(10, "a"));
        timers.add(new Timer<>(30, "a"));

        assertThat(timers.pollDue(100)).contains("a");
        assertThat(timers.pollDue(100)).isEmpty();
    }

    @Test
    void acceptsANewTimerForACommandAfterItsTimerHasFired() {
        timers.add(new Timer<>(10, "a"));
        timers.add(new Timer<>(5, "a"));
        timers.pollDue(5);

        timers.add(new Timer<>(40, "a"));

        assertThat(timers.pollDue(39)).isEmpty();
        assertThat(timers.pollDue(40)).contains("a");
    }
}
