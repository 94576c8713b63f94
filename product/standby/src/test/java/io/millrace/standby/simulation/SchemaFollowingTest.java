package io.millrace.standby.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.standby.machine.Step;
import org.junit.jupiter.api.Test;

/** The standby has the schemas of the records that it copies. */
class SchemaFollowingTest extends PairCase {
    @Test
    void primaryDecidesWhatAnIdMeans() {
        run(west);
        pair.hasSchemaConflict = true;
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();

        run(west);

        assertThat(pair.hasSchemaConflict).isFalse();
        assertThat(west.log(ORDERS).end()).isEqualTo(2);
        assertThat(west.director.status().problem()).isEmpty();
    }

    @Test
    void olderDisksThatStartDuringARoundReplaceNoSchema() {
        run(west);
        ModelDisk older = east.disk.copy();
        east.disk.schemas++;
        run(west);
        east.disk.schemas++;
        runUntil(Step.CopySchemas.class::isInstance);

        pair.startFromOlderDisks(east, older);
        pair.hasSchemaConflict = true;
        run(west);

        assertThat(pair.hasSchemaConflict).isTrue();
        assertThat(west.director.status().problem()).isEqualTo(StandbyStatus.LOST_HISTORY);
    }

    @Test
    void olderDisksAreNoticedIfThePrimaryFailsRightAfterItsSchemaIsCopied() {
        var _ = rounds();
        ModelDisk older = east.disk.copy();
        east.disk.schemas++;
        runUntil(_ -> west.disk.schemas == east.disk.schemas);

        pair.startFromOlderDisks(east, older);
        run(west);

        assertThat(west.director.status().problem()).isEqualTo(StandbyStatus.LOST_HISTORY);
    }

    @Test
    void schemasComeBeforeTheFirstTopic() {
        east.disk.schemas++;

        runUntil(Step.CopyTopics.class::isInstance);

        assertThat(west.disk.schemas).isEqualTo(east.disk.schemas);
    }

    @Test
    void schemasAreCopiedWhileACutIsNotReached() {
        var _ = rounds();
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
        west.director.finishRound();
        east.disk.schemas++;

        west.director.finishRound();

        assertThat(west.log(ORDERS).end()).isEqualTo(1);
        assertThat(west.disk.schemas).isEqualTo(east.disk.schemas);
    }
}
