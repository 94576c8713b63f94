package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.DeleteScramCredential;
import io.millrace.metadata.MetadataCommand.SetScramCredential;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.access.AccessImage;
import io.millrace.metadata.access.DelegationTokenImage;
import java.util.List;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** Changes SCRAM credentials. A user exists as long as it has a credential for at least one mechanism, and takes its groups with it. */
final class UserCommands {
    private UserCommands() {}

    static Applied setCredential(ClusterImage image, SetScramCredential command) {
        if (command.user().isEmpty() || command.mechanism() == ScramMechanism.UNKNOWN) {
            throw new RefusedCommandException(
                    Errors.UNACCEPTABLE_CREDENTIAL,
                    "Invalid credential for user '" + command.user() + "' and mechanism " + command.mechanism()
                            + ": both must be set");
        }
        PMap<ScramMechanism, StoredScramCredential> credentials =
                image.users().getOrDefault(command.user(), HashTreePMap.empty());
        return ImageBuilder.of(image)
                .user(command.user(), credentials.plus(command.mechanism(), command.credential()))
                .done();
    }

    static Applied deleteCredential(ClusterImage image, DeleteScramCredential command) {
        PMap<ScramMechanism, StoredScramCredential> credentials =
                image.users().getOrDefault(command.user(), HashTreePMap.empty());
        if (!credentials.containsKey(command.mechanism())) {
            throw new RefusedCommandException(
                    Errors.RESOURCE_NOT_FOUND,
                    "Attempt to delete a user credential that does not exist: " + command.user());
        }
        ImageBuilder changed = ImageBuilder.of(image).user(command.user(), credentials.minus(command.mechanism()));
        return credentials.size() > 1
                ? changed.done()
                : changed.access(withoutTokensOf(command.user(), image.access())
                                .withGroups(image.access().groups().without(command.user())))
                        .done();
    }

    /** Otherwise a deleted user could still log in with a delegation token. */
    private static AccessImage withoutTokensOf(String user, AccessImage access) {
        KafkaPrincipal owner = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
        List<String> tokens = access.tokens().values().stream()
                .filter(token -> token.owner().equals(owner))
                .map(DelegationTokenImage::id)
                .toList();
        return tokens.isEmpty() ? access : access.withTokens(access.tokens().minusAll(tokens));
    }
}
