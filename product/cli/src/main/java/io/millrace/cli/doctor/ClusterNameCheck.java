package io.millrace.cli.doctor;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import io.millrace.client.ClusterName;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.system.Amounts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;

/** Says which cluster the findings are about, and whether its brokers agree on its name. */
final class ClusterNameCheck {
    private static final String NONE = "no name";

    private ClusterNameCheck() {}

    /** @param unusable brokers that do not answer */
    static String run(Diagnosis diagnosis, Admin admin, MetadataResponseData cluster, Set<Integer> unusable) {
        return judge(
                diagnosis,
                cluster.brokers().stream()
                        .map(MetadataResponseBroker::nodeId)
                        .filter(id -> !unusable.contains(id))
                        .collect(groupingBy(id -> ClusterName.at(admin, id).orElse(NONE), TreeMap::new, toList())));
    }

    static String judge(Diagnosis diagnosis, Map<String, List<Integer>> brokersByName) {
        if (brokersByName.size() > 1) {
            diagnosis.warning(
                    brokersByName.entrySet().stream()
                            .map(each -> each.getKey() + " on " + Amounts.brokers(each.getValue()))
                            .collect(joining("; ", "The brokers have different values of cluster.name: ", ".")),
                    "Give all of them one name with 'millrace config set cluster.name=NAME'.");
        }
        return brokersByName.keySet().stream()
                .filter(name -> !name.equals(NONE))
                .map(name -> "This is the cluster " + name + '.')
                .findFirst()
                .orElse("");
    }
}
