package io.millrace.security.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Encodes and decodes private keys and certificates in PEM (RFC 7468). */
final class Pem {
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z ]+)-----([^-]+)-----END \\1-----");
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String KEY = "PRIVATE KEY";
    private static final int LINE_LENGTH = 64;

    private Pem() {}

    static String of(Certificate certificate) throws IOException {
        try {
            return block(CERTIFICATE, certificate.getEncoded());
        } catch (CertificateException e) {
            throw new IOException("Cannot encode a certificate", e);
        }
    }

    static String of(Key key) {
        return block(KEY, key.getEncoded());
    }

    private static String block(String label, byte[] content) {
        String lines = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }

    static List<Certificate> certificates(String text) throws IOException {
        try {
            List<Certificate> found = new ArrayList<>();
            for (byte[] content : blocks(text, CERTIFICATE)) {
                found.add(
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(content)));
            }
            if (found.isEmpty()) {
                throw new IOException("The PEM text contains no certificate");
            }
            return found;
        } catch (CertificateException e) {
            throw new IOException("The PEM text contains an invalid certificate", e);
        }
    }

    /** Returns the first private key, which must be an EC key. */
    static PrivateKey key(String text) throws IOException, GeneralSecurityException {
        List<byte[]> found = blocks(text, KEY);
        if (found.isEmpty()) {
            throw new IOException("The PEM text contains no private key");
        }
        return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(found.getFirst()));
    }

    /** Whether the text has a private key, its certificate, and a chain of valid signatures. PEM has no checksum. */
    static boolean isIntact(String text) {
        try {
            List<Certificate> chain = certificates(text);
            for (Certificate certificate : chain) {
                certificate.verify(chain.getLast().getPublicKey());
            }
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(key(text));
            byte[] signed = signature.sign();
            signature.initVerify(chain.getFirst().getPublicKey());
            return signature.verify(signed)
                    && StandardCharsets.US_ASCII.newEncoder().canEncode(text);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            return false;
        }
    }

    private static List<byte[]> blocks(String text, String label) {
        List<byte[]> found = new ArrayList<>();
        for (Matcher block = BLOCK.matcher(text); block.find(); ) {
            if (label.equals(block.group(1))) {
                found.add(Base64.getMimeDecoder().decode(block.group(2).getBytes(StandardCharsets.US_ASCII)));
            }
        }
        return found;
    }
}
