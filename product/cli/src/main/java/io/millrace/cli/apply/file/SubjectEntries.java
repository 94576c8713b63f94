package io.millrace.cli.apply.file;

import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.apply.plan.Resources.SchemaVersion;
import io.millrace.cli.apply.plan.Resources.SubjectSpec;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.schema.SchemaFile;
import io.millrace.cli.schema.SchemaTypeGuess;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema.Attachment;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaType;
import io.millrace.insight.change.AclText;
import io.millrace.registry.state.CompatibilityLevel;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads and writes the entries of subjects. */
final class SubjectEntries {
    private SubjectEntries() {}

    /** @param file the one with the entry. Files of schemas are found beside it */
    static SubjectSpec read(YamlValue entry, Path file) {
        entry.as(FileShape.SUBJECT).exclude("versions", "type", "schema", "file", "references");
        List<YamlValue> versions = entry.itemsOf("versions").stream()
                .map(version -> version.as(FileShape.VERSION))
                .toList();
        if (entry.find("versions").isEmpty()
                && Stream.of("type", "schema", "file", "references")
                        .anyMatch(field -> entry.find(field).isPresent())) {
            versions = List.of(entry);
        }
        Set<Integer> labels = new HashSet<>();
        List<SchemaVersion> read = new ArrayList<>();
        for (YamlValue version : versions) {
            read.add(readVersion(version, file));
            int label = read.getLast().number();
            if (label != Resources.UNSET && !labels.add(label)) {
                throw version.error("The subject has 'version: " + label + "' twice. Give each entry its own number.");
            }
        }
        return new SubjectSpec(
                entry.find("compatibility").map(value -> value.choice(List.of(CompatibilityLevel.values()))), read, 0);
    }

    private static SchemaVersion readVersion(YamlValue version, Path file) {
        version.exclude("file", "schema");
        SchemaFile schema = version.find("file")
                .map(name -> readFile(name, file))
                .or(() -> version.find("schema").map(text -> new SchemaFile("", text.word())))
                .orElseThrow(() -> version.error("The version needs 'file' or 'schema'."));
        List<SchemaReference> references = version.itemsOf("references").stream()
                .map(reference -> new SchemaReference(
                        reference.as(FileShape.REFERENCE).require("name").word(),
                        reference.require("subject").word(),
                        reference.require("version").positive(Integer.MAX_VALUE)))
                .toList();
        return new SchemaVersion(
                version.find("version")
                        .map(number -> number.positive(Integer.MAX_VALUE))
                        .orElse(Resources.UNSET),
                new SchemaSource(type(version, schema), schema.text(), references),
                version.itemsOf("omitted").stream()
                        .map(name -> name.choice(List.of(Attachment.values())))
                        .collect(Collectors.toSet()));
    }

    private static SchemaFile readFile(YamlValue name, Path beside) {
        try {
            return SchemaFile.read(beside.toAbsolutePath().resolveSibling(name.word()));
        } catch (CliException | InvalidPathException e) {
            throw new InvalidEntryException(name.place(), String.valueOf(e.getMessage()), e);
        }
    }

    private static SchemaType type(YamlValue version, SchemaFile schema) {
        Optional<YamlValue> chosen = version.find("type");
        try {
            return chosen.isPresent()
                    ? chosen.get().choice(List.of(SchemaType.values()))
                    : SchemaTypeGuess.of(schema.name(), schema.text())
                            .orElseThrow(() -> version.error(
                                    "Cannot tell the format of the schema. Add 'type' with avro, protobuf or json."));
        } catch (InvalidSchemaException e) {
            throw new InvalidEntryException(version.place(), "The schema is invalid. " + e.getMessage(), e);
        }
    }

    static Map<String, Object> write(SortedMap<String, SubjectSpec> subjects) {
        Set<String> referenced =
                subjects.values().stream().flatMap(SubjectSpec::referenced).collect(Collectors.toSet());
        Map<String, Object> entries = new LinkedHashMap<>();
        subjects.forEach((name, subject) -> {
            Map<String, Object> entry = new LinkedHashMap<>();
            subject.compatibility().ifPresent(level -> entry.put("compatibility", AclText.word(level)));
            entry.put(
                    "versions",
                    subject.versions().stream()
                            .map(version -> write(version, referenced.contains(name)))
                            .toList());
            entries.put(name, entry);
        });
        return entries;
    }

    /** @param isNumbered whether references need the number as a label */
    private static Map<String, Object> write(SchemaVersion version, boolean isNumbered) {
        Map<String, Object> entry = new LinkedHashMap<>();
        if (isNumbered) {
            entry.put("version", version.number());
        }
        SchemaSource source = version.source();
        entry.put("type", AclText.word(source.type()));
        entry.put("schema", source.text());
        if (!source.references().isEmpty()) {
            entry.put(
                    "references",
                    source.references().stream()
                            .map(each -> JsonText.object(
                                    "name", each.name(), "subject", each.subject(), "version", each.version()))
                            .toList());
        }
        if (!version.attachments().isEmpty()) {
            entry.put(
                    "omitted",
                    version.attachments().stream().sorted().map(AclText::word).toList());
        }
        return entry;
    }
}
