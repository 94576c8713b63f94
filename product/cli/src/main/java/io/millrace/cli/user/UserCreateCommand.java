package io.millrace.cli.user;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.migration.admin.SuperUsers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace user create}. */
@Command(name = "create", header = "Create a user, or change the password of one.", description = """
    The command asks for the password. If stdin is not a terminal, the password is the
    first line of stdin. It is not sent to the brokers: they only get what SCRAM needs
    to verify it.\
    """, footer = """
        Examples:
          millrace user create ann
          millrace user create ann --replace --password-file ann.password
          openssl rand -base64 24 | tee ann.password | millrace user create ann\
        """)
final class UserCreateCommand extends AdminCommand {
    /** The default of Kafka's tools. */
    private static final int ITERATIONS = 4096;

    private static final List<ScramMechanism> MECHANISMS =
            List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512);

    @Parameters(paramLabel = "NAME", description = "Name of the user, in ASCII.")
    String name = "";

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "Read the password from the first line of this file.")
    @Nullable
    Path passwordFile;

    @Option(names = "--replace", description = "Change the password of an existing user.")
    boolean replace;

    /** Tells how to give access to a new user that has none. */
    private String access(Admin admin) {
        try {
            return SuperUsers.of(admin).isEmpty()
                    ? ""
                    : " Give it access, for example with: millrace acl add --user " + name + " --topic TOPIC --read";
        } catch (AuthorizationException e) {
            return "";
        }
    }

    @Override
    protected void run(Admin admin) {
        boolean exists = await(admin.describeUserScramCredentials().users()).contains(name);
        if (exists && !replace) {
            throw new CliException(
                    ExitCode.FAILED, "User '" + name + "' exists already. Change the password with --replace.");
        }
        if (!exists && !StandardCharsets.US_ASCII.newEncoder().canEncode(name)) {
            throw new CliException(
                    ExitCode.USAGE, "Invalid user name '" + name + "': SCRAM supports only ASCII characters.");
        }
        String password = PasswordInput.read(name, passwordFile);
        for (ScramMechanism mechanism : MECHANISMS) {
            var credential =
                    new UserScramCredentialUpsertion(name, new ScramCredentialInfo(mechanism, ITERATIONS), password);
            await(admin.alterUserScramCredentials(List.of(credential)).all());
        }
        printResult(
                exists ? "Changed the password of user " + name + "." : "Created user " + name + "." + access(admin),
                "user",
                name,
                "created",
                !exists);
    }
}
