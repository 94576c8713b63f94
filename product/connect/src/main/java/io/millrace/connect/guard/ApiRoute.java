package io.millrace.connect.guard;

import io.millrace.connect.metrics.MetricsResource;
import jakarta.ws.rs.container.ContainerRequestContext;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.connect.runtime.rest.resources.ConnectorPluginsResource;
import org.apache.kafka.connect.runtime.rest.resources.ConnectorsResource;
import org.apache.kafka.connect.runtime.rest.resources.InternalConnectResource;
import org.apache.kafka.connect.runtime.rest.resources.RootResource;
import org.glassfish.jersey.server.ExtendedUriInfo;
import org.glassfish.jersey.server.model.ResourceMethod;

/**
 * The resource method that a request has matched. Guards decide by it, because one path has many spellings.
 *
 * @param method the name of the Java method in Kafka Connect
 * @param connector the name in the path; empty without one
 */
record ApiRoute(Class<?> resource, String method, Optional<String> connector) {
    static ApiRoute of(ContainerRequestContext request) {
        var uri = (ExtendedUriInfo) request.getUriInfo();
        ResourceMethod matched = uri.getMatchedResourceMethod();
        return matched == null
                ? new ApiRoute(Void.class, "", Optional.empty())
                : new ApiRoute(
                        matched.getInvocable().getHandler().getHandlerClass(),
                        matched.getInvocable().getHandlingMethod().getName(),
                        Optional.ofNullable(uri.getPathParameters().getFirst("connector")));
    }

    boolean isBetweenWorkers() {
        return resource == InternalConnectResource.class;
    }

    boolean isHealthCheck() {
        return resource == RootResource.class && method.equals("healthCheck");
    }

    /** Whether its response can have a configuration or the text of a failure. */
    boolean concernsConnectors() {
        return resource == ConnectorsResource.class || isValidation();
    }

    boolean isValidation() {
        return resource == ConnectorPluginsResource.class && method.equals("validateConfigs");
    }

    boolean takesConfig() {
        return isValidation()
                || (resource == ConnectorsResource.class
                        && Set.of("createConnector", "putConnectorConfig", "patchConnectorConfig")
                                .contains(method));
    }

    boolean isList() {
        return resource == ConnectorsResource.class && method.equals("listConnectors");
    }

    boolean isMetrics() {
        return resource == MetricsResource.class;
    }

    boolean isStatus() {
        return resource == RootResource.class
                || isMetrics()
                || (resource == ConnectorsResource.class && method.endsWith("Status"));
    }
}
