package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.OffsetReader;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.client.VisibilityProbes;
import io.millrace.metadata.InternalTopics;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Reports it as an omission if the user of a source may not see all topics or groups. Listings leave those out without a sign. */
public record HiddenResources(Admin admin, TransferWarnings warnings) {

    public void checkTopics(TopicSelection selection) {
        Set<String> prefixes = selection.isWholeCluster()
                ? Set.of("")
                : selection.included().stream()
                        .map(String::strip)
                        .filter(pattern -> pattern.contains("*"))
                        .map(pattern -> pattern.substring(0, pattern.indexOf('*')))
                        .collect(Collectors.toSet());
        List<String> hidden = new ResourceReader(admin)
                .hiddenTopics(
                        prefixes, readableAcls(), name -> !InternalTopics.isReserved(name) && selection.includes(name));
        if (!hidden.isEmpty()) {
            warnings.addOmission("The user may not see all topics with these names, so some may be left out: "
                    + String.join(", ", hidden)
                    + ". Give it Describe on them, or choose the topics with --topic or --exclude.");
        }
    }

    /** Brokers list all groups for a user who may describe the cluster. */
    public void checkGroups() {
        Set<AclOperation> allowed = RequestRetries.call(() ->
                await(admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                        .authorizedOperations()
                        .thenApply(operations -> Objects.requireNonNullElse(operations, Set.<AclOperation>of()))));
        if (!allowed.contains(AclOperation.DESCRIBE)
                && RequestRetries.call(() -> VisibilityProbes.isRefused(new OffsetReader(admin)
                        .requestCommitted(List.of(VisibilityProbes.UNUSED))
                        .get(VisibilityProbes.UNUSED)))) {
            warnings.addOmission(
                    "The user may not see all groups, so the offsets of some may be left out. Give it Describe on all groups.");
        }
    }

    /** They name the exceptions to a general permission. */
    private Set<AclBinding> readableAcls() {
        try {
            return RequestRetries.call(new ResourceReader(admin)::acls);
        } catch (SecurityDisabledException | AuthorizationException | UnsupportedVersionException notShown) {
            return Set.of();
        }
    }
}
