package io.millrace.registry.rest;

import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.schema.SchemaType;
import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.RegistryException;
import io.millrace.registry.state.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** The table of the REST API's paths. */
public final class Routes {
    private static final String ANY = "*";
    private static final String VERSION = "/subjects/*/versions/*";
    private static final String EXPORT = "/millrace/export";
    /** For questions about the routes. It answers no request. */
    static final Routes TABLE = new Routes(Optional::empty);

    private final List<Route> routes = new ArrayList<>();

    /**
     * @param pattern the segments of the path, with a star for a variable one
     * @param beforeBody requires the permission that any body needs
     */
    record Route(
            String method, List<String> pattern, Consumer<Call> beforeBody, Function<Call, RegistryResponse> handler) {
        List<String> parameters(List<String> path) {
            return IntStream.range(0, path.size())
                    .filter(i -> pattern.get(i).equals(ANY))
                    .mapToObj(path::get)
                    .toList();
        }
    }

    Routes(Supplier<Optional<String>> readOnlyReason) {
        Parsers parsers = new Parsers();
        SchemaResponses json = new SchemaResponses(parsers);
        SchemaRoutes schemas = new SchemaRoutes(json);
        SubjectRoutes subjects = new SubjectRoutes(json);
        RegistrationRoutes registrations = new RegistrationRoutes(parsers, json, readOnlyReason);

        add("GET", "/schemas/ids/*", schemas::byId);
        add("GET", "/schemas/ids/*/schema", schemas::textById);
        add("GET", "/schemas/ids/*/subjects", schemas::subjects);
        add("GET", "/schemas/ids/*/versions", schemas::versions);
        add("GET", "/schemas/guids/*", schemas::byGuid);
        add("GET", "/schemas/guids/*/ids", schemas::idsOfGuid);
        add(
                "GET",
                "/schemas/types",
                call -> Responses.strings(call, Stream.of(SchemaType.values()).map(SchemaType::name)));
        add("GET", "/schemas", schemas::list);

        add("GET", "/subjects", subjects::list);
        add("POST", "/subjects/*", call -> call.subject(AclOperation.READ), registrations::lookUp);
        add("DELETE", "/subjects/*", subjects::delete);
        add("GET", "/subjects/*/metadata", subjects::withMetadata);
        add("GET", "/subjects/*/versions", subjects::versions);
        add("POST", "/subjects/*/versions", call -> call.subject(AclOperation.WRITE), registrations::register);
        add("GET", VERSION, subjects::version);
        add("DELETE", VERSION, subjects::deleteVersion);
        add("GET", "/subjects/*/versions/*/schema", subjects::text);
        add("GET", "/subjects/*/versions/*/referencedby", subjects::referencedBy);
        add(
                "POST",
                "/compatibility/subjects/*/versions",
                call -> call.subject(AclOperation.READ),
                registrations::testAgainstSubject);
        add(
                "POST",
                "/compatibility/subjects/*/versions/*",
                call -> call.subject(AclOperation.READ),
                registrations::testAgainstVersion);

        for (String subject : List.of("", "/*")) {
            add("GET", "/config" + subject, SettingRoutes::config);
            add("PUT", "/config" + subject, SettingRoutes::requireWritable, SettingRoutes::updateConfig);
            add("DELETE", "/config" + subject, SettingRoutes::deleteConfig);
            add("GET", "/mode" + subject, SettingRoutes::mode);
            add("PUT", "/mode" + subject, SettingRoutes::alterable, SettingRoutes::setMode);
            add("DELETE", "/mode" + subject, SettingRoutes::deleteMode);
        }
        add("GET", "/contexts", call -> Responses.strings(call, call.target().page(Stream.of("."))));
        add("GET", "/", _ -> Responses.json(Responses.object()));

        add("GET", "/millrace/subjects", subjects::summaries);
        add("GET", "/millrace/subjects/*/ids", subjects::ids);
        add("GET", EXPORT, new ExportRoute()::page);
        add(
                "POST",
                "/millrace/import",
                call -> call.require(AclOperation.ALTER, Settings.GLOBAL),
                new ImportRoute(parsers)::importPage);
        add(
                "POST",
                RegistryRequest.LOST_VERSIONS,
                call -> call.require(AclOperation.ALTER, Settings.GLOBAL),
                new LostVersionsRoute(parsers)::putAside);
    }

    /**
     * Tells whether only the current leader may give this answer. Clients take "not found" as final, a backup takes an export as complete,
     * and the broker rejects records and deletes versions by what it reads. The other requests of serializers, and a schema that was found by
     * its id, need no controller.
     */
    public static boolean needsCurrentLeader(RegistryRequest request, int status, boolean forBroker) {
        if (status != 404 && (status != 200 || !request.method().equals("GET"))) {
            return false;
        }
        String path = "/" + String.join("/", Target.parse(request.target()).path());
        if (status == 404) {
            return !path.startsWith("/associations") && !path.startsWith("/config");
        }
        return forBroker ? !path.startsWith("/schemas/") : path.equals(EXPORT);
    }

    static boolean isLatestVersion(List<String> path) {
        return matches(Target.parse(VERSION).path(), path) && Call.isLatest(path.getLast());
    }

    private static boolean matches(List<String> pattern, List<String> path) {
        return path.size() == pattern.size()
                && IntStream.range(0, path.size())
                        .allMatch(i ->
                                pattern.get(i).equals(ANY) || pattern.get(i).equals(path.get(i)));
    }

    private void add(String method, String pattern, Function<Call, RegistryResponse> handler) {
        add(method, pattern, _ -> {}, handler);
    }

    private void add(
            String method, String pattern, Consumer<Call> beforeBody, Function<Call, RegistryResponse> handler) {
        routes.add(new Route(method, Target.parse(pattern).path(), beforeBody, handler));
    }

    /** The method and the pattern of each route. A test has a case for each. */
    public static List<String> names() {
        return TABLE.routes.stream()
                .map(route -> route.method() + " /" + String.join("/", route.pattern()))
                .toList();
    }

    Route find(String method, List<String> path) {
        return routes.stream()
                .filter(route -> route.method().equals(method) && matches(route.pattern(), path))
                .findFirst()
                .orElseThrow(() -> unknown(method, path));
    }

    /** The methods that a valid, percent-encoded path supports. */
    public static List<String> methodsOf(String path) {
        return TABLE.methods(Target.parse(path).path());
    }

    private List<String> methods(List<String> path) {
        return routes.stream()
                .filter(route -> matches(route.pattern(), path))
                .map(Route::method)
                .toList();
    }

    private RegistryException unknown(String method, List<String> path) {
        String text = "/" + String.join("/", path);
        List<String> methods = methods(path);
        if (!methods.isEmpty()) {
            return new RegistryException(
                    ErrorCode.METHOD_NOT_ALLOWED,
                    text + " does not support " + method + ". Use one of " + methods + ".");
        }
        // Serializers ask for the associations of a topic first, and take this response as "none".
        return new RegistryException(
                ErrorCode.NO_SUCH_PATH,
                text.startsWith("/associations")
                        ? "This registry has no associations. Subjects follow from the subject name strategy."
                        : "The registry has no path " + text + ". Write a slash in a subject as %2F.");
    }
}
