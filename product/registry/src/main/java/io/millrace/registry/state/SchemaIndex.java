package io.millrace.registry.state;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The schemas by id, GUID, fingerprint and reference. The indexes are sorted sets, which need less heap than maps of sets.
 *
 * @param retired the marks of permanently deleted schemas, by id. See {@link RetiredId}
 * @param hashes the GUID and both fingerprints of each schema
 */
record SchemaIndex(
        TreePMap<Integer, StoredSchema> byId,
        TreePMap<Integer, UUID> retired,
        TreePSet<Hash> hashes,
        TreePSet<Referrer> referrers,
        long schemaBytes) {
    static final SchemaIndex EMPTY = new SchemaIndex(
            TreePMap.empty(),
            TreePMap.empty(),
            TreePSet.empty(Comparator.comparing(Hash::value).thenComparingInt(Hash::id)),
            TreePSet.empty(Comparator.comparing(Referrer::subject)
                    .thenComparingInt(Referrer::version)
                    .thenComparingInt(Referrer::id)),
            0);

    private static final int RETIRED_BYTES = 90;

    record Hash(UUID value, int id) {}

    /** The schema with this id refers to that version. */
    record Referrer(String subject, int version, int id) {}

    /** The schemas that have this GUID or fingerprint, by ascending id. */
    Stream<StoredSchema> withHash(UUID hash) {
        return hashes.subSet(new Hash(hash, 0), true, new Hash(hash, Integer.MAX_VALUE), true).stream()
                .map(entry -> Objects.requireNonNull(byId.get(entry.id())));
    }

    Stream<Integer> referring(String subject, int version) {
        return referrers
                .subSet(
                        new Referrer(subject, version, 0),
                        true,
                        new Referrer(subject, version, Integer.MAX_VALUE),
                        true)
                .stream()
                .map(Referrer::id);
    }

    SchemaIndex put(StoredSchema schema) {
        SchemaIndex rest = remove(schema.id());
        return new SchemaIndex(
                rest.byId.plus(schema.id(), schema),
                rest.retired,
                rest.hashes.plusAll(hashesOf(schema)),
                rest.referrers.plusAll(referrersOf(schema)),
                rest.schemaBytes + schema.heapBytes());
    }

    SchemaIndex retire(int id, UUID fingerprint) {
        SchemaIndex rest = remove(id);
        return new SchemaIndex(
                rest.byId, rest.retired.plus(id, fingerprint), rest.hashes, rest.referrers, rest.schemaBytes);
    }

    SchemaIndex remove(int id) {
        StoredSchema schema = byId.get(id);
        return schema == null
                ? new SchemaIndex(byId, retired.minus(id), hashes, referrers, schemaBytes)
                : new SchemaIndex(
                        byId.minus(id),
                        retired,
                        hashes.minusAll(hashesOf(schema)),
                        referrers.minusAll(referrersOf(schema)),
                        schemaBytes - schema.heapBytes());
    }

    private static List<Hash> hashesOf(StoredSchema schema) {
        return List.of(
                new Hash(schema.guid(), schema.id()),
                new Hash(schema.content().fingerprint(), schema.id()),
                new Hash(schema.content().normalizedFingerprint(), schema.id()));
    }

    private static List<Referrer> referrersOf(StoredSchema schema) {
        return schema.content().references().stream()
                .map(reference -> new Referrer(reference.subject(), reference.version(), schema.id()))
                .toList();
    }

    long heapBytes() {
        return schemaBytes + (long) RETIRED_BYTES * retired.size();
    }
}
