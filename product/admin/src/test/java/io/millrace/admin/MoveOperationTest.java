package io.millrace.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.admin.MoveCall;
import io.millrace.broker.api.TestCluster;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.metadata.move.MovePlan;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MoveOperationTest {
    private static final int MOVES = MovePlan.MAX_STEPS + 1;

    @Test
    void acceptsALongPlan(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.start(directory)) {
            cluster.register(1, false, TestCluster.LISTENER);
            cluster.create("t", MOVES);
            var table = OperationDispatcher.byName(
                    List.of(new MoveOperation(cluster.metadata, false), new MoveOperation(cluster.metadata, true)));
            OperationDispatcher.Peers none = (id, _) -> {
                throw new AssertionError("Passed to broker " + id);
            };
            var dispatcher = new OperationDispatcher(0, cluster.metadata, () -> 0, none, (_, _, _, _) -> {}, table);
            var steps = IntStream.range(0, MOVES)
                    .mapToObj(index -> new MovePlan.Step("t", index, List.of(0), List.of(1), 0))
                    .toList();

            var plans = MoveCall.send(dispatcher.asBroker(), new MovePlan(0, 1, 1, steps));

            assertThat(plans.progress(0).remaining()).isEqualTo(MOVES);
        }
    }
}
