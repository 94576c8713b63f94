package io.millrace.rest.routes;

import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpLogins;
import io.millrace.http.HttpRoutes;
import io.millrace.http.RequestGuard;
import io.millrace.rest.RestRoute;
import io.millrace.rest.RestService;
import io.millrace.rest.RestSources;
import io.millrace.rest.catalog.CatalogRoutes;
import io.millrace.rest.find.FindRequest;
import io.millrace.rest.otlp.OtlpLogsRequest;
import io.millrace.rest.poll.RecordWatch;
import io.millrace.rest.produce.RecordIntake;
import io.millrace.rest.produce.SchemaEncoders;
import io.millrace.rest.proxy.ProxyV2Request;
import io.millrace.rest.proxy.ProxyV3Request;
import io.millrace.rest.queue.QueueRoutes;
import io.millrace.rest.read.ReadRoutes;
import io.millrace.rest.send.SendRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Lists the routes of the HTTP API. All ports of a broker share one table, which the first request creates. */
public final class RouteTable {
    private final RestSources sources;

    /** Guarded by this object. */
    private final List<RestRoute> routes = new ArrayList<>();

    public RouteTable(RestSources sources) {
        this.sources = sources;
    }

    /** The handler of one port. */
    public HttpRoutes.Handler service(RequestGuard guard, HttpLogins logins) {
        var created = new AtomicReference<@Nullable RestService>();
        return call -> {
            RestService service = created.get();
            if (service == null) {
                service = create(guard, logins);
                created.set(service);
            }
            return service.answer(call);
        };
    }

    public RestService create(RequestGuard guard, HttpLogins logins) {
        return new RestService(sources, routes(), guard, logins);
    }

    /** Each route below {@code /v1} needs an entry in {@code openapi.json}. */
    public synchronized List<RestRoute> routes() {
        if (routes.isEmpty()) {
            var intake = new RecordIntake(sources);
            var schemas = new SchemaEncoders();
            routes.addAll(SendRequest.routes(intake, schemas));
            routes.add(OtlpLogsRequest.route(intake));
            routes.addAll(ProxyV2Request.routes(intake, schemas));
            routes.add(ProxyV3Request.route(intake, schemas));
            routes.add(new RestRoute("GET", "/v1/openapi.json", Set.of(), call -> call.blocking(RouteTable::openApi)));
            var watch = new RecordWatch(sources);
            routes.add(ReadRoutes.create(watch));
            routes.addAll(FindRequest.routes(watch));
            routes.addAll(QueueRoutes.create(sources, watch));
            routes.addAll(CatalogRoutes.create());
        }
        return List.copyOf(routes);
    }

    private static HttpAnswer openApi() throws IOException {
        try (InputStream file = RouteTable.class.getResourceAsStream("openapi.json")) {
            return new HttpAnswer(
                    200, "application/json", Objects.requireNonNull(file).readAllBytes());
        }
    }
}
