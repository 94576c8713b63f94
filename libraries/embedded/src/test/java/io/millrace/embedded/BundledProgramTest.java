package io.millrace.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

class BundledProgramTest {
    @Test
    void containsTheLicenseTexts() throws IOException {
        var names = new ArrayList<String>();
        try (var zip = new ZipInputStream(BundledProgramTest.class.getResourceAsStream("millrace-program.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                names.add(entry.getName());
            }
        }

        assertThat(names).contains("LICENSE", "licenses/README.txt", "licenses/netty.txt");
    }
}
