package io.millrace.standby.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.standby.machine.Step;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The standby has the schemas of the records that it copies. */
class SchemaFollowingTest extends PairCase {
    @Test
    void conflictStopsAllCopiesAndLetsNoneBegin() {
        run(west);
        pair.schemaConflict = "The id 7 has two meanings.";
        run(west);

        east.createTopic("later", 1, Map.of());
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
        run(west);

        assertThat(west.log(ORDERS).end()).isEqualTo(1);
        assertThat(west.image().topic("later")).isEmpty();
        assertThat(west.director.status().problem()).isEqualTo(pair.schemaConflict);
        assertThat(west.director.status().stoppedTopics())
                .singleElement()
                .satisfies(topic -> assertThat(topic.problem()).contains("different schemas"));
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
