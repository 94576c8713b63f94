package io.millrace.connect.guard;

import io.millrace.http.RequestGuard;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.UntrustedText;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.connect.runtime.rest.errors.ConnectRestException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses requests of other sites and of users without permission, and writes an audit line for each change. */
public final class AccessFilter implements ContainerRequestFilter, ContainerResponseFilter {
    public static final String AUDIT_LOGGER = "io.millrace.connect.audit";

    /** The property of a request with the name of the connector in its body. */
    static final String CONNECTOR = "millrace.connector";

    private static final Logger AUDIT = LoggerFactory.getLogger(AUDIT_LOGGER);
    private static final String USER = "millrace.user";

    private final RequestGuard guard;
    private final ClusterLogins logins;
    private final boolean checksSignatures;

    private record AuditLine(
            String event, String principal, String operation, String resource, String result, int status) {}

    /** @param checksSignatures whether Kafka Connect itself authenticates the requests of other workers */
    public AccessFilter(RequestGuard guard, ClusterLogins logins, boolean checksSignatures) {
        this.guard = guard;
        this.logins = logins;
        this.checksSignatures = checksSignatures;
    }

    @Override
    public void filter(ContainerRequestContext request) {
        var sender = new RequestGuard.Sender(
                request.getHeaderString(HttpHeaders.HOST),
                request.getHeaderString("Origin"),
                request.getHeaderString("Sec-Fetch-Site"),
                request.getHeaderString(HttpHeaders.CONTENT_TYPE),
                RequestGuard.isProxied(name -> request.getHeaderString(name.toString()) != null));
        if (guard.rejectionOfProgram(sender, request.getHeaderString(HttpHeaders.USER_AGENT))
                .isPresent()) {
            throw new ConnectRestException(
                    403,
                    "This API refuses the pages of other sites. Without logins, it also refuses proxies"
                            + " and host names other than localhost. Use its IP address");
        }
        ApiRoute route = ApiRoute.of(request);
        if (route.isHealthCheck() || (route.isBetweenWorkers() && checksSignatures)) {
            return;
        }
        ClusterLogins.User user = logins.check(request.getHeaderString(HttpHeaders.AUTHORIZATION));
        request.setProperty(USER, user.principal());
        AclOperation needed = needed(request, route);
        if (!user.allowed().contains(needed)) {
            throw new ConnectRestException(
                    403, user.principal() + " needs the operation " + needed + " on the cluster");
        }
    }

    /** A validation runs the code of a connector, and resolves secrets. */
    private static AclOperation needed(ContainerRequestContext request, ApiRoute route) {
        if (!isRead(request)) {
            return AclOperation.ALTER;
        }
        List<String> expansions = request.getUriInfo().getQueryParameters().getOrDefault("expand", List.of());
        return route.isStatus() || (route.isList() && !expansions.contains("info"))
                ? AclOperation.DESCRIBE
                : AclOperation.DESCRIBE_CONFIGS;
    }

    private static boolean isRead(ContainerRequestContext request) {
        return Set.of("GET", "HEAD", "OPTIONS").contains(request.getMethod());
    }

    /** The brokers audit failed logins. */
    @Override
    public void filter(ContainerRequestContext request, ContainerResponseContext response) {
        int status = response.getStatus();
        if (status >= 400 && ApiRoute.of(request).isMetrics()) {
            // Prometheus asks for text, in which Kafka Connect cannot write an error.
            response.getHeaders().putSingle(HttpHeaders.CONTENT_TYPE, MediaType.APPLICATION_JSON_TYPE);
        }
        if ((status == 401 || status == 403) && !isRead(request)) {
            // Jetty closes a connection whose body is unread. Without notice, the client's next request on it would
            // fail.
            response.getHeaders().putSingle("Connection", "close");
        }
        if (status == 401) {
            response.getHeaders()
                    .addAll(
                            HttpHeaders.WWW_AUTHENTICATE,
                            "Basic realm=\"Millrace\", charset=\"UTF-8\"",
                            "Bearer realm=\"Millrace\"");
        }
        if (request.getProperty(USER) instanceof String user && !isRead(request)) {
            String connector =
                    ApiRoute.of(request).connector().orElse(Objects.toString(request.getProperty(CONNECTOR), ""));
            var line = new AuditLine(
                    status == 403 ? "denied" : "change",
                    user,
                    request.getMethod() + " /" + request.getUriInfo().getPath(),
                    connector.isEmpty() ? "worker" : "connector " + connector,
                    status == 403 ? "denied" : status < 400 ? "ok" : "failed",
                    status);
            AUDIT.info("{}", UntrustedText.oneLine(RecordJson.write(line)));
        }
    }
}
