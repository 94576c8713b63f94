package io.millrace.insight.change;

import io.millrace.security.acl.InvisibleCharacters;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Finds the reason why a new name would not mean what its author thinks. Existing names stay usable, so callers skip them. Pure. */
public final class NewNames {
    private static final Pattern PRINCIPAL_TYPE = Pattern.compile("(?is)(user|group):.*");

    private NewNames() {}

    /** For a user that gets a password. */
    public static Optional<String> userRefusal(String name) {
        return memberRefusal(name)
                .or(() -> StandardCharsets.US_ASCII.newEncoder().canEncode(name)
                        ? Optional.empty()
                        : Optional.of("Invalid user name '" + name + "': SCRAM supports only ASCII characters."));
    }

    /** For a user in a group or a quota, who may also log in with a certificate or a token. */
    public static Optional<String> memberRefusal(String name) {
        return plainRefusal(name)
                .or(() -> PRINCIPAL_TYPE.matcher(name).matches()
                        ? Optional.of(
                                "'" + name
                                        + "' is a principal, and not the name of a user. Write a user without a type, such as ann.")
                        : Optional.empty());
    }

    /** For a subject, a connector or a client id. */
    public static Optional<String> plainRefusal(String name) {
        return InvisibleCharacters.problem(name)
                .or(() -> name.endsWith("*")
                        ? Optional.of("The asterisk in '" + name
                                + "' is no wildcard here, but a part of the name. Write the whole name.")
                        : Optional.empty());
    }

    /** @param entity names by their type; null for a default */
    public static Optional<String> quotaRefusal(Map<String, ? extends @Nullable String> entity) {
        return entity.entrySet().stream()
                .flatMap(part -> Optional.<String>ofNullable(part.getValue())
                        .flatMap(name ->
                                part.getKey().equals(ClientQuotaEntity.USER) ? memberRefusal(name) : plainRefusal(name))
                        .stream())
                .findFirst();
    }
}
