package io.millrace.security.acl;

import io.millrace.metadata.access.UserGroups;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Reads principals in Kafka's notation, such as {@code User:ann}. */
public final class Principals {
    private Principals() {}

    /** @param text principals separated by semicolons, as in {@code super.users} */
    public static Set<KafkaPrincipal> parseList(String text) {
        return Arrays.stream(text.split(";", -1))
                .map(String::strip)
                .filter(principal -> !principal.isEmpty())
                .map(Principals::parse)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** @throws IllegalArgumentException if the text is not a type, a colon and a name */
    public static KafkaPrincipal parse(String text) {
        int colon = text.indexOf(':');
        if (colon <= 0) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a principal: write its type and its name, such as User:ann");
        }
        return new KafkaPrincipal(text.substring(0, colon), text.substring(colon + 1));
    }

    /** Explains why a principal does not stand for the clients that its author probably meant; empty for an ordinary one. */
    public static Optional<String> warning(String principal) {
        String user = KafkaPrincipal.USER_TYPE + ':';
        Optional<String> group = UserGroups.name(principal);
        if (group.isPresent()) {
            return group.filter(Principals::isPattern)
                    .map(name -> principal + " matches only a group whose name is exactly '" + name + "'.");
        }
        if (!principal.startsWith(user)) {
            return Optional.of(principal + " matches no client: the types of principals are User and Group.");
        }
        String name = principal.substring(user.length());
        boolean hasType = name.matches("(?i)(user|group):.*");
        // The subject of a certificate has commas too, but also equals signs.
        boolean isList = name.contains(",") && !name.contains("=");
        return hasType || isList || isPattern(name)
                ? Optional.of(principal + " matches only a user whose name is exactly '" + name
                        + "'. Name each user or a group instead.")
                : Optional.empty();
    }

    /** @param ofGroup explains why the group with a name matches nobody */
    public static Optional<String> warning(String principal, Function<String, Optional<String>> ofGroup) {
        return warning(principal).or(() -> UserGroups.name(principal).flatMap(ofGroup));
    }

    private static boolean isPattern(String name) {
        return name.length() > 1 && name.endsWith("*");
    }
}
