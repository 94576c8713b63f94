package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of {@code consume} for share groups. */
final class ShareOptions {
    @Option(
            names = "--share",
            paramLabel = "GROUP",
            description = "Join this share group, whose members get different records of the same partitions.")
    @Nullable
    String group;

    @Option(names = "--accept", description = "With --share: mark printed records as done. This is the default.")
    boolean accept;

    @Option(names = "--reject", description = "With --share: mark printed records as failed. Nobody gets them again.")
    boolean reject;

    @Option(names = "--release", description = "With --share: give printed records back, for another attempt.")
    boolean release;

    /** @throws CliException for options that exclude each other */
    AcknowledgeType acknowledgement() {
        int count = (accept ? 1 : 0) + (reject ? 1 : 0) + (release ? 1 : 0);
        if (count > 1) {
            throw CliException.usage("Use only one of --accept, --reject and --release.");
        }
        if (count > 0 && group == null) {
            throw CliException.usage("--accept, --reject and --release need a share group: add --share GROUP.");
        }
        if (reject) {
            return AcknowledgeType.REJECT;
        }
        return release ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
    }
}
