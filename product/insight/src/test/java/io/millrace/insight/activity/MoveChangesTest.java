package io.millrace.insight.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.move.MoveImage.MoveBatch;
import io.millrace.metadata.move.MoveKind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveChangesTest {
    private final List<String> lines = new ArrayList<>();
    private final MoveChanges moves =
            new MoveChanges(row -> lines.add(row.kind() + " " + row.name() + ": " + row.change()));

    @Test
    void addsUpBatchesWithTheSameReasonToOneLineAMinute() {
        for (int second = 0; second < 40; second++) {
            moves.add(new MoveBatch(second, MoveKind.REPAIR, "absent", 50), 1_000L * second);
        }
        moves.add(new MoveBatch(40, MoveKind.BALANCE, "skew", 1), 40_000);
        moves.flush(59_000);
        assertThat(lines).containsExactly("repair 50 partitions: absent", "balance 1 partition: skew");

        moves.flush(60_000);
        moves.flush(600_000);
        assertThat(lines).hasSize(3).endsWith("repair 1950 partitions: absent");
    }
}
