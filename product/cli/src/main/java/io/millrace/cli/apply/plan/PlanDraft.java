package io.millrace.cli.apply.plan;

import io.millrace.insight.change.NewNames;
import io.millrace.security.acl.AclPatterns;
import io.millrace.security.acl.InvisibleCharacters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclBinding;

/** Gives the planners both states, and collects their results. */
final class PlanDraft {
    final Resources wanted;
    final Resources present;
    final ClusterTraits cluster;

    private final Prefixes pruned;
    private final Places places;
    private final List<Change> changes = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    PlanDraft(DesiredState desired, ActualState actual, Prefixes pruned) {
        this.wanted = desired.resources();
        this.present = actual.resources();
        this.cluster = actual.traits();
        this.places = desired.places();
        this.pruned = pruned;
    }

    boolean prunes(Section section, String name) {
        return pruned.covers(section, name);
    }

    /** The names within the prefixes that the cluster has and the files lack. */
    List<String> surplus(Section section, Function<Resources, SortedMap<String, ?>> kind) {
        return kind.apply(present).keySet().stream()
                .filter(name -> prunes(section, name) && !kind.apply(wanted).containsKey(name))
                .toList();
    }

    /** As {@link #surplus}, for connectors and tables. */
    List<ResourceId> surplusConnectors() {
        return present.connectors().entrySet().stream()
                .filter(connector -> !wanted.connectors().containsKey(connector.getKey()))
                .map(connector -> ResourceId.ofConnector(connector.getKey(), connector.getValue()))
                .filter(id -> prunes(id.section(), id.name()))
                .toList();
    }

    void add(Change.Action action, ResourceId id, String details, String removal, ChangeRequest request) {
        if (action == Change.Action.CREATE || request instanceof ChangeRequest.AddMember) {
            refusal(id, request).ifPresent(text -> problem(id, text));
        }
        changes.add(new Change(action, id, details, removal, request));
    }

    private static Optional<String> refusal(ResourceId id, ChangeRequest creation) {
        return switch (creation) {
            case ChangeRequest.AddAcl(AclBinding acl) -> AclPatterns.refusal(acl);
            case ChangeRequest.AddMember(String user) ->
                InvisibleCharacters.problem(id.name()).or(() -> NewNames.memberRefusal(user));
            case ChangeRequest.ConfigureQuota quota ->
                NewNames.quotaRefusal(quota.entity().entries());
            default ->
                switch (id.section()) {
                    case USERS -> NewNames.userRefusal(id.name());
                    case SCHEMAS, CONNECTORS -> NewNames.plainRefusal(id.name());
                    default -> InvisibleCharacters.problem(id.name());
                };
        };
    }

    /** Writes a secret that cannot be compared, because the old one would otherwise stay in use. */
    void addUncompared(ResourceId id, String details, String reason, ChangeRequest request) {
        warn(id, reason);
        changes.add(new Change(Change.Action.ALTER, id, details, "", request, true));
    }

    void problem(ResourceId id, String text) {
        problems.add(places.message(id, text));
    }

    void warn(ResourceId id, String text) {
        warnings.add(places.message(id, text));
    }

    Plan finish() {
        Set<Section> refused = EnumSet.noneOf(Section.class);
        for (Change change : changes) {
            String reason = cluster.unsupported().get(change.id().section());
            if (reason != null && refused.add(change.id().section())) {
                problem(change.id(), reason);
            }
        }
        changes.sort(Comparator.comparingInt(change -> change.request().rank()));
        OwnAccess.check(this, changes);
        return new Plan(List.copyOf(changes), List.copyOf(problems), List.copyOf(warnings));
    }
}
