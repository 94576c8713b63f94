package io.millrace.cli.config;

import io.millrace.cli.config.KeyVerdict.Status;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;

/** Explains the broker keys of Kafka and its distributions that Millrace treats differently or ignores. Pure. */
final class KeyAdvice {
    /** The first rule that matches the whole key applies. */
    private static final List<Rule> INSTEAD = List.of(
            new Rule(
                    "zookeeper\\.connect|controller\\.quorum\\.(voters|bootstrap\\.servers)",
                    "Remove it. Brokers find each other with join=HOST:PORT,..., and a single broker needs nothing."),
            new Rule("zookeeper\\..*|password\\.encoder\\..*", "Millrace needs no ZooKeeper. Remove it."),
            new Rule(
                    "controller\\.listener\\.names",
                    "Millrace does not open these listeners. Remove the key together with their entries in listeners."),
            new Rule(
                    "process\\.roles|controller\\..*|metadata\\..*|control\\.plane\\..*",
                    "The brokers elect a controller among themselves. Remove it, and start no separate controllers."),
            new Rule(
                    "inter\\.broker\\.protocol\\.version|log\\.message\\.format\\.version",
                    "Remove it. After an upgrade, run 'millrace cluster upgrade --yes'."),
            new Rule(
                    ".*inter\\.broker\\..*",
                    "Brokers connect to each other at the first entry of listeners. Put that listener first."),
            new Rule(
                    "broker\\.id\\.generation\\.enable|reserved\\.broker\\.max\\.id",
                    "A broker without node.id gets an id when it joins. Remove it."),
            new Rule(
                    "log\\.flush\\..*",
                    "Records are on disk before they are acknowledged. Write durability=memory for Kafka's default behaviour."),
            new Rule(
                    "authorizer\\.class\\.name",
                    "Millrace checks Kafka's ACLs itself once super.users or an ACL is set; until then all clients have full access. Rules of other authorizers must become ACLs."),
            new Rule(
                    "principal\\.builder\\.class",
                    "Write ssl.principal.mapping.rules to shorten the names from certificates."),
            new Rule(
                    "(.*\\.)?sasl\\.kerberos\\..*|.*\\.gssapi\\..*",
                    "Millrace has no Kerberos. Use SCRAM, OAUTHBEARER or client certificates."),
            new Rule(
                    "(.*\\.)?oauthbearer\\..*",
                    "Millrace verifies tokens itself. Write sasl.oauthbearer.jwks.endpoint.url."),
            new Rule(
                    "(.*\\.)?sasl\\.jaas\\.config",
                    "Create users with 'millrace user create NAME', or write listener.name.NAME.plain.sasl.jaas.config."),
            new Rule(
                    "quota\\.(producer|consumer)\\.default|client\\.quota\\.callback\\..*",
                    "Use 'millrace quota set'."),
            new Rule(
                    "cruise\\.control\\..*|confluent\\.balancer\\..*",
                    "Use auto.balance.enable or 'millrace cluster rebalance' to balance partitions."),
            new Rule(
                    "(kafka\\.|confluent\\.)?metrics?\\..*|auto\\.include\\.jmx\\.reporter",
                    "Write metrics.listen=PORT for Prometheus metrics."),
            new Rule(
                    "remote\\.log\\.storage\\.manager\\..*|rsm\\..*|confluent\\.tier\\..*",
                    "Tiered storage needs no plug-in. Write remote.storage.url=s3://BUCKET/PREFIX."),
            new Rule(
                    "remote\\.log\\.metadata\\..*|rlmm\\..*",
                    "Millrace keeps the metadata of remote segments in the object store. Remove it."),
            new Rule(
                    "remote\\.log\\.index\\..*",
                    "Write remote.storage.cache.bytes to limit the cache of tiered storage."),
            new Rule(
                    "follower\\.fetch\\.last\\.tiered\\..*",
                    "A new replica always copies only the records that are not in tiered storage. Remove it."),
            new Rule(
                    "config\\.providers.*",
                    "Millrace does not replace ${...}. Use environment variables such as MILLRACE_NUM_PARTITIONS."),
            new Rule(
                    "confluent\\..*|strimzi\\..*",
                    "Configures a vendor's feature that Millrace does not have. Remove it."),
            new Rule(
                    ".*\\.class(\\.name)?",
                    "Millrace loads no plug-ins, so the rules of this one do not apply. Remove it."),
            new Rule(
                    ".*\\.threads(\\..*)?|queued\\.max\\.requests|.*\\.purgatory\\..*",
                    "Millrace sizes its threads and queues itself. Remove it."));

    private KeyAdvice() {}

    private record Rule(String keys, String advice) {}

    /** Says what to write instead of a key without effect. */
    static String instead(String key, Map<String, String> file) {
        String port = file.getOrDefault("port", "9092").strip();
        String host = file.getOrDefault("host.name", "HOST").strip();
        return switch (key) {
            case "port", "host.name" -> "Write listeners=PLAINTEXT://" + host + ':' + port;
            case "advertised.port", "advertised.host.name" ->
                "Write advertised.listeners=PLAINTEXT://"
                        + file.getOrDefault("advertised.host.name", host).strip() + ':'
                        + file.getOrDefault("advertised.port", port).strip();
            case "log.message.timestamp.difference.max.ms" ->
                "Write log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms.";
            case "delegation.token.master.key" -> "Write delegation.token.secret.key.";
            default ->
                INSTEAD.stream()
                        .filter(rule -> key.matches(rule.keys()))
                        .map(Rule::advice)
                        .findFirst()
                        .orElse("Millrace has no such setting. Remove it.");
        };
    }

    /** Returns the verdict for a key of Millrace if it does not work as in Kafka. */
    static Optional<KeyVerdict> difference(String key, String value, Map<String, String> file) {
        return switch (key) {
            case "log.dirs", "log.dir" ->
                Optional.of(
                        new KeyVerdict(
                                key,
                                Status.WORKS_DIFFERENTLY,
                                "Millrace does not read Kafka's directories. Name empty ones, and copy the data with 'millrace migrate --from HOST:PORT'."));
            case "min.insync.replicas", "unclean.leader.election.enable" ->
                Optional.of(new KeyVerdict(
                        key,
                        Status.WORKS_DIFFERENTLY,
                        "Elections do not use the value in the file. Run 'millrace config set " + key + '=' + value
                                + "'."));
            case "listeners" ->
                Optional.of(
                                new KeyVerdict(
                                        key,
                                        Status.WORKS_DIFFERENTLY,
                                        "Controller listeners are not opened. Brokers connect to each other at the first of the others."))
                        .filter(_ -> value.contains(",") || file.containsKey("controller.listener.names"));
            case BrokerRemoteKeys.SYSTEM_ENABLE ->
                Optional.of(
                                new KeyVerdict(
                                        key,
                                        Status.NO_EFFECT,
                                        "Write remote.storage.url=s3://BUCKET/PREFIX to enable tiered storage. Millrace does not read Kafka's remote segments: copy them with 'millrace migrate --from HOST:PORT'."))
                        .filter(_ -> Boolean.parseBoolean(value) && !file.containsKey(BrokerRemoteKeys.URL));
            case "replica.selector.class" ->
                Optional.of(new KeyVerdict(
                                key,
                                Status.NO_EFFECT,
                                "Only " + RackAwareReplicaSelector.class.getName()
                                        + " works. With another class, all consumers read from leaders."))
                        .filter(_ -> !value.equals(RackAwareReplicaSelector.class.getName()));
            default -> Optional.empty();
        };
    }
}
