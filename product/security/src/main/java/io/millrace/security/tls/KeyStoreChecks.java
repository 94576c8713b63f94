package io.millrace.security.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** Finds the mistakes in a key store that the JDK loads without an error, and that then fail every handshake. */
final class KeyStoreChecks {
    private KeyStoreChecks() {}

    /** @throws KafkaException if a private key does not belong to its certificate, as when a renewal has replaced only one of them */
    static void requireMatchingKeys(KeyStore store, char @Nullable [] password) throws GeneralSecurityException {
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate certificate
                    && store.getKey(alias, password) instanceof PrivateKey key
                    && !isPair(key, certificate.getPublicKey())) {
                throw new KafkaException(
                        "the private key does not belong to the certificate "
                                + certificate.getSubjectX500Principal()
                                + ". Use the key for which this certificate was issued, and put the certificate before those of the authorities");
            }
        }
    }

    /** Assumes that keys of other algorithms match. */
    private static boolean isPair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        return switch (key) {
            case RSAKey rsa ->
                certified instanceof RSAKey other && rsa.getModulus().equals(other.getModulus());
            case ECKey _ -> certified instanceof ECKey && verifies("SHA256withECDSA", key, certified);
            case EdECKey _ -> certified instanceof EdECKey && verifies("EdDSA", key, certified);
            default -> true;
        };
    }

    private static boolean verifies(String algorithm, PrivateKey key, PublicKey certified)
            throws GeneralSecurityException {
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        return signature.verify(signed);
    }

    /**
     * Checks a renewal. Clients that trust the root authority can verify a certificate only if the broker sends the intermediate ones.
     *
     * @throws KafkaException if a new chain ends below an intermediate authority that the present store has
     */
    static void requireIntermediates(KeyStore present, KeyStore renewed) throws GeneralSecurityException {
        List<X509Certificate> intermediates = chains(present).stream()
                .flatMap(chain -> chain.stream().skip(1))
                .filter(each -> !CertificateAuthorities.isSelfIssued(each))
                .toList();
        for (List<X509Certificate> chain : chains(renewed)) {
            Optional<X509Certificate> missing = intermediates.stream()
                    .filter(each -> !CertificateAuthorities.isSelfIssued(chain.getLast())
                            && CertificateAuthorities.hasSigned(each, chain.getLast()))
                    .findFirst();
            if (missing.isPresent()) {
                throw new KafkaException("the new key store lacks the certificate of the intermediate authority "
                        + missing.get().getSubjectX500Principal()
                        + ", without which clients cannot verify the broker. Add it after the broker's certificate");
            }
        }
    }

    /** Returns the certificate chain of each private key. */
    static List<List<X509Certificate>> chains(KeyStore store) throws GeneralSecurityException {
        List<List<X509Certificate>> chains = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            Certificate[] chain = store.getCertificateChain(alias);
            if (chain != null) {
                chains.add(Stream.of(chain).map(X509Certificate.class::cast).toList());
            }
        }
        return chains;
    }
}
