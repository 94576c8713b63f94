package io.millrace.console.access;

import io.millrace.console.view.Basis;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.change.NewNames;
import io.millrace.insight.change.Removals;
import io.millrace.security.sasl.Passwords;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/** Lists, creates and deletes users. A request may change a user only once, so each mechanism has its own. */
public record UsersPage(ConsoleView view) {
    public JsonObject list(ConsoleRequest request) {
        return JsonObject.of(view.accounts().stream()
                .filter(account -> request.finds(account.name()))
                .map(account -> new JsonObject()
                        .put("name", account.name())
                        .put(
                                "mechanisms",
                                account.mechanisms().stream()
                                        .map(ScramMechanism::mechanismName)
                                        .toList())
                        .put("groups", account.groups())
                        .put(basis(account))
                        .put("unrestricted", account.unrestricted()))
                .toList());
    }

    public JsonObject set(ConsoleRequest request) throws ConsoleException, IOException {
        view.requireOnCluster(AclOperation.ALTER);
        String name = request.text("name");
        requireUnchanged(request, name);
        if (request.flag("create") && !mechanisms(name).isEmpty()) {
            throw new ConsoleException("User " + name + " exists already. Choose another name, or change the password");
        }
        ConsoleException.requireNone(
                NewNames.userRefusal(name).filter(_ -> mechanisms(name).isEmpty()));
        for (ScramMechanism mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
            alter(new AlterUserScramCredentialsRequestData()
                    .setUpsertions(List.of(
                            credential(mechanism, request.text("password")).setName(name))));
        }
        return new JsonObject();
    }

    private static ScramCredentialUpsertion credential(ScramMechanism mechanism, String password) {
        ScramFormatter formatter = Passwords.formatter(mechanism);
        byte[] salt = formatter.secureRandomBytes();
        try {
            return new ScramCredentialUpsertion()
                    .setMechanism(mechanism.type())
                    .setIterations(Passwords.ITERATIONS_MIN)
                    .setSalt(salt)
                    .setSaltedPassword(formatter.saltedPassword(password, salt, Passwords.ITERATIONS_MIN));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK must support " + mechanism, e);
        }
    }

    public JsonObject delete(ConsoleRequest request) throws ConsoleException, IOException {
        view.requireOnCluster(AclOperation.ALTER);
        String name = request.text("name");
        if (name.equals(view.user())) {
            throw new ConsoleException("You are logged in as " + name + ". Log in as another user to delete this one");
        }
        requireUnchanged(request, name);
        if (request.isPreview()) {
            return JsonObject.question(Removals.ofUser(name));
        }
        for (ScramMechanism mechanism : mechanisms(name)) {
            alter(new AlterUserScramCredentialsRequestData()
                    .setDeletions(
                            List.of(new ScramCredentialDeletion().setName(name).setMechanism(mechanism.type()))));
        }
        return new JsonObject();
    }

    private static Basis basis(ConsoleView.Account account) {
        return Basis.of("The password of user " + account.name(), account.passwordVersion());
    }

    private void requireUnchanged(ConsoleRequest request, String user) throws ConsoleException {
        view.accounts().stream()
                .filter(account -> account.name().equals(user))
                .map(UsersPage::basis)
                .findFirst()
                .orElse(Basis.absent("User " + user))
                .requireUnchanged(request);
    }

    private List<ScramMechanism> mechanisms(String user) {
        return view.accounts().stream()
                .filter(account -> account.name().equals(user))
                .flatMap(account -> account.mechanisms().stream())
                .toList();
    }

    private void alter(AlterUserScramCredentialsRequestData request) throws ConsoleException, IOException {
        for (var result : view.send((short) 0, request, new AlterUserScramCredentialsResponseData())
                .results()) {
            ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        }
    }
}
