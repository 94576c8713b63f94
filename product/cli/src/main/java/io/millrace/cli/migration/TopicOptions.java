package io.millrace.cli.migration;

import io.millrace.migration.cluster.TopicSelection;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that choose topics. */
final class TopicOptions {
    @Option(
            names = "--topic",
            paramLabel = "NAME",
            split = ",",
            description = "Only these topics. * stands for any characters. Default: all but the internal ones.")
    List<String> included = new ArrayList<>();

    @Option(names = "--exclude", paramLabel = "NAME", split = ",", description = "Leave these topics out.")
    List<String> excluded = new ArrayList<>();

    TopicSelection selection() {
        return new TopicSelection(included, excluded);
    }
}
