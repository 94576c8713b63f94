package io.millrace.testcontainers;

import java.util.Objects;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** Runs Millrace's image in place of apache/kafka. The image accepts the variables and the start script of {@link KafkaContainer}. */
public class MillraceContainer extends KafkaContainer {
    private static final int REGISTRY_PORT = 8081;

    /** Uses the image {@code millrace} with the version of this library. Load it first, with {@code docker load}. */
    public MillraceContainer() {
        this("millrace:"
                + Objects.requireNonNullElse(
                        MillraceContainer.class.getPackage().getImplementationVersion(), "latest"));
    }

    /** Uses Millrace's image under another name, such as {@code registry.example.com/millrace:2.0.0}. */
    public MillraceContainer(String image) {
        super(DockerImageName.parse(image).asCompatibleSubstituteFor("apache/kafka"));
    }

    /** Serves the schema registry on port 8081 of the container. Call it before the start. */
    public MillraceContainer withSchemaRegistry() {
        addExposedPort(REGISTRY_PORT);
        addEnv("MILLRACE_SCHEMA_REGISTRY_LISTEN", "0.0.0.0:" + REGISTRY_PORT);
        return this;
    }

    /** Returns the value for {@code schema.registry.url}. It needs {@link #withSchemaRegistry}. */
    public String getSchemaRegistryUrl() {
        return "http://" + getHost() + ':' + getMappedPort(REGISTRY_PORT);
    }

    /** Points commands in the container at the internal listener. Port 9092 advertises an address of the host. */
    @Override
    protected void configure() {
        super.configure();
        getEnvMap().putIfAbsent("MILLRACE_BOOTSTRAP", "localhost:9093");
    }
}
