package io.millrace.registry.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.schema.SchemaType;
import io.millrace.protocol.state.StateKind;
import io.millrace.registry.state.RegistryRecord.SchemaAdded;
import io.millrace.registry.state.RegistryRecord.SchemaRetired;
import io.millrace.registry.state.RegistryRecord.VersionSet;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class RegistryStateTest {
    private final Changes changes = new Changes(RegistryState.EMPTY, 1);

    private static SchemaContent content(String text) {
        UUID fingerprint = Fingerprints.of(SchemaType.AVRO, text, List.of());
        return new SchemaContent(SchemaType.AVRO, CompressedText.of(text), List.of(), "", "", fingerprint, fingerprint);
    }

    private SubjectVersion register(String subject, String text) {
        return new Registration(changes.state(), subject, content(text), null, 0)
                .apply(changes)
                .orElseThrow();
    }

    @Test
    void fitsAHundredThousandSchemasOfOneKilobyteIntoTheBudgetOfATwoGigabyteHeap() {
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            byte[] hardToCompress = new byte[768];
            random.nextBytes(hardToCompress);
            register(
                    "a-topic-with-a-long-name-" + i + "-value",
                    Base64.getEncoder().encodeToString(hardToCompress));
        }

        assertThat(changes.state().heapBytes() * 1_000)
                .isBetween(100_000_000L, (2L << 30) * StateKind.SCHEMAS.heapPercent() / 100);
    }

    @Test
    void forgetsTheLowestRetiredIdAtTheLimit() {
        UUID fingerprint = new UUID(1, 2);
        IntStream.rangeClosed(1, Deletions.RETIRED_MAX).forEach(id -> changes.add(new SchemaRetired(id, fingerprint)));
        changes.reserveIds(Deletions.RETIRED_MAX);
        int id = register("s", "a").id();

        Deletions.deleteSubject(changes, "s", false);
        Deletions.deleteSubject(changes, "s", true);

        TreePMap<Integer, UUID> retired = changes.state().schemaIndex().retired();
        assertThat(List.of(retired.size(), retired.firstKey(), retired.lastKey()))
                .containsExactly(Deletions.RETIRED_MAX, 2, id);
        assertThat(register("s", "a").id()).isEqualTo(id + 1);
    }

    @Test
    void removesSchemasWithoutVersionsAndVersionsWithoutSchemas() {
        SubjectVersion whole = register("whole", "a");
        changes.add(new SchemaAdded(new StoredSchema(5, new UUID(1, 2), content("b"))));
        changes.add(new VersionSet(new SubjectVersion("revived", 1, 6, false, 1)));
        assertThat(changes.state().schema(5)).isEmpty();

        Deletions.removeLeftovers(changes);

        assertThat(changes.state().subjectIndex().byId()).containsExactly(whole);
        assertThat(changes.state().schemaIndex().byId()).containsOnlyKeys(whole.id());
    }
}
