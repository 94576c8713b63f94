package io.millrace.cli.context;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.command.SavedLogin;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace logout}. */
@Command(
        name = "logout",
        header = "End a login with single sign-on.",
        description = "Deletes the tokens, and revokes them at the identity provider. The context stays.",
        footer = """
        Examples:
          millrace logout\
        """)
public final class LogoutCommand extends ResultCommand {
    @Option(names = "--context", paramLabel = "CONTEXT", description = "Default: the context in use.")
    @Nullable
    String context;

    @Override
    public Integer call() {
        Contexts contexts = Contexts.ofUser();
        String name = Optional.ofNullable(context)
                .or(contexts::selected)
                .orElseThrow(() -> CliException.usage("No context is in use. Name one with --context."));
        if (!contexts.read(name).containsKey(BrokerBearerTokenKeys.OIDC_ISSUER)) {
            throw CliException.usage("Context " + name + " does not use single sign-on. 'millrace context delete "
                    + name + "' removes it with its login.");
        }
        SavedLogin.Logout result;
        try {
            result = new SavedLogin(contexts, name).logOut();
        } catch (IOException e) {
            throw CliException.failed(
                    "The tokens of context " + name + " are deleted, but not revoked. " + e.getMessage()
                            + ". You can end the session on your account page at the provider.",
                    e);
        }
        String line = switch (result) {
            case NOT_LOGGED_IN -> "Context " + name + " is not logged in.";
            case DELETED -> "Deleted the tokens of context " + name + ". The identity provider cannot revoke them.";
            case REVOKED -> "Logged out of context " + name + '.';
        };
        printResult(line, "context", name, "revoked", result == SavedLogin.Logout.REVOKED);
        return ExitCode.DONE;
    }
}
