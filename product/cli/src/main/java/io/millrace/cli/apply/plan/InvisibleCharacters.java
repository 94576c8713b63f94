package io.millrace.cli.apply.plan;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;

/** Finds the characters that make a new name differ from the one that its author sees. Text from a web page or a chat often has them. */
final class InvisibleCharacters {
    /** Some scripts need joiners between their letters. */
    private static final Pattern INVISIBLE =
            Pattern.compile("^ | $|[\\p{Cc}\\p{Cf}\\p{Z}&&[^ \\x{200C}\\x{200D}]]|(?<!\\P{ASCII})[\\x{200C}\\x{200D}]");

    private InvisibleCharacters() {}

    static Optional<String> problem(ResourceId id, ChangeRequest request) {
        return names(id, request)
                .flatMap(name -> {
                    Matcher found = INVISIBLE.matcher(name);
                    return found.find() ? Stream.of(describe(name, found.start())) : Stream.empty();
                })
                .findFirst();
    }

    private static Stream<String> names(ResourceId id, ChangeRequest request) {
        return switch (request) {
            case ChangeRequest.AddAcl(AclBinding acl) ->
                Stream.concat(
                        Stream.of(acl.entry().principal().split(":", 2)),
                        Stream.of(acl.pattern().name(), acl.entry().host()));
            case ChangeRequest.AddMember(String user) -> Stream.of(id.name(), user);
            case ChangeRequest.ConfigureQuota quota ->
                quota.entity().entries().values().stream().flatMap(Stream::ofNullable);
            default -> Stream.of(id.name());
        };
    }

    private static String describe(String name, int index) {
        int character = name.codePointAt(index);
        return "'%s' has the invisible character U+%04X (%s) at position %d, so it is another name than it seems. Type the name again."
                .formatted(name, character, Character.getName(character), index + 1);
    }
}
