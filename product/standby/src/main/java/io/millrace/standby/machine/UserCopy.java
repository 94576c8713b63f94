package io.millrace.standby.machine;

import io.millrace.api.standby.DescribePrimaryCall.Credential;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.standby.StandbyLink;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies the hashes of passwords. The users with which the link logs in keep those that they have. Pure. */
final class UserCopy {
    private UserCopy() {}

    /** @param wasCopied selects the credentials of this cluster that are deleted if the primary lacks them */
    static List<MetadataCommand> commands(
            ClusterImage image, StandbyLink link, List<Credential> ofPrimary, Predicate<Credential> wasCopied) {
        Set<String> linkUsers = link.users();
        List<Credential> present = Descriptions.credentials(image);
        Set<Credential> unchanged = Set.copyOf(present);
        Set<List<?>> remaining = ofPrimary.stream().map(UserCopy::key).collect(Collectors.toSet());
        return Stream.<MetadataCommand>concat(
                        ofPrimary.stream()
                                .filter(each -> !linkUsers.contains(each.user()) && !unchanged.contains(each))
                                .map(each -> new MetadataCommand.SetScramCredential(
                                        each.user(), each.mechanism(), each.stored())),
                        present.stream()
                                .filter(old -> !remaining.contains(key(old))
                                        && !linkUsers.contains(old.user())
                                        && wasCopied.test(old))
                                .map(old -> new MetadataCommand.DeleteScramCredential(old.user(), old.mechanism())))
                .toList();
    }

    private static List<?> key(Credential credential) {
        return List.of(credential.user(), credential.mechanism());
    }
}
