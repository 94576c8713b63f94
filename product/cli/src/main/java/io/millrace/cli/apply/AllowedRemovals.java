package io.millrace.cli.apply;

import io.millrace.cli.apply.plan.Change;
import io.millrace.cli.apply.plan.ChangeRequest;
import io.millrace.cli.apply.plan.Plan;
import io.millrace.cli.apply.plan.Section;
import io.millrace.cli.command.CliException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** The kinds of removals that {@code --allow-removal} names: the sections, and the settings and partitions of topics apart from their deletion. */
record AllowedRemovals(Set<String> kinds) {
    private static final String TOPIC_CONFIGS = "topicConfigs";
    private static final String PARTITIONS = "partitions";
    private static final List<String> KINDS = Stream.concat(
                    Stream.of(Section.values()).map(Section::field), Stream.of(TOPIC_CONFIGS, PARTITIONS))
            .toList();

    /** @param values those of the option. Empty text, as from a variable that is not set, allows nothing */
    static AllowedRemovals parse(List<String> values) {
        return new AllowedRemovals(values.stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .map(String::strip)
                .filter(word -> !word.isEmpty() && !word.equalsIgnoreCase("false"))
                .flatMap(word -> word.equalsIgnoreCase("true") ? KINDS.stream() : Stream.of(requireKind(word)))
                .collect(Collectors.toSet()));
    }

    private static String requireKind(String word) {
        return KINDS.stream()
                .filter(word.replaceAll("[-_]", "")::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> CliException.usage("--allow-removal has no kind '" + word + "'. Write some of: "
                        + String.join(", ", KINDS) + '.'));
    }

    /** Explains what the option lacks for a plan. */
    Optional<String> refusal(Plan plan) {
        List<String> refused = plan.removals().stream()
                .map(AllowedRemovals::kind)
                .filter(kind -> !kinds.contains(kind))
                .toList();
        return refused.isEmpty()
                ? Optional.empty()
                : Optional.of("Changes that remove data or access: " + refused.size()
                        + ". If they are intended, add --allow-removal="
                        + refused.stream().distinct().collect(Collectors.joining(",")) + '.');
    }

    private static String kind(Change change) {
        return switch (change.request()) {
            case ChangeRequest.ConfigureTopic _ -> TOPIC_CONFIGS;
            case ChangeRequest.AddPartitions _ -> PARTITIONS;
            default -> change.id().section().field();
        };
    }

    /** Takes a value only after an equals sign, because a file can follow the plain option. */
    static final class AttachedValue implements IParameterPreprocessor {
        @Override
        public boolean preprocess(Stack<String> args, CommandSpec command, ArgSpec option, Map<String, Object> info) {
            if (!"=".equals(info.get("separator"))) {
                args.push("true");
            }
            return false;
        }
    }
}
