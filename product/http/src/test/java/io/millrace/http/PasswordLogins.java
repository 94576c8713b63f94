package io.millrace.http;

import java.io.IOException;
import java.net.InetAddress;
import org.apache.kafka.common.errors.AuthenticationException;

/** The logins of a listener that accepts passwords, and no tokens. */
public interface PasswordLogins extends HttpSecurity.LoginCheck {
    @Override
    default boolean acceptsPasswords() {
        return true;
    }

    @Override
    default boolean acceptsTokens() {
        return false;
    }

    @Override
    default HttpSecurity.TokenUser checkToken(InetAddress client, String token) throws IOException {
        throw new IOException(new AuthenticationException("The listener accepts no tokens"));
    }
}
