package io.millrace.server.settings;

import io.millrace.broker.access.Administrators;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.command.AgreedBrokerKey;
import io.millrace.security.BrokerKey;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores whether brokers without TLS need the key, because a starting broker has to decide that before it has the ACLs. Called on the
 * metadata log's thread; writes the file on another one.
 */
public final class BrokerKeyUpdates implements MetadataLog.ImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerKeyUpdates.class);

    private final BrokerKey key;
    private final AclSettings file;
    private final int brokerId;
    private final Executor blocking;
    private volatile boolean required;
    private boolean initialized;

    public BrokerKeyUpdates(BrokerKey key, AclSettings file, int brokerId, Executor blocking) {
        this.key = key;
        this.file = file;
        this.brokerId = brokerId;
        this.blocking = blocking;
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (initialized
                && !delta.hasBrokerConfigs()
                && !delta.has(StateParts.BROKER_KEY)
                && before.access().enforced() == after.access().enforced()) {
            return;
        }
        Set<KafkaPrincipal> superUsers = Administrators.superUsers(file.superUsers(), after, brokerId);
        boolean now = AgreedBrokerKey.in(after).isPresent()
                && (after.access().enforced() || !superUsers.isEmpty())
                && !superUsers.contains(KafkaPrincipal.ANONYMOUS);
        if (!initialized || now != required) {
            initialized = true;
            required = now;
            blocking.execute(this::store);
        }
    }

    private synchronized void store() {
        try {
            key.storeRequired(required);
        } catch (IOException e) {
            LOG.warn("Cannot store whether other brokers need the key while this broker starts. Check the disk", e);
        }
    }
}
