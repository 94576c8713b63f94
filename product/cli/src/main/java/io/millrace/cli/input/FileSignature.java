package io.millrace.cli.input;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;

/** The binary formats that their first bytes identify. No text starts like one of them. */
enum FileSignature {
    GZIP("1f8b08", "compressed twice. Unpack it with gzip -d"),
    /** The second form is a skippable frame, with which pzstd starts. */
    ZSTD("28b52ffd 5.2a4d18", "compressed twice. Unpack it with zstd -d"),
    BZIP2("425a683.314159265359", "compressed with bzip2. Unpack it with bzip2 -d"),
    XZ("fd377a585a00", "compressed with xz. Unpack it with xz -d"),
    LZ4("04224d18", "compressed with LZ4. Unpack it with lz4 -d"),
    SNAPPY("ff060000734e61507059 82534e4150505900", "compressed with Snappy. Unpack it"),
    SEVEN_ZIP("377abcaf271c", "a 7-Zip archive. Unpack it"),
    ZIP("504b0304", "a ZIP archive or a spreadsheet. Unpack it, or save it as CSV"),
    OLD_OFFICE("d0cf11e0", "an Office document. Save it as CSV"),
    PARQUET("5041523115", "a Parquet file. Convert it to lines of JSON"),
    AVRO("4f626a010.", "an Avro container file. Convert it to lines of JSON"),
    IMAGE("89504e470d0a ffd8ff", "an image");

    /** Continues "it is". */
    final String description;

    /** In hexadecimal, with spaces between them. A dot stands for any digit. */
    private final String starts;

    FileSignature(String starts, String description) {
        this.starts = starts;
        this.description = description;
    }

    /** @param head the first bytes, with one character for each */
    static Optional<FileSignature> of(String head) {
        return Stream.of(values())
                .filter(each -> each.agreeingStarts(head).anyMatch(start -> start.length() <= 2 * head.length()))
                .findFirst();
    }

    /** Whether further bytes can complete a signature. */
    static boolean isUndecided(String head) {
        return Stream.of(values())
                .flatMap(each -> each.agreeingStarts(head))
                .anyMatch(start -> start.length() > 2 * head.length());
    }

    /** Returns the starts that are equal to the head as far as both go. */
    private Stream<String> agreeingStarts(String head) {
        return Stream.of(starts.split(" ", -1)).filter(start -> {
            int bytes = Math.min(head.length(), start.length() / 2);
            return HexFormat.of()
                    .formatHex(head.substring(0, bytes).getBytes(StandardCharsets.ISO_8859_1))
                    .matches(start.substring(0, 2 * bytes));
        });
    }
}
