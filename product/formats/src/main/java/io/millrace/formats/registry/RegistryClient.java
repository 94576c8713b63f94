package io.millrace.formats.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The requests of the REST API, with types. It works with Millrace's registry and with others. Methods block, and throw
 * {@link RegistryErrorException} for an error of the registry. It caches nothing, and is safe for any thread.
 */
public final class RegistryClient {
    /** Stands for the newest version of a subject. */
    public static final int LATEST = -1;

    private static final int PAGE_SIZE = 1_000;
    private static final int LIST_SIZE_MAX = 2_000_000;

    private final RegistryTransport transport;

    public RegistryClient(RegistryTransport transport) {
        this.transport = transport;
    }

    /** @param beforeParsing gets the body of each response, and may refuse it */
    public RegistryClient(RegistryTransport transport, BodyCheck beforeParsing) {
        this(request -> {
            RegistryResponse response = transport.send(request);
            beforeParsing.accept(response.body());
            return response;
        });
    }

    /** Sees a response before it is parsed, for example to charge a request for the memory. */
    public interface BodyCheck {
        void accept(String body) throws IOException;
    }

    /** Encodes a subject for a path or a query. */
    public static String escape(String subject) {
        String escaped = URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20");
        return escaped.equals(".") || escaped.equals("..") ? escaped.replace(".", "%2E") : escaped;
    }

    /** Sends a request that has no method here, and returns the body of its response. */
    public JsonNode send(RegistryRequest request) throws IOException {
        return RegistryJson.body(transport.send(request));
    }

    /** Empty if the registry has no such schema. */
    public Optional<SchemaSource> schema(SchemaId id) throws IOException {
        Optional<JsonNode> found =
                find(RegistryRequest.get((id instanceof SchemaId.Guid ? "/schemas/guids/" : "/schemas/ids/") + id));
        return found.isEmpty() ? Optional.empty() : Optional.of(RegistryJson.source(found.get()));
    }

    /** The highest id that the registry has assigned, also to a deleted schema. 0 if it lists no schema. Needs Read on all subjects. */
    public int highestId() throws IOException {
        List<JsonNode> first = RegistryJson.elements(send(RegistryRequest.get("/schemas?deleted=true&limit=1")));
        if (first.isEmpty()) {
            return 0;
        }
        int id = RegistryJson.number(first.getFirst(), "id");
        return RegistryJson.number(send(RegistryRequest.get("/schemas/ids/" + id + "?fetchMaxId=true")), "maxId");
    }

    /** The subjects that have a schema as one of their versions. */
    public List<String> subjectsOf(int id) throws IOException {
        return list("/schemas/ids/" + id + "/subjects?deleted=false").stream()
                .map(JsonNode::asText)
                .toList();
    }

    /** @param prefix empty for all subjects */
    public List<String> subjects(String prefix, boolean includeDeleted) throws IOException {
        String filter = prefix.isEmpty() ? "" : "&subjectPrefix=" + escape(prefix);
        return list("/subjects?deleted=" + includeDeleted + filter).stream()
                .map(JsonNode::asText)
                .filter(subject -> subject.startsWith(prefix))
                .sorted()
                .toList();
    }

    /** In ascending order. */
    public List<Integer> versions(String subject, boolean includeDeleted) throws IOException {
        return numbers(list(path(subject) + "/versions?deleted=" + includeDeleted));
    }

    /** @param version a number, or {@link #LATEST} */
    public VersionedSchema version(String subject, int version, boolean includeDeleted) throws IOException {
        return RegistryJson.version(
                send(RegistryRequest.get(path(subject, version) + (includeDeleted ? "?deleted=true" : ""))));
    }

    /** The ids of the schemas that refer to a version. */
    public List<Integer> referencedBy(String subject, int version) throws IOException {
        return numbers(RegistryJson.elements(send(RegistryRequest.get(path(subject, version) + "/referencedby"))));
    }

    /** Adds a version unless the subject has this schema already, and returns the id of the schema. */
    public int register(String subject, SchemaSource source, boolean normalize) throws IOException {
        return RegistryJson.number(send(post(path(subject) + "/versions?normalize=" + normalize, source)), "id");
    }

    /** The version of a subject that has this schema. Empty if there is none, or no such subject. */
    public Optional<VersionedSchema> lookUp(String subject, SchemaSource source, boolean normalize) throws IOException {
        return lookUp(path(subject) + "?normalize=" + normalize, source);
    }

    /** Also finds a version that was deleted, but not permanently. Old records can still have its schema. */
    public Optional<VersionedSchema> lookUpWithDeleted(String subject, SchemaSource source) throws IOException {
        return lookUp(path(subject) + "?deleted=true", source);
    }

    private Optional<VersionedSchema> lookUp(String target, SchemaSource source) throws IOException {
        Optional<JsonNode> found = find(post(target, source));
        return found.isEmpty() ? Optional.empty() : Optional.of(RegistryJson.version(found.get()));
    }

    /**
     * The reasons why a schema is incompatible; empty if it is compatible.
     *
     * @param version the one to compare with, or null for those that registering would compare with
     */
    public List<String> incompatibilities(
            String subject, @Nullable Integer version, SchemaSource source, boolean normalize) throws IOException {
        String versions = version == null ? path(subject) + "/versions" : path(subject, version);
        JsonNode result = send(post("/compatibility" + versions + "?verbose=true&normalize=" + normalize, source));
        if (RegistryJson.field(result, "is_compatible", JsonNode::isBoolean).booleanValue()) {
            return List.of();
        }
        List<String> reasons =
                result.path("messages").valueStream().map(JsonNode::asText).toList();
        return reasons.isEmpty() ? List.of("The registry gives no reason") : reasons;
    }

    /** Returns the deleted versions. A permanent deletion has to follow a soft one. */
    public List<Integer> deleteSubject(String subject, boolean permanent) throws IOException {
        return numbers(RegistryJson.elements(send(delete(path(subject) + "?permanent=" + permanent))));
    }

    /** Returns the number of the deleted version. A permanent deletion has to follow a soft one. */
    public int deleteVersion(String subject, int version, boolean permanent) throws IOException {
        return send(delete(path(subject, version) + "?permanent=" + permanent)).asInt(version);
    }

    /** The compatibility level of subjects without one of their own. */
    public String defaultCompatibility() throws IOException {
        return RegistryJson.text(send(RegistryRequest.get("/config")), "compatibilityLevel");
    }

    /** The level that applies to a subject. Unlike the default, it needs no permission on the cluster. */
    public String effectiveCompatibility(String subject) throws IOException {
        return RegistryJson.text(
                send(RegistryRequest.get(configPath(subject) + "?defaultToGlobal=true")), "compatibilityLevel");
    }

    /** The subject's own compatibility level. Empty if the default applies. */
    public Optional<String> compatibility(String subject) throws IOException {
        try {
            JsonNode config = send(RegistryRequest.get(configPath(subject)));
            return Optional.ofNullable(config.path("compatibilityLevel").textValue());
        } catch (RegistryErrorException e) {
            if (e.status() != 404 || e.errorCode() == e.status()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** @param subject null to set the default */
    public void setCompatibility(@Nullable String subject, String level) throws IOException {
        String body = RegistryJson.object().put("compatibility", level).toString();
        send(new RegistryRequest("PUT", configPath(subject), body));
    }

    /** @param subject null to reset the default */
    public void resetCompatibility(@Nullable String subject) throws IOException {
        send(delete(configPath(subject)));
    }

    /**
     * Fetches all schemas that one refers to, so that it can be parsed.
     *
     * @throws InvalidSchemaException if one of them does not exist, or they exceed a limit
     */
    public SchemaText withImports(SchemaSource source) throws IOException, InvalidSchemaException {
        return SchemaImports.<IOException>resolve(source, this::referenced);
    }

    private SchemaSource referenced(SchemaReference reference) throws IOException, InvalidSchemaException {
        try {
            return version(reference.subject(), reference.version(), true).source();
        } catch (RegistryErrorException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            throw new InvalidSchemaException(
                    "The reference '" + reference.name() + "' names version " + reference.version() + " of subject '"
                            + reference.subject() + "', which does not exist",
                    e);
        }
    }

    private Optional<JsonNode> find(RegistryRequest request) throws IOException {
        try {
            return Optional.of(send(request));
        } catch (RegistryErrorException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Reads all pages. A registry without paging returns the whole list for each of them. */
    private Set<JsonNode> list(String targetWithQuery) throws IOException {
        Set<JsonNode> all = new LinkedHashSet<>();
        for (int offset = 0; offset < LIST_SIZE_MAX; offset += PAGE_SIZE) {
            List<JsonNode> page = RegistryJson.elements(
                    send(RegistryRequest.get(targetWithQuery + "&offset=" + offset + "&limit=" + PAGE_SIZE)));
            if (!all.addAll(page) || page.size() != PAGE_SIZE) {
                return all;
            }
        }
        throw new IOException("The schema registry lists more than " + LIST_SIZE_MAX + " entries");
    }

    private static List<Integer> numbers(Collection<JsonNode> elements) {
        return elements.stream().map(JsonNode::asInt).sorted().toList();
    }

    private static RegistryRequest post(String target, SchemaSource source) {
        return new RegistryRequest("POST", target, RegistryJson.of(source).toString());
    }

    private static RegistryRequest delete(String target) {
        return new RegistryRequest("DELETE", target, "");
    }

    private static String path(String subject) {
        return "/subjects/" + escape(subject);
    }

    private static String path(String subject, int version) {
        return path(subject) + "/versions/" + (version == LATEST ? "latest" : Integer.toString(version));
    }

    private static String configPath(@Nullable String subject) {
        return subject == null ? "/config" : "/config/" + escape(subject);
    }

    /** The {@link ParsedSchema#ambiguity} of a file. Empty for an invalid one, which the registry refuses with its own reason. */
    public Optional<String> ambiguity(SchemaSource source) throws IOException {
        if (source.type() != SchemaType.PROTOBUF || !source.text().contains("map")) {
            return Optional.empty();
        }
        try {
            return SchemaParser.parse(withImports(source)).ambiguity();
        } catch (InvalidSchemaException leftToTheRegistry) {
            return Optional.empty();
        }
    }
}
