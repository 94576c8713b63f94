package io.millrace.console;

import io.millrace.network.SaslListener;
import io.millrace.security.tls.ListenerTls;
import org.jspecify.annotations.Nullable;

/**
 * The encryption and authentication of the broker's first listener, which the console shares.
 *
 * @param tls null for plain HTTP
 * @param sasl null if users need no password
 */
public record ConsoleSecurity(
        @Nullable ListenerTls tls, @Nullable SaslListener sasl) {}
