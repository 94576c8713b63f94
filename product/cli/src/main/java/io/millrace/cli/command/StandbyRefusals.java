package io.millrace.cli.command;

import io.millrace.api.standby.DescribeReadOnlyCall;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;

/** Asks a standby what it would refuse, so that a command with several steps fails before the first, and leaves nothing behind. */
public final class StandbyRefusals {
    private StandbyRefusals() {}

    /** @throws CliException if the group can neither commit offsets nor take jobs in the topic */
    public static void requireGroup(Admin admin, String group, String topic) {
        describe(admin, topic, group)
                .flatMap(DescribeReadOnlyCall.Result::groupRefusal)
                .ifPresent(reason -> {
                    throw CliException.failed(reason);
                });
    }

    public static boolean isReadOnly(Admin admin, String topic) {
        return describe(admin, topic, "")
                .filter(DescribeReadOnlyCall.Result::isReadOnly)
                .isPresent();
    }

    private static Optional<DescribeReadOnlyCall.Result> describe(Admin admin, String topic, String group) {
        return AdminCommand.operations(admin)
                .find(DescribeReadOnlyCall.TYPE, new DescribeReadOnlyCall.Request(topic, group));
    }
}
