package io.millrace.cli.migration;

import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.cli.command.CliException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of {@code standby create} that leaves groups out of the link. */
final class OwnGroupsOption {
    @Option(
            names = "--exclude-group",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Do not copy the offsets and settings of these groups. Only they can commit offsets of copied topics in this cluster. * stands for any characters.")
    List<String> given = new ArrayList<>();

    /** Returns empty if the option is omitted, so that the link keeps its patterns. */
    Optional<List<String>> patterns(Primary own) {
        List<String> patterns = given.stream().filter(name -> !name.isEmpty()).toList();
        if (!patterns.isEmpty() && own.standing().isEmpty()) {
            throw CliException.failed(
                    "--exclude-group needs feature level 12. Below it, all groups can commit in a standby. See 'millrace cluster upgrade'.");
        }
        return given.isEmpty() ? Optional.empty() : Optional.of(patterns);
    }
}
