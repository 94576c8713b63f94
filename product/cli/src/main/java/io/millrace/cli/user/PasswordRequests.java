package io.millrace.cli.user;

import static io.millrace.client.AdminResponses.await;

import io.millrace.security.sasl.Passwords;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;

/** Changes the credentials of a user. A request can name a user only once, so each mechanism has its own. */
public final class PasswordRequests {
    private PasswordRequests() {}

    public static void setPassword(Admin admin, String user, String password) {
        for (ScramMechanism mechanism : Passwords.MECHANISMS) {
            var info = new ScramCredentialInfo(mechanism, Passwords.ITERATIONS_MIN);
            await(admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, info, password)))
                    .all());
        }
    }

    public static void delete(Admin admin, String user) {
        for (ScramCredentialInfo credential : await(
                        admin.describeUserScramCredentials(List.of(user)).description(user))
                .credentialInfos()) {
            await(admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialDeletion(user, credential.mechanism())))
                    .all());
        }
    }
}
