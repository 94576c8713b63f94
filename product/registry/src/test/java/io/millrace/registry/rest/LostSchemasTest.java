package io.millrace.registry.rest;

import static io.millrace.registry.rest.Rest.avro;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** The registry after offsets of its log were given up. */
class LostSchemasTest {
    private static FaultyLog load(List<SimpleRecord> records, IntPredicate isGivenUp) {
        return new FaultyLog(records, isGivenUp, 100_000, StateBudget.unlimited(StateKind.SCHEMAS));
    }

    @Test
    void assignsNoIdAgainWhicheverRangeIsLost() {
        List<SimpleRecord> records;
        try (FaultyLog log = load(List.of(), _ -> false)) {
            for (int id = 1; id <= 3; id++) {
                assertThat(log.rest().register("s" + id, avro("R" + id)).id()).isEqualTo(id);
            }
            records = log.records();
        }
        for (int first = 0; first < records.size(); first++) {
            for (int last = first; last < records.size(); last++) {
                assertNextIdIsNew(records, first, last);
            }
        }
    }

    private static void assertNextIdIsNew(List<SimpleRecord> records, int first, int last) {
        try (FaultyLog log = load(records, offset -> offset >= first && offset <= last)) {
            assertThat(log.rest().register("next", avro("Next")).id())
                    .as("after the loss of offsets %d to %d", first, last)
                    .isGreaterThan(3);
        }
    }

    @Test
    void remembersTheLossAfterCompactionHasRemovedTheGap() {
        List<SimpleRecord> records;
        try (FaultyLog log = load(List.of(), _ -> false)) {
            log.rest().register("lost", avro("Lost")).has("{'id':1}");
            records = log.records();
        }
        int lost = records.size();
        try (FaultyLog log = load(records, offset -> offset < lost)) {
            records = log.records();
        }
        try (FaultyLog log = load(records.subList(lost, records.size()), _ -> false)) {
            assertThat(log.rest().register("next", avro("Next")).id()).isGreaterThan(1);
        }
    }

    @Test
    void skipsALostVersionThatAnotherSchemaRefersTo() {
        List<SimpleRecord> records;
        int lost;
        try (FaultyLog log = load(List.of(), _ -> false)) {
            log.rest().register("money", avro("Money")).json();
            lost = log.records().size();
            log.rest()
                    .register("order", avro("Order"), Rest.reference("Money", "money", 1))
                    .json();
            records = log.records();
        }
        try (FaultyLog log = load(records, offset -> offset < lost)) {
            log.rest().register("money", avro("Other")).json();

            log.rest().get("/subjects/money/versions").is("[2]");
        }
    }
}
