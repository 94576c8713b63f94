package io.millrace.connect.guard;

import io.millrace.connect.metrics.MetricsResource;
import jakarta.ws.rs.Priorities;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.runtime.rest.ConnectRestServer;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.glassfish.jersey.server.ResourceConfig;
import org.jspecify.annotations.Nullable;

/** Kafka Connect's REST server, with filters that no configuration can remove. They also cover {@code admin.listeners}. */
public final class GuardedRestServer extends ConnectRestServer {
    private List<Object> filters = List.of();
    private List<Object> ownResources = List.of();
    private List<Object> adminResources = List.of();

    public GuardedRestServer(WorkerConfig config, RestClient client) {
        super(config.rebalanceTimeout(), client, config.originals());
    }

    /**
     * Starts to serve the API. Until then the port answers 404.
     *
     * @param guards providers of Jakarta REST, in the order in which they see a request
     */
    public void open(Herder herder, MetricsResource metrics, List<Object> guards) {
        ownResources = List.of(metrics);
        filters = guards;
        adminResources = List.of(new LoggerResource(herder));
        initializeResources(herder);
    }

    @Override
    protected void configureRegularResources(ResourceConfig regular) {
        super.configureRegularResources(regular);
        ownResources.forEach(regular::register);
    }

    @Override
    protected Collection<Class<?>> adminResources() {
        return List.of();
    }

    @Override
    protected void configureAdminResources(ResourceConfig admin) {
        super.configureAdminResources(admin);
        adminResources.forEach(admin::register);
    }

    @Override
    protected void configureExtensions(ResourceConfig regular, @Nullable ResourceConfig admin) {
        super.configureExtensions(regular, admin);
        Stream.of(regular, admin).filter(Objects::nonNull).distinct().forEach(application -> {
            for (int i = 0; i < filters.size(); i++) {
                application.register(filters.get(i), Priorities.AUTHENTICATION + i);
            }
        });
    }
}
