package io.millrace.migration.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.remote.restore.PointSummary;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ClusterChoiceTest {
    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);
    private static final Uuid THIRD = new Uuid(3, 3);
    private static final Uuid TARGET = new Uuid(4, 4);

    private static ListedPoint point(Uuid cluster, long timeMs, int topics, Optional<RestoreOrigin> origin) {
        return new ListedPoint(
                cluster, 1, Optional.of(new PointSummary(cluster, 1, timeMs, 0, origin, topics, true, List.of())));
    }

    private static ListedPoint original(Uuid cluster, long timeMs) {
        return point(cluster, timeMs, 1, Optional.empty());
    }

    private static ListedPoint restored(Uuid cluster, Uuid from, long timeMs, boolean complete) {
        return point(cluster, timeMs + 1, 1, Optional.of(new RestoreOrigin(from, 1, timeMs, 1, complete, !complete)));
    }

    private static Uuid choose(ListedPoint... points) {
        return ClusterChoice.obvious(List.of(points), TARGET, "s3://b");
    }

    private static void assertAsks(ListedPoint... points) {
        assertThatThrownBy(() -> choose(points))
                .hasMessageContainingAll("--cluster", FIRST.toString(), SECOND.toString());
    }

    @Test
    void ignoresTheTargetAndClustersWithoutTopics() {
        assertThat(choose(original(FIRST, 1), point(SECOND, 2, 0, Optional.empty()), original(TARGET, 3)))
                .isEqualTo(FIRST);
        assertThatThrownBy(() -> choose(original(TARGET, 3))).hasMessageContaining("s3://b has no restore point");
    }

    @Test
    void asksAfterARestoreSinceItMayHaveBeenATrial() {
        assertAsks(original(FIRST, 1), restored(SECOND, FIRST, 10, true));
        assertAsks(original(FIRST, 1), restored(THIRD, SECOND, 20, true), restored(SECOND, FIRST, 10, true));
    }

    @Test
    void doesNotChooseATrialBecauseTheTargetHasTheIdOfTheOriginal() {
        assertThatThrownBy(() -> choose(original(TARGET, 1), restored(SECOND, TARGET, 10, true)))
                .hasMessageContainingAll("another cluster.id", "--cluster " + SECOND);
    }

    @Test
    void doesNotOverlookAClusterWhoseTopicsAreOnlyInOlderPoints() {
        assertAsks(point(FIRST, 2, 0, Optional.empty()), original(FIRST, 1), restored(SECOND, FIRST, 10, true));
    }

    @Test
    void asksIfClustersAreUnrelatedOrBothLivedOnOrARestoreDidNotEnd() {
        assertAsks(original(FIRST, 1), original(SECOND, 2));
        assertAsks(original(FIRST, 11), restored(SECOND, FIRST, 10, true));
        assertAsks(original(FIRST, 1), restored(SECOND, FIRST, 10, false));
    }

    @Test
    void doesNotOverlookAClusterWhosePointsAreDamaged() {
        assertAsks(original(FIRST, 1), new ListedPoint(SECOND, 1, Optional.empty()));
    }
}
