package io.millrace.cli.context;

import io.millrace.api.admin.DescribeLoginCall;
import io.millrace.api.admin.DescribeLoginCall.Login;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.SavedLogin;
import io.millrace.cli.output.JsonText;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.system.Amounts;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;

/** {@code millrace whoami}. */
@Command(name = "whoami", header = "Show your user and groups.", description = """
        Asks a broker, so the names are those that ACLs have to use. After 'millrace login', it also shows when the token expires.\
        """, footer = """
        Examples:
          millrace whoami
          millrace whoami --context production --json\
        """)
public final class WhoamiCommand extends AdminCommand {
    @Override
    protected void run(Admin admin) {
        Login login = operations(admin)
                .find(DescribeLoginCall.TYPE, new Empty())
                .orElseThrow(() -> CliException.failed(
                        "The broker cannot describe a login. It is not Millrace, or it needs an upgrade."));
        Optional<SavedLogin.Expiry> expiry = client.savedLogin().map(SavedLogin::expiry);
        String text = "User:     " + login.principal() + '\n'
                + (login.name().isEmpty() ? "" : "Name:     " + login.name() + '\n')
                + "Groups:   " + (login.groups().isEmpty() ? "none" : String.join(", ", login.groups())) + '\n'
                + "Access:   " + (login.isUnrestricted() ? "full" : "by ACLs") + '\n'
                + expiry.map(WhoamiCommand::line).orElse("");
        printTextOrJson(
                text,
                JsonText.object(
                        "principal", login.principal(),
                        "name", login.name(),
                        "groups", login.groups(),
                        "fullAccess", login.isUnrestricted(),
                        "expiryMs", expiry.map(SavedLogin.Expiry::timeMs).orElse(null),
                        "renewable", expiry.map(SavedLogin.Expiry::isRenewable).orElse(null)));
    }

    private static String line(SavedLogin.Expiry expiry) {
        return "Expires:  " + Amounts.time(expiry.timeMs())
                + (expiry.isRenewable() ? ". Commands renew the token.\n" : ". Then run 'millrace login' again.\n");
    }
}
