package io.millrace.standby.simulation;

import com.google.common.collect.Maps;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.PairRole;
import io.millrace.standby.machine.GroupEdit;
import io.millrace.standby.machine.GroupProgress;
import io.millrace.standby.machine.SavedCut;
import io.millrace.standby.machine.Step;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.common.TopicPartition;

/** Describes the steps that change something, for transcripts and for the trace of a failed seed. */
final class StepTexts {
    private StepTexts() {}

    /** Returns empty text for a step that only reads, or keeps a record of the progress. */
    static String of(ModelCluster cluster, Step step) {
        String text = switch (step) {
            case Step.Hold each ->
                "asks the primary to yield"
                        + each.request()
                                .switchEpoch()
                                .map(epoch -> " in epoch " + epoch.number())
                                .orElse("");
            case Step.Announce each ->
                (each.request().isHandover() ? "asks for the handover to epoch " : "announces epoch ")
                        + each.request().epoch().number();
            case Step.Fence each ->
                "fences " + (each.producerIds().isEmpty() ? "all producers" : "the open transactions")
                        + (each.side() == Step.Side.OWN ? "" : " of the primary");
            case Step.Abort each ->
                "aborts the transactions in "
                        + each.transactions().stream()
                                .map(AbortTransactionSpec::topicPartition)
                                .toList();
            case Step.SaveCut each ->
                "saves the cut " + sorted(Maps.transformValues(each.changes().points(), SavedCut.Point::end));
            case Step.Purge each -> "purges " + sorted(each.starts());
            case Step.EditGroups each ->
                "edits " + each.edits().stream().map(StepTexts::text).collect(Collectors.joining("; "));
            case Step.RemoveMembers each -> {
                List<String> running =
                        each.groups().stream().filter(cluster.running::contains).toList();
                yield running.isEmpty() ? "" : "removes the members of " + running;
            }
            case Step.DeleteTopics each ->
                "deletes " + each.topics().stream().map(TopicImage::name).toList();
            default -> "";
        };
        return text.isEmpty() ? "" : cluster + " " + text;
    }

    private static String text(GroupEdit edit) {
        return edit.set().name()
                + ' '
                + sorted(Maps.transformValues(edit.set().positions(), GroupProgress.Position::offset))
                + (edit.deleted().isEmpty()
                        ? ""
                        : " without "
                                + edit.deleted().stream()
                                        .sorted(ModelDisk.ORDER)
                                        .toList());
    }

    private static Map<TopicPartition, Long> sorted(Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, Long> sorted = new TreeMap<>(ModelDisk.ORDER);
        sorted.putAll(offsets);
        return sorted;
    }

    /** Describes the role of a cluster, its link, and the marks and ends of its topics. */
    static String state(ModelCluster cluster) {
        PairRole role = cluster.role();
        return cluster + " is " + role.kind() + " in epoch " + role.epoch().number() + " of "
                + (role.epoch().primaryId().equals(cluster.id) ? cluster : cluster.other())
                + cluster.link().map(link -> ", " + link.phase()).orElse("") + ": "
                + cluster.disk.logs.entrySet().stream()
                        .map(log -> log.getKey() + " "
                                + cluster.mark(log.getKey().topic()).role() + " "
                                + log.getValue().end())
                        .collect(Collectors.joining(", "));
    }
}
