package io.millrace.registry.rest;

import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaType;
import io.millrace.registry.state.CompressedText;
import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.Fingerprints;
import io.millrace.registry.state.RegistryException;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.SchemaContent;
import io.millrace.registry.state.SubjectVersion;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A schema in a request.
 *
 * @param metadata null if the request has none; empty for an object without fields. The same holds for the rule set
 */
record SubmittedSchema(
        SchemaType type,
        String text,
        List<SchemaReference> references,
        @Nullable String metadata,
        @Nullable String ruleSet) {
    private static final int REFERENCE_NAME_BYTES_MAX = 1_000;
    private static final int ATTACHMENT_BYTES_MAX = 100_000;
    private static final List<String> UNSUPPORTED = List.of("schemaTagsToAdd", "schemaTagsToRemove");

    /** @param state resolves references to the version -1, which is the latest */
    static SubmittedSchema read(JsonFields fields, RegistryState state) {
        for (String name : UNSUPPORTED) {
            if (!fields.objects(name).isEmpty()) {
                throw new RegistryException(
                        ErrorCode.INVALID_SCHEMA,
                        "The field '" + name + "' is not supported. Put the tags into the schema.");
            }
        }
        SchemaType type = Objects.requireNonNullElse(fields.constant("schemaType", SchemaType.class), SchemaType.AVRO);
        String text = fields.requiredText("schema");
        String metadata = fields.json("metadata");
        String ruleSet = fields.json("ruleSet");
        limit("The schema", text, SchemaLimits.TEXT_BYTES_MAX);
        limit("The metadata", metadata, ATTACHMENT_BYTES_MAX);
        limit("The rule set", ruleSet, ATTACHMENT_BYTES_MAX);
        List<JsonFields> references = fields.objects("references");
        if (references.size() > SchemaLimits.IMPORTS_MAX) {
            throw new RegistryException(
                    ErrorCode.INVALID_SCHEMA,
                    "The schema has " + references.size() + " references, but the limit is " + SchemaLimits.IMPORTS_MAX
                            + ".");
        }
        return new SubmittedSchema(
                type,
                text,
                references.stream().map(item -> reference(item, state)).toList(),
                metadata,
                ruleSet);
    }

    private static SchemaReference reference(JsonFields fields, RegistryState state) {
        String name = fields.requiredText("name");
        limit("The name of a reference", name, REFERENCE_NAME_BYTES_MAX);
        String subject = SubjectNames.subject(fields.requiredText("subject"));
        int version = fields.number("version", 0) == SubjectVersion.LATEST
                ? state.subject(subject)
                        .newestFirst(false)
                        .findFirst()
                        .map(SubjectVersion::version)
                        .orElse(SubjectVersion.LATEST)
                : fields.positive("version");
        return new SchemaReference(name, subject, version);
    }

    private static void limit(String what, @Nullable String text, int bytesMax) {
        int bytes = text == null ? 0 : Utils.utf8Length(text);
        if (bytes > bytesMax) {
            throw new RegistryException(
                    ErrorCode.SCHEMA_TOO_LARGE, what + " has " + bytes + " bytes, but the limit is " + bytesMax + ".");
        }
    }

    UUID fingerprint(String spelling) {
        return Fingerprints.of(type, spelling, references);
    }

    UUID normalizedFingerprint(ParsedSchema parsed) {
        return normalizedFingerprint(parsed.normalized());
    }

    UUID normalizedFingerprint(String normalized) {
        return Fingerprints.of(type, normalized, sortedReferences());
    }

    private List<SchemaReference> sortedReferences() {
        return references.stream()
                .distinct()
                .sorted(Comparator.comparing(SchemaReference::name)
                        .thenComparing(SchemaReference::subject)
                        .thenComparingInt(SchemaReference::version))
                .toList();
    }

    /** The content that a registration stores. */
    SchemaContent content(ParsedSchema parsed, boolean normalize) {
        UUID normalized = normalizedFingerprint(parsed);
        String stored = normalize ? parsed.normalized() : parsed.canonical();
        limit("The schema in its stored form", stored, SchemaLimits.TEXT_BYTES_MAX);
        return normalize
                ? content(stored, sortedReferences(), normalized, normalized)
                : content(stored, references, fingerprint(stored), normalized);
    }

    /**
     * The content that an import stores: the text as the other registry has it.
     *
     * @param parsed null if the text cannot be parsed
     */
    SchemaContent verbatim(@Nullable ParsedSchema parsed) {
        UUID fingerprint = fingerprint(parsed == null ? text : parsed.canonical());
        return content(text, references, fingerprint, parsed == null ? fingerprint : normalizedFingerprint(parsed));
    }

    private SchemaContent content(
            String stored, List<SchemaReference> storedReferences, UUID fingerprint, UUID normalized) {
        return new SchemaContent(
                type,
                CompressedText.of(stored),
                storedReferences,
                Objects.requireNonNullElse(metadata, ""),
                Objects.requireNonNullElse(ruleSet, ""),
                fingerprint,
                normalized);
    }

    /** Whether an import of this schema would store the same again. */
    boolean isStoredAs(SchemaContent stored) {
        return type == stored.type()
                && references.equals(stored.references())
                && Objects.requireNonNullElse(metadata, "").equals(stored.metadata())
                && Objects.requireNonNullElse(ruleSet, "").equals(stored.ruleSet())
                && text.equals(stored.text().expand());
    }

    /** Whether a stored schema has the metadata and rule set that the request names. */
    boolean accepts(SchemaContent stored) {
        return (metadata == null || metadata.equals(stored.metadata()))
                && (ruleSet == null || ruleSet.equals(stored.ruleSet()));
    }
}
