package io.millrace.metadata.codec;

import io.millrace.metadata.MetadataCommand.AlterUserGroups;
import io.millrace.metadata.MetadataCommand.DeleteScramCredential;
import io.millrace.metadata.MetadataCommand.SetScramCredential;
import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.legacy.ImageFormatV3;
import io.millrace.metadata.legacy.ImageFormatV8;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.pcollections.PMap;

/** Reads and writes users and their SCRAM credentials, in the formats of {@link CommandFormatV1} and {@link ImageFormatV3}. */
final class UserFields {
    private UserFields() {}

    static void write(MetadataWriter out, SetScramCredential command) {
        write(out.string(command.user()).int8(command.mechanism().type()), command.credential());
    }

    static SetScramCredential setScramCredential(MetadataReader in) {
        String user = in.string();
        ScramMechanism mechanism = mechanism(in);
        return new SetScramCredential(user, mechanism, credential(in));
    }

    static void write(MetadataWriter out, DeleteScramCredential command) {
        out.string(command.user()).int8(command.mechanism().type());
    }

    static DeleteScramCredential deleteScramCredential(MetadataReader in) {
        String user = in.string();
        return new DeleteScramCredential(user, mechanism(in));
    }

    static void writeUsers(MetadataWriter out, Map<String, PMap<ScramMechanism, StoredScramCredential>> users) {
        out.list(new TreeMap<>(users).entrySet(), user -> {
            Map<ScramMechanism, StoredScramCredential> credentials =
                    new TreeMap<>(Comparator.comparingInt(ScramMechanism::type));
            credentials.putAll(user.getValue());
            out.string(user.getKey())
                    .list(
                            credentials.entrySet(),
                            entry -> write(out.int8(entry.getKey().type()), entry.getValue()));
        });
    }

    static PMap<String, PMap<ScramMechanism, StoredScramCredential>> users(MetadataReader in) {
        return in.map(ImageFormatV3.MIN_USER_BYTES, in::string, () -> credentials(in));
    }

    private static PMap<ScramMechanism, StoredScramCredential> credentials(MetadataReader in) {
        return in.map(ImageFormatV3.MIN_CREDENTIAL_BYTES, () -> mechanism(in), () -> credential(in));
    }

    private static ScramMechanism mechanism(MetadataReader in) {
        return in.constant("SCRAM mechanism", ScramMechanism::fromType, ScramMechanism.UNKNOWN);
    }

    private static void write(MetadataWriter out, StoredScramCredential credential) {
        out.int32(credential.iterations())
                .bytes(credential.salt())
                .bytes(credential.storedKey())
                .bytes(credential.serverKey());
    }

    private static StoredScramCredential credential(MetadataReader in) {
        int iterations = in.int32();
        byte[] salt = in.bytes();
        byte[] storedKey = in.bytes();
        return new StoredScramCredential(iterations, salt, storedKey, in.bytes());
    }

    static void write(MetadataWriter out, AlterUserGroups command) {
        writeByUser(out, command.add());
        writeByUser(out, command.remove());
        out.list(command.activate(), out::string).list(command.deactivate(), out::string);
    }

    static AlterUserGroups alterGroups(MetadataReader in) {
        return new AlterUserGroups(byUser(in), byUser(in), names(in), names(in));
    }

    static void write(MetadataWriter out, UserGroups groups) {
        writeByUser(out, groups.sorted());
        out.list(new TreeSet<>(groups.inactive()), out::string);
    }

    static UserGroups groups(MetadataReader in) {
        return UserGroups.of(byUser(in), names(in));
    }

    private static void writeByUser(MetadataWriter out, Map<String, List<String>> byUser) {
        out.map(byUser, (user, groups) -> out.string(user).list(groups, out::string));
    }

    private static Map<String, List<String>> byUser(MetadataReader in) {
        return in.map(ImageFormatV8.MIN_USER_BYTES, in::string, () -> names(in));
    }

    private static List<String> names(MetadataReader in) {
        return in.list(Integer.BYTES, in::string);
    }
}
