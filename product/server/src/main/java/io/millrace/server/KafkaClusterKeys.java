package io.millrace.server;

import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.server.settings.ListenerText;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads the keys by which a broker of Kafka finds its cluster. They name controllers or ZooKeeper, and not the ports of other brokers.
 * If Millrace ignored them, each broker of one Kafka cluster would start a cluster of its own, and clients would spread their records
 * over those.
 */
public final class KafkaClusterKeys {
    /** The id in the server.properties that Kafka shipped for ZooKeeper. */
    private static final int FILE_BROKER_ID = 0;

    private static final String VOTERS = "controller.quorum.voters";
    private static final String BOOTSTRAP_SERVERS = "controller.quorum.bootstrap.servers";
    private static final String ZOOKEEPER = "zookeeper.connect";
    private static final String BROKER_LISTENER = "inter.broker.listener.name";
    private static final String BROKER_PROTOCOL = "security.inter.broker.protocol";
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    private final Map<String, String> settings;

    /** @param id empty in {@code controller.quorum.bootstrap.servers} */
    private record Controller(String id, String host, String port) {
        /** @param text [ID@]HOST:PORT */
        static Controller parse(String text) {
            int at = text.indexOf('@');
            int colon = text.lastIndexOf(':');
            return new Controller(
                    text.substring(0, Math.max(0, at)),
                    text.substring(at + 1, colon > at ? colon : text.length()),
                    colon > at ? text.substring(colon + 1) : "");
        }
    }

    /** @param settings as the operator has written them, including the keys without effect */
    public KafkaClusterKeys(Map<String, String> settings) {
        this.settings = Map.copyOf(settings);
    }

    /**
     * Returns the hosts of the brokers if this node is one of several controllers, each on a host of its own. Such nodes are normally
     * all brokers too. The order is the same on each node, because the first one founds the cluster.
     */
    public List<String> hostsOfCombinedNodes() {
        List<String> hosts = controllers().stream()
                .sorted(Comparator.comparingInt((Controller each) -> each.id().length())
                        .thenComparing(Controller::id)
                        .thenComparing(Controller::host))
                .map(Controller::host)
                .toList();
        boolean areDistinct = Set.copyOf(hosts).size() == hosts.size();
        return mayBeController() && hosts.size() > 1 && areDistinct ? hosts : List.of();
    }

    /** @throws InvalidSettingsException if a broker with this file would not become part of its cluster as it would with Kafka */
    public void checkFile(BrokerConfig config) {
        requireJoin(config, FILE_BROKER_ID, key -> key);
        requireBrokerListenerFirst(config);
    }

    /**
     * Refuses to start a single broker whose configuration is that of a larger Kafka cluster.
     *
     * @param firstId the only id with which a broker that names ZooKeeper starts alone. Its keys do not tell whether there are other
     *     brokers, but those have other ids, so they refuse
     * @param spelling gives the name by which the operator sets a key
     * @throws InvalidSettingsException unless the broker joins a cluster or belongs to one
     */
    public void requireJoin(BrokerConfig config, int firstId, UnaryOperator<String> spelling) {
        String id = config.properties().values().getOrDefault(BrokerConfigs.NODE_ID, "");
        Optional<String> cause;
        if (!controllers().isEmpty()) {
            cause = Optional.of(controllersKey()).filter(_ -> !isOnlyController(id));
        } else {
            cause = Optional.of(ZOOKEEPER)
                    .filter(key -> !items(key).isEmpty() && (!id.equals(String.valueOf(firstId)) || expectsReplicas()));
        }
        if (cause.isEmpty() || config.node().isMember()) {
            return;
        }
        String key = cause.get();
        throw new InvalidSettingsException(
                spelling.apply(key) + '=' + String.join(",", items(key))
                        + " does not tell Millrace where the other brokers are, so each broker would start a cluster of its own."
                        + " Give every broker the same " + spelling.apply("join")
                        + "=HOST:PORT,... or --join, with the address of each broker's first listener that is not for controllers. If this is the only broker, remove "
                        + spelling.apply(key) + ". Millrace needs no ZooKeeper and no separate controllers",
                key);
    }

    private boolean expectsReplicas() {
        return Stream.of("default.replication.factor", "offsets.topic.replication.factor", "min.insync.replicas")
                .flatMap(key -> items(key).stream())
                .anyMatch(count -> !count.equals("1"));
    }

    /**
     * Refuses to form a cluster on another listener than the one that Kafka's brokers would use. A member keeps the listener that it has.
     *
     * @throws InvalidSettingsException if the broker is about to join, and the listener for brokers is not its first one
     */
    private void requireBrokerListenerFirst(BrokerConfig config) {
        String key = items(BROKER_LISTENER).isEmpty() ? BROKER_PROTOCOL : BROKER_LISTENER;
        List<String> names = items(BrokerConfigs.LISTENERS).stream()
                .map(ListenerText::name)
                .filter(name -> !items("controller.listener.names").contains(name))
                .toList();
        for (String name : items(key)) {
            if (names.indexOf(name) > 0 && config.node().isAboutToJoin()) {
                throw new InvalidSettingsException(
                        key + '=' + name + " names another listener than the first, " + names.getFirst()
                                + ", at which Millrace's brokers connect to each other. Put " + name
                                + " first in listeners, and give its addresses in join",
                        key);
            }
        }
    }

    private boolean isOnlyController(String id) {
        if (controllers().size() > 1 || !mayBeController()) {
            return false;
        }
        Controller only = controllers().getFirst();
        return only.id().isEmpty()
                ? isOwnAddress(only)
                : id.isEmpty() || only.id().equals(id);
    }

    /** Several nodes on one machine differ in their ports. */
    private boolean isOwnAddress(Controller controller) {
        List<String> own = Stream.of(BrokerConfigs.LISTENERS, BrokerConfigs.ADVERTISED_LISTENERS)
                .flatMap(key -> items(key).stream())
                .toList();
        boolean isOwnHost = LOOPBACK.contains(controller.host())
                || own.stream().anyMatch(listener -> listener.contains("://" + controller.host() + ':'));
        return isOwnHost
                && (own.isEmpty() || own.stream().anyMatch(listener -> listener.endsWith(':' + controller.port())));
    }

    private boolean mayBeController() {
        List<String> roles = items("process.roles");
        return roles.isEmpty() || roles.contains("controller");
    }

    private String controllersKey() {
        return items(VOTERS).isEmpty() ? BOOTSTRAP_SERVERS : VOTERS;
    }

    private List<Controller> controllers() {
        return items(controllersKey()).stream().map(Controller::parse).toList();
    }

    private List<String> items(String key) {
        return ListenerText.items(settings.getOrDefault(key, ""));
    }
}
