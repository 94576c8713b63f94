package io.millrace.standby.director;

import io.millrace.api.standby.DescribePrimaryCall.Credential;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.operation.DescribePrimaryOperation;
import io.millrace.standby.link.LinkSettings;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies the hashes of passwords. The users with which the link logs in keep those that they have. Used by the director's thread. */
final class UserCopy {
    private final Clusters clusters;
    private final Set<String> linkUsers;

    UserCopy(Clusters clusters, StandbyLink link) {
        this.clusters = clusters;
        this.linkUsers = Stream.of(link.own(), link.primary())
                .flatMap(settings -> LinkSettings.user(settings).stream())
                .collect(Collectors.toSet());
    }

    /** @param wasCopied selects the credentials of this cluster that are deleted if the primary lacks them */
    void copy(List<Credential> ofPrimary, Predicate<Credential> wasCopied) {
        List<Credential> wanted = ofPrimary.stream()
                .filter(each -> !linkUsers.contains(each.user()))
                .toList();
        Set<Credential> present = Set.copyOf(DescribePrimaryOperation.credentials(clusters.latest()));
        for (Credential credential : wanted) {
            if (!present.contains(credential)) {
                clusters.submit(new MetadataCommand.SetScramCredential(
                        credential.user(), credential.mechanism(), credential.stored()));
            }
        }
        Set<List<?>> remaining = wanted.stream().map(UserCopy::key).collect(Collectors.toSet());
        for (Credential old : present) {
            if (!remaining.contains(key(old)) && !linkUsers.contains(old.user()) && wasCopied.test(old)) {
                clusters.submit(new MetadataCommand.DeleteScramCredential(old.user(), old.mechanism()));
            }
        }
    }

    private static List<?> key(Credential credential) {
        return List.of(credential.user(), credential.mechanism());
    }
}
