package io.millrace.api.teams;

import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Map;

/**
 * The limits of prefixes with their use, and the names that hold most of a memory budget. The component names are JSON fields.
 *
 * @param uses the parts of the brokers
 * @param missingBrokers brokers that are down or did not answer, so that the use can be higher
 */
public record TeamsReport(List<Team> teams, List<Use> uses, List<Holder> holders, List<Integer> missingBrokers) {
    public static final OperationType<Request, TeamsReport> TYPE =
            OperationType.json("DescribeTeams", Request.class, TeamsReport.class);

    /**
     * @param prefix selects the limits that hold for any name with it; empty for all
     * @param brief leaves out what brokers do not need from each other, and what takes long to count
     */
    public record Request(String prefix, boolean brief) {}

    /** @param use the use in the whole cluster, by the key of its limit. That of the memory is the highest of any budget */
    public record Team(String prefix, Map<String, Long> limits, Map<String, Long> use) {}

    /**
     * @param claims the names that the broker may have without counting again, by the key of their limit
     * @param refusals the latest message of each coordinator that has refused a request within the last hour
     */
    public record Use(
            int broker, String prefix, Map<String, Long> use, Map<String, Long> claims, List<String> refusals) {}

    /**
     * The names with one prefix that hold a large part of a memory budget that is nearly full.
     *
     * @param percent their part of what is in use; for the metadata, their part of the partitions
     */
    public record Holder(int broker, String budget, String prefix, int names, int percent) {}

    /** Also works with Apache Kafka and with brokers that have no limits. */
    public static TeamsReport of(OperationClient operations, String prefix) {
        return operations
                .find(TYPE, new Request(prefix, false))
                .orElse(new TeamsReport(List.of(), List.of(), List.of(), List.of()));
    }
}
