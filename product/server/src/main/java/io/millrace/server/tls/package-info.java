/** Checks at startup that a broker can work with the others while the cluster changes to TLS. */
@NullMarked
package io.millrace.server.tls;

import org.jspecify.annotations.NullMarked;
