package io.millrace.registry.state;

import java.util.UUID;
import java.util.stream.Stream;

/**
 * The id of a schema that a registry has deleted permanently. Records can still have it.
 *
 * @param mark the schema's fingerprint, or its GUID if its references had moved
 */
public record RetiredId(int id, UUID mark) {
    public static Stream<RetiredId> of(RegistryState state) {
        return state.schemaIndex().retired().entrySet().stream()
                .map(each -> new RetiredId(each.getKey(), each.getValue()));
    }

    /** @throws RegistryException with IMPORT_CONFLICT if this standby has another schema under the id */
    public void requireNoOtherSchema(RegistryState standby) {
        standby.schema(id)
                .filter(schema ->
                        !Mirroring.hasMoved(schema.content()) && !matches(standby, schema.guid(), schema.content()))
                .ifPresent(_ -> {
                    throw new RegistryException(
                            ErrorCode.IMPORT_CONFLICT,
                            "The primary has used the id " + id
                                    + " for a schema that it has since deleted permanently, but the id belongs to another schema here, that of "
                                    + standby.versionsWithId(id, "")
                                            .findFirst()
                                            .orElseThrow()
                                            .label() + '.');
                });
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
