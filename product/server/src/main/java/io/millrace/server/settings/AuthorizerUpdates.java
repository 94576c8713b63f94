package io.millrace.server.settings;

import io.millrace.broker.access.Administrators;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.command.AgreedBrokerKey;
import io.millrace.security.acl.Authorizer;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the authorizer of a broker up to date with the ACLs, groups and super users in the cluster metadata. Super users are those of the
 * configuration file and those that were set later, so that a change by a client cannot remove the operator's.
 *
 * <p>Called on the metadata log's thread. Indexing many ACLs takes a while, so this happens on another thread, except for the first time.
 */
public final class AuthorizerUpdates implements MetadataLog.ImageListener {
    private final Authorizer authorizer;
    private final AclSettings file;
    private final int brokerId;
    private final boolean plaintextBrokers;
    private final Executor blocking;
    /** The image to index next; null if there is none. */
    private final AtomicReference<@Nullable ClusterImage> changed = new AtomicReference<>();

    private boolean initialized;

    /**
     * @param file settings of the configuration file
     * @param plaintextBrokers whether the brokers of the cluster connect to each other without TLS
     */
    public AuthorizerUpdates(
            Authorizer authorizer, AclSettings file, int brokerId, boolean plaintextBrokers, Executor blocking) {
        this.authorizer = authorizer;
        this.file = file;
        this.brokerId = brokerId;
        this.plaintextBrokers = plaintextBrokers;
        this.blocking = blocking;
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (!initialized
                || delta.hasBrokerConfigs()
                || delta.has(StateParts.BROKER_KEY)
                || !delta.brokers().isEmpty()) {
            authorizer.configure(new Authorizer.Settings(
                    Administrators.superUsers(file.superUsers(), after, brokerId),
                    file.allowIfNoAclFound(),
                    plaintextBrokers
                            && after.brokers().size() > 1
                            && AgreedBrokerKey.in(after).isEmpty()));
        }
        if (!initialized) {
            authorizer.update(after);
        } else if (changesAccess(before, after) && changed.getAndSet(after) == null) {
            authorizer.updateLater(this::update, blocking);
        }
        initialized = true;
    }

    private static boolean changesAccess(ClusterImage before, ClusterImage after) {
        return before.access().enforced() != after.access().enforced()
                || !before.access().acls().equals(after.access().acls())
                || !before.access().groups().equals(after.access().groups());
    }

    /** One thread at a time, or an older state could replace a newer one. */
    private synchronized void update() {
        ClusterImage latest = changed.getAndSet(null);
        if (latest != null) {
            authorizer.update(latest);
        }
    }
}
