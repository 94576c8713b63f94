package io.millrace.registry.http;

import io.millrace.broker.quota.ClientQuotas;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpCall;
import io.millrace.http.HttpLogins;
import io.millrace.http.HttpPort;
import io.millrace.http.KeptConnections;
import io.millrace.http.RequestGuard;
import io.millrace.registry.route.RegistryErrors;
import io.millrace.registry.route.RegistryRouter;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Answers the HTTP requests of the schema registry on one port. Every error has the registry's JSON body. Safe for any thread; it blocks. */
public final class RegistryService {
    /** The client id of its users, for quotas and the audit log. */
    public static final String CLIENT_ID = "schema-registry";

    private static final String REGISTRY_JSON = "application/vnd.schemaregistry.v1+json";
    private static final String JSON = "application/json";

    /** Pages of other sites can send these without asking. */
    private static final Set<String> FORM_TYPES =
            Set.of("application/x-www-form-urlencoded", "multipart/form-data", "text/plain");

    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'",
            "X-Content-Type-Options", "nosniff",
            "Cross-Origin-Resource-Policy", "same-origin",
            "Cache-Control", "no-store");

    private final Parts parts;
    private final RequestGuard guard;
    private final KeptConnections kept = new KeptConnections(HttpPort.idleConnectionsMax() / 3 * 2);
    private final LargeBodies bodies = new LargeBodies(Runtime.getRuntime().maxMemory() / 16);

    /** Taken after authentication, so that clients without a login cannot use them up. */
    private final Semaphore permits = new Semaphore(HttpPort.requestsOfServiceMax());

    /** @param refused gets the status of each request that does not reach the router */
    public record Parts(
            RegistryRouter router,
            HttpLogins logins,
            Authorizer authorizer,
            ClientQuotas quotas,
            IntConsumer refused) {}

    public RegistryService(Parts parts, RequestGuard guard) {
        this.parts = parts;
        this.guard = guard;
    }

    /** @param path within the registry, percent-encoded */
    public HttpAnswer answer(HttpCall call, String path) throws IOException {
        RegistryResponse response;
        try {
            response = respond(call, path);
        } catch (AuthenticationException e) {
            response = refused(RegistryErrors.of(401, String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            response = refused(RegistryRouter.unexpected(e));
        }
        LargeBodies.skipRest(call);
        return answer(call, response);
    }

    private RegistryResponse respond(HttpCall call, String path) throws IOException {
        RequestGuard.Sender sender = RequestGuard.Sender.of(call);
        Optional<String> rejection = guard.rejectionOfProgram(sender, header(call, "User-Agent"));
        if (rejection.isPresent()) {
            return refused(RegistryErrors.of(403, rejection.get()));
        }
        String type = RequestGuard.mediaType(sender);
        if (call.method().equals("POST") && FORM_TYPES.contains(type)) {
            return refused(RegistryErrors.of(
                    415, "The content type " + type + " is not supported. Send the header Content-Type: " + JSON));
        }
        InetAddress client =
                guard.clientAddress(sender, call.exchange().getRemoteAddress().getAddress());
        KafkaPrincipal principal;
        try {
            principal = parts.logins().principalOfProgram(call, client);
        } catch (IOException e) {
            return refused(RegistryErrors.unavailable("The login cannot be checked now: " + e.getMessage()));
        }
        if (!permits.tryAcquire()) {
            return refused(RegistryRouter.busy());
        }
        try {
            return submit(
                    call,
                    path,
                    new ClientAccess(parts.authorizer(), principal, client.getHostAddress()).withClientId(CLIENT_ID));
        } finally {
            permits.release();
        }
    }

    private RegistryResponse submit(HttpCall call, String path, ClientAccess user) throws IOException {
        String query = call.exchange().getRequestURI().getRawQuery();
        if (call.method().equals("POST") && isNodeClient(call)) {
            query = (query == null ? "" : query + '&') + "skipMapEntries=true";
        }
        String target = '/' + path.replaceFirst("^/+", "") + (query == null ? "" : '?' + query);
        boolean isMeasured = parts.quotas().measuresTime();
        long startNanos = isMeasured ? cpuNanos() : 0;
        try {
            return parts.router().transport(user).send(new RegistryRequest(call.method(), target, bodies.read(call)));
        } catch (LargeBodies.RefusedBodyException e) {
            return refused(e.response());
        } finally {
            if (isMeasured) {
                RegistryRouter.charge(parts.quotas(), user, cpuNanos() - startNanos);
            }
        }
    }

    /** Confluent's Node client sends the same descriptors as others, but does not count map entries. It uses axios for HTTP. */
    private static boolean isNodeClient(HttpCall call) {
        var headers = call.exchange().getRequestHeaders();
        String client = headers.getFirst("Confluent-Client-Version");
        return client == null
                ? String.valueOf(headers.getFirst("User-Agent")).startsWith("axios/")
                : client.startsWith("javascript/");
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private RegistryResponse refused(RegistryResponse response) {
        parts.refused().accept(response.status());
        return response;
    }

    private HttpAnswer answer(HttpCall call, RegistryResponse response) {
        byte[] body = Utils.utf8(response.body());
        if (!bodies.tryReserve(body.length)) {
            return answer(call, RegistryRouter.busy());
        }
        String accepted = Objects.requireNonNullElse(header(call, "Accept"), "");
        String type = accepted.contains(JSON) && !accepted.contains(REGISTRY_JSON) ? JSON : REGISTRY_JSON;
        int bytes = body.length;
        return new HttpAnswer(response.status(), type, body)
                .with(HEADERS)
                .with(
                        switch (response.status()) {
                            case 401 ->
                                Map.of("WWW-Authenticate", "Basic realm=\"schema registry\", charset=\"UTF-8\"");
                            case RegistryErrors.THROTTLED, RegistryErrors.UNAVAILABLE -> Map.of("Retry-After", "1");
                            default -> Map.of();
                        })
                .with(
                        "close".equalsIgnoreCase(header(call, "Connection"))
                                ? Map.of()
                                : kept.headers(call.exchange().getRemoteAddress(), System.nanoTime()))
                .whenSent(() -> bodies.release(bytes));
    }

    private static @Nullable String header(HttpCall call, String name) {
        return call.exchange().getRequestHeaders().getFirst(name);
    }
}
