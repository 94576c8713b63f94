package io.millrace.connect.relay;

import com.fasterxml.jackson.jakarta.rs.json.JacksonJsonProvider;
import io.millrace.api.connector.WorkerCall;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.apache.kafka.connect.runtime.rest.RestRequestTimeout;
import org.apache.kafka.connect.runtime.rest.RestServer;
import org.apache.kafka.connect.runtime.rest.RestServerConfig;
import org.apache.kafka.connect.runtime.rest.errors.ConnectExceptionMapper;
import org.apache.kafka.connect.runtime.rest.resources.ConnectorPluginsResource;
import org.apache.kafka.connect.runtime.rest.resources.ConnectorsResource;
import org.apache.kafka.connect.runtime.rest.resources.InternalConnectResource;
import org.glassfish.jersey.internal.MapPropertiesDelegate;
import org.glassfish.jersey.internal.inject.AbstractBinder;
import org.glassfish.jersey.server.ApplicationHandler;
import org.glassfish.jersey.server.ContainerRequest;
import org.glassfish.jersey.server.ResourceConfig;
import org.glassfish.jersey.server.ServerProperties;

/** Runs calls against the resources of Kafka Connect's REST API, without a port. Their senders have checked the user. Safe for any thread. */
public final class LocalApi {
    private static final URI BASE = URI.create("/");

    private final ApplicationHandler application;

    /** @param filter a provider of Jakarta REST, for all requests and responses */
    public LocalApi(Herder herder, WorkerConfig config, RestClient client, Object filter) {
        this.application = new ApplicationHandler(new ResourceConfig(
                        ConnectorsResource.class, ConnectorPluginsResource.class, InternalConnectResource.class)
                .property(ServerProperties.WADL_FEATURE_DISABLE, true)
                .register(new JacksonJsonProvider())
                .register(ConnectExceptionMapper.class)
                .register(filter)
                .register(new AbstractBinder() {
                    @Override
                    protected void configure() {
                        bind(herder).to(Herder.class);
                        bind(client).to(RestClient.class);
                        bind(RestServerConfig.forPublic(config.rebalanceTimeout(), config.originals()))
                                .to(RestServerConfig.class);
                        bind(RestRequestTimeout.constant(
                                        RestServer.DEFAULT_REST_REQUEST_TIMEOUT_MS,
                                        RestServer.DEFAULT_HEALTH_CHECK_TIMEOUT_MS))
                                .to(RestRequestTimeout.class);
                    }
                }));
    }

    public WorkerCall.Reply answer(WorkerCall call) {
        var request = new ContainerRequest(
                BASE,
                BASE.resolve(call.path()),
                call.method(),
                null,
                new MapPropertiesDelegate(),
                application.getConfiguration());
        call.headers().forEach(request::header);
        request.header(HttpHeaders.CONTENT_TYPE, MediaType.APPLICATION_JSON);
        request.setEntityStream(new ByteArrayInputStream(Utils.utf8(call.body())));
        var body = new ByteArrayOutputStream();
        try {
            int status = application.apply(request, body).get().getStatus();
            return new WorkerCall.Reply(status, body.toString(StandardCharsets.UTF_8));
        } catch (ExecutionException e) {
            return WorkerCall.Reply.failed(500, call + " has failed: " + e.getCause());
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
