package io.millrace.metadata.standby;

import io.millrace.protocol.ConnectTopics;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.Wildcards;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.CommonClientConfigs;

/**
 * Makes this cluster the standby of another. The component names are stored.
 *
 * @param primary the settings of a client for the primary, and {@code own} those for this cluster. A planned switch exchanges them
 * @param included patterns of topics; empty for the whole cluster
 * @param keepMs the delay before a loss of records on the primary is copied
 * @param rewinds whether records that the primary lacks may be truncated
 */
public record StandbyLink(
        String primaryId,
        Map<String, String> primary,
        Map<String, String> own,
        List<String> included,
        List<String> excluded,
        long keepMs,
        boolean rewinds,
        Phase phase) {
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
        return new StandbyLink(primaryId, primary, own, included, excluded, keepMs, rewinds, next);
    }

    /** Returns the link that the primary gets in a planned switch. */
    public StandbyLink reversed(String ownId, Map<String, String> presentOwn) {
        return new StandbyLink(ownId, presentOwn, primary, included, excluded, keepMs, false, Phase.FOLLOWING);
    }

    /** Returns the test for the names of the topics that the patterns choose. */
    public Predicate<String> selection() {
        return selection(included, excluded);
    }

    public static Predicate<String> selection(List<String> included, List<String> excluded) {
        return Wildcards.selector(included, excluded).and(name -> !ConnectTopics.isTransient(name));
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
