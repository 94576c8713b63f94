package io.millrace.metadata.standby;

import java.util.Optional;

/**
 * The other cluster of a primary and its standby, as clients reach it. Both clusters store this, and a promotion does not change it.
 *
 * @param addresses for {@code bootstrap.servers}
 * @param certificates the authorities that its clients trust, in PEM format. Empty without TLS, and an empty text for those of the JDK
 */
public record FailoverCluster(String clusterId, String addresses, Optional<String> certificates) {}
