package io.millrace.cli.apply.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The changes that make a cluster match the files.
 *
 * @param changes in the order of their execution
 * @param problems the reasons why no change may be made
 * @param warnings differences that stay, and settings that will not do what they seem to
 */
public record Plan(List<Change> changes, List<String> problems, List<String> warnings) {
    /** @param prune whether resources within the prefixes are deleted if no file has them */
    public static Plan of(DesiredState desired, ActualState actual, boolean prune) {
        List<String> refusals = refusals(desired, actual, prune);
        if (!refusals.isEmpty()) {
            return new Plan(List.of(), refusals, List.of());
        }
        var draft = new PlanDraft(desired, actual, prune ? desired.prefixes() : Prefixes.NONE);
        new SchemaPlanner(draft).plan();
        new TopicsPlanner(draft).plan(new QueuePlanner(draft).plan());
        new AccessPlanner(draft).plan();
        new UserPlanner(draft).plan();
        new ConnectorPlanner(draft).plan();
        return draft.finish();
    }

    /** The reasons not to compare the files with this cluster at all. */
    private static List<String> refusals(DesiredState desired, ActualState actual, boolean prune) {
        ClusterTraits cluster = actual.traits();
        var other = desired.cluster().filter(meant -> !cluster.name().equals(Optional.of(meant.name())));
        if (other.isPresent()) {
            String found = cluster.brokerConfig().isEmpty()
                    ? "you may not read the name of this one. That needs DescribeConfigs on the cluster."
                    : cluster.name()
                            .map(name -> "this is '" + name + "'. Check --bootstrap or --context.")
                            .orElse(
                                    "this one has no name. Check --bootstrap or --context, or set cluster.name in its brokers.");
            return List.of(other.get().place() + ": The file is for the cluster '"
                    + other.get().name() + "', but " + found);
        }
        List<String> refusals = new ArrayList<>(actual.gaps());
        if (prune) {
            desired.incomplete()
                    .forEach(
                            place -> refusals.add(
                                    place
                                            + ": The file is an incomplete export, so --prune would delete what it lacks. Export it again with more permissions."));
            if (desired.prefixes().bySection().isEmpty()) {
                refusals.add(
                        "--prune works only within prefixes. Add a line such as 'prefixes: [billing.]' to each file whose sections it is to prune.");
            }
        }
        return refusals;
    }

    public List<Change> removals() {
        return changes.stream().filter(Change::removes).toList();
    }

    /** The plan without the changes that may not be needed. Those are made in each run, and are no sign of a difference. */
    public Plan differences() {
        return new Plan(
                changes.stream().filter(change -> !change.isUncompared()).toList(), problems, warnings);
    }
}
