/**
 * Authentication of brokers and clients. Has no sockets and no threads: the broker's network package calls it.
 *
 * <pre>
 * ClusterKey       shared secret with which brokers authenticate each other
 * BrokerKey        the same for brokers that use no TLS among each other
 * ClusterSecrets   the cluster key and the cluster's certificate authority, stored in the ClusterKeyFile
 *
 * oidc             the client of an OpenID Connect provider. It and the keys of that provider are the only users of the network
 * sasl             authentication of clients by user name and password
 * tls              certificates, and authentication of clients by certificate
 * </pre>
 */
@NullMarked
package io.millrace.security;

import org.jspecify.annotations.NullMarked;
