package io.millrace.standby.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.table.TableNames;
import io.millrace.standby.machine.GroupProgress.Position;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupProgressTest {
    @Test
    void offsetThatMovesBackLosesTheMetadataOfAnApplication() {
        var position = new Position(5, "time of the record at 5", List.of());

        assertThat(position.before(5)).isEqualTo(position);
        assertThat(position.before(4)).isEqualTo(new Position(4, "", List.of()));
    }

    @Test
    void offsetThatMovesBackKeepsTheMarkOfATable() {
        assertThat(new Position(5, TableNames.OFFSET_MARK, List.of()).before(0))
                .isEqualTo(new Position(0, TableNames.OFFSET_MARK, List.of()));
    }
}
