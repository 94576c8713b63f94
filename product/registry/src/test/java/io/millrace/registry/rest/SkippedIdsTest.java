package io.millrace.registry.rest;

import static io.millrace.registry.rest.Rest.avro;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** A registry avoids the ids that it may have assigned before it started from older disks. */
class SkippedIdsTest {
    private static final ClusterImage ALONE = CommandProcessor.apply(
                    ClusterImage.EMPTY, new MetadataCommand.CreateCluster(Uuid.randomUuid(), FeatureLevel.TYPED_STATE))
            .image();
    private static final ClusterImage PRIMARY = CommandProcessor.apply(
                    ALONE, new MetadataCommand.ChangeState(StateParts.COPY_COUNTS.set("standby", 1L)))
            .image();

    private static FaultyLog load(List<SimpleRecord> records, ClusterImage image) {
        return new FaultyLog(records, _ -> false, 100_000, StateBudget.unlimited(StateKind.SCHEMAS), image);
    }

    private static List<SimpleRecord> firstSchema() {
        try (FaultyLog log = load(List.of(), ALONE)) {
            assertThat(log.rest().register("first", avro("First")).id()).isEqualTo(1);
            return log.records();
        }
    }

    @Test
    void eachStartFromTheSameDisksSkipsAnotherNumberOfIdsOnce() {
        Set<Integer> ids = new HashSet<>();
        for (int start = 0; start < 10; start++) {
            try (FaultyLog log = load(firstSchema(), ALONE)) {
                int id = log.rest().register("second", avro("Second")).id();
                assertThat(id).isBetween(5_002, 10_001);
                assertThat(log.rest().register("third", avro("Third")).id()).isEqualTo(id + 1);
                ids.add(id);
            }
        }
        assertThat(ids).hasSizeGreaterThan(5);
    }

    @Test
    void newRegistryOfAPrimarySkipsIdsToo() {
        try (FaultyLog log = load(List.of(), PRIMARY)) {
            assertThat(log.rest().register("first", avro("First")).id()).isBetween(5_001, 10_000);
        }
    }

    /** Otherwise the restarts of brokers would use up the distance that an absent standby has kept. */
    @Test
    void startsWithoutANewSchemaUseNoIds() {
        List<SimpleRecord> records = firstSchema();
        try (FaultyLog log = load(records, PRIMARY)) {
            assertThat(log.records()).hasSameSizeAs(records);
            assertThat(log.rest().register("same", avro("First")).id()).isEqualTo(1);
            log.rest().get("/millrace/export?countersOnly=true").is("{'revision':2,'highestId':1}");
        }
    }
}
