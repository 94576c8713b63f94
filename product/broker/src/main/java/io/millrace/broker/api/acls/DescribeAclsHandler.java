package io.millrace.broker.api.acls;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** DescribeAcls, versions 1 to 3 (KIP-140, 290): returns the ACLs that match a filter. */
public record DescribeAclsHandler(MetadataLog metadata) implements ApiHandler<DescribeAclsRequestData> {
    @Override
    public Class<DescribeAclsRequestData> requestType() {
        return DescribeAclsRequestData.class;
    }

    @Override
    public CompletionStage<DescribeAclsResponseData> handle(RequestContext context, DescribeAclsRequestData request) {
        AclBindingFilter filter = new AclBindingFilter(
                new ResourcePatternFilter(
                        ResourceType.fromCode(request.resourceTypeFilter()),
                        request.resourceNameFilter(),
                        PatternType.fromCode(request.patternTypeFilter())),
                new AccessControlEntryFilter(
                        request.principalFilter(),
                        request.hostFilter(),
                        AclOperation.fromCode(request.operation()),
                        AclPermissionType.fromCode(request.permissionType())));
        AclValidation.check(filter);
        return CommandResults.latestImage(metadata).thenApply(image -> response(image, filter));
    }

    private static DescribeAclsResponseData response(ClusterImage image, AclBindingFilter filter) {
        List<AclBinding> matching =
                image.access().acls().stream().filter(filter::matches).toList();
        return new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(matching));
    }
}
