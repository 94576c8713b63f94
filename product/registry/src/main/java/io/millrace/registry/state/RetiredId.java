package io.millrace.registry.state;

import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The id of a schema that a registry has deleted permanently. Records can still have it.
 *
 * @param mark the schema's fingerprint, or its GUID if it had references. Version 1.2 has always stored the fingerprint
 */
public record RetiredId(int id, UUID mark) {
    public static Stream<RetiredId> of(RegistryState state) {
        return state.schemaIndex().retired().entrySet().stream()
                .map(each -> new RetiredId(each.getKey(), each.getValue()));
    }

    /** The GUID also covers the schemas that references lead to, and stays the same when those references move. */
    static UUID markOf(StoredSchema schema) {
        return schema.content().references().isEmpty() ? schema.content().fingerprint() : schema.guid();
    }

    /**
     * Compares an id of the primary with the standby's schema, if that has one under the id.
     *
     * @param replaces whether another schema is deleted permanently
     * @throws RegistryException with IMPORT_CONFLICT if the standby has another schema, and keeps it
     */
    public void applyInStandby(Changes changes, boolean replaces, Consumer<String> warnings) {
        RegistryState state = changes.state();
        if (state.schema(id)
                .filter(schema -> !matches(state, schema.guid(), schema.content()))
                .isEmpty()) {
            return;
        }
        if (!replaces) {
            throw new RegistryException(
                    ErrorCode.IMPORT_CONFLICT,
                    "The primary has used the id " + id
                            + " for a schema that it has since deleted permanently, but the id belongs to another schema here, that of "
                            + state.versionsWithId(id, "")
                                    .findFirst()
                                    .orElseThrow()
                                    .label() + '.');
        }
        Mirroring.drop(changes, id, warnings);
    }

    /** Whether this was that schema. A registration, with or without normalization, and an import each compute the fingerprint from another text. */
    boolean matches(RegistryState state, UUID guid, SchemaContent content) {
        var marked = new SchemaContent(
                content.type(),
                content.text(),
                content.references(),
                content.metadata(),
                content.ruleSet(),
                mark,
                mark);
        return mark.equals(content.fingerprint())
                || mark.equals(guid)
                || guid.equals(Registration.guid(state, marked))
                || mark.equals(Fingerprints.of(content.type(), content.text().expand(), content.references()));
    }
}
