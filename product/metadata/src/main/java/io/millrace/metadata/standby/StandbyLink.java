package io.millrace.metadata.standby;

import io.millrace.protocol.ConnectTopics;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.Wildcards;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.SaslConfigs;

/**
 * Makes this cluster the standby of another. The component names are stored.
 *
 * @param primary the settings of a client for the primary, and {@code own} those for this cluster. A planned switch exchanges them
 * @param included patterns of topics; empty for the whole cluster
 * @param ownGroups patterns of the groups that are not copied, so that each cluster has its own offsets and settings for them. Absent if the link is from
 *     before feature level 12. A standby then deletes no group, because it may have readers that the operator has yet to name
 * @param keepMs the delay before a loss of records on the primary is copied
 * @param rewinds whether records that the primary lacks may be truncated
 */
public record StandbyLink(
        String primaryId,
        Map<String, String> primary,
        Map<String, String> own,
        List<String> included,
        List<String> excluded,
        Optional<List<String>> ownGroups,
        long keepMs,
        boolean rewinds,
        Phase phase)
        implements RecordJson.OmitsEmptyOptionals {
    /** The group in whose offsets a standby stores its last cut. */
    public static final String SAVED_CUT_GROUP = "__millrace_standby";

    private static final Pattern USER = Pattern.compile("\\susername\\s*=\\s*(?:\"([^\"]*)\"|'([^']*)'|([^\\s;]+))");

    /** In their order. A promotion goes through SWITCHING and STOPPED, or through FORCED. */
    public enum Phase {
        FOLLOWING,

        /** The primary is made to refuse records, and this cluster copies the rest. */
        SWITCHING,

        /** The copy is complete, and has stopped. The primary is asked to hand over its role. */
        STOPPED,

        /** The copy has stopped, perhaps within transactions. */
        FORCED,

        /** The topics take records, and the primary's open transactions are being aborted. */
        PROMOTED
    }

    public static StandbyLink parse(String json) {
        return RecordJson.read(StandbyLink.class, json);
    }

    public StandbyLink in(Phase next) {
        return new StandbyLink(primaryId, primary, own, included, excluded, ownGroups, keepMs, rewinds, next);
    }

    /** Returns this link with other settings of the two clients. */
    public StandbyLink between(Map<String, String> newPrimary, Map<String, String> newOwn) {
        return new StandbyLink(primaryId, newPrimary, newOwn, included, excluded, ownGroups, keepMs, rewinds, phase);
    }

    public StandbyLink withPatterns(List<String> newIncluded, List<String> newExcluded) {
        return new StandbyLink(primaryId, primary, own, newIncluded, newExcluded, ownGroups, keepMs, rewinds, phase);
    }

    /** Returns the link that the primary gets in a planned switch. */
    public StandbyLink reversed(String ownId, Map<String, String> presentOwn) {
        return new StandbyLink(
                ownId, presentOwn, primary, included, excluded, ownGroups, keepMs, false, Phase.FOLLOWING);
    }

    /** Returns the test for the names of the topics that the patterns choose. */
    public Predicate<String> selection() {
        return selection(included, excluded);
    }

    /** Whether the link leaves a group out. */
    public boolean isOwnGroup(String group) {
        return group.equals(SAVED_CUT_GROUP)
                || ownGroups.orElse(List.of()).stream()
                        .anyMatch(pattern -> Wildcards.matcher(pattern).test(group));
    }

    /** Whether these are the settings of a group that the link leaves out. */
    public boolean isOfOwnGroup(ConfigResource settings) {
        return settings.type() == ConfigResource.Type.GROUP && isOwnGroup(settings.name());
    }

    public boolean hasAllTopics() {
        return included.isEmpty() && excluded.isEmpty();
    }

    public static Predicate<String> selection(List<String> included, List<String> excluded) {
        return Wildcards.selector(included, excluded).and(name -> !ConnectTopics.isTransient(name));
    }

    /** Returns the user in the settings of a client. Empty without a password login. */
    public static Optional<String> user(Map<String, String> settings) {
        return USER.matcher(settings.getOrDefault(SaslConfigs.SASL_JAAS_CONFIG, ""))
                .results()
                .findFirst()
                .flatMap(found -> Stream.of(found.group(1), found.group(2), found.group(3))
                        .filter(Objects::nonNull)
                        .findFirst());
    }

    /** Whether the settings of a client have TLS or a login. */
    public static boolean isSecured(Map<String, String> settings) {
        return !settings.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "PLAINTEXT")
                .equals("PLAINTEXT");
    }

    /** Returns the users with which the link logs in. Each cluster keeps its own passwords for them. */
    public Set<String> users() {
        return Stream.of(own, primary)
                .flatMap(settings -> user(settings).stream())
                .collect(Collectors.toSet());
    }

    public boolean copies() {
        return phase == Phase.FOLLOWING || phase == Phase.SWITCHING;
    }

    public String primaryAddress() {
        return primary.getOrDefault(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, "");
    }

    /** Leaves out the logins. */
    @Override
    public String toString() {
        return "standby of " + primaryId + " at " + primaryAddress() + ", " + phase;
    }
}
