package io.millrace.network;

import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The other end of a connection, as far as it has been identified.
 *
 * @param mayBeBroker whether it can be a broker of this cluster. With TLS it has proved that it knows the cluster key.
 *     Without TLS, brokers cannot be told from clients, and need the permission that {@link Connection#mayBeBroker} checks
 */
record Peer(KafkaPrincipal principal, boolean mayBeBroker) {
    /** Any client or broker, at a listener without authentication. */
    static final Peer ANONYMOUS = new Peer(KafkaPrincipal.ANONYMOUS, true);

    /** A broker of this cluster that has proved it. ACLs do not apply to it. */
    static final Peer BROKER = new Peer(new KafkaPrincipal("Broker", ""), true);

    /** The other end of a connection that still has to authenticate. */
    static final Peer UNAUTHENTICATED = new Peer(KafkaPrincipal.ANONYMOUS, false);
}
