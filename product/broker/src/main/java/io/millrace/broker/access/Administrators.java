package io.millrace.broker.access;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.command.SuperGroupsInFiles;
import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.security.acl.Principals;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.pcollections.HashTreePMap;

/**
 * Finds changes that take the last super user who can log in away from a broker. Assumes that the other brokers have the listeners and
 * the configuration file of this one. Pure.
 *
 * @param file the super users of the configuration file
 */
public record Administrators(Set<KafkaPrincipal> file, List<ListenerLogins> listeners) {
    /** Returns why a change of {@code super.users} is refused; empty if it is allowed. */
    Optional<String> lockoutByConfig(ClusterImage before, ClusterImage after) {
        return before.brokers().keySet().stream()
                .sorted()
                .filter(broker -> hasAdministrator(before, broker) && !hasAdministrator(after, broker))
                .findFirst()
                .map(broker -> superUsers(file, after, broker).isEmpty()
                        ? "This change would leave broker " + broker
                                + " without a super user, and nobody could add one."
                                + " Keep " + BrokerAclKeys.SUPER_USERS + current(before, broker) + " for all brokers."
                                + " AlterConfigs removes each setting that it does not name: name it, or use"
                                + " IncrementalAlterConfigs."
                        : "This change would lock everybody out of broker " + broker + ": none of the super users "
                                + text(superUsers(file, after, broker))
                                + " can log in at its listeners. Create the user first,"
                                + " or keep a user that can log in in " + BrokerAclKeys.SUPER_USERS + '.');
    }

    /** Returns why a change of groups is refused; empty if it is allowed. */
    Optional<String> lockoutByGroups(ClusterImage before, ClusterImage after) {
        return lockoutByConfig(before, after)
                .map(
                        _ ->
                                "This change would take the last super user that can log in out of its group. Add another one first.");
    }

    /** The groups in {@code super.users} of any broker, also inactive ones. */
    public Set<String> superGroups(ClusterImage image) {
        Stream<String> named = image.brokers().keySet().stream()
                .flatMap(broker -> superUsers(file, image, broker).stream())
                .flatMap(principal -> UserGroups.name(principal.toString()).stream());
        return Stream.concat(named, SuperGroupsInFiles.in(image).stream()).collect(Collectors.toSet());
    }

    /** Whether a listener takes groups from tokens. */
    public boolean readsTokenGroups() {
        return listeners.stream().anyMatch(ListenerLogins::readsGroups);
    }

    private String current(ClusterImage image, int broker) {
        Set<KafkaPrincipal> superUsers = superUsers(file, image, broker);
        return superUsers.isEmpty() ? "" : '=' + text(superUsers);
    }

    /**
     * Returns why a user's password cannot be deleted; empty if it can. Tools delete a user one mechanism at a time, so the first one
     * counts as all. The very last user may go: the next start creates {@code admin} again.
     */
    Optional<String> lockoutByDeletion(ClusterImage image, String user) {
        if (!image.users().containsKey(user) || image.users().size() == 1) {
            return Optional.empty();
        }
        Predicate<String> remains = name -> name.equals(user)
                ? listeners.stream().anyMatch(listener -> listener.admits(name, Set.of()))
                : canLogIn(image, name);
        boolean locksOut = image.brokers().keySet().stream()
                .anyMatch(broker -> hasSuperUser(image, broker, name -> canLogIn(image, name))
                        && !hasSuperUser(image, broker, remains)
                        && !hasSuperUserByToken(image, broker));
        return locksOut
                ? Optional.of("User:" + user + " is the last super user that can log in. Add another one to "
                        + BrokerAclKeys.SUPER_USERS + " first.")
                : Optional.empty();
    }

    boolean isSuperUser(ClusterImage image, String user) {
        return image.brokers().keySet().stream().anyMatch(broker -> hasSuperUser(image, broker, user::equals));
    }

    /** Until the cluster has a super user or an ACL, every client is one. */
    private boolean hasAdministrator(ClusterImage image, int broker) {
        return (!image.access().enforced() && superUsers(file, image, broker).isEmpty())
                || hasSuperUser(image, broker, name -> canLogIn(image, name))
                || hasSuperUserByToken(image, broker);
    }

    private boolean hasSuperUserByToken(ClusterImage image, int broker) {
        return readsTokenGroups() && !activeSuperGroups(image, broker).isEmpty();
    }

    private Set<String> activeSuperGroups(ClusterImage image, int broker) {
        return superUsers(file, image, broker).stream()
                .flatMap(principal -> UserGroups.name(principal.toString()).stream())
                .filter(group -> !group.equals(UserGroups.ANY)
                        && !image.access().groups().inactive().contains(group))
                .collect(Collectors.toSet());
    }

    private boolean hasSuperUser(ClusterImage image, int broker, Predicate<String> name) {
        Set<String> groups = activeSuperGroups(image, broker);
        Stream<String> members = image.access().groups().byUser().entrySet().stream()
                .filter(user -> groups.stream().anyMatch(user.getValue()::contains))
                .map(Map.Entry::getKey);
        Stream<String> named = superUsers(file, image, broker).stream()
                .filter(principal -> principal.getPrincipalType().equals(KafkaPrincipal.USER_TYPE))
                .map(KafkaPrincipal::getName);
        return Stream.concat(named, members).anyMatch(name);
    }

    private boolean canLogIn(ClusterImage image, String user) {
        Set<ScramMechanism> passwords =
                image.users().getOrDefault(user, HashTreePMap.empty()).keySet();
        boolean mayBeExternal = !user.equals(KafkaPrincipal.ANONYMOUS.getName());
        return listeners.stream()
                .anyMatch(listener ->
                        listener.admits(user, passwords) || (mayBeExternal && listener.admitsExternalUsers()));
    }

    /** Those of the configuration file and those that were set later, so that a client cannot remove the operator's. */
    public static Set<KafkaPrincipal> superUsers(Set<KafkaPrincipal> file, ClusterImage image, int broker) {
        Set<KafkaPrincipal> superUsers = new HashSet<>(file);
        for (String name : List.of("", Integer.toString(broker))) {
            superUsers.addAll(Principals.parseList(image.configs(new ConfigResource(ConfigResource.Type.BROKER, name))
                    .getOrDefault(BrokerAclKeys.SUPER_USERS, "")));
        }
        return superUsers;
    }

    private static String text(Set<KafkaPrincipal> principals) {
        return principals.stream().map(KafkaPrincipal::toString).sorted().collect(Collectors.joining(";"));
    }
}
