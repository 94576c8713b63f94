package io.millrace.broker.access;

import io.millrace.broker.audit.AuditLog;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.state.DeadLetterLogin;
import io.millrace.protocol.ForwardedUser;
import io.millrace.protocol.TokenPrincipal;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import io.millrace.system.UntrustedText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The user that has directed the dead letters of a share group. The broker writes a letter only while that user could copy the record
 * itself.
 */
public final class DeadLetterUser {
    private final Authorizer authorizer;
    private final ForwardedUser user;
    private final boolean isUnknown;

    private DeadLetterUser(Authorizer authorizer, DeadLetterLogin login) {
        this.authorizer = authorizer;
        this.user = ForwardedUser.parse(login.user(), login.claims());
        this.isUnknown = login.equals(DeadLetterLogin.UNKNOWN);
    }

    /** Empty if a super user has directed the letters. */
    public static Optional<DeadLetterUser> of(ClusterImage image, String group, Authorizer authorizer) {
        return image.state()
                .get(StateParts.DEAD_LETTER_USERS, group)
                .map(login -> new DeadLetterUser(authorizer, login));
    }

    /** Returns the command for a client's change of a configuration. It records the client if the change directs dead letters. */
    public static ChangeConfigs recorded(ClusterImage image, ConfigChange change, ClientAccess client) {
        if (change.resource().type() != ConfigResource.Type.GROUP) {
            return new ChangeConfigs(List.of(change));
        }
        Map<String, String> before = image.configs(change.resource());
        Map<String, String> after =
                image.configs(change.resource()).minusAll(change.remove()).plusAll(change.set());
        String topic = topic(after);
        boolean isNamed = change.set().containsKey(GroupConfigs.DEAD_LETTER_TOPIC) || copies(change.set());
        boolean isChanged = !topic.equals(topic(before)) || (copies(after) && !copies(before));
        // Tools send all values again. That makes a user responsible only if it could have set them.
        boolean takesOver = isNamed
                && client.allows(
                        AclOperation.READ, ResourceType.GROUP, change.resource().name())
                && client.allows(AclOperation.WRITE, ResourceType.TOPIC, topic);
        if (!isChanged && !takesOver) {
            return new ChangeConfigs(List.of(change));
        }
        ForwardedUser user = client.withClientId("dead-letters").forwarded();
        Optional<DeadLetterLogin> login = topic.isEmpty() || user == null || client.isUnrestricted()
                ? Optional.empty()
                : Optional.of(new DeadLetterLogin(user.text(), user.claims()));
        return new ChangeConfigs(
                List.of(change),
                List.of(StateParts.DEAD_LETTER_USERS.change(change.resource().name(), login)));
    }

    private static String topic(Map<String, String> values) {
        return values.getOrDefault(GroupConfigs.DEAD_LETTER_TOPIC, "").strip();
    }

    private static boolean copies(Map<String, String> values) {
        return Boolean.parseBoolean(
                values.getOrDefault(GroupConfigs.DEAD_LETTER_COPY, "").strip());
    }

    public ClientAccess access() {
        return access(user.principal());
    }

    private ClientAccess access(KafkaPrincipal login) {
        return new ClientAccess(authorizer, login, user.address().getHostAddress()).withClientId(user.clientId());
    }

    /**
     * Returns what the user lacks, and the next step; empty if it may write the letters. The audit log has the refusal.
     *
     * <p>The broker never learns that the user has left a group of its token. So those groups count only if they suffice without the user's
     * own ACLs: the letters then stay among what every member could do.
     *
     * @param createsTopic whether the dead-letter topic has to be created
     */
    public Optional<String> refusal(String group, String source, String topic, boolean createsTopic) {
        if (isUnknown && !access().isUnrestricted()) {
            AuditLog.deniedDeadLetters(access(), source, topic);
            return Optional.of(
                    "An older version has not stored who set the dead-letter topic, so the broker cannot check"
                            + " that user's permissions. Confirm the topic as a user that may read the jobs and write to it: "
                            + "millrace config set --group " + UntrustedText.shellWord(group) + ' '
                            + GroupConfigs.DEAD_LETTER_TOPIC + '=' + topic);
        }
        Predicate<ClientAccess> suffices = access -> access.allows(AclOperation.READ, ResourceType.GROUP, group)
                && access.allows(AclOperation.READ, ResourceType.TOPIC, source)
                && access.allows(AclOperation.WRITE, ResourceType.TOPIC, topic)
                && (!createsTopic
                        || access.allowsOnCluster(AclOperation.CREATE)
                        || access.allows(AclOperation.CREATE, ResourceType.TOPIC, topic));
        var anyMember = TokenPrincipal.anyMemberOf(TokenPrincipal.groups(user.principal()));
        if (suffices.test(access())
                && (suffices.test(access(TokenPrincipal.plain(user.principal())))
                        || suffices.test(access(anyMember)))) {
            return Optional.empty();
        }
        AuditLog.deniedDeadLetters(access(), source, topic);
        return Optional.of(user.principal()
                + " has set the dead-letter topic, and needs READ on the group and on its topics, and "
                + (createsTopic ? "CREATE and " : "") + "WRITE on " + topic
                + ". Add the ACLs, or set " + GroupConfigs.DEAD_LETTER_TOPIC + " again as a user that has them.");
    }
}
