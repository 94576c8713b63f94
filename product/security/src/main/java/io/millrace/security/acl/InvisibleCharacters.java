package io.millrace.security.acl;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;

/** Finds the characters that make a new name differ from the one that its author sees. Text from a web page or a chat often has them. */
public final class InvisibleCharacters {
    /** Some scripts need joiners between their letters. */
    private static final Pattern INVISIBLE =
            Pattern.compile("^ | $|[\\p{Cc}\\p{Cf}\\p{Z}&&[^ \\x{200C}\\x{200D}]]|(?<!\\P{ASCII})[\\x{200C}\\x{200D}]");

    private InvisibleCharacters() {}

    /** Returns the reason to refuse the first name that has such a character. */
    public static Optional<String> problem(Stream<String> names) {
        return names.flatMap(name -> {
                    Matcher found = INVISIBLE.matcher(name);
                    return found.find() ? Stream.of(describe(name, found.start())) : Stream.empty();
                })
                .findFirst();
    }

    public static Optional<String> problem(String name) {
        return problem(Stream.of(name));
    }

    static Optional<String> problem(AclBinding acl) {
        return problem(Stream.concat(
                Stream.of(acl.entry().principal().split(":", 2)),
                Stream.of(acl.pattern().name(), acl.entry().host())));
    }

    private static String describe(String name, int index) {
        int character = name.codePointAt(index);
        return "'%s' has the invisible character U+%04X (%s) at position %d, so it is another name than it seems. Type the name again."
                .formatted(name, character, Character.getName(character), index + 1);
    }
}
