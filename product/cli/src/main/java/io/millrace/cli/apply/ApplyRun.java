package io.millrace.cli.apply;

import io.millrace.cli.apply.cluster.ChangeSender;
import io.millrace.cli.apply.plan.Change;
import io.millrace.cli.apply.plan.Places;
import io.millrace.cli.apply.plan.Plan;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.Table;
import io.millrace.client.RequestRetries;
import io.millrace.migration.MigrationException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;

/** Checks a plan, makes its changes in order, and confirms them. It stops at the first batch with a failure. */
final class ApplyRun {
    /** The time in which all brokers and workers show a change. */
    private static final Duration CONFIRMATION_LIMIT = Duration.ofSeconds(30);

    private final Supplier<Plan> planner;
    private final ChangeSender sender;
    private final Places places;
    private final ApplyReport report;

    /** @param planner reads the cluster again at each call */
    ApplyRun(Supplier<Plan> planner, ChangeSender sender, Places places, ApplyReport report) {
        this.planner = planner;
        this.sender = sender;
        this.places = places;
        this.report = report;
    }

    /** Lists the changes, and returns the exit code. */
    int dryRun(AllowedRemovals allowed) {
        Plan plan = planner.get().differences();
        List<String> problems = problems(plan, true);
        plan.changes().forEach(change -> report.change(change, ApplyReport.Status.PLANNED, ""));
        if (!problems.isEmpty()) {
            return report.finish(ApplyReport.Outcome.REFUSED, problems);
        }
        allowed.refusal(plan).ifPresent(report::warn);
        return report.finish(
                plan.changes().isEmpty() ? ApplyReport.Outcome.UNCHANGED : ApplyReport.Outcome.PLANNED, List.of());
    }

    /**
     * Returns the exit code.
     *
     * @param question gets the description of the removals, if there are any, and throws unless the user agrees
     */
    int apply(AllowedRemovals allowed, Consumer<Supplier<String>> question) {
        Plan plan = planner.get();
        List<String> problems = problems(plan, false);
        allowed.refusal(plan).ifPresent(problems::add);
        if (!problems.isEmpty()) {
            plan.changes().forEach(change -> report.change(change, ApplyReport.Status.SKIPPED, ""));
            return report.finish(ApplyReport.Outcome.REFUSED, problems);
        }
        if (plan.changes().isEmpty()) {
            return report.finish(ApplyReport.Outcome.UNCHANGED, List.of());
        }
        List<String> removals = plan.changes().stream()
                .filter(Change::removes)
                .map(change -> Table.printable(change.text() + "  REMOVES " + change.removal()))
                .toList();
        if (!removals.isEmpty()) {
            question.accept(() -> String.join("\n", removals));
        }
        report.expect(plan.changes());
        for (List<Change> batch : ChangeSender.batches(plan.changes())) {
            if (!report.sending(batch)) {
                return ExitCode.FAILED;
            }
            Map<Change, RuntimeException> failures = sender.send(batch);
            batch.forEach(change -> report(change, failures.get(change)));
            if (!failures.isEmpty()) {
                return report.finish(ApplyReport.Outcome.FAILED, List.of());
            }
        }
        List<String> differences = confirm();
        return report.finish(
                differences.isEmpty() ? ApplyReport.Outcome.APPLIED : ApplyReport.Outcome.FAILED, differences);
    }

    /** Reports at once what is done and what is not, because a request can take longer than the process has. For any thread. */
    int stop() {
        return report.finish(ApplyReport.Outcome.FAILED, List.of("Stopped by a signal."));
    }

    /** A dry run needs no permission to change, so that a user who may only read can look for differences. */
    private List<String> problems(Plan plan, boolean isDryRun) {
        plan.warnings().forEach(report::warn);
        List<String> problems = new ArrayList<>(plan.problems());
        if (problems.isEmpty()) {
            Map<Change, RuntimeException> failures = sender.check(plan.changes());
            if (isDryRun && failures.values().removeIf(AuthorizationException.class::isInstance)) {
                report.warn("You may not make all of these changes, so the cluster has not checked all of them.");
            }
            failures.forEach((change, failure) -> problems.add(places.message(change.id(), reason(failure))));
        }
        return problems;
    }

    private void report(Change change, @Nullable RuntimeException failure) {
        if (failure == null) {
            report.change(change, ApplyReport.Status.DONE, "");
        } else {
            boolean isUnanswered = CommandErrors.explain(failure).exitCode() == ExitCode.UNREACHABLE;
            report.change(
                    change,
                    isUnanswered ? ApplyReport.Status.UNKNOWN : ApplyReport.Status.FAILED,
                    places.message(change.id(), reason(failure)));
        }
    }

    private static String reason(RuntimeException failure) {
        return failure instanceof TopicExistsException
                ? "It has just been created. Run the command again to compare it with the file."
                : String.valueOf(CommandErrors.explain(failure).getMessage());
    }

    /** Waits until a new plan is empty, and returns the differences that stay. The next command then finds the changes, too. */
    private List<String> confirm() {
        List<String> differences = new ArrayList<>();
        try {
            Plan rest = RequestRetries.call(CONFIRMATION_LIMIT, () -> {
                differences.clear();
                Plan plan = planner.get().differences();
                plan.changes()
                        .forEach(change ->
                                differences.add("The cluster still differs from the files: " + change.text()));
                if (!differences.isEmpty()) {
                    throw new TimeoutException("the cluster does not show all changes");
                }
                return plan;
            });
            rest.problems().forEach(problem -> report.warn("Cannot confirm the changes. " + problem));
        } catch (KafkaException | CliException | MigrationException e) {
            if (differences.isEmpty()) {
                differences.add("Cannot confirm the changes. " + reason(e));
            }
        }
        return differences;
    }
}
