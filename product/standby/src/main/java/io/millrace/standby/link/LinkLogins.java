package io.millrace.standby.link;

import com.google.common.base.Throwables;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.records.ClusterLogs;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests the logins of a link on new connections, because open ones outlast a change of the password. */
public final class LinkLogins {
    private static final Logger LOG = LoggerFactory.getLogger(LinkLogins.class);

    public static final String STANDBY = "The standby";

    /** Follows a refusal. */
    public static final String ADVICE =
            " To give the link its present logins, run 'millrace standby create --from HOST:PORT --from-config FILE' on the cluster that is to be the standby.";

    /** Less than the default timeout of a command. */
    private static final int TIMEOUT_MS = 5_000;

    private LinkLogins() {}

    public static String otherCluster(StandbyLink link) {
        return "The other cluster at " + link.primaryAddress();
    }

    /** Returns sentences if one of the two clusters refuses the login of a running link, or else empty text. Blocks. */
    public static String test(ClusterImage image, StandbyLink link) {
        return refusalIfSecured(otherCluster(link), link.primary())
                .or(() -> refusalIfSecured(STANDBY, LinkSettings.own(image, link)))
                .map(refusal -> refusal + " The copy ends when its open connections do." + ADVICE)
                .orElse("");
    }

    private static Optional<String> refusalIfSecured(String cluster, Map<String, String> settings) {
        return StandbyLink.isSecured(settings) ? refusal(cluster, settings) : Optional.empty();
    }

    /**
     * Returns a sentence if the cluster refuses the login. A broker that is down or slow says nothing about the login, so that is no refusal. Blocks.
     *
     * @param cluster begins the sentence
     */
    public static Optional<String> refusal(String cluster, Map<String, String> settings) {
        try (ClusterLogs connected = LinkSettings.connect(settings, TIMEOUT_MS)) {
            var _ = connected.admin().find(DescribePrimaryCall.TYPE, new DescribePrimaryCall.Request(false, "", false));
            return Optional.empty();
        } catch (KafkaException e) {
            LOG.debug("A test of the link's login has failed", e);
            return refusal(cluster, settings, e);
        }
    }

    /** The same for a request that has failed, and that needs a permission on the cluster. */
    public static Optional<String> refusal(String cluster, Map<String, String> settings, Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .filter(cause -> cause instanceof AuthenticationException || cause instanceof AuthorizationException)
                .findFirst()
                .map(cause -> cluster + " refuses the login that the link has for it"
                        + StandbyLink.user(settings)
                                .map(user -> ", that of " + user)
                                .orElse("") + ": "
                        + String.valueOf(cause.getMessage()).replaceFirst("\\.?\\s*$", "."));
    }
}
