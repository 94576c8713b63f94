package io.millrace.cli.user;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.client.SuperUsers;
import io.millrace.insight.change.InvalidChangeException;
import io.millrace.insight.change.NewNames;
import io.millrace.security.acl.InvisibleCharacters;
import io.millrace.security.sasl.Passwords;
import io.millrace.system.UntrustedText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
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
          millrace user create ann --member-of billing
          millrace user create ann --replace --password-file ann.password
          millrace user create app --random-password --write-client-config app.conf\
        """)
final class UserCreateCommand extends AdminCommand {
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

    @Option(
            names = UserFile.OPTION,
            paramLabel = "FILE",
            description = "Write a file for the user's --client-config, with brokers, login and trusted certificates.")
    @Nullable
    Path clientFile;

    @Option(names = "--random-password", description = "Create the password. Only the written file has it.")
    boolean randomPassword;

    @Option(names = "--member-of", paramLabel = "GROUP", description = "Add the user to a group. Can be repeated.")
    List<String> groups = new ArrayList<>();

    /** Tells how to give access to a new user that has none. */
    private String access(Admin admin) {
        try {
            return !groups.isEmpty() || SuperUsers.of(admin).isEmpty()
                    ? ""
                    : " Give it access, for example with: millrace acl add --user " + UntrustedText.shellWord(name)
                            + " --topic TOPIC --read";
        } catch (AuthorizationException e) {
            return "";
        }
    }

    @Override
    protected void run(Admin admin) {
        if (randomPassword && (clientFile == null || passwordFile != null)) {
            throw CliException.usage(
                    "Use --random-password with " + UserFile.OPTION + " FILE, and without --password-file.");
        }
        boolean exists = await(admin.describeUserScramCredentials().users()).contains(name);
        if (exists && !replace) {
            throw CliException.failed("User '" + name + "' exists already. Change the password with --replace.");
        }
        InvalidChangeException.requireNone(
                NewNames.userRefusal(name).filter(_ -> !exists).or(() -> InvisibleCharacters.problem(groups.stream())));
        Optional<UserFile> file = Optional.ofNullable(clientFile).map(path -> new UserFile(path, name, client));
        file.ifPresent(UserFile::check);
        String password = randomPassword ? Passwords.random() : PasswordInput.read(name, passwordFile);
        file.ifPresent(each -> each.prepare(admin, password));
        if (!groups
                .isEmpty()) { // before the password, so that what ACLs deny to the groups applies from the first login
            operations(admin).call(UserGroupsReport.ALTER, UserGroupsReport.Change.ofUser(name, groups, List.of()));
            UserGroupsCommand.notes(UserGroupsReport.of(operations(admin)), groups)
                    .forEach(this::warn);
        }
        try {
            PasswordRequests.setPassword(admin, name, password);
        } catch (KafkaException e) {
            file.ifPresent(
                    each -> warn("The change was not confirmed. The new password is in " + each.pending() + '.'));
            throw e;
        }
        file.ifPresent(UserFile::commit);
        String login = clientFile == null ? "" : " It logs in with --client-config " + clientFile + '.';
        printResult(
                exists
                        ? "Changed the password of user " + name + "." + login
                        : "Created user " + name + "." + login + access(admin),
                "user",
                name,
                "created",
                !exists);
    }
}
