package io.millrace.check;

import static io.millrace.check.Fixtures.job;
import static io.millrace.check.Fixtures.times;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.support.hierarchical.ExclusiveResource;

class JobQueueTest {
    private static final RecordedTimes TIMES =
            times("100 Long", "60 Medium", "50 Other", "12 Small", "8 Short", "7 Shorter");

    private static JobQueue queue(Job... jobs) {
        return new JobQueue(List.of(jobs), TIMES::seconds, "concurrent"::equals);
    }

    private static List<String> startAll(JobQueue queue) {
        return Stream.generate(queue::start)
                .takeWhile(Optional::isPresent)
                .map(job -> job.orElseThrow().test().name())
                .toList();
    }

    @Test
    void startsLongestFirstAcrossModules() {
        var queue =
                queue(job("a", "Small"), job("b", "Long"), job("a", "Medium"), job("c", "NewTest"), job("c", "NewIT"));

        assertThat(startAll(queue)).containsExactly("Long", "Medium", "NewIT", "Small", "NewTest");
    }

    @Test
    void holdersOfOneLockRunInTurnAndCountWithTheirSum() {
        Job medium = job("a", "Medium", "load");
        var queue = queue(job("a", "Long"), medium, job("b", "Other", "load"));

        assertThat(startAll(queue)).containsExactly("Medium", "Long");
        queue.finished(medium);
        assertThat(startAll(queue)).containsExactly("Other");
    }

    @Test
    void isolatedClassRunsAlone() {
        var queue = queue(job("a", "Small", ExclusiveResource.GLOBAL_KEY), job("b", "Long"));

        assertThat(startAll(queue)).containsExactly("Small");
    }

    @Test
    void shortClassesOfOneModuleWaitForItsJvm() {
        Job first = job("a", "Short");
        var queue = queue(job("a", "Shorter"), first, job("b", "Small"));

        assertThat(startAll(queue)).containsExactly("Short", "Small");
        assertThat(queue.hasWaitingJobsFor(first.jvmKind())).isTrue();
        queue.finished(first);
        assertThat(startAll(queue)).containsExactly("Shorter");
        assertThat(queue.hasWaitingJobsFor(first.jvmKind())).isFalse();
    }

    @Test
    void shortClassesRunSideBySideIfTheirModuleAllowsIt() {
        assertThat(startAll(queue(job("concurrent", "Short"), job("concurrent", "Shorter"))))
                .hasSize(2);
    }

    @Test
    void preparationStartsFirstAndDelaysOnlyTheJobsThatNeedIt() {
        var cache = new Job(TestClass.script("cache"), List.of(), Set.of());
        var queue = queue(new Job(job("a", "Long").test(), List.of(), Set.of("cache")), job("b", "Medium"), cache);

        assertThat(startAll(queue)).containsExactly("cache", "Medium");
        queue.finished(cache);
        assertThat(startAll(queue)).containsExactly("Long");
    }

    @ParameterizedTest
    @CsvSource({"0, 3, 0.95, 3", "0, 3, 0.5, 4", "0, 5, 0.95, 3", "0, 6, 0.1, 6", "0, 3, -1, 3", "1, 1, 0.1, 1"})
    void addsSlotOnlyWhileProcessorsAreIdle(int jobs, int running, double load, int limit) {
        assertThat(Slots.of(jobs, 2).limit(running, load)).isEqualTo(limit);
    }

    @Test
    void partsHaveEachJobOnceAndSimilarTimes() {
        var jobs = Stream.of("Short", "Other", "NewTest", "Long", "Medium")
                .map(name -> job("a", name))
                .toList();

        assertThat(TIMES.part(jobs, new Options.Part(1, 2)))
                .extracting(job -> job.test().name())
                .containsExactly("Long", "Short", "NewTest");
        assertThat(TIMES.part(jobs.reversed(), new Options.Part(2, 2)))
                .extracting(job -> job.test().name())
                .containsExactly("Medium", "Other");
    }
}
