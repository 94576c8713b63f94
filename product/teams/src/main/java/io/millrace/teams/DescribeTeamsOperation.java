package io.millrace.teams;

import io.millrace.api.teams.TeamsReport;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.acl.ClientAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Describes the limits of prefixes and their use. A caller sees all with the permission that listing quotas needs, and otherwise the prefixes
 * whose topics it may describe.
 *
 * @param limits provides all limits
 */
public record DescribeTeamsOperation(MetadataLog metadata, Supplier<List<TeamLimits>> limits, LocalTeamUse local)
        implements Operation<TeamsReport.Request, TeamsReport> {
    @Override
    public OperationType<TeamsReport.Request, TeamsReport> type() {
        return TeamsReport.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, TeamsReport.Request request) {
        if (!request.prefix().isEmpty() && !context.access().allowsOnCluster(AclOperation.DESCRIBE_CONFIGS)) {
            context.requireOnTopic(AclOperation.DESCRIBE, request.prefix());
        }
    }

    @Override
    public Place<TeamsReport> place(OperationContext context, TeamsReport.Request request) {
        return new Place.AllBrokers<>((parts, missing) -> merge(context.access(), request, parts, missing));
    }

    @Override
    public List<String> audited(TeamsReport.Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<TeamsReport> run(OperationContext context, TeamsReport.Request request) {
        TeamsReport own = local.measure(metadata.image(), visible(context.access(), request.prefix()), request.brief());
        return CompletableFuture.completedFuture(
                new TeamsReport(List.of(), own.uses(), holders(context.access(), List.of(own)), List.of()));
    }

    private List<TeamLimits> visible(ClientAccess access, String prefix) {
        boolean seesAll = access.allowsOnCluster(AclOperation.DESCRIBE_CONFIGS);
        return limits.get().stream()
                .filter(team -> team.covers(prefix) || team.prefix().startsWith(prefix))
                .filter(team -> seesAll || access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, team.prefix()))
                .toList();
    }

    /** The permission is that for the memory budgets. */
    private static List<TeamsReport.Holder> holders(ClientAccess access, List<TeamsReport> parts) {
        return access.allowsOnCluster(AclOperation.DESCRIBE)
                ? parts.stream().flatMap(part -> part.holders().stream()).toList()
                : List.of();
    }

    private TeamsReport merge(
            ClientAccess access, TeamsReport.Request request, List<TeamsReport> parts, List<Integer> missing) {
        Map<String, List<TeamsReport.Use>> byPrefix = parts.stream()
                .flatMap(part -> part.uses().stream())
                .collect(Collectors.groupingBy(TeamsReport.Use::prefix));
        List<TeamsReport.Team> teams = new ArrayList<>();
        List<TeamsReport.Use> uses = new ArrayList<>();
        for (TeamLimits team : visible(access, request.prefix())) {
            Map<String, Long> sums = new TreeMap<>();
            for (TeamsReport.Use part : byPrefix.getOrDefault(team.prefix(), List.of())) {
                uses.add(part);
                part.use()
                        .forEach((key, value) ->
                                sums.merge(key, value, key.equals(TeamLimits.MEMORY_PERCENT) ? Math::max : Long::sum));
            }
            if (!request.brief()) {
                sums.put(TeamLimits.PARTITIONS, team.partitions(metadata.image()));
            }
            teams.add(new TeamsReport.Team(team.prefix(), team.values(), sums));
        }
        return new TeamsReport(teams, uses, holders(access, parts), missing);
    }
}
