package io.millrace.security.tls;

import io.millrace.security.ClusterKeyFile;
import io.millrace.security.ClusterSecrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** Keeps the secrets of a running broker, their file and the logins of brokers in step. Safe for any thread. */
public final class ClusterKeyRing {
    private final Path metaDirectory;
    private final BrokerTls brokers;
    private volatile ClusterSecrets secrets;

    /** @param secrets the contents of the {@link ClusterKeyFile} */
    public ClusterKeyRing(Path metaDirectory, ClusterSecrets secrets) {
        this.metaDirectory = metaDirectory;
        this.secrets = secrets;
        this.brokers = new BrokerTls(secrets.key());
        brokers.use(secrets.keys());
    }

    public ClusterSecrets secrets() {
        return secrets;
    }

    public BrokerTls brokers() {
        return brokers;
    }

    /** Changes the secrets. They are durable before they are used, so a crash loses no key that this broker has reported. Blocks. */
    public synchronized void change(UnaryOperator<ClusterSecrets> change) throws IOException {
        ClusterSecrets changed = change.apply(secrets);
        if (!changed.equals(secrets)) {
            ClusterKeyFile.write(metaDirectory, changed);
            brokers.use(changed.keys());
            secrets = changed;
        }
    }
}
