package io.millrace.standby.director;

import io.millrace.api.standby.AnnounceRoleCall;
import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.broker.api.CommandResults;
import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.MigrationException;
import io.millrace.migration.schemas.SchemaMirror;
import io.millrace.protocol.operation.OperationType;
import io.millrace.standby.link.WayBack;
import io.millrace.standby.machine.Step;
import io.millrace.standby.operation.CountCopyOperation;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.requests.ApiError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the steps of the state machine against the real clusters. Its methods block. Used by the director's thread. */
final class StepExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(StepExecutor.class);

    private final Clusters clusters;
    private final GroupSteps groups;
    private final TopicSteps topics;
    private final LogSteps logs;

    StepExecutor(Clusters clusters, GroupSteps groups, TopicSteps topics) {
        this.clusters = clusters;
        this.groups = groups;
        this.topics = topics;
        this.logs = new LogSteps(clusters);
    }

    /** Returns the continuation of the step, with its result. */
    Supplier<Step> execute(Step step) {
        return switch (step) {
            case Step.End end -> () -> end;
            case Step.Submit each -> after(() -> each.commands().forEach(this::submit), each.then());
            case Step.Describe each -> with(other().call(DescribePrimaryCall.TYPE, each.request()), each.then());
            case Step.ReadStatus each ->
                with(clusters.of(each.side()).admin().call(StandbyStatus.TYPE, new OperationType.Empty()), each.then());
            case Step.Probe each -> with(WayBack.problem(other(), each.request()), each.then());
            case Step.Hold each -> after(() -> other().call(CreateStandbyCall.TYPE, each.request()), each.then());
            case Step.Announce each -> after(() -> other().call(AnnounceRoleCall.TYPE, each.request()), each.then());
            case Step.Count each -> with(count(each.known()), each.then());
            case Step.ReadOffsets each -> with(logs.offsets(each.side(), each.bound(), each.partitions()), each.then());
            case Step.FindTimes each -> with(logs.offsetsAt(each.timesMs()), each.then());
            case Step.ReadSizes each -> with(logs.sizes(), each.then());
            case Step.ReadProducers each -> with(clusters.of(each.side()).producers(each.partitions()), each.then());
            case Step.FindOffsetTransactions each ->
                with(logs.offsetTransactions(each.side(), each.counts()), each.then());
            case Step.FindCommits each -> with(logs.firstCommits(each.ranges()), each.then());
            case Step.Fence each -> after(() -> logs.fence(each.side(), each.producerIds()), each.then());
            case Step.Abort each -> after(() -> logs.abort(each.transactions()), each.then());
            case Step.Purge each -> after(() -> topics.purge(each.starts()), each.then());
            case Step.TakeCut each -> with(groups.takeCut(each.side(), each.topicIds()), each.then());
            case Step.ReadGroups each -> with(groups.list(each.side()), each.then());
            case Step.ReadSavedCut each -> with(groups.savedCut(), each.then());
            case Step.SaveCut each -> after(() -> groups.save(each.changes()), each.then());
            case Step.DeleteSavedCut each -> after(groups::deleteSavedCut, each.then());
            case Step.EditGroups each -> with(groups.edit(each.edits()), each.then());
            case Step.RemoveMembers each -> after(() -> groups.removeMembers(each.groups()), each.then());
            case Step.DeleteUnusedGroups each -> after(() -> groups.deleteUnused(each.groups()), each.then());
            case Step.RenewGroups each -> after(() -> groups.renew(each.groups()), each.then());
            case Step.ReadTopics each -> with(topics.read(each.names()), each.then());
            case Step.ReadDefaults each -> with(topics.defaults(each.side()), each.then());
            case Step.CopyTopics each -> with(topics.copy(each.topics()), each.then());
            case Step.DeleteTopics each -> after(() -> topics.delete(each.topics()), each.then());
            case Step.ReadPolicies each -> with(topics.policies(each.side()), each.then());
            case Step.ReadQueues each -> with(topics.queues(each.topics()), each.then());
            case Step.CopyPolicies each ->
                after(() -> topics.copyPolicies(each.wanted(), each.replaced()), each.then());
            case Step.FindSchemaChange each -> with(topics.schemaState(), each.then());
            case Step.CopySchemas each -> copySchemas(each);
        };
    }

    private Supplier<Step> copySchemas(Step.CopySchemas step) {
        try {
            return with(topics.copySchemas(step.replaces()), step.then());
        } catch (MigrationException e) {
            if (!SchemaMirror.isConflict(e)) {
                throw e;
            }
            return with(String.valueOf(e.getMessage()), step.ifConflict());
        }
    }

    private static <T> Supplier<Step> with(T result, Function<T, Step> then) {
        return () -> then.apply(result);
    }

    private static Supplier<Step> after(Runnable effect, Supplier<Step> then) {
        effect.run();
        return then;
    }

    private ClusterAdmin other() {
        return clusters.other().admin();
    }

    private long count(long known) {
        String ownId = clusters.metadata.image().clusterId().toString();
        return other().call(CountCopyOperation.TYPE, new CountCopyOperation.Count(ownId, known))
                .value();
    }

    private void submit(MetadataCommand command) {
        ApiError error = CommandResults.submit(clusters.metadata, command).join();
        if (error.isFailure()) {
            throw error.exception();
        }
        if (command instanceof MetadataCommand.ChangeStandby change
                && !change.link().equals(change.expected())) {
            LOG.info(
                    "This cluster is now {}",
                    change.link()
                            .map(link -> link.phase() == StandbyLink.Phase.FOLLOWING
                                    ? "the " + link
                                    : "being promoted, in the phase " + link.phase())
                            .orElse("the primary, and no longer the standby of " + clusters.link.primaryAddress()));
        }
    }
}
