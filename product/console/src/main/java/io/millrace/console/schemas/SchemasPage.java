package io.millrace.console.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.console.view.SubjectPage;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.SchemaDiff;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.metadata.TopicImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** Lists subjects, and shows their versions with differences, references and topics. */
public record SchemasPage(ConsoleView view) {
    private static final int ROWS_MAX = 100;
    /** Each one takes a request. */
    private static final int REFERRERS_MAX = 20;

    private static final int CONTEXT_LINES = 4;

    record Registration(String subject, int version) {}

    /** @param problem why the text is as the registry has it, and not formatted */
    private record Formatted(
            String text, String compared, @Nullable String problem) {}

    public JsonObject list(ConsoleRequest request) throws ConsoleException, IOException {
        SubjectPage page =
                view.subjects(request.find("search").orElse(""), Math.max(0, request.intNumber("from", 0)), ROWS_MAX);
        Set<String> topics = topicNames();
        return new JsonObject()
                .put("total", page.total())
                .put("external", view.hasExternalRegistry())
                .put(
                        "rows",
                        page.entries().stream()
                                .map(entry -> new JsonObject()
                                        .put("subject", entry.subject())
                                        .put("summary", entry.summary())
                                        .put("topics", topics(Stream.of(entry.subject()), topics)))
                                .toList());
    }

    public JsonObject ofTopic(ConsoleRequest request) throws ConsoleException, IOException {
        String topic = view.topic(request.text("topic"), AclOperation.DESCRIBE).name();
        List<String> candidates = view.mayHaveSchemas() ? view.subjectsWithPrefix(topic + '-') : List.of();
        return JsonObject.of(candidates.stream()
                .filter(subject -> SubjectTopics.topicOf(subject).equals(Optional.of(topic)))
                .toList());
    }

    /** One version, by default the latest, and its differences from another one, by default the one before. */
    public JsonObject subject(ConsoleRequest request) throws ConsoleException, IOException {
        RegistryClient registry = view.registry();
        String subject = request.text("subject");
        List<Integer> versions = registry.versions(subject, false);
        int wanted = request.intNumber("version", RegistryClient.LATEST);
        VersionedSchema shown = registry.version(subject, wanted, wanted != RegistryClient.LATEST);
        Formatted text = formatted(registry, shown.source());
        int against = request.intNumber(
                "against",
                versions.stream().filter(each -> each < shown.version()).reduce(0, Math::max));
        List<Integer> referrers = registry.referencedBy(subject, shown.version());
        List<Registration> referencedBy = new ArrayList<>();
        for (int id : referrers.subList(0, Math.min(REFERRERS_MAX, referrers.size()))) {
            referencedBy.addAll(registrations(registry, id));
        }
        JsonObject json = json(shown.source(), text)
                .put("subject", subject)
                .put("version", shown.version())
                .put("versions", versions)
                .put(SchemaEdits.basis(subject, versions))
                .put("external", view.hasExternalRegistry())
                .put("id", shown.id())
                .put("guid", shown.guid())
                .put("compatibility", compatibility(registry, subject))
                .put("referencedBy", referencedBy)
                .put("moreReferrers", Math.max(0, referrers.size() - REFERRERS_MAX))
                .put("topics", topics(Stream.of(subject), topicNames()))
                .put("referringTopics", topics(referencedBy.stream().map(Registration::subject), topicNames()));
        if (against > 0) {
            Formatted other =
                    formatted(registry, registry.version(subject, against, true).source());
            json.put("against", against)
                    .put(
                            "changes",
                            SchemaDiff.between(other.compared(), text.compared())
                                    .hunks(CONTEXT_LINES));
        }
        return json;
    }

    /** The schema that a record names by id or GUID, and the versions that have it. */
    public JsonObject schema(ConsoleRequest request) throws ConsoleException, IOException {
        RegistryClient registry = view.registry();
        SchemaId id = id(request.text("id"));
        SchemaSource source =
                registry.schema(id).orElseThrow(() -> new ConsoleException("Schema " + id + " is not in the registry"));
        List<Registration> registrations = new ArrayList<>();
        if (id instanceof SchemaId.Numeric(int number)) {
            registrations.addAll(registrations(registry, number));
        } else {
            for (JsonNode each : registry.send(RegistryRequest.get("/schemas/guids/" + id + "/ids"))) {
                registrations.addAll(registrations(registry, each.path("id").asInt()));
            }
        }
        String topic = request.find("topic").orElse("");
        registrations.sort(Comparator.comparing(
                each -> !SubjectTopics.topicOf(each.subject()).equals(Optional.of(topic))));
        return json(source, formatted(registry, source)).put("registrations", JsonObject.of(registrations));
    }

    private static SchemaId id(String text) throws ConsoleException {
        try {
            return text.contains("-")
                    ? new SchemaId.Guid(UUID.fromString(text))
                    : new SchemaId.Numeric(Integer.parseInt(text));
        } catch (IllegalArgumentException e) {
            throw new ConsoleException("The id of a schema is a number or a GUID, not " + text);
        }
    }

    private static JsonObject json(SchemaSource source, Formatted text) {
        return new JsonObject()
                .put("type", source.type())
                .put("text", text.text())
                .put("problem", text.problem())
                .put("references", source.references());
    }

    /** A schema is shown also if it cannot be parsed, or the user may not read one that it refers to. */
    private static Formatted formatted(RegistryClient registry, SchemaSource source) throws IOException {
        try {
            ParsedSchema schema = SchemaParser.parse(registry.withImports(source));
            return new Formatted(schema.pretty(), SchemaDiff.text(schema, source.references()), null);
        } catch (InvalidSchemaException | RegistryErrorException e) {
            return new Formatted(source.text(), source.text(), e.getMessage());
        }
    }

    private static String compatibility(RegistryClient registry, String subject) throws IOException {
        return registry.send(RegistryRequest.get("/config/" + RegistryClient.escape(subject) + "?defaultToGlobal=true"))
                .path("compatibilityLevel")
                .asText();
    }

    /** Empty if the user may read no subject of the schema. */
    private static List<Registration> registrations(RegistryClient registry, int id) throws IOException {
        try {
            return registry.send(RegistryRequest.get("/schemas/ids/" + id + "/versions"))
                    .valueStream()
                    .map(each -> new Registration(
                            each.path("subject").asText(), each.path("version").asInt()))
                    .toList();
        } catch (RegistryErrorException e) {
            if (e.status() != 403) {
                throw e;
            }
            return List.of();
        }
    }

    private Set<String> topicNames() {
        return view.topics().stream().map(TopicImage::name).collect(Collectors.toSet());
    }

    private static List<String> topics(Stream<String> subjects, Set<String> existing) {
        return subjects.flatMap(subject -> SubjectTopics.topicOf(subject).stream())
                .filter(existing::contains)
                .distinct()
                .toList();
    }
}
