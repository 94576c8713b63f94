package io.millrace.cli;

import io.millrace.cli.apply.file.DesiredFiles;
import io.millrace.cli.apply.plan.DesiredState;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.MetadataProbe;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the topics of {@code millrace start --topics} that the cluster lacks. It never changes a topic, so a restart does not undo what an
 * operator has changed. It connects to the bound address, because a container often cannot reach the one that it advertises.
 */
record StartTopics(DesiredState files) {
    private static final Logger LOG = LoggerFactory.getLogger(StartTopics.class);
    private static final int TIMEOUT_SECONDS = 60;

    /** @throws CliException with a line for each fault of the files */
    static StartTopics read(List<Path> paths) {
        DesiredState files = DesiredFiles.read(paths);
        var others = new Resources();
        others.topics().putAll(files.resources().topics());
        if (!others.equals(files.resources())) {
            LOG.warn("--topics creates only topics. Run 'millrace apply FILE' for the rest of {}", paths);
        }
        return new StartTopics(files);
    }

    /** @throws CliException if a topic cannot be created, unless it only needs more brokers */
    void create(BrokerConfig config, BrokerServer broker) {
        ClusterImage image = broker.image();
        files.cluster()
                .filter(named -> !named.name()
                        .equals(new EffectiveConfig(broker.brokerId(), config.properties()).clusterName(image)))
                .ifPresent(named -> {
                    throw CliException.usage(named.place() + ": The file is for the cluster '" + named.name()
                            + "'. Name another file, or set cluster.name.");
                });
        var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_SECONDS * 1000);
        files.resources().topics().forEach((name, topic) -> {
            if (image.topic(name).isEmpty()) {
                request.topics().add(creatable(name, topic));
            }
        });
        if (request.topics().isEmpty()) {
            return;
        }
        CreateTopicsResponseData response;
        try {
            response = (CreateTopicsResponseData)
                    new MetadataProbe(client(config, broker)).askAny(new CreateTopicsRequest.Builder(request));
        } catch (KafkaException e) {
            throw CliException.failed(
                    "--topics cannot connect to this broker: " + e.getMessage()
                            + ". Set MILLRACE_CLIENT_CONFIG to a file with its login.",
                    e);
        }
        response.topics().forEach(StartTopics::report);
    }

    private static CreatableTopic creatable(String name, Resources.TopicSpec topic) {
        var creatable = new CreatableTopic()
                .setName(name)
                .setNumPartitions(
                        topic.partitions() == Resources.UNSET
                                ? CreateTopicsRequest.NO_NUM_PARTITIONS
                                : topic.partitions())
                .setReplicationFactor(
                        topic.replicas() == Resources.UNSET
                                ? CreateTopicsRequest.NO_REPLICATION_FACTOR
                                : (short) topic.replicas());
        topic.config()
                .forEach((key, value) -> creatable
                        .configs()
                        .add(new CreatableTopicConfig().setName(key).setValue(value)));
        return creatable;
    }

    /** The first broker of a cluster has to keep running, or no other could join it. */
    private static void report(CreateTopicsResponseData.CreatableTopicResult result) {
        var error = new ApiError(result.errorCode(), result.errorMessage());
        switch (error.error()) {
            case NONE -> LOG.info("Created the topic {} of --topics", result.name());
            case TOPIC_ALREADY_EXISTS -> {} // another broker was faster
            case INVALID_REPLICATION_FACTOR ->
                LOG.warn(
                        "The topic {} is not created, because its replicationFactor needs more brokers. Start them with the same --topics, or remove it from the file",
                        result.name());
            default ->
                throw CliException.failed("--topics cannot create the topic " + result.name() + ": "
                        + RegistryFailures.sentence(error.messageWithFallback())
                        + " Correct the file, or the login in MILLRACE_CLIENT_CONFIG.");
        }
    }

    /** Uses the login in MILLRACE_CLIENT_CONFIG, or else that of the first user, at a listener with its protocol. */
    private static ClientOptions client(BrokerConfig config, BrokerServer broker) {
        Optional<Path> login = Optional.ofNullable(System.getenv("MILLRACE_CLIENT_CONFIG"))
                .filter(name -> !name.isBlank())
                .map(Path::of)
                .or(() -> Optional.of(config.directories().getFirst().resolve("client.properties"))
                        .filter(Files::exists));
        Map<String, String> settings =
                new HashMap<>(login.map(file -> PropertiesFile.read("MILLRACE_CLIENT_CONFIG", file))
                        .orElse(Map.of()));
        String protocol = settings.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "PLAINTEXT");
        InetSocketAddress bound =
                Objects.requireNonNull(broker.image().brokers().get(broker.brokerId())).endpoints().stream()
                        .filter(endpoint -> endpoint.protocol().name().equalsIgnoreCase(protocol))
                        .flatMap(
                                endpoint -> Stream.ofNullable(broker.addresses().get(endpoint.listener())))
                        .findFirst()
                        .orElseThrow(
                                () -> CliException.usage(
                                        "--topics needs a " + protocol
                                                + " listener. Set MILLRACE_CLIENT_CONFIG to a file with the settings for another one."));
        InetAddress host =
                bound.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound.getAddress();
        settings.put(
                CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
                Utils.formatAddress(host.getHostAddress(), bound.getPort()));
        // The socket is that of this process, and a certificate need not name its address.
        settings.put(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG, "");
        return ClientOptions.of(settings, TIMEOUT_SECONDS);
    }
}
