package io.millrace.metadata.access;

import java.util.List;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * A delegation token (KIP-48). The secret of a token is not stored: every broker derives it from the token's id and
 * {@code delegation.token.secret.key}.
 *
 * @param id public name of the token
 * @param owner principal that a client becomes by logging in with the token
 * @param requester principal that created the token
 * @param renewers principals that may renew the token, besides its owner and requester
 * @param issuedMs creation time
 * @param expiryMs time at which the token expires unless it is renewed
 * @param maxMs latest time to which the token can be renewed
 */
public record DelegationTokenImage(
        String id,
        KafkaPrincipal owner,
        KafkaPrincipal requester,
        List<KafkaPrincipal> renewers,
        long issuedMs,
        long expiryMs,
        long maxMs) {
    public DelegationTokenImage {
        renewers = List.copyOf(renewers);
    }

    public DelegationTokenImage withExpiry(long newExpiryMs) {
        return new DelegationTokenImage(id, owner, requester, renewers, issuedMs, newExpiryMs, maxMs);
    }

    /** Whether this principal may renew, expire and describe the token without further permissions. */
    public boolean isManagedBy(KafkaPrincipal principal) {
        return owner.equals(principal) || requester.equals(principal) || renewers.contains(principal);
    }
}
