package io.millrace.http;

import io.millrace.security.tls.ListenerTls;
import java.io.IOException;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * The encryption and authentication of a Kafka listener, which an HTTP port shares.
 *
 * @param tls null for plain HTTP
 * @param passwords null if users need no password
 * @param sessionMsMax {@code connections.max.reauth.ms}; 0 if the listener sets no limit
 */
public record HttpSecurity(
        @Nullable ListenerTls tls, @Nullable PasswordCheck passwords, long sessionMsMax) {
    /** Checks passwords with the users and limits of the listener. It may block. */
    public interface PasswordCheck {
        /** @throws IOException caused by an {@code AuthenticationException} if the user or the password is wrong */
        void check(InetAddress client, String user, String password) throws IOException;
    }
}
