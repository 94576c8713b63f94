package io.millrace.broker.cluster;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.command.AgreedBrokerKey;
import io.millrace.security.BrokerKey;
import io.millrace.security.ClusterKey;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the brokers of a cluster agree on a {@link BrokerKey}. Each proposes its own when the cluster has a second broker,
 * and all use the one that the cluster metadata accepts. Called on the metadata log's thread; writes files on another one.
 */
final class BrokerKeyAgreement implements MetadataLog.ImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerKeyAgreement.class);

    private final BrokerKey key;
    private final MetadataLog metadata;
    private final AtomicBoolean proposing = new AtomicBoolean();

    BrokerKeyAgreement(BrokerKey key, MetadataLog metadata) {
        this.key = key;
        this.metadata = metadata;
    }

    /** Uses an agreed key at once: from now on, other brokers prove that they know it. */
    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (key.isAgreed()) {
            return;
        }
        Optional<String> agreed = AgreedBrokerKey.in(after);
        if (agreed.isPresent()) {
            key.agreeOn(ClusterKey.parse(agreed.get()));
            Thread.ofPlatform().daemon().name("broker-key").start(this::store);
        } else if ((mayPropose(after) || needsFile(after)) && proposing.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("broker-key").start(this::propose);
        }
    }

    /** A starting broker also sees the images from before a migration. */
    private static boolean mayPropose(ClusterImage image) {
        return image.featureLevel() >= FeatureLevel.OLDEST && image.brokers().size() > 1;
    }

    /** A single broker with ACLs admits only brokers that know its key, so the operator has to find the file. */
    private boolean needsFile(ClusterImage image) {
        return image.access().enforced() && !key.isKnown();
    }

    private void store() {
        try {
            key.store();
        } catch (IOException e) {
            LOG.warn("Cannot store the key with which brokers authenticate each other", e);
        }
    }

    /** After a failure, the next change of the metadata repeats this. */
    private void propose() {
        try {
            String own = key.getOrCreate().text();
            if (mayPropose(metadata.image())) {
                var _ = metadata.submit(AgreedBrokerKey.propose(own)).whenComplete((_, _) -> proposing.set(false));
                return;
            }
        } catch (IOException e) {
            LOG.warn("Cannot create a key with which brokers authenticate each other", e);
        }
        proposing.set(false);
    }
}
