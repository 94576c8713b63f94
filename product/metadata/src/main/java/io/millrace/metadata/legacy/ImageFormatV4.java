package io.millrace.metadata.legacy;

/**
 * Version 4 of a whole image, in the notation of {@code CommandFormatV1}: {@link ImageFormatV3} followed by ACLs, client quotas,
 * delegation tokens and feature versions. It is written only if there are any of them, so that older programs can read the images of
 * clusters at their feature level.
 *
 * <pre>
 * image      = ... as in version 3 ..., enforced int8, acls [acl], quotas [entity, values [key string, value float64]], tokens [token],
 *              features [name string, version int32]
 * acl        = resourceType int8, patternType int8, name string, principal string, host string, operation int8, permission int8
 * entity     = [type string, name string or null for the default]
 * token      = id string, owner principal, requester principal, renewers [principal], issuedMs int64, expiryMs int64, maxMs int64
 * principal  = type string, name string
 * </pre>
 */
public final class ImageFormatV4 {
    public static final int VERSION = 4;

    public static final int MIN_ACL_BYTES = 1 + 1 + 4 + 4 + 4 + 1 + 1;
    public static final int MIN_ENTITY_PART_BYTES = 4 + 4;
    public static final int MIN_QUOTA_VALUE_BYTES = 4 + 8;
    public static final int MIN_QUOTA_BYTES = 4 + 4;
    public static final int MIN_PRINCIPAL_BYTES = 4 + 4;
    public static final int MIN_TOKEN_BYTES = 4 + 2 * MIN_PRINCIPAL_BYTES + 4 + 3 * 8;
    public static final int MIN_FEATURE_BYTES = 4 + 4;

    private ImageFormatV4() {}
}
