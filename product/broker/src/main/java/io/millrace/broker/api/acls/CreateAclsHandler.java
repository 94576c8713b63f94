package io.millrace.broker.api.acls;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateAcls;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.security.acl.Authorizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * CreateAcls, versions 1 to 3 (KIP-140, 290). Invalid ACLs are refused one by one; the others are created together.
 *
 * <p>The first ACL ends the full access of all clients. If the cluster has no super user then, the client that creates
 * the ACL becomes one: otherwise nobody could change ACLs any more.
 */
public record CreateAclsHandler(MetadataLog metadata, Authorizer authorizer)
        implements ApiHandler<CreateAclsRequestData> {
    private static final Logger LOG = LoggerFactory.getLogger(CreateAclsHandler.class);
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    @Override
    public Class<CreateAclsRequestData> requestType() {
        return CreateAclsRequestData.class;
    }

    @Override
    public CompletionStage<CreateAclsResponseData> handle(RequestContext context, CreateAclsRequestData request) {
        List<AclBinding> valid = new ArrayList<>();
        List<ApiError> errors = new ArrayList<>();
        for (AclCreation creation : request.creations()) {
            try {
                AclBinding acl = CreateAclsRequest.aclBinding(creation);
                AclValidation.check(acl);
                valid.add(acl);
                errors.add(ApiError.NONE);
            } catch (IllegalArgumentException | InvalidRequestException e) {
                errors.add(new ApiError(Errors.INVALID_REQUEST, e.getMessage()));
            }
        }
        return create(context.principal(), valid)
                .thenCompose(authorizer::afterUpdates)
                .thenApply(result -> {
                    CreateAclsResponseData response = new CreateAclsResponseData();
                    errors.forEach(error -> response.results().add(result(error.isSuccess() ? result : error)));
                    return response;
                });
    }

    private CompletableFuture<ApiError> create(KafkaPrincipal creator, List<AclBinding> acls) {
        if (acls.isEmpty()) {
            return CompletableFuture.completedFuture(ApiError.NONE);
        }
        return keepAccess(creator)
                .thenCompose(error -> error.isFailure()
                        ? CompletableFuture.completedFuture(error)
                        : CommandResults.submit(metadata, new CreateAcls(acls)));
    }

    private CompletableFuture<ApiError> keepAccess(KafkaPrincipal creator) {
        if (authorizer.isEnforced() || metadata.image().access().enforced()) {
            return CompletableFuture.completedFuture(ApiError.NONE);
        }
        String superUser = creator.toString();
        if (superUser.indexOf(';') >= 0) {
            return CompletableFuture.completedFuture(new ApiError(
                    Errors.INVALID_REQUEST,
                    "The cluster has no super user, and " + superUser + " cannot become one because of the semicolon."
                            + " Set super.users first."));
        }
        LOG.info("{} creates the first ACL and becomes a super user, because the cluster has none", superUser);
        ConfigChange change = new ConfigChange(ALL_BROKERS, Map.of(BrokerAclKeys.SUPER_USERS, superUser), List.of());
        return CommandResults.submit(metadata, new ChangeConfigs(List.of(change)));
    }

    private static AclCreationResult result(ApiError error) {
        return new AclCreationResult()
                .setErrorCode(error.error().code())
                .setErrorMessage(CommandResults.errorMessage(error));
    }
}
