package io.millrace.metadata.codec;

import io.millrace.metadata.MetadataCommand.AlterClientQuotas;
import io.millrace.metadata.MetadataCommand.ClientQuotaChange;
import io.millrace.metadata.MetadataCommand.DeleteAcls;
import io.millrace.metadata.access.AccessImage;
import io.millrace.metadata.access.DelegationTokenImage;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.legacy.ImageFormatV4;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;

/** ACLs, client quotas and delegation tokens inside a command or an image, see {@link ImageFormatV4}. */
final class AccessFields {
    private static final Comparator<AclBinding> BY_RESOURCE =
            Comparator.comparing(AclBinding::pattern, byPattern()).thenComparing(AclBinding::entry, byEntry());
    private static final Comparator<ClientQuotaEntity> BY_ENTITY =
            Comparator.comparing(entity -> new TreeMap<>(entity.entries()).toString());

    private AccessFields() {}

    private static Comparator<ResourcePattern> byPattern() {
        return Comparator.comparing(ResourcePattern::resourceType)
                .thenComparing(ResourcePattern::patternType)
                .thenComparing(ResourcePattern::name);
    }

    private static Comparator<AccessControlEntry> byEntry() {
        return Comparator.comparing(AccessControlEntry::principal)
                .thenComparing(AccessControlEntry::host)
                .thenComparing(AccessControlEntry::operation)
                .thenComparing(AccessControlEntry::permissionType);
    }

    static void write(MetadataWriter out, AccessImage access) {
        out.bool(access.enforced());
        writeAcls(out, access.acls().stream().sorted(BY_RESOURCE).toList());
        Map<ClientQuotaEntity, PMap<String, Double>> quotas = new TreeMap<>(BY_ENTITY);
        quotas.putAll(access.quotas());
        out.list(quotas.entrySet(), quota -> {
            writeEntity(out, quota.getKey());
            writeValues(out, quota.getValue());
        });
        out.list(new TreeMap<>(access.tokens()).values(), token -> writeToken(out, token));
    }

    static AccessImage access(MetadataReader in) {
        boolean enforced = in.bool();
        List<AclBinding> acls = acls(in);
        PMap<ClientQuotaEntity, PMap<String, Double>> quotas =
                in.map(ImageFormatV4.MIN_QUOTA_BYTES, () -> entity(in), () -> HashTreePMap.from(values(in)));
        Map<String, DelegationTokenImage> tokens = new HashMap<>();
        in.list(ImageFormatV4.MIN_TOKEN_BYTES, () -> token(in)).forEach(token -> tokens.put(token.id(), token));
        return new AccessImage(enforced, HashTreePSet.from(acls), quotas, HashTreePMap.from(tokens), UserGroups.EMPTY);
    }

    static void writeAcls(MetadataWriter out, Collection<AclBinding> acls) {
        out.list(
                acls,
                acl -> out.int8(acl.pattern().resourceType().code())
                        .int8(acl.pattern().patternType().code())
                        .string(acl.pattern().name())
                        .string(acl.entry().principal())
                        .string(acl.entry().host())
                        .int8(acl.entry().operation().code())
                        .int8(acl.entry().permissionType().code()));
    }

    static List<AclBinding> acls(MetadataReader in) {
        return in.list(ImageFormatV4.MIN_ACL_BYTES, () -> {
            ResourceType type = resourceType(in);
            PatternType patternType = patternType(in);
            ResourcePattern pattern = new ResourcePattern(type, in.string(), patternType);
            String principal = in.string();
            String host = in.string();
            AclOperation operation = operation(in);
            return new AclBinding(pattern, new AccessControlEntry(principal, host, operation, permission(in)));
        });
    }

    static void write(MetadataWriter out, DeleteAcls command) {
        out.list(
                command.filters(),
                filter -> out.int8(filter.patternFilter().resourceType().code())
                        .int8(filter.patternFilter().patternType().code())
                        .nullableString(filter.patternFilter().name())
                        .nullableString(filter.entryFilter().principal())
                        .nullableString(filter.entryFilter().host())
                        .int8(filter.entryFilter().operation().code())
                        .int8(filter.entryFilter().permissionType().code()));
    }

    static DeleteAcls deleteAcls(MetadataReader in) {
        return new DeleteAcls(in.list(ImageFormatV4.MIN_ACL_BYTES, () -> {
            ResourceType type = resourceType(in);
            PatternType patternType = patternType(in);
            ResourcePatternFilter pattern = new ResourcePatternFilter(type, in.nullableString(), patternType);
            @Nullable String principal = in.nullableString();
            @Nullable String host = in.nullableString();
            AclOperation operation = operation(in);
            return new AclBindingFilter(
                    pattern, new AccessControlEntryFilter(principal, host, operation, permission(in)));
        }));
    }

    private static ResourceType resourceType(MetadataReader in) {
        return in.constant("An ACL for resource type", ResourceType::fromCode, ResourceType.UNKNOWN);
    }

    private static PatternType patternType(MetadataReader in) {
        return in.constant("An ACL with pattern type", PatternType::fromCode, PatternType.UNKNOWN);
    }

    private static AclOperation operation(MetadataReader in) {
        return in.constant("An ACL for operation", AclOperation::fromCode, AclOperation.UNKNOWN);
    }

    private static AclPermissionType permission(MetadataReader in) {
        return in.constant("An ACL with permission type", AclPermissionType::fromCode, AclPermissionType.UNKNOWN);
    }

    static void write(MetadataWriter out, AlterClientQuotas command) {
        out.list(command.changes(), change -> {
            writeEntity(out, change.entity());
            writeValues(out, change.set());
            out.list(change.remove(), out::string);
        });
    }

    static AlterClientQuotas alterQuotas(MetadataReader in) {
        return new AlterClientQuotas(in.list(ImageFormatV4.MIN_QUOTA_BYTES + Integer.BYTES, () -> {
            ClientQuotaEntity entity = entity(in);
            Map<String, Double> set = values(in);
            return new ClientQuotaChange(entity, set, in.list(Integer.BYTES, in::string));
        }));
    }

    private static void writeEntity(MetadataWriter out, ClientQuotaEntity entity) {
        out.map(entity.entries(), (type, name) -> out.string(type).nullableString(name));
    }

    private static ClientQuotaEntity entity(MetadataReader in) {
        Map<String, @Nullable String> parts = new HashMap<>();
        in.list(ImageFormatV4.MIN_ENTITY_PART_BYTES, () -> {
            String type = in.string();
            parts.put(type, in.nullableString());
            return type;
        });
        return new ClientQuotaEntity(parts);
    }

    private static void writeValues(MetadataWriter out, Map<String, Double> values) {
        out.map(values, (key, value) -> out.string(key).int64(Double.doubleToLongBits(value)));
    }

    private static Map<String, Double> values(MetadataReader in) {
        return Map.copyOf(
                in.map(ImageFormatV4.MIN_QUOTA_VALUE_BYTES, in::string, () -> Double.longBitsToDouble(in.int64())));
    }

    static void writeToken(MetadataWriter out, DelegationTokenImage token) {
        write(out.string(token.id()), token.owner());
        write(out, token.requester());
        out.list(token.renewers(), renewer -> write(out, renewer))
                .int64(token.issuedMs())
                .int64(token.expiryMs())
                .int64(token.maxMs());
    }

    static DelegationTokenImage token(MetadataReader in) {
        String id = in.string();
        KafkaPrincipal owner = principal(in);
        KafkaPrincipal requester = principal(in);
        List<KafkaPrincipal> renewers = in.list(ImageFormatV4.MIN_PRINCIPAL_BYTES, () -> principal(in));
        long issuedMs = in.int64();
        long expiryMs = in.int64();
        return new DelegationTokenImage(id, owner, requester, renewers, issuedMs, expiryMs, in.int64());
    }

    private static void write(MetadataWriter out, KafkaPrincipal principal) {
        out.string(principal.getPrincipalType()).string(principal.getName());
    }

    private static KafkaPrincipal principal(MetadataReader in) {
        String type = in.string();
        return new KafkaPrincipal(type, in.string());
    }
}
