package io.millrace.broker.api.acls;

import io.millrace.broker.access.CopyGuard;
import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.CommandResult.DeletedAcls;
import io.millrace.metadata.MetadataCommand.DeleteAcls;
import io.millrace.metadata.MetadataLog;
import io.millrace.security.acl.Authorizer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** DeleteAcls, versions 1 to 3 (KIP-140, 290): deletes the ACLs that match any of several filters, and returns them. */
public record DeleteAclsHandler(MetadataLog metadata, Authorizer authorizer)
        implements ApiHandler<DeleteAclsRequestData> {
    private static final int TIMEOUT_MS = 30_000;

    @Override
    public Class<DeleteAclsRequestData> requestType() {
        return DeleteAclsRequestData.class;
    }

    @Override
    public CompletionStage<DeleteAclsResponseData> handle(RequestContext context, DeleteAclsRequestData request) {
        List<AclBindingFilter> valid = new ArrayList<>();
        List<ApiError> errors = new ArrayList<>();
        for (DeleteAclsFilter requested : request.filters()) {
            AclBindingFilter filter = filter(requested);
            ApiError error = error(filter);
            errors.add(error);
            if (error.isSuccess()) {
                valid.add(filter);
            }
        }
        var command = new DeleteAcls(valid);
        return CopyGuard.check(metadata, context.blocking(), context.access(), command)
                .thenCompose(refusal -> refusal.isFailure()
                        ? CompletableFuture.<CommandResult>completedFuture(
                                new CommandResult.Refused(refusal.error(), refusal.messageWithFallback()))
                        : CommandResults.submitForResult(metadata, command, TIMEOUT_MS))
                .thenCompose(authorizer::afterUpdates)
                .thenApply(result -> response(errors, result));
    }

    private static AclBindingFilter filter(DeleteAclsFilter filter) {
        return new AclBindingFilter(
                new ResourcePatternFilter(
                        ResourceType.fromCode(filter.resourceTypeFilter()),
                        filter.resourceNameFilter(),
                        PatternType.fromCode(filter.patternTypeFilter())),
                new AccessControlEntryFilter(
                        filter.principalFilter(),
                        filter.hostFilter(),
                        AclOperation.fromCode(filter.operation()),
                        AclPermissionType.fromCode(filter.permissionType())));
    }

    private static ApiError error(AclBindingFilter filter) {
        try {
            AclValidation.check(filter);
            return ApiError.NONE;
        } catch (InvalidRequestException e) {
            return ApiError.fromThrowable(e);
        }
    }

    private static DeleteAclsResponseData response(List<ApiError> errors, CommandResult result) {
        Iterator<List<AclBinding>> deleted = result instanceof DeletedAcls acls
                ? acls.acls().iterator()
                : List.<List<AclBinding>>of().iterator();
        DeleteAclsResponseData response = new DeleteAclsResponseData();
        for (ApiError invalid : errors) {
            ApiError error = invalid.isFailure() ? invalid : CommandResults.toError(result);
            response.filterResults().add(error.isFailure() ? failed(error) : deleted(deleted.next()));
        }
        return response;
    }

    private static DeleteAclsFilterResult failed(ApiError error) {
        return new DeleteAclsFilterResult()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.messageWithFallback());
    }

    private static DeleteAclsFilterResult deleted(List<AclBinding> acls) {
        return new DeleteAclsFilterResult()
                .setMatchingAcls(acls.stream()
                        .map(acl -> DeleteAclsResponse.matchingAcl(acl, ApiError.NONE))
                        .toList());
    }
}
