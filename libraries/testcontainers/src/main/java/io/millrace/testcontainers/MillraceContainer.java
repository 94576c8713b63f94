package io.millrace.testcontainers;

import java.util.Objects;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** Runs Millrace's image in place of apache/kafka. The image accepts the variables and the start script of {@link KafkaContainer}. */
public class MillraceContainer extends KafkaContainer {
    /** Uses the image {@code millrace} with the version of this library. Load it first, with {@code docker load}. */
    public MillraceContainer() {
        this("millrace:"
                + Objects.requireNonNullElse(
                        MillraceContainer.class.getPackage().getImplementationVersion(), "latest"));
    }

    /** Uses Millrace's image under another name, such as {@code registry.example.com/millrace:0.1.0}. */
    public MillraceContainer(String image) {
        super(DockerImageName.parse(image).asCompatibleSubstituteFor("apache/kafka"));
    }

    /** Points commands in the container at the internal listener. Port 9092 advertises an address of the host. */
    @Override
    protected void configure() {
        super.configure();
        getEnvMap().putIfAbsent("MILLRACE_BOOTSTRAP", "localhost:9093");
    }
}
