/**
 * TLS of listeners and between brokers. A broker without TLS loads none of these classes.
 *
 * <pre>
 * ListenerTls               certificate of a listener, and authentication of clients by certificate
 * CertificateAuthorities    chooses the certificate that a client file trusts
 * BrokerTls                 authentication between brokers by cluster key
 * ClusterKeyRing            the keys of a running broker, which a rotation changes
 * ClusterIssuedCertificate  certificate of a broker without a configured one, created by Keytool
 * </pre>
 */
@NullMarked
package io.millrace.security.tls;

import org.jspecify.annotations.NullMarked;
