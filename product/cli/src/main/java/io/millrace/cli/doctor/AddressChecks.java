package io.millrace.cli.doctor;

import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.MetadataProbe;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.insight.verdict.Diagnosis.Level;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** Resolves the address that each broker advertises, connects to it and logs in, as a client on this machine does. */
record AddressChecks(Diagnosis diagnosis, MetadataProbe probe, MetadataResponseData cluster) {
    private static final String ADVERTISE =
            "Set advertised.listeners of the broker to an address that its clients can reach";

    /** Returns the ids of the brokers that a client cannot use. */
    Set<Integer> run(IntPredicate selected) {
        List<MetadataResponseBroker> brokers = cluster.brokers().stream()
                .filter(broker -> selected.test(broker.nodeId()))
                .toList();
        Set<Integer> unusable = new HashSet<>();
        if (!brokers.isEmpty()) {
            diagnosis.check("addresses", () -> {
                for (MetadataResponseBroker broker : brokers) {
                    int errors = diagnosis.count(Level.ERROR);
                    connect(broker);
                    if (diagnosis.count(Level.ERROR) > errors) {
                        unusable.add(broker.nodeId());
                    }
                }
                findLeadersWithoutListener();
                return "Every advertised address resolves and answers.";
            });
        }
        return unusable;
    }

    private void findLeadersWithoutListener() {
        diagnosis.addForAny(
                Level.ERROR,
                "Partitions whose leader lacks the listener that this command uses",
                cluster.topics().stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .filter(each -> each.errorCode() == Errors.LISTENER_NOT_FOUND.code())
                                .map(each -> new TopicPartition(topic.name(), each.partitionIndex()))),
                "They have a leader, but clients of this listener cannot reach it. Give every broker this listener, or move"
                        + " clients and commands to one that all brokers have.");
    }

    private static String address(MetadataResponseBroker broker) {
        return Utils.formatAddress(broker.host(), broker.port());
    }

    private void connect(MetadataResponseBroker broker) {
        String advertises = "Broker " + broker.nodeId() + " advertises " + address(broker);
        try {
            if (InetAddress.getByName(broker.host()).isAnyLocalAddress()) {
                diagnosis.error(advertises + ", which names no machine.", ADVERTISE + '.');
            } else if (cluster.brokers().stream()
                            .filter(other -> address(other).equals(address(broker)))
                            .count()
                    > 1) {
                diagnosis.error(
                        advertises + ", and so does another broker.",
                        "Give each broker its own address in advertised.listeners.");
            } else if (!Objects.equals(probe.clusterIdAt(broker.host(), broker.port()), cluster.clusterId())) {
                diagnosis.error(advertises + ", but another cluster answers there.", ADVERTISE + '.');
            }
        } catch (UnknownHostException e) {
            diagnosis.error(
                    advertises + ", but this machine cannot resolve that name.",
                    ADVERTISE + ", or add the name to DNS.");
        } catch (IOException e) {
            diagnosis.error(
                    advertises + ", but " + e.getMessage() + '.',
                    "Check that it runs, and that no firewall is in the way. " + ADVERTISE + '.');
        } catch (AuthenticationException e) {
            diagnosis.error(
                    advertises + ", but TLS or the login fails there.",
                    CommandErrors.explain(e).getMessage() + " A certificate must name the advertised host.");
        }
    }
}
