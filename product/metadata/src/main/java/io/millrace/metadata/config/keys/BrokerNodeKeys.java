package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.util.List;

/** Broker keys for the identity, the data directories and the network of a broker. */
final class BrokerNodeKeys {
    private BrokerNodeKeys() {}

    static List<ConfigKey> node() {
        return List.of(
                broker(BrokerConfigs.NODE_ID, INT, null, ValidValues.atLeast(0))
                        .doc("Id of the broker, unique in the cluster. Set it only to choose the id yourself:"
                                + " otherwise the cluster assigns one, and the data directory stores it."),
                broker(BrokerConfigs.BROKER_RACK, STRING, null, ValidValues.any())
                        .doc("Rack or availability zone of the broker. Set it on all brokers to spread the replicas"
                                + " of each partition over racks."),
                broker(BrokerConfigs.LOG_DIR, LIST, "data", ValidValues.notEmpty())
                        .doc("Data directory of the broker. Used if log.dirs is not set. Change it to store the"
                                + " data elsewhere."),
                broker(BrokerConfigs.LOG_DIRS, LIST, null, ValidValues.notEmpty())
                        .doc("Data directories, separated by commas. The first also stores the metadata of the"
                                + " cluster. Use one directory per disk: a failed disk then affects only its own"
                                + " partitions."),
                broker(BrokerConfigs.CORDONED_LOG_DIRS, LIST, "", ValidValues.any())
                        .doc("Data directories that get no new replicas, or * for all; existing replicas stay. Set"
                                + " it before you remove a disk. Other brokers only see a value that is set"
                                + " dynamically.")
                        .scope(ConfigKey.Scope.PER_BROKER),
                broker(BrokerConfigs.LOG_DIR_RESERVE_BYTES, LONG, "-1", ValidValues.atLeast(-1))
                        .doc("Free space in bytes below which a data directory rejects records of producers; -1"
                                + " means 1 % of the volume, at most 1 GiB. Raise it if other programs write to"
                                + " the same volume."),
                broker(BrokerConfigs.LOG_PREALLOCATE_BUSY_ENABLE, BOOLEAN, "true", ValidValues.any())
                        .doc("Extends the active segment of a busy partition with zeros ahead of its records, which"
                                + " makes appends faster on ext4 and XFS. Disable it if other programs read the"
                                + " segment files of a running broker."),
                broker(BrokerConfigs.LOG_DIRECT_IO_ENABLE, BOOLEAN, "true", ValidValues.any())
                        .doc("The key is accepted so that configurations with it stay valid. Segments"
                                + " are always written through the page cache.")
                        .withoutEffect());
    }

    static List<ConfigKey> network() {
        return List.of(
                broker(BrokerConfigs.LISTENERS, LIST, "PLAINTEXT://127.0.0.1:9092", ValidValues.notEmpty())
                        .doc("Addresses on which the broker accepts connections, as NAME://HOST:PORT, separated by"
                                + " commas. Change it to serve other machines; other brokers connect to the first"
                                + " address."),
                broker(BrokerConfigs.METRICS_OTLP_ENDPOINT, STRING, null, ValidValues.any())
                        .doc(
                                "URL of a collector that accepts OTLP over HTTP; the default path is /v1/metrics. Set it to send the metrics to OpenTelemetry."),
                broker(BrokerConfigs.METRICS_OTLP_HEADERS, PASSWORD, null, ValidValues.any())
                        .doc(
                                "HTTP headers of the OTLP export, as NAME=VALUE separated by commas. Set it if the collector needs a login."),
                broker(BrokerConfigs.METRICS_OTLP_INTERVAL_MS, LONG, "15000", ValidValues.atLeast(1_000))
                        .doc("Time in ms between two OTLP exports. Raise it to send fewer values."),
                broker(BrokerConfigs.METRICS_PARTITIONS_MAX, INT, "2000", ValidValues.atLeast(0))
                        .doc(
                                "Most partitions of the cluster, and most committed offsets of this broker's groups, that have"
                                        + " metrics of their own. Set the same value on all brokers. 0 turns these metrics off."),
                broker(BrokerConfigs.METRICS_LISTEN, STRING, null, ValidValues.any())
                        .doc("PORT or HOST:PORT of the HTTP endpoint /metrics. Set it to monitor the broker with"
                                + " Prometheus."),
                broker(BrokerConfigs.CONSOLE_LISTEN, STRING, "127.0.0.1:9080", ValidValues.any())
                        .doc("PORT or HOST:PORT of the web console, or off. Set it for a fixed address: by default, the"
                                + " broker takes the first free port from 9080 to 9089. The console"
                                + " has the TLS settings, users and ACLs of the first listener."),
                broker(BrokerConfigs.CONSOLE_PUBLIC_URL, STRING, "", ValidValues.any())
                        .doc("URL under which browsers reach the web console, such as https://ops.example.com/millrace."
                                + " Set it behind a reverse proxy or an Ingress. It needs a first listener with SASL, or"
                                + " --insecure."),
                broker(BrokerConfigs.SCHEMA_REGISTRY_LISTEN, STRING, null, ValidValues.any())
                        .doc("PORT or HOST:PORT of the schema registry, such as 8081. Set it for clients that need the"
                                + " registry at the root of a URL, instead of /registry on the console's address. It has"
                                + " the TLS settings, users and ACLs of the first listener."),
                broker(BrokerConfigs.HTTP_LISTEN, STRING, null, ValidValues.any())
                        .doc(
                                "PORT or HOST:PORT of the HTTP API, such as 8082. Set it to serve applications without the console, or clients of"
                                        + " Confluent's REST Proxy. It has the TLS settings, users and ACLs of the first listener."),
                broker(BrokerConfigs.HTTP_ALLOWED_ORIGINS, LIST, "", ValidValues.any())
                        .doc(
                                "Origins whose web pages may use the HTTP API, such as https://app.example.com. Set it for browsers that send or read records."),
                broker(BrokerConfigs.HTTP_REQUEST_MAX_BYTES, INT, "8388608", ValidValues.atLeast(1024))
                        .doc(
                                "Largest body with records that the HTTP API accepts, also after decompression; at most 1/32 of the heap. Raise it for senders with larger batches."),
                broker(BrokerConfigs.ADVERTISED_LISTENERS, LIST, null, ValidValues.notEmpty())
                        .doc(
                                "Addresses that the broker gives to clients, as NAME://HOST:PORT. Set it if clients"
                                        + " need other addresses than those in listeners, for example behind NAT. An empty HOST stands for the name of this machine."));
    }

    /** After {@code console.} these keys have the names that serializers use. */
    static List<ConfigKey> consoleRegistry() {
        String prefix = BrokerConfigs.CONSOLE_REGISTRY_PREFIX;
        return List.of(
                broker(BrokerConfigs.CONSOLE_REGISTRY_URL, STRING, null, ValidValues.any())
                        .doc(
                                "URL of a schema registry that the console reads instead of the cluster's, or several separated by commas. Set it if your clients use another registry."),
                broker(prefix + "basic.auth.user.info", PASSWORD, null, ValidValues.any())
                        .doc(
                                "USER:PASSWORD for the console's external schema registry. Set it if that needs Basic authentication."),
                broker(prefix + "bearer.auth.token", PASSWORD, null, ValidValues.any())
                        .doc(
                                "Token for the console's external schema registry. Set it if that needs Bearer authentication."),
                broker(prefix + "ssl.truststore.location", STRING, null, ValidValues.any())
                        .doc(
                                "Trust store for the console's external schema registry. Set it if Java does not trust the registry's certificate."),
                broker(prefix + "ssl.truststore.type", STRING, "JKS", ValidValues.any())
                        .doc(
                                "Format of the trust store for the console's external schema registry: JKS, PKCS12 or PEM. Set it for a PEM file."),
                broker(prefix + "ssl.truststore.password", PASSWORD, null, ValidValues.any())
                        .doc(
                                "Password of the trust store for the console's external schema registry. Set it if the store has one."));
    }

    static List<ConfigKey> connections() {
        return List.of(
                broker(BrokerConfigs.NUM_NETWORK_THREADS, INT, "3", ValidValues.atLeast(1))
                        .doc("Raises the number of threads that handle requests, up to the number of cores. Without it"
                                + " a broker has one for each core up to 8, and on larger machines three for four"
                                + " cores. A dynamic value has no effect.")
                        .clusterWide(),
                broker(BrokerConfigs.SOCKET_REQUEST_MAX_BYTES, INT, "104857600", ValidValues.atLeast(1))
                        .doc("Maximum size of a request in bytes. The broker closes the connection of a larger one."
                                + " Raise it together with message.max.bytes."),
                broker(BrokerConfigs.SOCKET_SEND_BUFFER_BYTES, INT, "262144", ValidValues.positiveOrUnlimited())
                        .doc("Send buffer of a connection in bytes (SO_SNDBUF); -1 means the default of the"
                                + " operating system. Raise it for clients with a high network latency."
                                + " A fixed size is at least 2 MB for followers."),
                broker(BrokerConfigs.SOCKET_RECEIVE_BUFFER_BYTES, INT, "-1", ValidValues.positiveOrUnlimited())
                        .doc("Receive buffer of a connection in bytes (SO_RCVBUF); -1 means the default of the"
                                + " operating system. Linux then grows it for large batches, which saves CPU."),
                broker(BrokerConfigs.QUEUED_MAX_REQUEST_BYTES, LONG, "-1", ValidValues.positiveOrUnlimited())
                        .doc("Memory in bytes for requests in progress, and as much each for partial requests and large"
                                + " responses; -1 means an eighth of the heap, from 64 to 512 MiB. Further requests"
                                + " wait. Raise it, with the heap, for many clients with large requests."),
                broker(BrokerConfigs.MAX_CONNECTIONS, INT, "2147483647", ValidValues.atLeast(0))
                        .doc("Maximum number of connections; further ones wait. Lower it to bound the load of clients."
                                + " listener.name.NAME.max.connections is the limit of a single listener.")
                        .clusterWide(),
                broker(BrokerConfigs.MAX_CONNECTIONS_PER_IP, INT, "2147483647", ValidValues.atLeast(0))
                        .doc("Maximum number of connections from one IP address; further ones are closed. Lower it"
                                + " so that a faulty client cannot use up all connections.")
                        .clusterWide(),
                broker(BrokerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES, STRING, "", ValidValues.addressLimits())
                        .doc("Exceptions from max.connections.per.ip, as HOST:COUNT,... Set it for addresses that"
                                + " many clients share, such as proxies.")
                        .clusterWide(),
                broker(BrokerConfigs.CONNECTIONS_MAX_IDLE_MS, LONG, "600000", ValidValues.any())
                        .doc("Time in milliseconds after which a connection without requests is closed; a negative"
                                + " value disables it. Raise it for clients that reconnect too often."),
                broker(BrokerConfigs.MAX_REQUEST_PARTITION_SIZE_LIMIT, INT, "2000", ValidValues.atLeast(1))
                        .doc("Maximum number of partitions in one DescribeTopicPartitions response; clients request"
                                + " the rest separately. Lower it to get smaller responses."),
                broker(BrokerConfigs.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS, INT, "1000", ValidValues.atLeast(0))
                        .doc("Maximum number of incremental fetch sessions. Clients without one name all their"
                                + " partitions in each fetch. Raise it if more than 1000 consumers and followers"
                                + " fetch from the broker."),
                broker(BrokerConfigs.FETCH_MAX_BYTES, INT, "57671680", ValidValues.atLeast(1024))
                        .doc("Maximum size of a fetch response in bytes. Consumers can request less. Lower it if"
                                + " single fetches take too much of the network."),
                broker(BrokerConfigs.TELEMETRY_MAX_BYTES, INT, "1048576", ValidValues.atLeast(1))
                        .doc("Maximum size in bytes of the metrics that a client pushes at once, after compression."
                                + " Raise it for clients that report metrics of thousands of partitions."));
    }
}
