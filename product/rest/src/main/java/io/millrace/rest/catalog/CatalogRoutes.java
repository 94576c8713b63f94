package io.millrace.rest.catalog;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import com.google.common.primitives.Bytes;
import io.millrace.api.table.TableNames;
import io.millrace.broker.api.CommandResults;
import io.millrace.formats.schema.BoundedJsonFactory;
import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpCall;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.StoredTable;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.RestRoute;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;

/** The routes with which Spark, pyiceberg and other engines find tables. A user sees the tables of the topics that it may read. */
public final class CatalogRoutes {
    private static final String BASE = TableNames.CATALOG_PATH + "/v1/";
    private static final String TABLES = "namespaces/{namespace}/tables";
    private static final Set<String> PAGING = Set.of("pageToken", "pageSize");
    private static final JsonFactory JSON = new BoundedJsonFactory();

    private CatalogRoutes() {}

    public static List<RestRoute> create() {
        return List.of(
                route("config", Set.of("warehouse"), _ -> config().now()),
                route(
                        "namespaces",
                        Sets.union(PAGING, Set.of("parent")),
                        call -> namespaces(call).now()),
                route(
                        "namespaces/{namespace}",
                        Set.of(),
                        call -> namespace(call).now()),
                route(TABLES, PAGING, call -> tables(call).now()),
                route(TABLES + "/{table}", Set.of("snapshots"), call -> call.blocking(() -> load(call))));
    }

    private static RestRoute route(String path, Set<String> query, RestRoute.Handler handler) {
        return new RestRoute("GET", BASE + path, query, handler, CatalogRoutes::error);
    }

    /** Clients choose their exception by the type. */
    private static HttpAnswer error(HttpCall call, RestException failure) {
        String type = switch (failure.status()) {
            case 401 -> "NotAuthorizedException";
            case 403 -> "ForbiddenException";
            case 404 -> call.path().contains("/tables/") ? "NoSuchTableException" : "NoSuchNamespaceException";
            default -> "RESTException";
        };
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.putObject("error")
                .put("message", failure.getMessage())
                .put("type", type)
                .put("code", failure.status());
        return HttpAnswer.json(failure.status(), body.toString());
    }

    /** Clients refuse by themselves what the list of endpoints lacks. */
    private static HttpAnswer config() {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.putObject("defaults");
        body.putObject("overrides");
        Stream.of("namespaces", "namespaces/{namespace}", TABLES, TABLES + "/{table}")
                .forEach(path -> body.withArrayProperty("endpoints").add("GET /v1/{prefix}/" + path));
        return HttpAnswer.json(200, body.toString());
    }

    private static HttpAnswer namespaces(RestCall call) {
        Optional<String> parent = call.query().text("parent").filter(name -> !name.isEmpty());
        parent.ifPresent(CatalogRoutes::requireNamespace);
        return HttpAnswer.json(
                200, "{\"namespaces\":[" + (parent.isPresent() ? "" : "[\"" + TableNames.NAMESPACE + "\"]") + "]}");
    }

    private static HttpAnswer namespace(RestCall call) {
        requireNamespace(call.http().parameter("namespace"));
        return HttpAnswer.json(200, "{\"namespace\":[\"" + TableNames.NAMESPACE + "\"],\"properties\":{}}");
    }

    private static void requireNamespace(String name) {
        if (!name.equals(TableNames.NAMESPACE)) {
            throw new RestException(404, "The only namespace is " + TableNames.NAMESPACE);
        }
    }

    private static HttpAnswer tables(RestCall call) {
        requireNamespace(call.http().parameter("namespace"));
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        ArrayNode identifiers = body.putArray("identifiers");
        call.image().state().keys(StateParts.TABLES).stream()
                .filter(name -> served(call, name)
                        .filter(table ->
                                call.requests().access().allows(AclOperation.READ, ResourceType.TOPIC, table.topic()))
                        .isPresent())
                .sorted()
                .forEach(name -> identifiers
                        .addObject()
                        .put("name", name)
                        .putArray("namespace")
                        .add(TableNames.NAMESPACE));
        return HttpAnswer.json(200, body.toString());
    }

    private static Optional<StoredTable> served(RestCall call, String name) {
        return call.image()
                .state()
                .get(StateParts.TABLES, name)
                .filter(table -> !table.metadata().isEmpty());
    }

    /** Waits for the newest metadata, because the files of an old snapshot may be gone. */
    private static HttpAnswer load(RestCall call) throws IOException {
        requireNamespace(call.http().parameter("namespace"));
        String name = call.http().parameter("table");
        var _ = CommandResults.latestImage(call.sources().metadata()).join();
        StoredTable table = served(call, name)
                .orElseThrow(() -> new RestException(
                        404, "This catalogue has no table " + name + ". List the tables with: millrace table status"));
        call.requests().require(AclOperation.READ, ResourceType.TOPIC, table.topic());
        call.http().memory().use(2L * StoredTable.JSON_BYTES_MAX);
        byte[] metadata = unpack(table.metadata());
        ObjectNode start = JsonNodeFactory.instance.objectNode().put("metadata-location", table.metadataLocation());
        ObjectNode config = start.putObject("config");
        StoredTable.Place place = table.place();
        if (!place.endpoint().isEmpty()) {
            config.put("s3.endpoint", place.endpoint()).put("s3.path-style-access", String.valueOf(place.pathStyle()));
        }
        if (!place.region().isEmpty()) {
            config.put("client.region", place.region());
        }
        String text = start.toString();
        return new HttpAnswer(
                200,
                "application/json",
                Bytes.concat(
                        Utils.utf8(text.substring(0, text.length() - 1) + ",\"metadata\":"), metadata, new byte[] {'}'
                        }));
    }

    /** A client has stored the text, so it must not add fields to the response. */
    private static byte[] unpack(String packed) {
        try (var in =
                new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(packed)))) {
            byte[] json = in.readNBytes(StoredTable.JSON_BYTES_MAX);
            try (JsonParser parser = JSON.createParser(json)) {
                if (parser.nextToken() != JsonToken.START_OBJECT
                        || parser.skipChildren().nextToken() != null) {
                    throw new IOException("it is not one JSON object");
                }
            }
            return json;
        } catch (IOException | IllegalArgumentException e) {
            throw new RestException(422, "The writer of the table has stored invalid metadata: " + e.getMessage());
        }
    }
}
