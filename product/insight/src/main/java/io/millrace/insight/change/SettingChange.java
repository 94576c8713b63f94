package io.millrace.insight.change;

import io.millrace.api.admin.DescribeLoginCall;
import io.millrace.api.admin.UserGroupsReport;
import io.millrace.metadata.config.KeysWithoutEffect;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.acl.Principals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * A change of the settings of a topic, a group, one broker or all brokers.
 *
 * @param set new values, which have no units
 * @param reset keys that return to their defaults
 */
public record SettingChange(ConfigResource resource, Map<String, String> set, List<String> reset) {
    /** @throws InvalidChangeException for an invalid time or size */
    public static SettingChange parse(ConfigResource resource, Map<String, String> entered, List<String> reset) {
        return new SettingChange(resource, SettingUnits.resolve(entered), reset);
    }

    public static String shown(String key, String value) {
        return StaticConfig.isSecret(key) ? "(hidden)" : value;
    }

    public boolean isEmpty() {
        return set.isEmpty() && reset.isEmpty();
    }

    /** Names the resource in a sentence. */
    public String target() {
        return target(resource);
    }

    public static String target(ConfigResource resource) {
        return switch (resource.type()) {
            case TOPIC -> "topic " + resource.name();
            case GROUP -> "group " + resource.name();
            default -> resource.isDefault() ? "all brokers" : "broker " + resource.name();
        };
    }

    /** Whether the change can lose records or take access away. It reads nothing, so that a script needs no further permission. */
    public boolean needsQuestion() {
        return changesSuperUsers() || keys().anyMatch(key -> ConfigRemovals.canLoseRecords(key, after(key)));
    }

    /** Returns the text of the question, with a line for each key after the given lines. */
    public String describe(ChangeFacts facts, String... firstLines) {
        Map<String, String> present = facts.config(resource);
        return Stream.concat(Stream.of(firstLines), keys().map(key -> line(key, present)))
                .collect(Collectors.joining("\n  ", "This changes " + target() + ":\n  ", ""));
    }

    private String line(String key, Map<String, String> present) {
        Optional<String> before = Optional.ofNullable(present.get(key));
        String values = key + ": " + shown(key, before.orElse(present.isEmpty() ? "unknown" : "(none)")) + " -> "
                + after(key).map(value -> shown(key, value)).orElse("default");
        // The unit shows that 30 means milliseconds, and not days.
        Optional<String> time = after(key)
                .filter(value -> !SettingText.readable(key, value).equals(value))
                .map(value -> ", which is " + SettingText.readable(key, value)
                        + before.map(old -> " instead of "
                                        + (old.equals("-1") ? "no limit" : SettingText.readable(key, old)))
                                .orElse(""));
        return values
                + time.orElse("")
                + ConfigRemovals.ofAnyKey(key, before, after(key))
                        .map(loss -> ". This can lose " + loss + '.')
                        .orElse("");
    }

    /**
     * Refuses a change of {@code super.users} that takes full access from its own author. Brokers only insist that some super user can
     * log in, whose password the author may not have.
     *
     * @throws InvalidChangeException with a value that keeps the access
     */
    public void requireOwnAccess(ChangeFacts facts) {
        if (!changesSuperUsers()) {
            return;
        }
        Optional<DescribeLoginCall.Login> login = facts.operations()
                .find(DescribeLoginCall.TYPE, new OperationType.Empty())
                .filter(DescribeLoginCall.Login::isUnrestricted);
        if (login.isEmpty()) {
            return; // the broker refuses the change
        }
        Set<String> remaining = superUsersAfter(facts);
        List<String> inactive = UserGroupsReport.of(facts.operations()).inactive();
        String user = login.get().principal();
        boolean staysSuperUser = remaining.contains(user)
                || login.get().groups().stream()
                        .anyMatch(group -> !inactive.contains(group) && remaining.contains("Group:" + group));
        // Without any super user, the cluster stays open to all, or the broker refuses the change.
        if (!staysSuperUser && !remaining.isEmpty()) {
            throw new InvalidChangeException(
                    "This would take full access from " + user + ", as whom you are logged in. Set "
                            + BrokerAclKeys.SUPER_USERS + '='
                            + proposal(user)
                            + " instead. To give up the access, remove " + user + " as another super user.");
        }
    }

    /** Returns the new value with a user added. A comma is a part of a name, so one between two principals was meant as a semicolon. */
    private String proposal(String user) {
        String entered = after(BrokerAclKeys.SUPER_USERS).orElse("").replaceAll(",\\s*(?=User:|Group:)", ";");
        if (principals(entered).anyMatch(user::equals)) {
            return entered;
        }
        return entered.isBlank() ? user : entered.strip() + ';' + user;
    }

    /** The sources add up. A value of one broker does not count for a change of all, because the others may lack it. */
    private Set<String> superUsersAfter(ChangeFacts facts) {
        Map<ConfigSource, String> sources = facts.sources(resource, BrokerAclKeys.SUPER_USERS);
        return Stream.of(
                        sources.getOrDefault(ConfigSource.STATIC_BROKER_CONFIG, ""),
                        resource.isDefault()
                                ? ""
                                : sources.getOrDefault(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG, ""),
                        set.getOrDefault(BrokerAclKeys.SUPER_USERS, ""))
                .flatMap(SettingChange::principals)
                .collect(Collectors.toSet());
    }

    private static Stream<String> principals(String list) {
        try {
            return Principals.parseList(list).stream().map(KafkaPrincipal::toString);
        } catch (IllegalArgumentException e) {
            throw new InvalidChangeException(BrokerAclKeys.SUPER_USERS + ": " + e.getMessage() + '.', e);
        }
    }

    /** Names what brokers accept, although it has no effect. */
    public List<String> warnings(ChangeFacts facts) {
        if (resource.type() == ConfigResource.Type.TOPIC) {
            return KeysWithoutEffect.warning(KeysWithoutEffect.among(resource.type(), set.keySet())).stream()
                    .toList();
        }
        return principals(changesSuperUsers() ? set.getOrDefault(BrokerAclKeys.SUPER_USERS, "") : "")
                .sorted()
                .flatMap(principal ->
                        Principals.warning(
                                principal,
                                group -> UserGroupsReport.of(facts.operations())
                                        .warnings()
                                        .apply(group))
                                .stream())
                .toList();
    }

    private boolean changesSuperUsers() {
        return resource.type() == ConfigResource.Type.BROKER && keys().anyMatch(BrokerAclKeys.SUPER_USERS::equals);
    }

    private Stream<String> keys() {
        return Stream.concat(set.keySet().stream(), reset.stream());
    }

    private Optional<String> after(String key) {
        return Optional.ofNullable(set.get(key));
    }
}
