package io.millrace.simulation.cluster;

import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.simulation.runtime.Trace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Adds metadata commands to the trace, and the partitions that they change. */
final class MetadataTracer {
    private final Trace trace;
    private final Map<String, PartitionImage> partitions = new HashMap<>();

    MetadataTracer(Trace trace) {
        this.trace = trace;
    }

    void trace(MetadataCommand command, Applied applied) {
        if (trace.isEnabled()) {
            String outcome = applied.result() instanceof CommandResult.Refused refused ? " REFUSED " + refused : "";
            trace.add("metadata %d: %s%s", applied.image().version(), describe(command), outcome);
            for (String name : new TreeSet<>(applied.delta().topics())) {
                applied.image().topic(name).ifPresent(this::trace);
            }
        }
    }

    private static String describe(MetadataCommand command) {
        return switch (command) {
            case RegisterBroker register ->
                "broker %d registers, possible loss: %s"
                        .formatted(register.broker().id(), register.loss());
            case ChangeBrokerState change ->
                "broker %d with epoch %d is %s".formatted(change.brokerId(), change.brokerEpoch(), change.state());
            case AlterPartitions alter -> "broker %d changes in-sync replicas".formatted(alter.brokerId());
            default -> command.toString();
        };
    }

    private void trace(TopicImage topic) {
        List<PartitionImage> current = topic.partitions();
        for (int index = 0; index < current.size(); index++) {
            PartitionImage partition = current.get(index);
            if (!partition.equals(partitions.put(topic.name() + "-" + index, partition))) {
                trace.add(
                        "    %s-%d: leader %d, epoch %d, in sync %s of %s, eligible %s%s",
                        topic.name(),
                        index,
                        partition.leader(),
                        partition.leaderEpoch(),
                        partition.inSync(),
                        partition.replicas(),
                        partition.recovery().eligible(),
                        partition.isReassigning() ? ", " + partition.reassignment() : "");
            }
        }
    }
}
