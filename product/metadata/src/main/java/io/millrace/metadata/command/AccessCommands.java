package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand.AlterClientQuotas;
import io.millrace.metadata.MetadataCommand.ClientQuotaChange;
import io.millrace.metadata.MetadataCommand.CreateAcls;
import io.millrace.metadata.MetadataCommand.DeleteAcls;
import io.millrace.metadata.MetadataCommand.DeleteDelegationTokens;
import io.millrace.metadata.MetadataCommand.SetDelegationToken;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.access.AccessImage;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.metadata.team.TeamRules;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSet;

/** Applies changes of ACLs, client quotas and delegation tokens. The handlers have validated the values. */
final class AccessCommands {
    /** Every ACL is part of every broker's memory and of every snapshot. */
    static final int MAX_ACLS = 200_000;

    /** Users, client ids and IP addresses with quotas, which are kept in the same way. */
    static final int MAX_QUOTAS = 200_000;

    /** Delegation tokens, which are kept in the same way. */
    static final int MAX_TOKENS = 100_000;

    private AccessCommands() {}

    static Applied createAcls(ClusterImage image, CreateAcls command) {
        AccessImage access = image.access();
        PSet<AclBinding> acls = access.acls().plusAll(command.acls());
        if (acls.size() > MAX_ACLS) {
            throw new RefusedCommandException(
                    Errors.POLICY_VIOLATION,
                    "The cluster would have " + acls.size() + " ACLs, and the limit is " + MAX_ACLS
                            + ": use prefixed patterns instead of one ACL for each resource");
        }
        return ImageBuilder.of(image).access(access.withAcls(acls)).done();
    }

    /** The result has the deleted ACLs of each filter. An ACL that several filters match appears in the first one's. */
    static Applied deleteAcls(ClusterImage image, DeleteAcls command) {
        PSet<AclBinding> acls = image.access().acls();
        List<List<AclBinding>> deleted = new ArrayList<>();
        for (AclBindingFilter filter : command.filters()) {
            List<AclBinding> matching = acls.stream().filter(filter::matches).toList();
            acls = acls.minusAll(matching);
            deleted.add(matching);
        }
        CommandResult result = new CommandResult.DeletedAcls(deleted);
        return deleted.stream().allMatch(List::isEmpty)
                ? new Applied(image, result)
                : ImageBuilder.of(image)
                        .access(image.access().withAcls(acls).withGroups(UserGroupCommands.afterDeletion(image, acls)))
                        .done(result);
    }

    static Applied alterQuotas(ClusterImage image, AlterClientQuotas command) {
        PMap<ClientQuotaEntity, PMap<String, Double>> quotas = image.access().quotas();
        for (ClientQuotaChange change : command.changes()) {
            PMap<String, Double> values = quotas.getOrDefault(change.entity(), HashTreePMap.empty())
                    .minusAll(change.remove())
                    .plusAll(change.set());
            quotas = values.isEmpty() ? quotas.minus(change.entity()) : quotas.plus(change.entity(), values);
        }
        if (quotas.size() > Math.max(MAX_QUOTAS, image.access().quotas().size())) {
            throw new RefusedCommandException(
                    Errors.POLICY_VIOLATION,
                    "The cluster would have quotas for " + quotas.size() + " users, client ids and addresses, and the"
                            + " limit is " + MAX_QUOTAS + ": use default quotas instead of one for each");
        }
        if (command.changes().stream().anyMatch(change -> TeamLimits.isPrefix(change.entity()))) {
            TeamRules.requireValid(quotas);
        }
        return ImageBuilder.of(image).access(image.access().withQuotas(quotas)).done();
    }

    static Applied setToken(ClusterImage image, SetDelegationToken command) {
        AccessImage access = image.access();
        if (access.tokens().size() >= MAX_TOKENS
                && !access.tokens().containsKey(command.token().id())) {
            throw new RefusedCommandException(
                    Errors.POLICY_VIOLATION,
                    "The cluster has " + MAX_TOKENS + " delegation tokens, which is the limit: expire unused ones");
        }
        return ImageBuilder.of(image)
                .access(access.withTokens(access.tokens().plus(command.token().id(), command.token())))
                .done();
    }

    static Applied deleteTokens(ClusterImage image, DeleteDelegationTokens command) {
        AccessImage access = image.access();
        return ImageBuilder.of(image)
                .access(access.withTokens(access.tokens().minusAll(command.ids())))
                .done();
    }
}
