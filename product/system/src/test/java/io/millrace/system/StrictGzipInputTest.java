package io.millrace.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class StrictGzipInputTest {
    @Test
    void acceptsOnlyWholeMembersWithAnyBufferSize() throws IOException {
        var members = new ByteArrayOutputStream();
        for (int i = 0; i < 3; i++) {
            try (var member = new GZIPOutputStream(members)) {
                member.write('a');
            }
        }
        int memberBytes = members.size() / 3;
        for (int length = 1; length < 4 * memberBytes; length++) {
            byte[] body = Arrays.copyOf(members.toByteArray(), length);
            for (int size = 1; size <= length; size++) {
                int bufferBytes = size;
                if (length % memberBytes == 0) {
                    assertThat(decompress(body, bufferBytes)).hasSize(length / memberBytes);
                } else {
                    assertThatIOException().isThrownBy(() -> decompress(body, bufferBytes));
                }
            }
        }
    }

    private static byte[] decompress(byte[] body, int bufferBytes) throws IOException {
        try (var gzip = new StrictGzipInput(new ByteArrayInputStream(body), bufferBytes)) {
            return gzip.readAllBytes();
        }
    }
}
