package io.millrace.formats.registry;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One version of a subject, as a client reads it.
 *
 * @param guid null if the registry has no GUIDs
 * @param attachments those that the version has
 */
public record VersionedSchema(
        String subject, int version, int id, @Nullable String guid, SchemaSource source, Set<Attachment> attachments) {
    /** What a registry stores beside the text of a schema. */
    public enum Attachment {
        METADATA,
        RULES
    }
}
